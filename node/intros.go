package node

import (
	"context"
	"path/filepath"

	"malla/blobs"
	"malla/node/intros"
	"malla/node/probe"
)

// detectIntros searches episodes for intros, if this node's FFmpeg can make fingerprints.
func (n *Node) detectIntros(ctx context.Context) error {
	if !intros.CanFingerprint(n.encoders.Load()) {
		n.log.Info("this node does not detect intros, because it has no FFmpeg with Chromaprint")
		return nil
	}
	return n.whenReady(ctx, intros.New(intros.Config{
		Node: n.id, State: n.state, Proposer: n.cluster, Blobs: n.replica, Intake: n.uploads, FFmpeg: n.ffmpeg, Makers: n.peers.fingerprintMakers,
		Recall: probe.InfoOf, Used: n.api.LastUsed, Scratch: filepath.Join(n.cfg.Data, "scratch", "intros"), Logger: n.log,
	}).Run)
}

// fingerprintMakers returns the nodes that can currently make fingerprints.
func (p *peers) fingerprintMakers() []blobs.Holder {
	var all []blobs.Holder
	for _, k := range p.nodeInfos() {
		if _, ok := k.worker(); ok && k.onDuty() && !k.record.ConvertOnly && intros.CanFingerprint(k.member.Load.Encoders) {
			all = append(all, k.peer().Holder)
		}
	}
	return all
}
