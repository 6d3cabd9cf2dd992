package schedule

import (
	"cmp"
	"slices"

	"malla/cluster/state"
)

func (p *planner) needsCard(needs uint64) bool { return needs&p.mesh.Cards != 0 }

// cardOf returns the group of a node's graphics cards for a task, and how many such tasks they encode at once. slots is 0 if the
// task names no card.
func (p *planner) cardOf(c *candidate, needs uint64) (group uint64, slots int) {
	if !p.needsCard(needs) || p.mesh.CardGroup == nil {
		return 0, 0
	}
	return p.mesh.CardGroup(c.Cards, needs)
}

// cardSlotsFor returns how many tasks like k the cards of a node allow at once, or 0 for any number. The proof of a job that replaces
// its input needs no card, and takes longest.
func (p *planner) cardSlotsFor(c *candidate, k *state.Task) int {
	_, slots := p.cardOf(c, k.Needs)
	if slots == 0 {
		return 0
	}
	if job, _ := p.view.Job(k.Job); job.Replaces {
		return 0
	}
	return slots
}

// slotsFor returns how many tasks like k a node runs at once.
func (p *planner) slotsFor(c *candidate, k *state.Task) int {
	return min(c.Slots, cmp.Or(p.cardSlotsFor(c, k), c.Slots))
}

// hasCardSlot reports whether the cards of a node can take a task, if it needs them. Short videos have the same slots once more, so
// that they need not wait for a film to end.
func (p *planner) hasCardSlot(c *candidate, k *state.Task) bool {
	slots := p.cardSlotsFor(c, k)
	return slots == 0 || c.onCards[cardQueue{k.Needs & p.mesh.Cards, k.Queue()}] < slots
}

// waitsForCard reports whether a task needs a card, and no node has a slot on one. The processors may still have.
func (p *planner) waitsForCard(k *state.Task) bool {
	isFree := func(c *candidate) bool { return c.hasEncoders(k.Needs) && p.hasCardSlot(c, k) }
	return p.needsCard(k.Needs) && !slices.ContainsFunc(p.heap.nodes, isFree)
}

// A cardQueue stands for the tasks of a queue that need the same of a card.
type cardQueue struct {
	needs uint64
	queue state.TaskQueue
}

// countOnCard accounts for a task that a node has got.
func (p *planner) countOnCard(c *candidate, k *state.Task) {
	if needs := k.Needs & p.mesh.Cards; needs != 0 {
		if c.onCards == nil {
			c.onCards = map[cardQueue]int{}
		}
		c.onCards[cardQueue{needs, k.Queue()}]++
	}
}

// buildOf returns a number that is the same for the nodes that can share the segments of a task's job.
func (p *planner) buildOf(c *candidate, k *state.Task) uint64 {
	const onCard = 1 << 63 // which no build of software has
	if group, slots := p.cardOf(c, k.Needs); slots > 0 {
		return onCard | group
	}
	if p.mesh.BuildMask == nil {
		return 0
	}
	return c.Builds & p.mesh.BuildMask(k.Needs, k.Class)
}

// isKeptForCard reports whether a node should leave a task in software to others, because its card has work. The task's job allows
// cards, and may be older than those that have them, so it would take all slots.
func (p *planner) isKeptForCard(c *candidate, k *state.Task, job *state.Job) bool {
	if job.Encoder == "" || p.needsCard(k.Needs) || c.Encoders&p.mesh.Cards == 0 {
		return false
	}
	if p.cardWork == nil {
		p.cardWork = []uint64{}
		for _, j := range cardJobs(p.view) {
			if j.left > 0 && p.needsCard(j.task.Needs) {
				p.cardWork = append(p.cardWork, j.task.Needs)
			}
		}
	}
	return slices.ContainsFunc(p.cardWork, c.hasEncoders)
}

// followsAvoid reports whether the nodes that a job avoids matter for a task. They always do for segments.
func (p *planner) followsAvoid(k *state.Task) bool {
	switch k.Kind {
	case state.Segment:
		return true
	case state.Convert, state.Sample:
		job, _ := p.view.Job(k.Job)
		return job.Encoder != "" || (k.Kind == state.Convert && slices.ContainsFunc(k.Tries, lacksFont))
	}
	return false
}
