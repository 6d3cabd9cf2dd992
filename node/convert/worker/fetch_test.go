package worker

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

func TestFetchWaitsForTheNodesThatHaveTheInput(t *testing.T) {
	for name, size := range map[string]int{"of one chunk": 100, "of which a segment reads a part": blobs.ChunkSize + 1<<20} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := newMesh(t)
				w, _ := m.start()
				m.film("f", size)
				m.leave(fetchTimeout - time.Minute)
				m.give("fa", "f1", "f2")
				<-time.After(fetchTimeout / 2)
				synctest.Wait()
				if n := waiting(w); n != 3 {
					t.Errorf("the leader is told of %d tasks that wait, and takes the others for stuck, want 3", n)
				}
				<-time.After(fetchTimeout / 2)
				m.untilTask("fj", state.Waiting)
				for k := range m.state.View().TasksOf("f") {
					if len(k.Tries) > 0 {
						t.Errorf("%s: %+v, want none", k.ID, k.Tries)
					}
				}
			})
		})
	}
}

// parted is a mesh in which all parts of film f are made.
func parted(t *testing.T) (*mesh, *Worker) {
	m := newMesh(t)
	w, _ := m.start()
	m.film("f", 100)
	m.give("fa", "f1", "f2")
	m.untilTask("fj", state.Waiting)
	return m, w
}

func TestFetchWaitsForTheNodesThatHaveTheSegments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, _ := parted(t)
		m.leave(fetchTimeout - time.Minute)
		m.give("fj")
		<-time.After(fetchTimeout)
		if j := m.until("f", state.Done); j.Redone != "" || string(m.kept[j.OutputRef]) != "[0-2][2-4]sound" {
			t.Errorf("job: %+v", j)
		}
	})
}

func TestPartsAreGivenUpOnlyWhereTheJobWouldFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, _ := parted(t)
		part, _ := m.state.View().Task("f1")
		m.leave(24*time.Hour, part.Output.Blob.Ref)
		for n := range state.MaxAttempts - 1 {
			m.give("fj")
			<-time.After(fetchTimeout + maxFetchPause)
			m.untilTask("fj", state.Waiting)
			if k, _ := m.state.View().Task("fj"); len(k.Tries) != n+1 {
				t.Fatalf("tries: %+v, want length %v", k.Tries, n+1)
			}
		}
		m.give("fj")
		<-time.After(fetchTimeout + maxFetchPause)
		m.untilTask("fj", state.Dropped)
		if j, _ := m.state.View().Job("f"); j.State != state.Running || j.Redone == "" {
			t.Errorf("job: %+v, want State %q and Redone not empty", j, state.Running)
		}
	})
}

func TestFetchStopsWhenTheTaskIsTakenAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, w := parted(t)
		m.leave(24 * time.Hour)
		m.give("fj")
		<-time.After(time.Minute)
		if n := w.Busy(); n != 1 {
			t.Fatalf("%d tasks run, want 1", n)
		}
		m.must(state.CancelJob{ID: "f", Owner: "u1"})
		synctest.Wait()
		if n := w.Busy(); n != 0 {
			t.Errorf("%d tasks run on, want 0", n)
		}
	})
}

func TestFetchWaitsOnlyForUnreachableNodes(t *testing.T) {
	for _, row := range []struct {
		name string
		err  error
		want time.Duration
	}{
		{"nodes are away", blobs.ErrUnavailable, 5*time.Minute + 5*time.Second}, // pauses of 1, 2, 4, 8, 10, 10, … s
		{"no node has the data", errors.Join(blobs.ErrUnavailable, blobs.ErrNotFound), 0},
		{"this disk is full", errors.Join(blobs.ErrUnavailable, blobs.ErrFull), 0},
		{"this disk is broken", errors.Join(blobs.ErrUnavailable, blobs.ErrBroken), 0},
		{"something else failed", errors.New("no"), 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, _ := newMesh(t).start()
			began := time.Now()
			err := w.fetch(t.Context(), attempt{}, func() error { return row.err })
			if got := time.Since(began); got != row.want || !errors.Is(err, row.err) {
				t.Errorf("%s: got %v after %v, want %v after %v", row.name, err, got, row.err, row.want)
			}
		})
	}
}
