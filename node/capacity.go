package node

import (
	"math/bits"

	"malla/blobs/files"
	"malla/cluster/state"
)

// capacity returns how many bytes of this node's disk are available for chunks, or 0 if that is
// unknown. The value is committed when the node starts and ignores free space, so that other data
// on the disk does not move chunks between nodes.
func (n *Node) capacity() uint64 {
	if n.cfg.Capacity > 0 {
		return roundCapacity(n.cfg.Capacity)
	}
	_, total, err := files.Disk(n.cfg.Data)
	if err != nil {
		n.log.Warn("cannot read the disk size; assuming an average size", "err", err)
		return 0
	}
	return roundCapacity(total - min(n.reserve, total))
}

// roundCapacity rounds n down to four significant bits, so that nearly equal disks, or a disk that grows
// slightly, have the same weight.
func roundCapacity(n uint64) uint64 {
	low := max(0, bits.Len64(n)-4)
	return n >> low << low
}

// A nodeWeights computes the placement weight of each node. A node of unknown capacity (an old
// version, or a disk of unknown size) gets the average.
type nodeWeights struct{ average float64 }

func newNodeWeights(nodes []state.Node) nodeWeights {
	sum, known := 0.0, 0
	for _, n := range nodes {
		if n.Capacity > 0 && !n.ConvertOnly {
			sum += float64(n.Capacity)
			known++
		}
	}
	if known == 0 {
		return nodeWeights{1}
	}
	return nodeWeights{sum / float64(known)}
}

func (w nodeWeights) of(n state.Node) float64 {
	if n.Capacity == 0 {
		return w.average
	}
	return float64(n.Capacity)
}
