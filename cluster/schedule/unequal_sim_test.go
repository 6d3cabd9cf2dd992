package schedule

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// A house is a random mesh with random work. Its last machine is the added one.
type house struct {
	machines  []simNode
	films     []float64 // CPU seconds of each
	clips     bool      // they are not split
	bytes     float64   // of input, for each of these seconds
	bias      float64
	lookahead float64
	leaves    float64 // share of the time without it after which the added machine is switched off; 0: never
}

func randomHouse(seed uint64) house {
	r := rand.New(rand.NewPCG(seed, 127))
	between := func(low, high float64) float64 { return low * math.Pow(high/low, r.Float64()) }
	h := house{clips: r.IntN(2) == 0, bytes: between(20e3, 2e6), bias: between(0.5, 2), lookahead: between(0.1, 2)}
	for i := range 2 + r.IntN(2) {
		n := simNode{Node: Node{Slots: 1 << r.IntN(4), Builds: 1}, slow: 1}
		if i > 0 {
			n.slow, n.Builds = between(0.3, 12), 1+uint64(r.IntN(4)/3)
		}
		if n.Helper = i > 0 && r.IntN(3) > 0; n.Helper {
			n.Line = between(100e3, 100e6)
		}
		h.machines = append(h.machines, n)
	}
	for range 1 + r.IntN(3) {
		h.films = append(h.films, between(100, 300)*float64(h.machines[0].Slots))
	}
	if h.clips {
		h.films = nil
		for range 1 + r.IntN(12) {
			h.films = append(h.films, between(100, 300))
		}
	}
	if r.IntN(4) == 0 {
		h.leaves = r.Float64()
	}
	return h
}

// start returns the simulation of the house with so many of its machines.
func (h house) start(t *testing.T, machines int) *simulation {
	s := newSimulation(t, machines, 1)
	s.pollEvery, s.bias, s.lookahead = time.Second, h.bias, h.lookahead
	for i, n := range h.machines[:machines] {
		n.ID = s.nodes[i].ID
		*s.nodes[i] = n
	}
	slots := 0
	for _, n := range h.machines {
		slots += n.Slots
	}
	for i, total := range h.films {
		id, sum := fmt.Sprint("film", i), blobs.RefOf([]byte{byte(i)})
		s.do(state.AddMedia{ID: state.MediaID(id), Owner: "ana", Name: id + ".mkv", At: now,
			Content: state.Content{Kind: "video", Blob: blobs.Blob{Ref: sum, Size: int64(total * h.bytes), SHA256: sum}}})
		tasks := []state.NewTask{{ID: state.TaskID(id), Kind: state.Convert, Cost: total, Class: "x264"}}
		if !h.clips {
			tasks = shrinkingTasks(id, total, slots, h.bytes)
		}
		s.do(state.AddJob{ID: state.JobID(id), Owner: "ana", Media: state.MediaID(id), Format: "mp4", Tasks: tasks, At: now})
	}
	return s
}

func (s *simulation) runToEnd(t *testing.T, seed uint64) time.Duration {
	t.Helper()
	took := s.run(24 * time.Hour)
	for j := range s.s.View().JobsOf("ana") {
		if j.State != state.Done {
			t.Fatalf("seed %d: after %v, %s is %s: %s", seed, took, j.ID, j.State, j.Error)
		}
		for k := range s.s.View().TasksOf(j.ID) {
			if len(k.Tries) > mostTries+1 {
				t.Errorf("seed %d: %s took %d attempts", seed, k.ID, len(k.Tries)+1)
			}
		}
	}
	return took
}

// The goal is at most 1.03 times the time without the machine. Nothing is known about it at the start, and costs are wrong. So with a few
// long tasks, chance decides their order. And a machine that leaves takes its tasks with it, or its film if no other shares its build.
func TestSimulationAddedMachineDoesNotSlowAJob(t *testing.T) {
	suite.Slow(t)
	const goal, missesAllowed, worst = 1.03, 0.06, 1.3
	houses, misses, sum := suite.Size(16, 300), 0, 0.0
	for seed := range uint64(houses) {
		h := randomHouse(seed)
		without := h.start(t, len(h.machines)-1).runToEnd(t, seed)
		s, lost := h.start(t, len(h.machines)), time.Duration(0)
		if added := s.nodes[len(s.nodes)-1]; h.leaves > 0 {
			s.after(time.Duration(h.leaves*float64(without)), func() { lost = s.workOf(added) + detection; s.kill(added) })
		}
		with := s.runToEnd(t, seed)
		ratio := float64(with-lost) / float64(without)
		if sum += float64(with) / float64(without); ratio > goal {
			misses++
			t.Logf("seed %d: %.2f, clips: %t", seed, ratio, h.clips)
		}
		if ratio > worst {
			t.Errorf("seed %d: got %v with the machine, and %v without it", seed, with, without)
		}
	}
	t.Logf("%d of %d houses miss the goal; the mean is %.2f", misses, houses, sum/float64(houses))
	if float64(misses) > missesAllowed*float64(houses) || sum > 0.9*float64(houses) {
		t.Errorf("%d of %d houses miss the goal, and the mean is %.2f", misses, houses, sum/float64(houses))
	}
}

// workOf returns for how long a node has been at work that is lost with it.
func (s *simulation) workOf(n *simNode) (longest time.Duration) {
	for _, task := range n.running {
		longest = max(longest, s.at.Sub(task.began))
		job, _ := s.s.View().Job(task.Job)
		if task.Kind == state.Segment && slices.ContainsFunc(s.nodes, func(o *simNode) bool { return o.Builds != n.Builds }) {
			longest = max(longest, s.at.Sub(job.StartedAt))
		}
	}
	return longest
}

func TestSimulationSlowerBuildKeepsItsFilmWhileOthersWait(t *testing.T) {
	suite.Slow(t)
	for _, row := range []struct{ films, slow, most float64 }{{3, 2.5, 0.9}, {4, 3, 0.85}, {6, 4.5, 0.9}} {
		h := house{bytes: 20e3, bias: 1, lookahead: 0.1, films: slices.Repeat([]float64{100}, int(row.films)), machines: []simNode{
			{Node: Node{Slots: 1, Builds: 1}, slow: 1}, {Node: Node{Slots: 1, Builds: 2, Helper: true, Line: 1e8}, slow: row.slow}}}
		alone, s := h.start(t, 1).runToEnd(t, 0), h.start(t, 2)
		if share := float64(s.runToEnd(t, 0)) / float64(alone); share > row.most {
			t.Errorf("%+v: got %.2f of the time without the helper", row, share)
		}
	}
}
