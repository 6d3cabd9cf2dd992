// Package demo implements malla demo. It runs nodes as child processes, converts a film on them
// while they are killed and paused, and verifies the result. It uses only their public API.
//
// # Concurrency
//
// One goroutine takes the steps from start to verification. Others poll the mesh, wait for each
// process, measure failures and cause chaos. They share a state under one lock, which the caller of
// [Run] displays. Run waits for all of them.
package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	"malla/node/ffmpeg"
	"malla/node/ports"
)

const (
	maxNodes = 9                      // each has a digit key, and all fit into 24 lines
	tick     = 200 * time.Millisecond // between polls, and between updates of the screen
	patience = 2 * time.Minute        // for a step that takes seconds on an idle machine
)

// Config describes a demo.
type Config struct {
	Program  string        // path of the malla binary
	Film     string        // "": generate one
	Nodes    int           // 1 to 9
	Chaos    bool          // cause failures automatically
	Exit     bool          // return after the first conversion
	Duration time.Duration // that the generated film should take to convert
	Port     int           // first of 3*Nodes ports; 0: any free ones
	In, Out  *os.File      // unless both are a terminal, the demo prints lines and reads nothing
}

// A UsageError means that a field of [Config] is invalid.
type UsageError struct{ error }

func usage(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

func (c Config) validate() error {
	switch lastPort := 65536 - 3*c.Nodes; {
	case runtime.GOOS != "linux" && runtime.GOOS != "darwin":
		return errors.New("the demo needs Linux or macOS")
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return usage("--nodes is %d: use 1 to %d; a mesh needs 3 to survive a failure", c.Nodes, maxNodes)
	case c.Duration < time.Second || c.Duration > 10*time.Minute:
		return usage("--duration is %s: use 1s to 10m", c.Duration)
	case c.Port < 0 || c.Port > lastPort:
		return usage("--port is %d: use 1 to %d, or leave it out", c.Port, lastPort)
	}
	return nil
}

// demo is one run.
type demo struct {
	cfg      Config
	ffmpeg   *ffmpeg.Runner
	film     film // belongs to the goroutine that takes the steps
	watchdog *watchdog
	ports    ports.Set
	secret   string
	again    chan struct{} // requests another conversion
	tasks    sync.WaitGroup

	mu sync.Mutex // guards state
	state
}

// state is all that the screen shows.
type state struct {
	keys     bool // somebody can press keys; never changes
	began    time.Time
	nodes    []*node
	added    []api.NodeStatus // nodes that the user joined to the mesh
	selected int
	step     string // what the demo is doing, unless it is converting
	events   []string

	password, token, envFile string // empty until the demo has signed in
	signedOut                bool   // the mesh refuses the token

	job      api.Job
	failures []*failure // during that job
	report   []string   // of the last verified job
	idle     bool       // the job is verified, and another can start
}

// Run runs the demo until ctx ends, the user quits, or [Config.Exit] ends it. With Exit, it returns
// nil only if the output was verified. No process or file is left when it returns.
func Run(ctx context.Context, cfg Config) (err error) {
	if err := cfg.validate(); err != nil {
		return err
	}
	ctx, release := catchSignals(ctx)
	defer release()
	d := &demo{cfg: cfg, again: make(chan struct{}, 1), state: state{keys: screen.IsInteractive(cfg.In, cfg.Out), began: time.Now()}}
	if d.ffmpeg, err = ffmpeg.New(ctx, ffmpeg.Config{}); errors.Is(err, ffmpeg.ErrMissing) && ctx.Err() == nil {
		return fmt.Errorf("%w\nThe demo needs ffmpeg and ffprobe in PATH: try apt install ffmpeg, or brew install ffmpeg", err)
	}
	if err == nil && cfg.Film != "" {
		d.film, err = openFilm(ctx, d.ffmpeg, cfg.Film)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return err
	}
	defer d.ports.Close()
	if err := d.placeNodes(); err != nil {
		return err
	}
	if d.watchdog, err = startWatchdog(cfg.Program); err != nil {
		return err
	}
	err = d.run(ctx)
	if left := d.watchdog.close(); left != nil {
		return left
	}
	if d.nodes[0].is != unstarted {
		fmt.Fprintln(cfg.Out, "Stopped all nodes and deleted their data.")
	}
	return err
}

// catchSignals ends the context on a stop signal. Until release, neither a second signal nor a
// write to a closed pipe can interrupt the cleanup.
func catchSignals(ctx context.Context) (_ context.Context, release func()) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		signals = append(signals, syscall.SIGHUP)
	}
	pipe := make(chan os.Signal, 1) // not read: the socket of a killed node raises it too
	signal.Notify(pipe, syscall.SIGPIPE)
	ctx, stop := signal.NotifyContext(ctx, signals...)
	return ctx, func() { stop(); signal.Stop(pipe) }
}

// run takes the steps and displays them. All nodes have ended when it returns.
func (d *demo) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var result error
	d.tasks.Go(func() {
		defer cancel()
		if result = d.takeSteps(ctx); result != nil && ctx.Err() != nil {
			result = nil
			if d.cfg.Exit {
				result = context.Canceled
			}
		}
	})
	var err error
	if d.keys {
		err = d.showScreen(ctx)
	} else {
		d.showLines(ctx)
	}
	cancel()
	d.tasks.Wait()
	return errors.Join(err, result)
}

func (d *demo) takeSteps(ctx context.Context) error {
	for _, step := range []func(context.Context) error{d.checkSpace, d.startMesh, d.signIn, d.generateFilm, d.waitForVoters, d.upload} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	for {
		job, err := d.convert(ctx)
		if err != nil {
			return err
		}
		if err := d.conclude(ctx, job); err != nil || d.cfg.Exit {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-d.again:
		}
		if err := d.deleteOutput(ctx, job); err != nil {
			return err
		}
	}
}

func (d *demo) locked(do func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	do()
}

// begin announces a step.
func (d *demo) begin(format string, args ...any) {
	d.locked(func() {
		d.step = fmt.Sprintf(format, args...)
		d.log("%s", d.step)
	})
}

// log adds an event.
func (s *state) log(format string, args ...any) {
	s.events = append(s.events, fmt.Sprintf("%5.1f s  ", time.Since(s.began).Seconds())+screen.Printable(fmt.Sprintf(format, args...)))
}

// until waits until done, which it calls under the lock, returns true.
func (d *demo) until(ctx context.Context, done func() bool) error {
	for ctx.Err() == nil {
		var ok bool
		if d.locked(func() { ok = done() }); ok {
			return nil
		}
		retry.Sleep(ctx, tick/2)
	}
	return ctx.Err()
}
