package node

import (
	"time"

	"malla/blobs"
	"malla/cluster"
)

// work returns what this node reports about itself by gossip. A broken disk stops accepting chunks
// at once. After the same grace period as for a dead node, the other nodes copy its data.
func (n *Node) work() cluster.Work {
	free, _, err := n.chunks.Free()
	since, cause := n.chunks.Broken()
	full := err != nil || countsAsFull(n.full.Load(), free)
	n.full.Store(full)
	s := n.replica.Status()
	w := cluster.Work{
		Tasks: n.worker.Busy(), Slots: n.slots(), Encoders: n.encoders.Load(), NoFFmpeg: n.ffmpeg == nil,
		Full: full || cause != nil, Broken: cause != nil, GivenUp: cause != nil && time.Since(since) > n.cfg.Timing.RepairWait,
		Damaged: uint64(s.Damaged), Stored: uint64(s.Bytes), Left: uint64(s.Left), LeftBytes: uint64(s.LeftBytes), Rate: uint64(s.Rate),
		CertificateEnds: n.certificateExpiry(), HelperNews: n.host.News(),
	}
	if n.ffmpeg != nil && n.ffmpeg.SandboxError() != nil {
		w.Unjailed = 1
	}
	if w.Full && s.Freeing > 0 { // only of interest while the disk is full
		w.Freeing, w.FreeIn = uint64(s.Freeing), uint64(max(time.Minute, s.FreeIn.Round(time.Minute)).Seconds())
	}
	waiting := n.api.Backlog().Totals("")
	w.WaitingUploads, w.RefusedUploads, w.WaitingChanges = uint64(waiting.Uploads), uint64(waiting.Refused), uint64(n.queue.Len())
	// Chunks missing from a broken disk may reappear when it recovers.
	w.Emptied = s.Emptied && n.foldersHaveCopies.Load() && w.Tasks == 0 && w.WaitingUploads+w.WaitingChanges == 0 && !w.Broken
	return w
}

// memory returns the used and the total bytes of memory, as the leader sees them.
func (n *Node) memory() (used, total uint64) {
	l := n.load()
	return l.MemoryUsed, l.MemoryTotal
}

// slots returns how many tasks this node runs at once.
func (n *Node) slots() int {
	if n.stopping.Load() || n.cluster.Halted() != nil {
		return 0 // a halted node can neither receive tasks nor report their results
	}
	return max(0, n.cfg.Slots)
}

// A disk counts as full for placement when less than almostFull is free beyond the reserve: a few
// chunks, so that writes in flight still fit. It is used again once freeAgain is free. The gap
// prevents flapping, since every change makes the nodes recompute placement.
const (
	almostFull = 4 * blobs.ChunkSize
	freeAgain  = 16 * blobs.ChunkSize
)

// countsAsFull reports whether a disk with left free bytes counts as full; was is the previous result.
func countsAsFull(was bool, left int64) bool {
	return left < almostFull || was && left < freeAgain
}
