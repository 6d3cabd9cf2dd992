package cluster

import (
	"time"

	"github.com/hashicorp/memberlist"
)

// A Network selects the Raft and gossip timeouts for the network between the nodes. The zero value
// means [LAN]. All nodes of a mesh should use the same value.
type Network string

const (
	Local Network = "local" // one machine: a crash is detected in about four seconds
	LAN   Network = "lan"   // one site: in five seconds, or nine with a hundred nodes
	WAN   Network = "wan"   // several sites, with round trips up to three seconds: in 30 to 60 seconds
	Auto  Network = "auto"  // like LAN until a node turns out to be distant; then in about fifteen seconds
)

// gossipConfig returns memberlist's profile for the network, tuned by measurement. If t.Probe is
// set, the gossip intervals are scaled to match.
//
// For Local and LAN, nodes probe more often and more of them must confirm a death. Failures are
// detected sooner, and one overloaded node cannot get others declared dead.
func (t Timing) gossipConfig() *memberlist.Config {
	var cfg *memberlist.Config
	switch t.Network {
	case WAN:
		cfg = memberlist.DefaultWANConfig()
	case Local:
		cfg = memberlist.DefaultLANConfig()
		cfg.SuspicionMult = 5
		cfg.ProbeInterval, cfg.ProbeTimeout, cfg.GossipInterval = 500*time.Millisecond, 300*time.Millisecond, 100*time.Millisecond
		cfg.TCPTimeout = 2 * time.Second
	default:
		cfg = memberlist.DefaultLANConfig()
		cfg.SuspicionMult = 5
		cfg.ProbeInterval, cfg.ProbeTimeout = 700*time.Millisecond, 400*time.Millisecond
		cfg.TCPTimeout = 5 * time.Second
	}
	if t.Probe > 0 {
		scale := float64(t.Probe) / float64(cfg.ProbeInterval)
		for _, wait := range []*time.Duration{&cfg.ProbeInterval, &cfg.ProbeTimeout, &cfg.GossipInterval} {
			*wait = time.Duration(float64(*wait) * scale)
		}
	}
	cfg.DeadNodeReclaimTime = 10 * cfg.ProbeInterval // a node that died may come back at another address
	cfg.HandoffQueueDepth = 4096                     // do not drop messages when hundreds of nodes send at once
	return cfg
}

// slowDown adjusts a profile for one site to a mesh with distant nodes.
func slowDown(cfg *memberlist.Config) {
	cfg.ProbeInterval *= distantProbeFactor
	cfg.ProbeTimeout *= distantProbeFactor
	cfg.TCPTimeout *= 2
	cfg.PushPullInterval *= 2
}
