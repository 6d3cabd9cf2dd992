// Package offline lets users keep making changes on a node that cannot reach the mesh.
//
// A [Queue] stands between the API and the replicated state. Normally it passes everything through.
// If a change cannot be committed and can wait ([state.View.CanWait]), the queue saves it on this disk,
// shows it in the views that it hands out, and commits it when the mesh is back. Package state has
// the rules for merging.
//
// # Invariants
//
//   - A change is acknowledged only after it is on the disk.
//   - Changes are committed in order, and each at most once.
//   - No change in the queue adds a file, or ends or grants access. Package uploads keeps the files.
//
// # Concurrency
//
// All methods are safe for concurrent use. The package starts no goroutines; call Run.
package offline

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// Config configures a [Queue]. All fields must be set.
type Config struct {
	Node    state.NodeID
	File    string // exists while changes are waiting
	State   *state.State
	Mesh    Mesh
	MayWait func() bool                  // reports whether changes may wait on this node
	Sender  func(context.Context) string // returns the credential behind a change, or ""
	Revoked func(view *state.View, sender string) bool
	Logger  *slog.Logger
}

// Mesh commits commands.
type Mesh interface {
	ProposeAs(ctx context.Context, request string, cmd state.Command) (state.Result, error)
	ReadIndex(ctx context.Context) (uint64, error)
	Ready() error
	// Remember returns once this node would not serve an older state after a restart.
	Remember()
	// Offline reports whether it is pointless to wait for a commit; OfflineError then says why.
	Offline() bool
	OfflineError() error
}

// A Queue holds the changes that are waiting to sync.
type Queue struct {
	cfg  Config
	more chan struct{} // holds a token after a change was added
	some atomic.Bool   // changes are waiting

	writing sync.Mutex // guards the field below; held while changes are added or removed
	journal *journal

	mu      sync.Mutex // guards the fields below
	id      string     // of the journal
	waiting []entry
	base    *state.View   // what draft is based on
	draft   *state.View   // nil until it is needed
	changed chan struct{} // of draft
	drafted int           // how many of the changes draft shows
	counts  map[state.UserID]int
}

// Open returns the queue with the changes that were waiting when the node stopped.
func Open(cfg Config) (*Queue, error) {
	j, entries, err := openJournal(cfg.File, cfg.Logger)
	if err != nil {
		return nil, err
	}
	q := &Queue{cfg: cfg, more: make(chan struct{}, 1), journal: j, id: j.id, waiting: entries}
	q.some.Store(len(entries) > 0)
	return q, nil
}

// View returns the replicated state with the waiting changes.
func (q *Queue) View() *state.View {
	if !q.some.Load() {
		return q.cfg.State.View()
	}
	syncing := q.cfg.Mesh.Ready() == nil
	q.mu.Lock()
	defer q.mu.Unlock()
	if syncing {
		return q.view(min(len(q.waiting), maxDraftWhileSyncing))
	}
	return q.view(len(q.waiting))
}

// maxDraftWhileSyncing limits the changes that a view shows during a sync. Each commit needs a new
// draft, so without a limit the sync would take quadratic time.
const maxDraftWhileSyncing = 2000

// fullView is like View, but always shows all changes.
func (q *Queue) fullView() *state.View {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.view(len(q.waiting))
}

// view returns the state with at least the first n changes. q.mu must be held, as for the next two
// methods.
func (q *Queue) view(n int) *state.View {
	base := q.cfg.State.View()
	if n == 0 {
		return base
	}
	if q.draft == nil || q.base != base || q.drafted < n {
		q.base, q.drafted = base, n
		q.extend(base, q.waiting[:n])
	}
	return q.draft
}

// extend replaces the draft with one that adds changes to a view.
func (q *Queue) extend(view *state.View, entries []entry) (last state.Result) {
	q.dropDraft()
	q.changed = make(chan struct{})
	q.draft, last = view.Draft(q.command(q.id, entries), q.changed)
	return last
}

func (q *Queue) dropDraft() {
	if q.draft != nil {
		close(q.changed)
	}
	q.draft, q.counts = nil, nil
}

func (q *Queue) command(id string, entries []entry) state.SyncChanges {
	c := state.SyncChanges{Node: q.cfg.Node, Queue: id, Changes: make([]state.OfflineChange, 0, len(entries))}
	for _, e := range entries {
		if !hasBlobs(e) {
			c.Changes = append(c.Changes, e.Change)
		}
	}
	return c
}

// WaitIndex blocks until the replicated state has reached index.
func (q *Queue) WaitIndex(ctx context.Context, index uint64) error {
	return q.cfg.State.WaitIndex(ctx, index)
}

// ReadIndex blocks until the state is up to date. While this node is offline, it fails at once.
func (q *Queue) ReadIndex(ctx context.Context) (uint64, error) {
	if q.cfg.Mesh.Offline() {
		return 0, q.cfg.Mesh.OfflineError()
	}
	return q.cfg.Mesh.ReadIndex(ctx)
}

// Propose commits a command, or adds it to the queue. Afterwards View shows its effect. A command
// that cannot wait fails at once while this node is offline.
func (q *Queue) Propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	request := cmp.Or(state.RequestOf(cmd), rand.Text())
	before := q.cfg.State.View()
	canWait := before.CanWait(cmd)
	if edit, is := cmd.(state.EditPlaylist); is && canWait && (q.cfg.MayWait() || q.cfg.Mesh.Ready() == nil) && q.holdsEditOf(edit.ID) {
		return q.add(request, q.cfg.Sender(ctx), cmd) // it builds on that edit
	}
	var done state.Result
	var err error
	if q.cfg.Mesh.Offline() {
		err = q.cfg.Mesh.OfflineError()
	} else {
		done, err = q.cfg.Mesh.ProposeAs(ctx, request, cmd)
	}
	switch {
	case err == nil && (before.OfflineMode() || q.cfg.State.View().OfflineMode()):
		q.cfg.Mesh.Remember()
	case errors.Is(err, state.ErrNoLeader) && canWait && q.cfg.MayWait() && !errors.Is(ctx.Err(), context.Canceled):
		return q.add(request, q.cfg.Sender(ctx), cmd)
	case errors.Is(err, state.ErrNotFound) && q.some.Load() && q.View().AwaitsSync(cmd):
		return done, state.Errorf(state.Conflict, "this is still waiting to sync with the other nodes: try again afterwards")
	}
	return done, err
}

// holdsEditOf reports whether a change of the playlist is waiting.
func (q *Queue) holdsEditOf(id state.PlaylistID) bool {
	_, entries := q.snapshot()
	for _, e := range slices.Backward(entries) {
		if edit, is := e.Change.Command.(state.MergePlaylist); is && edit.ID == id {
			return true
		}
	}
	return false
}

// add checks a command against the draft and saves it.
func (q *Queue) add(request, sender string, cmd state.Command) (state.Result, error) {
	q.writing.Lock()
	defer q.writing.Unlock()
	cmd, err := q.fullView().Offline(request, cmd)
	if err != nil {
		return state.Result{}, err
	}
	e := entry{Change: state.OfflineChange{Request: request, Command: cmd}, Sender: sender}
	if err := q.journal.append(&e); err != nil {
		return state.Result{}, err
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	view := q.view(len(q.waiting))
	if len(q.waiting) == 0 {
		q.base = view
		q.cfg.Logger.Info("changes are kept on this node until it can sync with the mesh")
	}
	q.id, q.waiting = q.journal.id, append(q.waiting, e)
	q.drafted = len(q.waiting)
	q.some.Store(true)
	retry.Wake(q.more)
	return q.extend(view, []entry{e}), nil
}

// Len returns the number of waiting changes.
func (q *Queue) Len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.waiting)
}

// Waiting returns the number of a user's waiting changes. Playback positions count once, because
// players report them all the time.
func (q *Queue) Waiting(user state.UserID) int {
	if !q.some.Load() {
		return 0
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.counts == nil {
		q.counts = map[state.UserID]int{}
		watched := map[state.UserID]bool{}
		for _, e := range q.waiting {
			_, position := e.Change.Command.(state.SetPositions)
			for _, u := range e.Change.Users() {
				if !position || !watched[u] {
					q.counts[u]++
				}
				watched[u] = watched[u] || position
			}
		}
	}
	return q.counts[user]
}

// snapshot returns the waiting changes, which the caller must not modify, and their queue's ID.
func (q *Queue) snapshot() (id string, entries []entry) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.id, q.waiting
}
