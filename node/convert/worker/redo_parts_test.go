package worker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

func (m *mesh) raiseLevel() {
	m.must(state.RegisterNode{ID: "n1", Name: "node1", Level: state.Level})
	m.must(state.RaiseLevel{To: state.Level})
}

func TestRedoMakesOnlyTheLostPartAgain(t *testing.T) {
	m := newMesh(t)
	m.raiseLevel()
	m.run()
	m.film("f", 100)
	m.give("fa", "f1", "f2")
	m.untilTask("fj", state.Waiting)
	m.mu.Lock()
	delete(m.kept, blobs.RefOf([]byte("[0-2]")))
	m.mu.Unlock()
	for range partTries {
		m.give("fj")
		m.untilTask("fj", state.Waiting)
	}
	m.give("fj")
	m.untilTask("fj", state.Blocked)
	m.give("f1")
	m.untilTask("fj", state.Waiting)
	m.give("fj")
	if got, want := string(m.kept[m.until("f", state.Done).OutputRef]), "[0-2][2-4]sound"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRedoKeepsTheHeaderThatCanBeFinished(t *testing.T) {
	for _, row := range []struct{ name, makers, headers, available, want string }{
		{"the majority wins", "abac", "1211", "abc", "[1] [b]"},
		{"the majority is gone", "aaab", "1112", "b", "[0 1 2] [a]"},
		{"the only node was upgraded", "aaa", "112", "a", "[0 1] []"},
		{"one of two nodes was upgraded", "abab", "1112", "ab", "[3] [b]"},
	} {
		var segments []*state.Task
		for i, node := range nodeIDs(row.makers) {
			segments = append(segments, &state.Task{ID: state.TaskID(fmt.Sprint(i)), Node: node, Cost: 1, BeganAt: time.Unix(int64(i), 0)})
		}
		if got := fmt.Sprint(oddSegments(segments, strings.Split(row.headers, ""), nodeIDs(row.available))); got != row.want {
			t.Errorf("%s: got segments and nodes %s, want %s", row.name, got, row.want)
		}
	}
}
