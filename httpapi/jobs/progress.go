package jobs

import (
	"context"
	"maps"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const (
	progressAge     = 900 * time.Millisecond // maximum age of a value before it is fetched again
	progressTimeout = 500 * time.Millisecond // timeout for the nodes to respond
	progressKeep    = time.Minute            // age at which a value is dropped
)

// progressCache briefly caches task progress, so that many pages that show the same jobs cause one
// request to the nodes that run them.
type progressCache struct {
	source   Progress // nil if progress is not available
	now      func() time.Time
	fetching sync.Mutex // held while the source is queried

	mu    sync.Mutex // guards known
	known map[state.TaskID]cachedProgress
}

type cachedProgress struct {
	value   api.TaskProgress
	attempt int
	at      time.Time
}

// of returns the known progress of the jobs' assigned tasks.
func (p *progressCache) of(ctx context.Context, view *state.View, jobs []*state.Job) map[state.TaskID]api.TaskProgress {
	if p.source == nil {
		return nil
	}
	var running []state.Task
	for _, j := range jobs {
		if j.State != state.Running {
			continue
		}
		for k := range view.TasksOf(j.ID) {
			if k.State == state.Assigned {
				running = append(running, *k)
			}
		}
	}
	if len(running) == 0 {
		return nil
	}
	if stale := p.stale(running); len(stale) > 0 && p.fetching.TryLock() { // if a query is in progress, use the old values
		p.fetch(ctx, stale)
		p.fetching.Unlock()
	}
	return p.values(running)
}

func (p *progressCache) stale(tasks []state.Task) []state.Task {
	p.mu.Lock()
	defer p.mu.Unlock()
	var stale []state.Task
	for _, k := range tasks {
		if p.now().Sub(p.known[k.ID].at) > progressAge {
			stale = append(stale, k)
		}
	}
	return stale
}

func (p *progressCache) fetch(ctx context.Context, tasks []state.Task) {
	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	answers := p.source.Progress(ctx, tasks)
	now := p.now()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known == nil {
		p.known = map[state.TaskID]cachedProgress{}
	}
	maps.DeleteFunc(p.known, func(_ state.TaskID, f cachedProgress) bool { return now.Sub(f.at) > progressKeep })
	for _, k := range tasks {
		value, ok := answers[k.ID]
		if last := p.known[k.ID]; !ok && last.attempt == k.Attempt {
			value = last.value // no answer: keep the last value
		}
		p.known[k.ID] = cachedProgress{value, k.Attempt, now}
	}
}

func (p *progressCache) values(tasks []state.Task) map[state.TaskID]api.TaskProgress {
	p.mu.Lock()
	defer p.mu.Unlock()
	values := map[state.TaskID]api.TaskProgress{}
	for _, k := range tasks {
		if last := p.known[k.ID]; last.attempt == k.Attempt { // another node begins anew
			values[k.ID] = last.value
		}
	}
	return values
}

// Progress queries the nodes for the progress of their tasks. Tasks with unknown progress are
// missing from the result.
type Progress interface {
	Progress(ctx context.Context, tasks []state.Task) map[state.TaskID]api.TaskProgress
}

// A StoringProgress is a [Progress] that also knows the bytes per second at which this node stores results, or 0.
type StoringProgress interface {
	StoreRate() float64
}
