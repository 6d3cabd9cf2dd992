package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/node/tools/mesh"
)

// remains are what a node holds on to, as far as that is seen from outside.
type remains struct {
	goroutines, files float64
	scratch           []string // directories of tasks that nobody has touched for some time
}

// untouched is how long a task works at most without making a file here.
const untouched = 30 * time.Second

// slack is how many more a node may have of each at the end than when it was new: the
// connections that it keeps differ.
const slack = 100

func remainsOf(ctx context.Context, m *mesh.Mesh, i int) (r remains, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	res, err := mesh.Get(ctx, m.URL(i)+"/metrics")
	if err != nil {
		return r, err
	}
	defer res.Body.Close()
	for lines := bufio.NewScanner(res.Body); lines.Scan(); {
		fmt.Sscanf(lines.Text(), "go_goroutines %g", &r.goroutines)
		fmt.Sscanf(lines.Text(), "process_open_fds %g", &r.files)
	}
	if m.Ails() {
		r.files = 0 // the hooks keep files open whose bytes are not safe
	}
	all, err := filepath.Glob(filepath.Join(m.Data(i), "scratch", "*", "*"))
	for _, name := range all {
		if info, err := os.Stat(name); err == nil && time.Since(info.ModTime()) > untouched {
			r.scratch = append(r.scratch, name)
		}
	}
	return r, err
}

// over returns what a node holds on to though it should not.
func (r remains) over(before remains) string {
	switch {
	case r.goroutines > before.goroutines+slack:
		return fmt.Sprintf("%g goroutines, and %g in the beginning", r.goroutines, before.goroutines)
	case r.files > before.files+slack:
		return fmt.Sprintf("%g open files, and %g in the beginning", r.files, before.files)
	case len(r.scratch) > 0:
		return fmt.Sprintf("%d directories of tasks: %s", len(r.scratch), r.scratch[0])
	}
	return ""
}

// leaks waits until every node has let go of what it needed for its work, and returns
// what they keep, and what they said of faults in the program.
func leaks(ctx context.Context, m *mesh.Mesh, before []remains) (wrong []string) {
	for i := range m.Len() {
		if err := before[i].regained(ctx, m, i); err != nil {
			wrong = append(wrong, fmt.Sprintf("%s: %v", m.Name(i), err))
		}
		if said, err := os.ReadFile(m.LogFile(i)); err != nil {
			wrong = append(wrong, err.Error())
		} else if at := crash.FindIndex(said); at != nil {
			line, _, _ := bytes.Cut(said[at[0]:], []byte("\n"))
			wrong = append(wrong, m.Name(i)+" crashed: "+strings.TrimSpace(string(line)))
		}
	}
	return wrong
}

// regained waits until a node holds on to no more than before.
func (r remains) regained(ctx context.Context, m *mesh.Mesh, i int) error {
	for end := time.Now().Add(90 * time.Second); ; { // idle connections between nodes close after a minute
		left, err := remainsOf(ctx, m, i)
		if over := left.over(r); err == nil && over != "" {
			err = errors.New("it still has " + over)
		}
		if err == nil || time.Now().After(end) || !retry.Sleep(ctx, time.Second) {
			return err
		}
	}
}

// crash is how Go's runtime begins to tell of a fault.
var crash = regexp.MustCompile(`(?m)^(panic: |fatal error: |unexpected fault address |SIGSEGV|WARNING: DATA RACE)`)
