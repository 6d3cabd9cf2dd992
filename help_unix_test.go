//go:build unix

package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	client "malla/httpapi/cli"
	"malla/node"
	"malla/node/nodetest/suite"
)

func commandLine() *kong.Node {
	return kong.Must(&program{Client: client.New(node.Conversions())}, client.Options()...).Model.Node
}

func TestHelpShowsEveryCommandOnOneScreen(t *testing.T) {
	t.Parallel()
	text, code := run(t, "", "")
	lines := strings.Split(text, "\n")
	if code != 0 || len(lines) > 24 || slices.ContainsFunc(lines, func(l string) bool { return len(l) > 80 }) {
		t.Errorf("exit code %d, want 0 and at most 24 lines of 80 characters:\n%s", code, text)
	}
	all, _ := run(t, "", "help all")
	for _, c := range commandLine().Leaves(true) {
		if !strings.Contains(all, "\n  "+c.Path()+" ") {
			t.Errorf("%s is in no group: add it to helpGroups in httpapi/cli/help.go", c.Path())
		}
	}
}

func TestHelpAndSuggestions(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for line, want := range map[string]struct {
		code int
		text string
	}{
		"--help":         {0, "Get started:"},
		"help convert":   {0, "--bitrate"},
		"help links":     {0, "links end"},
		"help links add": {0, "--inbox"},
		"help download":  {2, "malla get"},
		"upload a.wav":   {2, "malla put"},
		"delete --help":  {2, "malla rm"},
		"convrt":         {2, `"convert"`},
		"put":            {2, "malla help put"},
	} {
		if text, code := run(t, "", line); code != want.code || !strings.Contains(text, want.text) {
			t.Errorf("malla %s: exit code %d, %q; want %v", line, code, text, want)
		}
	}
}

func TestHelpGroupsTheConversionOptions(t *testing.T) {
	t.Parallel()
	want := []string{"Arguments:", "Common options:", "Video:", "Picture:", "Audio:", "Subtitles:", "Trim:", "Expert:", "Other options:"}
	for _, line := range []string{"transcode --help", "help convert", "presets save --help"} {
		text, _ := run(t, "", line)
		text = text[max(0, strings.Index(text, want[0])):]
		if got := regexp.MustCompile(`(?m)^\S.*`).FindAllString(text, -1); !slices.Equal(got, want) {
			t.Errorf("malla %s: got the headings %q, want %q", line, got, want)
		}
		if !regexp.MustCompile(`(?s)--crf=.*\nVideo:.*\nAudio:.*--loudness=.*\nSubtitles:.*\nOther options:.*--json.*--help`).MatchString(text) {
			t.Errorf("malla %s: a flag is under the wrong heading:\n%s", line, text)
		}
	}
}

// The help prints --flag=DEFAULT, so a placeholder must not look like a value.
func TestHelpShowsNoExampleAsADefault(t *testing.T) {
	value := regexp.MustCompile(`[a-z0-9]`)
	for _, c := range commandLine().Leaves(true) {
		for _, f := range c.Flags {
			if value.MatchString(f.PlaceHolder) {
				t.Errorf("%s %s: want a placeholder in capitals", c.Path(), f)
			}
		}
	}
}
