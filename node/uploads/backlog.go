package uploads

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/blobs/upload"
	"malla/cluster/state"
)

// A Backlog holds the uploads that this node accepted while it was offline. Only their import or
// [Backlog.Discard] removes them.
type Backlog struct {
	m    *Manager
	wake chan struct{} // holds a token after an upload was added or retried

	mu       sync.Mutex // guards the fields below, and those of the entries
	all      map[state.MediaID]*entry
	byTarget map[target][]*entry       // oldest first
	byStem   map[target]*entry         // the newest recording
	totals   map[state.UserID]Totals   // "" -> of all users
	imported map[state.MediaID]entry   // for as long as their journals stay
	givenUp  map[state.UserID][]string // see GiveUp
	order    uint64                    // of the newest
}

// An entry is a waiting upload and the state of its sync.
type entry struct {
	Waiting
	journal  string        // id in the store
	busy     chan struct{} // holds a token while it is synced or changed
	cancel   func()        // stops its transfer; may be nil
	failure  Obstacle      // of the last attempt
	failures int           // attempts in a row that failed
	due      time.Time     // of the next one
}

// Totals sums up waiting uploads.
type Totals struct {
	Uploads, Refused int
	Bytes            int64
}

func newBacklog(m *Manager) *Backlog {
	b := &Backlog{
		m: m, wake: make(chan struct{}, 1),
		all: map[state.MediaID]*entry{}, byTarget: map[target][]*entry{}, byStem: map[target]*entry{},
		totals: map[state.UserID]Totals{}, imported: map[state.MediaID]entry{}, givenUp: map[state.UserID][]string{},
	}
	for _, info := range m.cfg.Store.Resumables() {
		b.load(info)
	}
	return b
}

// load adds an upload from the store, if it is or was waiting.
func (b *Backlog) load(info upload.Info) {
	if info.Waiting == "" {
		return
	}
	w, err := WaitingOf(info)
	if err != nil {
		b.m.cfg.Logger.Error("cannot sync a waiting upload", "err", err)
		return
	}
	b.add(info.ID, w)
}

// reload adds an upload whose journal was unreadable when the node started.
func (b *Backlog) reload(id string) {
	defer b.m.lock(id)()
	if now, err := b.m.cfg.Store.Get(id); err == nil && now.Waits() {
		b.load(now.Info)
	}
}

func (b *Backlog) add(journal string, w Waiting) {
	b.mu.Lock()
	defer b.mu.Unlock()
	e := &entry{Waiting: w, journal: journal, busy: make(chan struct{}, 1)}
	switch {
	case w.Media != "":
		b.imported[w.ID] = *e
	case b.all[w.ID] == nil:
		b.all[w.ID], b.order = e, max(b.order, w.Order)
		b.byTarget[w.target()] = append(b.byTarget[w.target()], e)
		slices.SortFunc(b.byTarget[w.target()], byOrder)
		for _, stem := range w.stems() {
			if other := b.byStem[stem]; other == nil || other.Order < w.Order {
				b.byStem[stem] = e
			}
		}
		b.count(e, 1)
		b.nudge()
	}
}

func byOrder(x, y *entry) int { return cmp.Compare(x.Order, y.Order) }

func (b *Backlog) nudge() {
	retry.Wake(b.wake)
}

// remove takes an entry off the list. media is the file that it became, if any.
func (b *Backlog) remove(e *entry, media state.MediaID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.count(e, -1)
	delete(b.all, e.ID)
	for _, stem := range e.stems() {
		if b.byStem[stem] == e {
			delete(b.byStem, stem)
		}
	}
	to := e.target()
	if b.byTarget[to] = slices.DeleteFunc(b.byTarget[to], func(x *entry) bool { return x == e }); len(b.byTarget[to]) == 0 {
		delete(b.byTarget, to)
	}
	if e.Media, e.Obstacle = media, (Obstacle{}); media != "" {
		b.imported[e.ID] = *e
	}
}

// count adds an entry to the totals, or subtracts it. The caller holds b.mu, as for setObstacle.
func (b *Backlog) count(e *entry, sign int) {
	for _, user := range []state.UserID{"", e.Owner} {
		t := b.totals[user]
		t.Uploads, t.Bytes = t.Uploads+sign, t.Bytes+int64(sign)*e.Blob.Size
		if e.Refused {
			t.Refused += sign
		}
		b.totals[user] = t
	}
}

func (b *Backlog) setObstacle(e *entry, o Obstacle) {
	if o.Refused && o.Reason != e.Reason {
		b.m.cfg.Logger.Warn("a waiting upload was refused and stays on this node: see malla waiting --all",
			"upload", e.ID, "user", e.OwnerName, "why", o.Detail)
	}
	b.count(e, -1)
	e.Obstacle = o
	b.count(e, 1)
}

// Totals sums up the waiting uploads of a user, or of all users for "".
func (b *Backlog) Totals(owner state.UserID) Totals {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.totals[owner]
}

// CheckQuota returns an error if size more bytes would exceed the owner's quota once all have synced.
func (b *Backlog) CheckQuota(owner state.UserID, size int64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, unused := b.m.Reserved(b.givenUp[owner]...)
	return b.m.cfg.State.View().CheckQuota(owner, b.totals[owner].Bytes+max(0, size)-unused)
}

// GiveUp notes that a client will repeat a resumable upload, so its reservation is no longer needed.
// After a restart, the reservation stays until the upload expires.
func (b *Backlog) GiveUp(owner state.UserID, id string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if u, _ := b.m.cfg.State.View().Upload(id); u.Owner == owner && !slices.Contains(b.givenUp[owner], id) {
		b.givenUp[owner] = append(b.givenUp[owner], id)
	}
}

// Add lets the finished upload with the given id wait. An upload with a record cannot wait, because
// other nodes would take it over or let it expire: the error is then [blobs.ErrUnavailable].
func (b *Backlog) Add(id string, one state.Arrival, by Credential) (Waiting, error) {
	defer b.m.lock(id)()
	local, err := b.m.cfg.Store.Get(id)
	switch {
	case err != nil:
		return Waiting{}, err
	case local.Waiting != "":
		return WaitingOf(local.Info)
	case local.Generation > 0 || !local.Finished || local.Named != upload.Named{}:
		return Waiting{}, blobs.ErrUnavailable
	}
	if err := b.CheckQuota(one.Owner, local.Blob.Size); err != nil {
		return Waiting{}, err
	}
	w := Waiting{
		ID: state.MediaID(rand.Text()), Upload: id, Owner: one.Owner, By: by, Since: b.m.cfg.Now().UTC(),
		Name: one.Name, Path: one.Path, Album: one.Album, Blob: local.Blob, Written: one.Written, Seen: one.Seen, Beside: one.Beside,
	}
	if one.Replace {
		w.Replaces = []blobs.Ref{w.current(b.m.cfg.State.View())}
	}
	return b.keep(id, w, local.Chunks)
}

// FromQueue converts an upload from the queue of format level 8, and the chunks listed there.
func FromQueue(request string, c state.AddMedia, chunks []blobs.Ref) (Waiting, []blobs.Ref) {
	w := Waiting{
		ID: c.ID, Upload: strings.TrimPrefix(request, "upload "), Owner: c.Owner, Since: c.At,
		Name: c.Name, Path: c.Place, Blob: c.Content.Blob, Written: c.Written, Seen: c.Seen, Beside: c.Content.Kind == state.Sidecar, Put: c.Put,
	}
	if c.Guessed != "" {
		w.Album = c.Place
	}
	if c.Replace || c.Put != nil {
		w.Replaces = []blobs.Ref{c.Seen}
	}
	if manifest := slices.Index(chunks, w.Blob.Ref); manifest >= 0 { // a video's index follows
		chunks = chunks[:manifest]
	}
	return w, chunks
}

// Adopt takes over an upload from the queue of format level 8. Repeating it has no effect.
func (b *Backlog) Adopt(request string, c state.AddMedia, chunks []blobs.Ref) error {
	if _, known := b.Get(c.ID); known {
		return nil
	}
	w, chunks := FromQueue(request, c, chunks)
	_, err := b.keep(string(c.ID), w, chunks)
	return err
}

// maxReplaced is how many earlier waiting versions of its file an upload remembers.
const maxReplaced = 100

func (b *Backlog) keep(journal string, w Waiting, chunks []blobs.Ref) (Waiting, error) {
	owner, _ := b.m.cfg.State.View().User(w.Owner)
	b.mu.Lock()
	b.order++
	w.Order, w.OwnerName, w.Companion = b.order, owner.Name, b.companion(&w)
	w.Taken = len(b.byTarget[w.target()]) > 0 || !w.current(b.m.cfg.State.View()).IsZero()
	if earlier := b.byTarget[w.target()]; len(w.Replaces) > 0 {
		for _, e := range earlier[max(0, len(earlier)-maxReplaced):] { // any of them may be discarded
			w.Replaces = append(w.Replaces, e.Blob.SHA256)
		}
	}
	b.mu.Unlock()
	if err := b.save(journal, w, chunks); err != nil {
		return w, err
	}
	b.add(journal, w)
	return describe(w, b.m.cfg.Ready()), nil
}

func (b *Backlog) save(journal string, w Waiting, chunks []blobs.Ref) error {
	snapshot, err := w.snapshot(journal, chunks)
	if err != nil {
		return err
	}
	return b.m.cfg.Store.Keep(snapshot)
}

// describe returns w as users see it. unready is why the mesh cannot commit changes.
func describe(w Waiting, unready error) Waiting {
	if unready != nil && !w.Refused && w.Media == "" {
		w.Obstacle = Obstacle{Reason: reasonOffline, Detail: "only this node has the file until it reaches the others again: keep the original"}
	}
	return w
}

// Get returns an upload that waits, or was imported within the last hour.
func (b *Backlog) Get(id state.MediaID) (Waiting, bool) {
	unready := b.m.cfg.Ready()
	b.mu.Lock()
	defer b.mu.Unlock()
	if e := b.all[id]; e != nil {
		return describe(e.Waiting, unready), true
	}
	e, known := b.imported[id]
	return e.Waiting, known
}

// Item returns the file that an upload became, or "" while it waits. Any other id is returned as it
// is.
func (b *Backlog) Item(id state.MediaID) state.MediaID {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.all[id] != nil {
		return ""
	}
	return cmp.Or(b.imported[id].Media, id)
}

// List returns the waiting uploads, oldest first.
func (b *Backlog) List() (all []Waiting) {
	unready := b.m.cfg.Ready()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range slices.SortedFunc(maps.Values(b.all), byOrder) {
		all = append(all, describe(e.Waiting, unready))
	}
	return all
}

// Retry has an upload synced again at once, with another credential.
func (b *Backlog) Retry(ctx context.Context, id state.MediaID, by Credential) error {
	defer b.nudge()
	return b.change(ctx, id, func(e *entry, w Waiting) error {
		local, err := b.m.cfg.Store.Get(e.journal)
		if w.By = by; err == nil {
			err = b.save(e.journal, w, local.Chunks)
		}
		if err != nil {
			return err
		}
		b.mu.Lock()
		defer b.mu.Unlock()
		e.By, e.failure, e.failures, e.due = by, Obstacle{}, 0, time.Time{}
		b.setObstacle(e, b.refusal(b.m.cfg.State.View(), &w))
		return nil
	})
}

// Discard deletes a waiting upload. Its chunks are left to the garbage collector, because an import
// with an unknown result may still be committed.
func (b *Backlog) Discard(ctx context.Context, id state.MediaID) error {
	return b.change(ctx, id, func(e *entry, w Waiting) error {
		defer b.m.lock(e.journal)()
		if err := b.m.cfg.Store.Forget(e.journal); err != nil && !errors.Is(err, upload.ErrNotFound) {
			return err
		}
		b.remove(e, "")
		b.m.Release(ctx, w.Upload)
		return nil
	})
}

var errNotWaiting = state.Errorf(state.Conflict, "this upload no longer waits: it is in the library, or was discarded")

// change stops the transfer of an upload, and calls f while nothing else works on it.
func (b *Backlog) change(ctx context.Context, id state.MediaID, f func(*entry, Waiting) error) error {
	b.mu.Lock()
	e := b.all[id]
	if e != nil && e.cancel != nil {
		e.cancel()
	}
	b.mu.Unlock()
	if e == nil {
		return errNotWaiting
	}
	select {
	case e.busy <- struct{}{}:
		defer func() { <-e.busy }()
	case <-ctx.Done():
		return ctx.Err()
	}
	w, known := b.Get(id)
	if !known || w.Media != "" {
		return errNotWaiting
	}
	return f(e, w)
}
