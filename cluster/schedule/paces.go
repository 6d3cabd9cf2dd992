package schedule

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"malla/cluster/state"
)

// The seconds of an attempt are its expected cost times three factors: that of its kind of work, that of its film, and the pace of
// its node. Costs are often wrong by more than nodes differ, so a pace is known only from work that other nodes have done too.

// Limits on what counts as evidence.
const (
	samplesPerNode = 16
	sampleHalfLife = 10 * time.Minute
	enoughEvidence = 0.2            // weight from which a node's samples say anything
	paceExpiry     = 24 * time.Hour // then a slow node gets a new chance
	paceStep       = 1.15           // smallest change that is recorded
	maxPace        = 1000
)

// A sample says by how much an attempt was slower than its cost.
type sample struct {
	class  string
	job    state.JobID
	excess float64 // a logarithm
	weight float64 // 1 for a finished task
	at     time.Time
}

// StoredPace returns the pace in a node's record, or 0 if it is unknown.
func StoredPace(n state.Node, now time.Time) float64 {
	if now.Sub(n.Pace.At) > paceExpiry {
		return 0
	}
	return n.Pace.Factor
}

// factors are those that explain some samples best, as logarithms.
type factors struct {
	nodes   map[state.NodeID]float64
	classes map[string]float64
	jobs    map[state.JobID]float64
}

// fit returns the factors for the samples of each node. It starts from the stored paces, and has only the nodes whose pace is known.
func fit(samples map[state.NodeID][]sample, stored func(state.NodeID) float64) factors {
	const (
		rounds    = 12
		filmPrior = 1    // a film is like others of its class, with the weight of one sample
		noise     = 0.15 // of the weighted excess, which changes no pace
	)
	f := factors{map[state.NodeID]float64{}, map[string]float64{}, map[state.JobID]float64{}}
	nodes, prior := slices.Sorted(maps.Keys(samples)), map[state.NodeID]float64{}
	for _, id := range nodes {
		prior[id] = math.Log(cmp.Or(stored(id), 1))
		f.nodes[id] = prior[id]
	}
	compared := comparedNodes(samples)
	for range rounds {
		classes, jobs := means[string]{}, means[state.JobID]{}
		for _, id := range nodes {
			for _, s := range samples[id] {
				classes.add(s.class, s.excess-f.nodes[id]-f.jobs[s.job], s.weight)
			}
		}
		f.classes = classes.result(0)
		for _, id := range nodes {
			var own mean
			for _, s := range samples[id] {
				own.add(s.excess-f.classes[s.class]-f.jobs[s.job]-prior[id], s.weight)
			}
			if compared[id] {
				f.nodes[id] = prior[id] + math.Copysign(max(0, math.Abs(own.sum)-noise), own.sum)/own.weight
			}
			for _, s := range samples[id] {
				jobs.add(s.job, s.excess-f.nodes[id]-f.classes[s.class], s.weight)
			}
		}
		f.jobs = jobs.result(filmPrior)
	}
	maps.DeleteFunc(f.nodes, func(id state.NodeID, _ float64) bool { return !compared[id] })
	return f
}

// comparedNodes returns the nodes that have done enough work of a class of which another node has too.
func comparedNodes(samples map[state.NodeID][]sample) map[state.NodeID]bool {
	doers := map[string][]state.NodeID{}
	for id, own := range samples {
		weights := map[string]float64{}
		for _, s := range own {
			weights[s.class] += s.weight
		}
		for class, weight := range weights {
			if weight >= enoughEvidence {
				doers[class] = append(doers[class], id)
			}
		}
	}
	compared := map[state.NodeID]bool{}
	for _, ids := range doers {
		for _, id := range ids {
			compared[id] = compared[id] || len(ids) > 1
		}
	}
	return compared
}

// A mean is a weighted one.
type mean struct{ sum, weight float64 }

func (m *mean) add(value, weight float64) { m.sum, m.weight = m.sum+value*weight, m.weight+weight }

type means[K comparable] map[K]mean

func (all means[K]) add(key K, value, weight float64) {
	m := all[key]
	m.add(value, weight)
	all[key] = m
}

// result returns the means, each with a further value of 0 that has the weight prior.
func (all means[K]) result(prior float64) map[K]float64 {
	values := make(map[K]float64, len(all))
	for key, m := range all {
		values[key] = m.sum / (m.weight + prior)
	}
	return values
}

// Changes returns the paces that differ enough from the stored ones, or that are about to expire there.
func (t *Timing) Changes(v *state.View, now time.Time) (all []state.NodePace) {
	for _, id := range slices.Sorted(maps.Keys(t.nodes)) {
		record, known := v.Worker(id)
		pace, stored := t.pace(id), StoredPace(record, now.Add(paceExpiry/2))
		if known && (pace > paceStep*stored || stored > paceStep*pace) {
			all = append(all, state.NodePace{Node: id, Factor: pace})
		}
	}
	return all
}

// pace returns that of a node, or 0 if it has not been measured lately.
func (t *Timing) pace(id state.NodeID) float64 {
	factor, known := t.nodes[id]
	if !known {
		return 0
	}
	return min(max(math.Exp(factor), 1.0/maxPace), maxPace)
}

// scale returns the seconds that a second of a task's cost takes at a pace of 1, and whether such work has been measured.
func (t *Timing) scale(k *state.Task) (float64, bool) {
	class, known := t.classes[k.Class]
	return math.Exp(class + t.jobs[k.Job]), known
}

// UsefulSlots returns the slots of the nodes that a film should be split for. One that adds less than splitting costs is left out,
// and takes the segments that suit it.
func UsefulSlots(nodes []Node) (slots []int) {
	const least = 0.08 // of the speed of the fastest machine
	most := 0.0
	for _, n := range nodes {
		if n.Pace > 0 {
			most = max(most, float64(n.Slots)/n.Pace)
		}
	}
	for _, n := range nodes {
		if n.Pace == 0 || float64(n.Slots)/n.Pace >= least*most {
			slots = append(slots, n.Slots)
		}
	}
	return slots
}
