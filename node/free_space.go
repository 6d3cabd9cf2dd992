package node

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"

	"malla/blobs"
	"malla/blobs/files"
	"malla/blobs/replica"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/convert"
	"malla/node/input/localfiles"
)

// freeSpace returns the size in bytes of the largest file that the mesh could store now.
func (n *Node) freeSpace() uint64 {
	s := n.settings()
	return meshFreeSpace(n.members(), s.Copies, Ack(s.Ack), n.cfg.Reserve)
}

// ownFreeSpace returns how many bytes this node's disk may still take.
func (n *Node) ownFreeSpace() uint64 {
	free, _, err := n.chunks.Free()
	if err != nil {
		return math.MaxUint64 // the write itself reports the reason
	}
	return uint64(free)
}

// resultFits returns an error if there is no space for a temporary conversion.
func (n *Node) resultFits(input blobs.Ref, least convert.Demand) error {
	if n.local != nil {
		cache := least.Peak(0) + int64(n.reserve) + almostFull // or the node would take no task
		need := localfiles.Space{Result: least.Result, Cache: cache, Both: least.Peak(1)}
		if least.Unpacked { // by then, the parts are gone
			need.Result, need.Both = 2*least.Result, max(need.Both, 2*least.Result)
		}
		return n.local.CheckSpace(input, need)
	}
	free, isHere := n.spaceFor(least)
	if isHere {
		const perSlot = 5 * blobs.ChunkSize // that a running segment reserves for its input and its output
		least.Before += perSlot * int64(n.slots())
	}
	need := uint64(least.Peak(2)) // the result is written, and then stored
	if need > free && files.CanPunchHoles(filepath.Join(n.cfg.Data, "scratch")) {
		need = uint64(least.Peak(1))
	}

	switch {
	case need <= free:
		return nil
	case !isHere:
		return state.Errorf(state.Full, "making the result needs at least %s of free space on one node, and none has more than %s: free some, or add a node",
			humanize.Bytes(need), humanize.Bytes(free))
	}
	others := ""
	if least.Others > 0 {
		others = fmt.Sprintf(", or log in to a node with more. The other nodes together need %s", humanize.Bytes(uint64(least.Others)))
	}
	return state.Errorf(state.Full, "making the result needs at least %s of free space besides the source on the node that merges the segments, "+
		"which has %s: free some, or leave out tracks%s", humanize.Bytes(need), humanize.Bytes(free), others)
}

// spaceFor returns the free bytes of the node that would make a result. Segments go to this one, and are joined here. A file in one
// piece can go to any.
func (n *Node) spaceFor(least convert.Demand) (free uint64, isHere bool) {
	for _, k := range n.members() {
		own, isSelf := k.DiskFree, k.ID == string(n.id)
		if isSelf {
			own = n.freeAfterUpload(least.Upload, own)
		}
		own -= min(own, reserveOn(k.DiskTotal, n.cfg.Reserve))
		if k.DiskTotal == 0 || !isAlive(k) {
			own = math.MaxUint64 // it may have the space
		}

		stores := k.Draining == "" && k.Disk == "" && !k.ConvertOnly
		if isSelf && least.Split && stores && k.Slots > 0 {
			return own, true
		}
		free = max(free, own)
	}
	return free, false
}

// freeAfterUpload returns the free bytes of this node's disk once it has received an upload, which may be "". Gossip, whose figure
// is returned if there is no other, lags by hundreds of megabytes meanwhile.
func (n *Node) freeAfterUpload(id string, gossiped uint64) uint64 {
	free, _, err := files.Disk(n.cfg.Data)
	if err != nil {
		return gossiped
	}
	if upload, err := n.uploads.Get(id); err == nil {
		free -= min(free, uint64(max(0, upload.Size-upload.Offset)))
	}
	return free
}

// reserveOn returns how many bytes to leave free on a disk of the given size: the configured value,
// or else a default that leaves small disks usable.
func reserveOn(disk, given uint64) uint64 {
	if given > 0 {
		return given
	}
	return min(5_000_000_000, disk/10)
}

// meshFreeSpace returns how many bytes fit on the nodes with as many copies, on different nodes, as an
// acknowledgement requires. It assumes that all nodes have the same reserve setting as this one.
// There is no limit if a disk's size is unknown or no node accepts files: the write itself then
// reports the reason.
func meshFreeSpace(nodes []httpapi.NodeStatus, copies int, ack Ack, reserve uint64) uint64 {
	var free []uint64
	for _, n := range nodes {
		if !isAlive(n) || n.Draining != "" || n.ConvertOnly || n.Disk != "" {
			continue
		}
		if n.DiskTotal == 0 {
			return math.MaxUint64
		}
		free = append(free, n.DiskFree-min(n.DiskFree, reserveOn(n.DiskTotal, reserve)))
	}
	slices.SortFunc(free, func(a, b uint64) int { return cmp.Compare(b, a) })
	need := min(copies, len(free))
	if ack != replica.AckAll {
		need = need/2 + 1
	}
	// A node holds at most one copy of a chunk. For every i, if the i largest nodes each hold a
	// full copy, the other nodes must have space for the remaining copies.
	most, left := uint64(math.MaxUint64), uint64(0)
	for _, f := range free {
		left += f
	}
	for i := range min(need, len(free)) {
		most = min(most, left/uint64(need-i))
		left -= free[i]
	}
	return most
}
