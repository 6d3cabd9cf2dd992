package cluster

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// A raftFilter filters incoming Raft messages.
//
// A recovered mesh has a different generation from the mesh it came from. Members of the old mesh
// may still be running and could elect a leader, which Raft would follow. So every message carries
// its generation, and messages from other generations are rejected.
//
// A node that lost its log receives nothing until the others have committed its demotion (see
// rejoin.go), and grants no votes until it has caught up.
type raftFilter struct {
	*raft.NetworkTransport
	generation *atomic.Uint64
	stepDown   stepDown
	lastLeader lastLeader
	open       atomic.Int32 // one of the values below
	passed     chan raft.RPC
	done       chan struct{}
	once       sync.Once
}

const (
	allowAll  int32 = iota
	allowLogs       // only entries and snapshots; no vote requests
	allowNone       // nothing
)

var (
	errGeneration = errors.New("this mesh was recovered: requests from nodes of the old mesh are rejected")
	errRejoining  = errors.New("this node is being rebuilt and does not participate yet")
)

func newRaftFilter(trans *raft.NetworkTransport, generation *atomic.Uint64) *raftFilter {
	g := &raftFilter{NetworkTransport: trans, generation: generation, passed: make(chan raft.RPC), done: make(chan struct{})}
	go g.run() // ends with Close
	return g
}

func (g *raftFilter) run() {
	for {
		var rpc raft.RPC
		select {
		case rpc = <-g.NetworkTransport.Consumer():
		case <-g.done:
			return
		}
		if why := g.check(rpc.Command); why != nil {
			if rpc.Reader != nil { // drain the rest of a snapshot, which may be slow
				go func() {
					io.Copy(io.Discard, rpc.Reader)
					rpc.Respond(nil, why)
				}()
			} else {
				rpc.Respond(nil, why)
			}
			continue
		}
		if _, leads := rpc.Command.(*raft.AppendEntriesRequest); leads {
			g.stepDown.end()
		}
		g.lastLeader.observe(rpc.Command)
		select {
		case g.passed <- rpc:
		case <-g.done:
			return
		}
	}
}

// check returns an error if the message must not reach Raft.
func (g *raftFilter) check(command any) error {
	if m, ok := command.(raft.WithRPCHeader); ok {
		if _, generation := cutGeneration(m.GetRPCHeader().Addr); generation != g.generation.Load() {
			return errGeneration
		}
	}
	switch g.open.Load() {
	case allowAll:
		return nil
	case allowLogs:
		switch command.(type) {
		case *raft.AppendEntriesRequest, *raft.InstallSnapshotRequest:
			return nil
		}
	}
	return errRejoining
}

// Consumer implements raft.Transport.
func (g *raftFilter) Consumer() <-chan raft.RPC { return g.passed }

// Close implements raft.WithClose.
func (g *raftFilter) Close() error {
	g.once.Do(func() { close(g.done) })
	return g.NetworkTransport.Close()
}

// EncodePeer implements raft.Transport. The address in a message header is the node ID, followed by
// a dot and the generation in hex if that is not 0.
func (g *raftFilter) EncodePeer(_ raft.ServerID, addr raft.ServerAddress) []byte {
	out := []byte(addr)
	if generation := g.generation.Load(); generation != 0 {
		out = append(out, '.')
		out = hex.AppendEncode(out, binary.BigEndian.AppendUint64(nil, generation))
	}
	return out
}

// DecodePeer implements raft.Transport.
func (g *raftFilter) DecodePeer(in []byte) raft.ServerAddress {
	id, _ := cutGeneration(in)
	return raft.ServerAddress(id)
}

// cutGeneration reads what EncodePeer wrote.
func cutGeneration(in []byte) (id []byte, generation uint64) {
	id, rest, _ := bytes.Cut(in, []byte("."))
	if raw, err := hex.DecodeString(string(rest)); err == nil && len(raw) == 8 {
		generation = binary.BigEndian.Uint64(raw)
	}
	return id, generation
}
