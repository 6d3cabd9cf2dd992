package ffmpeg

import (
	"context"
	"os"
	"slices"
	"strconv"

	"malla/node/media"
)

// passLog is the name of the two-pass statistics file in the child's working directory.
const passLog = "pass"

// verboseLevel is the log level at which ebur128 prints its summary. Each line is prefixed with its
// level.
const verboseLevel = "level+info"

// isVerbose reports whether a child with these arguments logs more than errors.
func isVerbose(args []string) bool { return slices.Contains(args, verboseLevel) }

// twoPass reports whether the video is encoded in two passes. Hardware encoders use one. So does
// SVT-AV1, whose passes most releases of FFmpeg do not support.
func (s Conversion) twoPass(c StreamMap) bool {
	return s.hasTargetRate() && s.encoder != hardware && s.video.Name != svtAV1.Name && c.Film != nil && !c.Copied.Film
}

// measuresLoudness reports whether the loudness or the peak is measured before encoding.
func (s Conversion) measuresLoudness(c StreamMap) bool {
	return len(c.Sounds) > 0 && s.loudness != 0 || slices.ContainsFunc(c.encodedSounds(), s.measuresPeak)
}

// analysisArgs returns the arguments for the analysis pass, which runs the video's first pass and
// measures loudness. It returns nil if neither is needed.
func analysisArgs(p Params, s Conversion, c StreamMap) []string {
	listens := s.measuresLoudness(c)
	if !s.twoPass(c) && !listens {
		return nil
	}
	level := "error"
	if listens {
		level = verboseLevel
	}
	args := inputArgs(globalArgsAt(level, p.Threads), p, s)
	threads := p.Threads
	if s.twoPass(c) {
		s.pass, threads = 1, s.encoderThreads(c, p.Threads)
		args = append(args, videoStreamArgs(p, s, c)...)
	}
	if listens {
		args = append(args, loudnessArgs(p, s, c)...)
	}
	args = append(args, "-sn", "-dn", "-threads", strconv.Itoa(threads))
	args = append(args, boundArgs(p, s)...)
	return append(args, "-f", "null", "-")
}

// loudnessArgs returns the arguments that measure the loudness of the audio tracks after trimming and
// downmixing.
func loudnessArgs(p Params, s Conversion, c StreamMap) []string {
	var args []string
	for i, sound := range c.encodedSounds() {
		filter := audioFilter(p.Info, sound, s) + s.skipFilter(p.Info)
		meter := loudnessMeter(sound)
		if s.loudness == 0 {
			meter = "aformat=sample_fmts=flt," + peakMeter(sound)
		}
		args = append(args, "-map", streamSpec(sound), "-filter:a:"+strconv.Itoa(i), filter+meter)
	}
	return append(args, "-c:a", pcm.encoder)
}

// analysisShare returns a rough estimate of the analysis pass's share of the work, to keep progress
// smooth.
func (s Conversion) analysisShare(c StreamMap) float64 {
	switch {
	case s.twoPass(c):
		return 0.4
	case s.format.Kind == media.Video:
		return 0.1
	}
	return 0.3
}

// produceSegment is like [Runner.produce] for a segment, with the passes before and after it.
func (r *Runner) produceSegment(ctx context.Context, p Params, m invocation, progress func(Progress)) (report Report, err error) {
	var first Report
	if p.To.looksAhead {
		if m.dir == "" {
			if m.dir, err = makeWorkDir(p, p.To); err != nil {
				return report, err
			}
			defer os.RemoveAll(m.dir)
		}
		look, end := m, len(m.args)-3 // before the muxer and the file
		look.args = slices.Concat(m.args[:end], []string{"-pass", "1", "-passlogfile", passLog, "-f", "null", "-"})
		m.args = slices.Concat(m.args[:end], []string{"-pass", "2", "-passlogfile", passLog}, m.args[end:])
		if first, _, err = r.run(ctx, look, func(Progress) {}); err != nil {
			return first, err
		}
	}
	if p.scores() {
		progress, p.scoring = whileScoring(progress)
	}
	report, err = r.produce(ctx, m, progress)
	report.CPU, report.Wall = report.CPU+first.CPU, report.Wall+first.Wall
	if err == nil && p.scores() {
		r.score(ctx, p, m, partOf(p).container, &report)
	}
	return report, err
}
