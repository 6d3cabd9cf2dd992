// Package ports reserves ports for programs that must be told their address before they start, and
// cannot take over a listener. All others should listen on port 0.
//
// The ports lie below those that the system gives to connections and to listeners on port 0. On
// Linux, a reservation also keeps them from every other user of this package, in any process.
package ports

import (
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

const first, last = 10_000, 29_999

// A Set holds reserved ports until it is closed. The zero value is ready to use, and its methods are
// safe for concurrent use.
type Set struct {
	mu   sync.Mutex        // guards the field below
	held map[int]io.Closer // port -> its reservation
}

// Port reserves a port that is free for TCP and UDP. A program can listen on it any number of
// times. While none does, connections are refused.
func (s *Set) Port() (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for range 1000 {
		port := first + rand.N(last-first+1)
		if s.held[port] != nil {
			continue
		}
		reservation, err := reserve(port)
		if err != nil {
			continue
		}
		udp, err := net.ListenPacket("udp", ":"+strconv.Itoa(port))
		if err != nil {
			reservation.Close()
			continue
		}
		if s.held == nil {
			s.held = map[int]io.Closer{}
		}
		s.held[port] = reservation
		return port, udp.Close()
	}
	return 0, errors.New("found no free port")
}

// Addr reserves a port like [Set.Port], and returns its address on 127.0.0.1.
func (s *Set) Addr() (string, error) {
	port, err := s.Port()
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), err
}

// Addrs reserves n addresses like [Set.Addr].
func (s *Set) Addrs(n int) (addrs []string, err error) {
	addrs = make([]string, n)
	for i := range addrs {
		if addrs[i], err = s.Addr(); err != nil {
			return nil, err
		}
	}
	return addrs, nil
}

// Close releases all ports. Programs that listen on them keep them.
func (s *Set) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var errs []error
	for _, reservation := range s.held {
		errs = append(errs, reservation.Close())
	}
	clear(s.held)
	return errors.Join(errs...)
}
