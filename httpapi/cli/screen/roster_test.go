package screen

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
)

func idle(node string, code api.IdleCode) api.IdleNode {
	return api.IdleNode{Node: node, Idle: code.Explained()}
}

func TestRosterTellsEachReasonOnceAndSumsUp(t *testing.T) {
	b, f := filmBoard()
	desk, slow, full := idle("desk", api.IdleOnePiece), idle("pi", api.IdleSpeed), idle("pi", api.IdleMemory)
	for _, now := range [][]api.IdleNode{{slow}, {slow}, nil, {desk, slow}, {full}, nil} {
		job := film()
		job.IdleNodes = now
		b.SetJob(f, job, at(20))
		b.SetJob(b.File("other", "other.mkv", 1), api.Job{ID: "other", IdleNodes: now}, at(20))
	}
	if got, want := b.TakeEvents(), []string{slow.String(), desk.String(), full.String()}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, again := b.TakeUnused(), b.TakeUnused(); !slices.Equal(got, []api.IdleNode{full}) || again != nil {
		t.Errorf("got %v and then %v, want once the node that did nothing, with its last reason", got, again)
	}
}

func TestRosterNamesNoRemovedNode(t *testing.T) {
	b, f := filmBoard()
	b.SetJob(f, api.Job{IdleNodes: []api.IdleNode{idle("pi", api.IdleSpeed)}}, at(20))
	b.SetNodes(append(mesh("alive", "alive", "alive"), api.NodeStatus{Name: "pi"}))
	b.SetNodes(mesh("dead", "alive", "alive")[:2])

	got := b.WithoutRemoved(map[string]int{"attic": 1, "new": 2, "laptop": 3, api.RemovedNode: 4})
	if want := map[string]int{"attic": 1, "new": 2, api.RemovedNode: 7}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := b.TakeUnused(); got != nil {
		t.Errorf("got %v, want no advice for a removed node", got)
	}
}

func TestLaneSaysWhyItsNodeHasNoWork(t *testing.T) {
	b, _ := filmBoard()
	nodes := mesh("alive", "alive", "alive")
	nodes[2].Idle = new(api.IdleMemory.Explained())
	b.SetNodes(nodes)
	if got := shown(b, 80, 24); !strings.Contains(got, "it has too little free memory") {
		t.Errorf("got\n%s\nwant the laptop's reason", got)
	}
}
