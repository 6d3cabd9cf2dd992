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
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/library/sidecar"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/pipeline"
)

// Config configures [Syncer]. All fields must be set.
type Config struct {
	State    state.Views
	Proposer state.Proposer
	Blobs    blobs.Opener
	Song     func(state.Content) (song state.Content, ending string) // returns the description and extension of a track cut out of such a file
	Logger   *slog.Logger
}

// Syncer keeps cue tracks in sync with their cue sheets. Create it with New.
type Syncer struct{ cfg Config }

// New returns a [Syncer] that does nothing until Run is called.
func New(cfg Config) *Syncer { return &Syncer{cfg} }

const pause = 250 * time.Millisecond // between a change and its check

var backoff = retry.Backoff{First: 5 * time.Second, Max: time.Minute}

// A folderKey identifies a folder in a user's library.
type folderKey struct {
	owner  state.UserID
	folder state.FolderID
}

// Run checks all folders, and then those that change, until ctx ends. If two nodes briefly run it
// at once, they get the same result.
func (s *Syncer) Run(ctx context.Context) {
	pipeline.Runner{State: s.cfg.State, Pause: pause, Start: func() pipeline.Stage { return &stage{Syncer: s} }}.Run(ctx)
}

// A stage checks the folders in which an audio file or a cue sheet has changed.
type stage struct {
	*Syncer
	folders pipeline.Queue[folderKey]
}

func (s *stage) Step(ctx context.Context, v *state.View, changes state.Changes) time.Duration {
	if v.Level() < state.PlaceLevel {
		return pipeline.Idle
	}
	s.note(v, changes)
	for at := range s.folders.Due(time.Now()) {
		if err := s.syncFolder(ctx, at); err == nil {
			s.folders.Done(at)
		} else if s.folders.Fail(at, time.Now(), backoff) == 1 && ctx.Err() == nil {
			s.cfg.Logger.Info("cannot process a cue sheet; will retry", "folder", at.folder, "err", err)
		}
	}
	return s.folders.Wait(time.Now())
}

// note queues the folders that the changes concern.
func (s *stage) note(v *state.View, changes state.Changes) {
	for _, m := range changes.Files {
		if m.Folder != "" && (m.Content.Kind == string(media.Audio) || isSheet(m)) {
			s.folders.Renew(folderKey{m.Owner, m.Folder})
		}
	}
	for _, left := range changes.Left {
		// A sheet matches any file that is alone beside it. Below that level, such a file would join a shared album.
		if left.Folder != "" && left.Kind == string(media.Audio) && v.Level() >= state.CatalogLevel {
			s.folders.Renew(folderKey{left.Owner, left.Folder})
		}
	}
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
		err = pipeline.Commit(ctx, s.cfg.Proposer, cmd)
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
		song := media.Info{Container: media.Container(one.Content.Container), Kind: media.Audio}
		tags, _ := mediafile.ReadTags(blobs.ReaderAt{ReadSeeker: src}, src.Size(), song)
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
