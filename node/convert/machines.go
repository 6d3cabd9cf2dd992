package convert

import (
	"cmp"
	"slices"

	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// A Machine is a node that takes tasks, or will once it is on duty.
type Machine struct {
	schedule.Node
	OffDuty bool // it is paused, or outside its hours
}

// A crew is the machines that would work on a conversion.
type crew struct {
	nodes   []schedule.Node // that have its encoders; those off duty only if there are no others
	working int             // of them, that would share it now
	offDuty int
	ownPace float64 // of this node; 1 if unknown

	speed float64 // how many seconds of work they would do in each second, counted at a pace of 1
}

// crewFor returns the machines for a conversion. If they are unknown, that is one slot.
func (p *Planner) crewFor(d *draft) crew {
	c := crew{ownPace: 1, speed: 1}
	if p.cfg.Machines == nil {
		c.working = 1
		return c
	}
	var resting []schedule.Node
	for _, m := range p.cfg.Machines() {
		if m.ID == p.cfg.Node {
			c.ownPace = cmp.Or(m.Pace, 1)
		}
		if d.plan.Video.Card != "" && !d.replaces {
			_, onCard := ffmpeg.CardGroups(m.Cards).For(d.needs)
			m.Slots, m.Pace = min(m.Slots, onCard), 0
		}
		switch lacksEncoder := m.Encoders != 0 && d.needs&^m.Encoders != 0; {
		case lacksEncoder || m.Slots == 0:
		case m.OffDuty:
			resting = append(resting, m.Node)
		default:
			c.nodes = append(c.nodes, m.Node)
		}
	}

	c.offDuty = len(resting)
	if len(c.nodes) > 0 {
		c.speed, c.working = d.speedOn(c.nodes)
	} else if len(resting) > 0 {
		c.nodes = resting
		c.speed, _ = d.speedOn(resting)
	}
	return c
}

// slots returns the speed in slots of the crew's mean pace, which is that of samples that all of them encode.
func (c crew) slots() int {
	slots, paces := 0.0, 0.0
	for _, n := range c.nodes {
		slots, paces = slots+float64(n.Slots), paces+float64(n.Slots)*cmp.Or(n.Pace, 1)
	}
	return max(1, int(c.speed*paces/max(1, slots)+0.5))
}

// speedOn returns [crew].speed for idle nodes, and how many of them would work.
func (d *draft) speedOn(nodes []schedule.Node) (speed float64, machines int) {
	slotSpeed := func(n schedule.Node) float64 { return 1 / cmp.Or(n.Pace, 1) }
	switch {
	case !d.plan.EncodesVideo(): // it takes one thread
		return slotSpeed(slices.MaxFunc(nodes, func(a, b schedule.Node) int { return cmp.Compare(slotSpeed(a), slotSpeed(b)) })), 1
	case d.whole != "":
		for _, n := range nodes {
			speed = max(speed, float64(n.Slots)*slotSpeed(n))
		}
		return speed, 1
	}
	for _, n := range nodes {
		speed += float64(n.Slots) * slotSpeed(n)
	}
	if segments := d.count(state.Segment); segments > 0 && segments < len(nodes) {
		return speed * float64(segments) / float64(len(nodes)), segments
	}
	return speed, len(nodes)
}

// delay returns by how many seconds other work would delay a conversion that takes that long on idle machines.
func (p *Planner) delay(d *draft, c crew, ask state.Conversion, seconds float64) float64 {
	main := slices.MaxFunc(d.tasks, func(a, b state.NewTask) int { return cmp.Compare(a.Cost, b.Cost) })
	task := state.Task{Kind: main.Kind, Cost: main.Cost, Video: d.plan.EncodesVideo()}
	job := schedule.Newcomer{Owner: ask.For, Priority: ask.Priority, Queue: task.Queue(), Work: seconds * c.speed}
	return schedule.Delay(p.cfg.State.View(), c.nodes, job, p.cfg.Now())
}
