package upload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs"
)

// Params holds the parameters of a new resumable upload.
type Params struct {
	ID    string // generated with NewID if empty
	Owner string
	Size  int64             // in bytes; negative while it is not known
	Meta  map[string]string // the client's metadata, stored unchanged

	Sender string // the credential of the request, stored unchanged

	Concat Concat
	Parts  []string // the uploads that a final upload consists of
}

// Info is the status of an upload.
type Info struct {
	ID       string
	Owner    string
	Size     int64 // in bytes; -1 while it is not known
	Offset   int64 // offset of the next byte
	Meta     map[string]string
	Created  time.Time
	Updated  time.Time  // time of the last step
	Finished bool       // whether the whole blob is replicated
	Blob     blobs.Blob // valid only if Finished
	Named    Named      // the imported item; zero until the import
	Concat   Concat
	Parts    []string // of a final upload

	Generation uint64 // of its record in the replicated state; 0 while it has none
	Handler    string // the receiving node, according to the journal
	Sender     string `json:",omitempty"` // see [Params]
	Waiting    string `json:",omitempty"` // what is needed to import it later, stored unchanged; see [Store.Keep]
}

// Complete reports whether all bytes have arrived.
func (i Info) Complete() bool { return i.Size >= 0 && i.Offset == i.Size }

// A Snapshot is all that another node needs to continue an upload.
type Snapshot struct {
	Info
	Chunks []blobs.Ref // replicated chunks; must not be modified
	Stored int64       // their total size
	Hash   []byte      // state of the SHA-256 of these bytes
}

// upload is the in-memory state of an upload.
type upload struct {
	id string
	// writer is the name under which chunks are stored and discarded. It changes with each
	// restart and takeover, so a former handler cannot discard what a later one has confirmed.
	writer string
	single bool // it was stored in one call, and has no files

	busy        sync.Mutex   // held while working on the upload; guards the three fields below
	unconfirmed int          // how many of its refs an earlier writer stored, or were stored [Locally]
	chunker     *chunker     // nil until it is needed, and after an error
	stored      func() error // called after each chunk; may be nil

	active atomic.Bool // this process has received requests for it
	file   sync.Mutex  // serializes changes to the journal; held during their I/O

	mu    sync.Mutex // guards the field below
	state state
}

func (u *upload) info() Info { return u.snapshot().Info }

func (u *upload) snapshot() Snapshot {
	u.mu.Lock()
	defer u.mu.Unlock()
	st := &u.state
	i := Info{
		ID: u.id, Owner: st.created.Owner, Size: st.created.Size, Meta: st.created.Meta,
		Created: st.at, Updated: st.updated, Finished: st.finished, Blob: st.blob, Named: st.named,
		Concat: st.created.Concat, Parts: st.created.Parts, Offset: st.size + st.part.Len, Handler: st.handler.Node,
		Sender: st.created.Sender, Waiting: st.waiting,
	}
	if st.finished {
		i.Offset = st.blob.Size
	}
	if st.handler.Recorded {
		i.Generation = st.handler.Gen
	}
	return Snapshot{i, slices.Clip(st.chunks), st.size, st.whole}
}

// refs returns the chunks replicated so far, including the manifest. It returns nil once the upload
// is imported, because a record then references them.
func (u *upload) refs() []blobs.Ref {
	snap := u.snapshot()
	switch {
	case snap.Named != Named{}:
		return nil
	case snap.Finished:
		return append(snap.Chunks, snap.Blob.Ref)
	}
	return snap.Chunks
}

// apply changes the upload in memory.
func (u *upload) apply(entries ...entry) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, e := range entries {
		u.state.apply(e)
	}
}

func (s *Store) journal(id string) string { return filepath.Join(s.cfg.Dir, id+journalSuffix) }

func (s *Store) part(id string, chunk int) string {
	return filepath.Join(s.cfg.Dir, fmt.Sprintf("%s.%d.part", id, chunk))
}

// step writes e to the journal and then applies it.
func (s *Store) step(u *upload, e entry) error {
	e.At = time.Now()
	return s.write(u, e)
}

// write appends entries to the journal.
func (s *Store) write(u *upload, entries ...entry) error {
	lines, err := encode(entries...)
	if err != nil {
		return err
	}
	u.file.Lock()
	defer u.file.Unlock()
	if !s.isCurrent(u) {
		return ErrNotFound
	}
	if err := appendLines(s.journal(u.id), lines); err != nil {
		return err
	}
	u.apply(entries...)
	return nil
}

// begin replaces any local data of the upload with a journal of the given entries. Calls for the
// same id must not overlap.
func (s *Store) begin(id string, entries ...entry) (*upload, error) {
	if !validID.MatchString(id) {
		return nil, fmt.Errorf("upload: invalid id %q", id)
	}
	lines, err := encode(entries...)
	if err != nil {
		return nil, err
	}
	if err := s.Forget(id); errors.Is(err, ErrBusy) { // other leftovers are overwritten
		return nil, err
	}
	if err := writeAtomic(s.journal(id), lines); err != nil {
		return nil, err
	}
	return s.get(id)
}

// Create begins a resumable upload.
func (s *Store) Create(_ context.Context, n Params) (Info, error) {
	if n.Size > blobs.MaxBlobSize {
		return Info{}, fmt.Errorf("%w: %d bytes", blobs.ErrTooLarge, n.Size)
	}
	// Report a full disk before the client starts to send.
	release, err := s.cfg.Dest.Reserve(min(max(n.Size, 0), blobs.ChunkSize))
	if err != nil {
		return Info{}, err
	}
	release()
	first := created{n.Owner, max(n.Size, -1), n.Meta, n.Concat, n.Parts, handler{Gen: 1, Node: s.cfg.Self}, n.Sender}
	u, err := s.begin(cmp.Or(n.ID, NewID()), entry{At: time.Now(), Create: &first})
	if err != nil {
		return Info{}, err
	}
	u.active.Store(true)
	return u.info(), nil
}

// Restore replaces any local data of an upload with a snapshot from another node.
func (s *Store) Restore(from Snapshot) error {
	u, err := s.begin(from.ID, from.entries(handler{from.Generation, s.cfg.Self, true})...)
	if err == nil {
		u.active.Store(true)
	}
	return err
}

// entries returns a journal that leads to the snapshot.
func (from Snapshot) entries(by handler) []entry {
	first := created{from.Owner, from.Size, from.Meta, from.Concat, from.Parts, by, from.Sender}
	entries, now := []entry{{At: from.Created, Create: &first}}, time.Now()
	for i, ref := range from.Chunks {
		chunk := chunkDone{Ref: ref, Len: blobs.ChunkSize}
		if i == len(from.Chunks)-1 {
			chunk.Len, chunk.Whole = from.Stored-int64(i)*blobs.ChunkSize, from.Hash
		}
		entries = append(entries, entry{At: now, Chunk: &chunk})
	}
	if from.Finished {
		entries = append(entries, entry{At: now, Done: &from.Blob})
	}
	return append(entries, entry{At: now, Take: &by})
}

// Resume makes this node the handler of an upload that it has a journal of, and checks how much
// of it is really on the disk.
func (s *Store) Resume(id string) error {
	if u, err := s.get(id); err != nil || u.active.Load() {
		return err
	}
	return s.withUpload(id, func(u *upload) error {
		if was := s.claim(u).Handler; was.Node != s.cfg.Self {
			if err := s.step(u, entry{Take: &handler{Gen: was.Gen + 1, Node: s.cfg.Self}}); err != nil {
				return err
			}
		}
		if !u.info().Finished {
			if _, err := s.chunkerOf(u); err != nil {
				return err
			}
		}
		u.active.Store(true)
		return nil
	})
}

// SetRecorded records that the replicated state has a record of the upload, with generation 1.
func (s *Store) SetRecorded(id string) error {
	u, err := s.get(id)
	if err != nil {
		return err
	}
	return s.step(u, entry{Take: &handler{1, s.cfg.Self, true}})
}

// Get returns a snapshot of the upload on this node.
func (s *Store) Get(id string) (Snapshot, error) {
	u, err := s.get(id)
	if err != nil {
		return Snapshot{}, err
	}
	return u.snapshot(), nil
}

// withUpload calls f with exclusive access to the upload, or returns [ErrBusy].
func (s *Store) withUpload(id string, f func(u *upload) error) error {
	u, err := s.get(id)
	if err != nil {
		return err
	}
	if !u.busy.TryLock() {
		return ErrBusy
	}
	defer u.busy.Unlock()
	if !s.isCurrent(u) {
		return ErrNotFound // removed meanwhile
	}
	return f(u)
}

// chunkerOf returns u's [chunker]. The caller holds [upload.busy].
func (s *Store) chunkerOf(u *upload) (*chunker, error) {
	if u.chunker != nil {
		return u.chunker, nil
	}
	c, err := s.resume(u)
	u.chunker = c
	return c, err
}

// Append writes the bytes of r at offset and returns by how many bytes the upload advanced. Bytes
// that were still being replicated when an error occurred may have to be sent again, but earlier
// ones are kept. If r fails, everything read from it is kept. After the last byte, call Finish.
//
// If stored is not nil, it is called after each chunk, and an error from it ends the call.
func (s *Store) Append(ctx context.Context, id string, offset int64, r io.Reader, stored func() error) (n int64, err error) {
	err = s.withUpload(id, func(u *upload) error {
		u.noteLocal(ctx)
		u.stored = stored
		defer func() { u.stored = nil }()
		if u.info().Finished {
			return ErrFinished
		}
		c, err := s.chunkerOf(u) // first, because the disk may have less than the journal says
		if err != nil {
			return err
		}
		before := u.info()
		if offset != before.Offset {
			return fmt.Errorf("%w: %d", ErrOffset, before.Offset)
		}
		limit := before.Size - offset
		if before.Size < 0 {
			limit = blobs.MaxBlobSize - offset
		}
		err = s.append(ctx, u, c, s.watched(id, offset, r), limit)
		n = max(0, u.info().Offset-offset)
		return err
	})
	return n, err
}

func (s *Store) append(ctx context.Context, u *upload, c *chunker, r io.Reader, limit int64) error {
	// A broken connection cancels ctx, but the previous chunk must still be replicated and the
	// bytes received since must be kept.
	line := &contextReader{ctx: ctx, r: r}
	err := c.fill(context.WithoutCancel(ctx), line, limit)
	restErr := c.suspend()
	if restErr != nil || err != nil && err != line.err {
		return s.rollBack(u, errors.Join(err, restErr))
	}
	part := partOnDisk{Chunk: len(c.chunks), Len: c.partLen, Sum: blobs.Ref(c.chunk.Sum(nil))}
	if stepErr := s.step(u, entry{Part: &part}); stepErr != nil {
		return s.rollBack(u, errors.Join(err, stepErr))
	}
	return err
}

// rollBack resets the upload to the last position on which the journal and the disk agree.
func (s *Store) rollBack(u *upload, cause error) error {
	u.chunker = nil
	_, err := s.chunkerOf(u)
	return errors.Join(cause, err)
}

// contextReader is a reader that stops when its context is done and records its own error.
type contextReader struct {
	ctx context.Context
	r   io.Reader
	err error
}

func (l *contextReader) Read(p []byte) (n int, err error) {
	if l.err = l.ctx.Err(); l.err == nil {
		n, l.err = l.r.Read(p)
	}
	return n, l.err
}

// DeclareLength sets the size of an upload that was created without one.
func (s *Store) DeclareLength(ctx context.Context, id string, size int64) error {
	return s.withUpload(id, func(u *upload) error {
		i := u.info()
		if i.Size >= 0 || size < i.Offset || size > blobs.MaxBlobSize {
			return fmt.Errorf("%w: length %d", ErrOffset, size)
		}
		return s.step(u, entry{Length: &size})
	})
}

// Finish turns a complete upload into a blob and returns it. It is idempotent. The upload remains
// until Forget is called or it expires.
func (s *Store) Finish(ctx context.Context, id string) (blob blobs.Blob, err error) {
	err = s.withUpload(id, func(u *upload) error {
		i := u.info()
		if i.Finished {
			blob = i.Blob
			return s.confirm(ctx, u)
		}
		c, err := s.chunkerOf(u) // first, because the disk may have less than the journal says
		if err != nil {
			return err
		}
		if i = u.info(); !i.Complete() {
			return fmt.Errorf("%w: %d of %d bytes", ErrIncomplete, i.Offset, i.Size)
		}
		if err := s.confirm(ctx, u); err != nil {
			return err
		}
		// All bytes have arrived, so finish even if the client is gone.
		if blob, err = c.finish(context.WithoutCancel(ctx)); err != nil {
			return s.rollBack(u, err)
		}
		u.chunker = nil
		return s.step(u, entry{Done: &blob})
	})
	return blob, err
}

// confirm checks the chunks that may have too few copies by now: all chunks of an old or waiting
// upload, and the unconfirmed ones of any other. The caller holds [upload.busy].
func (s *Store) confirm(ctx context.Context, u *upload) error {
	if u.noteLocal(ctx); isLocal(ctx) {
		return nil
	}
	refs := u.refs()
	if i := u.info(); !i.Waits() && (i.Created.IsZero() || time.Since(i.Created) <= s.cfg.ConfirmAfter) {
		refs = refs[:min(u.unconfirmed, len(refs))]
	}
	if len(refs) == 0 {
		return nil
	}
	if err := s.cfg.Dest.Confirm(ctx, u.writer, refs); err != nil {
		return err
	}
	u.unconfirmed = 0
	return nil
}

// SetImported records the item that a finished upload was imported as.
func (s *Store) SetImported(id string, n Named) error {
	return s.withUpload(id, func(u *upload) error {
		if !u.info().Finished {
			return ErrIncomplete
		}
		return s.step(u, entry{Named: &n})
	})
}

// Forget removes the upload from this node, and leaves its chunks alone.
func (s *Store) Forget(id string) error { return s.withUpload(id, s.drop) }

// Discard is like Forget, but also removes the chunks that nobody else has stored or confirmed. The
// caller must ensure that no record references the blob and that none will.
func (s *Store) Discard(ctx context.Context, id string) error {
	return s.withUpload(id, func(u *upload) error {
		if err := s.drop(u); err != nil {
			return err
		}
		s.discard(ctx, u.writer, u.refs())
		return nil
	})
}

// drop removes the upload's files and only then its entry in memory, so that a new upload with the
// same id cannot start earlier.
func (s *Store) drop(u *upload) error {
	u.file.Lock()
	defer u.file.Unlock()
	defer s.remove(u.id)
	if u.single {
		return nil
	}
	var errs []error
	for _, p := range append(s.partFiles(u.id, len(u.snapshot().Chunks)), s.journal(u.id)) {
		if err := os.Remove(p); !errors.Is(err, os.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// partFiles returns the files that an upload with that many chunks can have besides its journal.
// Listing the directory instead would be slow while thousands of uploads wait.
func (s *Store) partFiles(id string, chunks int) (all []string) {
	for i := max(0, chunks-maxParallel); i <= chunks+maxParallel; i++ {
		all = append(all, s.part(id, i), backupName(s.part(id, i)))
	}
	return all
}
