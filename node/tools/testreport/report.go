package main

import (
	"bufio"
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
	Key                           string  // of an attribute
	Elapsed                       float64 // seconds
}

// A run is a package that has not ended.
type run struct {
	output   map[string][]byte // by test, until it passes or is skipped; "" is the package itself
	failed   []string
	passed   int
	expected map[string]bool // tests whose skip is no news
	cpu      float64         // seconds
}

type report struct {
	out     io.Writer
	budgets budgets
	command string
	idle    bool            // the command has not run a test, nor failed
	running map[string]*run // by directory
	total   cost

	ran, skipped, repeat []string
}

func newReport(out io.Writer, b budgets) *report {
	return &report{out: out, budgets: b, command: "go test", running: map[string]*run{}}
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

// endCommand fails a command that ran nothing, because it broke.
func (r *report) endCommand() {
	if r.idle {
		r.repeat = append(r.repeat, r.command+" ... # ran no test")
	}
}

func (r *report) add(e event) {
	dir := "." + strings.TrimPrefix(e.Package, "malla")
	if r.running[dir] == nil {
		r.running[dir] = &run{output: map[string][]byte{}, expected: map[string]bool{}}
	}
	switch p := r.running[dir]; {
	case e.Action == "attr" && e.Key == "expected-skip": // suite.SkipAttribute
		p.expected[e.Test] = true
	case e.Action == "output" && cpuLine.MatchString(e.Output):
		fmt.Sscanf(e.Output, "cputime: %f", &p.cpu)
	case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
		p.output[e.Test] = append(p.output[e.Test], e.Output...)
	case !slices.Contains([]string{"pass", "fail", "skip"}, e.Action):
	case e.Test == "":
		r.end(dir, e)
	case e.Action == "fail":
		r.ran, p.failed = append(r.ran, dir+" "+e.Test), append(p.failed, e.Test)
	case e.Action == "pass":
		r.ran = append(r.ran, dir+" "+e.Test)
		p.passed++
		delete(p.output, e.Test)
	default:
		r.skip(dir, e.Test)
		delete(p.output, e.Test)
	}
}

var (
	message = regexp.MustCompile(`(?m)^ +\S+\.go:\d+: (.*)$`)
	cpuLine = regexp.MustCompile(`^cputime: [\d.]+ s\n`) // from node/tools/cputime
)

func (r *report) skip(dir, test string) {
	p := r.running[dir]
	if p.expected[test] {
		return
	}
	why := "no reason given"
	for _, m := range message.FindAllSubmatch(p.output[test], -1) {
		why = string(m[1])
	}
	r.skipped = append(r.skipped, dir+" "+test+": "+why)
}

func (r *report) end(dir string, e event) {
	p := r.running[dir]
	delete(r.running, dir)
	r.idle = r.idle && p.passed == 0 && e.Action != "fail"
	c := cost{used: p.cpu, budget: r.budgets.of(dir)}
	r.total.used += c.used
	r.total.budget += c.budget
	if e.Action != "fail" {
		if p.passed > 0 {
			fmt.Fprintf(r.out, "ok    %-26s %5d tests %6.1f s %v\n", dir, p.passed, e.Elapsed, c)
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
	section("To repeat the failures", r.repeat)
	fmt.Fprintf(r.out, "\n%d tests ran, %d failed. They used %s.\n", len(r.ran), len(r.repeat), strings.TrimSpace(r.total.String()))
	return len(r.ran) > 0 && len(r.repeat) == 0
}
