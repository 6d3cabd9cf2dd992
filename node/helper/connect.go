package helper

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/helper/wire"
)

const (
	// maxAddresses is the number of addresses that a helper remembers and dials.
	maxAddresses = 16
	dialTimeout  = 6 * time.Second
)

// A dialled is the outcome of dialling one address.
type dialled struct {
	address string
	tunnel  *wire.Tunnel
	err     error
}

// connect dials all addresses at once, and greets the hosts in the order in which they answer, until one welcomes it. So
// it gets a near one that is not busy. With asks, it neither joins nor stays.
func (h *Helper) connect(ctx context.Context, asks bool) (*session, error) {
	addresses := h.current().Addresses
	dialling, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	outcomes := make(chan dialled, len(addresses))
	for _, address := range addresses {
		go func() {
			tunnel, err := wire.Dial(dialling, h.cfg.Sockets, address, h.own)
			outcomes <- dialled{address, tunnel, err}
		}()
	}
	var found *session
	var failed []dialled
	for range addresses {
		d := <-outcomes
		if d.err == nil && found == nil {
			if found, d.err = h.greet(ctx, d, asks); found != nil {
				cancel()
				continue
			}
		}
		if d.tunnel != nil {
			d.tunnel.Close()
		}
		if failed = append(failed, d); errors.Is(d.err, ErrUnknown) {
			cancel()
		}
	}
	if found != nil {
		return found, nil
	}
	return nil, h.explain(failed)
}

// explain returns the most telling of the reasons why no address has worked.
func (h *Helper) explain(failed []dialled) error {
	slices.SortFunc(failed, func(a, b dialled) int { return cmp.Compare(a.address, b.address) })
	for _, telling := range []func(error) bool{
		func(err error) bool { return errors.Is(err, ErrUnknown) },
		func(err error) bool { _, refused := errors.AsType[*wire.Refusal](err); return refused },
	} {
		if i := slices.IndexFunc(failed, func(d dialled) bool { return telling(d.err) }); i >= 0 {
			return failed[i].err
		}
	}
	var reasons []any
	for _, d := range failed {
		reasons = append(reasons, fmt.Errorf("%s (%w)", d.address, d.err))
	}
	list := strings.TrimSuffix(strings.Repeat("%w, ", len(reasons)), ", ")
	unreached := fmt.Errorf(list, reasons...)
	if !h.isJoining() { // the way there has worked
		return fmt.Errorf("its mesh or command has stopped, or is out of reach: %w. This computer helps again when that is back", unreached)
	}
	if _, blocked := errors.AsType[wire.NoAnswer](unreached); blocked {
		return fmt.Errorf("no node of the mesh can be reached: %w. Start one, and open that port in its firewall", unreached)
	}
	return fmt.Errorf("no node of the mesh can be reached: %w", unreached)
}

// isJoining reports whether the helper has a code or the secret, and no host has accepted that yet.
func (h *Helper) isJoining() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.welcomed && (h.cfg.Token != nil || h.cfg.Secret != nil)
}

var (
	errOtherMesh   = errors.New("it is in another mesh")
	errOtherSecret = errors.New("its mesh has another secret")
)

// greet runs the handshake. It tells nothing secret to a host that has not proved to be of the mesh, and believes nothing from one.
func (h *Helper) greet(ctx context.Context, d dialled, asks bool) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, wire.HandshakeTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { d.tunnel.Close() })()
	_, offset := time.Now().Zone()
	hello := wire.Hello{
		Version: wire.Version, Level: state.Level, Release: h.cfg.Version, Name: h.cfg.Name, Named: h.cfg.Named, UTCOffset: offset,
		Slots: h.cfg.Slots, Threads: h.cfg.Threads, Asks: asks,
	}
	if !asks {
		hello.Load = h.load(ctx)
	}
	h.mu.Lock()
	trusted, joins := d.tunnel.Peer.Equal(h.membership.Mesh), !h.welcomed
	h.mu.Unlock()
	switch {
	case joins && h.cfg.Secret != nil:
		hello.Proof = wire.Prove(*h.cfg.Secret, wire.HelperSide, d.tunnel.State)
	case !trusted:
		return nil, errOtherMesh
	case joins:
		hello.Token = h.cfg.Token
	}
	var welcome wire.Welcome
	if wire.Send(d.tunnel, hello) != nil || wire.Receive(d.tunnel, &welcome, 0) != nil {
		return nil, errors.New("it has hung up")
	}
	if !trusted && !wire.Proves(welcome.Proof, *h.cfg.Secret, wire.HostSide, d.tunnel.State) {
		return nil, errOtherSecret
	}
	if r := welcome.Refusal; r != nil {
		if r.Reason = wire.Line(r.Reason); r.Kind == wire.Unknown {
			return nil, fmt.Errorf("%w: %s", ErrUnknown, r.Reason)
		}
		return nil, r
	}
	h.mu.Lock()
	h.membership.Mesh, h.welcomed = d.tunnel.Peer, h.welcomed || !asks
	h.mu.Unlock()
	h.learn(d.address, welcome.News)
	return &session{
		tunnel: d.tunnel, address: d.address,
		id: state.NodeID(wire.Line(string(welcome.ID))), name: wire.Line(welcome.Name), host: wire.Line(welcome.Host), mesh: wire.Line(welcome.Mesh),
	}, nil
}

// learn updates the addresses: the one that works, then those that the mesh has now, then a few earlier ones. One of
// those may be the only way to a node, through a forwarded port.
func (h *Helper) learn(works string, news wire.News) {
	const earlier = 4
	h.mu.Lock()
	defer h.mu.Unlock()
	m := &h.membership
	all := addNew([]string{works}, news.Addresses, maxAddresses-earlier)
	m.Addresses, m.Seeds = addNew(all, m.Addresses, len(all)+earlier), nil
	for _, seed := range news.Seeds[:min(len(news.Seeds), maxAddresses)] {
		if _, err := netip.ParseAddrPort(seed); err == nil {
			m.Seeds = append(m.Seeds, seed)
		}
	}
}

// addNew appends valid addresses that a list does not have, until it has most.
func addNew(list, more []string, most int) []string {
	for _, address := range more {
		if len(list) < most && joincode.ValidURL(address) && !slices.Contains(list, address) {
			list = append(list, address)
		}
	}
	return list
}

// search waits for a while, and meanwhile asks the local network for a host.
func (h *Helper) search(ctx context.Context, pause time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, pause)
	defer cancel()
	defer retry.Sleep(ctx, pause)
	m, network := h.current(), h.cfg.LocalNetwork
	if network == nil || m.Mesh == nil || pause < redial.Max || !slices.ContainsFunc(m.Addresses, leavesMachine) {
		return
	}
	call := time.AfterFunc(pause/10, func() { network.Call(func(netip.Addr) string { return wire.Call(m.Mesh) }) })
	defer call.Stop()
	network.Listen(ctx, func(from netip.Addr, text string) { // without a local network, the known addresses remain
		if address, ok := wire.Answered(m.Mesh, from, text); ok {
			h.mu.Lock()
			defer h.mu.Unlock()
			if known := h.membership.Addresses; !slices.Contains(known, address) { // a false answer replaces only the last one
				h.membership.Addresses = append(slices.Clone(known[:min(len(known), maxAddresses)]), address)
			}
		}
	})
}

func leavesMachine(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	return !ip.IsLoopback() && u.Hostname() != "localhost"
}

// IsUpgraded reports whether the mesh at these addresses may have helpers. It is true if nothing answers.
func IsUpgraded(ctx context.Context, sockets transport.Sockets, addresses []string) bool {
	_, key, _ := ed25519.GenerateKey(nil) // it cannot fail
	own, err := wire.Certificate(key)
	if err != nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	errs := make(chan error, len(addresses))
	for _, address := range addresses {
		go func() {
			tunnel, err := wire.Dial(ctx, sockets, address, own)
			if err == nil {
				tunnel.Close()
			}
			errs <- err
		}()
	}
	upgraded := true
	for range addresses {
		err := <-errs
		if err == nil {
			return true
		}
		upgraded = upgraded && !errors.Is(err, wire.ErrNotUpgraded)
	}
	return upgraded
}
