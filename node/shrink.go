package node

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"malla/blobs"
	"malla/cluster"
	"malla/cluster/state"
)

// shrink continues a mesh of two without the other node, and returns that node's name. This node
// then reports [ErrRestart], and is recovered while it closes. Without force, shrink refuses if
// anything could be lost. by is the audit entry of the request.
func (n *Node) shrink(ctx context.Context, force bool, by state.AuditEntry) (string, error) {
	id, err := n.cluster.LostPartner(ctx)
	if err != nil {
		return "", err
	}
	view, err := n.cluster.RecoveredState()
	if err != nil {
		return "", err
	}
	other, _ := view.Node(id)
	by.What = other.Name
	r := cluster.Recovery{ID: n.id, Dir: clusterDir(n.cfg.Data), Rejoined: n.cfg.Rejoin, Audit: []state.AuditEntry{by}, Logger: n.log, CheckLog: n.cfg.CheckLog}
	if !force {
		risks, err := n.shrinkRisks(ctx, view, other)
		if err != nil {
			return "", err
		}
		if len(risks) > 0 {
			return "", state.Errorf(state.Conflict, "nothing was changed, because %s. Start %s again, or accept that with --force",
				strings.Join(risks, ", and "), other.Name)
		}
		r.Keep = -1 // the other node has nothing to wait for
	}
	if before, _ := view.Recovery(); before.Awaits(by.At) {
		r.Keep = max(before.Until.Sub(by.At), cluster.DefaultKeepUnreferenced)
	}
	if _, err := n.cluster.LostPartner(ctx); err != nil { // checking a large library takes a while
		return "", err
	}
	n.shrinking.Store(&r)
	n.writeback.Log(view, by)
	n.life.ended("shrink", cluster.Restart(fmt.Errorf("continuing without %s", other.Name)))
	return other.Name, nil
}

// finishShrink must run after the log was closed.
func (n *Node) finishShrink() (err error) {
	if r := n.shrinking.Load(); r != nil {
		_, err = r.Recover()
	}
	return err
}

// shrinkRisks describes what could be lost without the other node.
func (n *Node) shrinkRisks(ctx context.Context, view *state.View, other state.Node) (risks []string, err error) {
	absent, err := n.absentBlobs(ctx, view)
	if err != nil {
		return nil, err
	}
	if absent > 0 {
		risks = append(risks, fmt.Sprintf("only %s has some files or previews (%d)", other.Name, absent))
	}
	for s := range view.SourcesOf(other.ID) {
		risks = append(risks, fmt.Sprintf("%s serves the folder %s", other.Name, s.Dir))
	}
	if view.MayHoldUploads(other.ID) {
		risks = append(risks, other.Name+" may have uploads that it accepted offline")
	}
	self, _ := view.Node(n.id)
	if s, _ := view.Settings(); !self.DrainingAt.IsZero() || s.Voters == 1 || n.cluster.Excluded() != nil {
		risks = append(risks, other.Name+" may have taken this node's vote and made newer changes")
	}
	if view.Level() < state.Level {
		risks = append(risks, "this would finish the upgrade, so that you cannot downgrade")
	}
	return risks, nil
}

// absentBlobs counts the blobs that the mesh has, but that are missing or damaged on this node.
func (n *Node) absentBlobs(ctx context.Context, view *state.View) (absent int, err error) {
	done := view.OptionalBlobs()
	for l := range view.Losses() {
		done[l.Blob] = true
	}
	for s := range view.SourcesOf(n.id) {
		for m := range view.FilesFrom(s.ID) {
			if s.AwayAt.IsZero() && m.MissingAt == 0 && view.OnlyInFolders(m.Content.Blob.Ref) {
				done[m.Content.Blob.Ref] = true
			}
		}
	}
	for blob := range view.LastingBlobs() {
		if done[blob.Ref] {
			continue
		}
		done[blob.Ref] = true
		whole, err := isComplete(ctx, n.chunks, blob.Ref, n.verifyChunk)
		if err != nil && !errors.Is(err, blobs.ErrCorrupt) {
			return 0, err
		}
		if !whole {
			absent++
		}
	}
	return absent, nil
}

// verifyChunk compares a local chunk with its hash.
func (n *Node) verifyChunk(ctx context.Context, ref blobs.Ref) error {
	chunk, err := n.chunks.Open(ctx, ref)
	if err != nil {
		return err
	}
	return chunk.Close()
}
