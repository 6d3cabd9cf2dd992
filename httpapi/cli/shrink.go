package cli

import (
	"context"
	"fmt"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// ShrinkCmd continues a mesh of two nodes with one.
type ShrinkCmd struct {
	NearNode
	Force bool `help:"Continue even if only the other node has some files. They are lost."`
}

// Help is shown by --help.
func (ShrinkCmd) Help() string {
	return `A mesh of two nodes is read-only while one is down. If that one is gone for good, run this
for the node that is still running. It checks that this node has every file, and otherwise
changes nothing. Then the node restarts by itself, alone. For administrators, or with --data
on the node's machine.

Never run it for both nodes: you would have two meshes. To bring the other node back later,
start it once with malla serve --rejoin.

    malla nodes shrink
    sudo malla nodes shrink --data /var/lib/malla`
}

// restartPatience is how long a node may take to rewrite and load a large library.
const restartPatience = 10 * time.Minute

// Run removes the other node, and waits until this one accepts changes.
func (c ShrinkCmd) Run(env *Env, s *session) error {
	how := api.Safely
	if c.Force {
		how = api.Forced
	} else {
		fmt.Fprintln(env.Stderr, "Checking every file on this node.")
	}
	done, err := s.Shrink(env.ctx, how)
	if err != nil {
		return err
	}
	fmt.Fprintln(env.Stderr, "The node is restarting.")
	ctx, cancel := context.WithTimeout(env.ctx, restartPatience)
	defer cancel()
	node := &api.Client{Base: s.Answered(), HTTP: s.HTTP} // the statistics are public, but refuse the token of --data
	for {
		if stats, err := node.WorkerStats(ctx); err == nil && stats.Strength.Nodes == 1 {
			return c.print(env, done,
				"Removed %s. The mesh has one node, and accepts changes again.\nIf you start %[1]s again, do so with --rejoin, and never shrink it too.\n",
				sanitize(done.Removed))
		}
		if !retry.Sleep(ctx, 200*time.Millisecond) {
			return WithCode(exit.Unavailable, fmt.Errorf("the node is not back yet: see its log: %w", ctx.Err()))
		}
	}
}
