package ffmpeg

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
)

const (
	stderrBytes  = 64 << 10 // tail that is kept; enough for the messages about hundreds of joined parts
	MaxOpenFiles = 64
	pipeGrace    = 2 * time.Second // after a child's death, for its pipes to drain
)

// Why a child was stopped.
var (
	errWall  = errors.New("took longer than allowed")
	errStall = errors.New("made no progress for too long")
)

// errStuck means that a child has not ended although it was killed, as in the driver of a card that hangs.
var errStuck = errors.New("cannot be killed")

// stuckAfter is how long such a child is waited for.
const stuckAfter = 10 * time.Second

// errStart begins the error of a child that never ran.
var errStart = errors.New("start")

// A child is one run of ffmpeg or ffprobe.
type child struct {
	launch
	path    string
	args    []string
	dir     string    // absolute path of the working folder; empty: the root
	own     bool      // it may make files there
	reads   []string  // absolute paths of files that it reads but no argument names
	usesGPU bool      // it uses graphics cards
	stdin   io.Reader // may be nil
	stderr  io.Writer // gets all of it, not only its tail; may be nil
	stdout  io.Writer // called by one goroutine; an error from it ends the child
	limits  ProcessLimits

	// alive returns a counter that changes while the child makes progress. If it is nil, stalls are
	// not detected.
	alive func() int64
}

// ProcessLimits bound one run. See [Runner.ReadLimits] and [Runner.DecodeLimits].
type ProcessLimits struct {
	wall, stall time.Duration
	CPU         time.Duration // of all threads together
	memory      uint64        // bytes of address space
	FileBytes   uint64        // bytes that a file may grow to; 0: no bound
	OpenFiles   uint64        // that it may have open; 0: [MaxOpenFiles]
	urgency     Urgency
}

// outcome is how a child ended.
type outcome struct {
	ok      bool   // exit status 0
	stderr  string // only its tail
	state   string // such as "exit status 1", "signal: killed"
	wall    time.Duration
	cpu     time.Duration
	peakRSS int64 // bytes, 0 where unknown
	greedy  bool  // it used more memory than probing a normal file takes
}

// runChild runs a child until it exits. A bad exit status is not an error. The error is the
// context's, errWall or errStall after a timeout, the error from stdout's Write, or that of a
// failed start. No process is left when runChild returns, unless the driver of a card does not release it.
func runChild(ctx context.Context, c child) (outcome, error) {
	if err := ctx.Err(); err != nil {
		return outcome{}, err
	}
	limited, cancel := context.WithTimeoutCause(ctx, c.limits.wall, errWall)
	defer cancel()
	limited, stop := context.WithCancelCause(limited)
	defer stop(nil)

	tail := &tailBuffer{limit: stderrBytes}
	out := &watchedWriter{to: c.stdout, stop: stop}
	cmd := exec.CommandContext(limited, c.path, c.args...)
	cmd.Dir = cmp.Or(c.dir, "/")
	cmd.Env = append([]string{"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/nonexistent", "LC_ALL=C", svtQuiet}, c.env...)
	if c.usesGPU {
		cmd.Env = append(cmd.Env, driverEnv()...)
	}
	if c.own && c.dir != "" {
		cmd.Env = append(cmd.Env, "FONTCONFIG_FILE="+filepath.Join(c.dir, FontConfigFile))
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = c.stdin, out, tail
	if c.stderr != nil {
		cmd.Stderr = io.MultiWriter(tail, c.stderr)
	}
	cmd.SysProcAttr = ownGroup()
	cmd.Cancel = func() error { return killGroup(cmd.Process) }
	cmd.WaitDelay = pipeGrace

	var watching sync.WaitGroup
	started := func(pid int) {
		confine(pid, c)
		alive, stall := c.alive, c.limits.stall
		if alive == nil || stall <= 0 {
			alive, stall = out.n.Load, math.MaxInt64
		}
		watching.Go(func() {
			read := func() int64 { return out.n.Load() + tail.total() }
			watch(limited, stall, alive, func() int64 { return bytesMoved(pid) - read() }, stop)
		})
	}
	begin := time.Now()
	err := onOneThread(limited, cmd, c, started)
	res := outcome{stderr: tail.String(), wall: time.Since(begin)}
	why := context.Cause(limited)
	stop(nil)
	watching.Wait()
	if errors.Is(err, errStuck) || (cmd.ProcessState == nil && why != nil) {
		return res, why
	}
	if cmd.ProcessState == nil {
		return res, fmt.Errorf("%w %s: %w", errStart, c.path, err)
	}
	res.ok = cmd.ProcessState.Success()
	res.state = cmd.ProcessState.String()
	res.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	res.peakRSS = peakMemory(cmd.ProcessState)
	res.greedy = greedy(res.peakRSS)
	if why != nil && (!res.ok || out.refused.Load()) {
		return res, why
	}
	return res, nil
}

// onOneThread starts the child and waits for it on a thread that lives as
// long as the child does: Linux kills a child with Pdeathsig when the thread
// that started it ends, not the process (golang/go#27505).
func onOneThread(ctx context.Context, cmd *exec.Cmd, c child, started func(pid int)) error {
	begun, ended := make(chan error, 1), make(chan error, 1)
	run := func() {
		err := cmd.Start()
		begun <- err
		if err == nil {
			ended <- cmd.Wait()
		}
	}
	go func() {
		if !c.unsandboxed {
			if err := c.runSandboxed(run); err != nil {
				begun <- err
			}
			return
		}
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		run()
	}()
	if err := <-begun; err != nil {
		return err
	}
	started(cmd.Process.Pid) // from this goroutine, because a sandboxed thread may not set limits
	if c.usesGPU {
		return waitUnlessStuck(ctx, ended)
	}
	return <-ended
}

// waitUnlessStuck returns what ended receives, or errStuck if that takes too long after the end of ctx.
func waitUnlessStuck(ctx context.Context, ended <-chan error) error {
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
	}
	select {
	case err := <-ended:
		return err
	case <-time.After(stuckAfter):
		return errStuck
	}
}

// watch stops the child if neither alive nor its I/O counter changes for the stall time. I/O counts
// because a conversion may report no progress for a long time while it seeks in a huge input or
// moves the index to the front of a huge output. Every change counts for [WithActivity].
func watch(ctx context.Context, stall time.Duration, alive, moved func() int64, stop context.CancelCauseFunc) {
	const chatter = 4 << 10 // progress reports that are still in the pipe
	lastAlive, lastMoved, since := alive(), moved(), time.Now()
	for now := range retry.Ticks(ctx, max(min(stall/4, time.Second), 10*time.Millisecond)) {
		a, m := alive(), moved()
		if a != lastAlive || m > lastMoved+chatter {
			activityOf(ctx).Add(max(1, m-lastMoved))
			lastAlive, lastMoved, since = a, m, now
		} else if now.Sub(since) >= stall {
			stop(errStall)
			return
		}
	}
}

// A watchedWriter counts bytes and stops the child if the underlying writer fails.
type watchedWriter struct {
	to      io.Writer
	stop    context.CancelCauseFunc
	n       atomic.Int64
	refused atomic.Bool
}

func (w *watchedWriter) Write(p []byte) (int, error) {
	w.n.Add(int64(len(p)))
	if w.to == nil {
		return len(p), nil
	}
	n, err := w.to.Write(p)
	if err != nil {
		w.refused.Store(true)
		w.stop(err)
	}
	return n, err
}

// A tailBuffer keeps the last bytes that were written to it.
type tailBuffer struct {
	limit int
	mu    sync.Mutex // guards the fields below
	buf   []byte
	n     int64
}

func (t *tailBuffer) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.n += int64(len(p))
	t.buf = append(t.buf, p[max(0, len(p)-t.limit):]...)
	if over := len(t.buf) - t.limit; over > 0 {
		t.buf = append(t.buf[:0], t.buf[over:]...)
	}
	return len(p), nil
}

func (t *tailBuffer) total() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.n
}

func (t *tailBuffer) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.ReplaceAll(string(bytes.ToValidUTF8(t.buf, nil)), "\r\n", "\n") // as on Windows
}

// FontConfigFile is the configuration of fonts in the working directory of a child that draws text.
const FontConfigFile = "fonts.conf"

// svtQuiet makes SVT-AV1 print only errors. It ignores FFmpeg's log level.
const svtQuiet = "SVT_LOG=1"
