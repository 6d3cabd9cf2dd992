package stream

import (
	"context"
	"errors"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/cluster/tracing"
)

// jobGroup tracks the jobs in progress on this node. Requests for a part that is already being made or
// fetched join that job.
type jobGroup struct {
	ctx  context.Context // cancels all jobs
	wait sync.WaitGroup

	mu  sync.Mutex // guards the field below and those of each job
	all map[string]*partJob
}

// A partJob is a job that makes or fetches parts, until it is done or nobody wants them.
type partJob struct {
	first   string // the part that started it
	began   time.Time
	queue   *queue // nil: not queued
	entry   queueEntry
	cancel  context.CancelFunc
	deliver func(part string, data []byte) // delivers a part to the waiters

	waiting int               // clients waiting for a part
	members int               // of those, signed-in users
	ahead   int               // prefetches waiting for a part
	parts   map[string][]byte // so far
	changed chan struct{}     // closed when a part arrives or the job ends
	done    bool              // it has ended
	err     error             // its result
}

// A partRequest is a request for a part from a job.
type partRequest struct {
	jobName string // name of the job; only one per name runs at a time
	part    string
	ahead   bool   // a prefetch
	queue   *queue // of the job; nil for none
	video   string // videos take turns in the queue
	guest   tracing.Guest
}

var (
	errClosed    = errors.New("the node is stopping")
	errNotMade   = state.Errorf(state.Internal, "the stream part could not be created")
	errAbandoned = errors.New("no request is waiting for it any more")
)

// get returns the part as soon as its job has it. If there is no such job, get starts do, which
// delivers parts through [partJob.deliver]. The job outlives ctx if others wait for it.
func (w *jobGroup) get(ctx context.Context, want partRequest, do func(ctx context.Context, job *partJob) error) ([]byte, error) {
	for {
		job, err := w.join(ctx, want, do)
		if err != nil {
			return nil, err
		}
		data, err := w.await(ctx, job, want)
		w.leave(job, want)
		// Retry if the job was abandoned, or was started for another part.
		if err == nil || ctx.Err() != nil || job.first == want.part && !errors.Is(err, errAbandoned) {
			return data, err
		}
	}
}

func (w *jobGroup) join(ctx context.Context, want partRequest, do func(ctx context.Context, job *partJob) error) (*partJob, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx.Err() != nil {
		return nil, errClosed
	}
	job := w.all[want.jobName]
	if job == nil {
		job = &partJob{
			first:   want.part,
			began:   time.Now(),
			queue:   want.queue,
			entry:   queueEntry{video: want.video, guest: want.guest},
			parts:   map[string][]byte{},
			changed: make(chan struct{}),
		}
		w.begin(tracing.Inherit(w.ctx, ctx), want.jobName, job, do)
	}
	w.count(job, want, 1)
	return job, nil
}

// begin starts the job. w.mu is held.
func (w *jobGroup) begin(ctx context.Context, name string, job *partJob, do func(ctx context.Context, job *partJob) error) {
	ctx, job.cancel = context.WithCancel(ctx)
	job.deliver = func(part string, data []byte) {
		w.mu.Lock()
		defer w.mu.Unlock()
		job.parts[part] = data
		close(job.changed)
		job.changed = make(chan struct{})
	}
	w.all[name] = job
	w.wait.Go(func() {
		defer job.cancel()
		err := do(ctx, job)
		if ctx.Err() != nil {
			err = errAbandoned
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		job.done, job.err = true, err
		close(job.changed)
		delete(w.all, name)
	})
}

// count adds n to the job's waiters. w.mu is held.
func (w *jobGroup) count(job *partJob, want partRequest, n int) {
	if want.ahead {
		job.ahead += n
	} else {
		job.waiting += n
		if want.guest == (tracing.Guest{}) {
			job.members += n
		}
	}
	if job.queue != nil && !want.ahead {
		if job.members > 0 {
			job.queue.promote(&job.entry)
		}
		job.queue.want(&job.entry, job.waiting > 0)
	}
}

func (w *jobGroup) await(ctx context.Context, job *partJob, want partRequest) ([]byte, error) {
	for {
		w.mu.Lock()
		data, there := job.parts[want.part]
		over, err, news := job.done, job.err, job.changed
		w.mu.Unlock()
		switch {
		case there:
			return data, nil
		case over && err == nil:
			return nil, errNotMade
		case over:
			return nil, err
		}
		select {
		case <-news:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// leave removes a waiter, and cancels the job if the last one leaves without its part. A job that
// has served everyone continues: its remaining parts are cheap and will be wanted next.
func (w *jobGroup) leave(job *partJob, want partRequest) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count(job, want, -1)
	if _, served := job.parts[want.part]; served || job.waiting+job.ahead > 0 {
		return
	}
	if time.Since(job.began) < slowJob {
		job.cancel()
		return
	}
	time.AfterFunc(retryGrace, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if job.waiting+job.ahead == 0 {
			job.cancel()
		}
	})
}

// Players retry after a timeout. A slow job keeps running until then, or it would restart every
// time and never finish.
const (
	slowJob    = 5 * time.Second
	retryGrace = 3 * time.Second
)

func (w *jobGroup) inProgress() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.all)
}

// has reports whether the job has made a part.
func (w *jobGroup) has(job *partJob, part string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, there := job.parts[part]
	return there
}

// spawn runs do in a goroutine that close waits for. do must return when w.ctx ends.
func (w *jobGroup) spawn(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx.Err() == nil {
		w.wait.Go(do)
	}
}

// close cancels all jobs and waits for them.
func (w *jobGroup) close(cancel context.CancelFunc) {
	w.mu.Lock()
	cancel()
	w.mu.Unlock() // nobody joins from now on
	w.wait.Wait()
}
