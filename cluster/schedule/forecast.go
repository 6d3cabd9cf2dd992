package schedule

import (
	"cmp"
	"slices"

	"malla/cluster/state"
)

// One rule sizes the work of each node: it gets no task that a clearly faster node would finish sooner, even after that
// node's other work. So a slow node takes tasks from further back in the queue, where those of a film are shorter, and none at the end.

// alike is the factor up to which two nodes count as equally fast.
const alike = 1.2

// setPaces gives each node its pace. One that has not been measured counts as the fastest, so that it gets work that measures it.
func (p *planner) setPaces() {
	for _, c := range p.nodes {
		if c.Pace = cmp.Or(p.timing.pace(c.ID), c.Pace); c.Pace > 0 {
			c.measured, p.fastest = true, min(cmp.Or(p.fastest, c.Pace), c.Pace)
		}
	}
	p.fastest = cmp.Or(p.fastest, 1)
	for _, c := range p.nodes {
		c.Pace = cmp.Or(c.Pace, p.fastest)
		c.slowness = c.Pace / p.fastest
		p.uneven = p.uneven || c.slowness > alike || c.Helper
	}
}

// share returns the part of its usual time that a task takes if the node gets so many more. A whole video uses the threads of idle slots.
func (c *candidate) share(k *state.Task, more int) float64 {
	const mostThreads = 4.0 // that an encoder is sure to use
	if k.Kind != state.Convert || !k.Video {
		return 1
	}
	videos := max(1, c.tasks[state.LongQueue]+c.tasks[state.ClipQueue]+more)
	return min(max(float64(videos)/float64(max(1, c.Slots)), 1/mostThreads), 1)
}

// slotSeconds returns how long a slot of a node needs to compute a task.
func (p *planner) slotSeconds(c *candidate, k *state.Task) float64 {
	scale, known := p.timing.scale(k)
	switch {
	case k.Needs&p.mesh.Cards != 0:
		return cost(k)
	case !known:
		return cost(k) * c.slowness
	}
	return cost(k) * scale * c.Pace
}

// An offer says when a node would do a task, in seconds.
type offer struct {
	node     *candidate
	transfer float64 // of the input
	takes    float64 // once it has a slot, with the transfer
	ends     float64 // from now
}

// beats reports whether the node of o is clearly faster at the task, and would finish it sooner.
func (o offer) beats(other offer) bool {
	return o.node != nil && o.ends < other.ends && alike*o.takes < other.takes
}

// offerOf returns the offer of a node for a task in the queue that is being filled.
func (p *planner) offerOf(c *candidate, k *state.Task, l loan) offer {
	o := offer{node: c, transfer: p.transferSeconds(c, k, l)}
	free := p.slotsFree(c)[0]
	const delaysOthers = 2 // the tasks of a helper share its line
	o.takes = delaysOthers*max(0, c.lineBusy-free) + o.transfer + p.slotSeconds(c, k)*c.share(k, 1)
	o.ends = free + o.takes
	return o
}

// bestOffers are those of the node that would finish a task first, and of the one that needs the least time for it.
type bestOffers struct{ first, fastest offer }

func (b bestOffers) beat(o offer) bool { return b.first.beats(o) || b.fastest.beats(o) }

// bestOffers compares all nodes that will serve a task. It has none if all nodes are alike.
func (p *planner) bestOffers(k *state.Task, r rule, n need) (b bestOffers) {
	if !p.uneven {
		return b
	}
	for _, c := range p.nodes {
		if !p.willServe(c, r, n) || r.near != nil && !r.near[c.ID] || !c.hasDisk(r.loan) {
			continue
		}
		if !c.hasMemory(n.memory) && !p.mayOvercommit(c, n) && !p.closeFreeSlots(c) {
			continue
		}
		o := p.offerOf(c, k, r.loan)
		if b.first.node == nil || o.ends < b.first.ends {
			b.first = o
		}
		if b.fastest.node == nil || o.takes < b.fastest.takes {
			b.fastest = o
		}
	}
	return b
}

// slotsFree returns in how many seconds each slot of a node is free in the queue that is being filled, in order.
func (p *planner) slotsFree(c *candidate) []float64 {
	if c.free != nil {
		return c.free
	}
	c.free, c.lineBusy = make([]float64, max(1, c.Slots)), 0
	fetched := 0.0
	for _, k := range c.running[p.lane] {
		c.book(p.forecastOf(c, k).left)
		if p.timing.attempts[idOf(k)].progress.Fraction == 0 && c.Helper {
			c.lineBusy, fetched = c.lineBusy+p.ownTransfer(c, k), max(fetched, p.now.Sub(k.AssignedAt).Seconds())
		}
	}
	c.lineBusy = max(0, c.lineBusy-fetched)
	return c.free
}

// closeFreeSlots takes the slots out of the forecast that a node cannot use now. It reports whether any will become free.
func (p *planner) closeFreeSlots(c *candidate) bool {
	busy := slices.IndexFunc(p.slotsFree(c), func(seconds float64) bool { return seconds > 0 })
	if busy > 0 {
		c.free = c.free[busy:]
	}
	return busy >= 0
}

// book adds work to the slot that is free first.
func (c *candidate) book(seconds float64) {
	end := c.free[0] + seconds
	at, _ := slices.BinarySearch(c.free[1:], end)
	copy(c.free, c.free[1:at+1])
	c.free[at] = end
}

// accept enters an offer into the forecast.
func (o offer) accept() {
	o.node.book(o.takes)
	if o.node.Helper {
		o.node.lineBusy += o.transfer
	}
}

// A forecast is that of a running attempt.
type forecast struct {
	left   float64 // seconds
	excess float64 // how many times as long as expected it takes, by its progress; 0 if that is not known
	done   float64 // passes, with the fraction of the current one
	silent bool    // it has not moved at the last poll

	overdue bool // it runs on a helper, and has taken so long that its progress is no longer believed
}

// forecastOf returns that of an attempt on a node. The tasks of other queues slow it down until they end.
func (p *planner) forecastOf(c *candidate, k *state.Task) forecast {
	f, beside := p.forecastAlone(c, k), 0.0
	if over := p.secondsOverdue(c, k); over > 0 {
		f.left, f.overdue = max(f.left, over), true
	}
	if c.crowding() == 1 || f.excess == 0 {
		return f
	}
	for lane, running := range c.running {
		for _, other := range running {
			if state.TaskQueue(lane) != k.Queue() {
				beside = max(beside, p.forecastAlone(c, other).left)
			}
		}
	}
	f.left += (c.crowding() - 1) * min(f.left, beside)
	return f
}

// secondsOverdue returns by how much the attempt of a helper has exceeded several times what was expected at its start.
func (p *planner) secondsOverdue(c *candidate, k *state.Task) float64 {
	const patience = 3
	if !c.Helper {
		return 0
	}
	promised := cmp.Or(p.timing.attempts[idOf(k)].promised, p.slotSeconds(c, k)) + p.ownTransfer(c, k)*float64(c.tasks[k.Queue()])
	return p.now.Sub(k.AssignedAt).Seconds() - patience*promised - leastOverdue
}

func (p *planner) forecastAlone(c *candidate, k *state.Task) forecast {
	a, watched := p.timing.attempts[idOf(k)]
	if !watched {
		a.began, a.moved = k.AssignedAt, p.now
	}
	elapsed, silent := max(0, p.now.Sub(a.began).Seconds()), a.seen.Sub(a.moved).Seconds()
	f := forecast{excess: a.rate() / p.slotSeconds(c, k), done: float64(a.restarts) + a.last.fraction, silent: silent > 0}
	if f.excess > 0 || f.done >= 1 {
		stuck := a.seen.Sub(a.rose).Seconds()
		f.left = max(a.rate()*(1-a.last.fraction)*c.share(k, 0)-p.now.Sub(a.rose).Seconds(), stuck, minCost)
		return f
	}
	expected := p.slotSeconds(c, k)*c.share(k, 0) + p.ownTransfer(c, k)*float64(max(1, c.tasks[k.Queue()]))
	switch {
	case elapsed <= expected || a.progress.Waiting:
		f.left = max(expected-elapsed, minCost)
	case !c.measured: // it may be many times slower
		f.left = 2 * elapsed
	default:
		f.left = max(elapsed-expected, minCost)
	}
	return f
}

// throughput returns for how many slots of the fastest node a node stands at tasks like this one. A slow line keeps only some of its slots busy.
func (p *planner) throughput(c *candidate, k *state.Task, l loan) float64 {
	transfer := 0.0
	if c.Helper && c.Line > 0 {
		transfer = l.bytes / c.Line
	}
	return p.fastestSeconds(k) / max((p.slotSeconds(c, k)+transfer)/float64(p.slotsFor(c, k)), transfer)
}

// secondsTaken returns the sum of the seconds for which the running tasks of a queue take a node's slots.
func (p *planner) secondsTaken(c *candidate, lane state.TaskQueue) (sum float64) {
	for _, k := range c.running[lane] {
		sum += p.forecastOf(c, k).left
	}
	return sum
}

// fastestSeconds returns how long a slot of the fastest node needs to compute a task.
func (p *planner) fastestSeconds(k *state.Task) float64 {
	return p.slotSeconds(&candidate{Node: Node{Pace: p.fastest}, slowness: 1}, k)
}

// backlog returns the sum of that for the tasks that still wait in a queue. It looks at a limited number of them.
func (p *planner) backlog(lane state.TaskQueue) float64 {
	if p.waiting == nil {
		p.waiting = map[state.TaskQueue]float64{}
		seen := 0
		for k := range p.view.TasksWaiting() {
			if k.Priority >= p.lowest {
				p.waiting[k.Queue()] += p.fastestSeconds(k)
			}
			if seen++; seen == 4*MaxAssignments {
				break
			}
		}
	}
	return max(0, p.waiting[lane]-p.placed[lane])
}
