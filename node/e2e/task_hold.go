package e2e

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// A TaskHold stops the first task of a kind that starts after arm, until release or until its node
// stops. FFmpeg takes no simulated time, so a test could not catch a node at work otherwise.
type TaskHold struct {
	kind           string
	armed          atomic.Bool
	held, released chan struct{}
}

func NewTaskHold(kind string) *TaskHold {
	return &TaskHold{kind: kind, held: make(chan struct{}), released: make(chan struct{})}
}

// Logger returns the logger for the nodes whose tasks may be held.
func (h *TaskHold) Logger() *slog.Logger { return slog.New(holdHandler{hold: h}) }

func (h *TaskHold) Arm() { h.armed.Store(true) }

func (h *TaskHold) Release() { close(h.released) }

// Wait reports whether a task is held within a minute.
func (h *TaskHold) Wait() bool {
	select {
	case <-h.held:
		return true
	case <-time.After(time.Minute):
		return false
	}
}

type holdHandler struct {
	hold *TaskHold
	kind string // of the task that the logger belongs to
}

func (h holdHandler) Enabled(context.Context, slog.Level) bool { return true }

func (h holdHandler) WithGroup(string) slog.Handler { return h }

func (h holdHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for _, a := range attrs {
		if a.Key == "kind" {
			h.kind = a.Value.String()
		}
	}
	return h
}

func (h holdHandler) Handle(ctx context.Context, r slog.Record) error {
	if h.kind == h.hold.kind && r.Message == "task started" && h.hold.armed.CompareAndSwap(true, false) {
		close(h.hold.held)
		select {
		case <-h.hold.released:
		case <-ctx.Done():
		}
	}
	return nil
}
