package node

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// doubtful is an agreement of one node whose clock may be in doubt.
type doubtful struct {
	*state.State
	doubt error
}

func (d *doubtful) Changed() <-chan struct{} { return nil }
func (d *doubtful) ClockError() error        { return d.doubt }
func (d *doubtful) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	entry, err := state.Encode(time.Now().String(), cmd)
	if err != nil {
		return state.Result{}, err
	}
	return d.Apply(d.Index()+1, entry)
}

// TestSweepWaitsWhileTheClockIsInDoubt: what it takes out of the trash is lost.
func TestSweepWaitsWhileTheClockIsInDoubt(t *testing.T) {
	d := &doubtful{State: state.New()}
	at := time.Now().Add(-48 * time.Hour)
	for _, cmd := range []state.Command{
		state.AddUser{ID: "u", Name: "ana", Password: "x", At: at},
		state.AddMedia{ID: "m", Owner: "u", Name: "a.mp3", Content: state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte("a")), Size: 1}}, At: at},
		state.RemoveMedia{ID: "m", Owner: "u", Keep: 24 * time.Hour, At: at},
	} {
		if _, err := d.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	inTrash := func() (n int) {
		for range d.View().TrashOf("u") {
			n++
		}
		return n
	}
	l := leader{state: d.State, cluster: d, settings: func() state.Settings { return state.Settings{} }, sweepEvery: time.Hour, log: slog.New(slog.DiscardHandler)}
	d.doubt = errors.New("it is eight days ahead")
	if again := l.sweep(t.Context()); inTrash() != 1 || again != time.Hour {
		t.Errorf("%d items are left in the trash, and the next look is in %v, want 1 and %v", inTrash(), again, time.Hour)
	}
	d.doubt = nil
	if l.sweep(t.Context()); inTrash() != 0 {
		t.Error("what is over stays in the trash although the clock is right again")
	}
}
