package previews

import (
	"fmt"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// songsOf is a state with songs of one user, the last the newest.
func songsOf(t *testing.T, songs int) *state.State {
	t.Helper()
	s := state.New()
	at := time.Date(2026, 5, 6, 7, 8, 9, 0, time.UTC)
	must(t, s, state.RaiseLevel{To: state.Level}, state.AddUser{ID: "u", Name: "ana", Password: "x", At: at})
	for i := range songs {
		name := fmt.Sprint("song", i)
		ref := blobs.RefOf([]byte(name))
		must(t, s, state.AddMedia{ID: state.MediaID(name), Owner: "u", Name: name, At: at.Add(time.Duration(i) * time.Hour), Content: state.Content{Kind: "audio", Blob: blobs.Blob{Ref: ref, SHA256: ref, Size: 1}}})
	}
	return s
}

func must(t *testing.T, s *state.State, cmds ...state.Command) {
	t.Helper()
	for _, cmd := range cmds {
		data, err := state.Encode("", cmd)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.Apply(s.View().Index()+1, data); err != nil {
			t.Fatalf("%+v: %v", cmd, err)
		}
	}
}

// next is what a node takes next that does nothing else.
func next(q *queue, s *state.State, now time.Time, d assignment) *state.Media {
	if m := q.nextRequested(s.View(), now, "n"); m != nil {
		return m
	}
	return q.next(s.View(), now, d)
}

// taken lists what a node takes one after the other, each with those looks then.
func taken(t *testing.T, s *state.State, q *queue, now time.Time, d assignment, looks state.Previews) (ids []state.MediaID) {
	t.Helper()
	for len(ids) < 20 {
		m := next(q, s, now, d)
		if m == nil {
			return ids
		}
		ids = append(ids, m.ID)
		must(t, s, state.SetLooks{ID: m.ID, Blob: m.Content.Blob.Ref, Looks: looks})
	}
	return ids
}

func TestQueuePutsRequestedBeforeNewest(t *testing.T) {
	s, now := songsOf(t, 4), time.Now()
	alone := assignment{"a", []blobs.Holder{{ID: "a", Weight: 1}}}
	q := newQueue(0)
	q.postpone("song2", now, time.Minute)
	q.request("song1")
	q.request("gone")
	made := state.Previews{Pack: blobs.Blob{Ref: blobs.RefOf([]byte("pack")), Size: 1}}
	if got := taken(t, s, &q, now, alone, made); fmt.Sprint(got) != "[song1 song3 song0]" {
		t.Errorf("%v", got)
	}
	if got := taken(t, s, &q, now.Add(time.Hour), alone, made); fmt.Sprint(got) != "[song2]" {
		t.Errorf("later %v", got)
	}
	q.request("song1")
	if got := taken(t, s, &q, now, alone, made); len(got) != 0 || q.pending.Len() != 0 {
		t.Errorf("made again: %v", got)
	}
}

func TestQueueDoesNotScanAllItemsForAPicture(t *testing.T) {
	s, q := songsOf(t, 500), newQueue(0)
	alone := assignment{"a", []blobs.Holder{{ID: "a", Weight: 1}}}
	if allocs := testing.AllocsPerRun(5, func() { q.next(s.View(), time.Now(), alone) }); allocs > 250 {
		t.Errorf("it makes %.0f things to find the next of 500, want at most 250", allocs)
	}
}

func TestQueueDelaysNewItems(t *testing.T) {
	s, q := songsOf(t, 2), newQueue(30*time.Minute)
	alone := assignment{"a", []blobs.Holder{{ID: "a", Weight: 1}}}
	last, _ := s.View().Media("song1")
	if m := q.next(s.View(), last.CreatedAt.Add(time.Minute), alone); m == nil || m.ID != "song0" {
		t.Errorf("first comes %+v, want ID \"song0\"", m)
	}
	q.request("song1")
	if m := q.nextRequested(s.View(), time.Now(), "n"); m == nil || m.ID != "song1" {
		t.Errorf("who waits gets %+v, want ID \"song1\"", m)
	}
}

func TestWhoeverAsksAgainAndAgainDoesNotHaveItTriedEachTime(t *testing.T) {
	s, q, now := songsOf(t, 1), newQueue(0), time.Now()
	tries := 0
	for range 9 {
		q.request("song0")
		if m := q.nextRequested(s.View(), now, "n"); m != nil {
			tries++
			q.postpone(m.ID, now, retryDelay)
		}
	}
	if tries != maxEagerRetries {
		t.Errorf("%d tries, want %v", tries, maxEagerRetries)
	}
	q.request("song0")
	if q.nextRequested(s.View(), now.Add(maxRetryDelay), "n") == nil {
		t.Error("it is never tried again")
	}
}

func TestQueueDropsAnItemThatFailsTwice(t *testing.T) {
	s, q := songsOf(t, 1), newQueue(0)
	tries := 0
	for m := q.next(s.View(), time.Now(), assignment{"a", []blobs.Holder{{ID: "a", Weight: 1}}}); m != nil && tries < 9; tries++ {
		must(t, s, state.SetLooks{ID: m.ID, Blob: m.Content.Blob.Ref, Looks: state.Previews{Failed: m.Looks.Failed + 1}})
		m = q.next(s.View(), time.Now(), assignment{"a", []blobs.Holder{{ID: "a", Weight: 1}}})
	}
	if tries != 2 {
		t.Errorf("%d tries, want 2", tries)
	}
}

func TestQueueGivesEachItemToOneNode(t *testing.T) {
	all := []blobs.Holder{{ID: "a", Weight: 1}, {ID: "b", Weight: 1}, {ID: "c", Weight: 1}}
	who := func(b blobs.Blob, there ...blobs.Holder) (names string) {
		for _, h := range all {
			if (assignment{h.ID, there}).mine()(b) {
				names += h.ID
			}
		}
		return names
	}
	shares := map[string]int{}
	for i := range 300 {
		b := blobs.Blob{SHA256: blobs.RefOf([]byte{byte(i), byte(i >> 8)})}
		first := who(b, all...)
		if len(first) != 1 || first != blobs.Place(b.SHA256, all, 3)[0].ID {
			t.Fatalf("%q make it", first)
		}
		shares[first]++
		if then := who(b, all[1:]...); len(then) != 1 || first != "a" && then != first {
			t.Fatalf("without a %q make what %s did", then, first)
		}
	}
	if len(shares) != 3 || who(blobs.Blob{}) != "" {
		t.Errorf("%v", shares)
	}
}
