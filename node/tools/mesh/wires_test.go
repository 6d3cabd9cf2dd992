package mesh

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"

	"malla/node/ports"
)

// line returns the two ends of a connection from node 0 to node 1.
func line(t *testing.T) (w *wires, at string, near, far net.Conn) {
	t.Helper()
	if err := CanBeWired(); err != nil {
		t.Skip(err)
	}
	var reserved ports.Set
	t.Cleanup(func() { reserved.Close() })
	found, err := reserved.Addrs(4)
	if err != nil {
		t.Fatal(err)
	}
	var ports []uint16
	for _, addr := range found {
		ports = append(ports, netip.MustParseAddrPort(addr).Port())
	}
	w, err = newWires([]nodePorts{{ports[0], ports[1]}, {ports[2], ports[3]}}, func(*net.TCPConn) int { return 0 })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.close(); err != nil {
			t.Error(err)
		}
	})
	l, err := net.Listen("tcp", inner(ports[3]).String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	at = outer(ports[3]).String()
	if near, err = net.Dial("tcp", at); err != nil {
		t.Fatal(err)
	}
	if far, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close(); far.Close() })
	return w, at, near, far
}

// hears tells whether a line comes within the time.
func hears(c net.Conn, within time.Duration) error {
	c.SetReadDeadline(time.Now().Add(within))
	_, err := bufio.NewReader(c).ReadString('\n')
	return err
}

func TestWireDeliversAfterACut(t *testing.T) {
	w, at, near, far := line(t)
	w.lose(0, 1)
	io.WriteString(near, "to the far end\n")
	io.WriteString(far, "to the near end\n")
	if err := hears(near, time.Minute); err != nil {
		t.Errorf("the way back was cut, too: %v", err)
	}
	if err := hears(far, 50*time.Millisecond); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("through a line that is cut: %v, want %v", err, os.ErrDeadlineExceeded)
	}
	late, err := net.Dial("tcp", at)
	if err != nil {
		t.Fatal(err)
	}
	defer late.Close()
	if err := hears(late, 50*time.Millisecond); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("a connection made during a cut: %v, want %v", err, os.ErrDeadlineExceeded)
	}
	w.find()
	if err := hears(far, time.Minute); err != nil {
		t.Errorf("after the cut: %v", err)
	}
	if err := hears(late, time.Minute); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("a connection made during a cut stays")
	}
	near.Close()
	if err := hears(far, time.Minute); err != io.EOF {
		t.Errorf("after the other end has closed: %v, want %v", err, io.EOF)
	}
}

func TestWireAddsLatency(t *testing.T) {
	w, _, near, far := line(t)
	const delay = 100 * time.Millisecond
	w.set([]int{0}, []int{1}, Line{Delay: delay})
	began := time.Now()
	io.WriteString(near, "hello\n")
	if err := hears(far, time.Minute); err != nil || time.Since(began) < delay {
		t.Errorf("after %v: %v, want at least %v", time.Since(began), err, delay)
	}
}

func TestWireKnowsWhoConnected(t *testing.T) {
	if err := CanBeWired(); err != nil {
		t.Skip(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	near, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	far, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	other, us := &node{}, &node{}
	other.pid.Store(1 << 30)
	us.pid.Store(int64(os.Getpid()))
	m := &Mesh{nodes: []*node{other, us}}
	if got := m.caller(far.(*net.TCPConn)); got != 1 {
		t.Errorf("node %d, want the second", got)
	}
	m.nodes = m.nodes[:1]
	if got := m.caller(far.(*net.TCPConn)); got != -1 {
		t.Errorf("node %d, want none", got)
	}
}

// TestWireFaultAffectsAllConnections looks up who has made all open connections at once, as the
// first bad line does. When each of them read the whole table for itself, that took gigabytes.
func TestWireFaultAffectsAllConnections(t *testing.T) {
	if err := CanBeWired(); err != nil {
		t.Skip(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const many = 300
	var ends []*net.TCPConn
	for range many {
		near, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer near.Close()
		far, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer far.Close()
		ends = append(ends, far.(*net.TCPConn))
	}
	us := &node{}
	us.pid.Store(int64(os.Getpid()))
	m := &Mesh{nodes: []*node{us}}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	var all sync.WaitGroup
	for _, far := range ends {
		all.Go(func() {
			if got := m.caller(far); got != 0 {
				t.Errorf("node %d, want the first", got)
			}
		})
	}
	all.Wait()
	runtime.ReadMemStats(&after)
	if took := (after.TotalAlloc - before.TotalAlloc) >> 20; took > 50 {
		t.Errorf("%d connections took %d MB, want at most 50", many, took)
	}
}
