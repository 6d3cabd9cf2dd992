package mesh

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"runtime"
	"sync"
	"time"
)

// A Line describes the faults of the connection from one node to another. The zero value means no
// faults.
type Line struct {
	Cut   bool          // silently drop all traffic
	Delay time.Duration // one way
	Loss  float64       // fraction of packets lost; streams retransmit them, which adds delay
}

// wires carry what the nodes send each other, so that it can be delayed and lost
// without network namespaces. Each node listens on [inside] and tells the
// others the same port on 127.0.0.1, where we listen and pass everything on.
type wires struct {
	caller func(*net.TCPConn) int // which node has made a connection; -1: none

	done sync.WaitGroup

	mu      sync.Mutex      // guards the fields below
	ends    []*end          // node -> where the others reach it
	lines   map[[2]int]Line // from, to -> those that are bad
	changed chan struct{}   // closed when lines change, or all ends
	streams map[*stream]bool
	closed  bool
}

// inside is where nodes listen that are reached through wires. Linux takes all of
// 127.0.0.0/8 for this machine; other systems do not, and cannot tell either which
// process has made a connection.
const inside = "127.0.0.2"

// CanBeWired returns nil if [Config.Wired] works on this machine.
func CanBeWired() error {
	l, err := net.Listen("tcp", inside+":0")
	if err != nil {
		return fmt.Errorf("lines between nodes can be made bad only on Linux: %w", err)
	}
	defer l.Close()
	if runtime.GOOS != "linux" {
		return errors.New("lines between nodes can be made bad only where there is /proc")
	}
	if os.Geteuid() != 0 { // a node hides its open files even from its own user
		return errors.New("only root can see which node has opened a connection")
	}
	return nil
}

// nodePorts are those that the other nodes use.
type nodePorts struct{ gossip, peer uint16 }

// newWires begins to listen. Lines are good until set is called.
func newWires(ports []nodePorts, caller func(*net.TCPConn) int) (*wires, error) {
	w := &wires{ends: make([]*end, len(ports)), caller: caller, lines: map[[2]int]Line{}, changed: make(chan struct{}), streams: map[*stream]bool{}}
	for i, p := range ports {
		if err := w.listen(i, p); err != nil {
			return nil, errors.Join(err, w.close())
		}
	}
	return w, nil
}

// An end is where the other nodes reach one.
type end struct {
	nodePorts
	packets *net.UDPConn
	sockets []io.Closer
}

func (e *end) close() error {
	var errs []error
	for _, s := range e.sockets {
		errs = append(errs, s.Close())
	}
	return errors.Join(errs...)
}

// listen makes a node reachable at these ports, and no longer at its earlier ones.
func (w *wires) listen(i int, p nodePorts) error {
	packets, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(outer(p.gossip)))
	if err != nil {
		return err
	}
	e := &end{nodePorts: p, packets: packets, sockets: []io.Closer{packets}}
	w.done.Go(func() { w.deliver(i, e) })
	for _, port := range []uint16{p.gossip, p.peer} {
		l, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(outer(port)))
		if err != nil {
			return errors.Join(err, e.close())
		}
		e.sockets = append(e.sockets, l)
		w.done.Go(func() { w.accept(l, i, port) })
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	earlier := w.ends[i]
	if w.ends[i] = e; earlier != nil {
		return earlier.close()
	}
	return nil
}

// sender returns the node that sends packets from an address, and its end, or -1.
func (w *wires) sender(from netip.AddrPort) (int, *end) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, e := range w.ends {
		if e != nil && from == inner(e.gossip) {
			return i, e
		}
	}
	return -1, nil
}

func outer(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), port)
}

func inner(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(netip.MustParseAddr(inside), port)
}

// line is how it is at this moment, and a channel that closes when that changes.
func (w *wires) line(from, to int) (Line, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lines[[2]int{from, to}], w.changed
}

// sound tells whether no line is bad, and returns a channel that closes when any changes.
func (w *wires) sound() (bool, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.lines) == 0, w.changed
}

// set changes the lines from each of the first nodes to each of the second.
func (w *wires) set(from, to []int, l Line) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range from {
		for _, b := range to {
			w.lines[[2]int{a, b}] = l
			if l == (Line{}) {
				delete(w.lines, [2]int{a, b})
			}
		}
	}
	close(w.changed)
	w.changed = make(chan struct{})
}

// lose, find, cut and heal are what other networks can do, too.
func (w *wires) lose(from, to int) error {
	w.set([]int{from}, []int{to}, Line{Cut: true})
	return nil
}

func (w *wires) find() error {
	w.set(w.all(), w.all(), Line{})
	return nil
}

func (w *wires) cut(i int) error {
	w.set([]int{i}, w.all(), Line{Cut: true})
	w.set(w.all(), []int{i}, Line{Cut: true})
	return nil
}

func (w *wires) heal(i int) error {
	w.set([]int{i}, w.all(), Line{})
	w.set(w.all(), []int{i}, Line{})
	return nil
}

func (w *wires) all() (nodes []int) {
	for i := range len(w.ends) {
		nodes = append(nodes, i)
	}
	return nodes
}

// deliver passes the packets on that are sent to one node. They come from where
// the sender says that it is, as they would without us.
func (w *wires) deliver(to int, at *end) {
	packet := make([]byte, 64<<10)
	for {
		n, from, err := at.packets.ReadFromUDPAddrPort(packet)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			continue // a node that is down refuses what it was sent
		}
		sender, source := w.sender(from)
		as := cmp.Or(source, at).packets
		l, _ := w.line(sender, to)
		if l.Cut || rand.Float64() < l.Loss {
			continue
		}
		if l.Delay == 0 {
			as.WriteToUDPAddrPort(packet[:n], inner(at.gossip)) // may be lost, as any packet
			continue
		}
		late := append([]byte(nil), packet[:n]...)
		time.AfterFunc(l.Delay, func() { as.WriteToUDPAddrPort(late, inner(at.gossip)) })
	}
}

// close ends all connections, and returns when nothing is carried any more.
func (w *wires) close() error {
	var errs []error
	w.mu.Lock()
	for _, e := range w.ends {
		if e != nil {
			errs = append(errs, e.close())
		}
	}
	w.closed = true
	for s := range w.streams {
		s.end()
	}
	w.mu.Unlock()
	w.done.Wait()
	return errors.Join(errs...)
}
