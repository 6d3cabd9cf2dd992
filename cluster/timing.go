package cluster

import "time"

// electionTimeouts holds the election timeout for each network. A killed leader is replaced after
// one to two timeouts. A disk or CPU stall causes an election if it lasts half a timeout on the
// leader, or a full one on a follower.
var electionTimeouts = map[Network]time.Duration{
	Local: 300 * time.Millisecond,
	LAN:   500 * time.Millisecond,
	Auto:  500 * time.Millisecond,
	WAN:   3 * time.Second,
}

// commitWait is how long a leader waits before repeating the commit index. The announcer sends it
// at once, but that message may be lost.
const commitWait = time.Second

// Valid reports whether n is a valid network.
func (n Network) Valid() bool {
	_, known := electionTimeouts[n]
	return known
}

// Known is [Network.Valid]. Programs reach it through package node, whose exported names stay.
//
// Deprecated: use Valid.
func (n Network) Known() bool { return n.Valid() }

// setDefaults sets the defaults that depend on the network.
func (t *Timing) setDefaults() {
	setDefault(&t.Network, LAN)
	setDefault(&t.Raft, electionTimeouts[t.Network])
	setDefault(&t.Commit, commitWait)
	setDefault(&t.Probe, t.gossipConfig().ProbeInterval)
}

// distantTimeout returns the election timeout in a mesh with distant nodes.
func (t Timing) distantTimeout() time.Duration {
	if t.Network == WAN {
		return t.Raft
	}
	return distantRaftFactor * t.Raft
}
