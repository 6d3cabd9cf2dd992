package schedule

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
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
	}
	return took
}

func TestSimulationAddedMachineNeverSlowsAJob(t *testing.T) {
	for seed := range uint64(suite.Size(400, 400)) {
		if only := os.Getenv("SEEDS"); only != "" && !slices.Contains(strings.Fields(only), fmt.Sprint(seed)) {
			continue
		}
		h := randomHouse(seed)
		without := h.start(t, len(h.machines)-1).runToEnd(t, seed)
		s := h.start(t, len(h.machines))
		if h.leaves > 0 {
			s.after(time.Duration(h.leaves*float64(without)), func() { s.kill(s.nodes[len(s.nodes)-1]) })
		}
		with := s.runToEnd(t, seed)
		if os.Getenv("TRACE") != "" {
			for j := range s.s.View().JobsOf("ana") {
				for k := range s.s.View().TasksOf(j.ID) {
					fmt.Printf("%s c=%.1f %s %.1f-%.1f %v", k.ID, k.Cost, k.Node, k.AssignedAt.Sub(now).Seconds(), k.FinishedAt.Sub(now).Seconds(), k.Duplicate)
					for _, a := range k.Tries {
						fmt.Printf(" [%s %.1f-%.1f]", a.Node, a.Began.Sub(now).Seconds(), a.Ended.Sub(now).Seconds())
					}
					fmt.Println()
				}
			}
			for _, n := range s.fleet().Nodes {
				fmt.Println(n.ID, n.Pace)
			}
		}
		if float64(with) > 1.03*float64(without) {
			desc := ""
			for _, n := range h.machines {
				desc += fmt.Sprintf("[%d×%.1f h=%t b%d tr=%.2f]", n.Slots, n.slow, n.Helper, n.Builds, h.bytes/n.Line)
			}
			t.Errorf("seed %d: %.3f %.0fs clips=%t n=%d leaves=%.2f dup=%d redo=%d %s", seed, float64(with)/float64(without), without.Seconds(), h.clips, len(h.films), h.leaves, s.duplicates, s.redone, desc)
		}
	}
}
