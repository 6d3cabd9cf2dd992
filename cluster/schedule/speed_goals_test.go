package schedule

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// shrinkingFilm simulates a film of that many CPU seconds, cut as ffmpeg.Conversion.Split does, on
// nodes with these speeds. It also returns the work and the longest segment, at speed 1.
func shrinkingFilm(t *testing.T, job string, total float64, speeds ...float64) (s *simulation, work, longest time.Duration) {
	s = newSimulation(t, len(speeds), 1)
	for i, speed := range speeds {
		s.nodes[i].slow = 1 / speed
	}
	s.pollEvery = time.Second
	tasks := shrinkingTasks(job, total, len(speeds), 0)
	for _, k := range tasks[:len(tasks)-1] {
		takes := encoding(&state.Task{ID: k.ID, Cost: k.Cost})
		work, longest = work+takes, max(longest, takes)
	}
	s.add("ana", job, tasks...)
	return s, work, longest
}

// shrinkingTasks returns the segments of a film and their assembly. Each second of cost reads so many bytes.
func shrinkingTasks(job string, total float64, slots int, bytes float64) (tasks []state.NewTask) {
	for left := total; left > 0; {
		cost := min(max(left/float64(2*slots), 1, min(total/float64(24*slots), 4)), 60)
		if left <= 1.5*cost {
			cost = left
		}
		id := state.TaskID(fmt.Sprint(len(tasks), "-", job))
		tasks, left = append(tasks, state.NewTask{ID: id, Kind: state.Segment, Cost: cost, Class: "x264", Reads: int64(cost * bytes)}), left-cost
	}
	return append(tasks, state.NewTask{ID: state.TaskID("join-" + job), Kind: state.Assembly, Cost: minCost})
}

// eachFilm calls check for short and long films, each with several kinds of content.
func eachFilm(check func(job string, total float64)) {
	for _, total := range []float64{120, 300, 600, 1500} {
		for i := range 5 {
			check(fmt.Sprint("film", i), total)
		}
	}
}

func TestUnequalNodesReachMostOfTheirSum(t *testing.T) {
	suite.Long(t)
	eachFilm(func(job string, total float64) {
		s, work, _ := shrinkingFilm(t, job, total, 1, 1, 2, 4)
		want := 0.92
		if total < 600 { // they end within 40 seconds, and learning the paces takes a few
			want = 0.85
		}
		if share := float64(work) / 8 / float64(s.run(time.Hour)); share < want {
			t.Errorf("%s of %v s: got %.2f of their sum, want %v", job, total, share, want)
		}
	})
}

func TestKilledNodeCostsAtMostOneSegment(t *testing.T) {
	suite.Long(t)
	eachFilm(func(job string, total float64) {
		s, _, longest := shrinkingFilm(t, job, total, 1, 1, 1, 1)
		half := s.run(time.Hour) / 2
		s, _, _ = shrinkingFilm(t, job, total, 1, 1, 1, 1)
		s.after(half, func() { s.kill(s.nodes[0]) })
		// Three nodes do the second half.
		if got, want := s.run(time.Hour), half+half*4/3+longest+5*time.Second; got > want {
			t.Errorf("%s of %v s: got %v, want at most %v", job, total, got, want)
		}
	})
}

func TestAssemblyGoesToTheNodeThatEncodedMost(t *testing.T) {
	m := newMesh(t)
	segment := func(id state.TaskID) state.NewTask { return state.NewTask{ID: id, Kind: state.Segment, Cost: 10} }
	m.add("ana", "f", segment("a"), segment("b"), segment("c"), state.NewTask{ID: "join", Kind: state.Assembly})
	for task, node := range map[string]string{"a": "n1", "b": "n2", "c": "n2"} {
		m.finish(task, node, time.Second, 0)
	}
	hasInput := func(state.Input) []Share { return []Share{{Node: "n1", Share: 1}} }
	if got := written(Plan(m.s.View(), Mesh{Nodes: idle(1, 1, 1), Local: hasInput}, now)); got != "join>n2" {
		t.Errorf("got %s, want join>n2", got)
	}
}
