package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"malla/cluster/state"
)

// MaxVoters is the maximum number of voters. Each additional pair tolerates one more failure, and
// makes every write wait for one more disk.
const MaxVoters = state.MaxVoters

// CheckVoters returns an error if n is not a valid number of voters.
func CheckVoters(n int) error {
	if n < 1 || n > MaxVoters || n%2 == 0 {
		return fmt.Errorf("%d: want 1, 3, 5 or 7; an even number survives no more failures than the odd number below it", n)
	}
	return nil
}

// A candidate holds the facts that decide whether a node should vote.
type candidate struct {
	id       state.NodeID
	zone     string
	votes    bool
	leads    bool
	healthy  bool          // it responds, hears the leader, and its log is nearly current
	since    time.Duration // how long it has been healthy, or unhealthy
	eligible bool          // its disk works and it is not draining

	convertOnly bool // it must not vote, even if no node can take its place
}

// A voterPolicy chooses the voters. It is applied repeatedly and changes as little
// as possible each time.
type voterPolicy struct {
	maxVoters int           // number of voters if there are enough nodes; odd
	stable    time.Duration // how long a node must be healthy before it votes
	lost      time.Duration // how long a voter must be unhealthy before it is replaced
}

// wanted returns the number of voters for a mesh of the given size. From three on it is odd, since
// four voters tolerate no more failures than three.
func (e voterPolicy) wanted(nodes int) int {
	n := min(nodes, e.maxVoters)
	if n > 2 && n%2 == 0 {
		n--
	}
	return n
}

// changes returns the nodes to promote and to demote. If there are both, one replaces the other.
// The number of voters shrinks only if nodes were removed or fewer are wanted, never because of
// failures. Autopilot demotes before it promotes, so a leader that stops in between leaves an even
// number with the same majority.
func (e voterPolicy) changes(nodes []candidate) (promote, demote []state.NodeID) {
	if i := slices.IndexFunc(nodes, func(n candidate) bool { return n.convertOnly && n.votes }); i >= 0 {
		voters, _ := e.split(nodes)
		return nil, demoteIfSafe(voters, nodes[i])
	}
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n candidate) bool { return n.convertOnly })
	voters, ready := e.split(nodes)
	want := e.wanted(len(nodes))
	goal := e.wanted(min(want, len(voters)+len(ready)))
	switch {
	case len(voters) < goal:
		return choose(ready, voters, goal-len(voters)), nil
	case len(voters) > want:
		return nil, surplus(voters)
	case len(ready) == 0:
		return nil, nil
	}
	for i, v := range voters {
		if !v.healthy && v.since >= e.lost {
			return choose(ready, slices.Delete(slices.Clone(voters), i, i+1), 1), []state.NodeID{v.id}
		}
	}
	// In the remaining cases the old voter can stay until the new one is promoted. The next round
	// then demotes it as surplus.
	for i, v := range voters {
		if !v.eligible {
			return choose(ready, slices.Delete(slices.Clone(voters), i, i+1), 1), nil
		}
	}
	return e.spread(voters, ready), nil
}

// split returns the voters and the nodes that could be promoted, longest healthy first. The first
// three voters are promoted without delay, because until then the mesh cannot survive a failure.
func (e voterPolicy) split(nodes []candidate) (voters, ready []candidate) {
	for _, n := range nodes {
		if n.votes {
			voters = append(voters, n)
		}
	}
	patience := e.stable
	if len(voters) < safeVoters {
		patience = 0
	}
	for _, n := range nodes {
		if !n.votes && n.eligible && n.healthy && n.since >= patience {
			ready = append(ready, n)
		}
	}
	slices.SortFunc(ready, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.since, a.since), cmp.Compare(a.id, b.id))
	})
	return voters, ready
}

// spread returns a node to promote if one zone has at least two voters more than a candidate's
// zone.
func (e voterPolicy) spread(voters, ready []candidate) []state.NodeID {
	if slices.ContainsFunc(voters, func(v candidate) bool { return !v.healthy }) {
		return nil // deal with unhealthy voters first
	}
	crowd := votersPerZone(voters)
	for _, r := range ready {
		for _, n := range crowd {
			if n-crowd[r.zone] >= 2 {
				return choose(ready, voters, 1)
			}
		}
	}
	return nil
}

// votersPerZone counts the voters of each zone.
func votersPerZone(voters []candidate) map[string]int {
	n := map[string]int{}
	for _, v := range voters {
		n[v.zone]++
	}
	return n
}

// choose returns n of ready, each from the zone with the fewest voters so far.
func choose(ready, voters []candidate, n int) (ids []state.NodeID) {
	crowd, rest := votersPerZone(voters), slices.Clone(ready)
	for range min(n, len(rest)) {
		best := 0
		for i, r := range rest {
			if crowd[r.zone] < crowd[rest[best].zone] {
				best = i
			}
		}
		crowd[rest[best].zone]++
		ids = append(ids, rest[best].id)
		rest = slices.Delete(rest, best, best+1)
	}
	return ids
}

// surplus returns the best voter to demote, or none if the healthy voters would not be a majority
// of the rest.
func surplus(voters []candidate) []state.NodeID {
	crowd := votersPerZone(voters)
	rank := func(v candidate) int {
		switch {
		case !v.healthy:
			return 0
		case !v.eligible:
			return 1
		case v.leads:
			return 3
		}
		return 2
	}
	out := slices.MinFunc(voters, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(crowd[b.zone], crowd[a.zone]), cmp.Compare(b.id, a.id))
	})
	return demoteIfSafe(voters, out)
}

// demoteIfSafe returns out if the healthy voters are a majority without it.
func demoteIfSafe(voters []candidate, out candidate) []state.NodeID {
	well := 0
	for _, v := range voters {
		if v.healthy && v.id != out.id {
			well++
		}
	}
	if well < quorum(len(voters)-1) {
		return nil
	}
	return []state.NodeID{out.id}
}

func quorum(voters int) int { return voters/2 + 1 }

// mayVote reports whether a node with this load may be a voter. A node whose log disk is failing or
// almost full cannot acknowledge entries.
func mayVote(l Load) bool { return !l.Broken && !l.GivenUp && !l.LogLow && !l.LogHalted }

// FaultTolerance describes the fault tolerance of a mesh.
type FaultTolerance struct {
	Voters   int // number of voters
	Alive    int // voters that respond and can write their log
	Survives int // how many more of those may fail without losing the quorum; negative if it is lost
	Nodes    int // members that are not convert-only, including dead ones
}

// String describes s for users, with advice if the fault tolerance is low.
func (s FaultTolerance) String() string {
	switch {
	case s.Voters == 0:
		return "this node is not in a mesh yet"
	case s.Survives < 0:
		return fmt.Sprintf("only %d of %d voting nodes answer: nothing can be changed until %d do", s.Alive, s.Voters, quorum(s.Voters))
	case s.Nodes == 1:
		return "this mesh is one node and cannot survive its loss: its data is stored nowhere else; add two more nodes so that any one can fail"
	case s.Nodes == 2:
		return "this mesh cannot survive the loss of a node: while one of the two is offline, nothing can be changed; add a third node so that any one can fail"
	case s.Survives == 0:
		return "this mesh cannot survive the loss of a node: no other voting node may fail until one comes back or another takes over its vote"
	case s.Survives == 1:
		return "this mesh survives the loss of 1 node"
	}
	return fmt.Sprintf("this mesh survives the loss of %d nodes", s.Survives)
}

// Strength returns the current fault tolerance, as seen by this node.
func (s *localNode) Strength() FaultTolerance {
	var now FaultTolerance
	for id, role := range s.countedRoles() {
		now.Nodes++
		if role != Voter {
			continue
		}
		now.Voters++
		if s.canAck(id) {
			now.Alive++
		}
	}
	now.Survives = now.Alive - quorum(now.Voters)
	return now
}

// logFaultTolerance logs the fault tolerance whenever it changes.
func (c *voterManager) logFaultTolerance(ctx context.Context) {
	var told FaultTolerance
	for {
		changed := c.Changed()
		// A node that has just started does not see the whole mesh yet.
		if s := c.Strength(); s != told && (told != FaultTolerance{} || c.Ready() == nil) {
			level := c.log.Info
			if s.Survives < 1 {
				level = c.log.Warn
			}
			level(s.String(), "voters", s.Voters, "alive", s.Alive, "nodes", s.Nodes)
			told = s
		}
		select {
		case <-changed:
		case <-time.After(c.cfg.Timing.Meet):
		case <-ctx.Done():
			return
		}
	}
}
