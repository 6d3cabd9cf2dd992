package stream

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/node/media"
)

// plans caches the plans of recently streamed items. Every request needs one, and the index of a
// long video takes a while to read.
type plans struct {
	recall func(state.Content) media.Info
	index  func(context.Context, state.Media) (media.Index, error)
	rough  func(context.Context, state.Media) (media.Index, error)
	remux  func(context.Context, state.Media) (remuxed, error) // for a video that is not seekable

	mu   sync.Mutex // guards the field below
	last []planned  // most recently used last
}

type planned struct {
	ref blobs.Ref
	plan
}

const maxPlans = 8

// of returns the plan of an item.
func (s *plans) of(ctx context.Context, item state.Media) (plan, error) {
	ref := cacheRef(item)
	if p, ok := s.known(ref); ok {
		return p, nil
	}
	info := s.recall(item.Content)
	x, bytes := media.Index{}, item.Content.Blob
	if _, ok := info.Video(); ok {
		var err error
		if x, err = s.indexOf(ctx, item, info); err != nil {
			return plan{}, err
		}
	}
	if x.Unfit != "" || info.IsSpliced() {
		copied, err := s.remux(ctx, item)
		if err != nil {
			return plan{}, err
		}
		copied.Info.Chapters = info.Chapters // chapters are read from the original
		info, x, bytes = copied.Info, copied.Index, copied.Blob
	}
	p := newPlan(info, x)
	p.blob, p.made = bytes, time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last = append(s.last, planned{ref, p}); len(s.last) > maxPlans {
		s.last = slices.Delete(s.last, 0, 1)
	}
	return p, nil
}

// indexOf returns the index from which a video plays.
func (s *plans) indexOf(ctx context.Context, item state.Media, info media.Info) (media.Index, error) {
	if info.Container.Uncuttable() != "" { // its index takes long to build, and serves only conversions
		return media.Index{Unfit: info.Container.Uncuttable()}, nil
	}
	if mayPlayRoughly(item) {
		if x, err := s.rough(ctx, item); err != nil || x.Rough {
			return x, err
		}
	}
	return s.index(ctx, item)
}

func (s *plans) known(ref blobs.Ref) (plan, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.last, func(p planned) bool { return p.ref == ref && time.Since(p.made) < remuxLifetime })
	if i < 0 {
		return plan{}, false
	}
	p := s.last[i]
	s.last = append(slices.Delete(s.last, i, i+1), p)
	return p.plan, true
}

// write implements [writer].
func (s *plans) write(ctx context.Context, item state.Media, name, burn string) ([]byte, error) {
	p, err := s.of(ctx, item)
	if err != nil {
		return nil, err
	}
	return p.playlist(name, burn)
}

// playlist returns the named playlist.
func (p *plan) playlist(name, burn string) ([]byte, error) {
	of, _ := parse(name)
	track := func(all []media.Stream, letter string) bool {
		return slices.ContainsFunc(all, func(s media.Stream) bool { return of.track == fmt.Sprint(letter, s.Index) })
	}
	sound, heard := p.audioTrack(of.track)
	switch _, film := p.quality(of.track); {
	case of.track == "" && burn != "" && !slices.ContainsFunc(p.bitmapSubtitles(), func(s media.Stream) bool { return burn == fmt.Sprint(s.Index) }):
		return nil, state.InvalidField("burn", "must be the number of an image-based subtitle track")
	case of.track == "":
		return p.master(burn), nil
	case film:
		return p.list(of.track, p.starts[1:]), nil
	case heard:
		return p.audioList(sound, of), nil
	case track(p.textSubtitles(), "s"):
		return p.textList(of.track), nil
	}
	return nil, errNoPart
}

// makeDetached makes a part in the background, so that the work continues if the client gives up.
func (s *Streams) makeDetached(asked context.Context, item state.Media, name string) {
	s.jobs.spawn(func() {
		ctx, cancel := context.WithTimeout(tracing.Inherit(s.jobs.ctx, asked), indexTime)
		defer cancel()
		if r, err := s.obtain(ctx, item, name, true); err == nil && r != nil {
			r.Close()
		}
	})
}

// indexTime is how long indexing continues after the client has given up. The client will come
// back, and the index is built only once.
const indexTime = 10 * time.Minute

// index reads the index of a video, or has a node build it.
func (s *Streams) index(ctx context.Context, item state.Media) (media.Index, error) {
	var r blobs.Reader
	var err error
	if ref := item.Content.Index.Ref; !ref.IsZero() {
		r, err = s.cfg.Blobs.Open(ctx, ref)
	} else {
		s.makeDetached(ctx, item, indexPart)
		r, err = s.obtain(ctx, item, indexPart, false)
	}
	if err != nil {
		return media.Index{}, fmt.Errorf("read index: %w", err)
	}
	defer r.Close()
	return media.ReadIndex(r)
}
