package encode

import (
	"context"
	"os"
	"slices"
	"strconv"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// passLog is the name of the two-pass statistics file in the child's working directory.
const passLog = "pass"

// twoPass reports whether the video is encoded in two passes. Hardware encoders use one. So does
// SVT-AV1, whose passes most releases of FFmpeg do not support.
func (a attempt) twoPass() bool {
	return a.plan.HasTargetRate() && a.plan.Video.Encoder != spec.Hardware && a.plan.Video.Codec.Name != spec.SVTAV1.Name &&
		a.tracks.Film() != nil && !a.tracks.Copied().Film
}

// analysisArgs returns the arguments for the analysis pass, which runs the video's first pass and
// measures loudness. It returns nil if neither is needed.
func analysisArgs(a attempt) []string {
	listens := a.plan.Audio.MeasuresLoudness(a.tracks)
	if !a.twoPass() && !listens {
		return nil
	}
	level := "error"
	if listens {
		level = ffmpeg.VerboseLevel
	}
	args := inputArgs(ffmpeg.GlobalArgsAt(level, a.Threads), a)
	threads := a.Threads
	if a.twoPass() {
		a.pass, threads = 1, a.encoderThreads(a.Threads)
		args = append(args, videoStreamArgs(a)...)
	}
	if listens {
		args = append(args, loudnessArgs(a)...)
	}
	args = append(args, "-sn", "-dn", "-threads", strconv.Itoa(threads))
	args = append(args, boundArgs(a)...)
	return append(args, "-f", "null", "-")
}

// loudnessArgs returns the arguments that measure the loudness of the audio tracks after trimming and
// downmixing.
func loudnessArgs(a attempt) []string {
	var args []string
	a.joined = nil
	for i, sound := range a.tracks.EncodedSounds() {
		filter := audioFilter(a, sound) + a.skipFilter()
		meter := loudnessMeter(sound)
		if a.plan.Audio.Loudness == 0 {
			meter = "aformat=sample_fmts=flt," + peakMeter(sound)
		}
		args = append(args, "-map", a.soundSpec(sound), "-filter:a:"+strconv.Itoa(i), filter+meter)
	}
	return append(args, "-c:a", spec.PCM.Encoder)
}

// analysisShare returns a rough estimate of the analysis pass's share of the work, to keep progress
// smooth.
func (a attempt) analysisShare() float64 {
	switch {
	case a.twoPass():
		return 0.4
	case a.plan.Format.Kind == media.Video:
		return 0.1
	}
	return 0.3
}

// produceSegment is like [ffmpeg.Runner.Produce] for a segment, with the passes before and after it. plain has the arguments of m without a card.
func (e *Encoder) produceSegment(ctx context.Context, a attempt, m ffmpeg.Invocation, plain []string,
	progress func(ffmpeg.Progress)) (report Report, err error) {
	var first ffmpeg.Result
	if a.plan.Video.LooksAhead {
		if m.Dir == "" {
			if m.Dir, err = makeWorkDir(a); err != nil {
				return report, err
			}
			defer os.RemoveAll(m.Dir)
		}
		look, end := m, len(m.Args)-3 // before the muxer and the file
		look.Args = slices.Concat(m.Args[:end], []string{"-pass", "1", "-passlogfile", passLog, "-f", "null", "-"})
		m.Args = slices.Concat(m.Args[:end], []string{"-pass", "2", "-passlogfile", passLog}, m.Args[end:])
		if first, _, err = e.runner.Run(ctx, look, func(ffmpeg.Progress) {}); err != nil {
			return Report{Result: first}, err
		}
	}
	score := scoring{encoding: m, container: partOf(a).container}
	if !a.card.IsZero() {
		score.encoding.Args = plain
	}
	if a.scores() {
		progress, score.progress = whileScoring(progress)
	}
	report.Result, err = e.runner.Produce(ctx, m, progress)
	report.CPU, report.Wall = report.CPU+first.CPU, report.Wall+first.Wall
	if err == nil {
		err = e.normalizeSegment(a, &report.Result)
	}
	if err == nil {
		err = e.edit(a, &report).addLight(partOf(a).container)
	}
	if err == nil && a.scores() {
		err = e.score(ctx, a, score, &report)
	}
	return report, err
}
