package schedule

import (
	"fmt"
	"math"
	"testing"
	"time"

	"malla/cluster/state"
)

// upgraded returns a mesh whose nodes n1 to n3 may duplicate tasks.
func upgraded(t *testing.T) *mesh {
	m := newMesh(t)
	for _, id := range []string{"n1", "n2", "n3"} {
		m.do(state.RegisterNode{ID: state.NodeID(id), Name: id, Level: state.Level, At: now})
	}
	m.do(state.RaiseLevel{To: state.Level})
	return m
}

// segments queues a film whose segments have these costs.
func (m *mesh) segments(job string, costs ...float64) {
	var tasks []state.NewTask
	for i, cost := range costs {
		tasks = append(tasks, state.NewTask{ID: state.TaskID(fmt.Sprint(job, "-", i+1)), Kind: state.Segment, Cost: cost, Class: "x264"})
	}
	m.add("ana", job, tasks...)
}

// watched returns the mesh after ten polls, at which the attempts on each node advance by its share a second.
func (m *mesh) watched(fleet Mesh, speeds map[state.NodeID]float64) (_ Mesh, at time.Time) {
	var timer Timer
	for second := range 10 {
		heard := Reports{}
		for k := range m.s.View().TasksAssigned() {
			if speed, answers := speeds[k.Node]; answers {
				heard[k.Node] = map[state.TaskID]Progress{k.ID: {Fraction: speed * float64(second+1), Moved: int64(second)}}
			}
		}
		at = now.Add(time.Duration(second+1) * time.Second)
		fleet.Timing = timer.Measure(m.s.View(), fleet, heard, at)
	}
	return fleet, at
}

func TestPaceSizesTheWorkOfASlowNode(t *testing.T) {
	for _, row := range []struct {
		name string
		pace float64
		want string
	}{
		{"a little slower", 1.1, "f-1>n1 f-2>n2"},
		{"it takes a shorter segment from further back", 6, "f-1>n1 f-4>n2"},
		{"the fast node finishes all sooner", 30, "f-1>n1"},
		{"one that has not been measured gets its chance", 0, "f-1>n1 f-2>n2"},
	} {
		m := newMesh(t)
		m.segments("f", 40, 30, 20, 10, 5)
		if got := written(Plan(m.s.View(), Mesh{Nodes: []Node{{ID: "n1", Slots: 1, Pace: 1}, {ID: "n2", Slots: 1, Pace: row.pace}}}, now)); got != row.want {
			t.Errorf("%s: got %s, want %s", row.name, got, row.want)
		}
	}
}

func TestPaceOfANodeWithoutMemoryHoldsNothingBack(t *testing.T) {
	m := newMesh(t)
	m.segments("f", 40)
	nodes := []Node{{ID: "n1", Slots: 1, Pace: 1, Memory: 0.99}, {ID: "n2", Slots: 1, Pace: 30}}
	if got := written(Plan(m.s.View(), Mesh{Nodes: nodes}, now)); got != "f-1>n2" {
		t.Errorf("got %q, want the slow node", got)
	}
}

func TestPaceIsLearnedFromProgress(t *testing.T) {
	for _, row := range []struct{ slower, least, most float64 }{{6, 4, 7}, {1.1, 1, 1}} {
		m := upgraded(t)
		m.segments("f", 7, 7) // the costs are far too low
		m.assign(now, "f-1", "n1", "f-2", "n2")
		fleet, at := m.watched(Mesh{Nodes: idle(1, 1, 1)}, map[state.NodeID]float64{"n1": 0.02, "n2": 0.02 / row.slower})
		paces := fleet.Timing.Changes(m.s.View(), at)
		if len(paces) != 2 || paces[1].Factor < row.least*paces[0].Factor || paces[1].Factor > row.most*paces[0].Factor {
			t.Fatalf("%v times slower: got %v", row.slower, paces)
		}
		m.do(state.RecordPaces{Paces: paces, At: at})
		record, _ := m.s.View().Node("n2")
		if again := fleet.Timing.Changes(m.s.View(), at); len(again) > 0 || StoredPace(record, at) == 0 || StoredPace(record, at.Add(25*time.Hour)) != 0 {
			t.Errorf("got the changes %v and the record %+v, want it stored once, and for a day", again, record.Pace)
		}
	}
}

func TestPaceNeedsAnotherNodeToCompareWith(t *testing.T) {
	m := upgraded(t)
	m.segments("f", 7)
	m.assign(now, "f-1", "n1")
	fleet, at := m.watched(Mesh{Nodes: idle(1, 1)}, map[state.NodeID]float64{"n1": 0.001})
	if paces := fleet.Timing.Changes(m.s.View(), at); len(paces) > 0 {
		t.Errorf("got %v, want none: the film may be difficult", paces)
	}
}

func TestPaceDecidesForWhichNodesAFilmIsSplit(t *testing.T) {
	if got := fmt.Sprint(UsefulSlots([]Node{{Slots: 8, Pace: 1}, {Slots: 1, Pace: 6}, {Slots: 4, Pace: 3}, {Slots: 2}})); got != "[8 4 2]" {
		t.Errorf("got %s, want all but the slow single slot", got)
	}
}

func TestDuplicateGoesToAnIdleSlot(t *testing.T) {
	const usual = 1.0 / 60
	for _, row := range []struct {
		name    string
		speed   float64 // of the attempt on n2; NaN: its node does not answer
		waiting int
		want    string
	}{
		{"it is on time", usual, 0, ""},
		{"it is slow", usual / 6, 0, "f-2>n3"},
		{"it would end after the work that waits", usual / 30, 1, "f-2>n3"},
		{"much more waits", usual / 6, 100, "g0-1>n3"},
		{"a silent member is left to the gossip", math.NaN(), 0, ""},
	} {
		m := upgraded(t)
		m.segments("f", 60, 60)
		m.assign(now, "f-1", "n1", "f-2", "n2")
		fleet, speeds := Mesh{Nodes: idle(1, 1, 1)}, map[state.NodeID]float64{"n1": usual}
		if !math.IsNaN(row.speed) {
			speeds["n2"] = row.speed
		}
		fleet, at := m.watched(fleet, speeds)
		for i := range row.waiting {
			m.segments(fmt.Sprint("g", i), 60)
		}
		if got := written(Plan(m.s.View(), fleet, at)); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestDuplicateOfAudioThatWouldEndAfterTheVideo(t *testing.T) {
	for speed, want := range map[float64]string{0.002: "sound>n1", 0.05: ""} {
		m := upgraded(t)
		m.add("ana", "f", state.NewTask{ID: "sound", Kind: state.Audio, Cost: 20}, state.NewTask{ID: "f-1", Kind: state.Segment, Cost: 60, Class: "x264"})
		m.assign(now, "f-1", "n1", "sound", "n2")
		nodes := []Node{{ID: "n1", Slots: 1, Pace: 1}, {ID: "n2", Slots: 1, Pace: 6}}
		fleet, at := m.watched(Mesh{Nodes: nodes}, map[state.NodeID]float64{"n1": 1.0 / 60, "n2": speed})
		if got := written(Plan(m.s.View(), fleet, at)); got != want {
			t.Errorf("%v a second: got %q, want %q", speed, got, want)
		}
	}
}

func TestPaceOfANewHelperIsTriedOnAShortSegment(t *testing.T) {
	m := newMesh(t)
	m.segments("f", 40, 30, 20, 10, 5)
	if got := written(Plan(m.s.View(), Mesh{Nodes: []Node{{ID: "n1", Slots: 1}, {ID: "n2", Slots: 1, Helper: true}}}, now)); got != "f-1>n1 f-3>n2" {
		t.Errorf("got %s, want the middle one for the helper", got)
	}
}

func TestDuplicateStopsOnlyAnAttemptThatItHasPassed(t *testing.T) {
	for _, row := range []struct {
		first, second float64 // speeds
		helper        bool    // the second runs on one
		want          string
	}{{0.001, 0.02, false, "[1]"}, {0.02, 0.001, false, "[2]"}, {0.02, 0.019, false, "[]"}, {0.001, 0.02, true, "[]"}} {
		m := upgraded(t)
		m.segments("f", 60)
		m.assign(now, "f-1", "n1")
		m.do(state.AssignTasks{Assignments: []state.Assignment{{Task: "f-1", Node: "n2", Beside: 1}}, At: now})
		nodes := []Node{{ID: "n1", Slots: 1}, {ID: "n2", Slots: 1, Helper: row.helper}}
		fleet, at := m.watched(Mesh{Nodes: nodes}, map[state.NodeID]float64{"n1": row.first, "n2": row.second})
		stopped := []int{}
		for _, r := range Overtaken(m.s.View(), fleet, at) {
			stopped = append(stopped, r.Attempt)
		}
		if fmt.Sprint(stopped) != row.want {
			t.Errorf("%+v: got %v", row, stopped)
		}
	}
}

func TestIdleNodeHasAReason(t *testing.T) {
	noFont := func(m *mesh) {
		m.assign(now, "f-2", "n2")
		m.do(state.ReleaseTasks{Releases: []state.Release{{Task: "f-2", Attempt: 1, Cause: state.Moved, Reason: state.ReasonNoFont, Avoid: true}}, At: now})
	}
	lentTooOften := func(m *mesh) {
		for _, task := range []string{"f-2", "f-2", "f-3", "f-3"} {
			m.failed(task, now)
		}
	}
	for _, row := range []struct {
		node   Node
		before func(*mesh)
		want   Obstacle
	}{
		{Node{Line: 1e9}, nil, NoObstacle},
		{Node{Line: 1e9, Builds: 2}, nil, OtherBuild},
		{Node{Line: 1e9, DiskFree: 1e6}, nil, LacksDisk},
		{Node{Line: 1e9, Memory: 0.99}, nil, LacksMemory},
		{Node{Line: 1e3}, nil, SlowLine},
		{Node{Line: 1e9, Pace: 50}, nil, SlowProcessor},
		{Node{Line: 1e9}, noFont, LacksFont},
		{Node{Line: 1e9}, lentTooOften, NotLent},
	} {
		m := upgraded(t)
		m.largeFilm(3)
		m.assign(now, "f-1", "n1")
		if row.before != nil {
			row.before(m)
		}
		row.node.ID, row.node.Slots, row.node.Helper, row.node.Builds = "n2", 1, true, max(1, row.node.Builds)
		later, nodes := now.Add(10*time.Second), []Node{{ID: "n1", Slots: 1, Pace: 1, Builds: 1}, row.node}
		fleet := Mesh{Nodes: nodes, BuildMask: func(uint64, string) uint64 { return 0xf }}
		got, planned := Idle(m.s.View(), fleet, later), written(Plan(m.s.View(), fleet, later))
		if got["n2"] != row.want || got["n1"] != NoObstacle || (planned == "") == (row.want == NoObstacle) {
			t.Errorf("%+v: got %v and the plan %q, want %v", row.node, got, planned, row.want)
		}
	}
}

func TestTransferCountsTheBytesThatAHelperLacks(t *testing.T) {
	m := upgraded(t)
	m.add("ana", "f", state.NewTask{ID: "a", Kind: state.Segment, Reads: 5e6, Head: 10e6}, state.NewTask{ID: "b", Kind: state.Segment, Reads: 90e6, Head: 10e6})
	m.assign(now, "a", "n2")
	p := newPlanner(m.s.View(), Mesh{Nodes: []Node{{ID: "n2", Helper: true, Line: 1e6}, {ID: "n3", Helper: true, Line: 1e6}}}, now, state.Idle)
	k, _ := m.s.View().Task("b")
	for id, want := range map[state.NodeID]float64{"n2": 90, "n3": 100} {
		if got := p.transferSeconds(p.byID[id], &k, p.loanOf(&k)); got != want {
			t.Errorf("%s: got %v s, want %v", id, got, want)
		}
	}
}

func TestDuplicateEndsAJobWhoseHelperIsAlwaysAlmostDone(t *testing.T) {
	for name, claim := range map[string]func(seconds float64) float64{
		"stuck":    func(seconds float64) float64 { return min(0.99, seconds/3) },
		"creeping": func(seconds float64) float64 { return 1 - 1/(1+seconds) },
		"looping":  func(seconds float64) float64 { return math.Mod(seconds/5, 1) },
	} {
		s := newSimulation(t, 2, 1)
		s.pollEvery, s.nodes[1].Helper, s.nodes[1].Line, s.nodes[1].slow, s.nodes[1].claims = time.Second, true, 1e9, 1e6, claim
		s.add("ana", "f", shrinkingTasks("f", 120, 2, 0)...)
		if took := s.run(10 * time.Minute); !s.over() || took > 5*time.Minute {
			t.Errorf("%s: got %v for two minutes of work", name, took)
		}
	}
}
