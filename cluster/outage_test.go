package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// infos returns the lines of the node's log that have the words, without those for debugging.
func (n *node) infos(words string) []string {
	return slices.DeleteFunc(n.log.Lines(words), func(line string) bool { return strings.Contains(line, "level=DEBUG") })
}

// TestOutageOfANodeIsReportedOnce, and once that it is back, however often the leader
// tries to reach it.
func TestOutageOfANodeIsReportedOnce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		leader := m.add("leader")
		leader.change = func(c *Config) { c.Voters = 1 } // else another one may lead before the end
		m.start(leader)
		leader.ready()
		dead := m.add("dead")
		dead.join(leader)
		m.start(dead)
		third := m.add("third")
		third.join(leader)
		m.start(third)
		m.agree(m.nodes...)
		before := len(leader.infos("silent=dead"))
		tells := func(more int) {
			poll.Until(t, fmt.Sprint("it logs ", more, " lines of it"), func() error {
				if lines := leader.infos("silent=dead"); len(lines) < before+more {
					return fmt.Errorf("it logs %s", lines)
				}
				return nil
			})
		}
		dead.kill()
		tells(1)
		never(t, 4*fast.Raft, "it is told again", func() bool { return len(leader.infos("silent=dead")) > before+1 })
		m.start(dead)
		tells(2)
		if last, want := leader.infos("silent=dead")[before+1], "answers again"; !strings.Contains(last, want) {
			t.Errorf("when it is back it logs %s, want %q in it", last, want)
		}
		if lines := leader.infos("raft: failed to heartbeat"); len(lines) > 0 {
			t.Errorf("raft's own lines are there, too: %s, want none", lines)
		}
	})
}
