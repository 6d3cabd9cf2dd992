package stream

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/stream/transcode"
)

// A videoMaker encodes video clips on this node.
type videoMaker struct {
	Blobs   input.Blobs
	FFmpeg  ClipEncoder
	Plan    func(context.Context, state.Media) (plan, error)
	Scratch string // directory for temporary files
	Threads int    // of one ffmpeg

	UsesCard func() bool // reports whether this node may encode on its graphics card; nil: no
}

// ClipEncoder makes video clips with FFmpeg.
type ClipEncoder interface {
	Clip(ctx context.Context, p ffmpeg.Params, x media.Index, s media.Segment, v transcode.View) (ffmpeg.Result, error)
}

// make implements maker for "v720/17.m4s" and "v720/init.mp4". With each clip it also makes the
// init segment, which all clips share.
func (m *videoMaker) make(ctx context.Context, item state.Media, part string, keep func(part string, data []byte) error) error {
	p, err := m.Plan(ctx, item)
	if err != nil {
		return err
	}
	name, file, _ := strings.Cut(part, "/")
	public, variant := splitVariant(name)
	q, ok := p.quality(public)
	if !ok {
		return errNoPart
	}
	q.name, q.view.OpenH264 = name, variant == openH264Mark
	q.view.Card = cardOf(variant)
	q.view.InSoftware = m.UsesCard == nil || !m.UsesCard()
	if file == "init.mp4" {
		made, err := m.run(ctx, &p, media.Segment{To: 1}, q.view)
		if errors.Is(err, ffmpeg.ErrDamaged) {
			made, err = m.run(ctx, &p, p.film[0], q.view) // the first frame cannot be decoded
		}
		if err != nil {
			return err
		}
		return m.keepInit(made, &p, q, keep)
	}
	n, err := strconv.Atoi(strings.TrimSuffix(file, ".m4s"))
	if err != nil || n < 0 || n >= len(p.film) || file != fmt.Sprint(n, ".m4s") {
		return errNoPart
	}
	made, err := m.run(ctx, &p, p.film[n], q.view)
	if err != nil {
		return err
	}
	if cardOf(variant) != 0 { // if the card fails, software makes the next clip
		made.repeatParameterSets()
	}
	var due []int64
	if p.index.Rough && q.name == copyName {
		due = made.cutCopy(p.due(n), n == len(p.film)-1)
	} else {
		due = made.shown(p.due(n), n == 0)
	}
	data, err := videoClip(made, n, due, p.index.Clock(), q.name == copyName)
	if err != nil {
		return err
	}
	return errors.Join(keep(part, data), m.keepInit(made, &p, q, keep))
}

// errNoPart means that an item's stream has no such part.
var errNoPart = state.Errorf(state.NotFound, "the stream has no such part")

func (m *videoMaker) keepInit(made track, p *plan, q quality, keep func(string, []byte) error) error {
	data, err := videoInit(made, p.index.Clock(), q.name == copyName)
	if err != nil {
		return err
	}
	return keep(q.name+"/init.mp4", data)
}

// run encodes the frames of s. Undecodable frames may be missing from the result, as at the start
// of a recording that began in the middle of a broadcast.
func (m *videoMaker) run(ctx context.Context, p *plan, s media.Segment, v transcode.View) (made track, err error) {
	film := reading{p.blob, p.index.Needs(v.Around(p.index, p.info, s)), ffmpeg.MaxFiles}
	err = film.with(ctx, m.Blobs, m.Scratch, func(in *input.File) error {
		run := in.Params()
		run.Output, run.Info, run.Threads, run.Urgency = filepath.Join(in.Dir(), "out"), p.info, m.Threads, ffmpeg.Watched
		if _, err := m.FFmpeg.Clip(ctx, run, p.index, s, v); err != nil {
			return err
		}
		f, err := os.Open(run.Output)
		if err != nil {
			return err
		}
		defer f.Close()
		if made, err = readTrack(f); err != nil {
			return err
		}
		if p.index.Rough && v.Short == 0 && len(made.samples) > 0 {
			return nil // it has as many frames as the file has
		}
		if n := len(made.samples); n > s.To-s.From || n < (s.To-s.From+1)/2 {
			return &ffmpeg.Error{
				Kind: ffmpeg.Damaged,
				Msg:  fmt.Sprintf("This part of the video is damaged: only %d of %d frames can be shown.", n, s.To-s.From),
			}
		}
		return nil
	})
	return made, err
}
