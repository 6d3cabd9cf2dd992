package schedule

import (
	"slices"
	"time"

	"malla/cluster/state"
)

// An Obstacle keeps a node from getting a task.
type Obstacle int

// The obstacles.
const (
	NoObstacle Obstacle = iota
	LacksEncoder
	NotLent
	LacksDisk
	LacksMemory
	HasFailed
	LacksFont
	OtherBuild
	OtherCard
	SlowLine
	SlowProcessor
	OnePiece
)

// justWorked is how long after its last task a node's speed needs no explanation. Every film ends with a few tasks for the fastest.
const justWorked = 30 * time.Second

// Idle returns why nodes have no task. It leaves out those for which there is no work, or that are about to get some.
func Idle(v *state.View, m Mesh, now time.Time) map[state.NodeID]Obstacle {
	p, all := newPlanner(v, m, now, state.Idle), map[state.NodeID]Obstacle{}
	var able []state.NodeID
	for _, a := range Plan(v, m, now) {
		able = append(able, a.Node)
	}
	for _, k := range p.typicalTasks() {
		p.buildHeap(k.Queue())
		r, n := p.rule(k)
		offers := p.bestOffers(k, r, n)
		for _, c := range p.nodes {
			if !c.isIdle() {
				continue
			}
			obstacle := p.obstacle(c, k, r, n, offers)
			if obstacle == NoObstacle && k.State == state.Waiting {
				able = append(able, c.ID)
			}
			if _, explained := all[c.ID]; !explained && obstacle != NoObstacle {
				all[c.ID] = obstacle
			}
		}
	}
	for id, obstacle := range all {
		if record, _ := v.Worker(id); slices.Contains(able, id) || obstacle >= SlowLine && now.Sub(record.SucceededAt) < justWorked {
			delete(all, id)
		}
	}
	return all
}

func (c *candidate) isIdle() bool { return c.Slots > 0 && c.tasks == [len(state.TaskQueues)]int{} }

// typicalTasks returns one task that encodes for each of a few jobs: those that wait, then those that run.
func (p *planner) typicalTasks() (all []*state.Task) {
	const most = 8
	add := func(k *state.Task) {
		encodes := k.Kind == state.Segment || k.Kind == state.Convert || k.Kind == state.FirstPass
		if encodes && len(all) < most && p.hasSettled(k) && !slices.ContainsFunc(all, func(other *state.Task) bool { return other.Job == k.Job }) {
			all = append(all, k)
		}
	}
	for _, lane := range slices.Backward(state.TaskQueues[:]) {
		for priority := state.High; priority >= state.Idle; priority-- {
			for k := range p.view.FirstWaiting(priority, lane) {
				add(k)
			}
		}
	}
	for k := range p.view.TasksAssigned() {
		if k.Queue() != state.QuickQueue {
			add(k)
		}
	}
	return all
}

// hasSettled reports whether the job of a task is old enough for the nodes to have been compared, and to have got their first tasks.
func (p *planner) hasSettled(k *state.Task) bool {
	const settling = 3 * time.Second
	job, _ := p.view.Job(k.Job)
	return p.now.Sub(job.CreatedAt) >= settling
}

// obstacle returns the first reason for which an idle node does not get a task.
func (p *planner) obstacle(c *candidate, k *state.Task, r rule, n need, offers bestOffers) Obstacle {
	const clearly, longPiece = 1.5, 10 * time.Second
	job, _ := p.view.Job(k.Job)
	own := p.offerOf(c, k, r.loan)
	slower := offers.fastest.node != nil && own.takes > clearly*offers.fastest.takes
	switch {
	case !c.hasEncoders(k.Needs) && c.hasEncoders(k.Needs&^p.mesh.Cards):
		return OtherCard
	case !c.hasEncoders(k.Needs):
		return LacksEncoder
	case c.Helper && n.member:
		return NotLent
	case !c.hasDisk(r.loan):
		return LacksDisk
	case c.Memory >= saturated || n.memory > c.totalMemory() && n.memory <= p.largest:
		return LacksMemory
	case c.excluded && !r.allowExcluded:
		return HasFailed
	case r.barred[c.ID] && slices.Contains(job.Avoid, c.ID):
		return p.whyAvoided(c, k.Job)
	case r.barred[c.ID] && p.isKeptForCard(c, k, &job):
		return NoObstacle
	case r.barred[c.ID] && p.needsCard(k.Needs):
		return OtherCard
	case r.barred[c.ID] && slices.ContainsFunc(p.members, func(m *candidate) bool { return m.Slots > 0 && m.Builds == 0 }): // it is still testing them
		return NoObstacle
	case r.barred[c.ID] && p.mayDuplicate(k.Queue()) && p.segmentToCompare(c) != nil:
		return NoObstacle
	case r.barred[c.ID]:
		return OtherBuild
	case slower && own.transfer > own.takes/2 && c.Helper:
		return SlowLine
	case slower && c.slowness > clearly:
		return SlowProcessor
	case k.Kind == state.Convert && k.State == state.Assigned && k.Video && p.now.Sub(k.AssignedAt) > longPiece:
		return OnePiece
	}
	return NoObstacle
}

// whyAvoided returns why a job avoids a node.
func (p *planner) whyAvoided(c *candidate, job state.JobID) Obstacle {
	for k := range p.view.TasksOf(job) {
		for _, a := range k.Tries {
			switch {
			case a.Node != c.ID:
			case lacksFont(a):
				return LacksFont
			case a.WrongPictures, a.Reason == state.ReasonCardFailed:
				return HasFailed
			}
		}
	}
	return OtherBuild
}
