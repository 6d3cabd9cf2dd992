package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/files"
	"malla/cluster"
	"malla/cluster/cgroup"
	"malla/cluster/joincode"
	"malla/cluster/tracing"
	"malla/cluster/transport"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/helper"
	"malla/node/helper/wire"
	"malla/node/joining"
)

// A convert-only node runs as a helper. It is a member only while its mesh is below format level 10, or while it hands
// over its files; see convert_only.go.

// chooseRole returns how this node joins as a helper, or nil if it is a member.
func (n *Node) chooseRole() (*helper.Config, error) {
	dir := n.cfg.Data
	m, err := helper.Load(dir)
	if err == nil && m.HasState {
		m, err = dropState(dir, m)
	}
	if err != nil {
		return nil, InvalidSetting(err)
	}
	past, err := cluster.ReadPast(clusterDir(dir))
	if err != nil {
		return nil, fmt.Errorf("--data %s: %w", dir, err)
	}
	code, coded := n.cfg.joinCode()
	wasHelper, stores := m.Mesh != nil, !n.cfg.ConvertOnly && slices.Contains(n.cfg.Given, "convert-only")
	switch {
	case code.ConvertOnly && stores:
		return nil, InvalidSetting(errors.New("--join: this code is only for convert-only nodes: for a storing node, create one with malla nodes invite"))
	case code.ConvertOnly && past.Member:
		return n.changeOverByCode(code)
	case past.Member && wasHelper:
		return nil, helper.Forget(dir)
	case past.Member:
		return nil, nil
	case code.ConvertOnly:
		return joinByCode(m, code), nil
	case wasHelper && stores:
		return nil, n.prepareToStore(m, coded)
	case wasHelper && len(n.cfg.Join) == 0:
		return &helper.Config{Membership: m}, nil
	case wasHelper, n.cfg.ConvertOnly && len(n.cfg.Join) > 0 && n.cfg.BootstrapExpect <= 1:
		return n.joinBySecret(m)
	}
	return nil, nil
}

// joinByCode returns the configuration for a convert-only code. The node leaves another mesh only once this one has admitted it.
func joinByCode(m helper.Membership, code joincode.Code) *helper.Config {
	if !slices.Equal(m.Mesh, code.Key[:]) {
		m = helper.Membership{Mesh: code.Key[:], Slots: m.Slots}
	}
	m.Addresses, m.Code = union(code.URLs, m.Addresses), code.Token.ID()
	return &helper.Config{Membership: m, Token: &code.Token}
}

func union(first, more []string) []string {
	return append(slices.Clone(first), slices.DeleteFunc(slices.Clone(more), func(s string) bool { return slices.Contains(first, s) })...)
}

// joinBySecret returns the configuration for --convert-only with gossip addresses, or with a code that gives the secret. It
// is nil if the mesh has no helpers yet.
func (n *Node) joinBySecret(m helper.Membership) (*helper.Config, error) {
	known := m.Mesh != nil
	secret, err := n.cfg.givenSecret()
	if err != nil {
		return nil, err
	}
	addresses := urlsOf(n.cfg.Join)
	if code, coded := n.cfg.joinCode(); coded {
		if known && m.Code == code.Token.ID() {
			return &helper.Config{Membership: m}, nil
		}
		patience := joinPatience
		if known {
			patience = 0
		}
		welcome, err := joining.Redeem(n.life.ctx, n.cfg.Sockets, code, cmp.Or(n.cfg.Name, hostName()), patience)
		switch {
		case err != nil && known:
			n.cfg.Logger.Info("ignoring the join code: this node has a mesh already", "err", err)
			return &helper.Config{Membership: m}, nil
		case errors.Is(err, joining.ErrRefused):
			return nil, InvalidSetting(fmt.Errorf("--join: %w", err))
		case err != nil:
			return nil, fmt.Errorf("--join: %w", err)
		}
		secret, m.Code, addresses = welcome.Secret, code.Token.ID(), union(welcome.URLs(), urlsOf(welcome.Seeds()))
	} else if secret == (transport.Secret{}) {
		if secret, err = transport.StoredSecret(n.cfg.Data); err != nil && !known {
			return nil, nil // a member says what is missing
		}
	}
	if !known && !helper.IsUpgraded(n.life.ctx, n.cfg.Sockets, addresses) {
		return nil, nil
	}
	m.Addresses = union(addresses, m.Addresses)
	if secret == (transport.Secret{}) {
		return &helper.Config{Membership: m}, nil
	}
	return &helper.Config{Membership: m, Secret: &secret, Joined: sync.OnceValue(func() error { return n.keepSecret(secret) })}, nil
}

// urlsOf returns the URLs at which a helper reaches the nodes with these gossip addresses.
func urlsOf(gossip []string) (all []string) {
	for _, addr := range gossip {
		if host, port, err := net.SplitHostPort(addr); err == nil {
			all = append(all, origin(false, net.JoinHostPort(cmp.Or(host, "localhost"), port)))
		}
	}
	return all
}

// keepSecret stores the secret with which a helper has joined, so that it can become a member later.
func (n *Node) keepSecret(secret transport.Secret) error {
	n.log.Warn("this node has joined with the secret of the mesh, which gives access to everything",
		"cure", "for a computer that you do not trust, use a code from malla nodes invite --convert-only")
	ring, _, err := transport.OpenKeyring(n.cfg.Data, secret)
	if err != nil || n.cfg.NoStoreSecret {
		return err
	}
	return ring.Store()
}

// prepareToStore lets a helper join as a member.
func (n *Node) prepareToStore(m helper.Membership, coded bool) error {
	_, missing := transport.StoredSecret(n.cfg.Data)
	if len(n.cfg.Join) == 0 {
		n.cfg.Join = m.Seeds
	}
	if !coded && (len(n.cfg.Join) == 0 || missing != nil && n.cfg.Secret == "" && n.cfg.SecretFile == "") {
		return InvalidSetting(errors.New("--no-convert-only: this node lacks the current secret of its mesh: add --join with a code from malla nodes invite"))
	}
	n.wasHelper = true
	return nil
}

// openHelper opens all that a helper has: its key, FFmpeg, and the port that it forwards.
func (n *Node) openHelper(cfg helper.Config) (err error) {
	dir := n.cfg.Data
	if err := n.lockHelper(); err != nil {
		return err
	}
	saved, _ := helper.Load(dir)
	n.wasHelper, n.cfg.ConvertOnly = saved.Mesh != nil, true
	n.cfg.spellOutHTTP()
	if err := n.recall(); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	n.name, n.past.Member = n.identity.Name, n.wasHelper
	n.log = tracing.Logger(n.cfg.Logger).With("node", n.name)
	if n.key, err = transport.LoadOrCreateKey(filepath.Join(dir, "node-key")); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	if len(n.cfg.TLSDomains) > 0 {
		n.log.Warn("--tls-domain has no effect on a convert-only node, which cannot read the mesh's certificates: use --tls-cert")
	}
	if err := cmp.Or(n.bind(), n.remember()); err != nil {
		return err
	}
	usual := Defaults().Slots
	if given := n.cfg.Slots != usual || slices.Contains(n.cfg.Given, "slots"); given {
		cfg.Membership.Slots = n.cfg.Slots
	}
	n.cfg.Slots = cmp.Or(cfg.Membership.Slots, usual)
	if err := n.openFFmpeg(func(bytes int64) (func(), error) { return func() {}, n.checkHelperSpace(bytes) }); err != nil {
		return err
	}
	if n.ffmpeg != nil {
		cfg.Encoder = encode.New(n.ffmpeg)
	}
	cfg.Dir, cfg.Key, cfg.Name, cfg.Named, cfg.Version = dir, n.key, n.name, n.identity.Named, n.cfg.Version
	cfg.Slots, cfg.Threads, cfg.Scratch = max(0, n.cfg.Slots), cmp.Or(n.cfg.Processors, cgroup.Processors()), filepath.Join(dir, "scratch", "tasks")
	cfg.Load, cfg.Reserve, cfg.Ended = n.helperLoad(), n.checkHelperSpace, newConversionMetrics(n.metrics).Ended
	cfg.Sockets, cfg.LocalNetwork, cfg.Cards, cfg.Logger = n.cfg.Sockets, n.cfg.localNetwork(), n.cardReports, n.log
	if n.helper, err = helper.New(cfg); err != nil {
		return err
	}
	n.server = n.newServer(n.withJellyfinWeb(n.helperHandler()))
	n.requests, n.endRequests = context.WithCancel(context.Background())
	n.life.opened("loops", n.life.stopLoops)
	n.life.opened("goodbye", n.sayGoodbye)
	n.life.opened("server", n.stopServer)
	return nil
}

// lockHelper keeps a second node out of a helper's data directory.
func (n *Node) lockHelper() error {
	lock, err := files.OpenFile(filepath.Join(n.cfg.Data, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("--data %s: %w", n.cfg.Data, err)
	}
	n.life.opened("lock", lock.Close)
	if files.Lock(lock) != nil {
		return fmt.Errorf("--data %s: a node is using it: to add another node on this machine, give it its own directory with --data", n.cfg.Data)
	}
	return nil
}

func (n *Node) checkHelperSpace(bytes int64) error {
	if free, _, err := files.Disk(n.cfg.Data); err == nil && free < n.reserve+uint64(bytes) {
		return blobs.ErrFull
	}
	return nil
}

// helperLoad returns a function that measures this machine, and keeps the result for the node's own status.
func (n *Node) helperLoad() func(context.Context) wire.Load {
	sample := cluster.NewLoadSampler(n.cfg.Data, n.cfg.FixedLoad)
	return func(ctx context.Context) wire.Load {
		l := sample(ctx)
		load := wire.Load{
			CPU: l.CPU, MemoryUsed: l.MemoryUsed, MemoryTotal: l.MemoryTotal, DiskFree: l.DiskFree - min(l.DiskFree, n.reserve), DiskTotal: l.DiskTotal,
			Encoders: n.encoders.Load(), Builds: n.builds.Load(), NoFFmpeg: n.ffmpeg == nil, Unjailed: n.ffmpeg != nil && n.ffmpeg.SandboxError() != nil,
			Cards: n.cardGroups.Load(),
		}
		n.lastLoad.Store(&load)
		return load
	}
}

// startHelper is [Node.Start] for a helper.
func (n *Node) startHelper() {
	n.life.run("cards", n.testCards)
	n.life.run("convert-only", func(ctx context.Context) error {
		if n.ffmpeg != nil && n.cfg.FFmpeg == nil && n.cfg.Slots > 0 && os.MkdirAll(filepath.Join(n.cfg.Data, "scratch"), 0o700) == nil {
			n.builds.Store(n.ffmpeg.Builds(ctx, filepath.Join(n.cfg.Data, "scratch", "build.mp4")))
		}
		err := n.helper.Run(ctx)
		saved, _ := helper.Load(n.cfg.Data)
		switch {
		case errors.Is(err, wire.ErrNotUpgraded):
			return cluster.Restart(err)
		case !errors.Is(err, helper.ErrUnknown):
			return err
		case saved.Mesh == nil:
			return InvalidSetting(fmt.Errorf("--join: %w: create a new code with malla nodes invite --convert-only", err))
		}
		return fmt.Errorf("%w: %w; to add it again, pass --join with a new code from malla nodes invite --convert-only", ErrRemoved, err)
	})
	n.serveAPI()
	n.log.Info("convert-only node started", "version", n.cfg.Version, "http", n.public.Addr(), "slots", max(0, n.cfg.Slots), "data", n.cfg.Data)
}

// sayGoodbye lets the mesh reassign a helper's tasks at once.
func (n *Node) sayGoodbye() error {
	ctx, cancel := context.WithTimeout(n.life.ctx, time.Second)
	defer cancel()
	n.helper.Goodbye(ctx, false) // otherwise the mesh finds out a little later
	return nil
}

// openFFmpeg finds FFmpeg. Without it, the node has no slots.
func (n *Node) openFFmpeg(reserve func(bytes int64) (release func(), err error)) error {
	runner, err := ffmpeg.New(n.life.ctx, ffmpeg.Config{
		Tools: n.cfg.FFmpeg, LowPriority: n.cfg.ConvertOnly, Logger: n.log, Reserve: reserve, Policy: ffmpeg.Policy{MaxDuration: n.cfg.MaxDuration},
		CardSlots: max(0, n.cfg.CardSlots),
	})
	if errors.Is(err, ffmpeg.ErrMissing) {
		n.log.Warn("FFmpeg not found: this node cannot convert files or check uploads", "err", err)
		n.cfg.Slots = -1
		return nil
	}
	if err != nil {
		return err
	}
	n.ffmpeg = runner
	n.openCards()
	n.announceEncoders()
	if !slices.Contains(runner.Encoders(), "libx264") {
		n.log.Warn("FFmpeg is incomplete: it has no libx264, and may not decode all films",
			"cure", "install a complete FFmpeg (on Fedora, from RPM Fusion) and restart malla")
	}
	if why := runner.SandboxError(); why != nil {
		n.log.Warn("FFmpeg runs without a sandbox: a vulnerability in it could expose every file that this node can read", "why", why,
			"cure", "use Linux 5.13 or newer with Landlock, and a service manager or container that lets malla use it")
	}
	return nil
}
