package replica

import "time"

// Status describes the last repair round, with totals since this node started.
type Status struct {
	Chunks    int64         // on this disk
	Bytes     int64         // their total size
	Surplus   int           // copies that belong on other nodes
	Unnamed   int           // unreferenced chunks older than the grace period
	Freeing   int64         // size of all unreferenced chunks, whatever their age
	FreeIn    time.Duration // longest time until those are deleted
	Unread    int           // unreadable manifests; chunks that may belong to them are not collected
	Lost      int           // chunks that this disk should have and no node has
	LastRound time.Time     // start of the last round; zero before the first
	Took      time.Duration // duration of the last round

	Left      int64         // copies still to be made on this disk or, while draining, chunks still to be moved away
	LeftBytes int64         // their total size
	Rate      int64         // progress over the last minute in bytes per second; 0 if there was none
	Estimate  time.Duration // remaining time at that rate; 0 if unknown
	Emptied   bool          // this node is draining, and nothing on it is needed any more

	Repaired       int64 // missing copies made
	RepairedBytes  int64
	Dropped        int64 // surplus copies deleted
	Collected      int64 // unreferenced chunks deleted
	CollectedBytes int64
	Damaged        int64 // copies on this disk that were found damaged
	Healed         int64 // of those, replaced

	Scrub ScrubStatus
}

// Status returns the status of this node's chunks.
func (r *Replica) Status() Status {
	r.repair.mu.Lock()
	defer r.repair.mu.Unlock()
	s := r.repair.status
	r.repair.backlog.report(&s, time.Now())
	s.Damaged, s.Healed = r.cfg.Local.Damage()
	s.Scrub = r.scrub.currentStatus()
	return s
}

// backlog tracks how much is left to move, and the rate over the last minute.
type backlog struct {
	since time.Time        // when the backlog appeared; zero if there is none
	left  int64            // bytes to be moved
	count int64            // chunks to be moved
	moved [rateParts]int64 // bytes moved in each interval of the last minute
	part  int              // the latest interval, counted from since
}

// The rate is measured over a sliding window of one minute, divided into intervals.
const (
	rateParts = 12
	ratePart  = time.Minute / rateParts
)

// update sets the backlog to the result of a scan.
func (b *backlog) update(count, bytes int64, now time.Time) {
	if b.count, b.left = count, bytes; count == 0 {
		*b = backlog{}
	} else if b.since.IsZero() {
		b.since = now
	}
}

// move records that a chunk was moved.
func (b *backlog) move(bytes int64, now time.Time) {
	b.left, b.count = max(0, b.left-bytes), max(0, b.count-1)
	if !b.since.IsZero() {
		b.advance(now)
		b.moved[b.part%rateParts] += bytes
	}
}

// advance advances the window to now.
func (b *backlog) advance(now time.Time) {
	part := int(now.Sub(b.since) / ratePart)
	for i := max(b.part, part-rateParts) + 1; i <= part; i++ {
		b.moved[i%rateParts] = 0
	}
	b.part = max(b.part, part)
}

func (b *backlog) report(s *Status, now time.Time) {
	s.Left, s.LeftBytes = b.count, b.left
	if b.count == 0 {
		return
	}
	b.advance(now)
	bytes := int64(0)
	for _, n := range b.moved {
		bytes += n
	}
	took := now.Sub(b.since) - time.Duration(max(0, b.part-rateParts+1))*ratePart
	if rate := float64(bytes) / took.Seconds(); bytes > 0 && took > 0 {
		s.Rate, s.Estimate = int64(rate), time.Duration(float64(b.left)/rate*float64(time.Second))
	}
}

// done returns the number of copies made or dropped so far. Callers compare it to detect progress.
func (p *repair) done() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status.Repaired + p.status.Dropped
}

// sum returns the totals of all buckets.
func (all *buckets) sum() (s bucket) {
	for _, b := range all {
		if b == nil {
			continue
		}
		s.chunks += b.chunks
		s.bytes += b.bytes
		s.referenced += b.referenced
		s.referencedBytes += b.referencedBytes
	}
	return s
}

// updateStatus updates the status from the latest scan.
func (p *repair) updateStatus(m members, start time.Time) {
	sum := p.buckets.sum()
	missing, missingBytes := p.missing()
	for _, b := range p.buckets {
		for _, s := range b.pinned {
			missing, missingBytes = missing+1, missingBytes+s.size
		}
	}
	freeing, freeIn := p.freeing(m, start)
	surplus := 0
	for _, b := range p.buckets {
		surplus += len(b.surplus)
	}
	p.changeStatus(func(s *Status) {
		s.Chunks, s.Bytes = sum.chunks, sum.bytes
		s.Surplus, s.Unnamed, s.Unread = surplus, len(p.collectable(start, p.gracePeriod(m))), len(p.referenced.unavailable)+len(p.referenced.lost)
		s.Freeing, s.FreeIn = freeing, freeIn
		s.Lost = len(p.losses.all())
		s.LastRound = start
		if m.handsOver() {
			p.backlog.update(sum.referenced, sum.referencedBytes, start)
		} else {
			p.backlog.update(int64(missing), missingBytes, start)
		}
		s.Emptied = s.Emptied && m.emptying() && sum.referenced == 0
	})
}

// missing returns the number and size of the chunks that this disk lacks, excluding lost ones.
func (p *repair) missing() (count int, bytes int64) {
	for _, b := range p.buckets {
		for _, s := range b.missing {
			if !p.losses.isLost(s.ref) {
				count, bytes = count+1, bytes+s.size
			}
		}
	}
	return count, bytes
}

func (p *repair) changeStatus(change func(*Status)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.status)
}
