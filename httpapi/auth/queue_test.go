package auth

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"malla/cluster/state"
)

// Whoever fills the queue from one network makes nobody else wait for long, and is the one who is refused.
func TestNetworksTakeTurns(t *testing.T) {
	q := newQueue(1, 8)
	type one struct {
		name string
		turn chan error
	}
	var all []one
	join := func(name, network string) error {
		turn, err := q.join(network)
		if turn != nil {
			all = append(all, one{name, turn})
		}
		return err
	}
	for _, name := range []string{"at once", "f1", "f2", "f3", "f4", "f5", "f6", "f7", "f8"} {
		if err := join(name, "flood"); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	if err := join("f9", "flood"); !errors.Is(err, state.ErrBusy) {
		t.Errorf("one more of those who fill the queue: %v", err)
	}
	for _, name := range []string{"ana", "bob"} {
		if err := join(name, name); err != nil {
			t.Errorf("%s is refused: %v", name, err)
		}
	}
	var served, refused []string
	for range 9 {
		for _, x := range all {
			select {
			case err := <-x.turn:
				if err == nil {
					served = append(served, x.name)
				} else {
					refused = append(refused, x.name)
				}
			default:
			}
		}
		q.release()
	}
	if want := []string{"f1", "ana", "bob", "f2", "f3", "f4", "f5", "f6"}; !slices.Equal(served, want) {
		t.Errorf("served: %v, want %v", served, want)
	}
	if want := []string{"f7", "f8"}; !slices.Equal(refused, want) {
		t.Errorf("refused: %v, want %v", refused, want)
	}
	if q.free != 1 || q.capacityLeft != 8 || len(q.waiting)+len(q.order) != 0 {
		t.Errorf("afterwards the queue is %+v", q)
	}
}

// Where one network fills the queue, people elsewhere sign in nevertheless.
func TestPasswordQueueSurvivesAFlood(t *testing.T) {
	p, err := NewPasswords(cheap)
	if err != nil {
		t.Fatal(err)
	}
	check := func(network string) error {
		_, err := p.Check(context.WithValue(t.Context(), visitorKey{}, Visitor{Network: network}), p.dummy, "wrong horse")
		return err
	}
	for p.queue.capacityLeft > 0 {
		p.queue.join("203.0.113.1")
	}
	if err := check("203.0.113.1"); !errors.Is(err, state.ErrBusy) {
		t.Errorf("one more of a flood: %v", err)
	}
	done := make(chan error)
	go func() { done <- check("203.0.113.2") }()
	for {
		select {
		case err := <-done:
			if err != nil {
				t.Errorf("beside a flood: %v", err)
			}
			return
		default:
			p.queue.release()
		}
	}
}

// A right password is hashed once a minute. Another hash, as after a change, is not taken for it.
func TestPasswordThatWasRightIsCached(t *testing.T) {
	p, err := NewPasswords(cheap)
	if err != nil {
		t.Fatal(err)
	}
	now := start
	p.correct.now = func() time.Time { return now }
	before, _ := p.Hash(t.Context(), "contrase\u00f1a")
	after, _ := p.Hash(t.Context(), "contrase\u00f1a")
	if p.RecentlyVerified(before, "contrase\u00f1a") {
		t.Error("recalled before it was shown")
	}
	for password, want := range map[string]bool{"contrasen\u0303a": true, "contrasena": false} {
		if ok, err := p.Check(t.Context(), before, password); ok != want || err != nil || p.RecentlyVerified(before, password) != want {
			t.Errorf("%s: %v, %v", password, ok, err)
		}
	}
	if p.RecentlyVerified(after, "contrase\u00f1a") || p.RecentlyVerified("", "contrase\u00f1a") {
		t.Error("it is recalled of another hash")
	}
	now = now.Add(time.Minute)
	if p.RecentlyVerified(before, "contrase\u00f1a") {
		t.Error("recalled after a minute")
	}
	p.correct.add(after, "x")
	if len(p.correct.until) != 1 {
		t.Error("what is over is still in memory")
	}
}
