package ssdp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"
)

// Calls lets nodes that have lost each other send short texts to the home networks. It uses the
// multicast group of SSDP, which routers and firewalls usually let through. A call is a notification
// without a type, so TVs ignore it, and it does not say which program sent it.
type Calls struct{}

// Call sends text(from) on each home network, where this machine has the address from. "" sends nothing.
func (Calls) Call(text func(from netip.Addr) string) error {
	networks, err := Networks()
	for _, network := range networks {
		if said := text(network.Prefix.Addr()); said != "" {
			err = errors.Join(err, call(network, said))
		}
	}
	return err
}

func call(network Network, text string) error {
	s := announcer{network: network}
	if err := s.open(); err != nil {
		return err
	}
	defer s.out.Close()
	_, err := s.out.WriteToUDP(fmt.Appendf(nil, "NOTIFY * HTTP/1.1\r\nHOST: %s\r\nUSN: %s\r\n\r\n", group, text), group)
	return err
}

// Listen passes the calls on the current home networks to heard, until ctx ends or it can listen on
// none. heard may be called concurrently.
func (Calls) Listen(ctx context.Context, heard func(from netip.Addr, text string)) error {
	networks, err := Networks()
	errs := make([]error, len(networks))
	var all sync.WaitGroup
	for i, network := range networks {
		all.Go(func() { errs[i] = listen(ctx, network, heard) })
	}
	all.Wait()
	return errors.Join(append(errs, err)...)
}

func listen(ctx context.Context, network Network, heard func(netip.Addr, string)) error {
	i, err := net.InterfaceByName(network.Name)
	if err != nil {
		return err
	}
	in, err := net.ListenMulticastUDP("udp4", i, group)
	if err != nil {
		return err
	}
	defer in.Close()
	defer context.AfterFunc(ctx, func() { in.SetReadDeadline(time.Now()) })()
	for {
		switch m, from, err := receive(in); {
		case errors.Is(err, errNoMessage):
		case err != nil:
			return timeout(err)
		case m.method == "NOTIFY" && m.Get("Nt") == "" && network.Prefix.Contains(from.Addr()):
			heard(from.Addr(), m.Get("Usn"))
		}
	}
}
