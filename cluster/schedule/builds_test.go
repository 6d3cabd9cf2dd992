package schedule

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
)

// plannedOn counts the tasks that a plan gives to each node.
func (m *mesh) plannedOn(at time.Time, nodes ...Node) string {
	counts := map[state.NodeID]int{}
	for _, a := range Plan(m.s.View(), Mesh{Nodes: nodes, BuildMask: func(uint64, string) uint64 { return 0xf }}, at) {
		counts[a.Node]++
	}
	return fmt.Sprint(counts)
}

func TestBuildsThatDifferDoNotShareAFilm(t *testing.T) {
	nodes := []Node{{ID: "n1", Slots: 3, Builds: 0x11}, {ID: "n2", Slots: 2, Builds: 0x12}, {ID: "n3", Slots: 2, Builds: 0x22}}
	for _, row := range []struct {
		name, want string
		before     func(*mesh)
	}{
		{"the most slots win", "map[n2:2 n3:2]", func(*mesh) {}},
		{"a film stays where it began", "map[n1:2]", func(m *mesh) { m.assign(now, "f-1", "n1") }},
		{"finished work counts more", "map[n1:3]", func(m *mesh) { m.finish("f-1", "n1", 0, 0); m.assign(now, "f-2", "n2") }},
		{"its build is gone", "map[n2:2 n3:2]", func(m *mesh) { m.finish("f-1", "n4", 0, 0) }},
		{"its build keeps failing", "map[n2:2 n3:2]", func(m *mesh) { m.finish("f-1", "n1", 0, 0); m.failed("f-2", now); m.failed("f-2", now) }},
		{"a second film takes the free node", "map[n1:3]", func(m *mesh) {
			m.assign(now, "f-1", "n2", "f-2", "n2", "f-3", "n3", "f-4", "n3")
			m.film("ana", "g", 9)
		}},
	} {
		m := newMesh(t)
		m.film("ana", "f", 9)
		row.before(m)
		if got := m.plannedOn(now, nodes...); got != row.want {
			t.Errorf("%s: got %s, want %s", row.name, got, row.want)
		}
	}
}

func TestFailedSegmentWaitsForABusyHealthyNode(t *testing.T) {
	m := newMesh(t)
	m.film("ana", "f", 2)
	m.assign(now, "f-1", "n2")
	m.failed("f-2", now)
	if got := m.plannedOn(now.Add(5*time.Minute), Node{ID: "n1", Slots: 1}, Node{ID: "n2", Slots: 1}); got != "map[]" {
		t.Errorf("got %s, want no assignment", got)
	}
}

func TestFailedSegmentSavesItsLastAttemptForAnAbsentHealthyNode(t *testing.T) {
	m := newMesh(t)
	m.film("ana", "f", 2)
	m.finish("f-1", "n2", 0, 0)
	for range state.MaxAttempts - 1 {
		m.failed("f-2", now)
	}
	if got := m.plannedOn(now.Add(10*time.Minute), Node{ID: "n1", Slots: 1}); got != "map[n1:1]" {
		t.Errorf("got %s, want no wait for a node that is no member", got)
	}
	m.do(state.RegisterNode{ID: "n2", Name: "n2", Level: state.Level})
	for after, want := range map[time.Duration]string{10 * time.Minute: "map[]", 20 * time.Minute: "map[n1:1]"} {
		if got := m.plannedOn(now.Add(after), Node{ID: "n1", Slots: 1}); got != want {
			t.Errorf("after %v: got %s, want %s", after, got, want)
		}
	}
}

func TestMemoryEstimatesLimitSegmentsBeforeTheyUseAny(t *testing.T) {
	m, node := newMesh(t), Node{ID: "n1", Slots: 24, MemoryFree: 25e9}
	m.do(state.RaiseLevel{To: state.FilmLevel})
	var tasks []state.NewTask
	for i := range 24 {
		tasks = append(tasks, state.NewTask{ID: state.TaskID(fmt.Sprint(i)), Kind: state.Segment, Memory: 4e9})
	}
	m.add("ana", "film", tasks...)
	m.assign(now, "0", "n1", "1", "n1")
	if got, want := m.plannedOn(now.Add(time.Minute), node), "map[n1:3]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBuildsGiveAFilmToTheGroupThatFinishesFirst(t *testing.T) {
	for _, row := range []struct {
		name   string
		laptop Node
		films  int
		want   string
	}{
		{"more slots prove nothing", Node{Slots: 4}, 1, "map[n1:2]"},
		{"many more do", Node{Slots: 16}, 1, "map[pc:9]"},
		{"it is slow", Node{Slots: 16, Pace: 12}, 1, "map[n1:2]"},
		{"it is fast", Node{Slots: 2, Pace: 0.5}, 1, "map[pc:2]"},
		{"its memory is full", Node{Slots: 16, Pace: 0.5, Memory: 0.99}, 1, "map[n1:2]"},
		{"it takes the second film", Node{Slots: 2}, 2, "map[n1:2 pc:2]"},
	} {
		m := newMesh(t)
		for i := range row.films {
			m.film("ana", fmt.Sprint("f", i), 9)
		}
		row.laptop.ID, row.laptop.Helper, row.laptop.Builds = "pc", true, 2
		if got := m.plannedOn(now, Node{ID: "n1", Slots: 2, Builds: 1, Pace: 1}, row.laptop); got != row.want {
			t.Errorf("%s: got %s, want %s", row.name, got, row.want)
		}
	}
}

func TestBuildsLetAGroupThatReturnsContinue(t *testing.T) {
	m := newMesh(t)
	m.film("ana", "f", 9)
	for _, task := range []string{"f-1", "f-2", "f-3", "f-4"} {
		m.finish(task, "pc", time.Minute, 0)
	}
	desktop := Node{ID: "n1", Slots: 1, Builds: 1}
	if got := m.plannedOn(now, desktop); got != "map[n1:1]" {
		t.Errorf("while it is away: got %s, want no wait", got)
	}
	m.finish("f-5", "n1", time.Second, 0)
	if got := m.plannedOn(now, desktop, Node{ID: "pc", Slots: 1, Helper: true, Builds: 2}); got != "map[pc:1]" {
		t.Errorf("got %s, want the group with most of the film", got)
	}
}

func TestBuildsAreChosenAlikeForPlansAndReleases(t *testing.T) {
	m := upgraded(t)
	m.film("ana", "a", 10)
	m.film("ana", "b", 10)
	m.finish("a-1", "n1", time.Minute, 0)
	m.assign(now, "a-2", "n1", "b-1", "n2")
	nodes := []Node{{ID: "n1", Slots: 1, Pace: 1, Builds: 1}, {ID: "n2", Slots: 2, Pace: 3, Builds: 2}}
	p := newPlanner(m.s.View(), Mesh{Nodes: nodes, BuildMask: func(uint64, string) uint64 { return 0xf }}, now, state.Idle)
	second, _ := m.s.View().Task("b-1")
	if barred, planned := p.barredFrom(&second, loan{}), m.plannedOn(now, nodes...); barred["n2"] || planned != "map[n2:1]" {
		t.Errorf("got the barred nodes %v and the plan %s, want the second film to stay on n2", barred, planned)
	}
}
