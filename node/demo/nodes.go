package demo

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/cluster/cgroup"
	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	"malla/node/process"
)

// A condition is the state of a node's process.
type condition string

const (
	unstarted condition = "-"
	starting  condition = "starting"
	running   condition = "running"
	paused    condition = "paused"
	killed    condition = "killed"
	exited    condition = "exited" // without the demo's doing
)

// A node is one member of the mesh. The demo's lock guards all but its name and addresses.
type node struct {
	name, http, gossip, peer string

	is      condition
	proc    *process.Process
	up      context.Context // ends when it is paused or dies, and with it all requests to it
	endUp   context.CancelFunc
	status  api.NodeStatus // as the mesh sees it
	failure *failure       // the latest
}

func (n *node) url() string { return "http://" + n.http }
func (n *node) dead() bool  { return n.is == killed || n.is == exited }
func (n *node) down() bool  { return n.dead() || n.is == paused }

// placeNodes gives the nodes their names, ports and secret.
func (d *demo) placeNodes() error {
	addrs, err := d.addresses()
	if err != nil {
		return err
	}
	count := d.cfg.Nodes
	for i := range count {
		d.nodes = append(d.nodes, &node{name: fmt.Sprint("node", i+1), is: unstarted, http: addrs[i], gossip: addrs[count+i], peer: addrs[2*count+i]})
	}
	var key [32]byte
	rand.Read(key[:])
	d.secret = hex.EncodeToString(key[:])
	return nil
}

func (d *demo) addresses() (addrs []string, err error) {
	count := 3 * d.cfg.Nodes
	if d.cfg.Port == 0 {
		return d.ports.Addrs(count)
	}
	for i := range count {
		l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", d.cfg.Port+i))
		if err != nil {
			return nil, usage("--port needs %d free ports from %d: %w; choose another, or leave it out", count, d.cfg.Port, err)
		}
		addrs = append(addrs, l.Addr().String())
		l.Close()
	}
	return addrs, nil
}

// environment is ours without the variables that configure a node or make it report to others. A demo is no reason to stay awake.
func environment() []string {
	env := slices.DeleteFunc(os.Environ(), func(e string) bool {
		return strings.HasPrefix(e, "MALLA_") || strings.HasPrefix(e, "OTEL_") || strings.HasPrefix(e, "NOTIFY_SOCKET=")
	})
	return append(env, "MALLA_ALLOW_SLEEP=true")
}

// slots returns how many segments a node converts at once. Each uses one processor.
func (c Config) slots(processors int) int {
	slots := 1 // with more, a large machine would need a huge generated film
	if c.Film != "" {
		slots = max(1, processors/c.Nodes)
	}
	if c.Nodes == 1 {
		return max(3, slots) // with fewer, a single node does not split a short film
	}
	return slots
}

func (d *demo) serveArgs(n *node) []string {
	args := []string{"serve", "--name", n.name, "--data", d.path(n.name),
		"--http", n.http, "--gossip", n.gossip, "--peer", n.peer, "--advertise", "127.0.0.1", "--dlna", "none",
		"--signup", "closed", "--reserve", "64MB", "--slots", fmt.Sprint(d.cfg.slots(cgroup.Processors()))}
	if len(d.nodes) > 1 {
		args = append(args, "--bootstrap-expect", fmt.Sprint(len(d.nodes)))
		for _, other := range d.nodes {
			args = append(args, "--join", other.gossip)
		}
	}
	return args
}

// startMesh starts all nodes and waits until they are ready.
func (d *demo) startMesh(ctx context.Context) (err error) {
	d.begin("Starting %s in %s", screen.Count(len(d.nodes), "node"), d.watchdog.dir)
	for _, n := range d.nodes {
		if d.locked(func() { err = d.start(ctx, n) }); err != nil {
			return err
		}
	}
	return d.waitForNodes(ctx)
}

// waitForNodes waits until no node is starting. It fails if one exits or takes too long.
func (d *demo) waitForNodes(ctx context.Context) error {
	var failed *node
	began := time.Now()
	err := d.until(ctx, func() bool {
		if failed = d.first(exited); failed != nil {
			return true
		}
		failed = d.first(starting)
		return failed == nil || time.Since(began) > patience
	})
	if err != nil || failed == nil {
		return err
	}
	log, _ := os.ReadFile(d.path(failed.name + ".log"))
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	return fmt.Errorf("%s did not start. Its log ends with:\n%s", failed.name, strings.Join(last(lines, 8), "\n"))
}

// first returns the first node in a condition, or nil.
func (s *state) first(is condition) *node {
	for _, n := range s.nodes {
		if n.is == is {
			return n
		}
	}
	return nil
}

// start runs the node's process until ctx ends. The caller holds the lock.
func (d *demo) start(ctx context.Context, n *node) error {
	if n.proc != nil {
		<-n.proc.Done() // it was killed, but may still hold its ports
	}
	env := append(environment(), "MALLA_SECRET="+d.secret, "TMPDIR="+d.watchdog.dir)
	p, err := process.Start(d.cfg.Program, d.serveArgs(n), env, d.path(n.name+".log"))
	if err != nil {
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	d.watchdog.add(p.PID())
	n.proc = p
	d.awaitReady(ctx, n)
	d.tasks.Go(func() {
		select {
		case <-ctx.Done():
			process.KillFamily(p.PID())
			p.Kill()
		case <-p.Done():
		}
		d.watchdog.remove(p.PID())
		d.noteExit(ctx, n, p)
	})
	return nil
}

// noteExit records the end of a process that the demo did not kill. If nobody can press a key, it
// restarts the node later.
func (d *demo) noteExit(ctx context.Context, n *node, p *process.Process) {
	var unexpected bool
	d.locked(func() {
		if unexpected = ctx.Err() == nil && n.proc == p && n.is != killed; unexpected {
			d.log("%s exited (%s)", n.name, p.State())
			d.noteFailure(ctx, n, exited)
		}
	})
	if unexpected && !d.keys && retry.Sleep(ctx, downtime) {
		d.locked(func() { d.revive(ctx, n) })
	}
}

// awaitReady marks the node as starting, and as running once it has caught up. The caller holds the lock.
func (d *demo) awaitReady(ctx context.Context, n *node) {
	n.is = starting
	n.up, n.endUp = context.WithCancel(ctx)
	up := n.up
	d.tasks.Go(func() {
		for c := (&api.Client{Base: n.url()}); c.Ready(up) != nil && retry.Sleep(up, tick/2); {
		}
		d.locked(func() {
			if up.Err() == nil {
				n.is = running
				d.log("%s is ready at %s, process %d", n.name, n.url(), n.proc.PID())
			}
		})
	})
}

// strike kills or pauses a node with its FFmpeg. The caller holds the lock.
func (d *demo) strike(ctx context.Context, n *node, to condition) {
	if n.dead() || n.is == to {
		return
	}
	if to == paused {
		process.Pause(n.proc.PID())
	} else {
		process.KillFamily(n.proc.PID())
	}
	text := fmt.Sprint(n.name, " was ", to)
	if tasks := d.tasksOf(n); len(tasks) > 0 {
		text += " during " + d.taskName(tasks[0])
	}
	d.log("%s", text)
	d.noteFailure(ctx, n, to)
}

// revive restarts a dead node or resumes a paused one. The caller holds the lock.
func (d *demo) revive(ctx context.Context, n *node) {
	switch {
	case n.is == paused:
		process.Resume(n.proc.PID())
		d.awaitReady(ctx, n)
		d.log("%s was resumed", n.name)
	case n.dead():
		if err := d.start(ctx, n); err != nil {
			d.log("%v", err)
			return
		}
		d.log("%s was restarted", n.name)
	default:
		return
	}
	n.failure.ended = time.Now()
}

// voters returns how many voting nodes are up, and how many there are.
func (s *state) voters() (up, all int) {
	add := func(role string, isUp bool) {
		if role == "leader" || role == "voter" {
			if all++; isUp {
				up++
			}
		}
	}
	for _, n := range s.nodes {
		add(n.status.Role, !n.down())
	}
	for _, n := range s.added {
		add(n.Role, n.State == "alive")
	}
	return up, all
}

func (s *state) lacksMajority() bool {
	up, all := s.voters()
	return all > 0 && 2*up <= all
}
