package node

import (
	"context"
	"io"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/rules"
	"malla/node/webhooks"
)

// runRules runs the users' rules while this node leads.
func (n *Node) runRules(ctx context.Context) error {
	cfg := rules.Config{State: n.state, Proposer: n.cluster, Convert: n.planner.Convert, Slots: n.peers.slots, Alive: n.peers.alive,
		Readable: n.isReadable, Objection: folderChecks{n}.objection, Now: n.cluster.Now, Logger: n.log}
	n.cluster.RunAsLeader(ctx, func(ctx context.Context) { rules.Run(ctx, cfg) })
	return ctx.Err()
}

// isReadable reports whether the start of a file can be read now.
func (n *Node) isReadable(ctx context.Context, m *state.Media) bool {
	file, err := n.replica.Open(ctx, m.Content.Blob.Ref)
	if err != nil {
		return false
	}
	defer file.Close()
	_, err = io.ReadFull(file, make([]byte, 1))
	return err == nil
}

// runWebhooks sends events while this node leads.
func (n *Node) runWebhooks(ctx context.Context) error {
	cfg := webhooks.Config{State: n.state, Proposer: n.cluster, Grace: n.cfg.Timing.DeadGrace, Now: n.cluster.Now, Logger: n.log}
	cfg.Alive = func() map[state.NodeID]bool {
		alive := map[state.NodeID]bool{}
		for _, k := range n.peers.nodeInfos() {
			alive[k.record.ID] = k.alive()
		}
		return alive
	}
	n.cluster.RunAsLeader(ctx, func(ctx context.Context) { webhooks.Run(ctx, cfg) })
	return ctx.Err()
}

// previewRule returns what a rule has yet to do. A slot is taken to have one processor.
func (n *Node) previewRule(v *state.View, r state.ConversionRule) api.RulePreview {
	p, slots := rules.PreviewOf(v, r, n.peers.alive, n.cluster.Now()), 0
	for _, more := range n.peers.slots() {
		slots += more
	}
	return api.RulePreview{
		Files:      p.Files,
		OverLimit:  p.OverLimit,
		Waiting:    p.Waiting,
		InputBytes: p.InputBytes,
		Bytes:      p.Expected.Bytes,
		Seconds:    api.Round2(p.Expected.CPU / float64(max(1, slots))),
	}
}
