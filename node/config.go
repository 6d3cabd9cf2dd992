package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"malla/blobs/replica"
	"malla/cluster"
	"malla/cluster/cgroup"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi"
	"malla/httpapi/auth"
	"malla/node/ffmpeg"
	"malla/node/folders"
	"malla/node/metadata"
)

// Config configures a node. A zero field has the value from [Defaults]. Use [Config.Validate] to
// check it. A node remembers Name, HTTP, Gossip, Peer, Advertise and Zone for later starts without
// them. A new node chooses another name or port if the default is taken.
type Config struct {
	HTTP         string // address of the API and the web interface, host:port
	Redirect     string // address that redirects plain HTTP to HTTPS, host:port; none if empty
	JellyfinWeb  string // directory with a build of jellyfin-web; none is served if empty
	JellyfinHTTP string // address at which it is served, host:port
	DLNA         string // address of the DLNA server, if DLNA is enabled in the mesh, host:port; [NoTelevisions] disables it on this node
	Gossip       string // gossip address, host:port, TCP and UDP
	Peer         string // address for connections between nodes, host:port
	Advertise    string // host at which other nodes reach this one; detected if empty
	NodeURL      string // URL at which clients reach this node, if not at Advertise and the port of HTTP
	Data         string // directory for everything that the node stores

	Join            []string // gossip addresses of nodes in the mesh, or one join code
	BootstrapExpect int      // number of nodes that form the mesh together; 0 or 1: this node alone
	Voters          int      // number of voters, if there are enough nodes: 1, 3, 5 or 7
	HoldUpgrade     bool     // do not raise the format level while this node leads, so that a downgrade stays possible; for versions without that setting
	NoDiscovery     bool     // never look for lost nodes on the local network
	Rejoin          bool     // move the Raft log aside and fetch it from the other nodes again, once
	ConvertOnly     bool     // only convert, without the state or any stored file; remembered, unless Given has "convert-only"

	TLSCert string // file with the HTTPS certificate chain; without it or TLSDomains the node serves plain HTTP
	TLSKey  string // file with the certificate's private key

	TLSDomains []string // names for which the mesh obtains certificates by ACME, instead of TLSCert; must be the same on all nodes
	TLSEmail   string   // contact address for the certificate authority
	TLSACME    string   // URL of the ACME directory; Let's Encrypt if empty

	Secret        string // mesh secret: 64 hex digits, prefixed with the mesh ID after a rotation
	SecretFile    string // file with the secret, readable only by its owner
	NoStoreSecret bool   // keep no copy of Secret or SecretFile in the data directory

	Name         string // unique in the mesh; the host name if empty
	Zone         string // location of the node; copies go to different zones
	Copies       int    // copies of every chunk, on different nodes
	Slots        int    // number of concurrent tasks; negative: this node does not convert
	CardSlots    int    // conversions that each graphics card encodes at once; 0: the default; negative: it uses no card
	PublicURL    string // URL at which users reach the mesh; the prefix of links
	Signup       Signup
	Reserve      uint64        // bytes to leave free on the disk; 0: 5 GB or a tenth of the disk, whichever is less
	StreamCache  int64         // size limit of the stream cache in bytes; negative: no cache
	Capacity     uint64        // placement weight in bytes, relative to the other nodes; 0: disk size minus the reserve
	Ack          Ack           // how many copies must be durable before a write is acknowledged
	ScrubEvery   time.Duration // period within which every chunk on the disk is read and verified; negative: never
	JobsKeep     time.Duration // how long finished jobs are listed; the leader's value applies
	TrashKeep    time.Duration // how long deleted items can be restored; negative: no trash
	MaxDuration  time.Duration // longest song or film that this node imports
	MetricsToken string        // bearer token required by /metrics and /sd; none if empty
	LocalFiles   string        // for a node without others that runs for one command: folder for [Node.LocalFiles], which are then its only inputs
	Invite       string        // with LocalFiles: accept convert-only nodes on a port of their own, and remember them in this file
	Page         string        // web directory of malla's source to serve the web interface from; the embedded copy if empty

	// Given lists the flags that were set explicitly, without dashes. If it is nil, those that
	// differ from the defaults count as set. The administrator is warned if one of them conflicts
	// with the mesh settings.
	Given []string

	TrustedProxies []string // addresses and networks of proxies whose forwarding headers are trusted; empty: this machine; only "none": no proxy

	FFmpeg *ffmpeg.Tools // shared by several nodes in one process, which then use no hardware encoders; nil: each node finds FFmpeg itself

	Metadata   metadata.Services // addresses of the online services, for tests; zero: the real ones
	Sockets    transport.Sockets // opens the ports of the API, of gossip and of the link, for tests; nil: the system's
	FixedLoad  *cluster.Load     // replaces the measured load of the machine, for tests; nil: measure
	Processors int               // replaces the number of processors, for tests; 0: count them
	Watch      folders.WatchFunc // reports changes in served folders, for tests; nil: the system does
	Passwords  auth.Cost         // cost of password hashing, for tests; zero: the default

	CardTestHeight int // of the films with which they are tested, for tests; 0: 1080

	Version string
	Logger  *slog.Logger

	CheckLog func(dir string) (aside []string, err error) // checks the Raft log at startup, see [CheckLogIn]; nil: check in this process

	// StayAwake prevents idle sleep whenever busy returns true, until ctx ends; nil: the machine may sleep.
	StayAwake func(ctx context.Context, busy func() bool) error

	Timing Timing
}

// Ack specifies how many copies must be durable before a write is acknowledged.
type Ack = replica.Ack

// Signup specifies who may create an account.
type Signup string

const (
	SignupOpen     Signup = "open"     // anyone
	SignupApproval Signup = "approval" // anyone, after approval by an administrator
	SignupInvite   Signup = "invite"   // only with an invitation
	SignupClosed   Signup = "closed"   // nobody; the first administrator uses the one-time setup link
)

// Network is the kind of network between the nodes: auto, lan, wan or local.
type Network = cluster.Network

// Timing holds the intervals and timeouts that tests shorten.
type Timing struct {
	Raft       time.Duration // Raft heartbeat and election timeout; 0: depends on Network
	DeadGrace  time.Duration // how long a dead node must have been silent before its tasks are reassigned
	RepairWait time.Duration // from a node's death until its chunks are copied elsewhere
	Network    Network       // selects the Raft and gossip timeouts
	Probe      time.Duration // between gossip probes; 0: depends on Network
	StallAfter time.Duration // without progress before a task is reassigned
	Sweep      time.Duration // between checks for expired records
	LooksRest  time.Duration // from an upload until its previews are made, unless somebody is waiting for them
	Renewal    time.Duration // between checks for certificate renewal; 0: the default of certmagic
	Overlap    time.Duration // how long the old secret is accepted once all nodes use a new one; 0: the default of package cluster

	Vote       time.Duration // between reviews of the set of voters; 0, here and in the next two: the default of package cluster
	VoteStable time.Duration // how long a node must be healthy before it becomes a voter
	VoteLost   time.Duration // how long a voter must be unhealthy before it is replaced

	LookEvery    time.Duration // between scans of this node's served folders; 0: the default of package folders
	RepairEvery  time.Duration // between repair rounds, requested or not; 0: the defaults of package replica
	CollectAfter time.Duration // age at which an unreferenced chunk may be deleted; 0: the default of package replica
}

// Defaults returns the configuration of a node that is started without any flag.
func Defaults() Config {
	return Config{
		HTTP:         ":8000",
		DLNA:         ":8200",
		JellyfinHTTP: ":8096",
		Gossip:       ":7946",
		Peer:         ":7947",
		Data:         "data",
		Voters:       5,
		Copies:       3,
		Ack:          replica.AckMajority,
		Slots:        cgroup.Processors(),
		Signup:       SignupOpen,
		StreamCache:  10_000_000_000,
		TrashKeep:    7 * 24 * time.Hour,
		JobsKeep:     state.DefaultJobRetention,
		MaxDuration:  ffmpeg.MaxDuration,
		ScrubEvery:   30 * 24 * time.Hour,
		Version:      "dev",
		Timing:       Timing{Network: cluster.Auto, DeadGrace: 2 * time.Second, RepairWait: time.Minute, StallAfter: 3 * time.Minute, Sweep: 10 * time.Minute},
	}
}

// withDefaults returns c with zero values replaced by the defaults.
func (c Config) withDefaults() Config {
	d := Defaults()
	setDefault(&c.HTTP, d.HTTP)
	setDefault(&c.DLNA, d.DLNA)
	setDefault(&c.JellyfinHTTP, d.JellyfinHTTP)
	setDefault(&c.Gossip, d.Gossip)
	setDefault(&c.Peer, d.Peer)
	setDefault(&c.Data, d.Data)
	setDefault(&c.Voters, d.Voters)
	setDefault(&c.Copies, d.Copies)
	if len(c.TLSDomains) > 0 {
		setDefault(&c.PublicURL, "https://"+c.TLSDomains[0])
	}
	setDefault(&c.Ack, d.Ack)
	setDefault(&c.Slots, d.Slots)
	setDefault(&c.Signup, d.Signup)
	setDefault(&c.ScrubEvery, d.ScrubEvery)
	setDefault(&c.StreamCache, d.StreamCache)
	setDefault(&c.TrashKeep, d.TrashKeep)
	setDefault(&c.JobsKeep, d.JobsKeep)
	setDefault(&c.MaxDuration, d.MaxDuration)
	setDefault(&c.Version, d.Version)
	setDefault(&c.Timing.Network, d.Timing.Network)
	setDefault(&c.Timing.DeadGrace, d.Timing.DeadGrace)
	setDefault(&c.Timing.RepairWait, d.Timing.RepairWait)
	setDefault(&c.Timing.StallAfter, d.Timing.StallAfter)
	setDefault(&c.Timing.Sweep, d.Timing.Sweep)
	setDefault(&c.Logger, slog.Default())
	return c
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// Validate returns an error for the first invalid setting. The error names the flag, its value and
// what is expected.
func (c Config) Validate() error {
	for _, a := range []struct{ flag, addr string }{{"--http", c.HTTP}, {"--gossip", c.Gossip}, {"--peer", c.Peer}} {
		if err := checkAddress(a.addr); err != nil {
			return fmt.Errorf("%s %q: want HOST:PORT or :PORT", a.flag, a.addr)
		}
	}
	if err := checkAddress(c.DLNA); err != nil && c.DLNA != NoTelevisions {
		return fmt.Errorf("--dlna %q: want HOST:PORT or :PORT, or none", c.DLNA)
	}
	if err := c.checkJellyfinWeb(); err != nil {
		return err
	}
	if err := c.checkHTTPS(); err != nil {
		return err
	}
	if err := c.checkJoin(); err != nil {
		return err
	}
	if c.NoStoreSecret && c.Secret == "" && c.SecretFile == "" {
		return errors.New("--no-store-secret needs the secret at every start: set MALLA_SECRET or --secret-file")
	}
	if _, _, err := net.SplitHostPort(c.Advertise); err == nil || strings.ContainsAny(c.Advertise, "/, []") {
		return fmt.Errorf("--advertise %q: want a host without a port", c.Advertise)
	}
	if !c.Timing.Network.Valid() {
		return fmt.Errorf("--raft-timing %q: want auto, lan, wan or local", c.Timing.Network)
	}
	if c.Name != "" {
		if err := state.CheckNodeName(c.Name); err != nil {
			return fmt.Errorf("--%w", err)
		}
	}
	if c.BootstrapExpect > 1 && len(c.Join) == 0 {
		return fmt.Errorf("--bootstrap-expect %d: pass the addresses of the other nodes with --join", c.BootstrapExpect)
	}
	if c.BootstrapExpect < 0 {
		return fmt.Errorf("--bootstrap-expect %d: want the number of nodes that start the mesh together", c.BootstrapExpect)
	}
	if err := cluster.CheckVoters(c.Voters); err != nil {
		return fmt.Errorf("--voters %w", err)
	}
	if c.Copies < 1 || c.Copies > 9 {
		return fmt.Errorf("--copies %d: want 1 to 9", c.Copies)
	}
	if c.Ack != replica.AckMajority && c.Ack != replica.AckAll {
		return fmt.Errorf("--ack %q: want majority or all", c.Ack)
	}
	if !slices.Contains([]Signup{SignupOpen, SignupApproval, SignupInvite, SignupClosed}, c.Signup) {
		return fmt.Errorf("--signup %q: want open, approval, invite or closed", c.Signup)
	}
	if c.TrashKeep > state.MaxTrashKeep {
		return fmt.Errorf("--trash-keep %s: want at most ten years (3650d)", c.TrashKeep)
	}
	if c.JobsKeep < 0 || c.JobsKeep > state.MaxJobRetention {
		return fmt.Errorf("--jobs-keep %s: want a time such as 30d, at most ten years (3650d)", c.JobsKeep)
	}
	if c.MaxDuration < 0 {
		return fmt.Errorf("--max-duration %s: want a time such as 100h", c.MaxDuration)
	}
	if u := c.PublicURL; u != "" && !strings.HasPrefix(u, "http://") && !strings.HasPrefix(u, "https://") {
		return fmt.Errorf("--public-url %q: want http://… or https://…", u)
	}
	if err := httpapi.CheckPublicURL(c.PublicURL); err != nil {
		return fmt.Errorf("--public-url %q: %w", c.PublicURL, err)
	}
	if httpapi.CheckPublicURL(c.NodeURL) != nil {
		return fmt.Errorf("--node-url %q: want the address that people open, such as http://nas:8001", c.NodeURL)
	}
	if err := cluster.CheckZone(c.Zone); err != nil {
		return fmt.Errorf("--zone: %w", err)
	}
	if err := httpapi.CheckProxies(c.TrustedProxies); err != nil {
		return fmt.Errorf("--trusted-proxies %w", err)
	}
	return c.checkPortsDiffer()
}
