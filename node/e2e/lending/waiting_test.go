package lending_test

import (
	"testing"

	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// The node of malla transcode --invite ends like this.
func TestLendingBlamesNoFirewallAfterItsHostHasEnded(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		laptop := lend(t, m, m.Node(0).Admin())
		m.Node(0).Kill()
		tried := func() int { return len(laptop.Logged("waiting for the mesh", "http://")) }
		poll.UntilTrue(t, "it has tried to connect again", func() bool { return tried() > 0 })

		laptop.Stop()
		before := tried()
		laptop.Change(func(cfg *node.Config) { cfg.Join = nil })
		laptop.RestartOffline()
		poll.UntilTrue(t, "it has tried after a restart", func() bool { return tried() > before })
		if said := laptop.Logged("firewall"); len(said) > 0 || len(laptop.Logged("helps again")) == 0 {
			t.Errorf("got %q, want only that it helps again later", said)
		}
	})
}
