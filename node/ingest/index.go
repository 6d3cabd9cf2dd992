package ingest

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
	"malla/node/media/matroska"
)

// maxIndex is the maximum size of a video index in bytes.
const maxIndex = 32 << 20

// index builds and stores the index of a video. It returns the blob and its upload id.
func (l *Importer) index(ctx context.Context, s *probeFile, info media.Info) (blobs.Blob, string, error) {
	x, err := l.buildIndex(ctx, s, info)
	if err != nil {
		return blobs.Blob{}, "", err
	}
	return l.storeIndex(ctx, x)
}

// forLevel returns the index in a form that all nodes can use.
func (l *Importer) forLevel(x media.Index) media.Index {
	level := l.cfg.State.View().Level()
	if level >= state.FilmLevel {
		return x
	}
	if x.Loose && level < state.DurableLevel {
		x = media.Index{Size: x.Size, Unfit: x.Unfit}
	}
	return x.ForLevel9()
}

func (l *Importer) buildIndex(ctx context.Context, s *probeFile, info media.Info) (media.Index, error) {
	if s.listed != nil {
		return l.forLevel(*s.listed), nil
	}
	leave, err := l.acquire(ctx, l.indexing)
	if err != nil {
		return media.Index{}, err
	}
	defer leave()
	if s.linked() { // in a copy the packets are holes, which cost little to read
		if x, ok := l.cfg.FFmpeg.IndexSamples(ctx, s.Name(), info); ok {
			return l.forLevel(x), nil
		}
	}
	x, err := l.cfg.FFmpeg.Index(ctx, s.Name(), info)
	return l.forLevel(x), err
}

// indexBlocks sets s.listed, if blocks has all that it takes.
func (l *Importer) indexBlocks(ctx context.Context, s *probeFile, info media.Info, blocks *matroska.BlockLister) {
	if blocks == nil {
		return
	}
	leave, err := l.acquire(ctx, l.probing)
	if err != nil {
		return
	}
	defer leave()
	if x, ok := l.cfg.FFmpeg.IndexBlocks(ctx, s.Name(), info, blocks); ok {
		s.listed = &x
	}
}

// listBlocks reads a Matroska file that was not listed on arrival, without copying it. It returns
// nil for other files. If reading fails, the copy that follows reports why.
func (s *probeFile) listBlocks() *matroska.BlockLister {
	blocks := &matroska.BlockLister{}
	var err error
	if file, local := s.src.(*os.File); local {
		err = blocks.ListFile(file, s.blob.Size)
	} else {
		_, err = io.CopyBuffer(blocks, io.NewSectionReader(readerAt{s.src}, 0, s.blob.Size), make([]byte, 256<<10))
	}
	if err != nil {
		return nil
	}
	return blocks
}

func (l *Importer) storeIndex(ctx context.Context, x media.Index) (blobs.Blob, string, error) {
	data, err := l.forLevel(x).MarshalBinary()
	if err != nil {
		return blobs.Blob{}, "", fmt.Errorf("write index: %w", err)
	}
	id := rand.Text()
	blob, err := l.cfg.Intake.Write(ctx, id, bytes.NewReader(data), maxIndex)
	if err != nil {
		return blobs.Blob{}, "", fmt.Errorf("store index: %w", err)
	}
	return blob, id, nil
}

// StoreSmall stores data that a record is about to reference. Call release afterwards.
func (l *Importer) StoreSmall(ctx context.Context, data []byte) (_ blobs.Blob, release func(), err error) {
	id := rand.Text()
	blob, err := l.cfg.Intake.Write(ctx, id, bytes.NewReader(data), int64(len(data)))
	return blob, func() { l.forget(id) }, err
}

// forget releases an upload id, whether or not a record references its blob.
func (l *Importer) forget(id string) {
	if id == "" {
		return
	}
	if err := l.cfg.Intake.Forget(id); err != nil {
		l.cfg.Logger.Warn("cannot release the upload of an index", "err", err)
	}
}

// Index returns the index of an item's video, building it if necessary. That also works while the
// mesh cannot record it.
func (l *Importer) Index(ctx context.Context, item state.Media) (media.Index, error) {
	if !item.Content.Index.Ref.IsZero() {
		return l.readIndex(ctx, &item) // playback gains nothing from a loose one
	}
	x, err := l.indexOf(ctx, &item)
	if errors.Is(err, errNotRecorded) && (errors.Is(err, blobs.ErrUnavailable) || errors.Is(err, state.ErrNoLeader)) {
		return x, nil
	}
	return x, err
}

// errNotRecorded comes with a valid index.
var errNotRecorded = errors.New("the index is not recorded")

// indexOf reads the index of the item's video. If none was built on import, or a better one could not
// be stored then, it builds one and records it.
func (l *Importer) indexOf(ctx context.Context, item *state.Media) (media.Index, error) {
	if !item.Content.Index.Ref.IsZero() {
		x, err := l.readIndex(ctx, item)
		level := l.cfg.State.View().Level()
		better := x.LacksTimes() && level >= state.DurableLevel || x.Outdated() && level >= state.FilmLevel
		if err != nil || !better || l.cfg.FFmpeg == nil {
			return x, err
		}
	}
	x, err := l.indexItem(ctx, item)
	if err != nil {
		return x, fmt.Errorf("make index: %w", err)
	}
	if err := l.recordIndex(ctx, item, x); err != nil {
		return x, fmt.Errorf("%w: %w", errNotRecorded, err)
	}
	return x, nil
}

// SegmentIndex is like [Importer.indexOf] for planning segments.
func (l *Importer) SegmentIndex(ctx context.Context, item *state.Media) (media.Index, error) {
	x, err := l.indexOf(ctx, item)
	return x.ForSegments(media.Container(item.Content.Container)), err
}

func (l *Importer) readIndex(ctx context.Context, item *state.Media) (media.Index, error) {
	r, err := l.cfg.Blobs.Open(ctx, item.Content.Index.Ref)
	if err != nil {
		return media.Index{}, fmt.Errorf("read index: %w", err)
	}
	defer r.Close()
	return media.ReadIndex(r)
}

// indexItem builds the index of an item that has none.
func (l *Importer) indexItem(ctx context.Context, item *state.Media) (media.Index, error) {
	if l.cfg.FFmpeg == nil {
		return media.Index{}, errNoFFmpeg
	}
	s, err := l.open(ctx, item.Content.Blob)
	if err != nil {
		return media.Index{}, err
	}
	defer s.drop()
	if l.indexBlocks(ctx, s, InfoOf(item.Content), s.listBlocks()); s.listed == nil && !s.indexed {
		if err := s.complete(); err != nil {
			return media.Index{}, err
		}
	}
	x, err := l.buildIndex(ctx, s, InfoOf(item.Content))
	return x, cmp.Or(s.checkUnchanged(), err)
}

func (l *Importer) recordIndex(ctx context.Context, item *state.Media, x media.Index) error {
	blob, id, err := l.storeIndex(ctx, x)
	if err != nil {
		return err
	}
	_, err = l.cfg.Proposer.Propose(ctx, state.SetIndex{ID: item.ID, Blob: item.Content.Blob.Ref, Index: blob, Replaces: item.Content.Index.Ref})
	if err != nil && !errors.Is(err, state.ErrStale) {
		return err
	}
	l.forget(id)
	item.Content.Index = blob
	return nil
}
