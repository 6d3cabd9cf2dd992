package convert

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/probe"
)

// A Comparison names a result, the file that it was made from, and how.
type Comparison struct {
	Original, Result Video

	// As the job has stored them. Without a format, the result must have the original's frames and shape.
	Format  string
	Options json.RawMessage
}

// A Video is a file that can be compared. See [ItemVideo] and [DiskVideo].
type Video interface {
	describe(ctx context.Context, p *Planner) (media.Info, error)
	// index may fail. FFmpeg then seeks by time.
	index(ctx context.Context, p *Planner) (media.Index, error)
	// open calls use with a file that has the bytes of a sample, in a folder to which it may write.
	open(ctx context.Context, p *Planner, to plan.Plan, x media.Index, s plan.Sample, use func(path string) error) error
}

// CompareJob is [Planner.Compare] for a completed job.
func (p *Planner) CompareJob(ctx context.Context, job state.Job, input, result state.Media, q api.PreviewQuery) (api.Preview, error) {
	return p.Compare(ctx, Comparison{ItemVideo(input), ItemVideo(result), job.Format, job.Options}, q)
}

// Compare returns a frame or a clip of a result, and the same of its original. Times are those of the result. The caller checks
// who may read the files.
func (p *Planner) Compare(ctx context.Context, c Comparison, q api.PreviewQuery) (api.Preview, error) {
	if p.cfg.Encoder == nil {
		return api.Preview{}, errCannotSample
	}
	if c.Format == media.LadderFormat {
		return api.Preview{}, errLadderComparison
	}
	before, after, err := p.planComparison(ctx, c)
	if err != nil {
		return api.Preview{}, UserError(err)
	}
	leave, err := awaitPlace(ctx, p.previewing)
	if err != nil {
		return api.Preview{}, err
	}
	defer leave()

	shown := api.Preview{Seconds: after.Input.Duration, Crop: before.Video.Overlay().CroppedShares()}
	at, frames, clip := usualPosition*shown.Seconds, 1, before.Video.Motion()
	if q.At != nil {
		at = *q.At
	}
	if q.Motion {
		at, frames = clip.StartNear(at, shown.Seconds), clip.Frames
	}

	original, result := p.sideOf(before), p.sideOf(after)
	original.Index, _ = before.Sampler().Cuttable(func() (media.Index, error) { return c.Original.index(ctx, p) })
	if x, err := c.Result.index(ctx, p); err == nil && x.CanSplit() {
		result.Index = x
	}
	moment := plan.MomentAt(after.Input, result.Index, at, q.At == nil)
	original.Still, result.Still = plan.StillOf(before, original.Index, moment, frames), plan.StillOf(after, result.Index, moment, frames)
	shown.At = moment.Shown(after.Input)

	err = c.Original.open(ctx, p, before, original.Index, original.Still.Sample, func(path string) error {
		original.Input, original.Output = path, filepath.Join(filepath.Dir(path), "out")
		return c.Result.open(ctx, p, after, result.Index, result.Still.Sample, func(path string) error {
			result.Input, result.Output = path, filepath.Join(filepath.Dir(path), "out")
			if q.Motion {
				return p.addMotion(ctx, &shown, clip, original, result)
			}
			return p.addPictures(ctx, &shown, original, result)
		})
	})
	return shown, comparisonError(err)
}

// planComparison returns the plans that give the same frames of the original and of the result.
func (p *Planner) planComparison(ctx context.Context, c Comparison) (before, after plan.Plan, _ error) {
	original, noOriginal := c.Original.describe(ctx, p)
	result, noResult := c.Result.describe(ctx, p)
	if err := cmp.Or(noOriginal, noResult); err != nil {
		return before, after, err
	}
	_, hadVideo := original.Video()
	_, hasVideo := result.Video()
	if !hadVideo || !hasVideo {
		return before, after, state.Errorf(state.Conflict, "only videos can be compared: play the result instead")
	}
	if c.Format == "" {
		return plan.AsIs(original), plan.AsIs(result), nil
	}
	request, err := spec.NewRequest(c.Format, c.Options)
	if err != nil {
		return before, after, err
	}
	return plan.ForOriginal(plan.New(request, original)), plan.AsIs(result), nil
}

// sideOf returns the side of a comparison that shows a plan, still without its files and its frame.
func (p *Planner) sideOf(shown plan.Plan) encode.Side {
	files := ffmpeg.Params{Info: shown.Input, Threads: p.cfg.Threads, Urgency: ffmpeg.Film}
	return encode.Side{Task: encode.Task{Params: files, Request: shown.Request, Trial: true}}
}

func comparisonError(err error) error {
	if errors.Is(err, input.ErrTooMuchToCopy) {
		return state.Errorf(state.Conflict, "a comparison would need a copy of the whole file: open the page of a node that has it, or play both files")
	}
	return ffmpegConflict(err)
}

// ItemVideo returns an item of the library, or a temporary file.
func ItemVideo(item state.Media) Video { return &itemVideo{item} }

type itemVideo struct{ item state.Media }

func (v *itemVideo) describe(_ context.Context, p *Planner) (media.Info, error) {
	return probe.InfoOf(v.item.Content), p.cfg.State.View().CheckIntact(&v.item)
}

func (v *itemVideo) index(ctx context.Context, p *Planner) (media.Index, error) {
	return p.indexAtHand(ctx, &v.item)
}

func (v *itemVideo) open(ctx context.Context, p *Planner, to plan.Plan, x media.Index, s plan.Sample, use func(string) error) error {
	want := input.Want{Spans: p.sampleSpans(ctx, &v.item, to, x, s), MaxCopy: maxSampleInput}
	return p.cfg.Inputs.With(ctx, &v.item, want, func(f *input.File) error { return use(f.Paths[0]) })
}

// DiskVideo returns a file on this node's disk that is no item, such as a kept original. The path must be absolute.
func DiskVideo(path string) Video { return diskVideo(path) }

type diskVideo string

func (v diskVideo) describe(ctx context.Context, p *Planner) (media.Info, error) {
	info, err := p.cfg.Inputs.InfoAt(ctx, string(v))
	if errors.Is(err, os.ErrNotExist) {
		return info, state.Errorf(state.Conflict, "the original is no longer on its disk: only the result can be played")
	}
	return info, err
}

func (diskVideo) index(context.Context, *Planner) (media.Index, error) {
	return media.Index{}, errors.New("a file that is no item has no index")
}

func (v diskVideo) open(_ context.Context, p *Planner, _ plan.Plan, _ media.Index, _ plan.Sample, use func(string) error) error {
	return p.cfg.Inputs.WithPath(string(v), use)
}
