package node

import (
	"path/filepath"

	"malla/cluster/cgroup"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/probe"
	"malla/node/stream"
)

// openStreams sets up streaming for items that browsers cannot play directly. A node without FFmpeg
// gets all segments from other nodes.
func (n *Node) openStreams(runner *ffmpeg.Runner, scratch string) error {
	var err error
	n.streams, err = stream.New(stream.Config{
		Node:     string(n.id),
		State:    n.state,
		Nearest:  n.nearestMakers,
		Blobs:    n.replica,
		Intake:   n.uploads,
		FFmpeg:   runner,
		Recall:   probe.InfoOf,
		Index:    n.prober.Index,
		Reprobe:  n.prober.Reprobe,
		Makers:   n.peers.streamMakers,
		Encoders: n.peers.makerEncoders,
		Cards:    n.playbackCards,
		Peers:    n.peers,
		Slots:    n.cfg.Slots,
		Threads:  cgroup.Processors(),
		Scratch:  scratch,
		Shelf:    filepath.Join(n.cfg.Data, "streams"),
		Keep:     n.cfg.StreamCache,
		Left:     n.diskFree,
		Metrics:  newStreamMetrics(n.metrics),
		Logger:   n.log,
	})
	if err != nil {
		return err
	}
	n.life.opened("streams", n.streams.Close)
	n.link.Handle(n.streams.Handler())
	return nil
}

// diskFree returns the free bytes on the disk, not counting the reserve.
func (n *Node) diskFree() int64 {
	left, _, err := n.chunks.Free()
	if err != nil {
		return 0
	}
	return left
}

// codecs returns the codecs of an item in the form used to ask a browser whether it can play them.
func codecs(c state.Content) string {
	c.Tags = "" // tags take longer to decode than everything else
	return probe.InfoOf(c).Codecs()
}
