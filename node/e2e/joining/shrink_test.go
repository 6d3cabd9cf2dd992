package joining_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func refusesToShrink(t *testing.T, c *api.Client, how api.Forgetting, words string) {
	t.Helper()
	if _, err := c.Shrink(t.Context(), how); err == nil || !strings.Contains(err.Error(), words) {
		t.Fatalf("got %v, want %q", err, words)
	}
}

// advises waits until the findings name a command, and checks that they name none that cannot work.
func advises(t *testing.T, c *api.Client, command string) {
	t.Helper()
	nodetest.Eventually(t, "the status names "+command, func() error {
		stats, err := c.WorkerStats(t.Context())
		if text := fmt.Sprint(stats.Findings); !strings.Contains(text, command) || strings.Contains(text, "nodes forget") {
			return fmt.Errorf("%s, %v", text, err)
		}
		return nil
	})
}

func TestShrinkAfterTryingASecondNode(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		root := one.admin()
		put(t, root, 1)
		refusesToShrink(t, root, api.Forced, "only one node")
		two := m.serve("two", join(one.invite().Code))
		put(t, root.At(two.URL()), 2)
		refusesToShrink(t, root, api.Forced, "is running")
		check(t, two.Close())
		advises(t, root, "malla nodes shrink")

		if done, err := root.Shrink(t.Context(), api.Safely); err != nil || done.Removed != two.Name() {
			t.Fatalf("%+v, %v", done, err)
		}
		one.ready()
		put(t, root, 3)
		if n := audited(t, root, state.NodeRemoved); n != 1 {
			t.Errorf("the audit log has %d removals, want 1", n)
		}
		get(t, root, 1)
		get(t, root, 2)

		two = m.serve("two", func(c *node.Config) { c.Rejoin = true })
		root = root.At(two.URL())
		get(t, root, 3)
		one.Kill()
		_, err := root.Shrink(t.Context(), api.Forced)
		check(t, err)
		two.ready() // it still has the flag
		put(t, root, 4)
	})
}

func TestShrinkRefusesToLoseFiles(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		root := one.admin()
		two := m.serve("two", join(one.invite().Code))
		put(t, root, 1)
		one.Kill()
		two.Kill()
		chunk := fmt.Sprintf("%x", sha256.Sum256(song(1)))
		file := m.path("one", "blobs", "chunks", chunk[:2], chunk[2:])
		check(t, os.Remove(file))
		check(t, os.WriteFile(file, song(2), 0o600)) // the size is right

		one = m.start("one") // it has not applied its log
		refusesToShrink(t, one.shell(), api.Safely, "only "+two.Name()+" has some files")
		check(t, os.RemoveAll(file))
		refusesToShrink(t, one.shell(), api.Safely, "only "+two.Name()+" has some files")
		refusesToShrink(t, root, api.Forced, "malla nodes shrink --data")
		_, err := one.shell().Shrink(t.Context(), api.Forced)
		check(t, err)
		one.ready()
		m.serve("two", func(c *node.Config) { c.Rejoin = true })
		get(t, root, 1)
	})
}

func TestShrinkIsOnlyForTwoNodes(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		two, three := m.serve("two", join(one.invite().Code)), m.serve("three", join(one.invite().Code))
		two.Kill()
		three.Kill()
		advises(t, one.client(), "start them again, or check the network")
		refusesToShrink(t, one.shell(), api.Forced, "exactly two nodes")
	})
}

func TestShrinkIsRefusedOnceTheOtherNodeHasDoneIt(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		two := m.serve("two", join(one.invite().Code))
		simnet.Of(t).Cut("one", "two")
		simnet.Of(t).Cut("two", "one")
		_, err := one.shell().Shrink(t.Context(), api.Safely)
		check(t, err)
		one.ready()
		simnet.Of(t).Heal()
		nodetest.Eventually(t, "the two meet", func() error {
			if len(m.log.Lines("was recovered at")) == 0 {
				return errors.New("not yet")
			}
			return nil
		})
		check(t, one.Close())
		refusesToShrink(t, two.shell(), api.Safely, "--rejoin")
	})
}
