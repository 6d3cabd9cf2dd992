// Package cuesheet splits albums that are stored as one large file into tracks, using a cue sheet
// in a sidecar file or in a tag.
//
// Only the leader does this. It watches the state and checks each folder in which a cue sheet or an
// audio file has changed. So it does not matter which of them arrives first, or whether one is
// later renamed, replaced or deleted. The results are committed to the state; see [state.CutMedia].
package cuesheet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library/sidecar"
	"malla/node/media"
)

// Config configures [Syncer]. All fields must be set.
type Config struct {
	State    States
	Proposer Proposer
	Blobs    Blobs
	Song     func(state.Content) (song state.Content, ending string) // returns the description and extension of a track cut out of such a file
	Logger   *slog.Logger
}

// States provides the replicated state.
type States interface {
	View() *state.View
}

// Proposer appends commands to the replicated log.
type Proposer interface {
	Propose(ctx context.Context, cmd state.Command) (state.Result, error)
}

// Blobs reads stored bytes.
type Blobs interface {
	Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
}

// Syncer keeps cue tracks in sync with their cue sheets. Create it with New.
type Syncer struct{ cfg Config }

// New returns a [Syncer] that does nothing until Run is called.
func New(cfg Config) *Syncer { return &Syncer{cfg} }

const (
	minInterval    = 250 * time.Millisecond // minimum time between two checks of a constantly changing state
	retryInterval  = time.Minute            // retry interval for folders that failed
	proposeTimeout = 5 * time.Second        // timeout for a commit
)

// A folderKey identifies a folder in a user's library.
type folderKey struct {
	owner  state.UserID
	folder state.FolderID
}

// Run checks all folders, and then those that change, until ctx ends. If two nodes briefly run it
// at once, they get the same result.
func (s *Syncer) Run(ctx context.Context) {
	seen := uint64(0)
	failed := map[folderKey]bool{}
	try := func(at folderKey) {
		err := s.syncFolder(ctx, at)
		if err != nil && !failed[at] && ctx.Err() == nil {
			s.cfg.Logger.Info("cannot process a cue sheet; will retry", "folder", at.folder, "err", err)
		}
		if failed[at] = err != nil; err == nil {
			delete(failed, at)
		}
	}
	retry := time.NewTicker(retryInterval)
	defer retry.Stop()
	for {
		view := s.cfg.State.View()
		newer := view.Changed() // taken now, so that the view is not kept alive while sheets are read
		if view.Level() >= state.PlaceLevel {
			due := changed(view, seen)
			seen = view.Index()
			for at := range due {
				try(at)
			}
		}
		select {
		case <-newer:
			select {
			case <-time.After(minInterval):
			case <-ctx.Done():
				return
			}
		case <-retry.C:
			for at := range failed {
				try(at)
			}
		case <-ctx.Done():
			return
		}
	}
}

// changed returns the folders in which an audio file or a cue sheet changed after log index since.
func changed(view *state.View, since uint64) map[folderKey]bool {
	places := map[folderKey]bool{}
	for u := range view.Users() {
		for m := range view.MediaSince(u.ID, since) {
			if m.Folder != "" && m.Content.Kind == string(media.Audio) {
				places[folderKey{u.ID, m.Folder}] = true
			}
		}
		for m := range view.SidecarsSince(u.ID, since) {
			if m.Folder != "" && isSheet(m) {
				places[folderKey{u.ID, m.Folder}] = true
			}
		}
	}
	return places
}

func isSheet(m *state.Media) bool { return strings.EqualFold(path.Ext(m.FileName()), ".cue") }

// syncFolder updates the cue tracks of a folder to match its sheets.
func (s *Syncer) syncFolder(ctx context.Context, at folderKey) error {
	view := s.cfg.State.View()
	f := folderAt(view, at)
	if f.upToDate() {
		return nil
	}
	err := s.read(ctx, f)
	for _, cmd := range f.commands(s.cfg.Song) {
		if err != nil {
			break
		}
		proposing, cancel := context.WithTimeout(ctx, proposeTimeout)
		_, err = s.cfg.Proposer.Propose(proposing, cmd)
		cancel()
		if errors.Is(err, state.ErrStale) || errors.Is(err, state.ErrNotFound) {
			err = nil // it changed meanwhile, which triggers another check
		}
	}
	return err
}

// read reads the cue sheet files of a folder, and the embedded sheets of audio files that have not
// been checked yet.
func (s *Syncer) read(ctx context.Context, f *folder) error {
	for _, one := range f.sheets {
		data, err := s.bytesOf(ctx, one.file.Content.Blob)
		if err != nil {
			return err
		}
		one.Sheet, one.err = sidecar.ParseCueSheet(data)
	}
	for _, one := range f.audioFiles {
		if !one.mayHaveEmbedded() {
			continue
		}
		src, err := s.cfg.Blobs.Open(ctx, one.Content.Blob.Ref)
		if err != nil {
			return fmt.Errorf("read %s: %w", one.Content.Blob.Ref.Short(), err)
		}
		tags, _ := media.ReadTags(readerAt{src}, src.Size(), media.Info{Container: media.Container(one.Content.Container), Kind: media.Audio})
		one.embedded = tags.Get("cuesheet")
		src.Close()
	}
	return nil
}

func (s *Syncer) bytesOf(ctx context.Context, blob blobs.Blob) ([]byte, error) {
	src, err := s.cfg.Blobs.Open(ctx, blob.Ref)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", blob.Ref.Short(), err)
	}
	defer src.Close()
	data, err := io.ReadAll(io.LimitReader(src, sidecar.MaxSheet))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", blob.Ref.Short(), err)
	}
	return data, nil
}

// readerAt adapts an [io.ReadSeeker] to [io.ReaderAt]. It is not safe for concurrent use.
type readerAt struct{ io.ReadSeeker }

// ReadAt implements [io.ReaderAt].
func (r readerAt) ReadAt(b []byte, at int64) (int, error) {
	if _, err := r.Seek(at, io.SeekStart); err != nil {
		return 0, err
	}
	n, err := io.ReadFull(r, b)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}
	return n, err
}
