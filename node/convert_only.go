package node

import (
	"cmp"
	"context"
	"time"

	"golang.org/x/time/rate"

	"malla/cluster/state"
)

// applyConvertOnly makes this node's record agree with --convert-only. A new node joins with the
// right one. A node that has stored files stays a full member until the others have them all. From format level 10 on, the
// leader then makes it a helper; see [Node.changeOver].
func (n *Node) applyConvertOnly(ctx context.Context) error {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	noise := rate.Sometimes{First: 1, Interval: 10 * time.Minute}
	for n.state.View().IsConvertOnly(n.id) != n.cfg.ConvertOnly {
		if !waitFor(ctx, ticker.C) { // also lets the load reports of the others arrive
			return ctx.Err()
		}
		if err := n.stepConvertOnly(ctx); err != nil && ctx.Err() == nil {
			noise.Do(func() { n.log.Warn("the change of --convert-only has no effect yet", "why", err) })
		}
	}
	if n.cfg.ConvertOnly {
		n.log.Info("this node only converts: you can switch it off at any time")
	}
	return nil
}

// stepConvertOnly takes the next step of [Node.applyConvertOnly], if one is due.
func (n *Node) stepConvertOnly(ctx context.Context) (err error) {
	view := n.state.View()
	switch self, _ := view.Node(n.id); {
	case !n.cfg.ConvertOnly:
		_, err = n.cluster.Propose(ctx, state.SetConvertOnly{ID: n.id})
	case self.DrainingAt.IsZero():
		if err := cmp.Or(view.CheckConvertOnly(n.id), n.CanDrain(string(n.id))); err != nil {
			return err
		}
		n.log.Info("moving this node's files to the others before it only converts: keep it running")
		_, err = n.cluster.Propose(ctx, state.DrainNode{ID: n.id, At: time.Now().UTC()})
	case n.load().Emptied && !n.folders.Leaving():
		_, err = n.cluster.Propose(ctx, state.SetConvertOnly{ID: n.id, On: true})
	}
	return err
}
