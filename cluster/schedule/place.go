package schedule

import (
	"cmp"
	"container/heap"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
)

// retryElsewhereFor is how long a failed task waits for a different node before it is retried on
// one where it failed.
const retryElsewhereFor = 30 * time.Second

// retryPartElsewhereFor is that time for a part of a film. Healthy nodes may be busy with long segments, while a
// broken one is always free and would use up the attempts.
const retryPartElsewhereFor = 15 * time.Minute

// maxExamined limits how many nodes are examined once a suitable one has been found.
const maxExamined = 64

// A need is what a task requires of a node. Nodes only fill up during planning, so a need that fits
// nowhere will not fit later in the same plan.
type need struct {
	encoders uint64
	memory   float64 // bytes
	member   bool    // no helper will do
}

type planner struct {
	view  *state.View
	now   time.Time
	mesh  Mesh
	nodes []*candidate
	byID  map[state.NodeID]*candidate
	busy  [len(state.TaskQueues)]map[state.UserID]float64 // per queue: user -> weight of the tasks in progress
	plan  []state.Assignment

	lowest state.Priority

	lane        state.TaskQueue // being filled
	heap        nodeHeap        // nodes that accept tasks of that queue
	unplaceable map[need]bool

	memory  map[string]float64 // class -> bytes
	largest float64            // memory of the largest node, in bytes
	capable map[uint64]int     // needs -> number of capable nodes that are not excluded
	shares  map[state.JobID][]Share

	timing  *Timing
	fastest float64 // the smallest pace
	uneven  bool    // some node is slower than others, or may have a slow line

	chosen       map[state.JobID]choice // nil until [planner.chooseBuildsInOrder]
	waitingFilms []*state.Task          // a segment of each, in that order
	barred       map[segmentGroup]map[state.NodeID]bool
	cardWork     []uint64 // the needs of the jobs on cards; nil until it is needed

	members []*candidate                   // the nodes that are no helpers
	films   map[state.JobID]*film          // see [planner.filmOf]
	waiting map[state.TaskQueue]float64    // see [planner.backlog]; nil until it is needed
	placed  [len(state.TaskQueues)]float64 // how much of that this plan has assigned
}

// newPlanner takes the tasks in progress from the replicated state, because the nodes' own reports
// are older than the last plan. It ignores all tasks below the priority lowest.
func newPlanner(v *state.View, m Mesh, now time.Time, lowest state.Priority) *planner {
	p := &planner{
		view: v, now: now, lowest: lowest, mesh: m, timing: cmp.Or(m.Timing, &Timing{}), byID: make(map[state.NodeID]*candidate, len(m.Nodes)),
		memory: map[string]float64{}, capable: map[uint64]int{}, shares: map[state.JobID][]Share{},
		barred: map[segmentGroup]map[state.NodeID]bool{}, films: map[state.JobID]*film{},
	}
	for _, n := range m.Nodes {
		c := &candidate{Node: n, heapIndex: -1}
		c.freeMemory = c.totalMemory() * (1 - n.Memory)
		p.nodes = append(p.nodes, c)
		p.byID[n.ID] = c
		if record, known := v.Worker(n.ID); known {
			c.excluded = isExcluded(record, now)
		}
		if !n.Helper {
			p.members = append(p.members, c)
		}
	}
	for _, c := range preferring(p.nodes, func(c *candidate) bool { return !c.Helper }) {
		p.largest = max(p.largest, c.totalMemory())
	}
	for lane := range p.busy {
		p.busy[lane] = map[state.UserID]float64{}
	}
	p.setPaces()
	for k := range v.TasksAssigned() {
		if k.Priority < lowest || followsUpload(v, k) {
			continue
		}
		p.busy[k.Queue()][k.Owner] += weight(k)
		if c := p.byID[k.Node]; c != nil {
			memory := 0.0
			if now.Sub(k.AssignedAt) < reportDelay {
				memory = p.memoryOf(k)
			}
			c.running[k.Queue()] = append(c.running[k.Queue()], k)
			p.countOnCard(c, k)
			if c.add(k, memory); c.Helper && k.Kind == state.Segment && m.Ending[k.ID] {
				c.ending++
			}
		}
	}
	return p
}

// buildHeap builds the heap of nodes that accept tasks of that queue.
func (p *planner) buildHeap(lane state.TaskQueue) {
	p.lane, p.heap, p.unplaceable = lane, nodeHeap{}, map[need]bool{}
	for _, c := range p.nodes {
		c.heapIndex, c.free = -1, nil
		if c.accepts(lane) {
			c.updateScore(lane)
			p.heap.Push(c)
		}
	}
	heap.Init(&p.heap)
}

// memoryOf returns a task's estimate, or else the memory that earlier tasks of its class used, in bytes.
func (p *planner) memoryOf(k *state.Task) float64 {
	if k.Memory != 0 {
		return float64(k.Memory)
	}
	class := k.Class
	m, known := p.memory[class]
	if !known {
		rate, _ := p.view.Rate(class)
		m = float64(rate.Memory)
		p.memory[class] = m
	}
	return m
}

// place returns the offer of the best node that accepts the task. If only slow nodes do, it returns that of a faster one, which is
// not free. If none does, the offer has no node.
func (p *planner) place(k *state.Task) (_ offer, free bool) {
	r, n := p.rule(k)
	return p.choose(k, r, n)
}

func (p *planner) choose(k *state.Task, rule rule, need need) (_ offer, free bool) {
	if p.unplaceable[need] {
		return offer{}, false
	}
	if c := p.receiverOf(k, rule); c != nil {
		return offer{node: c}, true
	}
	shares := p.sharesOf(k)
	if k.Kind == state.Assembly {
		shares = p.segmentShares(k.Job, shares)
	}
	shares = p.preferData(k, shares, rule, need)
	if slices.ContainsFunc(shares, func(s Share) bool { return s.Near && p.willServe(p.byID[s.Node], rule, need) }) {
		rule.near = map[state.NodeID]bool{}
		for _, s := range shares {
			rule.near[s.Node] = s.Near
		}
	}
	offers := sync.OnceValue(func() bestOffers { return p.bestOffers(k, rule, need) })
	var best *candidate
	var most float64
	tooSlow := false
	consider := func(c *candidate, share float64) {
		score, fits := p.score(c, k, rule, need)
		score += localWeight * share
		switch {
		case !fits:
		case p.uneven && (offers().beat(p.offerOf(c, k, rule.loan)) || p.isTooLongToTry(c, k, offers().first)):
			tooSlow = true
		case best == nil || score > most || score == most && c.ID < best.ID:
			best, most = c, score
		}
	}
	for _, s := range shares {
		if c := p.byID[s.Node]; c != nil && c.heapIndex >= 0 && (s.Near || rule.near == nil) {
			consider(c, s.Share)
		}
	}
	// The remaining nodes get no bonus, so the search can stop once the best of them is no better.
	var popped []*candidate
	for rule.near == nil && len(p.heap.nodes) > 0 && (best == nil || p.heap.nodes[0].score > most && len(popped) < maxExamined) {
		c := heap.Pop(&p.heap).(*candidate)
		popped = append(popped, c)
		consider(c, 0)
	}
	for _, c := range popped {
		heap.Push(&p.heap, c)
	}
	switch {
	case best != nil:
		return p.offerOf(best, k, rule.loan), true
	case tooSlow:
		return offers().first, false
	case p.needsCard(k.Needs): // other tasks may still fit
	case rule.near == nil && !rule.strict && len(rule.barred) == 0 && rule.loan.bytes == 0:
		p.unplaceable[need] = true
	}
	return offer{}, false
}

// willServe reports whether a node is worth waiting for: it can run the task once it has a free slot.
func (p *planner) willServe(c *candidate, r rule, n need) bool {
	return c != nil && c.canRun(n.encoders) && !c.excluded && n.memory <= c.totalMemory() && !(c.Helper && n.member) &&
		!r.barred[c.ID] && !slices.Contains(r.failed, c.ID) && !slices.Contains(r.moved, c.ID)
}

// assign assigns a task to the node of an offer.
func (p *planner) assign(o offer, k *state.Task) {
	if followsUpload(p.view, k) {
		return
	}
	o.accept()
	o.node.add(k, p.memoryOf(k))
	p.countOnCard(o.node, k)
	p.heap.update(o.node, p.lane)
	if f := p.films[k.Job]; f != nil && k.Kind == state.Segment {
		f.begunOn[o.node.ID] = true
	}
}

// sharesOf returns the nodes that store the task's input. The result is cached per job.
func (p *planner) sharesOf(k *state.Task) []Share {
	if p.mesh.Local == nil {
		return nil
	}
	shares, known := p.shares[k.Job]
	if !known {
		if j, ok := p.view.Job(k.Job); ok {
			shares = p.mesh.Local(j.Input)
		}
		p.shares[k.Job] = shares
	}
	return shares
}

// segmentShares replaces the shares of a job's input by how much each node has encoded. An assembly reads
// only segments, and the whole job waits for it, so it belongs on the fastest node.
func (p *planner) segmentShares(job state.JobID, input []Share) (shares []Share) {
	encoded, near, most := map[state.NodeID]float64{}, map[state.NodeID]bool{}, minCost
	for k := range p.view.TasksOf(job) {
		if k.Kind == state.Segment {
			encoded[k.Node] += cost(k)
			most = max(most, encoded[k.Node])
		}
	}
	for _, s := range input {
		near[s.Node] = s.Near
	}
	for _, c := range p.nodes {
		shares = append(shares, Share{c.ID, encoded[c.ID] / most, near[c.ID]})
	}
	return shares
}

// A rule restricts the nodes that a task may go to.
type rule struct {
	barred        map[state.NodeID]bool // see [planner.barredFrom]
	near          map[state.NodeID]bool // if not nil, it waits for these
	failed        []state.NodeID        // nodes where it failed
	moved         []state.NodeID        // nodes that it was moved off
	strict        bool                  // never use the nodes where it failed
	allowExcluded bool                  // also use temporarily excluded nodes
	loan          loan
}

// rule returns what a task requires of a node.
func (p *planner) rule(k *state.Task) (rule, need) {
	l := p.loanOf(k)
	n := need{k.Needs, p.memoryOf(k), l.refused}
	r := rule{allowExcluded: p.countCapable(k.Needs) == 0, barred: p.barredFrom(k, l), loan: l}
	if l.refused {
		r.allowExcluded = !slices.ContainsFunc(p.members, func(c *candidate) bool { return !c.excluded && c.canRun(k.Needs) })
	}
	for _, a := range k.Tries {
		switch {
		case a.Cause == state.Moved && (a.Reason == state.AwaitedUpload || a.Reason == state.ReasonOvertaken || lacksFont(a)):
		case a.Cause == state.Moved:
			r.moved = append(r.moved, a.Node)
		case !slices.Contains(r.failed, a.Node):
			r.failed = append(r.failed, a.Node)
		}
	}
	if len(k.Tries) == 0 {
		return r, n
	}
	wait := retryElsewhereFor
	if k.Kind != state.Convert && slices.ContainsFunc(k.Tries, func(a state.Attempt) bool { return a.Cause != state.Moved && a.Cause != state.Lost }) {
		wait = retryPartElsewhereFor
	}
	r.strict = len(r.failed) > 0 && p.now.Sub(k.NotBefore) < wait && slices.ContainsFunc(p.nodes, func(c *candidate) bool {
		return p.willServe(c, rule{barred: r.barred, failed: r.failed}, n)
	})
	r.strict = r.strict || p.now.Sub(k.NotBefore) < wait && p.savesLastAttempt(k, r.failed)
	return r, n
}

// savesLastAttempt reports whether a part of a film has one attempt left, and a node that has finished other
// segments has not tried it. That node may only be paused or restarting.
func (p *planner) savesLastAttempt(k *state.Task, failed []state.NodeID) bool {
	if len(k.Tries) < state.MaxAttempts-1 || k.Kind == state.Convert {
		return false
	}
	job, _ := p.view.Job(k.Job)
	for other := range p.view.TasksOf(k.Job) {
		if other.Kind != state.Segment || other.State != state.Finished || slices.Contains(failed, other.Node) {
			continue
		}
		if _, member := p.view.Node(other.Node); member {
			return len(k.Failures(job.RetriedAt)) == state.MaxAttempts-1
		}
	}
	return false
}

// lacksEncoders reports whether no node has these encoders.
func (p *planner) lacksEncoders(needs uint64) bool {
	return p.countCapable(needs) == 0 && !slices.ContainsFunc(p.nodes, func(c *candidate) bool { return c.hasEncoders(needs) })
}

// countCapable counts the nodes that can run tasks with these needs and are not excluded.
func (p *planner) countCapable(needs uint64) int {
	n, known := p.capable[needs]
	if !known {
		for _, c := range p.nodes {
			if !c.excluded && c.canRun(needs) {
				n++
			}
		}
		p.capable[needs] = n
	}
	return n
}

// score returns a node's score for a task, and whether the node may run it.
func (p *planner) score(c *candidate, k *state.Task, r rule, n need) (float64, bool) {
	if !c.canRun(n.encoders) || r.barred[c.ID] || c.excluded && !r.allowExcluded {
		return 0, false
	}
	if !p.hasCardSlot(c, k) {
		return 0, false
	}
	s := c.score
	if c.Helper {
		if n.member || !c.hasDisk(r.loan) || p.isTooEarly(c, k) {
			return 0, false
		}
		s -= helperPenalty(p.transferSeconds(c, k, r.loan), k)
	}
	if !c.hasMemory(n.memory) {
		if !p.mayOvercommit(c, n) {
			return 0, false
		}
		s -= lowMemoryPenalty
	}
	if slices.Contains(r.failed, c.ID) {
		if r.strict {
			return 0, false
		}
		s -= failedPenalty
	}
	if slices.Contains(r.moved, c.ID) {
		s -= movedPenalty
	}
	return s, true
}

// mayOvercommit reports whether a node should take a task although it is short of memory. An idle
// node does, because waiting would not help. A task that is too large for every node is still
// tried, since memory estimates are not hard limits.
func (p *planner) mayOvercommit(c *candidate, n need) bool {
	for _, tasks := range c.tasks {
		if tasks > 0 {
			return false
		}
	}
	return n.memory <= c.totalMemory() || n.memory > p.largest
}
