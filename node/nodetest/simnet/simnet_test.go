package simnet

import (
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"malla/node/nodetest/suite"

	"golang.org/x/net/nettest"
)

// connect returns both ends of a connection from host a to host b.
func connect(t *testing.T, n *Network) (l net.Listener, near, far net.Conn) {
	t.Helper()
	l, err := n.Host("b").Listen("127.0.0.1:0")
	if err == nil {
		near, err = n.Host("a").Dial(t.Context(), l.Addr().String())
	}
	if err == nil {
		far, err = l.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	return l, near, far
}

func TestConnKeepsTheContractOfPackageNet(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		_, near, far := connect(t, New())
		return near, far, func() { near.Close(); far.Close() }, nil
	})
}

func TestWriteBlocksUntilTheReaderMakesRoom(t *testing.T) {
	Run(t, func(t *testing.T) {
		_, near, far := connect(t, Of(t))
		began := time.Now()
		near.SetWriteDeadline(began.Add(time.Hour))
		n, err := near.Write(make([]byte, 2*window))
		if took := time.Since(began); n != window || !errors.Is(err, os.ErrDeadlineExceeded) || took != time.Hour {
			t.Errorf("got %d bytes and %v after %v, want one window and a timeout after an hour", n, err, took)
		}
		near.Close()
		if data, err := io.ReadAll(far); len(data) != window || err != nil {
			t.Errorf("after Close: got %d bytes, %v, want all that was written", len(data), err)
		}
	})
}

func TestCutBreaksOneDirection(t *testing.T) {
	Run(t, func(t *testing.T) {
		n := Of(t)
		l, near, far := connect(t, n)
		n.Cut("b", "a")
		if _, err := far.Write([]byte("an answer")); err != nil {
			t.Errorf("an answer against the cut: got %v, want success", err)
		}
		n.Cut("a", "b")
		if _, err := near.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("an open connection: got %v, want ECONNRESET", err)
		}
		if _, err := n.Host("a").Dial(t.Context(), l.Addr().String()); !errors.Is(err, syscall.EHOSTUNREACH) {
			t.Errorf("a new connection: got %v, want EHOSTUNREACH", err)
		}
		from, _ := n.Host("a").ListenPacket(":0")
		to, _ := n.Host("b").ListenPacket(":0")
		from.WriteTo([]byte("lost"), to.LocalAddr())
		n.Heal()
		from.WriteTo([]byte("arrives"), to.LocalAddr())
		buf := make([]byte, 10)
		if size, _, err := to.ReadFrom(buf); string(buf[:size]) != "arrives" {
			t.Errorf("got the packet %q, %v, want the one sent after Heal", buf[:size], err)
		}
	})
}

func TestPortIsTakenUntilItsListenerCloses(t *testing.T) {
	n := New()
	l, _, _ := connect(t, n)
	addr := l.Addr().String()
	if _, err := n.Host("a").Listen(addr); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("a second listener: got %v, want EADDRINUSE", err)
	}
	l.Close()
	if _, err := n.Host("a").Dial(t.Context(), addr); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a connection after Close: got %v, want ECONNREFUSED", err)
	}
	if _, err := n.Host("a").Listen(addr); err != nil {
		t.Errorf("a listener after Close: got %v, want success", err)
	}
}

// TestLockedOutNamesTheMutexThatStopsTheClock also checks that the runtime still prints goroutines
// as this package reads them.
func TestLockedOutNamesTheMutexThatStopsTheClock(t *testing.T) {
	var b bubble
	var mu sync.Mutex
	mu.Lock()
	found := make(chan string, 1)
	go func() {
		defer mu.Unlock()
		for end := time.Now().Add(time.Minute); time.Now().Before(end); <-time.After(time.Millisecond) {
			if stacks := lockedOut(b.goroutines()); stacks != "" {
				found <- stacks
				return
			}
		}
		found <- "nothing"
	}()
	Run(t, func(*testing.T) {
		b.enter()
		mu.Lock()
		defer mu.Unlock()
	})
	if got := <-found; !strings.Contains(got, t.Name()) {
		t.Errorf("got %s, want the goroutine of this test", got)
	}
}

func TestRunPassesASkipOn(t *testing.T) {
	wentOn := false
	t.Run("skipped", func(t *testing.T) {
		t.Attr(suite.SkipAttribute, "true")
		Run(t, func(*testing.T) {})
		Run(t, func(t *testing.T) { t.Skip("on purpose") })
		wentOn = true
	})
	if wentOn {
		t.Error("the test went on, want it skipped")
	}
}

func TestRunMayUseTheContextOfTheOuterTest(t *testing.T) {
	var done <-chan struct{}
	t.Run("outer", func(outer *testing.T) {
		Run(outer, func(*testing.T) { done = outer.Context().Done() })
	})
	if _, open := <-done; open {
		t.Error("got an open channel, want it closed with its test")
	}
}
