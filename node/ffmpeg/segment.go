package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"malla/node/media"
)

// Segment encodes one video segment into p.Output, without audio and by default on one thread, with the same
// settings as [Runner.Convert]. p.Input may be a sparse file with only the bytes that
// [Conversion.SegmentSpans] lists. Progress, blocking and errors are as for Convert. It also returns
// [ErrStarved] if ffmpeg logged errors or frames are missing. A retry with [Conversion.WithLongLeadIn]
// may then succeed. It returns [ErrWrongPictures] if the result does not look like the input.
func (r *Runner) Segment(ctx context.Context, p Params, x media.Index, s media.Segment, progress func(Progress)) (Report, error) {
	p, err := r.checkPolicy(p)
	if err != nil {
		return Report{}, err
	}
	if err := r.CanConvert(p.To); err != nil {
		return Report{}, err
	}
	p.Threads = max(1, p.Threads)
	if p, err = r.withBurnText(ctx, p); err != nil {
		return Report{}, err
	}
	defer os.Remove(p.extractFile())
	defer os.Remove(p.leadInFile())
	if p, err = p.withExtract(ctx, x, s); err != nil {
		return Report{}, err
	}
	args, err := segmentArgs(p, x, s)
	if err != nil {
		return Report{}, err
	}
	m := r.newInvocation(p.orDefaults(), args)
	m.duration, m.extra = secondsOf(x, s), leadInArgs(p, x, s)
	if film, _ := p.Info.Video(); p.To.toneMaps(film) || p.BurnText != nil {
		if m.dir, err = makeWorkDir(p, p.To); err != nil {
			return Report{}, err
		}
		defer os.RemoveAll(m.dir)
	}
	report, err := r.produceSegment(ctx, p, m, progress)
	if p.Info.Container.IsMPEG() {
		report.Log = strings.Join(damageLines.FindAllString(report.Log, -1), "\n")
	}
	var made streamTiming
	if err == nil {
		report.Log = videoErrors(report.Log)
		made, err = r.checkSegment(ctx, p, x, s, report)
	}
	if err == nil && !p.Trial {
		err = r.checkPictures(ctx, pictureCheck{p: p, index: x, part: s, made: made}, m.dir, &report)
	}
	if told := (*Error)(nil); errors.As(err, &told) && causedByCutting[told.Kind] {
		starved := &Error{Kind: Starved, Msg: "This part of the video cannot be decoded.", Log: told.Log, crashed: told.crashed}
		if err = starved; told.crashed {
			starved.Msg = told.Msg
		}
	}
	if err != nil {
		r.discard(p.Output)
	}
	return report, err
}

// causedByCutting lists the kinds of failure that cutting can cause, through holes in a segment's input or
// parts that cannot be joined. Converting in one piece may still work.
var causedByCutting = map[Kind]bool{Damaged: true, Unexpected: true, BadOutput: true}

// checkSegment verifies the frame count and every timestamp of an encoded segment.
func (r *Runner) checkSegment(ctx context.Context, p Params, x media.Index, s media.Segment, report Report) (film streamTiming, err error) {
	if report.Log != "" && !x.Loose && !p.To.longLeadIn {
		return film, &Error{Kind: Starved, Msg: "FFmpeg reported errors in this part of the video.", Log: report.Log}
	}
	part, err := r.listPackets(ctx, p.Output, partOf(p).container)
	if err != nil {
		return film, err
	}
	if film = part.film(); p.To.windowed(x) {
		return film, checkWindow(p, x, s, film)
	}
	return film, checkFrames(x, s, film)
}

// checkFrames is [Runner.checkSegment] for the frames of an exact index.
func checkFrames(x media.Index, s media.Segment, film streamTiming) error {
	if len(film.times) != s.To-s.From {
		return &Error{Kind: Starved, Msg: fmt.Sprintf("A segment has %d frames instead of %d.", len(film.times), s.To-s.From)}
	}
	for i, got := range film.times {
		want := media.Rescale(x.Pictures[s.From+i]-x.Pictures[s.From], x.TimeBase, film.base)
		if got != want {
			return &Error{Kind: Mismatch, Msg: fmt.Sprintf("Frame %d of a segment has a different timestamp than in the original.", i)}
		}
	}
	return nil
}

// secondsOf returns the duration of a segment without its last frame.
func secondsOf(x media.Index, s media.Segment) float64 {
	return float64(x.Pictures[s.To-1]-x.Pictures[s.From]) * x.TimeBase.Float()
}

func hasSegment(x media.Index, s media.Segment) bool {
	return s.From >= 0 && s.From < s.To && s.To <= len(x.Pictures) && x.CanSplit()
}

// A partFormat is the container of an encoded segment. It must keep exact timestamps, unlike
// Matroska, which counts milliseconds.
type partFormat struct {
	muxer     string
	container media.Container
}

// nut is allowed only for our own files. It holds VP8 segments, which MP4 cannot store.
const nut media.Container = "nut"

func partOf(p Params) partFormat {
	if p.To.video.Name == vp8.Name {
		return partFormat{"nut", nut}
	}
	return partFormat{"mp4", media.MOV}
}

// A segmentCut holds the arguments that select the frames of a segment.
type segmentCut struct {
	zero          int64 // the time of the index that is 0 in the filters, in microseconds
	input, output []string
	retime, trim  string // filters: the first gives frames their final times
}

// cutOf returns how a segment is cut. Unless it is a window of time, ffmpeg seeks to its keyframe and
// shifts the timestamps so that its first frame is at 0, all in whole ticks of the input.
func cutOf(p Params, x media.Index, s media.Segment) segmentCut {
	if p.To.windowed(x) {
		return windowCut(p, x, s)
	}
	return segmentCut{
		zero:   x.Micros(s.From),
		input:  segmentSeekArgs(x, s.From, p.To.Decoded(p.Info, x, s).From),
		retime: uniqueTimesFilter(x, s),
		trim:   rangeFilter(x, s),
		output: []string{fpsModeFlag, "passthrough", timeBaseFlag, x.TimeBase.String(), "-threads", p.segmentThreads(), "-t", number(p.MaxSeconds),
			"-frames:v", strconv.Itoa(s.To - s.From + 1)}, // one extra, to detect surplus frames
	}
}

// segmentArgs returns the arguments that encode a segment.
func segmentArgs(p Params, x media.Index, s media.Segment) ([]string, error) {
	p.Threads = max(1, p.Threads)
	p, set, err := prepare(p)
	if err != nil {
		return nil, err
	}
	if !hasSegment(x, s) {
		return nil, &Error{Kind: Starved, Msg: "The video has no such segment."}
	}
	args := append(globalArgs(p.Threads), "-threads", p.segmentDecoderThreads(x))
	cut := cutOf(p, x, s)
	set.filterStart = cut.zero - x.FileStart
	args = append(args, cut.input...)
	args = append(args, p.guardArgs()...)
	args = append(args, "-i", p.source())
	set.segmentFilter = p.indexTicksFilter(x) + cut.retime + cut.trim
	args = append(args, videoArgs(p, set)...)
	if set.video.Name == x264.Name {
		args = append(args, "-x264-params", "stitchable=1") // same headers in all segments
	}
	args = append(args, "-an", "-sn", "-dn", "-map_chapters", "-1")
	args = append(append(args, cut.output...), "-fs", strconv.FormatInt(p.MaxBytes, 10))
	if part := partOf(p); part.container == media.MOV {
		scale := strconv.FormatInt(set.timeBase(x).Den, 10)
		if args = append(args, "-video_track_timescale", scale); set.windowed(x) {
			args = append(args, movieScaleFlag, scale)
		}
	}
	return append(args, "-f", partOf(p).muxer, "file:"+p.Output), nil
}

// indexTicksFilter returns the filter that gives frames the time base of the index, if they may have another.
// The deinterlacer counts in half ticks, and versions of FFmpeg differ in those of DV.
func (p Params) indexTicksFilter(x media.Index) string {
	if p.To.deinterlaceFilter(p.Info.Main()) == "" && p.Info.Container != media.DV {
		return ""
	}
	return "settb=" + x.TimeBase.String() + ","
}

// segmentThreads returns the value of -threads for the encoder of a segment.
func (p Params) segmentThreads() string {
	return strconv.Itoa(p.To.encoderThreads(StreamMap{Film: new(p.Info.Main())}, max(1, p.Threads)))
}

// segmentDecoderThreads returns the value of -threads for the decoder of a segment.
func (p Params) segmentDecoderThreads(x media.Index) string {
	if x.Loose || p.To.longLeadIn { // threads hide damage differently in each run
		return "1"
	}
	return strconv.Itoa(min(p.Threads, 4))
}

// segmentSeekArgs returns the input options that seek to the keyframe at or before frame decoded, and shift
// the timestamps so that frame picture is at 0.
func segmentSeekArgs(x media.Index, picture, decoded int) []string {
	return seekArgsFrom(x, x.Micros(picture), decoded)
}

// seekArgsFrom is like [segmentSeekArgs], but shifts the time first to 0. It is in microseconds.
func seekArgsFrom(x media.Index, first int64, decoded int) []string {
	args := []string{"-noaccurate_seek", "-seek_timestamp", "1"}
	key, ok := x.KeyAt(decoded)
	if !ok || key.Picture == 0 {
		return append(args, "-itsoffset", timeText(-first))
	}
	at := x.Micros(key.Picture) + x.SeekMargin(key)
	return append(args, "-ss", timeText(at), "-itsoffset", timeText(at-first))
}

// keepTimestampsArgs returns the arguments that keep the original timestamps in a one-piece conversion too.
// By default ffmpeg snaps them to a constant rate, and repeats or drops frames of variable-rate
// video. The exceptions are AVI, which needs a constant rate; MPEG-4 video, which does not support
// every time base; a requested frame rate; and VP8 or VP9 with a target bitrate, which count every
// tick as a frame and would leave most bits unused.
func keepTimestampsArgs(s Conversion, film media.Stream) []string {
	vpx := s.video.Name == vp8.Name || s.video.Name == vp9.Name || s.video.Name == aomAV1.Name
	if s.format.container == media.AVI || s.video.Name == mpeg4.Name || s.fps != 0 || vpx && s.hasTargetRate() {
		return nil
	}
	if film.Color.Dolby() || s.burned.IsBitmap() { // their filters hide the input's time base
		return []string{fpsModeFlag, "vfr", timeBaseFlag, "1/120000"}
	}
	return []string{fpsModeFlag, "vfr", timeBaseFlag, inputTimeBase}
}

// segmentTrimFilter returns the filter that drops frames outside the segment.
func segmentTrimFilter(x media.Index, s media.Segment) string {
	return uniqueTimesFilter(x, s) + rangeFilter(x, s)
}

// rangeFilter is like [segmentTrimFilter] for frames that have unique times.
func rangeFilter(x media.Index, s media.Segment) string {
	trim := "trim=start_pts=0"
	if s.To < len(x.Pictures) {
		trim += ":end_pts=" + strconv.FormatInt(x.Pictures[s.To]-x.Pictures[s.From], 10)
	}
	return trim + ","
}

// uniqueTimesFilter returns a filter that moves frames with equal timestamps one tick apart. It returns "" if
// there are none between the preceding keyframe and the end of the segment.
func uniqueTimesFilter(x media.Index, s media.Segment) string {
	const fastest = 3 // shortest plausible frame interval in ms
	from := 0
	if k, ok := x.KeyAt(s.From); ok {
		from = k.Picture
	}
	if media.Rescale(1, x.TimeBase, media.Rational{Num: 1, Den: 1000}) >= fastest {
		return ""
	}
	for i := from + 1; i < s.To; i++ {
		if x.Pictures[i] == x.Pictures[i-1]+1 {
			return `setpts=if(isnan(PREV_OUTPTS)\,PTS\,max(PTS\,PREV_OUTPTS+1)),`
		}
	}
	return ""
}
