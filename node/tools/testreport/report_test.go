package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// TestReportOfRealRuns also checks the sets and the missing tools of package suite.
func TestReportOfRealRuns(t *testing.T) {
	suite.Slow(t)
	const dir = "./node/tools/testreport/testdata"
	for _, row := range []struct {
		name, env string
		passes    bool
		ran, says string
	}{
		{"quick", "", true, "TestQuick", "machine:\n  " + dir + " TestSkipped: needs root\n\n1 tests ran, 0 failed"},
		{"all", "MALLA_TEST_ALL=1", true, "TestLong TestQuick TestSlow", "3 tests ran"},
		{"a missing tool fails in CI", "MALLA_TEST_CI=1", false, "TestQuick TestSlow TestTool", "needs no-such-tool"},
		{"a row fails", "FAULT=row", false, "TestQuick TestQuick/it's_a.b", "failures:\n  again " + dir + ` -run '^TestQuick$/^it'\''s_a\.b$'` + "\n\n"},
		{"a crash repeats the package", "FAULT=crash", false, "", "again " + dir + "\n"},
		{"a crash is shown", "FAULT=crash", false, "", "panic: in a goroutine"},
		{"the build fails", "GOFLAGS=" + os.Getenv("GOFLAGS") + " -ldflags=-no-such-flag", false, "", "no-such-flag"},
	} {
		t.Run(row.name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "go", "test", "-json", "-count=1", "-vet=off", "./testdata")
			cmd.Env = append(cmd.Environ(), "MALLA_TEST_CI=", "MALLA_TEST_ALL=", row.env)
			events, _ := cmd.CombinedOutput() // the report must notice a failure by itself
			var out bytes.Buffer
			r := newReport(&out, "")
			if err := r.read(strings.NewReader(`{"Action": "command", "Output": "again"}` + "\n" + string(events))); err != nil {
				t.Fatal(err)
			}
			if passes := r.summarize(); passes != row.passes || !strings.Contains(out.String(), row.says) {
				t.Errorf("got %v and\n%s\nwant %v and %q", passes, &out, row.passes, row.says)
			}
			if ran := strings.Join(strings.Fields(strings.ReplaceAll(r.list(), dir, "")), " "); row.ran != "" && ran != row.ran {
				t.Errorf("got the list %q, want %q", ran, row.ran)
			}
		})
	}
}

func TestReportFailsWithoutAnEnd(t *testing.T) {
	const test, end = `{"Action": "pass", "Package": "malla/web", "Test": "TestPage"}`, `{"Action": "pass", "Package": "malla/web"}`
	for _, events := range []string{"", test, test + "\n" + end + "\n" + `{"Action": "command"}`} {
		r := newReport(t.Output(), "")
		if err := r.read(strings.NewReader(events)); err != nil || r.summarize() {
			t.Errorf("%q passes, with the error %v; want a failure", events, err)
		}
	}
}

func TestReportWantsOneRowOfEachTest(t *testing.T) {
	const long = `{"Action": "output", "Package": "malla/web", "Test": "TestA/1", "Output": "    a_test.go:1: runs in make test-all\n"}
		{"Action": "skip", "Package": "malla/web", "Test": "TestA/1"}
		{"Action": "pass", "Package": "malla/web", "Test": %q}
		{"Action": "pass", "Package": "malla/web"}`
	for _, row := range []struct {
		complete, passed string
		want             bool
	}{{"web", "TestA", false}, {"web", "TestAB/2", false}, {"web", "TestA/2", true}, {"docs", "TestA", true}} {
		r := newReport(t.Output(), row.complete)
		if err := r.read(strings.NewReader(fmt.Sprintf(long, row.passed))); err != nil || r.summarize() != row.want {
			t.Errorf("%+v: got the opposite, and the error %v", row, err)
		}
	}
	for listed, want := range map[string]bool{"malla/web TestA": true, "malla/web TestAB\nmalla/docs TestA": false} {
		r := newReport(t.Output(), "")
		r.longTests = listed
		if err := r.read(strings.NewReader(fmt.Sprintf(long, "TestA/2"))); err != nil || r.summarize() != want {
			t.Errorf("with the long tests %q: got the opposite, and the error %v", listed, err)
		}
	}
}
