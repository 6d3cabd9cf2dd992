// Package ingest imports files into the library, by proposing commands to
// the replicated log. Files are probed first: an item is only proposed for bytes that are stored
// and are media. The package also writes copies of files with edited tags, and cuts cue tracks out
// of their files.
package ingest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"golang.org/x/sync/semaphore"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/media"
	"malla/node/probe"
)

// Config configures an [Importer].
type Config struct {
	Node     state.NodeID
	State    state.Views
	Proposer state.Proposer
	Blobs    input.Blobs
	Probe    *probe.Prober
	Copier   Copier
	Arrivals *Arrivals                                                                        // may be nil
	Convert  func(context.Context, encode.Task, func(ffmpeg.Progress)) (encode.Report, error) // nil if this node has no FFmpeg
	Alive    func(state.NodeID) bool                                                          // whether a node is believed to be up; nil: all are
	Scratch  string                                                                           // directory for temporary files; emptied at start
	Now      func() time.Time                                                                 // the mesh's clock
	Logger   *slog.Logger
}

// Copier replicates stored blobs.
type Copier interface {
	Chunks(ctx context.Context, blob blobs.Blob) ([]blobs.Ref, error)
	// Confirm returns once each chunk has as many copies as an upload needs.
	Confirm(ctx context.Context, upload string, refs []blobs.Ref) error
}

// An Importer imports files into the library.
type Importer struct {
	cfg     Config
	tagging *semaphore.Weighted // for rewriting files with edited tags
	tagged  taggedCopies
}

// New empties the scratch folder and returns a new [Importer].
func New(cfg Config) (*Importer, error) {
	if err := os.RemoveAll(cfg.Scratch); err != nil {
		return nil, fmt.Errorf("empty scratch folder: %w", err)
	}
	if err := os.MkdirAll(cfg.Scratch, 0o700); err != nil {
		return nil, fmt.Errorf("make scratch folder: %w", err)
	}
	return &Importer{cfg: cfg, tagging: semaphore.NewWeighted(taggers), tagged: taggedCopies{keep: keepCopy, files: map[copyKey]*taggedCopy{}}}, nil
}

// Import probes a stored blob and adds it to the owner's library. A blob that is not media is
// rejected with state.NotMedia, and nothing is committed. It returns the item and the log index at
// which the item is visible. If the owner already has the same bytes under that name, it returns
// the existing item.
func (l *Importer) Import(ctx context.Context, owner state.UserID, name string, blob blobs.Blob, replace bool) (state.Media, uint64, error) {
	return l.ImportUpload(ctx, state.Arrival{Owner: owner, Name: name, Blob: blob, Replace: replace})
}

// ImportUpload is like Import for an upload, which may have a storage reservation. It is idempotent: an
// upload becomes only one item.
func (l *Importer) ImportUpload(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if err := state.CheckMediaName(one.Name); err != nil {
		return state.Media{}, 0, err
	}
	if one.Temporary {
		return l.importTempFile(ctx, one)
	}
	l.awaitNamesake(ctx, one)
	var content state.Content
	var id string
	var err error
	if view := l.cfg.State.View(); one.Put != nil && one.Blob.Size == 0 ||
		view.Level() >= state.ArrivalLevel && library.Accompanies(view, one.Owner, one.Path) {
		one.Beside = true
	}
	if !one.Beside {
		content, id, err = l.cfg.Probe.Examine(ctx, one.Blob, l.cfg.Arrivals.take(one.Upload))
		one.Beside = one.Put != nil && errors.Is(err, state.ErrNotMedia)
	}
	if one.Beside {
		content, err = l.describeSidecar(ctx, one)
	}
	if err != nil {
		return state.Media{}, 0, err
	}
	if l.cfg.State.View().Level() < state.PlaceLevel {
		if one.Path, one.Written = "", 0; one.Beside {
			return state.Media{}, 0, state.Errorf(state.Busy, "non-media files can only be added once all nodes are upgraded")
		}
	}
	if replacesItem(l.cfg.State.View(), one, content) {
		defer l.cfg.Probe.Forget(id)
		return l.replaceItem(ctx, one, content)
	}
	made, err := l.cfg.Proposer.Propose(ctx, state.AddMedia{
		Source:    one.Source,
		In:        one.In,
		Recording: one.Recording,
		Revises:   l.previousVersion(ctx, one, content),
		Seen:      l.seen(one),
		Edited:    l.correctedTags(one, content),
		Guessed:   l.derivedTags(one, content),
		Guest:     one.Guest && l.cfg.State.View().Level() >= state.GuestLevel,
		ID:        cmp.Or(one.ID, state.MediaID(rand.Text())),
		Owner:     one.Owner,
		Name:      one.Name,
		Content:   content.ForLevel(l.cfg.State.View().Level()),
		Replace:   one.Replace,
		Uploads:   one.Uploads,
		Upload:    one.Upload,
		Place:     one.Path,
		Written:   one.Written,
		Put:       one.Put,
		Stem:      l.cfg.State.View().Stem(one.Name, media.Stem(one.Name)),
		At:        l.cfg.Now().UTC(),
	})
	l.cfg.Probe.Forget(id)
	if err != nil {
		return state.Media{}, 0, err
	}
	return l.added(made)
}

// added returns the item that a command has added, and the log index at which it is visible.
func (l *Importer) added(made state.Result) (state.Media, uint64, error) {
	view := l.cfg.State.View()
	if err := view.Shows(made); err != nil {
		return state.Media{}, 0, err
	}
	item, ok := view.File(state.MediaID(made.ID))
	if !ok {
		return state.Media{}, 0, state.Errorf(state.NotFound, "the item was added, but has since been deleted")
	}
	return item, made.Index, nil
}

// Examine returns the error with which ImportUpload would refuse an upload's content. It needs no
// other node.
func (l *Importer) Examine(ctx context.Context, one state.Arrival) error {
	if one.Beside || library.Accompanies(l.cfg.State.View(), one.Owner, one.Path) {
		return nil
	}
	_, err := l.cfg.Probe.Info(ctx, one.Blob)
	return err
}

// correctedTags returns the series tags for a new episode, if the owner has corrected the series of
// other episodes.
func (l *Importer) correctedTags(one state.Arrival, content state.Content) state.Tags {
	view := l.cfg.State.View()
	if content.Kind != "video" || one.Path == "" || !view.SupportsTagEdits() {
		return ""
	}
	return catalog.Corrected(view, one.Owner, one.Path)
}

// derivedTags returns the tags that are derived from an item's folder and missing from its file.
func (l *Importer) derivedTags(one state.Arrival, content state.Content) state.Tags {
	if one.Beside || one.Album == "" { // the organizer derives them later
		return ""
	}
	return library.DeriveTags(l.cfg.State.View(), &state.Media{Owner: one.Owner, Name: one.Name, Content: content},
		cmp.Or(one.Path, one.Album), l.cfg.Now().Year()+1)
}
