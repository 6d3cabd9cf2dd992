package folders

import (
	"cmp"
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/files"
	"malla/blobs/inplace"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
)

// A hasher reads the unhashed files of all folders, one at a time. It takes those that somebody waits
// for first, then folders with copies, and small files before large ones. It only reads: the scanner of a
// folder records the results.
type hasher struct {
	*Folders
	wake chan struct{} // holds a value if there may be new work

	mu     sync.Mutex // guards the fields below, and those of the queues
	queues map[state.SourceID]*hashQueue
	scans  int // scans that are reading files
}

// A hashQueue holds the work for one folder.
type hashQueue struct {
	order   []blobs.Ref             // may also have those that are no longer waiting
	waiting map[blobs.Ref]*hashTask // by provisional ref
	taken   map[blobs.Ref]bool      // being read, or in done
	done    []*hashTask
	ready   chan struct{} // holds a value while done is not empty
}

type hashTask struct {
	source   state.SourceID
	in, path string
	entry    *cacheEntry // unhashed; only its stamp and blob may be read

	hashed *cacheEntry
	err    error
}

// queue returns the queue of a folder. The caller holds the lock.
func (h *hasher) queue(id state.SourceID) *hashQueue {
	if h.queues[id] == nil {
		h.queues[id] = &hashQueue{taken: map[blobs.Ref]bool{}, ready: make(chan struct{}, 1)}
	}
	return h.queues[id]
}

// ready returns a channel that has a value when results are waiting.
func (h *hasher) ready(id state.SourceID) <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.queue(id).ready
}

// set replaces the waiting files of a folder.
func (h *hasher) set(id state.SourceID, all []*hashTask) {
	slices.SortFunc(all, func(a, b *hashTask) int {
		return cmp.Or(cmp.Compare(min(a.entry.Size/large, 1), min(b.entry.Size/large, 1)), cmp.Compare(a.in, b.in))
	})
	h.mu.Lock()
	defer h.mu.Unlock()
	q := h.queue(id)
	q.order, q.waiting = nil, map[blobs.Ref]*hashTask{}
	for _, t := range all {
		if ref := t.entry.blob.Ref; !q.taken[ref] {
			q.order, q.waiting[ref] = append(q.order, ref), t
		}
	}
	retry.Wake(h.wake)
}

// remove forgets a folder.
func (h *hasher) remove(id state.SourceID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.queues, id)
}

// collect removes and returns the results for a folder.
func (h *hasher) collect(id state.SourceID) []*hashTask {
	h.mu.Lock()
	defer h.mu.Unlock()
	q := h.queue(id)
	done := q.done
	for _, t := range done {
		delete(q.taken, t.entry.blob.Ref)
	}
	q.done = nil
	return done
}

// yield holds back the files that nobody waits for, until resume is called.
func (h *hasher) yield() (resume func()) {
	add := func(n int) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.scans += n
	}
	add(1)
	return func() { add(-1); retry.Wake(h.wake) }
}

// held reports whether files that nobody waits for must wait.
func (h *hasher) held(view *state.View) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.scans > 0 || view.AnalysisPaused(h.cfg.Node, h.cfg.Now())
}

// take returns the next file, or nil. With onlyWanted, it must be one that somebody waits for.
func (h *hasher) take(view *state.View, onlyWanted bool) *hashTask {
	sources := slices.Collect(view.SourcesOf(h.cfg.Node))
	slices.SortStableFunc(sources, func(a, b *state.Source) int { return min(b.Copies, 1) - min(a.Copies, 1) })
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range sources {
		for _, ref := range s.Wanted {
			if t := h.queues[s.ID].take(ref); t != nil {
				return t
			}
		}
	}
	for _, s := range sources {
		for q := h.queues[s.ID]; !onlyWanted && q != nil && len(q.order) > 0; {
			ref := q.order[0]
			if q.order = q.order[1:]; q.waiting[ref] != nil {
				return q.take(ref)
			}
		}
	}
	return nil
}

func (q *hashQueue) take(ref blobs.Ref) *hashTask {
	if q == nil || q.waiting[ref] == nil {
		return nil
	}
	t := q.waiting[ref]
	delete(q.waiting, ref)
	if q.taken[ref] = true; len(q.waiting) == 0 {
		q.order, q.waiting = nil, nil // a map never shrinks
	}
	return t
}

// hoursCheck is how often a paused hasher looks at the clock.
const hoursCheck = 20 * time.Second

// run hashes files until ctx ends.
func (h *hasher) run(ctx context.Context) {
	for ctx.Err() == nil {
		view := h.cfg.State.View()
		if t := h.take(view, h.held(view)); t != nil {
			h.process(ctx, t)
		} else {
			h.wait(ctx, view)
		}
	}
}

// wait returns when the hasher may have something else to do.
func (h *hasher) wait(ctx context.Context, view *state.View) {
	select {
	case <-h.wake:
	case <-view.Changed():
		retry.Sleep(ctx, statePause)
	case <-time.After(hoursCheck):
	case <-ctx.Done():
	}
}

// errPaused gives up a file, which would keep its disk from being unmounted for hours.
var errPaused = errors.New("hashing is paused")

// process hashes a file on a thread of its own, and hands the result to its scanner.
func (h *hasher) process(ctx context.Context, t *hashTask) {
	var reading sync.WaitGroup
	reading.Go(func() {
		runtime.LockOSThread() // the thread ends with the goroutine, and so does its priority
		t.hashed, t.err = h.hash(ctx, t)
	})
	reading.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	switch q, ref := h.queues[t.source], t.entry.blob.Ref; {
	case q == nil || ctx.Err() != nil:
	case errors.Is(t.err, errPaused):
		if delete(q.taken, ref); q.waiting == nil {
			q.waiting = map[blobs.Ref]*hashTask{}
		}
		q.order, q.waiting[ref] = slices.Insert(q.order, 0, ref), t
	default:
		q.done = append(q.done, t)
		retry.Wake(q.ready)
	}
}

// hash reads a file once, for its hashes and for the index of a video.
func (h *hasher) hash(ctx context.Context, t *hashTask) (*cacheEntry, error) {
	f, err := inplace.Open(t.path, h.private)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || !t.entry.Same(inplace.StampOf(info)) {
		return nil, cmp.Or(err, inplace.ErrChanging)
	}
	blocks := &matroska.BlockLister{}
	pace := &pacer{hasher: h, ctx: ctx, task: t, began: time.Now()}
	m, as, err := inplace.Read(ctx, f, io.MultiWriter(pace, lenient{blocks}))
	if err != nil {
		return nil, err
	}
	k := hashedEntry(as, m)
	k.first, k.Sampled, k.Edges = new(t.entry.blob.Ref), t.entry.Sampled, t.entry.Edges
	if k.Recording, err = mediafile.RecordingHash(pacedFile{f, pace}, as.Size); err != nil {
		return nil, err
	}
	if info, err := f.Stat(); err != nil || !as.Same(t.entry.Stamp) || !as.Same(inplace.StampOf(info)) {
		return nil, cmp.Or(err, inplace.ErrChanging)
	}
	if item, ok := h.cfg.State.View().ItemOfFile(t.source, t.in); ok && item.Content.Blob == t.entry.blob && h.cfg.Index != nil {
		h.cfg.Index(ctx, item, blocks)
	}
	return k, nil
}

// lenient ignores errors: a lister gives up on other containers.
type lenient struct{ io.Writer }

func (w lenient) Write(b []byte) (int, error) {
	_, _ = w.Writer.Write(b)
	return len(b), nil
}

// A pacedFile is a file whose reads wait for a pacer.
type pacedFile struct {
	file io.ReaderAt
	pace *pacer
}

func (f pacedFile) ReadAt(b []byte, at int64) (int, error) {
	if _, err := f.pace.Write(nil); err != nil {
		return 0, err
	}
	return f.file.ReadAt(b, at)
}

// A pacer takes the bytes that the hasher reads, and blocks whenever that should wait.
type pacer struct {
	*hasher
	ctx   context.Context
	task  *hashTask
	began time.Time // of the last read
	idle  bool      // the thread's priority
}

// restFactor is how much longer than it has read the hasher rests while somebody plays a served file.
const restFactor = 4

func (p *pacer) Write(b []byte) (int, error) {
	took := time.Since(p.began)
	defer func() { p.began = time.Now() }()
	for p.ctx.Err() == nil {
		view := p.cfg.State.View()
		s, served := view.Source(p.task.source)
		if !served || s.Node != p.cfg.Node {
			return 0, context.Canceled
		}
		wanted := slices.Contains(s.Wanted, p.task.entry.blob.Ref)
		if p.idle == wanted {
			p.idle = !wanted
			files.SetIdlePriority(p.idle)
		}
		if wanted {
			return len(b), nil
		}
		if t := p.take(view, true); t != nil {
			p.process(p.ctx, t)
		} else if view.AnalysisPaused(p.cfg.Node, p.cfg.Now()) {
			return 0, errPaused
		} else if p.held(view) {
			p.wait(p.ctx, view)
		} else {
			if p.cfg.Playing != nil && p.cfg.Playing() {
				retry.Sleep(p.ctx, min(restFactor*took, time.Second))
			}
			return len(b), nil
		}
	}
	return 0, p.ctx.Err()
}
