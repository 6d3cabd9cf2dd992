package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// TestReportOfRealRuns also checks the sets and the missing tools of package suite.
func TestReportOfRealRuns(t *testing.T) {
	suite.Slow(t)
	const dir = "./node/tools/testreport/testdata"
	cputime := filepath.Join(t.TempDir(), "cputime")
	if said, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", cputime, "../cputime").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	for _, row := range []struct {
		name, env string
		passes    bool
		ran, says string
	}{
		{"quick", "", true, "TestQuick", "machine:\n  " + dir + " TestSkipped: needs root\n\n1 tests ran, 0 failed"},
		{"all", "MALLA_TEST_ALL=1", true, "TestLong TestQuick TestSlow", "TestTool: needs no-such-tool, which is missing\n\n3 tests ran"},
		{"tests that are named run", "GOFLAGS=" + os.Getenv("GOFLAGS") + " -run=Long|Slow", true, "TestLong TestSlow", "2 tests ran"},
		{"a missing tool fails in CI", "MALLA_TEST_CI=1", false, "TestQuick TestSlow TestTool", "needs no-such-tool"},
		{"a row fails", "FAULT=row", false, "TestQuick TestQuick/it's_a.b", "failures:\n  again " + dir + ` -run '^TestQuick$/^it'\''s_a\.b$'` + "\n\n"},
		{"a crash repeats the package", "FAULT=crash", false, "", "again " + dir + "\n"},
		{"a crash is shown", "FAULT=crash", false, "", "panic: in a goroutine"},
		{"the build fails", "GOFLAGS=" + os.Getenv("GOFLAGS") + " -ldflags=-no-such-flag", false, "", "no-such-flag"},
	} {
		t.Run(row.name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "go", "test", "-json", "-count=1", "-vet=off", "-exec", cputime, "./testdata")
			cmd.Env = append(cmd.Environ(), "MALLA_TEST_CI=", "MALLA_TEST_ALL=", row.env)
			events, _ := cmd.CombinedOutput() // the report must notice a failure by itself
			var out bytes.Buffer
			r := newReport(&out, nil)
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
		r := newReport(t.Output(), nil)
		if err := r.read(strings.NewReader(events)); err != nil || r.summarize() {
			t.Errorf("%q passes, with the error %v; want a failure", events, err)
		}
	}
}

func TestReportShowsCPUTimeBesideTheBudget(t *testing.T) {
	const events = `{"Action": "pass", "Package": "malla%[1]s", "Test": "TestA"}
		{"Action": "output", "Package": "malla%[1]s", "Output": "cputime: %[2]s s\n"}
		{"Action": "pass", "Package": "malla%[1]s", "Elapsed": 7}
`
	b, err := parseBudgets("web other quick together 20\n\n. other quick alone 10\n")
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	r := newReport(&out, b)
	if err := r.read(strings.NewReader(fmt.Sprintf(events, "/web", "30.00") + fmt.Sprintf(events, "", "3.00"))); err != nil || !r.summarize() {
		t.Fatalf("got a failure and the error %v, want none: machines differ in speed", err)
	}
	const want = "ok ./web 1 tests 7.0 s 30.0 CPU s of 20 (150 %) ok . 1 tests 7.0 s 3.0 CPU s of 10 (30 %) " +
		"2 tests ran, 0 failed. They used 33.0 CPU s of 30 (110 %)."
	if got := strings.Join(strings.Fields(out.String()), " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, err := parseBudgets("web other quick together"); err == nil {
		t.Error("got no error for a row without a budget")
	}
}
