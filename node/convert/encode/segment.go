package encode

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Segment encodes one video segment into the output, without audio and by default on one thread, with the same
// settings as [Encoder.Convert]. The input may be a sparse file with only the bytes that
// [plan.Timeline.SegmentSpans] lists. Progress, blocking and errors are as for Convert. It also returns
// [ffmpeg.ErrStarved] if ffmpeg logged errors or frames are missing. A retry with a long lead-in
// may then succeed. It returns [ffmpeg.ErrWrongPictures] if the result does not look like the input, and
// [ffmpeg.ErrCardFailed] if a graphics card cannot make it.
func (e *Encoder) Segment(ctx context.Context, t Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (Report, error) {
	t.Threads = max(1, t.Threads)
	a, err := e.begin(t)
	if err != nil {
		return Report{}, err
	}
	if err := e.runner.CheckEncoders(besidesCard(a.plan, a.plan.Encoders())); err != nil {
		return Report{}, err
	}
	if a, err = e.withBurnText(ctx, a); err != nil {
		return Report{}, err
	}
	defer os.Remove(a.extractFile())
	defer rungsOf(a).remove()
	notes, err := e.TrySettings(ctx, a.plan)
	if err != nil {
		return Report{}, err
	}
	before := Report{Notes: notes}
	if err := e.check(a, &before).segmentFonts(ctx, x, s); err != nil {
		return Report{}, err
	}
	if a.chroma, err = e.chromaLocation(ctx, a, x, s); err != nil {
		return Report{}, err
	}
	encode, isValid := partEncoder(e.encodePart), a.validate() == nil && plan.HasSegment(x, s)
	if a.plan.Video.PerScene && !a.Trial && isValid {
		encode = e.encodeScenes
	}
	if a.plan.Video.DynamicHDR().KeepsPlus() && !a.Trial && isValid {
		encode = e.withDynamicData(encode)
	}
	var report Report
	err = e.onCard(ctx, a, ffmpeg.VideoSegment, func(a attempt) (err error) {
		report, err = encode(ctx, a, x, s, progress)
		checksHere := !a.Foreign || !a.card.IsZero() // wrong pictures must not pause a node whose processor works
		if err == nil && !a.Trial && checksHere {
			err = e.checkLook(ctx, a.offCard(), x, s, &report)
		}
		return err
	})
	report.Notes = note.Add(report.Notes, before.Notes...)
	if err == nil && !a.Trial && !a.Foreign && report.Complained {
		err = e.check(a, &report).findSegmentDamage(ctx, x, s)
	}
	if err == nil {
		err = e.collectRungs(a, &report)
	}
	if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && causedByCutting[told.Kind] {
		starved := &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "This part of the video cannot be decoded.", Log: told.Log, Crashed: told.Crashed}
		if told.Crashed {
			starved.Msg = told.Msg
		}
		err = starved
	}
	if err != nil {
		e.runner.Discard(a.Output)
	}
	return report, err
}

// A partEncoder writes a segment.
type partEncoder func(context.Context, attempt, media.Index, media.Segment, func(ffmpeg.Progress)) (Report, error)

// encodePart encodes a range of frames in one run, and checks their times.
func (e *Encoder) encodePart(ctx context.Context, a attempt, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (_ Report, err error) {
	defer os.Remove(a.extractFile())
	defer os.Remove(a.leadInFile())
	if a, err = a.withExtract(ctx, x, s); err != nil {
		return Report{}, err
	}
	args, err := segmentArgs(a, x, s)
	if err != nil {
		return Report{}, err
	}
	for i := s.From; i <= s.To && !a.plan.Windowed(x); i++ {
		a.shown = append(a.shown, float64(x.PresentationTime(i))/float64(x.Clock()))
	}
	plain, _ := segmentArgs(a.offCard(), x, s) // it has the same errors
	m := e.encoding(a, args)
	m.Duration, m.Extra = plan.SecondsOf(x, s), leadInArgs(a, x, s)
	if a.plan.Video.NeedsToneTable() || a.BurnText != nil {
		if m.Dir, err = makeWorkDir(a); err != nil {
			return Report{}, err
		}
		defer os.RemoveAll(m.Dir)
	}
	report, err := e.produceSegment(ctx, a, m, plain, progress)
	if a.Info.Container.IsMPEG() {
		report.Log = strings.Join(damageLines.FindAllString(report.Log, -1), "\n")
	}
	if err == nil && !a.card.IsZero() {
		err = cmp.Or(a.checkCardDecoding(report.Result), e.checkCardSegment(ctx, a))
	}
	if err == nil {
		report.Log = ffmpeg.VideoErrors(report.Log)
		report.made, err = e.checkSegment(ctx, a, x, s, report)
	}
	return report, err
}

// checkLook checks the pictures of an encoded segment.
func (e *Encoder) checkLook(ctx context.Context, a attempt, x media.Index, s media.Segment, report *Report) (err error) {
	if report.Scenes != nil {
		if report.made, err = e.checkTimes(ctx, a, x, s); err != nil {
			return err
		}
	}
	if a, err = a.withExtract(ctx, x, s); err != nil {
		return err
	}
	dir := ""
	if a.plan.Video.ToneMaps() || a.BurnText != nil {
		if dir, err = makeWorkDir(a); err != nil {
			return err
		}
		defer os.RemoveAll(dir)
	}
	pictures := pictureCheck{encoder: e, attempt: a, index: x, part: s, made: report.made}
	return pictures.run(ctx, dir, report)
}

// causedByCutting lists the kinds of failure that cutting can cause, through holes in a segment's input or
// parts that cannot be joined. Converting in one piece may still work.
var causedByCutting = map[ffmpeg.Kind]bool{ffmpeg.Damaged: true, ffmpeg.Unexpected: true, ffmpeg.BadOutput: true}

// checkSegment verifies the frame count and every timestamp of an encoded segment.
func (e *Encoder) checkSegment(ctx context.Context, a attempt, x media.Index, s media.Segment, report Report) (film ffmpeg.StreamTiming, err error) {
	if report.Log != "" && !x.Loose && !a.Findings.LongLeadIn {
		return film, &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "FFmpeg reported errors in this part of the video.", Log: report.Log}
	}
	if err := checkLeadIn(a, x, s); err != nil {
		return film, err
	}
	return e.checkTimes(ctx, a, x, s)
}

// checkTimes is the part of [Encoder.checkSegment] that needs only the output.
func (e *Encoder) checkTimes(ctx context.Context, a attempt, x media.Index, s media.Segment) (film ffmpeg.StreamTiming, err error) {
	part, err := e.runner.ListPackets(ctx, ffmpeg.OwnFile{a.Output}, partOf(a).container)
	if err != nil {
		return film, err
	}
	film = part.Film()
	if !a.plan.Windowed(x) {
		return film, check.Frames(x, s, film)
	}
	t := a.plan.Timeline(x)
	if why := check.WindowFlaw(a.plan, t, s, check.Place(t, s, film)); why != "" {
		return film, &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "A segment " + why + "."}
	}
	return film, nil
}

// A partFormat is the container of an encoded segment. It must keep exact timestamps, unlike
// Matroska, which counts milliseconds.
type partFormat struct {
	muxer     string
	container media.Container
}

func partOf(a attempt) partFormat {
	if a.plan.Video.Codec.Name == spec.VP8.Name {
		return partFormat{"nut", ffmpeg.NUT}
	}
	return partFormat{"mp4", media.MOV}
}

// A segmentCut holds the arguments that select the frames of a segment.
type segmentCut struct {
	zero          int64 // the time of the index that is 0 in the filters, in microseconds
	input, output []string
	retime        string // filters that give frames their final times
	start, end    int64  // of those times; end is exclusive, and 0 for the end of the video
}

// trim returns the filter that drops the frames outside the segment.
func (c segmentCut) trim() string {
	trim := "trim=start_pts=" + strconv.FormatInt(c.start, 10)
	if c.end != 0 {
		trim += ":end_pts=" + strconv.FormatInt(c.end, 10)
	}
	return trim + ","
}

// cutOf returns how a segment is cut. Unless it is a window of time, ffmpeg seeks to its keyframe and
// shifts the timestamps so that its first frame is at 0, all in whole ticks of the input.
func cutOf(a attempt, x media.Index, s media.Segment) segmentCut {
	if a.plan.Windowed(x) {
		return windowCut(a, x, s)
	}
	return segmentCut{
		zero:   x.Micros(s.From),
		input:  SegmentSeekArgs(x, s.From, a.plan.Timeline(x).Decoded(s).From),
		retime: a.indexTicksFilter(x) + uniqueTimesFilter(x, s),
		end:    endOf(x, s),
		output: []string{ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, x.TimeBase.String(), "-threads",
			a.segmentThreads(), "-t", ffmpeg.Number(a.MaxSeconds),
			"-frames:v", strconv.Itoa(s.To - s.From + 1)}, // one extra, to detect surplus frames
	}
}

// segmentArgs returns the arguments that encode a segment.
func segmentArgs(a attempt, x media.Index, s media.Segment) ([]string, error) {
	if err := a.validate(); err != nil {
		return nil, err
	}
	if !plan.HasSegment(x, s) {
		return nil, &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "The video has no such segment."}
	}
	args := append(ffmpeg.GlobalArgs(a.Threads), "-threads", a.segmentDecoderThreads(x))
	cut := cutOf(a, x, s)
	args = append(args, cut.input...)
	args = append(args, a.card.InputArgs(a.plan.Video.Source)...)
	args = append(args, a.GuardArgs()...)
	args = append(args, "-i", a.Source())
	a.part = plan.Part{Cut: cut.retime + cut.trim(), Start: cut.zero - x.FileStart}
	a.plan.Video.InSegments = true
	args = append(args, a.encoderArgs()...)
	outputArgs := func(a attempt) []string {
		return slices.Concat(sameHeaderArgs(a), onlyVideoArgs, cut.output, a.partOutputArgs(x))
	}
	return rungsOf(a).addTo(append(args, outputArgs(a)...), outputArgs), nil
}

var onlyVideoArgs = []string{"-an", "-sn", "-dn", "-map_chapters", "-1"}

// sameHeaderArgs returns the arguments that give all segments the same codec header.
func sameHeaderArgs(a attempt) (args []string) {
	if a.chroma != "" {
		args = append(args, "-chroma_sample_location:v:0", a.chroma)
	}
	if a.plan.Video.Codec.Name == spec.X264.Name && a.card.IsZero() {
		args = append(args, x264ParamsFlag, "stitchable=1"+rateParams(a.plan.Video)+chosenParams(a.plan.Video))
	}
	return args
}

// partOutputArgs returns the last arguments of a run that writes a segment.
func (a attempt) partOutputArgs(x media.Index) []string {
	args := []string{"-fs", strconv.FormatInt(a.MaxBytes, 10)}
	if part := partOf(a); part.container == media.MOV {
		scale := strconv.FormatInt(a.plan.Video.TimeBase(x).Den, 10)
		args = append(args, "-video_track_timescale", scale)
		if a.plan.Windowed(x) {
			args = append(args, ffmpeg.MovieScaleFlag, scale)
		}
	}
	return append(args, "-f", partOf(a).muxer, "file:"+a.Output)
}

// indexTicksFilter returns the filter that gives frames the time base of the index, if they may have another.
// The deinterlacer counts in half ticks, and versions of FFmpeg differ in those of DV.
func (a attempt) indexTicksFilter(x media.Index) string {
	if !a.plan.Video.Fields().Deinterlaces() && a.Info.Container != media.DV {
		return ""
	}
	return "settb=" + x.TimeBase.String() + ","
}

// segmentThreads returns the value of -threads for the encoder of a segment.
func (a attempt) segmentThreads() string {
	return strconv.Itoa(a.onlyVideo().encoderThreads(a.Threads))
}

// segmentDecoderThreads returns the value of -threads for the decoder of a segment.
func (a attempt) segmentDecoderThreads(x media.Index) string {
	if x.Loose || a.Findings.LongLeadIn { // threads hide damage differently in each run
		return "1"
	}
	return strconv.Itoa(min(a.Threads, 4))
}

// SegmentSeekArgs returns the input options that seek to the keyframe at or before frame decoded, and shift
// the timestamps so that frame picture is at 0.
func SegmentSeekArgs(x media.Index, picture, decoded int) []string {
	return seekArgsFrom(x, x.Micros(picture), decoded)
}

// seekArgsFrom is like [SegmentSeekArgs], but shifts the time first to 0. It is in microseconds.
func seekArgsFrom(x media.Index, first int64, decoded int) []string {
	args := []string{"-noaccurate_seek", "-seek_timestamp", "1"}
	key, ok := x.KeyAt(decoded)
	if !ok || key.Picture == 0 {
		return append(args, "-itsoffset", ffmpeg.TimeText(-first))
	}
	at := x.Micros(key.Picture) + x.SeekMargin(key)
	return append(args, "-ss", ffmpeg.TimeText(at), "-itsoffset", ffmpeg.TimeText(at-first))
}

// SegmentTrimFilter returns the filter that drops frames outside the segment.
func SegmentTrimFilter(x media.Index, s media.Segment) string {
	return uniqueTimesFilter(x, s) + segmentCut{end: endOf(x, s)}.trim()
}

// endOf returns the ticks from the start of a segment to the next frame, or 0 if there is none.
func endOf(x media.Index, s media.Segment) int64 {
	if s.To < len(x.Pictures) {
		return x.Pictures[s.To] - x.Pictures[s.From]
	}
	return 0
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
