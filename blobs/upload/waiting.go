package upload

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs"
)

type localKey struct{}

// Locally marks a write that is content with the copy on this disk if too few nodes can be reached.
// Before a record references its blob, [Store.Finish] must succeed without this mark.
func Locally(ctx context.Context) context.Context { return context.WithValue(ctx, localKey{}, true) }

func isLocal(ctx context.Context) bool { return ctx.Value(localKey{}) != nil }

// spread stores a chunk, and replicates it as far as ctx requires.
func (c *chunker) spread(ctx context.Context, ref blobs.Ref, path string) error {
	err := c.dest.Spread(ctx, c.upload, ref, path)
	if isLocal(ctx) && errors.Is(err, blobs.ErrUnavailable) {
		return nil
	}
	return err
}

// noteLocal makes the next Finish confirm all chunks if ctx comes from [Locally]. The caller holds
// [upload.busy].
func (u *upload) noteLocal(ctx context.Context) {
	if isLocal(ctx) {
		u.unconfirmed = math.MaxInt
	}
}

// Waits reports whether the upload was kept with [Store.Keep] and is not imported yet.
func (i Info) Waits() bool { return i.Waiting != "" && i.Named == Named{} }

// Keep durably records a finished upload whose chunks are on this disk, in place of any other with
// its id. It does not expire before it is imported. from.Waiting must be set.
func (s *Store) Keep(from Snapshot) error {
	if !validID.MatchString(from.ID) {
		return fmt.Errorf("upload: invalid id %q", from.ID)
	}
	from.Size, from.Stored, from.Finished, from.Hash = from.Blob.Size, from.Blob.Size, true, []byte{}
	entries := append(from.entries(handler{Gen: 1, Node: s.cfg.Self}), entry{At: time.Now(), Waiting: from.Waiting})
	lines, err := encode(entries...)
	if err == nil && s.cfg.BeforeKeep != nil {
		err = s.cfg.BeforeKeep()
	}
	if err != nil {
		return err
	}
	write := func(*upload) error {
		if err := writeAtomic(s.journal(from.ID), lines); err != nil {
			return err
		}
		u := &upload{id: from.ID, writer: NewID()}
		u.apply(entries...)
		u.active.Store(true)
		s.add(u)
		return nil
	}
	if err := s.withUpload(from.ID, write); !errors.Is(err, ErrNotFound) {
		return err
	}
	return write(nil)
}

// ReadWaiting returns the waiting uploads in the directory of a store, which need not be open.
func ReadWaiting(dir string) (all []Snapshot, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		id, is := strings.CutSuffix(e.Name(), journalSuffix)
		if !is {
			continue
		}
		st, _, _, failed := readState(filepath.Join(dir, e.Name()))
		if one := (&upload{id: id, state: st}).snapshot(); failed == nil && one.Waits() {
			all = append(all, one)
		}
		err = errors.Join(err, failed)
	}
	return all, err
}
