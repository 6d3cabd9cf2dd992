// Package uploads keeps one record for each upload in the replicated state. The record reserves
// storage for every kind of upload. For a resumable upload it also names the node that handles it
// and lists the stored chunks, so that another node can take over. See DESIGN.md.
package uploads

import (
	"context"
	"errors"
	"hash/maphash"
	"io"
	"log/slog"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
)

// Config is what a Manager needs. All fields must be set.
type Config struct {
	State    state.Views
	Proposer Proposer
	Store    *upload.Store                                             // this node's disk
	Import   func(ctx context.Context, id string) error                // adds a complete upload on this node to its owner's library
	Arrive   func(context.Context, state.Arrival) (state.Media, error) // adds stored content to a library, and keeps it if that is refused
	Keys     func() [][]byte                                           // that sessions may be signed with
	Imports  func() error                                              // why this node cannot import files
	Fits     func(bytes int64) error                                   // why the mesh cannot store that many more bytes
	Ready    func() error                                              // why the mesh cannot commit changes now
	Leads    func() bool                                               // whether this node is the leader
	Now      func() time.Time
	Logger   *slog.Logger
}

// Proposer appends commands to the replicated log.
type Proposer interface {
	Propose(ctx context.Context, cmd state.Command) (state.Result, error)
	// ReadIndex returns when this node's state is up to date.
	ReadIndex(ctx context.Context) (uint64, error)
}

// A Manager manages the uploads of one node.
type Manager struct {
	Backlog *Backlog

	cfg      Config
	self     state.NodeID
	started  time.Time
	seed     maphash.Seed
	requests requests
	locks    [256]chan struct{} // by a hash of the id: held while the record and the journal of an upload are compared or changed
}

// New returns the Manager of a node. Run does its work in the background.
func New(cfg Config) *Manager {
	m := &Manager{cfg: cfg, self: state.NodeID(cfg.Store.Self()), started: cfg.Now(), seed: maphash.MakeSeed()}
	for i := range m.locks {
		m.locks[i] = make(chan struct{}, 1)
	}
	m.Backlog = newBacklog(m)
	return m
}

func (m *Manager) lock(id string) (unlock func()) {
	// It is held across requests, and waiting for a sync.Mutex would stop a test's simulated clock.
	token := m.locks[maphash.String(m.seed, id)%uint64(len(m.locks))]
	token <- struct{}{}
	return func() { <-token }
}

const proposeTimeout = 5 * time.Second // timeout for a commit

// propose ignores the cancellation of ctx: the record must match the disk even if the client has
// disconnected.
func (m *Manager) propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), proposeTimeout)
	defer cancel()
	return m.cfg.Proposer.Propose(ctx, cmd)
}

// Create begins a resumable upload on this node.
func (m *Manager) Create(ctx context.Context, n upload.Params) (upload.Info, error) {
	info, err := m.cfg.Store.Create(ctx, n)
	if err != nil {
		return info, err
	}
	if err = m.Save(ctx, info.ID); err != nil {
		m.Discard(ctx, info.ID)
	}
	return info, err
}

// Append is like [upload.Store.Append], but also keeps the record up to date. It returns
// [upload.ErrMoved] once another node has taken over.
func (m *Manager) Append(ctx context.Context, id string, offset int64, r io.Reader) (int64, error) {
	progress := &saver{save: func() error {
		if m.cfg.Ready() != nil {
			return blobs.ErrUnavailable
		}
		return m.Save(ctx, id)
	}}
	if blobs.IsTemporary(ctx) {
		progress.after = saveTemporaryAfter
	}
	n, err := m.cfg.Store.Append(ctx, id, offset, r, progress.stored)
	progress.end()
	if local, _ := m.cfg.Store.Get(id); n == 0 || err == nil && local.Complete() {
		return n, err // nothing is new, or Finish comes next
	}
	return n, errors.Join(err, m.Save(ctx, id))
}

// Finish stores the end of a complete upload, and records its blob.
func (m *Manager) Finish(ctx context.Context, id string) (blobs.Blob, error) {
	blob, err := m.cfg.Store.Finish(ctx, id)
	if errors.Is(err, blobs.ErrNotFound) {
		// Every node said that it lacks a chunk, for example after a restore from a backup.
		m.cfg.Logger.Warn("upload has lost chunks and must be sent again", "upload", id, "err", err)
		m.Discard(ctx, id)
		return blob, upload.ErrNotFound
	}
	if err != nil {
		return blob, err
	}
	return blob, m.Save(ctx, id)
}

// SetNamed records which file a finished upload became, so that any node can answer its client.
func (m *Manager) SetNamed(ctx context.Context, id string, named upload.Named) {
	err := m.cfg.Store.SetImported(id, named)
	if err == nil {
		err = m.Save(ctx, id)
	}
	m.logLeftover(id, err)
}

// Forget removes a single-request upload from this node, once a record references its blob.
func (m *Manager) Forget(id string) { m.logLeftover(id, m.cfg.Store.Forget(id)) }

// Discard removes an upload that will not become a file, with its chunks and its reservation.
func (m *Manager) Discard(ctx context.Context, id string) {
	m.logLeftover(id, m.remove(ctx, id, false))
}

// errImporting means that it is too late to cancel an upload.
var errImporting = errors.New("the upload is being imported")

// remove holds the lock throughout, so that Finish cannot succeed meanwhile.
func (m *Manager) remove(ctx context.Context, id string, byClient bool) error {
	defer m.lock(id)()
	local, err := m.cfg.Store.Get(id)
	if local.Waits() || byClient && local.Finished && local.Concat != upload.Partial {
		return errImporting
	}
	if local.Generation > 0 {
		err = m.change(ctx, state.RemoveUpload{ID: id, Node: m.self, Generation: local.Generation})
	}
	if err != nil {
		return err
	}
	defer m.Release(ctx, id)
	return m.cfg.Store.Discard(context.WithoutCancel(ctx), id)
}

// logLeftover logs an error that happened after an upload was decided. The client's answer stands,
// and whatever is left expires.
func (m *Manager) logLeftover(id string, err error) {
	if err != nil && !errors.Is(err, upload.ErrNotFound) {
		m.cfg.Logger.Warn("cannot clean up after an upload", "upload", id, "err", err)
	}
}
