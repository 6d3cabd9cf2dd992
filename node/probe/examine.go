package probe

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
)

const (
	// small is the size in bytes up to which a file gets all its bytes at once, and needs no reservation.
	small = 4 << 20
	// maxPartialProbes is the number of probes of a partial file before the whole blob is copied. Each probe
	// may read parts that have not been filled.
	maxPartialProbes = 5
	// minSplitDuration is the duration in seconds below which a video is never split.
	minSplitDuration = 5
)

// An outlined is a file that has at least the metadata of its container, however large that is.
type outlined struct {
	*input.File
	size    int64
	indexed bool // it includes the container's own index
}

func (o *outlined) path() string { return o.Paths[0] }

// open is [Prober.openSource] for a blob.
func (p *Prober) open(ctx context.Context, blob blobs.Blob) (*outlined, error) {
	f, err := p.openSource(ctx, input.Stored(p.cfg.Blobs, blob), blob.Size)
	if err != nil {
		return nil, fmt.Errorf("probe %s: %w", blob.Ref.Short(), err)
	}
	return f, nil
}

// openSource returns the outline of a source of that size. The caller must close it.
func (p *Prober) openSource(ctx context.Context, from input.Source, size int64) (*outlined, error) {
	want := input.Want{Unreserved: small}
	if size <= small {
		want.Spans = input.All()
	}
	file, err := from.Open(ctx, filepath.Join(p.cfg.Scratch, "probe-"+rand.Text()), want)
	if err != nil {
		return nil, err
	}
	indexed, err := fillOutline(file, size)
	if err != nil {
		file.Close()
		return nil, err
	}
	return &outlined{file, size, indexed}, nil
}

// fillOutline adds the container's metadata to a file with holes. indexed is as in [media.Outline].
func fillOutline(f *input.File, size int64) (indexed bool, err error) {
	if f.Complete() {
		return false, nil
	}
	outline, err := mediafile.OutlineOf(f.Filling(), size)
	if err != nil {
		return false, err
	}
	return outline.Indexed, f.Fill(outline.Spans...)
}

// Info describes a blob. A blob that is not media gets state.NotMedia.
func (p *Prober) Info(ctx context.Context, blob blobs.Blob) (media.Info, error) {
	info, told, err := p.skim(ctx, blob)
	if err != nil || told {
		return info, err
	}
	f, err := p.open(ctx, blob)
	if err != nil {
		return info, err
	}
	defer f.Close()
	info, err = p.probe(ctx, f)
	return info, f.CheckUnchanged(err)
}

// Examine is like [Prober.Info]. For a video it also builds the index, if the probe read enough for that, or its blocks
// were listed on arrival; blocks may be nil. The index is held under the returned id until [Prober.Forget].
func (p *Prober) Examine(ctx context.Context, blob blobs.Blob, blocks *matroska.BlockLister) (_ state.Content, id string, _ error) {
	info, told, err := p.skim(ctx, blob)
	if err != nil || told && !maySplit(info) {
		return Describe(blob, info), "", err
	}
	f, err := p.open(ctx, blob)
	if err != nil {
		return state.Content{}, "", err
	}
	defer f.Close()
	if !told {
		if info, err = p.probe(ctx, f); err != nil {
			return state.Content{}, "", f.CheckUnchanged(err)
		}
	}

	content := Describe(blob, info)
	delaysScan := f.Served() && blob.Size > small && blocks == nil
	if !maySplit(info) || delaysScan {
		return content, "", f.CheckUnchanged(nil)
	}
	x, listed := p.indexBlocks(ctx, f, info, blocks)
	if !listed && !f.indexed && !f.Complete() {
		return content, "", nil
	}
	if !listed {
		x, err = p.buildIndex(ctx, f, info)
	}
	if changed := f.CheckUnchanged(nil); changed != nil {
		return state.Content{}, "", changed
	}
	if err == nil {
		content.Index, id, err = p.storeIndex(ctx, x)
	}
	if err != nil {
		p.cfg.Logger.WarnContext(ctx, "cannot index a video yet", "blob", blob.Ref.Short(), "err", err)
	}
	return content, id, nil
}

func maySplit(info media.Info) bool {
	return info.Kind == media.Video && info.Duration >= minSplitDuration
}

// skim tries to describe the blob from its headers alone.
func (p *Prober) skim(ctx context.Context, blob blobs.Blob) (info media.Info, ok bool, err error) {
	if err := p.CanProbe(); err != nil {
		return info, false, err
	}
	r := input.Stored(p.cfg.Blobs, blob).Unlinked(ctx)
	defer r.Close()
	info, ok, err = p.cfg.FFmpeg.Skim(r, blob.Size)
	return info, ok, UserError(err)
}

// probe runs FFmpeg on the partial file, and repeats after filling any holes that FFmpeg read. The
// whole blob is only copied if that does not converge, or if the duration cannot be determined
// otherwise.
func (p *Prober) probe(ctx context.Context, f *outlined) (media.Info, error) {
	for n := 0; n < maxPartialProbes && !f.Complete(); n++ {
		info, unsure, err := p.peek(ctx, f)
		if ctx.Err() != nil {
			return media.Info{}, ctx.Err()
		}
		if told, ok := errors.AsType[*ffmpeg.Error](err); ok && told.HitLimit() {
			return media.Info{}, UserError(err)
		}
		missed := f.Missed()
		if len(missed) == 0 && err == nil && !unsure {
			return info, nil
		}
		if len(missed) == 0 {
			break
		}
		if err := f.Fill(missed...); err != nil {
			return media.Info{}, fmt.Errorf("probe a file: %w", err)
		}
	}

	if err := f.Fill(input.All()...); err != nil {
		return media.Info{}, fmt.Errorf("probe a file: %w", err)
	}
	if err := p.probing.Acquire(ctx, 1); err != nil {
		return media.Info{}, err
	}
	defer p.probing.Release(1)
	info, err := p.cfg.FFmpeg.Probe(ctx, f.path())
	if err != nil {
		p.cfg.Logger.DebugContext(ctx, "probe refused an upload", "err", err)
		return media.Info{}, UserError(err)
	}
	return info, nil
}

// peek probes the partially filled file.
func (p *Prober) peek(ctx context.Context, f *outlined) (info media.Info, unsure bool, err error) {
	if err := p.probing.Acquire(ctx, 1); err != nil {
		return media.Info{}, false, err
	}
	defer p.probing.Release(1)
	return p.cfg.FFmpeg.Peek(ctx, f.path())
}

// StreamHash hashes the streams of stored bytes, without their tags.
func (p *Prober) StreamHash(ctx context.Context, content state.Content) (hash string, err error) {
	want := input.Want{Spans: input.All(), Unreserved: small}
	err = input.Stored(p.cfg.Blobs, content.Blob).With(ctx, p.cfg.Scratch, want, func(f *input.File) error {
		if err := p.probing.Acquire(ctx, 1); err != nil {
			return err
		}
		defer p.probing.Release(1)
		hash, err = p.cfg.FFmpeg.StreamHash(ctx, f.Paths[0], InfoOf(content))
		return err
	})
	return hash, err
}
