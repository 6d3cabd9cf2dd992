package schedule

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
)

// A segmentGroup stands for the segments of a job that may go to the same nodes.
type segmentGroup struct {
	job     state.JobID
	kind    state.TaskKind
	members bool // no helper may encode them
}

// barredFrom returns the nodes that must not encode a segment or a whole film: those that its job avoids, and those with
// another build of the encoder. If any node could take the segment, one still can.
func (p *planner) barredFrom(k *state.Task, l loan) map[state.NodeID]bool {
	if !p.followsAvoid(k) {
		return nil
	}
	group := segmentGroup{k.Job, k.Kind, l.refused}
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
	allowed = preferring(allowed, func(c *candidate) bool { return !p.isKeptForCard(c, k, &job) })
	if k.Kind == state.Segment {
		allowed = p.withOneBuild(allowed, k, l)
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

func lacksFont(a state.Attempt) bool { return a.Reason == state.ReasonNoFont }

// preferring returns the nodes that are good, or all if none is.
func preferring[T any](nodes []T, good func(T) bool) []T {
	if !slices.ContainsFunc(nodes, good) {
		return nodes
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(c T) bool { return !good(c) })
}

// shareFilms reports whether two nodes can encode segments of the same job.
func (p *planner) shareFilms(a, b *candidate, k *state.Task) bool {
	return p.buildOf(a, k) == p.buildOf(b, k)
}

// A buildGroup has the nodes that can share a film.
type buildGroup struct {
	build    uint64
	speed    float64   // in slots of the fastest node
	unsure   float64   // how much of that comes from helpers that have not been measured
	ahead    float64   // seconds of such a slot for the work that comes first
	left     float64   // likewise for the segments of the film that the group has not done
	member   bool      // it has one
	measured bool      // the pace of one of its nodes is known
	defeated bool      // it keeps failing a segment
	finished bool      // it has finished a segment
	latest   time.Time // when it has last begun one
}

// withOneBuild returns the nodes with the build that gets a film: that which would finish it first. A film with finished segments moves only if
// its group is gone or fails, or if a group with a member would finish it sooner even from the start, and after the user's other films. Those
// segments stay until the assembly, so a group that returns continues.
func (p *planner) withOneBuild(nodes []*candidate, k *state.Task, l loan) []*candidate {
	const sooner = 0.9
	if !slices.ContainsFunc(nodes, func(c *candidate) bool { return !p.shareFilms(c, nodes[0], k) }) {
		return nodes
	}
	p.chooseBuildsInOrder()
	groups := p.buildGroups(preferring(nodes, func(c *candidate) bool { return c.canRun(k.Needs) && c.hasDisk(l) }), k, l)
	groups = preferring(groups, func(g *buildGroup) bool { return !g.defeated })
	ends := cautiousEnds(groups)
	holder := slices.MaxFunc(preferring(groups, func(g *buildGroup) bool { return g.finished }), func(a, b *buildGroup) int {
		return cmp.Or(a.latest.Compare(b.latest), cmp.Compare(ends(b), ends(a)))
	})
	best := holder
	for _, g := range groups {
		if g != holder && !g.finished && !holder.latest.IsZero() {
			g.ahead += p.queuedAfter(k, holder.build)
		}
		if g.mayTakeFrom(holder) && ends(g) < sooner*ends(best) {
			best = g
		}
	}
	p.chosen[k.Job] = choice{k, best.build, best.left}
	return preferring(nodes, func(c *candidate) bool { return p.buildOf(c, k) == best.build })
}

// A choice is that of a build for a film.
type choice struct {
	segment *state.Task
	build   uint64
	left    float64 // see [buildGroup]
}

// compareJobs orders the jobs of two tasks by which comes first.
func compareJobs(a, b *state.Task) int {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Created, b.Created), cmp.Compare(a.Job, b.Job))
}

// chooseBuildsInOrder chooses the builds for the first films that wait. Each choice depends on the earlier ones, and must be the same
// whichever film a planner asks about first.
func (p *planner) chooseBuildsInOrder() {
	const most = 32
	if p.chosen != nil {
		return
	}
	p.chosen = map[state.JobID]choice{}
	for priority := state.High; priority >= p.lowest; priority-- {
		for first := range p.view.FirstWaiting(priority, state.LongQueue) {
			queue := p.view.QueueOf(first)
			for k, seen := queue.Next(), 0; k != nil && len(p.waitingFilms) < most && seen < missesOfUser; k, seen = queue.Next(), seen+1 {
				if k.Kind == state.Segment {
					p.waitingFilms = append(p.waitingFilms, k)
					queue.SkipJob(k)
				}
			}
		}
	}
	slices.SortFunc(p.waitingFilms, compareJobs)
	for _, k := range p.waitingFilms {
		p.barredFrom(k, p.loanOf(k))
	}
}

// queuedBefore returns the work of earlier films that a build has got.
func (p *planner) queuedBefore(k *state.Task, build uint64) (seconds float64) {
	for _, id := range slices.Sorted(maps.Keys(p.chosen)) {
		if c := p.chosen[id]; c.build == build && compareJobs(c.segment, k) < 0 {
			seconds += c.left
		}
	}
	return seconds
}

// queuedAfter returns the work of the user's later films of the same kind, unless a build has begun them. Others can do that instead of
// repeating its work.
func (p *planner) queuedAfter(k *state.Task, build uint64) (seconds float64) {
	for _, later := range p.waitingFilms {
		if later.Owner != k.Owner || later.Priority != k.Priority || later.Needs != k.Needs || compareJobs(k, later) >= 0 {
			continue
		}
		f := p.filmOf(later.Job)
		if !slices.ContainsFunc(p.nodes, func(c *candidate) bool { return f.begunOn[c.ID] && p.buildOf(c, k) == build }) {
			seconds += p.fastestSeconds(later) * f.waiting / cost(later)
		}
	}
	return seconds
}

// mayTakeFrom reports whether a group may take a film from the one that has begun it.
func (g *buildGroup) mayTakeFrom(holder *buildGroup) bool {
	return g.finished || g.measured && holder.measured && (g.member || !holder.finished)
}

// cautiousEnds returns a function for when a group would finish a film. Helpers may leave and take their work with them. So if a member would
// idle, they must be clearly faster, and those that have not been measured count little.
func cautiousEnds(groups []*buildGroup) func(*buildGroup) float64 {
	const risk, doubt = 1.25, 0.75
	memberIdles := slices.ContainsFunc(groups, func(g *buildGroup) bool { return g.member && (g.ahead < g.left/2 || !g.latest.IsZero()) })
	return func(g *buildGroup) float64 {
		if g.member || g.finished || !memberIdles {
			return (g.ahead + g.left) / g.speed
		}
		return risk * (g.ahead + g.left) / (g.speed - doubt*g.unsure)
	}
}

// buildGroups returns the groups of these nodes for the job of a segment.
func (p *planner) buildGroups(nodes []*candidate, k *state.Task, l loan) []*buildGroup {
	byBuild := map[uint64]*buildGroup{}
	for _, c := range nodes {
		build := p.buildOf(c, k)
		if byBuild[build] == nil {
			byBuild[build] = &buildGroup{build: build, ahead: p.queuedBefore(k, build)}
		}
		byBuild[build].add(c, p.throughput(c, k, l), p.secondsTaken(c, state.LongQueue))
	}
	groupOf := func(id state.NodeID) *buildGroup {
		if c := p.byID[id]; c != nil && byBuild[p.buildOf(c, k)] != nil {
			return byBuild[p.buildOf(c, k)]
		}
		return &buildGroup{}
	}
	whole := 0.0
	for other := range p.view.TasksOf(k.Job) {
		if other.Kind != state.Segment {
			continue
		}
		whole += p.fastestSeconds(other)
		if g := groupOf(other.Node); other.State == state.Finished || other.State == state.Assigned {
			g.left, g.finished = g.left-p.fastestSeconds(other), g.finished || other.State == state.Finished
			if other.AssignedAt.After(g.latest) {
				g.latest = other.AssignedAt
			}
		}
		for _, a := range other.Tries {
			g := groupOf(a.Node)
			g.defeated = g.defeated || other.Defeated(a.Node)
		}
	}
	groups := slices.SortedFunc(maps.Values(byBuild), func(a, b *buildGroup) int { return cmp.Compare(b.build, a.build) })
	for _, g := range groups {
		g.left += whole
	}
	return groups
}

// add accounts for a node of the group.
func (g *buildGroup) add(c *candidate, speed, taken float64) {
	g.speed, g.ahead, g.member = g.speed+speed, g.ahead+speed*taken/float64(c.Slots), g.member || !c.Helper
	if g.measured = g.measured || c.measured; c.Helper && !c.measured {
		g.unsure += speed
	}
}
