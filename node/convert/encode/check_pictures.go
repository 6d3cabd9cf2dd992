package encode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/node/convert/check"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// How many frames become [check.Thumbnails].
const (
	quickPictures, quickFrames = 3, 7 // compared among the first frames of every segment
	fullPictures               = 12   // spread over a segment, if the budget allows decoding all of it
)

// thumbnailFilter ends a chain of filters for the input or the output.
func (a attempt) thumbnailFilter() string {
	plain := ffmpeg.PlainColorFilter(a.plan.Video.Source)
	return fmt.Sprintf(",%sformat=yuv420p,scale=%[2]d:%[2]d:flags=area:out_range=tv,format=yuv444p", plain, check.ThumbSide)
}

// A checkBudget limits the CPU time of full checks to a share of the time spent on encoding.
type checkBudget struct {
	mu      sync.Mutex // guards the field below
	seconds float64
}

// spend adds the share of an encode, and pays for a full check if it can.
func (b *checkBudget) spend(encoded time.Duration, cost float64) bool {
	const share, negligible = 0.005, 0.2
	b.mu.Lock()
	defer b.mu.Unlock()
	b.seconds += share * encoded.Seconds()
	if cost > b.seconds {
		return cost < negligible
	}
	b.seconds -= cost
	return true
}

// A pictureCheck compares an encoded segment with its input.
type pictureCheck struct {
	encoder *Encoder
	attempt attempt
	index   media.Index
	part    media.Segment
	made    ffmpeg.StreamTiming

	ignoresRange bool // before version 7, FFmpeg does not convert a colour range that changes midway
}

// run returns [ffmpeg.ErrWrongPictures] if the segment does not look like its input. dir is the working
// folder of the encode.
func (c pictureCheck) run(ctx context.Context, dir string, report *Report) error {
	frames := spread(quickPictures, min(quickFrames, len(c.made.Times)))
	if c.encoder.checks.spend(report.CPU, c.fullCost()) {
		frames = spread(fullPictures, len(c.made.Times))
	}
	worst := &c.attempt.plan.Request.Video.CRF // decides how much the pictures may differ
	for _, scene := range report.Scenes {
		*worst = max(*worst, scene.CRF)
	}
	least, _ := c.attempt.plan.Video.Param("qpmin")
	*worst = max(*worst, float64(least))
	err := c.compare(ctx, frames, dir, report)
	if errors.Is(err, ffmpeg.ErrWrongPictures) && c.encoder.pressesCeiling(ctx, c.attempt) {
		_, *worst = c.attempt.plan.Video.Codec.CRFRange()
		err = c.compare(ctx, frames, dir, report)
	}
	c.ignoresRange = errors.Is(err, ffmpeg.ErrWrongPictures)
	if c.ignoresRange {
		return c.compare(ctx, frames, dir, report)
	}
	return err
}

// compare compares the frames of the segment that have these numbers.
func (c pictureCheck) compare(ctx context.Context, frames []int, dir string, report *Report) error {
	pictures, cpu, err := c.encoder.thumbnails(ctx, c.attempt, dir, func(source, result string) []string { return c.args(frames, source, result) })
	report.Checking += cpu
	if err != nil {
		return err
	}
	pictures.Count = len(frames)
	return pictures.Compare(c.attempt.plan, c.index)
}

// thumbnails runs FFmpeg in a working folder, with arguments that write thumbnails of the input and of the output.
func (e *Encoder) thumbnails(ctx context.Context, a attempt, dir string, args func(source, result string) []string) (check.Thumbnails, time.Duration, error) {
	source, result := a.Output+".source", a.Output+".result"
	defer os.Remove(source)
	defer os.Remove(result)
	m := e.invocation(a, args(source, result))
	m.Dir = dir
	run, _, err := e.runner.Run(ctx, m, nil)
	if err != nil {
		return check.Thumbnails{}, run.CPU, err
	}

	want, errSource := os.ReadFile(source)
	got, errResult := os.ReadFile(result)
	if err := errors.Join(errSource, errResult); err != nil {
		return check.Thumbnails{}, run.CPU, fmt.Errorf("check the pictures: %w", err)
	}
	return check.Thumbnails{Source: want, Result: got}, run.CPU, nil
}

// spread returns up to n numbers from 0 to end-1, evenly spaced.
func spread(n, end int) (all []int) {
	for i := range n {
		all = append(all, i*(end-1)/(n-1))
	}
	return slices.Compact(all)
}

// fullCost returns the CPU seconds for decoding the segment and its input.
func (c pictureCheck) fullCost() float64 {
	film := c.attempt.plan.Video.Source
	return plan.DecodeCost * float64(int64(c.part.To-c.part.From)*int64(film.Width*film.Height)+int64(len(c.made.Times))*c.attempt.plan.Video.Pixels())
}

// args returns the arguments that write thumbnails of some frames of the segment to result, and those that the
// input has at the same times to source. These get the requested crop, colours and subtitles.
func (c pictureCheck) args(frames []int, source, result string) []string {
	a := c.attempt
	t, cut, start := a.plan.Timeline(c.index), cutOf(a, c.index, c.part), int64(0)
	if a.plan.Windowed(c.index) {
		start = t.Start(c.part)
	}
	var numbers, times []string
	last := start
	for _, n := range frames {
		last = start + media.Rescale(c.made.Times[n], c.made.Base, t.Base)
		numbers, times = append(numbers, fmt.Sprintf(`eq(n\,%d)`, n)), append(times, fmt.Sprintf(`eq(pts\,%d)`, last))
	}
	a.part.Start = cut.zero - c.index.FileStart
	a.part.Cut = fmt.Sprintf(`%strim=end_pts=%d,select=(%s)*not(lte(pts\,prev_selected_pts)),`,
		cut.retime, last+1, strings.Join(times, "+"))
	shrink := a.thumbnailFilter()
	if c.ignoresRange {
		shrink = ",setparams=range=tv" + shrink
	}
	raw := []string{ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, t.Base.String(), "-frames:v",
		strconv.Itoa(len(frames)), "-threads", "1", "-f", "rawvideo"}
	return slices.Concat(ffmpeg.GlobalArgs(1),
		[]string{"-threads", "1"}, cut.input, a.GuardArgs(), []string{"-i", a.Source()},
		[]string{"-threads", "1"}, ffmpeg.OwnGuardArgs(partOf(a).container, ffmpeg.DemuxerList, string(ffmpeg.NUT)),
		[]string{"-noautorotate", "-i", "file:" + a.Output},
		[]string{"-map", ffmpeg.StreamSpec(a.Info.Main()), "-filter:v:0", a.filterChain() + shrink}, raw, []string{"file:" + source},
		[]string{"-map", "1:v:0", "-vf", "select=" + strings.Join(numbers, "+") + shrink}, raw, []string{"file:" + result})
}
