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
	"io"
	"log/slog"
	"os"
	"runtime"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/arriving"
	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/media"
	"malla/node/media/matroska"
)

// Config configures an [Importer].
type Config struct {
	Node     state.NodeID
	State    States
	Proposer Proposer
	Blobs    Blobs
	Intake   BlobWriter
	Copier   Copier
	Arriving arriving.Uploads
	Arrivals *Arrivals                                                                        // may be nil
	FFmpeg   Prober                                                                           // nil if this node has no FFmpeg
	Convert  func(context.Context, encode.Task, func(ffmpeg.Progress)) (encode.Report, error) // nil if this node has no FFmpeg
	Alive    func(state.NodeID) bool                                                          // whether a node is believed to be up; nil: all are
	Scratch  string                                                                           // directory for temporary files; emptied at start
	Now      func() time.Time                                                                 // the mesh's clock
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
	// Reserve reserves n bytes on this node's disk until release is called, or returns
	// blobs.ErrFull.
	Reserve(n int64) (release func(), err error)
	Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
	// LinkServed creates a link at path if the blob is an unchanged file in a served folder on this node.
	LinkServed(ref blobs.Ref, path string) bool
	// FillFiles creates up to most files, starting with path, whose concatenation is the blob. The
	// files must not be modified.
	FillFiles(ctx context.Context, ref blobs.Ref, path string, most int) ([]string, error)
}

// BlobWriter stores blobs derived from uploads, such as video indexes.
type BlobWriter interface {
	// Write stores the bytes on enough nodes, under an id chosen by the caller.
	Write(ctx context.Context, id string, r io.Reader, limit int64) (blobs.Blob, error)
	// Forget releases the id, once a record references the blob or it is not needed.
	Forget(id string) error
}

// Copier replicates stored blobs.
type Copier interface {
	Chunks(ctx context.Context, blob blobs.Blob) ([]blobs.Ref, error)
	// Confirm returns once each chunk has as many copies as an upload needs.
	Confirm(ctx context.Context, upload string, refs []blobs.Ref) error
}

// Prober inspects media files.
type Prober interface {
	Probe(ctx context.Context, path string) (media.Info, error)
	// Skim is like Probe, but only parses the file's headers, which needs no process and no copy.
	// ok is false if the headers are not enough.
	Skim(f io.ReaderAt, size int64) (info media.Info, ok bool, err error)
	// Peek is like Probe for a partially filled file. unsure reports that the whole file is needed
	// to determine the duration.
	Peek(ctx context.Context, path string) (info media.Info, unsure bool, err error)
	Index(ctx context.Context, path string, info media.Info) (media.Index, error)
	// IndexBlocks is like Index for a partially filled Matroska file whose blocks are known.
	IndexBlocks(ctx context.Context, path string, info media.Info, blocks *matroska.BlockLister) (x media.Index, ok bool)
	// IndexSamples is like Index for an MP4 file, but reads little of it.
	IndexSamples(ctx context.Context, path string, info media.Info) (x media.Index, ok bool)
	// StreamHash returns a hash that is equal for versions of a recording that differ only in their
	// tags.
	StreamHash(ctx context.Context, path string, info media.Info) (string, error)
}

// An Importer imports files into the library.
type Importer struct {
	cfg      Config
	probing  chan struct{} // semaphore for FFmpeg probes, one slot per CPU
	indexing chan struct{} // semaphore for building indexes
	tagging  chan struct{} // semaphore for rewriting files with edited tags
	tagged   taggedCopies
}

// indexers is the number of indexes built concurrently. Indexing six million frames takes a few
// hundred megabytes of memory.
const indexers = 2

// New empties the scratch folder and returns a new [Importer].
func New(cfg Config) (*Importer, error) {
	if err := os.RemoveAll(cfg.Scratch); err != nil {
		return nil, fmt.Errorf("empty scratch folder: %w", err)
	}
	if err := os.MkdirAll(cfg.Scratch, 0o700); err != nil {
		return nil, fmt.Errorf("make scratch folder: %w", err)
	}
	return &Importer{
		cfg: cfg, probing: make(chan struct{}, runtime.GOMAXPROCS(0)), indexing: make(chan struct{}, indexers),
		tagging: make(chan struct{}, taggers), tagged: taggedCopies{keep: keepCopy, files: map[copyKey]*taggedCopy{}},
	}, nil
}

// CanImport returns the reason why this node cannot accept uploads, or nil.
func (l *Importer) CanImport() error {
	if l.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	return nil
}

var errNoFFmpeg = state.Errorf(state.NoLeader, "this node has no FFmpeg and cannot check uploads: use another node, or install FFmpeg here")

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
		content, id, err = l.examine(ctx, one.Blob, l.cfg.Arrivals.take(one.Upload))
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
	l.forget(id)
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
	if err := l.CanImport(); err != nil {
		return err
	}
	if _, told, err := l.skim(ctx, one.Blob); err != nil || told {
		return err
	}
	s, err := l.open(ctx, one.Blob)
	if err != nil {
		return fmt.Errorf("probe %s: %w", one.Blob.Ref.Short(), err)
	}
	defer s.drop()
	_, err = l.probe(ctx, s, one.Blob)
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

// UserError converts an error from package ffmpeg or spec to an error for users.
func UserError(err error) error {
	var option *spec.OptionError
	var told *ffmpeg.Error
	switch {
	case errors.As(err, &option):
		return state.InvalidField(option.Field, "%s", option.Reason)
	case errors.Is(err, ffmpeg.ErrUnfit):
		return state.InvalidField("output_format", "%s", err)
	case errors.As(err, &told) && told.Kind == ffmpeg.Busy:
		return state.Errorf(state.NoLeader, "%s", told.Msg)
	case errors.As(err, &told) && told.Permanent():
		return state.Errorf(state.NotMedia, "%s", told.Error())
	}
	return err
}
