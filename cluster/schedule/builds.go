package schedule

import (
	"cmp"
	"maps"
	"slices"

	"malla/cluster/state"
)

// A segmentGroup stands for the segments of a job that may go to the same nodes.
type segmentGroup struct {
	job     state.JobID
	members bool // no helper may encode them
}

// barredFrom returns the nodes that must not encode a segment: those that its job avoids, and those with
// another build of the encoder. If any node could take the segment, one still can.
func (p *planner) barredFrom(k *state.Task, l loan) map[state.NodeID]bool {
	if k.Kind != state.Segment {
		return nil
	}
	group := segmentGroup{k.Job, l.refused}
	barred, known := p.barred[group]
	if known {
		return barred
	}
	job, _ := p.view.Job(k.Job)
	able := slices.DeleteFunc(slices.Clone(p.nodes), func(c *candidate) bool {
		return c.Slots <= 0 || c.Helper && l.refused || !c.hasEncoders(k.Needs) || c.totalMemory() < p.memoryOf(k) && p.memoryOf(k) <= p.largest
	})
	allowed := preferring(able, func(c *candidate) bool { return !c.excluded })
	allowed = preferring(allowed, func(c *candidate) bool { return !slices.Contains(job.Avoid, c.ID) })
	if p.buildMask != nil {
		allowed = p.withOneBuild(allowed, k.Job, p.buildMask(k.Needs, k.Class), l)
	}
	if len(allowed) < len(able) {
		barred = map[state.NodeID]bool{}
		for _, c := range able {
			barred[c.ID] = !slices.Contains(allowed, c)
		}
	}
	p.barred[group] = barred
	return barred
}

// preferring returns the nodes that are good, or all if none is.
func preferring(nodes []*candidate, good func(*candidate) bool) []*candidate {
	if !slices.ContainsFunc(nodes, good) {
		return nodes
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(c *candidate) bool { return !good(c) })
}

// withOneBuild returns the nodes with the build that has finished most of a job, unless it keeps failing a segment.
// Before any has, it prefers the build that has begun, then the one with the most free slots.
func (p *planner) withOneBuild(nodes []*candidate, job state.JobID, mask uint64, l loan) []*candidate {
	slots := map[uint64]int{}
	for _, c := range nodes {
		slots[c.Builds&mask] += l.usableSlots(c)
	}
	if len(slots) < 2 {
		return nodes
	}
	finished, failed, begun := map[uint64]float64{}, map[uint64]int{}, map[uint64]int{}
	for k := range p.view.TasksOf(job) {
		if k.Kind != state.Segment {
			continue
		}
		if c := p.byID[k.Node]; c != nil && k.State == state.Finished {
			finished[c.Builds&mask] += cost(k)
		} else if c != nil {
			begun[c.Builds&mask]++
		}
		for _, a := range k.Tries {
			if c := p.byID[a.Node]; c != nil && k.Defeated(a.Node) {
				failed[c.Builds&mask] = 1
			}
		}
	}
	best := slices.MaxFunc(slices.Collect(maps.Keys(slots)), func(a, b uint64) int {
		return cmp.Or(failed[b]-failed[a], cmp.Compare(finished[a], finished[b]), begun[a]-begun[b], slots[a]-slots[b], cmp.Compare(a, b))
	})
	return preferring(nodes, func(c *candidate) bool { return c.Builds&mask == best })
}
