// Command chaos kills nodes while clients use the mesh. It starts five nodes as local processes,
// and uploads, converts and reads files. For a minute, it kills and restarts a random node every
// few seconds. Then it checks that every acknowledged upload can be read from every node with the
// right SHA-256, and that every acknowledged conversion finished once, with one correct output. It
// prints a table and cleans up.
//
// `chaos conversion` repeatedly converts a film of 40 segments, each time on a new mesh. Midway,
// one node (a worker or the leader) is killed, paused or disconnected, and returns later. It prints
// how long the conversion took and how much work was done twice.
//
// `chaos linearizable` has clients on every node change and read accounts, jobs and shares while
// nodes are killed, stopped, restarted and disconnected, sometimes in one direction only. Porcupine
// then checks that the history is linearizable. `-reads stale` skips the read index, so the check
// should fail, which shows that it can detect violations.
//
// `chaos seeks` has clients seek in a film 200 times, on three nodes. It checks that each clip has
// the frames for its position, that the nodes cache no more for players than allowed, and that no
// ffmpeg process is left at the end.
//
// `chaos everything` has clients use every feature while it injects every fault that this machine
// supports, on a schedule derived from the seed. The nodes are in three homes, and one home is
// offline for half of the run, at most three minutes at a time, while people keep using it. Then it
// checks that each of their changes exists exactly once, and reads every item that any node lists.
// Without `-offline`, the offline home must confirm nothing. Some nodes lose their disks right after
// they have confirmed an upload.
//
// The exit code is 0 only if all checks pass. The seed repeats a run, as far as the timing of
// processes and networks allows.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

// settings are the flags.
type settings struct {
	program string
	nodes   int
	seconds int
	seed    uint64
	keep    bool
	offline bool
	cores   float64
	reads   string
}

func main() {
	var s settings
	flag.StringVar(&s.program, "program", "bin/malla", "the malla binary to run")
	flag.IntVar(&s.nodes, "nodes", 0, "how many nodes, at least three; 0: five, of conversion and seeks three")
	flag.Float64Var(&s.cores, "cores", 0.4, "conversion: of each node")
	flag.IntVar(&s.seconds, "seconds", 0, "how long nodes are killed; 0: 60, of everything 300, of linearizable 180")
	flag.StringVar(&s.reads, "reads", "strong", "linearizable: how new reads are, strong, session or stale; with the latter two the check must fail")
	flag.Uint64Var(&s.seed, "seed", 0, "of what is random; 0 picks one")
	flag.BoolVar(&s.keep, "keep", false, "leave data and logs for a look")
	flag.BoolVar(&s.offline, "offline", false, "everything: turn on offline mode")
	flag.Parse()
	act, nodes, seconds := run, 5, 60
	switch flag.Arg(0) {
	case "":
	case "conversion":
		act, nodes = conversions, 3
	case "linearizable":
		act, seconds = linearizable, 180
	case "seeks":
		act, nodes = seeks, 3
	case "everything":
		act, seconds = everything, 300
	default:
		fmt.Fprintf(os.Stderr, "chaos: there is no %q: say everything, conversion, linearizable, seeks, or nothing\n", flag.Arg(0))
		os.Exit(2)
	}
	s.nodes, s.seconds = cmp.Or(s.nodes, nodes), cmp.Or(s.seconds, seconds)
	if !slices.Contains([]string{"strong", "session", "stale"}, s.reads) {
		fmt.Fprintf(os.Stderr, "chaos: -reads %s: say strong, session or stale\n", s.reads)
		os.Exit(2)
	}
	if s.nodes < 3 {
		fmt.Fprintln(os.Stderr, "chaos: a mesh bears the loss of a node from three on")
		os.Exit(2)
	}
	s.seed = cmp.Or(s.seed, rand.Uint64N(1_000_000))
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := s.within(ctx, act); err != nil {
		fmt.Fprintf(os.Stderr, "chaos: %v\nthe same again: make chaos ARGS='-seed %d -seconds %d -nodes %d -offline=%v %s'\n",
			err, s.seed, s.seconds, s.nodes, s.offline, flag.Arg(0))
		stop()
		os.Exit(1)
	}
}

// within gives a run a directory. It stays where the run failed, or somebody wants to look.
func (s settings) within(ctx context.Context, act func(ctx context.Context, s settings, dir string) error) (err error) {
	if s.program, err = filepath.Abs(s.program); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "malla-chaos-")
	if err != nil {
		return err
	}
	err = act(ctx, s, dir)
	if s.keep || err != nil && ctx.Err() == nil {
		fmt.Println("data and logs:", dir)
		return err
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// run starts the mesh, lets the load and the killer loose, and checks.
func run(ctx context.Context, s settings, dir string) (err error) {
	fmt.Printf("%d nodes for %d s, seed %d\n", s.nodes, s.seconds, s.seed)
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	m, err := mesh.Start(starting, mesh.Config{
		Program: s.program, Nodes: s.nodes, Dir: filepath.Join(dir, "mesh"), Flags: []string{"--slots", "1"},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Stop()) }()

	token, err := (&httpapi.Client{Base: m.URL(0)}).Signup(ctx, "chaos", "a password for an hour")
	if err != nil {
		return fmt.Errorf("sign up: %w", err)
	}
	book := &ledger{}
	l := &load{mesh: m, ledger: book, token: token.AccessToken, seed: s.seed, dir: dir}
	l.acts = l.workers()
	if err := disturb(ctx, l, time.Duration(s.seconds)*time.Second, func(working, ctx context.Context) error {
		return killer(working, ctx, m, book, rand.New(rand.NewPCG(s.seed, 0)))
	}); err != nil {
		return err
	}
	return check(ctx, m, book, token.AccessToken, dir)
}

// disturb runs the load for the time while nodes are struck, and returns when all run
// again and are ready.
func disturb(ctx context.Context, l *load, lasts time.Duration, strike func(working, ctx context.Context) error) error {
	working, stop := context.WithTimeout(ctx, lasts)
	defer stop()
	loaded := make(chan struct{})
	go func() {
		defer close(loaded)
		l.run(working)
	}()
	err := strike(working, ctx)
	stop()
	<-loaded
	if err != nil {
		return err
	}
	return ctx.Err()
}

// killer kills a random node, starts it again after a moment, waits until it is
// ready, and goes on, until working ends. Whatever it killed runs again then;
// only ctx cuts that short.
func killer(working, ctx context.Context, m *mesh.Mesh, book *ledger, r *rand.Rand) error {
	began := time.Now()
	say := func(format string, args ...any) {
		fmt.Printf("%5.1f s  %s\n", time.Since(began).Seconds(), fmt.Sprintf(format, args...))
	}
	for retry.Sleep(working, time.Duration(1500+r.IntN(2500))*time.Millisecond) {
		i := r.IntN(m.Len())
		if err := m.Kill(i); err != nil {
			return err
		}
		book.struck.Add(1)
		say("killed %s", m.Name(i))
		retry.Sleep(ctx, time.Duration(500+r.IntN(3500))*time.Millisecond)
		if err := m.Restart(i); err != nil {
			return err
		}
		up := time.Now()
		ready, cancel := context.WithTimeout(ctx, 45*time.Second)
		err := m.Ready(ready, i)
		cancel()
		if err != nil {
			return err
		}
		say("%s is back, ready after %.1f s", m.Name(i), time.Since(up).Seconds())
	}
	return nil
}
