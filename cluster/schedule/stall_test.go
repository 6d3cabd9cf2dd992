package schedule

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
)

const stallAfter = time.Minute

func TestStalled(t *testing.T) {
	says := func(f Progress) Reports { return Reports{"n1": {"t": f}} }
	half := Progress{Fraction: 0.5, Speed: 2}
	for _, row := range []struct {
		name  string
		heard func(second int) Reports
		want  string // reasons, by second
	}{
		{"it gets on", func(s int) Reports { return says(Progress{Fraction: float64(s) / 1000}) }, "map[]"},
		{"only its speed changes", func(s int) Reports { return says(Progress{Fraction: 0.5, Speed: float64(s)}) }, "map[]"},
		{"it waits on its node", func(int) Reports { return says(Progress{Waiting: true}) }, "map[]"},
		{"it stands still from the beginning", func(int) Reports { return says(half) }, "map[60:it made no progress for 1m0s]"},
		{"it stops", func(s int) Reports { return says(Progress{Fraction: float64(min(s, 30))}) }, "map[90:it made no progress for 1m0s]"},
		{"it waits, begins and stops", func(s int) Reports {
			if s < 30 {
				return says(Progress{Waiting: true})
			}
			return says(half)
		}, "map[90:it made no progress for 1m0s]"},
		{"its node does not know it", func(int) Reports { return Reports{"n1": {}} }, "map[60:its node did not begin it within 1m0s]"},
		{"its node does not answer", func(int) Reports { return Reports{"n2": {}} }, "map[60:its node did not answer for 1m0s]"},
		{"its node stops answering", func(s int) Reports {
			if s <= 20 {
				return says(Progress{Fraction: float64(s)})
			}
			return nil
		}, "map[80:its node did not answer for 1m0s]"},
		{"its node answers now and then", func(s int) Reports {
			if s%20 == 0 {
				return says(Progress{Fraction: float64(s)})
			}
			return nil
		}, "map[]"},
	} {
		m := newMesh(t)
		m.long("ana", "t")
		m.assign(now.Add(-time.Hour), "t", "n1") // under another leader
		var w StallDetector
		ended := map[int]string{}
		for s := 0; s <= 100 && len(ended) == 0; s += 2 {
			for _, r := range w.Stalled(m.s.View(), row.heard(s), stallAfter, now.Add(time.Duration(s)*time.Second)) {
				if r.Task != "t" || r.Attempt != 1 || r.Cause != state.Stalled {
					t.Errorf("%s: %+v, want Task \"t\" and Attempt 1 and Cause %q", row.name, r, state.Stalled)
				}
				ended[s] = r.Reason
			}
		}
		if fmt.Sprint(ended) != row.want {
			t.Errorf("%s: %v, want %s", row.name, ended, row.want)
		}
	}
}

func TestStallWatchRestartsAfterAPause(t *testing.T) {
	m := newMesh(t)
	m.long("ana", "t")
	m.assign(now, "t", "n1")
	var w StallDetector
	heard := Reports{"n1": {"t": {Fraction: 0.5}}}
	w.Stalled(m.s.View(), heard, stallAfter, now)
	if r := w.Stalled(m.s.View(), heard, stallAfter, now.Add(time.Hour)); len(r) != 0 {
		t.Errorf("after a pause: %v, want none", r)
	}
}

func TestStallTimeIsPerAttempt(t *testing.T) {
	m := newMesh(t)
	m.long("ana", "t")
	m.moved("t")
	m.assign(now, "t", "n1")
	var w StallDetector
	stuck := Reports{"n1": {"t": {Fraction: 0.5}}}
	at := func(s int) []state.Release {
		return w.Stalled(m.s.View(), stuck, stallAfter, now.Add(time.Duration(s)*time.Second))
	}
	for s := 0; s < 60; s += 10 {
		if r := at(s); len(r) > 0 {
			t.Fatalf("after %d s: %v, want none", s, r)
		}
	}
	m.do(state.ReleaseTasks{Releases: []state.Release{{Task: "t", Attempt: 2, Cause: state.Moved}}, At: now})
	m.assign(now, "t", "n1")
	for s := 60; s < 120; s += 10 {
		if r := at(s); len(r) > 0 {
			t.Fatalf("after %d s: %v, want none", s, r)
		}
	}
	if r := at(120); len(r) != 1 || r[0].Attempt != 3 {
		t.Errorf("got %v, want length 1 and r[0].Attempt 3", r)
	}
}

func TestStallsCountAgainstTheNode(t *testing.T) {
	m := newMesh(t)
	m.do(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: now})
	m.do(state.RaiseLevel{To: state.FilmLevel})
	m.long("ana", "t")
	m.assign(now, "t", "n1")
	var w StallDetector
	var releases []state.Release
	for s := 0; releases == nil; s++ {
		releases = w.Stalled(m.s.View(), nil, stallAfter, now.Add(time.Duration(s)*time.Second))
	}
	m.do(state.ReleaseTasks{Releases: releases, At: now.Add(stallAfter)})
	if n, _ := m.s.View().Node("n1"); n.Suspicions != 1 || n.Failed != 1 {
		t.Errorf("got %d failures in a row and %d in all, want 1 and 1", n.Suspicions, n.Failed)
	}
}
