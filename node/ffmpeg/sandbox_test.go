package ffmpeg

import (
	"fmt"
	"reflect"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"malla/node/sandbox"
)

func TestSandboxAllowsTheFilesOfTheArguments(t *testing.T) {
	for name, c := range map[string]struct {
		child child
		want  sandbox.Cell
	}{
		"a question": {child{args: []string{"-version"}}, sandbox.Cell{}},
		"a look at a file": {
			child{args: []string{"-protocol_whitelist", "file", "-i", "file:/in/a"}},
			sandbox.Cell{Read: []string{"/in/a"}},
		},
		"a conversion of an input in two files, with notes": {
			child{dir: "/notes", own: true, args: []string{"-i", "concat:file:/in/a|file:/in/b",
				"-attach", "file:/out/cover", "-passlogfile", "pass", "file:/out/c"}},
			sandbox.Cell{Own: "/notes", Read: []string{"/in/a", "/in/b", "/out/cover"}, Write: []string{"/out/c"}},
		},
		"pictures beside the input": {
			child{dir: "/look", args: []string{"-i", "concat:file:0|file:1", "file:thumbs", "file:scenes"}},
			sandbox.Cell{Read: []string{"/look"}, Write: []string{"/look/thumbs", "/look/scenes"}},
		},
		"a script that names files, and a card": {
			child{reads: []string{"/in/part"}, usesGPU: true, args: []string{"-i", "file:/in/list", "file:/out"}},
			sandbox.Cell{Read: []string{"/in/part", "/in/list"}, Write: []string{"/out"}, Cards: true},
		},
	} {
		got := c.child.sandboxRules()
		got.Programs = nil
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s (-want +got):\n%s", name, gocmp.Diff(c.want, got))
		}
	}
}

func TestSandboxOfAFeederKeepsItsOwnInputs(t *testing.T) {
	shared := make([]string, 0, 4)
	first := child{reads: shared, args: []string{"-i", "file:/a"}}.sandboxRules()
	second := child{reads: shared, args: []string{"-i", "file:/b"}}.sandboxRules()
	if got := fmt.Sprint(first.Read, second.Read); got != "[/a] [/b]" {
		t.Errorf("got the readable files %s, want [/a] [/b]", got)
	}
}
