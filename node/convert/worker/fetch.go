package worker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/node/input"
)

const (
	// fetchTimeout is how long an attempt waits for data on unreachable nodes: about as long as a
	// reboot takes. It keeps its slot meanwhile.
	fetchTimeout = 5 * time.Minute
	// maxFetchPause is the maximum delay between two retries.
	maxFetchPause = 10 * time.Second
)

// fetch calls get to copy data to this node, and retries while nodes that may have it are
// unreachable. A task has only a few attempts, and immediate ones would all fail during the same
// node restart. If no node has the data, or this node cannot store it, fetch fails at once.
func (w *Worker) fetch(ctx context.Context, a attempt, get func() error) error {
	began := time.Now()
	for failures := 1; ; failures++ {
		err := get()
		if !isUnreachable(err) || time.Since(began) >= fetchTimeout {
			return err
		}
		w.log.DebugContext(ctx, "a task is waiting for the nodes that store its input", "task", a.task, "attempt", a.number, "err", err)
		if err := w.wait(ctx, a, retry.Backoff{First: time.Second, Max: maxFetchPause}.After(failures)); err != nil {
			return err
		}
	}
}

// fetchFile is [input.Source.Open] with the patience of [Worker.fetch].
func (w *Worker) fetchFile(ctx context.Context, t *taskRun, from input.Source, path string, want input.Want) (f *input.File, err error) {
	err = w.fetch(ctx, t.attempt, func() error {
		f, err = from.Open(ctx, path, want)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the input: %w", err)
	}
	return f, nil
}

// isUnreachable reports whether data is missing only because nodes that may have it do not answer.
func isUnreachable(err error) bool {
	return errors.Is(err, blobs.ErrUnavailable) && !errors.Is(err, blobs.ErrNotFound) && !blobs.IsFullOrBroken(blobs.DiskError(err))
}

// wait sleeps and marks the attempt as waiting, so that the leader does not consider it stuck.
func (w *Worker) wait(ctx context.Context, a attempt, pause time.Duration) error {
	w.updateStatus(a, func(r *running) { r.fetching++ })
	defer w.updateStatus(a, func(r *running) { r.fetching-- })
	select {
	case <-time.After(pause):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
