package state

import (
	"bytes"
	"slices"
	"testing"
	"time"
)

func TestPlayQueueComesFromTheLastDevice(t *testing.T) {
	st := agreed(t)
	st.ok(SetPlayQueue{PlayQueue: PlayQueue{User: "u1", Items: []MediaID{"m1", "m2", "m1"}, Current: 2, Seconds: 7, At: now, By: "phone"}})
	st.ok(SetPlayQueue{PlayQueue: PlayQueue{User: "u1", Current: 1, Seconds: 9, At: now.Add(time.Minute), By: "car"}, Same: true})
	var b bytes.Buffer
	if err := st.s.Snapshot().Write(&b); err != nil {
		t.Fatal(err)
	}
	other := New()
	if err := other.Restore(&b); err != nil {
		t.Fatal(err)
	}
	if q, ok := other.View().PlayQueue("u1"); !ok || !slices.Equal(q.Items, []MediaID{"m1", "m2", "m1"}) || q.Current != 1 || q.Seconds != 9 || q.By != "car" {
		t.Errorf("from a snapshot: %+v", q)
	}
	if _, ok := st.s.View().PlayQueue("u2"); ok {
		t.Error("another user has one")
	}
	st.refused(SetPlayQueue{PlayQueue: PlayQueue{User: "u1", Current: 3}, Same: true}, Invalid)
	st.refused(SetPlayQueue{PlayQueue: PlayQueue{User: "u1", Items: make([]MediaID, MaxPlayQueue+1)}}, Invalid)
	st.refused(SetPlayQueue{PlayQueue: PlayQueue{User: "gone", Items: []MediaID{"m1"}}}, NotFound)
	st.ok(SetPlayQueue{PlayQueue: PlayQueue{User: "u1"}})
	if _, ok := st.s.View().PlayQueue("u1"); ok {
		t.Error("an empty one stays")
	}
	st.ok(SetPlayQueue{PlayQueue: PlayQueue{User: "u1"}, Same: true})
}
