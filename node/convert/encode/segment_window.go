package encode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"malla/node/convert/check"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mpeg"
)

// windowCut returns how a segment is cut that is a window of time; see [plan.Plan.Windowed].
func windowCut(a attempt, x media.Index, s media.Segment) segmentCut {
	t := a.plan.Timeline(x)
	c := segmentCut{zero: t.Zero, input: a.windowInputArgs(x, t.Zero, s)}
	mode := "passthrough"
	switch {
	case a.plan.Video.FPS != 0:
		if a.plan.From != 0 && !a.Info.Container.IsMPEG() {
			c.retime = "trim=start_pts=0,"
		}
		c.retime += a.plan.Video.RateFilter() + ","
		hasOthers := len(a.Info.Streams) > 1 && !a.Info.Streams[1].IsFile()
		beginsAtZero := a.plan.Video.IsLadder() || a.plan.Format.Container == media.MOV && hasOthers && !x.MPEG.FalseJumps
		if s.From == t.From && beginsAtZero {
			mode = "cfr" // FFmpeg's choice in this case: it repeats a late first frame from the start
		}
	case x.Loose:
		c.retime, mode = a.indexTicksFilter(x), "vfr" // drops frames that go back in time
	default:
		c.retime = a.indexTicksFilter(x) + uniqueTimesFilter(x, s)
	}
	c.start = t.Start(s)
	if s.To < t.To {
		c.end = t.Leaving(s.To)
	}
	c.output = []string{ffmpeg.FPSModeFlag, mode, ffmpeg.TimeBaseFlag, t.Base.String(), "-threads", a.segmentThreads(), "-t", ffmpeg.Number(a.MaxSeconds),
		"-ss", ffmpeg.TimeText(media.Rescale(t.Start(s), t.Base, media.Microseconds))}
	return c
}

// windowInputArgs returns the input options that decode a segment, and shift the time zero to 0. It is in microseconds.
func (a attempt) windowInputArgs(x media.Index, zero int64, s media.Segment) []string {
	if a.Info.Container.IsMPEG() { // the input is an extract
		return []string{"-copyts", "-itsoffset", ffmpeg.TimeText(x.Micros(0) - mpeg.ExtractStart - zero)}
	}
	return seekArgsFrom(x, zero, a.plan.Timeline(x).Decoded(s).From)
}

// Files beside the output of a segment.
func (a attempt) extractFile() string { return a.Output + ".extract" }
func (a attempt) leadInFile() string  { return a.Output + ".lead-in" }

// withExtract returns the attempt with the extract for a segment as its input, if that is an MPEG stream. The
// caller removes it, also after an error.
func (a attempt) withExtract(ctx context.Context, x media.Index, s media.Segment) (attempt, error) {
	if !a.Info.Container.IsMPEG() || !plan.HasSegment(x, s) || a.CheckPaths() != nil {
		return a, nil // [segmentArgs] reports what is wrong
	}
	in, err := ffmpeg.OpenMultiFile(ctx, a.Paths())
	if err != nil {
		return a, err
	}
	defer in.Close()
	out, err := os.Create(a.extractFile())
	if err == nil {
		err = errors.Join(mpeg.Extract(x, out, in, a.Info, a.plan.Timeline(x).Decoded(s)), out.Close())
	}
	if errors.Is(err, syscall.ENOSPC) {
		return a, &ffmpeg.Error{Kind: ffmpeg.DiskFull, Msg: "This node does not have enough free space for a part of the recording."}
	}
	if err != nil {
		return a, fmt.Errorf("extract a segment: %w", err)
	}
	a.Input, a.More, a.Info.Streams = a.extractFile(), nil, slices.Clone(a.Info.Streams)
	if at := slices.Index(a.Info.Streams, a.Info.Main()); at >= 0 {
		a.Info.Streams[at].Index = 0
	}
	return a.planned(), nil
}

// leadInArgs returns an extra output that lists a frame if one is decoded before the segment. A
// loose index cannot tell otherwise whether the first frames are missing. It returns nil if no such
// proof is needed.
func leadInArgs(a attempt, x media.Index, s media.Segment) []string {
	if key, _ := x.KeyAt(a.plan.Timeline(x).Decoded(s).From); !x.Loose || key.Picture == 0 {
		return nil
	}
	filter := ffmpeg.PlainColorFilter(a.Info.Main()) + a.card.Download(a.Info.Main()) + a.indexTicksFilter(x) +
		fmt.Sprintf("trim=end_pts=%d,setpts=0", a.plan.Timeline(x).Entering(s.From))
	return []string{"-map", ffmpeg.StreamSpec(a.Info.Main()), "-vf", filter, "-frames:v", "1", "-threads", "1", "-f", "framecrc", "file:" + a.leadInFile()}
}

// damageLines matches a decoder's messages about damaged frames. The others come from starting
// in the middle of a stream.
var damageLines = regexp.MustCompile(`(?m)^.*(error while decoding MB|damaged|[Ii]nvalid (cbp|mb type)|mismatch|overread|outside the valid range).*$`)

// checkLeadIn reads the output of [leadInArgs].
func checkLeadIn(a attempt, x media.Index, s media.Segment) error {
	if leadInArgs(a, x, s) != nil {
		listed, err := os.ReadFile(a.leadInFile())
		if err != nil {
			return fmt.Errorf("check a segment: %w", err)
		}
		if !strings.Contains(string(listed), "\n0,") {
			return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The video cannot be decoded from one of its keyframes."}
		}
	}
	return nil
}

// indexWindows returns the exact index of the frames in the parts, and j with segments of that
// index. Windows are then joined and verified like other segments.
func (e *Encoder) indexWindows(ctx context.Context, a attempt, x media.Index, j Join) (media.Index, Join, error) {
	t := a.plan.Timeline(x)
	made := media.Index{TimeBase: t.Base, Rate: x.Rate}
	if a.plan.Video.FPS != 0 {
		made.Rate = t.Base.Inverse()
	}
	j.Segments, j.leads = slices.Clone(j.Segments), map[int]int64{}
	for i, s := range j.Segments {
		part, err := e.runner.ListPackets(ctx, j.file(j.Parts[i]), partOf(a).container)
		if err != nil {
			return made, j, err
		}
		j.leads[i] = leadOf(part)
		from := len(made.Pictures)
		for _, at := range check.Place(t, s, part.Film()) {
			made.Pictures = append(made.Pictures, at-t.Skip)
		}
		j.Segments[i].From, j.Segments[i].To = from, len(made.Pictures)
	}
	return made, j, j.check(made)
}
