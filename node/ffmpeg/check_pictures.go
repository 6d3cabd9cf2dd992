package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/node/media"
)

// A faulty FFmpeg or processor can write a segment with the right times and the wrong pictures. So another
// process decodes the input and the segment, and shrinks some frames of both to thumbnails, in which the
// losses of encoding average out.
const (
	thumbSide  = 8
	thumbPlane = thumbSide * thumbSide
	thumbBytes = 3 * thumbPlane

	quickPictures, quickFrames = 3, 7 // compared among the first frames of every segment
	fullPictures               = 12   // spread over a segment, if the budget allows decoding all of it
)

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
	p     Params
	index media.Index
	part  media.Segment
	made  streamTiming

	ignoresRange bool // before version 7, FFmpeg does not convert a colour range that changes midway
}

// checkPictures returns [ErrWrongPictures] if the segment does not look like its input. dir is the working
// folder of the encode.
func (r *Runner) checkPictures(ctx context.Context, c pictureCheck, dir string, report *Report) error {
	frames := spread(quickPictures, min(quickFrames, len(c.made.times)))
	if r.checks.spend(report.CPU, c.fullCost()) {
		frames = spread(fullPictures, len(c.made.times))
	}
	err := r.comparePictures(ctx, c, frames, dir, report)
	if c.ignoresRange = errors.Is(err, ErrWrongPictures); c.ignoresRange {
		return r.comparePictures(ctx, c, frames, dir, report)
	}
	return err
}

// comparePictures compares the frames of the segment that have these numbers.
func (r *Runner) comparePictures(ctx context.Context, c pictureCheck, frames []int, dir string, report *Report) error {
	source, result := c.p.Output+".source", c.p.Output+".result"
	defer os.Remove(source)
	defer os.Remove(result)
	args, err := c.args(frames, source, result)
	if err != nil {
		return err
	}
	m := r.newInvocation(c.p.orDefaults(), args)
	m.dir = dir
	checked, _, err := r.run(ctx, m, nil)
	if report.Checking += checked.CPU; err != nil {
		return err
	}
	want, errSource := os.ReadFile(source)
	got, errResult := os.ReadFile(result)
	if err := errors.Join(errSource, errResult); err != nil {
		return fmt.Errorf("check the pictures: %w", err)
	}
	why := ""
	if len(got) != len(frames)*thumbBytes || len(want) != len(got) && !c.p.To.windowed(c.index) {
		why = fmt.Sprintf("%d pictures of the input and %d of the segment were decoded, instead of %d", len(want)/thumbBytes, len(got)/thumbBytes, len(frames))
	} else if off, most := worstDifference(want, got, c.comparedPixels()), c.p.To.pictureTolerance(); off > most {
		why = fmt.Sprintf("a picture differs by %.1f of 255 levels, and %.1f are allowed", off, most)
	}
	if why != "" {
		return &Error{Kind: WrongPictures, Msg: "FFmpeg made pictures that do not match the original. Reinstall it on this node, and test the memory.", Log: why}
	}
	return nil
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
	film := c.p.Info.Main()
	return decodeCost * float64(int64(c.part.To-c.part.From)*int64(film.Width*film.Height)+int64(len(c.made.times))*c.p.To.pixels(film))
}

// args returns the arguments that write thumbnails of some frames of the segment to result, and those that the
// input has at the same times to source. These get the requested crop, colours and subtitles.
func (c pictureCheck) args(frames []int, source, result string) ([]string, error) {
	p, set, err := prepare(c.p)
	if err != nil {
		return nil, err
	}
	t, cut, start := set.timeline(p.Info, c.index), cutOf(p, c.index, c.part), int64(0)
	if set.windowed(c.index) {
		start = t.start(c.part)
	}
	var numbers, times []string
	last := start
	for _, n := range frames {
		last = start + media.Rescale(c.made.times[n], c.made.base, t.base)
		numbers, times = append(numbers, fmt.Sprintf(`eq(n\,%d)`, n)), append(times, fmt.Sprintf(`eq(pts\,%d)`, last))
	}
	set.filterStart = cut.zero - c.index.FileStart
	set.segmentFilter = fmt.Sprintf(`%s%strim=end_pts=%d,select=(%s)*not(lte(pts\,prev_selected_pts)),`,
		p.indexTicksFilter(c.index), cut.retime, last+1, strings.Join(times, "+"))
	shrink := fmt.Sprintf(",format=yuv420p,scale=%[1]d:%[1]d:flags=area:out_range=tv,format=yuv444p", thumbSide)
	if c.ignoresRange {
		shrink = ",setparams=range=tv" + shrink
	}
	raw := []string{fpsModeFlag, "passthrough", timeBaseFlag, t.base.String(), "-frames:v", strconv.Itoa(len(frames)), "-threads", "1", "-f", "rawvideo"}
	return slices.Concat(globalArgs(1),
		[]string{"-threads", "1"}, cut.input, p.guardArgs(), []string{"-i", p.source()},
		[]string{"-threads", "1"}, ownGuardArgs(partOf(p).container, demuxerList, string(nut)), []string{"-noautorotate", "-i", "file:" + p.Output},
		[]string{"-map", streamSpec(p.Info.Main()), "-filter:v:0", videoFilter(p.Info.Main(), set) + shrink}, raw, []string{"file:" + source},
		[]string{"-map", "1:v:0", "-vf", "select=" + strings.Join(numbers, "+") + shrink}, raw, []string{"file:" + result}), nil
}

// comparedPixels returns how many pixels of a thumbnail must match. Each run of FFmpeg may show a burned-in
// bitmap a few frames earlier or later.
func (c pictureCheck) comparedPixels() int {
	if track, _ := c.p.To.burnedTrack(c.p.Info); track.IsBitmap() {
		return thumbPlane / 4
	}
	return thumbPlane
}

// worstDifference compares two lists of thumbnails. want may lack some, such as frames that fill the time
// before a video starts.
func worstDifference(want, got []byte, pixels int) (worst float64) {
	for at := 0; at+thumbBytes <= len(want); at += thumbBytes {
		best := math.Inf(1)
		for other := at; other <= at+len(got)-len(want); other += thumbBytes {
			best = min(best, thumbDifference(want[at:], got[other:], pixels))
		}
		worst = max(worst, best)
	}
	return worst
}

// thumbDifference returns the root mean square difference of the most similar pixels, in the plane where it
// is largest.
func thumbDifference(a, b []byte, pixels int) (worst float64) {
	var squares [thumbBytes]float64
	for i := range squares {
		d := float64(a[i]) - float64(b[i])
		squares[i] = d * d
	}
	for plane := range slices.Chunk(squares[:], thumbPlane) {
		slices.Sort(plane)
		sum := 0.0
		for _, square := range plane[:pixels] {
			sum += square
		}
		worst = max(worst, math.Sqrt(sum/float64(pixels)))
	}
	return worst
}

// pictureTolerance returns the largest difference of thumbnails that the requested quality explains. It is twice
// what encoders lose on a tiny video that flashes in random colours.
func (s Conversion) pictureTolerance() float64 {
	const doubling = 6 // steps of the CRF
	if s.video.Name == x264.Name || s.video.Name == x265.Name {
		return max(6, 10*math.Exp2((s.CRF()-28)/doubling))
	}
	return max(14, 0.6*s.CRF()) // these blend neighbouring frames at any quality
}
