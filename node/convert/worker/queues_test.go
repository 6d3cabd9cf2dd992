package worker

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"

	"malla/cluster/state"
	"malla/node/convert/plan"
)

func TestQueueLaneIsFair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newTaskQueues(1)
		var order []state.TaskID
		leaves := make(chan func(), 8)
		come := func(id string, owner state.UserID, p state.Priority) {
			go func() {
				leave, err := l.acquire(t.Context(), state.Task{ID: state.TaskID(id), Kind: state.Convert, Owner: owner, Priority: p, Cost: 1})
				if err != nil {
					t.Error(err)
					return
				}
				order = append(order, state.TaskID(id))
				leaves <- leave
			}()
			synctest.Wait()
		}
		come("films1", "ana", state.Normal)
		come("films2", "ana", state.Normal)
		come("low", "eva", state.Low)
		come("song", "bob", state.Normal)
		come("high", "ana", state.High)
		for range 5 {
			leave := <-leaves
			leave()
			synctest.Wait()
		}
		if got, want := fmt.Sprint(order), "[films1 high films2 song low]"; got != want {
			t.Errorf("order: %s, want %q", got, want)
		}
	})
}

func TestQueueMakesABusyUserWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newTaskQueues(2)
		quick := func(owner state.UserID) state.Task { return state.Task{Kind: state.Convert, Owner: owner, Cost: 1} }
		first, _ := l.acquire(t.Context(), quick("ana"))
		l.acquire(t.Context(), quick("ana"))
		var begun []state.UserID
		for _, owner := range []state.UserID{"ana", "bob"} {
			go func() {
				if _, err := l.acquire(t.Context(), quick(owner)); err == nil {
					begun = append(begun, owner)
				}
			}()
			synctest.Wait()
		}
		first()
		synctest.Wait()
		if fmt.Sprint(begun) != "[bob]" {
			t.Errorf("began: %v", begun)
		}
	})
}

func TestQueueHasNoHoleAfterACancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newTaskQueues(1)
		long := state.Task{Kind: state.Segment}
		leave, err := l.acquire(t.Context(), long)
		if err != nil {
			t.Fatal(err)
		}
		if other, err := l.acquire(t.Context(), state.Task{Kind: state.Convert, Cost: 1}); err != nil {
			t.Fatal(err)
		} else {
			other()
		}
		ctx, cancel := context.WithCancel(t.Context())
		go l.acquire(ctx, long)
		synctest.Wait()
		cancel()
		synctest.Wait()
		leave()
		again, err := l.acquire(t.Context(), long)
		if err != nil {
			t.Fatal(err)
		}
		again()
	})
}

func TestQueuesLimitTheTasksThatFollowUploadsApart(t *testing.T) {
	w := New(Config{Slots: 1})
	arriving := func(k state.Task) arrivingSource {
		return arrivingSource{completeSource: &completeSource{t: &taskRun{task: k}}}
	}
	piece := arriving(state.Task{Kind: state.AudioPiece, Cost: 1000})
	var leave func()
	for i := range plan.MaxFollowers {
		var err error
		if leave, err = piece.acquire(t.Context(), w.slots); err != nil {
			t.Fatalf("piece %d: %v", i, err)
		}
	}
	if _, err := piece.acquire(t.Context(), w.slots); err != errAwaitsUpload {
		t.Errorf("got %v for one more, want %v", err, errAwaitsUpload)
	}
	leave()
	for _, next := range []arrivingSource{piece, arriving(state.Task{Kind: state.Segment})} {
		if _, err := next.acquire(t.Context(), w.slots); err != nil {
			t.Errorf("%s: got %v, want a place", next.t.task.Kind, err)
		}
	}
}
