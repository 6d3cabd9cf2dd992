package uploads

import (
	"context"
	"errors"
	"testing"

	"malla/blobs/upload"
	"malla/cluster/state"
)

func TestAbandonedReservationsEnd(t *testing.T) {
	for _, row := range []struct {
		name         string
		event        func(nd *node, endRequest func())
		retryAt      int
		retry, later bool // released for a retry; released in the background
	}{
		{"the request still runs here", func(*node, func()) {}, 0, false, false},
		{"the request still runs elsewhere", func(*node, func()) {}, 1, false, false},
		{"the request could not release it", func(_ *node, end func()) { end() }, 0, true, true},
		{"the node restarted", func(nd *node, _ func()) { nd.restart() }, 0, true, true},
		{"the node is dead", func(nd *node, _ func()) { nd.die() }, 1, true, true},
		{"the node is not known to be dead yet", func(nd *node, _ func()) { nd.disconnect() }, 1, true, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			begin := func() (*mesh, string) {
				m, id := newMesh(t, 2, state.Level), upload.NewID()
				m.must(state.SetLimits{User: "ana", Limits: state.Limits{Bytes: state.AtMost(30)}})
				ctx, end := context.WithCancel(t.Context())
				if _, err := m.nodes[0].Reserve(ctx, "ana", id, 20); err != nil {
					t.Fatal(err)
				}
				row.event(m.nodes[0], end)
				return m, id
			}
			m, _ := begin()
			if _, err := m.nodes[row.retryAt].Reserve(t.Context(), "ana", upload.NewID(), 20); row.retry && err != nil || !row.retry && !errors.Is(err, state.ErrFull) {
				t.Errorf("the retry got %v, want success: %v", err, row.retry)
			}
			m, id := begin()
			m.tidy()
			if _, kept := m.state.View().Upload(id); kept == row.later {
				t.Errorf("the reservation is kept: got %v, want %v", kept, !row.later)
			}
		})
	}
}

func TestAbandonedSparesResumableUploads(t *testing.T) {
	for _, level := range []int{state.ArrivalLevel, state.Level} {
		m := newMesh(t, 2, level)
		id := m.nodes[0].create(1 << 30)
		for _, event := range []func(){m.nodes[0].restart, m.nodes[0].die} {
			event()
			m.tidy()
			if _, got := m.nodes[1].Reserved(id); got != 1<<30 {
				t.Errorf("level %d: got %d reserved bytes, want all", level, got)
			}
		}
	}
}
