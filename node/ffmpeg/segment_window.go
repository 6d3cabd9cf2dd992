package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"malla/node/media"
)

// windowCut returns how a segment is cut that is a window of time; see [Conversion.windowed].
func windowCut(p Params, x media.Index, s media.Segment) segmentCut {
	t, set := p.To.timeline(p.Info, x), p.To
	c := segmentCut{zero: t.zero, input: seekArgsFrom(x, t.zero, set.Decoded(p.Info, x, s).From)}
	if p.Info.Container.IsMPEG() {
		c.input = []string{"-copyts", "-itsoffset", timeText(x.Micros(0) - media.ExtractStart - t.zero)}
	}
	mode := "passthrough"
	switch {
	case set.fps != 0:
		if set.from != 0 && seeks(p.Info.Container) {
			c.retime = "trim=start_pts=0,"
		}
		c.retime += set.rateFilter()
		if s.From == t.from && set.format.container == media.MOV && len(p.Info.Streams) > 1 && !x.MPEG.FalseJumps {
			mode = "cfr" // FFmpeg's choice in this case: it repeats a late first frame from the start
		}
	case x.Loose:
		mode = "vfr" // drops frames that go back in time
	default:
		c.retime = uniqueTimesFilter(x, s)
	}
	c.trim = "trim=start_pts=" + strconv.FormatInt(t.start(s), 10)
	if s.To < t.to {
		c.trim += ":end_pts=" + strconv.FormatInt(t.leaving(s.To), 10)
	}
	c.trim += ","
	c.output = []string{fpsModeFlag, mode, timeBaseFlag, t.base.String(), "-threads", p.segmentThreads(), "-t", number(p.MaxSeconds),
		"-ss", timeText(media.Rescale(t.start(s), t.base, media.Microseconds))}
	return c
}

// Files beside the output of a segment.
func (p Params) extractFile() string { return p.Output + ".extract" }
func (p Params) leadInFile() string  { return p.Output + ".lead-in" }

// withExtract returns p with the extract for a segment as its input, if that is an MPEG stream. The
// caller removes it, also after an error.
func (p Params) withExtract(ctx context.Context, x media.Index, s media.Segment) (Params, error) {
	if !p.Info.Container.IsMPEG() || !hasSegment(x, s) || errors.Join(p.checkInput(), checkPath(p.Output)) != nil {
		return p, nil // [segmentArgs] reports what is wrong
	}
	in, err := openMultiFile(ctx, append([]string{p.Input}, p.More...))
	if err != nil {
		return p, err
	}
	defer in.Close()
	out, err := os.Create(p.extractFile())
	if err == nil {
		err = errors.Join(x.Extract(out, in, p.Info, p.To.Decoded(p.Info, x, s)), out.Close())
	}
	if errors.Is(err, syscall.ENOSPC) {
		return p, &Error{Kind: DiskFull, Msg: "This node does not have enough free space for a part of the recording."}
	}
	if err != nil {
		return p, fmt.Errorf("extract a segment: %w", err)
	}
	p.Input, p.More, p.Info.Streams = p.extractFile(), nil, slices.Clone(p.Info.Streams)
	if at := slices.Index(p.Info.Streams, p.Info.Main()); at >= 0 {
		p.Info.Streams[at].Index = 0
	}
	return p, nil
}

// leadInArgs returns an extra output that lists a frame if one is decoded before the segment. A
// loose index cannot tell otherwise whether the first frames are missing. It returns nil if no such
// proof is needed.
func leadInArgs(p Params, x media.Index, s media.Segment) []string {
	if key, _ := x.KeyAt(p.To.Decoded(p.Info, x, s).From); !x.Loose || key.Picture == 0 {
		return nil
	}
	filter := p.indexTicksFilter(x) + fmt.Sprintf("trim=end_pts=%d,setpts=0", p.To.timeline(p.Info, x).entering(s.From))
	return []string{"-map", streamSpec(p.Info.Main()), "-vf", filter, "-frames:v", "1", "-threads", "1", "-f", "framecrc", "file:" + p.leadInFile()}
}

// damageLines matches a decoder's messages about damaged frames. The others come from starting
// in the middle of a stream.
var damageLines = regexp.MustCompile(`(?m)^.*(error while decoding MB|damaged|[Ii]nvalid (cbp|mb type)|mismatch|overread|outside the valid range).*$`)

// checkWindow is [Runner.checkSegment] for a window of time.
func checkWindow(p Params, x media.Index, s media.Segment, film streamTiming) error {
	if leadInArgs(p, x, s) != nil {
		listed, err := os.ReadFile(p.leadInFile())
		if err != nil {
			return fmt.Errorf("check a segment: %w", err)
		}
		if !strings.Contains(string(listed), "\n0,") {
			return &Error{Kind: Mismatch, Msg: "The video cannot be decoded from one of its keyframes."}
		}
	}
	t := p.To.timeline(p.Info, x)
	if why := p.To.windowFlaw(t, s, t.place(s, film)); why != "" {
		return &Error{Kind: Starved, Msg: "A segment " + why + "."}
	}
	return nil
}

// place returns the times at which the frames of an encoded segment left the filters.
func (t timeline) place(s media.Segment, film streamTiming) []int64 {
	times := make([]int64, len(film.times))
	for i, at := range film.times {
		times[i] = t.start(s) + media.Rescale(at, film.base, t.base)
	}
	return times
}

// windowFlaw compares the times of a segment with all that the index knows about them. It describes
// the difference, or returns "". It is pure.
func (s Conversion) windowFlaw(t timeline, part media.Segment, got []int64) string {
	if len(got) == 0 {
		return "has no frames"
	}
	first, last := got[0], got[len(got)-1]
	switch {
	case t.index.Loose:
		if sure := part.To - 2*media.LooseMargin; sure > part.From && last+1 < t.leaving(sure) {
			return "ends early"
		}
	case s.fps != 0:
		if first > t.leaving(part.From) || last-first+1 != int64(len(got)) || last+1 < t.leaving(min(part.To, t.to-1)) {
			return "lacks frames"
		}
	case len(got) != part.To-part.From:
		return fmt.Sprintf("has %d frames instead of %d", len(got), part.To-part.From)
	default:
		late := first - t.leaving(part.From) // FFmpeg 4.4 rounds the start
		for i, at := range got {
			if at-late != t.leaving(part.From+i) || float64(max(late, -late))*t.base.Float() > trackTick {
				return "has other timestamps than the original"
			}
		}
	}
	return ""
}

// indexWindows returns the exact index of the frames in the parts, and j with segments of that
// index. Windows are then joined and verified like other segments.
func (r *Runner) indexWindows(ctx context.Context, p Params, x media.Index, j Join) (media.Index, Join, error) {
	t := p.To.timeline(p.Info, x)
	made := media.Index{TimeBase: t.base, Rate: x.Rate}
	if p.To.fps != 0 {
		made.Rate = t.base.Inverse()
	}
	j.Segments = slices.Clone(j.Segments)
	for i, s := range j.Segments {
		part, err := r.listPackets(ctx, j.Parts[i], partOf(p).container)
		if err != nil {
			return made, j, err
		}
		from := len(made.Pictures)
		for _, at := range t.place(s, part.film()) {
			made.Pictures = append(made.Pictures, at-t.skip)
		}
		j.Segments[i].From, j.Segments[i].To = from, len(made.Pictures)
	}
	return made, j, j.check(made)
}
