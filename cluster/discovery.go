package cluster

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/transport"
)

// If all nodes have moved, none knows where to look. So a member that has no leader calls out on the
// local network, and members that miss a node listen. A call is the sender's gossip port, encrypted
// with a key from the secret and bound to the sender's address. Others learn nothing from it, and
// cannot make a node dial anywhere by repeating it.

// A LocalNetwork carries short texts to all machines in this machine's local networks.
type LocalNetwork interface {
	// Call sends text(from) on each network, where this machine has the address from. "" sends nothing.
	Call(text func(from netip.Addr) string) error
	// Listen passes calls to heard until ctx ends. It covers the networks that exist when it starts.
	Listen(ctx context.Context, heard func(from netip.Addr, text string)) error
}

// maxCallPause is the longest time between two calls, in multiples of Timing.Meet.
const maxCallPause = 3

func callCipher(secret transport.Secret) cipher.AEAD {
	block, _ := aes.NewCipher(secret.Derive("discovery", 32)) // fails only for other lengths
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return aead
}

// sealCall returns the call of a node whose gossip is at that address.
func sealCall(secret transport.Secret, at netip.AddrPort) string {
	return hex.EncodeToString(callCipher(secret).Seal(nil, nil, binary.BigEndian.AppendUint16(nil, at.Port()), at.Addr().AsSlice()))
}

// openCall returns the gossip address of the node that sent a call, if it has one of the secrets.
func openCall(secrets []transport.Secret, from netip.Addr, text string) (netip.AddrPort, bool) {
	sealed, err := hex.DecodeString(text)
	for i := 0; err == nil && i < len(secrets); i++ {
		if port, err := callCipher(secrets[i]).Open(nil, nil, sealed, from.AsSlice()); err == nil && len(port) == 2 {
			return netip.AddrPortFrom(from, binary.BigEndian.Uint16(port)), true
		}
	}
	return netip.AddrPort{}, false
}

// discover looks for missing nodes on the local networks until ctx ends.
func (s *localNode) discover(ctx context.Context) {
	if s.cfg.LocalNetwork == nil || s.gossip.onLoopback() {
		return
	}
	for {
		changed := s.Changed()
		if len(s.gossip.missing()) > 0 {
			s.search(ctx)
		}
		select {
		case <-changed:
		case <-time.After(s.cfg.Timing.Meet):
		case <-ctx.Done():
			return
		}
	}
}

// search listens and calls until no node is missing or this machine's networks change.
func (s *localNode) search(ctx context.Context) {
	networkChanged := s.gossip.networkChanged.wait()
	var listener sync.WaitGroup
	defer listener.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	listener.Go(func() {
		for ctx.Err() == nil {
			if err := s.cfg.LocalNetwork.Listen(ctx, s.heardCall); err != nil && ctx.Err() == nil {
				s.log.Debug("cannot listen for nodes on the local network", "err", err)
			}
			retry.Sleep(ctx, s.cfg.Timing.Meet)
		}
	})
	pauses := retry.Backoff{First: s.cfg.Timing.Meet / 3, Max: maxCallPause * s.cfg.Timing.Meet}
	for round := 1; ; round++ {
		select {
		case <-time.After(pauses.After(round)):
		case <-networkChanged:
			return
		case <-ctx.Done():
			return
		}
		if len(s.gossip.missing()) == 0 {
			return
		}
		if _, led := s.Leader(); led {
			continue
		}
		if err := s.cfg.LocalNetwork.Call(s.callFrom); err != nil {
			s.log.Debug("cannot look for nodes on the local network", "err", err)
		}
	}
}

// callFrom returns this node's call for one of its addresses, or "" if it does not listen there.
func (s *localNode) callFrom(ip netip.Addr) string {
	if bound := s.gossip.bound; bound.IsValid() && bound != ip {
		return ""
	}
	return sealCall(s.cfg.Secrets.Current(), netip.AddrPortFrom(ip, uint16(s.gossip.port)))
}

// heardCall contacts the node that called, unless it is in touch already.
func (s *localNode) heardCall(from netip.Addr, text string) {
	at, ok := openCall(s.cfg.Secrets.Accepted(), from, text)
	if !ok || slices.ContainsFunc(s.gossip.table.livePeers(), func(p peer) bool {
		return !p.unprobed() && p.gossipPort() == at.Port() && slices.Contains(p.announced(), from)
	}) {
		return
	}
	select {
	case s.gossip.found <- at.String():
	default: // it calls again
	}
}
