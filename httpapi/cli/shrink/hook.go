package shrink

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/originals"
)

// A hook runs the program of --after for each film, one at a time, while the work continues.
type hook struct {
	program string // empty if there is none
	report  *reporter

	mu   sync.Mutex    // guards the field below
	last chan struct{} // closed when all runs so far have ended
}

func newHook(program string, report *reporter) (*hook, error) {
	h := &hook{report: report, last: make(chan struct{})}
	close(h.last)
	if program == "" {
		return h, nil
	}
	var err error
	if h.program, err = exec.LookPath(program); err != nil {
		return nil, exit.Usage("--after %s: %v. Give the path of an executable file, without arguments", program, local.WithoutPath(errors.Unwrap(err)))
	}
	return h, nil
}

// A change is what the program is told.
type change struct {
	event, file, oldFile, original string
	size, oldSize                  int64
}

func (h *hook) shrunk(k originals.Kept, original string) {
	h.queue(change{"shrunk", k.ResultPath(), k.OriginalPath(), original, k.Result.Size, k.Original.Size})
}

func (h *hook) restored(k originals.Kept, result, path string) {
	h.queue(change{"restored", path, result, "", k.Original.Size, k.Result.Size})
}

func (h *hook) queue(c change) {
	if h.program == "" {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	before, done := h.last, make(chan struct{})
	h.last = done
	go func() {
		defer close(done)
		<-before
		h.run(c)
	}()
}

// wait returns when the program has run for all films, also after an interrupt: no later command would tell of them.
func (h *hook) wait() {
	h.mu.Lock()
	last := h.last
	h.mu.Unlock()
	<-last
}

func (h *hook) run(c change) {
	const patience = 30 * time.Minute
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, h.program)
	cmd.Env = append(os.Environ(), "MALLA_EVENT="+c.event, "MALLA_FILE="+c.file, "MALLA_OLD_FILE="+c.oldFile, "MALLA_ORIGINAL="+c.original,
		"MALLA_SIZE="+strconv.FormatInt(c.size, 10), "MALLA_OLD_SIZE="+strconv.FormatInt(c.oldSize, 10))
	output := &lineWriter{print: h.report.notice}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = output, output, time.Second

	err := cmd.Run()
	output.flush()
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		h.report.notice(fmt.Sprintf("The program of --after has failed for %s: %v", c.file, err))
	}
}

// A lineWriter prints whole lines, which the progress cannot tear apart.
type lineWriter struct {
	print func(string)
	rest  string
}

func (w *lineWriter) Write(p []byte) (int, error) {
	const longest = 64 << 10
	lines := strings.Split(w.rest+string(p), "\n")
	for _, line := range lines[:len(lines)-1] {
		w.print(strings.TrimSuffix(line, "\r"))
	}
	w.rest = lines[len(lines)-1]
	if len(w.rest) > longest {
		w.flush()
	}
	return len(p), nil
}

func (w *lineWriter) flush() {
	if w.rest != "" {
		w.print(w.rest)
	}
	w.rest = ""
}
