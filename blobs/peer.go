package blobs

import (
	"context"
	"net/http"
	"time"
)

// Peer describes a node of the mesh as a place to store chunks.
type Peer struct {
	Holder
	Alive    bool      // believed to be reachable
	Full     bool      // accepts no chunks, but keeps those it has
	Draining bool      // is being emptied: accepts and keeps no chunks
	GivenUp  bool      // its disk has been broken for so long that its copies do not count; it is still a member
	Gone     time.Time // when it went offline; zero if unknown

	ConvertOnly bool // is always Draining, and never has the only copy of anything

	Distant bool          // reached over the internet
	Latency time.Duration // shortest round trip from this node; 0 if unknown
}

// CopiesCount reports whether the node's copies count, provided that it is alive.
func (p Peer) CopiesCount() bool { return !p.Draining && !p.GivenUp }

// AcceptsChunks reports whether the node currently accepts chunks.
func (p Peer) AcceptsChunks() bool { return p.Alive && !p.Full && p.CopiesCount() }

// Missing reports whether the node is offline and may have chunks that no other node has.
func (p Peer) Missing() bool { return !p.Alive && !p.ConvertOnly }

// Peers lists the nodes of the mesh and sends requests to them.
type Peers interface {
	// Nodes returns all members, including this node and offline nodes that have not been removed.
	// The caller may modify the slice.
	Nodes() []Peer
	// Do sends the request, whose URL is only a path, to exactly that node.
	Do(ctx context.Context, node string, req *http.Request) (*http.Response, error)
}
