package ffmpeg

import (
	"context"
	"os"
)

// passes is one attempt of [Runner.Convert]: one or more children in sequence, with shared limits.
type passes struct {
	runner   *Runner
	p        Params
	streams  StreamMap
	progress func(Progress)

	dir    string   // the children's working directory; may be empty
	report Report   // of all children so far
	last   Progress // as last reported
	leaps  bool     // a survey saw the audio's timestamps leap ahead
}

// write writes the output, after an analysis pass if needed, and encodes again if it misses the
// requested size.
func (c *passes) write(ctx context.Context, s Conversion) error {
	defer os.Remove(c.p.tagsFile())
	if err := c.p.writeTags(); err != nil {
		return err
	}
	defer os.Remove(c.p.coverFile())
	if err := c.runner.extractCover(ctx, c.p, s, c.streams); err != nil {
		return err
	}
	if film := c.streams.Film; film != nil && !c.streams.Copied.Film && (s.toneMaps(*film) || c.p.BurnText != nil || s.twoPass(c.streams)) {
		dir, err := makeWorkDir(c.p, s)
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
		c.dir = dir
	}
	if c.p.scores() && c.p.scoring == nil {
		c.progress, c.p.scoring = whileScoring(c.progress)
	}
	begin := 0.0
	if look := analysisArgs(c.p, s, c.streams); look != nil {
		if s.twoPass(c.streams) {
			s.pass = 2
		}
		begin = s.analysisShare(c.streams)
		m := c.runner.newInvocation(c.p, look)
		m.output = ""
		res, err := c.pass(ctx, s, m, func(now Progress) Progress {
			return Progress{Fraction: begin * now.Fraction, Speed: now.Speed}
		})
		if err != nil {
			return err
		}
		s.measured, s.excess = map[int]loudness{}, map[int]float64{}
		for _, sound := range c.streams.Sounds {
			if heard, ok := parseLoudness(res.stderr, sound); ok && s.loudness != 0 { // silence stays silence
				s.measured[sound.Index] = heard
			}
			if excess, ok := parseExcess(res.stderr, sound); ok && s.measuresPeak(sound) {
				s.excess[sound.Index] = excess
				c.report.Lowered = max(c.report.Lowered, excess)
			}
		}
	}
	if err := c.encode(ctx, s, begin); err != nil {
		return err
	}
	if c.p.scores() {
		c.score(ctx, s)
	}
	if s.sizeMB == 0 {
		return nil
	}
	return c.fitSize(ctx, s, begin)
}

// fitSize encodes again until the output has the requested size.
func (c *passes) fitSize(ctx context.Context, s Conversion, begin float64) error {
	if more, ok := s.larger(c.p.Info, c.report.Bytes); ok {
		s = more
		if err := c.encode(ctx, s, begin); err != nil {
			return err
		}
	}
	for range shrinkTries {
		if c.report.Bytes <= s.limit() {
			return nil
		}
		less, ok := s.smaller(c.p.Info, c.report.Bytes)
		if !ok {
			break
		}
		s = less
		if err := c.encode(ctx, s, begin); err != nil {
			return err
		}
	}
	if c.report.Bytes > s.limit() {
		return s.tooLarge(c.report.Bytes)
	}
	return nil
}

// encode writes the output. Its progress starts at the fraction begin.
func (c *passes) encode(ctx context.Context, s Conversion, begin float64) error {
	m := c.runner.newInvocation(c.p, outputArgs(c.p, s, c.streams))
	_, err := c.pass(ctx, s, m, func(now Progress) Progress {
		now.Fraction = begin + (1-begin)*now.Fraction
		return now
	})
	if err == nil {
		c.report.Bytes, err = finish(m, c.report)
	}
	if err == nil {
		err = c.runner.fixVideoHeader(s, c.p.Output, c.streams, &c.report)
	}
	return err
}

// pass runs one child, which must succeed. place maps the child's progress to the overall progress.
func (c *passes) pass(ctx context.Context, s Conversion, m invocation, place func(Progress) Progress) (outcome, error) {
	m.dir, m.duration, m.spent = c.dir, expected(c.p.Info, s), c.report.Wall
	report, res, err := c.runner.run(ctx, c.withAudioSource(m, s), func(now Progress) {
		now = place(now)
		now.Fraction = max(now.Fraction, c.last.Fraction)
		c.last = now
		c.progress(now)
	})
	c.report.Wall += report.Wall
	c.report.CPU += report.CPU
	c.report.PeakRSS = max(c.report.PeakRSS, report.PeakRSS)
	c.report.OutTime, c.report.Frames, c.report.Log = report.OutTime, report.Frames, report.Log
	return res, err
}
