package encode

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A scoring says what to measure.
type scoring struct {
	encoding  ffmpeg.Invocation // the run that wrote the output, with the arguments for the video only, and for no card
	container media.Container   // of the output
	progress  func(ffmpeg.Progress)
}

// score compares the video in the output with the frames that its encoder got, and adds the result to
// report. A failure only adds a note, unless it shows that the video cannot be decoded.
func (e *Encoder) score(ctx context.Context, a attempt, s scoring, report *Report) error {
	key := a.Output + ".key"
	defer os.Remove(key)
	m := e.invocation(a, nil)
	m.Dir, m.Duration, m.Inputs = s.encoding.Dir, s.encoding.Duration, s.encoding.Inputs
	meter := meterFor(a.plan.Video)
	m.Feeder, m.Args = referenceArgs(s.encoding.Args), scoreArgs(a, s.container, key, meter)
	if meter != nil {
		m.Frames = ffmpeg.RawFrames{Bytes: meter.FrameBytes(), Rate: meter.FPS, Take: meter.Add}
	}
	scored, stderr, err := e.runner.Run(ctx, m, s.progress)
	report.Scoring += scored.Wall
	report.CPU, report.ScoringCPU = report.CPU+scored.CPU, report.ScoringCPU+scored.CPU
	if err == nil && strings.Contains(stderr, "[error]") && scored.Frames < report.Frames*9/10 {
		return &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "The encoder wrote a video that cannot be decoded. Choose other settings.", Log: scored.Log}
	}
	metric := a.plan.Video.Metric
	score, unknown := &report.Score, note.ScoreUnknown.With(metric.Label())
	if metric == ffmpeg.SSIM {
		score, unknown = &report.SSIM, note.SSIMUnknown.With()
	}
	if meter != nil {
		*score, _ = meter.Worst(a.shown)
	} else {
		*score = metric.Score(stderr)
	}
	if err != nil || *score == 0 {
		e.runner.Logger().InfoContext(ctx, "cannot measure the quality", "metric", metric, "err", err, "log", scored.Log)
		*score, report.Notes = 0, append(report.Notes, unknown)
	}
	if st, err := os.Stat(key); err == nil {
		report.KeyBytes = st.Size()
	}
	return nil
}

// meterFor returns the meter for the target of a video, or nil if FFmpeg measures that.
func meterFor(v plan.Video) *visual.Meter {
	if v.Metric != ffmpeg.Visual {
		return nil
	}
	shown := visual.Video{FPS: v.Out.FPS}
	shown.Width, shown.Height = v.Size()
	if !v.ToneMaps() {
		shown.Transfer = v.Source.Color.Transfer
	}
	return visual.NewMeter(shown)
}

// UnscoredError returns the error for a search that cannot go on without a score.
func UnscoredError(m ffmpeg.Metric) error {
	return &ffmpeg.Error{Kind: ffmpeg.Unexpected, Msg: "The " + m.Label() + " of a sample cannot be measured. Use crf instead of a target quality."}
}

// encoderOnlyFlags lists the options that do not suit raw video in a pipe. FFmpeg ignores the private
// options of other encoders.
var encoderOnlyFlags = []string{"-progress", "-fs", "-tag:v:0", "-profile:v", "-pass", "-passlogfile", "-video_track_timescale", ffmpeg.MovieScaleFlag,
	"-flags:v:0", "-c:v:0", levelFlag}

// referenceArgs turns the arguments of an encode, which end with its muxer and file, into those that
// write the same frames unencoded to stdout.
func referenceArgs(encode []string) (args []string) {
	input := slices.Index(encode, "-i")
	for i := 0; i < len(encode)-3; i++ {
		if slices.Contains(encoderOnlyFlags, encode[i]) && (i > input || encode[i] == "-progress") {
			i++
			continue
		}
		args = append(args, encode[i])
	}
	return append(args, "-c:v:0", "rawvideo", "-f", string(ffmpeg.NUT), "pipe:1")
}

// scoreArgs returns the arguments that compare the output with raw frames from stdin, and copy its first
// frame to key. Frames are paired by number, because containers round their times. meter is from [meterFor].
func scoreArgs(a attempt, c media.Container, key string, meter *visual.Meter) []string {
	v, rate, times := a.plan.Video, "25", ""
	if v.Metric == ffmpeg.XPSNR { // it judges motion by the frame rate, which setpts may hide
		rate = strconv.Itoa(max(1, int(cmp.Or(v.Out.FPS, 25)+0.5)))
		times = ",fps=" + rate
		if v.Depth() > 8 { // with more than 8 bits, it misreads frames whose rows have padding
			times += ",scale=ceil(iw/64)*64:ih:flags=neighbor,setsar=1,copy"
		}
	}
	const untagged = ",setparams=range=tv:colorspace=unknown" // as in the pipe
	plain := ffmpeg.PlainColorFilter(v.Source) + "settb=1/" + rate + ",setpts=N" + times + untagged
	global, compare := ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, a.Threads), v.Metric.Filter("[made]", "[source]", a.Threads)
	output := []string{"-map", "[scored]", ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/" + rate, "-f", "null", "-"}
	if meter != nil {
		global, compare = ffmpeg.QuietArgs(ffmpeg.VerboseLevel, a.Threads), meter.Filter("[made]", "[source]", visual.Shortest)
		output = ffmpeg.RawFramesArgs("[scored]")
	}
	return slices.Concat(global, []string{
		"-filter_complex_threads", strconv.Itoa(a.Threads), "-threads", strconv.Itoa(a.Threads),
	},
		withoutGrainArgs(v), ffmpeg.OwnGuardArgs(c, ffmpeg.DemuxerList, string(ffmpeg.NUT)),
		[]string{"-codec_whitelist", ffmpeg.MediaAndTextDecoders, "-i", "file:" + a.Output,
			"-protocol_whitelist", "pipe", "-format_whitelist", string(ffmpeg.NUT), "-codec_whitelist", "rawvideo", "-f", string(ffmpeg.NUT), "-i", "pipe:0",
			"-filter_complex", "[0:V:0]" + plain + "[made];[1:v:0]" + plain + "[source];" + compare + "[scored]"},
		output, []string{"-map", "0:V:0", "-c", "copy", "-frames:v", "1", "-f", "data", "file:" + key})
}

// withoutGrainArgs returns the input options that decode a result without its synthetic grain, which no metric can match.
func withoutGrainArgs(v plan.Video) []string {
	if v.FilmGrain == 0 {
		return nil
	}
	return []string{"-export_side_data", "film_grain"}
}

// whileScoring returns the progress functions of an encode and of its scoring, which must show progress
// too or would count as stalled.
func whileScoring(progress func(ffmpeg.Progress)) (encoding, scoring func(ffmpeg.Progress)) {
	const share = 0.9
	rising := &risingProgress{to: progress}
	var encoded ffmpeg.Progress
	return func(now ffmpeg.Progress) {
			now.Fraction *= share
			encoded = now
			rising.report(now)
		}, func(now ffmpeg.Progress) {
			sum := encoded
			sum.Frame += now.Frame
			sum.OutTime += now.OutTime
			sum.Fraction = share + (1-share)*now.Fraction
			rising.report(sum)
		}
}

// score measures the video of a conversion in one piece.
func (p *passes) score(ctx context.Context, a attempt) error {
	args := outputArgs(a.onlyVideo())
	args = args[:slices.Index(args, "-fs")] // the rest is for the muxer
	if a.plan.Format.Container == media.MOV && !slices.Contains(args, ffmpeg.FPSModeFlag) {
		args = append(args, ffmpeg.FPSModeFlag, "cfr") // the default of MP4
	}
	m := p.encoder.invocation(a, append(args, "-f", "null", "-"))
	m.Dir, m.Duration = p.dir, a.plan.Duration()
	return p.encoder.score(ctx, a, scoring{m, a.plan.Format.Container, p.scoring}, &p.report)
}

// scores reports whether the quality of the video is measured.
func (a attempt) scores() bool {
	isProved := a.plan.UsesHardware() && !a.Trial && !a.sample // a card has a target only if the proof follows
	isWanted := a.Score || (a.plan.SearchesCRF() && !isProved)
	return isWanted && !a.skipVideo && a.plan.EncodesVideo()
}
