package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// An event is a line of `go test -json`. The action "command" comes from .ci/test, and its output is
// the command that repeats the tests that follow.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // seconds
}

// A run is a package that has not ended.
type run struct {
	output map[string][]byte // by test, until it passes or is skipped; "" is the package itself
	failed []string
	passed []string
	long   []string // tests that were left to make test-all, entirely or in part
}

type report struct {
	out       io.Writer
	command   string
	idle      bool            // the command has not run a test, nor failed
	complete  *regexp.Regexp  // see the flag
	longTests string          // likewise; empty: not checked
	running   map[string]*run // by directory

	ran, skipped, uncovered, unlisted, repeat []string
}

func newReport(out io.Writer, complete string) *report {
	return &report{out: out, command: "go test", complete: regexp.MustCompile(`^\./(` + complete + `)$`), running: map[string]*run{}}
}

func (r *report) read(in io.Reader) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var e event
		switch {
		case json.Unmarshal(lines.Bytes(), &e) != nil:
			fmt.Fprintln(r.out, lines.Text())
		case e.Action == "command":
			r.endCommand()
			r.command, r.idle = e.Output, true
		case e.Action == "build-output":
			fmt.Fprint(r.out, e.Output)
		case e.Package != "":
			r.add(e)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(r.running)) { // go test was killed
		r.end(dir, event{Action: "fail"})
	}
	r.endCommand()
	return lines.Err()
}

// endCommand fails a command that ran nothing, because it broke or its pattern is outdated.
func (r *report) endCommand() {
	if r.idle {
		r.repeat = append(r.repeat, r.command+" ... # ran no test")
	}
}

func (r *report) add(e event) {
	dir := "." + strings.TrimPrefix(e.Package, "malla")
	if r.running[dir] == nil {
		r.running[dir] = &run{output: map[string][]byte{}}
	}
	switch p := r.running[dir]; {
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		p.output[e.Test] = append(p.output[e.Test], e.Output...)
	case !slices.Contains([]string{"pass", "fail", "skip"}, e.Action):
	case e.Test == "":
		r.end(dir, e)
	case e.Action == "fail":
		r.ran, p.failed = append(r.ran, dir+" "+e.Test), append(p.failed, e.Test)
	case e.Action == "pass":
		r.ran = append(r.ran, dir+" "+e.Test)
		p.passed = append(p.passed, e.Test)
		delete(p.output, e.Test)
	default:
		r.skip(dir, e.Test)
		delete(p.output, e.Test)
	}
}

var message = regexp.MustCompile(`(?m)^ +\S+\.go:\d+: (.*)$`)

func (r *report) skip(dir, test string) {
	p := r.running[dir]
	var why string
	for _, m := range message.FindAllSubmatch(p.output[test], -1) {
		why = string(m[1])
	}
	switch { // the first two cases have the words of package suite
	case strings.HasPrefix(why, "runs in make test-all"):
		parent, _, _ := strings.Cut(test, "/")
		p.long = append(p.long, parent)
	case strings.HasPrefix(why, "runs in .ci/run"), strings.HasSuffix(why, ", which is missing"):
	case why != "on purpose":
		r.skipped = append(r.skipped, dir+" "+test+": "+cmp.Or(why, "no reason given"))
	}
}

func (r *report) end(dir string, e event) {
	p := r.running[dir]
	delete(r.running, dir)
	r.idle = r.idle && len(p.passed) == 0 && e.Action != "fail"
	if e.Action != "fail" {
		for _, test := range p.long {
			if r.longTests != "" && !strings.Contains(r.longTests+"\n", "malla"+dir[1:]+" "+test+"\n") {
				r.unlisted = append(r.unlisted, dir+" "+test)
			}
			if r.complete.MatchString(dir) && !hasSubtest(p.passed, test) {
				r.uncovered = append(r.uncovered, dir+" "+test)
			}
		}
		if len(p.passed) > 0 {
			fmt.Fprintf(r.out, "ok    %-30s %5d tests %6.1f s\n", dir, len(p.passed), e.Elapsed)
		}
		return
	}
	fmt.Fprintf(r.out, "FAIL  %s\n", dir)
	for _, test := range slices.Backward(slices.Sorted(maps.Keys(p.output))) { // subtests, their tests, the package
		r.out.Write(p.output[test])
	}
	// After a crash or a timeout, Go blames the test that printed last, without the line "--- FAIL".
	blamed := func(test string) bool { return !strings.Contains(string(p.output[test]), "--- FAIL: ") }
	if len(p.failed) == 0 || slices.ContainsFunc(p.failed, blamed) {
		r.repeat = append(r.repeat, r.command+" "+dir)
		return
	}
	for _, test := range p.failed {
		if !hasSubtest(p.failed, test) {
			pattern := strings.NewReplacer("/", "$/^", "'", `'\''`).Replace(regexp.QuoteMeta(test))
			r.repeat = append(r.repeat, fmt.Sprintf("%s %s -run '^%s$'", r.command, dir, pattern))
		}
	}
}

func hasSubtest(tests []string, parent string) bool {
	return slices.ContainsFunc(tests, func(test string) bool { return strings.HasPrefix(test, parent+"/") })
}

func unique(lines []string) []string { return slices.Compact(slices.Sorted(slices.Values(lines))) }

// list returns the tests that ran, sorted, each on a line with its directory.
func (r *report) list() string { return strings.Join(unique(r.ran), "\n") + "\n" }

// summarize prints the end of the report, and returns whether the tests passed.
func (r *report) summarize() bool {
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			fmt.Fprintf(r.out, "\n%s:\n  %s\n", title, strings.Join(unique(lines), "\n  "))
		}
	}
	section("Skipped on this machine", r.skipped)
	section("FAIL: CI must run at least one row of these tests; use suite.Slow or suite.LongExcept", r.uncovered)
	section("FAIL: make test-all would miss these tests; call package suite from the test or a function, not from a method", r.unlisted)
	section("To repeat the failures", r.repeat)
	fmt.Fprintf(r.out, "\n%d tests ran, %d failed.\n", len(r.ran), len(r.repeat))
	return len(r.ran) > 0 && len(r.repeat)+len(r.uncovered)+len(r.unlisted) == 0
}
