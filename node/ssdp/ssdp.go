// Package ssdp announces a UPnP device on the local networks of this machine (UPnP Device
// Architecture 1.0, section 1). Several machines can offer the same device. On each network one of
// them announces it, and another takes over when that one is gone.
//
// # Election
//
// A machine first searches the network for the device. If another machine answers, it polls that
// machine's description URL at intervals of [Config.Look]. It does not use multicast for this,
// which would wake every device in the house. If none answers, it announces the device itself. If
// two start at the same time, the one with the smaller name wins.
//
// # Concurrency
//
// Run starts a goroutine for each network, and returns when all have ended.
package ssdp

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
)

// Config describes the device and the announcing machine.
type Config struct {
	UUID     string                       // of the device: the same on all machines
	Self     string                       // unique name of this machine
	Types    []string                     // of the device and its services
	Server   string                       // SERVER header: OS/version UPnP/1.0 product/version
	Location func(from netip.Addr) string // returns the description URL for clients that reach this machine at from
	Look     time.Duration                // interval between health checks of the announcing machine; default two seconds
	Logger   *slog.Logger
}

// A Network is a network that this machine is connected to.
type Network struct {
	Name   string       // of the interface
	Prefix netip.Prefix // this machine's address and prefix length
}

// Networks returns the home networks of this machine: those with multicast and a private or
// link-local IPv4 address, which outsiders are not part of.
func Networks() ([]Network, error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return nil, err
	}
	var all []Network
	for _, i := range interfaces {
		if i.Flags&net.FlagUp == 0 || i.Flags&net.FlagMulticast == 0 || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		addrs, err := i.Addrs()
		if err != nil {
			continue // the interface is gone
		}
		for _, a := range addrs {
			prefix, err := netip.ParsePrefix(a.String())
			if err == nil && prefix.Addr().Is4() && (prefix.Addr().IsPrivate() || prefix.Addr().IsLinkLocalUnicast()) {
				all = append(all, Network{i.Name, prefix})
				break // the same multicast covers further addresses
			}
		}
	}
	return all, nil
}

// rescan is the interval between checks for changed networks, as when a laptop moves.
const rescan = 10 * time.Second

// Run announces the device on all home networks, including those that appear later, until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	cfg.Look = cmp.Or(cfg.Look, 2*time.Second)
	type speech struct {
		end  context.CancelFunc
		over chan struct{}
	}
	under := map[Network]speech{}
	var all sync.WaitGroup
	defer all.Wait()
	for range retry.Rounds(ctx, rescan) {
		now, err := Networks()
		if err != nil {
			cfg.Logger.Warn("cannot list the networks of this machine", "err", err)
		}
		for network, s := range under {
			if !slices.Contains(now, network) {
				s.end()
				<-s.over
				delete(under, network)
			}
		}
		for _, network := range now {
			if _, there := under[network]; there {
				continue
			}
			inside, end := context.WithCancel(ctx)
			s := speech{end, make(chan struct{})}
			under[network] = s
			all.Go(func() {
				defer close(s.over)
				defer end()
				(&announcer{Config: cfg, network: network}).run(inside)
			})
		}
	}
	return ctx.Err()
}
