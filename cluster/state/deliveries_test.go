package state

import (
	"slices"
	"testing"
	"time"
)

func hooked(t *testing.T) *story {
	st := agreed(t)
	st.ok(AddWebhook{Webhook{ID: "w", Owner: "u1", Events: EventTypes, Secret: []byte("s")}})
	return st
}

func TestDeliveriesAreRetriedForADay(t *testing.T) {
	st := hooked(t)
	st.ok(song("m1", "a.mp3", "a"))
	var waits []time.Duration
	d, _ := st.s.View().Delivery("w", 1)
	for d.State == DeliveryPending {
		failed := NoteDeliveries{Webhook: "w", Attempts: []DeliveryAttempt{{Number: 1, Attempt: d.Attempts + 1, State: DeliveryPending, At: d.Due}}}
		st.ok(failed)
		st.ok(failed) // as from a second leader
		d, _ = st.s.View().Delivery("w", 1)
		waits = append(waits, d.Due.Sub(d.TriedAt))
	}
	if d.State != DeliveryFailed || waits[0] != 5*time.Second || d.Attempts != len(waits) || d.TriedAt.Sub(now).Truncate(24*time.Hour) != 24*time.Hour {
		t.Errorf("got %+v after the waits %v", d, waits)
	}
}

func TestDeliveriesAreLimited(t *testing.T) {
	st := hooked(t)
	all := &tx{records: st.s.View().records.next(), index: st.index + 1}
	done := NoteDeliveries{Webhook: "w"}
	for n := range uint64(MaxBacklog + 3) {
		all.emit("u1", Event{Type: MediaAddedEvent, At: now})
		all.emit("u2", Event{Type: MediaAddedEvent, At: now})
		done.Attempts = append(done.Attempts, DeliveryAttempt{Number: n + 1, Attempt: 1, State: Delivered, At: now})
	}
	if w, _ := all.view().Webhook("w"); all.view().Backlog("w") != MaxBacklog || w.Dropped != 3 {
		t.Errorf("%d are pending, and %d were dropped, want %v and 3", all.view().Backlog("w"), w.Dropped, MaxBacklog)
	}
	if _, err := done.apply(all); err != nil || deliveries.Len(all.records) != KeptDeliveries {
		t.Errorf("%d are kept, %v, want %v", deliveries.Len(all.records), err, KeptDeliveries)
	}
}

func TestWebhooksEndWithAllTokens(t *testing.T) {
	for _, endTokens := range []bool{false, true} {
		st := hooked(t)
		st.ok(song("m1", "a.mp3", "a"))
		all := &tx{records: st.s.View().records.next(), index: st.index + 1}
		u, _ := all.view().User("u1")
		all.setPassword(&u, "new", endTokens)
		if _, stays := all.view().Webhook("w"); stays == endTokens || (all.view().Backlog("w") == 0) != endTokens {
			t.Errorf("tokens end: %t; the webhook stays: %t", endTokens, stays)
		}
	}
}

func TestDeliveriesSayOnceThatPreviewsAreReady(t *testing.T) {
	st := hooked(t)
	ready := func() (all []Event) {
		for d := range st.s.View().Deliveries("w") {
			if d.Event.Type == PreviewsReadyEvent {
				all = append(all, d.Event)
			}
		}
		return all
	}
	st.ok(AddWebhook{Webhook{ID: "older", Owner: "u1", Events: []EventType{JobCompletedEvent}, Secret: []byte("s")}})
	first := song("m1", "a.mp3", "a")
	st.ok(first)
	set := SetLooks{ID: "m1", Blob: first.Content.Blob.Ref, Looks: Previews{Failed: 1}, At: now.Add(time.Minute)}
	st.ok(set)
	if got := ready(); got != nil {
		t.Errorf("got %+v before there are previews, want nothing", got)
	}

	set.Looks = Previews{Pack: song("", "", "pack").Content.Blob, Parts: []string{Poster}}
	st.ok(set)
	st.ok(set)
	st.ok(song("m2", "copy.mp3", "a"))
	ladder := song("m3", "film.hls.zip", "ladder")
	ladder.Content.Kind = Ladder
	st.ok(ladder)
	want := []Event{
		{Type: PreviewsReadyEvent, At: ladder.At, Media: "m3"}, {Type: PreviewsReadyEvent, At: first.At, Media: "m2"},
		{Type: PreviewsReadyEvent, At: set.At, Media: "m1"},
	}
	if got := ready(); !slices.Equal(got, want) || st.s.View().Backlog("older") != 0 {
		t.Errorf("got %+v, and %d for another webhook, want %+v and 0", got, st.s.View().Backlog("older"), want)
	}
}
