package ssdp

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"golang.org/x/net/ipv4"

	"malla/blobs/retry"
)

// group is the SSDP multicast address.
var group = &net.UDPAddr{IP: net.IPv4(239, 255, 255, 250), Port: 1900}

const (
	maxAge           = 3 * time.Minute // how long others may cache an announcement
	announceInterval = time.Minute     // interval between announcements
	searchTime       = time.Second     // how long to wait for responses to a search
	replyInterval    = time.Second     // minimum interval between replies to a competing announcer
	healthTimeout    = 2 * time.Second // timeout for a health check of the announcing machine
	maxFailedChecks  = 2               // consecutive failed checks after which it counts as gone
	retryDelay       = 5 * time.Second // delay after a network error
)

// A announcer runs the protocol on one network.
type announcer struct {
	Config
	network Network
	out     *net.UDPConn // bound to this machine's address on that network
	to      *ipv4.PacketConn
}

// run announces the device, or stands by while another machine does, until ctx ends.
func (s *announcer) run(ctx context.Context) {
	log := s.Logger.With("network", s.network.Prefix.Masked())
	if err := s.open(); err != nil {
		log.Warn("cannot announce the library to TVs on this network", "err", err)
		return // until the network changes
	}
	defer s.out.Close()
	for ctx.Err() == nil {
		other, err := s.search(ctx)
		switch {
		case err != nil:
		case other != "":
			log.Info("another node announces the library to TVs", "at", other)
			s.standBy(ctx, other)
			continue
		default:
			err = s.announce(ctx)
		}
		if err != nil && ctx.Err() == nil {
			log.Warn("cannot announce the library to TVs on this network", "err", err)
			retry.Sleep(ctx, retryDelay)
		}
	}
}

func (s *announcer) open() error {
	i, err := net.InterfaceByName(s.network.Name)
	if err != nil {
		return err
	}
	if s.out, err = net.ListenUDP("udp4", &net.UDPAddr{IP: s.network.Prefix.Addr().AsSlice()}); err != nil {
		return err
	}
	s.to = ipv4.NewPacketConn(s.out)
	if err := errors.Join(s.to.SetMulticastInterface(i), s.to.SetMulticastTTL(2), s.to.SetMulticastLoopback(true)); err != nil {
		return errors.Join(err, s.out.Close())
	}
	return nil
}

// search asks whether another machine announces the device. It returns the URL of the description,
// or "" if none does.
func (s *announcer) search(ctx context.Context) (string, error) {
	if retry.Sleep(ctx, rand.N(searchTime/4)); ctx.Err() != nil { // jitter, so that machines do not search at once
		return "", ctx.Err()
	}
	ask := fmt.Sprintf("M-SEARCH * HTTP/1.1\r\nHOST: %s\r\nMAN: \"ssdp:discover\"\r\nMX: 1\r\nST: %s\r\n%s: %s\r\n\r\n", group, s.UUID, selfHeader, s.Self)
	if _, err := s.out.WriteToUDP([]byte(ask), group); err != nil {
		return "", err
	}
	end := time.Now().Add(searchTime)
	defer context.AfterFunc(ctx, func() { s.out.SetReadDeadline(time.Now()) })()
	for {
		s.out.SetReadDeadline(end)
		m, from, err := receive(s.out)
		switch {
		case errors.Is(err, errNoMessage):
			continue
		case ctx.Err() != nil:
			return "", ctx.Err()
		case err != nil:
			return "", timeout(err)
		}
		if at := s.described(m, from.Addr()); m.answer && at != "" {
			return at, nil
		}
	}
}

// timeout returns nil if err is a timeout, and otherwise err.
func timeout(err error) error {
	if late := (net.Error)(nil); errors.As(err, &late) && late.Timeout() {
		return nil
	}
	return err
}

// described returns the description URL in a message from another machine with the same device, or
// else "". The URL must point to the sender, so that nobody can make this machine call a third
// party.
func (s *announcer) described(m message, from netip.Addr) string {
	node := m.Get(selfHeader)
	at, err := url.Parse(m.Get("Location"))
	if node == "" || node == s.Self || m.Get("Usn") != s.UUID || err != nil || at.Scheme != "http" || at.Hostname() != from.String() {
		return ""
	}
	return at.String()
}

// standBy returns when the announcing machine is gone.
func (s *announcer) standBy(ctx context.Context, at string) {
	client := http.Client{
		Timeout:       healthTimeout,
		Transport:     &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	for failed := 0; failed < maxFailedChecks; {
		if retry.Sleep(ctx, s.Look); ctx.Err() != nil {
			return
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodHead, at, nil)
		if err != nil {
			return
		}
		resp, err := client.Do(req)
		if err == nil {
			resp.Body.Close()
		}
		if failed++; err == nil && resp.StatusCode == http.StatusOK {
			failed = 0
		}
	}
}

// announce announces the device and answers searches. It returns nil when ctx ends, or when a
// machine with precedence announces it too.
func (s *announcer) announce(ctx context.Context) error {
	i, err := net.InterfaceByName(s.network.Name)
	if err != nil {
		return err
	}
	in, err := net.ListenMulticastUDP("udp4", i, group)
	if err != nil {
		return err
	}
	defer in.Close()
	defer context.AfterFunc(ctx, func() { in.SetReadDeadline(time.Now()) })()
	s.Logger.Info("this node announces the library to TVs", "at", s.Location(s.network.Prefix.Addr()))
	s.notify(byebye) // makes clients forget the address of a previous announcer
	s.notify(alive)
	told := time.Now()
	next, disputed := told.Add(announceInterval), false
	for {
		in.SetReadDeadline(next)
		if ctx.Err() != nil {
			s.notify(byebye)
			return nil
		}
		m, from, err := receive(in)
		switch {
		case errors.Is(err, errNoMessage):
		case err != nil && timeout(err) != nil:
			return err
		case err != nil && ctx.Err() == nil:
			if disputed { // TVs may have heard the other machine last
				s.notify(byebye)
			}
			s.notify(alive)
			told = time.Now()
			next, disputed = told.Add(announceInterval), false
		case err != nil || !s.network.Prefix.Contains(from.Addr()): // it came from another network
		case m.method == "M-SEARCH":
			s.answer(m, from)
		case m.method == "NOTIFY" && m.Get("Nts") == alive && s.described(m, from.Addr()) != "":
			if m.Get(selfHeader) < s.Self {
				return nil
			}
			next, disputed = told.Add(replyInterval), true // it may not have heard this machine
		}
	}
}
