package check

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/httpapi/cli/screen"
)

// A queue shares files among places. Each has a list of the files that it can check, and the home has all. A place that has
// run out of files also begins one that it would finish sooner than the place that has it. The first result counts.
type queue struct {
	home   *place
	finish func(*file, outcome) // is called once for each file, by run

	mu    sync.Mutex // guards added
	added []*place

	// These belong to run.
	places  []*place
	running []*attempt
	left    int // files
}

// An attempt is a file at a place.
type attempt struct {
	*file
	at      *place
	began   time.Time
	share   atomic.Uint64 // bits of a float64
	cancel  func()
	outcome outcome
}

const (
	lookEvery = 200 * time.Millisecond
	headStart = time.Second // before the speed of an attempt is judged

	mostFailures = 3 // in a row, after which a node gets no more files
)

func newQueue(files []*file, home *place, finish func(*file, outcome)) *queue {
	home.waiting = slices.Clone(files)
	return &queue{home: home, finish: finish, places: []*place{home}, left: len(files)}
}

// add adds a node with its files. Any goroutine may call it.
func (q *queue) add(node *place) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.added = append(q.added, node)
}

// run returns when all files or ctx have ended. It calls show with the files in progress.
func (q *queue) run(ctx context.Context, show func([]screen.Check)) {
	ended, ticker := make(chan *attempt), time.NewTicker(lookEvery)
	defer ticker.Stop()
	for len(q.running) > 0 || (q.left > 0 && ctx.Err() == nil) {
		q.admitNodes()
		for _, p := range q.places {
			for f := q.next(p); f != nil && ctx.Err() == nil; f = q.next(p) {
				q.start(ctx, f, p, ended)
			}
		}
		show(q.inProgress())

		select {
		case a := <-ended:
			q.end(ctx, a)
		case <-ticker.C:
		}
	}
}

// admitNodes takes in the added nodes. The home then begins with the files that only it can check.
func (q *queue) admitNodes() {
	q.mu.Lock()
	nodes := q.added
	q.added = nil
	q.mu.Unlock()
	if len(nodes) == 0 {
		return
	}

	for _, node := range nodes {
		for _, f := range node.waiting {
			f.node = node
		}
	}
	own := slices.DeleteFunc(slices.Clone(q.home.waiting), func(f *file) bool { return f.node != nil })
	served := slices.DeleteFunc(q.home.waiting, func(f *file) bool { return f.node == nil })
	q.places, q.home.waiting = append(q.places, nodes...), append(own, served...)
}

// next returns the file that a place should begin now, or nil.
func (q *queue) next(p *place) *file {
	if p.failures >= mostFailures {
		return nil
	}
	for len(p.waiting) > 0 && (p.waiting[0].ended || q.attemptsAt(p.waiting[0]) > 0) {
		p.waiting = p.waiting[1:]
	}

	f := q.overtaken(p)
	if len(p.waiting) > 0 {
		f = p.waiting[0]
	}
	if f == nil || p.busy+p.lanesFor(f) > p.lanes {
		return nil
	}
	if p.uploads && f.node != nil && f.node.failures < mostFailures { // its node will get to it
		return nil
	}
	return f
}

func (q *queue) attemptsAt(f *file) (n int) {
	for _, a := range q.running {
		if a.file == f {
			n++
		}
	}
	return n
}

// overtaken returns a file that p would finish clearly sooner than the place that has it, or nil.
func (q *queue) overtaken(p *place) *file {
	for _, a := range q.running {
		mayCheck := p == q.home || p == a.node
		isElsewhere := a.at != p && !a.ended
		hasHadItsChance := q.attemptsAt(a.file) <= 1 && time.Since(a.began) >= headStart
		if !mayCheck || !isElsewhere || !hasHadItsChance {
			continue
		}

		own := math.Inf(1) // seconds
		if p.bytes > 0 {
			own = p.took.Seconds() * float64(a.size) / float64(p.bytes)
		} else if p.busy == 0 && p == q.home { // it has nothing to lose
			own = 0
		}
		if done := a.done(); time.Since(a.began).Seconds()*(1-done)/done > own {
			return a.file
		}
	}
	return nil
}

func (a *attempt) done() float64 { return math.Float64frombits(a.share.Load()) }

func (q *queue) start(ctx context.Context, f *file, p *place, ended chan<- *attempt) {
	a := &attempt{file: f, at: p, began: time.Now()}
	ctx, a.cancel = context.WithCancel(ctx)
	p.busy += p.lanesFor(f)
	q.running = append(q.running, a)
	go func() {
		a.outcome = p.check(ctx, f, func(share float64) { a.share.Store(math.Float64bits(share)) })
		ended <- a
	}()
}

func (q *queue) end(ctx context.Context, a *attempt) {
	a.cancel()
	p := a.at
	p.busy -= p.lanesFor(a.file)
	q.running = slices.DeleteFunc(q.running, func(other *attempt) bool { return other == a })

	switch failed := a.outcome.err != nil; {
	case a.ended || (failed && ctx.Err() != nil):
		return
	case failed && p != q.home:
		p.failures++
		a.node = nil
		q.home.waiting = slices.Insert(q.home.waiting, 0, a.file)
		return
	case !failed:
		p.failures, p.bytes, p.took = 0, p.bytes+a.size, p.took+time.Since(a.began)
	}

	a.ended = true
	q.left--
	q.finish(a.file, a.outcome)
	for _, other := range q.running {
		if other.file == a.file {
			other.cancel()
		}
	}
}

// inProgress returns each file that is being decoded, at the place that has come furthest.
func (q *queue) inProgress() (all []screen.Check) {
	for _, a := range q.running {
		one := screen.Check{Name: a.path, Node: a.at.node, Size: a.size, Share: a.done()}
		switch at := slices.IndexFunc(all, func(other screen.Check) bool { return other.Name == one.Name }); {
		case a.ended:
		case at < 0:
			all = append(all, one)
		case one.Share > all[at].Share:
			all[at] = one
		}
	}
	return all
}
