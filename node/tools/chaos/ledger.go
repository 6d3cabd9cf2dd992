package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/httpapi"
)

// A ledger is what the mesh has acknowledged, and so must never lose. Its
// methods may be called by many at once.
type ledger struct {
	mu         sync.Mutex // guards the fields below
	files      []file
	unique     []file // uploads that nobody else uses during the run, and that must exist exactly once
	bytes      int64  // of both
	jobs       []job
	lastWrite  time.Time
	longest    time.Duration // between two acknowledged writes
	lies       []string      // answers that were wrong at once
	refused    map[refusal]int
	diskLosses []period  // an upload that began to wait in one of them may have been on a destroyed disk
	noWaiting  time.Time // since when offline mode is off; zero if it may be on
	belongings

	reads, clips, struck, left atomic.Int64
	sessions, offlineSessions  atomic.Int64 // of residents, without an error
	transcodes, hostsStruck    atomic.Int64
	lossChecks                 atomic.Int64 // disks that were destroyed right after a plain success
}

// refusal is what was not acknowledged, and why. That may happen while nodes
// die; who asked knows that it did not work.
type refusal struct {
	what   string // upload, conversion, read, ...
	reason string
}

// file is an acknowledged upload.
type file struct {
	id, name, sha256 string
	size             int64
	seconds          float64
	film             bool
	waiting          bool   // only one node knew it when it was acknowledged
	sent             period // of a unique upload
}

type period struct{ from, to time.Time }

func (p period) overlaps(o period) bool { return !p.to.Before(o.from) && !o.to.Before(p.from) }

// job is an acknowledged request for a conversion.
type job struct {
	id     string
	input  file
	format string
}

// wrote notes that the mesh committed a write. One that may be waiting does not count. l.mu is held.
func (l *ledger) wrote() {
	now := time.Now()
	if !l.lastWrite.IsZero() {
		l.longest = max(l.longest, now.Sub(l.lastWrite))
	}
	l.lastWrite = now
}

// idle is for how long no write was acknowledged.
func (l *ledger) idle() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.lastWrite)
}

func (l *ledger) addFile(f file) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.files = append(l.files, f)
	l.bytes += f.size
	l.wrote()
}

// addUnique notes an upload that other nodes may not know until the end of the run.
func (l *ledger) addUnique(f file, began time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.waiting && !l.noWaiting.IsZero() && began.After(l.noWaiting) {
		l.lies = append(l.lies, f.name+" is waiting to sync, but offline mode is off")
	}
	f.sent = period{began, time.Now()}
	l.unique = append(l.unique, f)
	l.bytes += f.size
	if !f.waiting {
		l.wrote()
	}
}

// forbidWaiting notes that no new upload may wait.
func (l *ledger) forbidWaiting() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.noWaiting = time.Now()
}

// addDiskLoss notes the time from a node's last complete sync until its disk was destroyed.
func (l *ledger) addDiskLoss(p period) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.diskLosses = append(l.diskLosses, p)
}

// mayBeLost reports whether a unique upload may have been waiting on a disk that was destroyed.
func (l *ledger) mayBeLost(f file) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return f.waiting && slices.ContainsFunc(l.diskLosses, f.sent.overlaps)
}

// addSynced adds one of the unique uploads to the files, now that all nodes know it.
func (l *ledger) addSynced(f file) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.files = append(l.files, f)
}

// size is how many bytes the files have.
func (l *ledger) size() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.bytes
}

func (l *ledger) addJob(j job) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.jobs = append(l.jobs, j)
	l.wrote()
}

// refuse notes what was not acknowledged. All who ask are signed in, and ask for what is
// there: to deny that is a lie, whatever befalls the node.
func (l *ledger) refuse(what string, err error) {
	reason := addresses.ReplaceAllString(err.Error(), "NODE")
	var p *httpapi.Problem
	if errors.As(err, &p) && slices.Contains([]int{http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusGone}, p.Status) {
		l.lie(fmt.Sprintf("%s: refused with %d: %s", what, p.Status, names.ReplaceAllString(reason, "ID")))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.refused == nil {
		l.refused = map[refusal]int{}
	}
	l.refused[refusal{what, names.ReplaceAllString(reason, "ID")}]++
}

// The variable parts of otherwise identical error messages.
var (
	addresses = regexp.MustCompile(`(http://)?127\.0\.0\.1:\d+`)
	names     = regexp.MustCompile(`[A-Z2-7]{26}|[0-9a-f]{16,}`)
)

// refusals counts those of one kind; l.mu is held.
func (l *ledger) refusals(what string) int {
	n := 0
	for r, times := range l.refused {
		if r.what == what {
			n += times
		}
	}
	return n
}

// lie notes an answer that no failure excuses: other bytes than acknowledged.
func (l *ledger) lie(what string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.lies, what) {
		l.lies = append(l.lies, what)
	}
}

// anyFile is a random file of the ledger, if there is one.
func (l *ledger) anyFile(r *rand.Rand) (file, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.files) == 0 {
		return file{}, false
	}
	return l.files[r.IntN(len(l.files))], true
}

// content returns copies of the lists.
func (l *ledger) content() ([]file, []job, []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]file(nil), l.files...), append([]job(nil), l.jobs...), append([]string(nil), l.lies...)
}
