package ffmpeg

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"

	"malla/node/media"
)

const noteUnscored = "The SSIM of the result could not be measured."

// TargetNotes returns a note if the SSIM of the whole result is clearly below the target.
func (s Conversion) TargetNotes(result Measurement) []string {
	const tolerated = 1.15 // times the distortion that was asked for
	if !s.SearchesCRF() || result.SSIM == 0 || 1-result.SSIM <= tolerated*(1-s.targetSSIM) {
		return nil
	}
	return []string{fmt.Sprintf("The SSIM is %.4f, below the target of %s. For more, choose a CRF below %s.",
		result.SSIM, number(s.targetSSIM), number(result.CRF))}
}

// score compares the video in p.Output with the frames that its encoder got, and adds the result to
// report. encoding is the run that wrote it, with the arguments for the video only. A failure only
// adds a note, because the video is still good.
func (r *Runner) score(ctx context.Context, p Params, encoding invocation, c media.Container, report *Report) {
	key := p.Output + ".key"
	defer os.Remove(key)
	m := r.newInvocation(p.orDefaults(), nil)
	m.dir, m.duration, m.inputs = encoding.dir, encoding.duration, encoding.inputs
	m.feeder, m.args = r.tools.dialect.translate(referenceArgs(encoding.args)), scoreArgs(p, c, key)
	scored, res, err := r.run(ctx, m, p.scoring)
	report.Scoring += scored.Wall
	report.CPU += scored.CPU
	if report.SSIM = parseSSIM(res.stderr); err != nil || report.SSIM == 0 {
		r.log.InfoContext(ctx, "cannot measure the SSIM", "err", err, "log", scored.Log)
		report.SSIM, report.Notes = 0, append(report.Notes, noteUnscored)
	}
	if st, err := os.Stat(key); err == nil {
		report.keyBytes = st.Size()
	}
}

// encoderOnlyFlags lists the options that do not suit raw video in a pipe. FFmpeg ignores the private
// options of other encoders.
var encoderOnlyFlags = []string{"-progress", "-fs", "-tag:v:0", "-profile:v", "-pass", "-passlogfile", "-video_track_timescale", movieScaleFlag,
	"-flags:v:0", "-c:v:0"}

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
	return append(args, "-c:v:0", "rawvideo", "-f", string(nut), "pipe:1")
}

// scoreArgs returns the arguments that compare p.Output with raw frames from stdin, and copy its first
// frame to key. Frames are paired by number, because containers round their times.
func scoreArgs(p Params, c media.Container, key string) []string {
	const plain = "settb=1/25,setpts=N,setparams=range=tv:colorspace=unknown" // the pipe has no colour tags
	return slices.Concat(globalArgsAt(verboseLevel, p.Threads), []string{
		"-filter_complex_threads", strconv.Itoa(p.Threads), "-threads", strconv.Itoa(p.Threads),
	},
		ownGuardArgs(c, demuxerList, string(nut)), []string{"-codec_whitelist", subtitledList, "-i", "file:" + p.Output,
			"-protocol_whitelist", "pipe", "-format_whitelist", string(nut), "-codec_whitelist", "rawvideo", "-f", string(nut), "-i", "pipe:0",
			"-filter_complex", "[0:V:0]" + plain + "[made];[1:v:0]" + plain + "[source];[made][source]ssim=shortest=1[scored]",
			"-map", "[scored]", fpsModeFlag, "passthrough", timeBaseFlag, "1/25", "-f", "null", "-",
			"-map", "0:V:0", "-c", "copy", "-frames:v", "1", "-f", "data", "file:" + key})
}

var ssimLine = regexp.MustCompile(`(?m)^\[Parsed_ssim_\d+ @ \w+\] \[info\] SSIM .* All:(0\.\d+|1\.0+) `)

// parseSSIM returns the mean over all planes and frames from FFmpeg's log, or 0.
func parseSSIM(stderr string) (ssim float64) {
	for _, m := range ssimLine.FindAllStringSubmatch(stderr, -1) {
		ssim, _ = strconv.ParseFloat(m[1], 64)
	}
	return ssim
}

// whileScoring returns the progress functions of an encode and of its scoring, which must show progress
// too or would count as stalled.
func whileScoring(progress func(Progress)) (encoding, scoring func(Progress)) {
	const share = 0.9
	rising := &risingProgress{to: progress}
	var encoded Progress
	return func(now Progress) {
			now.Fraction *= share
			encoded = now
			rising.report(now)
		}, func(now Progress) {
			sum := encoded
			sum.Frame += now.Frame
			sum.OutTime += now.OutTime
			sum.Fraction = share + (1-share)*now.Fraction
			rising.report(sum)
		}
}

// score measures the video of a conversion in one piece.
func (c *passes) score(ctx context.Context, s Conversion) {
	args := outputArgs(c.p, s, StreamMap{Film: c.streams.Film})
	args = args[:slices.Index(args, "-fs")] // the rest is for the muxer
	if s.format.container == media.MOV && !slices.Contains(args, fpsModeFlag) {
		args = append(args, fpsModeFlag, "cfr") // the default of MP4
	}
	m := c.runner.newInvocation(c.p, append(args, "-f", "null", "-"))
	m.dir, m.duration = c.dir, expected(c.p.Info, s)
	c.runner.score(ctx, c.p, m, s.format.container, &c.report)
}

// scores reports whether the SSIM of the video is measured.
func (p Params) scores() bool {
	return (p.Score || p.To.SearchesCRF()) && !p.skipVideo && p.To.EncodesVideo(p.Info) && !p.To.UsesHardware()
}
