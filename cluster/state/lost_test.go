package state

import (
	"slices"
	"testing"
	"time"

	"malla/blobs"
)

func TestLostFilesAreMarkedUntilTheirBytesTurnUp(t *testing.T) {
	st := begin(t)
	one, two := song("m1", "a.mp3", "one"), song("m2", "b.mp3", "two")
	st.ok(one)
	st.ok(two)
	lost := one.Content.Blob.Ref
	st.refused(MarkLost{Blobs: []blobs.Ref{lost}, At: now}, Busy) // older nodes do not know it
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: Level})

	before := st.s.View().MediaChanged()
	st.ok(MarkLost{Blobs: []blobs.Ref{lost, blobs.RefOf([]byte("nobody's"))}, At: now})
	st.ok(MarkLost{Blobs: []blobs.Ref{lost}, At: now.Add(time.Hour)})
	if got := st.lostNames(); !slices.Equal(got, []string{"a.mp3"}) || st.s.View().MediaChanged() == before {
		t.Errorf("lost are %v", got)
	}
	m, _ := st.s.View().Media("m1")
	if since := st.s.View().LostSince(&m); !since.Equal(now) {
		t.Errorf("lost since %v", since)
	}
	st.ok(MarkFound{Blobs: []blobs.Ref{lost}})
	if got := st.lostNames(); len(got) > 0 {
		t.Errorf("they turned up, and %v are lost, want none", got)
	}

	st.ok(MarkLost{Blobs: []blobs.Ref{lost}, At: now})
	again := one
	again.ID = "m3"
	if id := st.ok(again); id != "m1" || len(st.lostNames()) > 0 {
		t.Errorf("the original was uploaded again: item %s, and %v are lost, want id \"m1\" and len(st.lostNames()) 0", id, st.lostNames())
	}
}

func (st *story) lostNames() (names []string) {
	for m := range st.s.View().LostMedia() {
		names = append(names, m.Name)
	}
	return names
}
