package convert

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
)

// Previews and quick estimates encode samples on the node that is asked, and last as long as their request. So they
// leave no job and no file behind.

const (
	maxSampleInput  = 1 << 30   // bytes that are copied for one request
	maxSubtitleRead = 256 << 20 // bytes of an input in which samples look for subtitles
)

var errCannotSample = state.Errorf(state.Conflict, "this node has no FFmpeg to encode samples: open the page of another node")

// beginSamples waits for a place, and plans a conversion. Call leave unless there is an error.
func (p *Planner) beginSamples(ctx context.Context, places chan struct{}, item *state.Media, ask state.Conversion) (_ *draft, leave func(), _ error) {
	if p.cfg.Encoder == nil {
		return nil, nil, errCannotSample
	}
	ask.Estimate = true
	d, err := p.prepare(ctx, item, ask, true)
	if err != nil {
		return nil, nil, err
	}
	if d.arriving {
		return nil, nil, errAwaitsUpload
	}
	leave, err = awaitPlace(ctx, places)
	return d, leave, err
}

// awaitPlace waits for a place in a semaphore. Call leave unless there is an error.
func awaitPlace(ctx context.Context, places chan struct{}) (leave func(), _ error) {
	select {
	case places <- struct{}{}:
		return func() { <-places }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// isSlowToIndex reports whether the index of an item would have to be built from all of a large file.
func isSlowToIndex(item *state.Media) bool {
	return item.Content.Index.Ref.IsZero() && item.Content.Blob.Size > maxSampleInput && media.Container(item.Content.Container) != media.MOV
}

// indexAtHand returns the index of an item, unless a user would wait minutes for it needlessly: FFmpeg can seek in a served file,
// but of an upload, only the index tells which bytes to copy.
func (p *Planner) indexAtHand(ctx context.Context, item *state.Media) (media.Index, error) {
	if item.External() && isSlowToIndex(item) {
		return media.Index{}, errors.New("the video has no index yet")
	}
	return p.cfg.Inputs.SegmentIndex(ctx, item)
}

// withoutSlowSubtitles returns a plan that burns in no subtitles, if finding them would mean reading a large file.
func withoutSlowSubtitles(asked plan.Plan) (_ plan.Plan, hidden bool) {
	if !asked.Video.BurnsEmbeddedText() || asked.Input.Size <= maxSubtitleRead {
		return asked, false
	}
	r := asked.WithoutCopying()
	r.BurnSubtitles = ""
	return asked.With(r), true
}

// withSamples calls use with a task whose input has the bytes of the samples. It may be called again with more bytes.
func (p *Planner) withSamples(ctx context.Context, item *state.Media, d *draft, to plan.Plan, x media.Index, samples []plan.Sample,
	use func(encode.Task) error) error {
	t := encode.Task{Params: ffmpeg.Params{Info: to.Input, Threads: p.cfg.Threads}, Request: to.Request, Findings: to.Findings, Trial: true}
	if d.subtitles.texts != nil {
		if err := json.Unmarshal(d.subtitles.texts, &t.Texts); err != nil {
			return err
		}
	}
	var spans []media.Span
	for _, s := range samples {
		spans = append(spans, p.sampleSpans(ctx, item, to, x, s)...)
	}
	return p.cfg.Inputs.With(ctx, item, input.Want{Spans: spans, MaxCopy: maxSampleInput}, func(f *input.File) error {
		t.Input, t.Output = f.Paths[0], filepath.Join(f.Dir(), "out")
		err := use(t)
		if errors.Is(err, ffmpeg.ErrCardFailed) { // it may be in another node
			t.Request = t.Request.On(spec.Software)
			return use(t)
		}
		return err
	})
}

// sampleSpans returns the bytes of the input that a sample needs.
func (p *Planner) sampleSpans(ctx context.Context, item *state.Media, to plan.Plan, x media.Index, s plan.Sample) []media.Span {
	all := input.All()
	switch {
	case to.Video.BurnsEmbeddedText():
		return all
	case plan.HasSegment(x, s.Segment):
		return to.Timeline(x).SegmentSpans(s.Segment)
	}
	x, err := p.indexAtHand(ctx, item) // an encoder that cannot make segments can still seek
	if err != nil || !x.CanSplit() || x.Loose || len(x.Pictures) == 0 || to.Input.Container.IsMPEG() {
		return all
	}
	const margin = 1 // seconds
	from := to.Sampler().StillAt(x, to.From+s.Start-margin, false, plan.Margins{})
	until := to.Sampler().StillAt(x, to.From+s.Start+s.Seconds+margin, false, plan.Margins{})
	return to.Timeline(x).SegmentSpans(media.Segment{From: from.From, To: until.To})
}

// sampleError returns the error of a sample for users. It says nothing about the conversion, which other nodes may do.
func sampleError(item *state.Media, err error) error {
	switch tooMuch := errors.Is(err, input.ErrTooMuchToCopy); {
	case tooMuch && item.External():
		return state.Errorf(state.Conflict, "samples would need a copy of the whole file: open the page of the node that serves its folder")
	case tooMuch:
		return state.Errorf(state.Conflict, "samples would need a copy of the whole file: you can convert it without them")
	}
	return ffmpegConflict(err)
}

// ffmpegConflict is like [UserError], but blames no field of the request for what FFmpeg could not do.
func ffmpegConflict(err error) error {
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok {
		return state.Errorf(state.Conflict, "%s", told.Msg)
	}
	return UserError(err)
}
