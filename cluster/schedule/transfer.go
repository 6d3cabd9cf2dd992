package schedule

import (
	"slices"

	"malla/cluster/state"
)

// memberLine is the assumed speed between members, in bytes a second.
const memberLine = 100e6

// A film has what the tasks of a job say about its input.
type film struct {
	median     float64 // cost of its waiting segments
	waiting    float64 // the sum of those costs
	frames     int
	begunOn    map[state.NodeID]bool // the nodes that have fetched its head
	finishedOn map[state.NodeID]bool // those that have finished a segment
}

func (p *planner) filmOf(job state.JobID) *film {
	if f := p.films[job]; f != nil {
		return f
	}
	f := &film{begunOn: map[state.NodeID]bool{}, finishedOn: map[state.NodeID]bool{}}
	var costs []float64
	for k := range p.view.TasksOf(job) {
		if k.Kind == state.Segment && k.State == state.Waiting {
			costs, f.waiting = append(costs, cost(k)), f.waiting+cost(k)
		}
		if k.Kind != state.AudioPiece {
			f.frames = max(f.frames, k.To)
		}
		if k.Kind == state.Segment && (k.State == state.Assigned || k.State == state.Finished) {
			f.begunOn[k.Node], f.finishedOn[k.Node] = true, f.finishedOn[k.Node] || k.State == state.Finished
		}
		if k.Kind == state.Segment && k.IsDuplicated() {
			f.begunOn[k.Duplicate.Node] = true
		}
	}
	if slices.Sort(costs); len(costs) > 0 {
		f.median = costs[len(costs)/2]
	}
	p.films[job] = f
	return f
}

// inputBytes returns how much of its input a task reads, besides its Head.
func (p *planner) inputBytes(job *state.Job, k *state.Task) float64 {
	const margins = 3 << 20 // around a segment
	size := float64(job.Input.Content.Blob.Size)
	switch {
	case k.Kind == state.Convert:
		return size
	case k.Reads > 0 || k.Head > 0:
		return float64(k.Reads)
	}
	share := size * float64(k.To-k.From) / float64(max(1, p.filmOf(job.ID).frames))
	if size <= smallInput { // a helper keeps it for the other segments
		return share
	}
	return share + margins
}

// transferSeconds returns how long a node needs to fetch what it lacks of a task's input, if nothing else uses its line.
func (p *planner) transferSeconds(c *candidate, k *state.Task, l loan) float64 {
	switch {
	case c.Helper && c.Line <= 0:
		return 0
	case c.Helper && l.head > 0 && !p.filmOf(k.Job).begunOn[c.ID]:
		return (l.bytes + l.head) / c.Line
	case c.Helper:
		return l.bytes / c.Line
	case !p.uneven || k.Kind != state.Convert || !p.isAwayFrom(c, k):
		return 0
	}
	job, _ := p.view.Job(k.Job)
	return p.inputBytes(&job, k) / memberLine
}

// isAwayFrom reports whether other members have all of a task's input, and this one has not.
func (p *planner) isAwayFrom(c *candidate, k *state.Task) bool {
	holders := slices.DeleteFunc(slices.Clone(p.sharesOf(k)), func(s Share) bool { return s.Share < 1 })
	return len(holders) > 0 && !slices.ContainsFunc(holders, func(s Share) bool { return s.Node == c.ID })
}

// ownTransfer is like [planner.transferSeconds] for a task that runs on a helper. It is 0 for a member.
func (p *planner) ownTransfer(c *candidate, k *state.Task) float64 {
	if !c.Helper || c.Line <= 0 {
		return 0
	}
	return p.loanOf(k).bytes / c.Line
}
