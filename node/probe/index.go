package probe

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/matroska"
)

// maxIndex is the maximum size of a video index in bytes.
const maxIndex = 32 << 20

// forLevel returns the index in a form that all nodes can use.
func (p *Prober) forLevel(x media.Index) media.Index {
	level := p.cfg.State.View().Level()
	if level >= state.FilmLevel {
		return x
	}
	if x.Loose && level < state.DurableLevel {
		x = media.Index{Size: x.Size, Unfit: x.Unfit}
	}
	return x.ForLevel9()
}

func (p *Prober) buildIndex(ctx context.Context, f *outlined, info media.Info) (media.Index, error) {
	if err := p.indexing.Acquire(ctx, 1); err != nil {
		return media.Index{}, err
	}
	defer p.indexing.Release(1)
	if f.Served() { // in a copy the packets are holes, which cost little to read
		if x, ok := p.cfg.FFmpeg.IndexSamples(ctx, f.path(), info); ok {
			return p.forLevel(x), nil
		}
	}
	x, err := p.cfg.FFmpeg.Index(ctx, f.path(), info)
	return p.forLevel(x), err
}

// indexBlocks builds the index of a Matroska file, if blocks has all that it takes. blocks may be nil.
func (p *Prober) indexBlocks(ctx context.Context, f *outlined, info media.Info, blocks *matroska.BlockLister) (_ media.Index, ok bool) {
	if blocks == nil || p.probing.Acquire(ctx, 1) != nil {
		return media.Index{}, false
	}
	defer p.probing.Release(1)
	return p.cfg.FFmpeg.IndexBlocks(ctx, f.path(), info, blocks)
}

// listBlocks reads a Matroska file that was not listed on arrival, without copying it. It returns
// nil for other files. If reading fails, the copy that follows reports why.
func (o *outlined) listBlocks() *matroska.BlockLister {
	blocks := &matroska.BlockLister{}
	var err error
	if o.Served() {
		err = blocks.ListFile(o.Skipper(), o.size)
	} else {
		_, err = io.CopyBuffer(blocks, io.NewSectionReader(o, 0, o.size), make([]byte, 256<<10))
	}
	if err != nil {
		return nil
	}
	return blocks
}

func (p *Prober) storeIndex(ctx context.Context, x media.Index) (blobs.Blob, string, error) {
	data, err := p.forLevel(x).MarshalBinary()
	if err != nil {
		return blobs.Blob{}, "", fmt.Errorf("write index: %w", err)
	}
	id := rand.Text()
	blob, err := p.cfg.Intake.Write(ctx, id, bytes.NewReader(data), maxIndex)
	if err != nil {
		return blobs.Blob{}, "", fmt.Errorf("store index: %w", err)
	}
	return blob, id, nil
}

// StoreSmall stores data that a record is about to reference. Call release afterwards.
func (p *Prober) StoreSmall(ctx context.Context, data []byte) (_ blobs.Blob, release func(), err error) {
	id := rand.Text()
	blob, err := p.cfg.Intake.Write(ctx, id, bytes.NewReader(data), int64(len(data)))
	return blob, func() { p.Forget(id) }, err
}

// Forget releases an upload id, whether or not a record references its blob.
func (p *Prober) Forget(id string) {
	if id == "" {
		return
	}
	if err := p.cfg.Intake.Forget(id); err != nil {
		p.cfg.Logger.Warn("cannot release the upload of an index", "err", err)
	}
}

// Index returns the index of an item's video, building it if necessary. That also works while the
// mesh cannot record it.
func (p *Prober) Index(ctx context.Context, item state.Media) (media.Index, error) {
	if !item.Content.Index.Ref.IsZero() {
		return p.readIndex(ctx, &item) // playback gains nothing from a loose one
	}
	x, err := p.indexOf(ctx, &item)
	if errors.Is(err, errNotRecorded) && (errors.Is(err, blobs.ErrUnavailable) || errors.Is(err, state.ErrNoLeader)) {
		return x, nil
	}
	return x, err
}

// errNotRecorded comes with a valid index.
var errNotRecorded = errors.New("the index is not recorded")

// indexOf reads the index of the item's video. If none was built on import, or a better one could not
// be stored then, it builds one and records it.
func (p *Prober) indexOf(ctx context.Context, item *state.Media) (media.Index, error) {
	if !item.Content.Index.Ref.IsZero() {
		x, err := p.readIndex(ctx, item)
		level := p.cfg.State.View().Level()
		better := x.LacksTimes() && level >= state.DurableLevel || x.Outdated() && level >= state.FilmLevel
		if err != nil || !better || p.cfg.FFmpeg == nil {
			return x, err
		}
	}
	x, err := p.indexItem(ctx, item)
	if err != nil {
		return x, fmt.Errorf("make index: %w", err)
	}
	if err := p.recordIndex(ctx, item, x); err != nil {
		return x, fmt.Errorf("%w: %w", errNotRecorded, err)
	}
	return x, nil
}

// SegmentIndex is like [Prober.indexOf] for planning segments.
func (p *Prober) SegmentIndex(ctx context.Context, item *state.Media) (media.Index, error) {
	x, err := p.indexOf(ctx, item)
	return x.ForSegments(media.Container(item.Content.Container)), err
}

// StoredSegmentIndex is like [Prober.SegmentIndex], but makes none. Without one, it returns the zero Index.
func (p *Prober) StoredSegmentIndex(ctx context.Context, item *state.Media) (media.Index, error) {
	if item.Content.Index.Ref.IsZero() {
		return media.Index{}, nil
	}
	x, err := p.readIndex(ctx, item)
	return x.ForSegments(media.Container(item.Content.Container)), err
}

func (p *Prober) readIndex(ctx context.Context, item *state.Media) (media.Index, error) {
	r, err := p.cfg.Blobs.Open(p.reading(ctx, item), item.Content.Index.Ref)
	if err != nil {
		return media.Index{}, fmt.Errorf("read index: %w", err)
	}
	defer r.Close()
	return media.ReadIndex(r)
}

// indexItem builds the index of an item that has none.
func (p *Prober) indexItem(ctx context.Context, item *state.Media) (media.Index, error) {
	if err := p.CanProbe(); err != nil {
		return media.Index{}, err
	}
	ctx, done := p.watchIndexing(p.reading(ctx, item), item.Content.Blob)
	defer done()
	f, err := p.open(ctx, item.Content.Blob)
	if err != nil {
		return media.Index{}, err
	}
	defer f.Close()

	info := InfoOf(item.Content)
	if x, listed := p.indexBlocks(ctx, f, info, f.listBlocks()); listed {
		return p.forLevel(x), f.CheckUnchanged(nil)
	}
	if !f.indexed {
		if err := f.Fill(input.All()...); err != nil {
			return media.Index{}, err
		}
	}
	x, err := p.buildIndex(ctx, f, info)
	return x, f.CheckUnchanged(err)
}

func (p *Prober) recordIndex(ctx context.Context, item *state.Media, x media.Index) error {
	blob, id, err := p.storeIndex(ctx, x)
	if err != nil {
		return err
	}
	_, err = p.cfg.Proposer.Propose(ctx, state.SetIndex{ID: item.ID, Blob: item.Content.Blob.Ref, Index: blob, Replaces: item.Content.Index.Ref})
	if err != nil && !errors.Is(err, state.ErrStale) {
		return err
	}
	p.Forget(id)
	item.Content.Index = blob
	return nil
}

// IndexListed records the index of a served video whose bytes were written to blocks, if that is enough. It also
// records whether the video's rough index is wrong.
func (p *Prober) IndexListed(ctx context.Context, item state.Media, blocks *matroska.BlockLister) {
	container := media.Container(item.Content.Container)
	hasBlocks := container == media.Matroska || container == media.WebM
	if p.cfg.FFmpeg == nil || item.Content.Kind != string(media.Video) || !hasBlocks {
		return
	}
	if err := p.indexListed(ctx, item, blocks); err != nil && ctx.Err() == nil {
		p.cfg.Logger.InfoContext(ctx, "cannot index a video yet", "media", item.ID, "err", err)
	}
}

func (p *Prober) indexListed(ctx context.Context, item state.Media, blocks *matroska.BlockLister) error {
	f, err := p.open(ctx, item.Content.Blob)
	if err != nil {
		return err
	}
	defer f.Close()

	info := InfoOf(item.Content)
	exact, listed := p.indexBlocks(ctx, f, info, blocks)
	rough, playsRoughly, err := matroska.RoughIndex(f, info)
	if err := f.CheckUnchanged(err); err != nil {
		return err
	}

	if listed && item.Content.Index.Ref.IsZero() {
		if err := p.recordIndex(ctx, &item, exact); err != nil {
			return err
		}
	}
	regular := listed && playsRoughly && rough.Approximates(exact)
	if playsRoughly && !regular && ctx.Err() == nil {
		_, err = p.cfg.Proposer.Propose(ctx, state.MarkIrregular{ID: item.ID, Blob: item.Content.Blob.Ref})
	}
	return err
}
