package cluster

import (
	"encoding/binary"
	"encoding/hex"

	"github.com/hashicorp/memberlist"

	"malla/cluster/state"
)

// A farewell tells another node that this one is being stopped. Memberlist reports a leave like a death.
// The flag in the metadata tells them apart, but the leave replaces it in the queues of gossip, and so
// may arrive without it. A farewell goes directly to each node.
type farewell struct {
	id    state.NodeID
	epoch uint64
}

const (
	farewellMark = 0 // below every version of a load report, so earlier releases ignore it
	farewellSize = 1 + 16 + 8
)

// encode returns the wire format: mark (1 byte), ID (16), epoch (8).
func (f farewell) encode() []byte {
	id := rawID(f.id)
	return binary.BigEndian.AppendUint64(append([]byte{farewellMark}, id[:]...), f.epoch)
}

func decodeFarewell(in []byte) (farewell, bool) {
	if len(in) < farewellSize || in[0] != farewellMark {
		return farewell{}, false
	}
	return farewell{state.NodeID(hex.EncodeToString(in[1:17])), binary.BigEndian.Uint64(in[17:])}, true
}

// sendFarewells sends one packet to each live node. If it is lost, the metadata still tells most nodes.
func (g *gossip) sendFarewells(list *memberlist.Memberlist) {
	data := farewell{g.id, g.localMeta().epoch}.encode()
	for _, p := range g.table.livePeers() {
		if p.meta.id == g.id {
			continue
		}
		if err := list.SendToAddress(memberlist.Address{Addr: p.gossip, Name: string(p.meta.id)}, data); err != nil {
			g.log.Debug("could not tell a node that this node is leaving", "to", p.meta.name, "err", err)
		}
	}
}

// takeFarewell records that a node is being stopped. It stays alive until gossip says that it is gone.
func (t *peerTable) takeFarewell(f farewell) {
	t.update(f.id, func(p *peer) {
		if p.meta.epoch != f.epoch {
			return
		}
		p.farewell = f.epoch
		if p.state == Dead {
			p.state = Left
		}
	})
	t.changed.notify()
}

// goneState returns the state of the node once it does not answer any more.
func (p *peer) goneState() MemberState {
	if p.farewell != 0 && p.farewell == p.meta.epoch {
		return Left
	}
	return Dead
}
