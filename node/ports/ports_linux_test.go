package ports

import (
	"errors"
	"net"
	"strconv"
	"syscall"
	"testing"
)

func TestPortStaysReservedAcrossRestarts(t *testing.T) {
	var s Set
	defer s.Close()
	port, err := s.Port()
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range []string{"127.0.0.1", "", "127.0.0.1"} {
		if other, err := reserve(port); !errors.Is(err, syscall.EADDRINUSE) {
			t.Fatalf("a second reservation: got %v, %v, want EADDRINUSE", other, err)
		}
		if _, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(port)); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Fatalf("a connection while nobody listens: got %v, want ECONNREFUSED", err)
		}
		l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
		if err != nil {
			t.Fatalf("listen on %q: %v", host, err)
		}
		l.Close()
	}
}
