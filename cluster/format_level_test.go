package cluster

import (
	"cmp"
	"errors"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// TestLevelOfANewMeshIsAgreedAtOnce: whoever made it may go on with any command.
func TestLevelOfANewMeshIsAgreedAtOnce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Join = time.Hour
		n := m.add("n0")
		m.start(n)
		poll.Until(t, "the mesh uses what its node can", func() error {
			if n.c.cfg.State.View().Level() < state.Level {
				return errors.New("it does not")
			}
			return nil
		})
	})
}

// TestLevelIsAgreedBeforeANewMeshIsUsed: what people bring in its first moments keeps all that
// came with it.
func TestLevelIsAgreedBeforeANewMeshIsUsed(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.add("n0")
		m.start(n)
		poll.Until(t, "it can be used", func() error { return cmp.Or(n.c.Begun(), n.c.LevelCommitted()) })
		if level := n.c.cfg.State.View().Level(); level != state.Level {
			t.Errorf("its first user finds level %d, want %v", level, state.Level)
		}
	})
}

// TestLevelIsHeldByTheFlag: for meshes whose level has no setting for that yet. A new
// mesh has nothing to go back to.
func TestLevelIsHeldByTheFlag(t *testing.T) {
	t.Parallel()
	st := state.New()
	apply := func(cmd state.Command) {
		t.Helper()
		entry, err := state.Encode("", cmd)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := st.Apply(st.Index()+1, entry); err != nil {
			t.Fatal(err)
		}
	}
	held, free := &localNode{cfg: Config{Hold: true}}, &localNode{}
	apply(state.RegisterNode{ID: "n0", Name: "n0", Level: state.Level})
	if level := held.targetLevel(st.View()); level != state.Level {
		t.Errorf("a new mesh stays at level %d, want %v", level, state.Level)
	}
	apply(state.AddFirstAdmin{AddUser: user("root")})
	if level := held.targetLevel(st.View()); level != 1 {
		t.Errorf("the mesh goes on to level %d, want 1", level)
	}
	if level := free.targetLevel(st.View()); level != state.Level {
		t.Errorf("without the flag it stays at level %d, want %v", level, state.Level)
	}
}

// TestNodeURLFollowsTheLevelAtOnce: the first clients of a new mesh must not learn addresses that they cannot reach.
func TestNodeURLFollowsTheLevelAtOnce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		m.timing.Raft = time.Second
		n := m.add("n0")
		n.change = func(c *Config) { c.URL = "http://nas:8001" }
		m.start(n)
		poll.Until(t, "it can be used", func() error { return cmp.Or(n.c.Begun(), n.c.LevelCommitted()) })
		usable := time.Now()
		poll.Until(t, "its record has the URL", func() error {
			if record, _ := n.c.cfg.State.View().Node(n.id()); record.URL == "" {
				return errors.New("it has none")
			}
			return nil
		})
		if took := time.Since(usable); took > m.timing.Raft {
			t.Errorf("got the URL after %v, want it within %v", took, m.timing.Raft)
		}
	})
}
