package schedule

import (
	"fmt"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// largeFilm queues n segments, each of 100 MB and 60 s.
func (m *mesh) largeFilm(n int) {
	m.t.Helper()
	sum := blobs.RefOf([]byte("film"))
	blob := blobs.Blob{Ref: sum, Size: int64(n) * 100e6, SHA256: sum}
	m.do(state.AddMedia{ID: "film", Owner: "ana", Name: "a.mkv", At: now, Content: state.Content{Blob: blob}})
	var tasks []state.NewTask
	for i := range n {
		tasks = append(tasks, state.NewTask{ID: state.TaskID(fmt.Sprint("f-", i+1)), Kind: state.Segment, Cost: 60, From: 100 * i, To: 100 * (i + 1)})
	}
	m.do(state.AddJob{ID: "f", Owner: "ana", Media: "film", Format: "mp4", Tasks: tasks, At: now})
}

func TestHelperGetsWorkOnlyIfItsLineSavesTime(t *testing.T) {
	for _, row := range []struct {
		name     string
		segments int
		slots    int // of the member
		helper   Node
		want     string
	}{
		{"a fast line fills all slots", 6, 2, Node{Line: 100e6}, "map[n1:2 pc:4]"},
		{"a slow line is of no use for a short film", 6, 2, Node{Line: 0.2e6}, "map[n1:2]"},
		{"but for one segment of a long film", 25, 2, Node{Line: 0.2e6}, "map[n1:2 pc:1]"},
		{"or if nobody else converts", 6, 0, Node{Line: 0.2e6}, "map[pc:4]"},
		{"the last segment stays at home", 1, 2, Node{Line: 100e6}, "map[n1:1]"},
		{"its disk is too small", 6, 2, Node{Line: 100e6, DiskFree: 150e6}, "map[n1:2]"},
	} {
		m := newMesh(t)
		m.largeFilm(row.segments)
		row.helper.ID, row.helper.Slots, row.helper.Helper = "pc", 4, true
		if got := m.plannedOn(now, Node{ID: "n1", Slots: row.slots}, row.helper); got != row.want {
			t.Errorf("%s: got %s, want %s", row.name, got, row.want)
		}
	}
}

func TestHelperGetsNeitherLastAttemptsNorAudio(t *testing.T) {
	m := newMesh(t)
	m.film("ana", "f", 1)
	m.failed("f-1", now)
	m.failed("f-1", now)
	m.add("bob", "g", state.NewTask{ID: "sound", Kind: state.Audio, Cost: 2})
	pc, later := Node{ID: "pc", Slots: 4, Helper: true, Line: 1e9}, now.Add(time.Hour)
	if got := m.plannedOn(later, Node{ID: "n2", Slots: 1}, pc); got != "map[n2:2]" {
		t.Errorf("beside a member: got %s, want both tasks there", got)
	}
	if got := written(Plan(m.s.View(), Mesh{Nodes: []Node{pc}}, later)); got != "sound>pc f-1>pc" {
		t.Errorf("alone: got %s, want both, which its host runs", got)
	}
}

func TestHelperConvertsForAReplacingRuleOnlyWithPermission(t *testing.T) {
	for _, allowed := range []bool{false, true} {
		m := newMesh(t)
		m.do(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: now})
		m.do(state.RaiseLevel{To: state.Level})
		m.do(state.AddRule{Rule: state.ConversionRule{
			ID: "r", Owner: "ana", Folder: state.Root, Preset: state.Preset{Name: "small"}, Replace: true, AllowsHelpers: allowed, CreatedAt: now,
		}})
		job := &state.Job{Rule: "r", Replaces: true}
		if MayLend(job, &state.Task{Kind: state.Segment}, m.s.View()) != allowed || MayLend(job, &state.Task{Kind: state.Convert}, m.s.View()) != allowed {
			t.Errorf("allowed: %v, but the opposite is planned", allowed)
		}
		job = &state.Job{Replaces: true, Replacement: &state.Replacement{AllowsHelpers: allowed}}
		if MayLend(job, &state.Task{Kind: state.Segment}, m.s.View()) != allowed {
			t.Errorf("allowed for a temporary job: %v, but the opposite is planned", allowed)
		}
	}
}

func TestHelperHasTimeToFindAnotherHost(t *testing.T) {
	m := newMesh(t)
	m.film("ana", "f", 1)
	m.assign(now, "f-1", "pc")
	var tracker OfflineTracker
	lost := func(after time.Duration) []state.Release {
		return tracker.Lost(m.s.View(), map[state.NodeID]Presence{"pc": Calling}, 2*time.Second, now.Add(after))
	}
	if first, soon, late := lost(0), lost(12*time.Second), lost(20*time.Second); len(first)+len(soon) > 0 || len(late) != 1 || late[0].Cause != state.Moved {
		t.Errorf("got %v, %v and %v, want it moved only in the end", first, soon, late)
	}
}

func TestHelperGetsItsNextSegmentInAdvance(t *testing.T) {
	for _, row := range []struct {
		segments int
		done     float64
		want     string
	}{{5, 0.2, ""}, {5, 0.9, "f-3>pc"}, {3, 0.9, ""}} {
		m := newMesh(t)
		m.largeFilm(row.segments)
		m.assign(now, "f-1", "n1", "f-2", "pc")
		heard := Reports{"n1": {"f-1": {Fraction: row.done}}, "pc": {"f-2": {Fraction: row.done}}}
		nodes := []Node{{ID: "n1", Slots: 1}, {ID: "pc", Slots: 1, Helper: true, Line: 1e9}}
		if got := written(Plan(m.s.View(), Mesh{Nodes: nodes, Ending: heard.Ending()}, now)); got != row.want {
			t.Errorf("%+v: got %q", row, got)
		}
	}
}
