package shrink

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"malla/httpapi/cli/exit"
	"malla/node/convert/replace"
	"malla/node/convert/survey"
	"malla/node/originals"
)

// mostMeasured is of how many films a dry run encodes samples.
const mostMeasured = 24

// DryRun prints what [Shrinker.Run] would do. It changes nothing in the folder, and needs no mesh.
func (s *Shrinker) DryRun(ctx context.Context) error {
	if err := s.prepare(); err != nil {
		return err
	}
	s.report.begin()
	s.report.dry = true
	found := s.list(ctx)
	for _, dir := range found.withKept {
		for _, k := range s.keptIn(dir) {
			s.report.keeps(k)
		}
	}
	films, err := s.choose(ctx, found)
	if err == nil && len(films) > 0 {
		err = s.predict(ctx, films)
	}
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	if len(found.films)+len(found.unread) == 0 {
		return exit.WithCode(exit.NotFound, fmt.Errorf("%s has no films", s.opts.Path))
	}
	return s.report.summary(s.opts.Keep)
}

// A forecast is what a film is expected to become.
type forecast struct {
	survey.Estimate
	measured bool // on the film itself, instead of on a similar one
}

func (s *Shrinker) predict(ctx context.Context, films []*film) error {
	if err := s.openSurveyor(ctx); err != nil {
		return err
	}
	if s.noFFmpeg {
		return exit.Usage("--dry-run needs FFmpeg on this machine: install it")
	}
	if s.recipe.allowsCard {
		fmt.Fprintln(s.opts.Output.Stderr, "The estimates are those of the processor. A graphics card is usually faster, and saves less.")
	}
	models := modelsOf(films, mostMeasured)
	estimates := s.measure(ctx, slices.DeleteFunc(slices.Clone(films), func(f *film) bool { return models[f] != f }))
	if ctx.Err() != nil {
		return ctx.Err()
	}

	for _, f := range films {
		expected := forecast{Estimate: survey.Estimate{Bytes: f.Guess}}
		if of, ok := estimates[models[f]]; ok {
			times := float64(f.size) / float64(models[f].size)
			expected = forecast{survey.Estimate{Bytes: int64(times * float64(of.Bytes)), CPU: times * of.CPU}, models[f] == f}
		}
		if most := s.recipe.maxPercent(f.Facts); f.isOpen() && most != 0 && 100*expected.Bytes > most*f.size {
			f.reason = reason{smallSaving, string(replace.TooLarge("would probably have", 100*expected.Bytes/f.size, most))}
		}
		if f.isOpen() {
			_, _ = s.try(f, func(source originals.Source) (originals.Trial, error) { return source.Foresee(), nil }) // it cannot fail
		}
		s.report.planned(f, expected)
	}
	s.report.total.Measured = len(estimates)
	s.report.total.FreeSpace, s.report.knowsSpace = originals.FreeSpace(films[0].path)
	return nil
}

// modelsOf returns for each film the one whose samples stand for it. Sorted by the share that they are guessed to keep, the films
// are cut into groups of equal bytes, and the film in the middle of each is its model. So large films count as much as they weigh.
func modelsOf(films []*film, most int) map[*film]*film {
	models := make(map[*film]*film, len(films))
	share := func(f *film) float64 { return float64(f.Guess) / float64(f.size) }
	films = slices.SortedStableFunc(slices.Values(films), func(a, b *film) int { return cmp.Compare(share(a), share(b)) })
	var total int64
	for _, f := range films {
		models[f], total = f, total+f.size
	}
	if len(films) <= most {
		return models
	}

	step := float64(total) / float64(most)
	var middles []*film
	var before float64
	for _, f := range films {
		before += float64(f.size)
		for (float64(len(middles))+0.5)*step <= before {
			middles = append(middles, f)
		}
	}
	before = 0
	for _, f := range films {
		if !slices.Contains(middles, f) {
			models[f] = middles[min(len(middles)-1, int((before+float64(f.size)/2)/step))]
		}
		before += float64(f.size)
	}
	return models
}

// measure encodes samples of films. Those that fail get their reason.
func (s *Shrinker) measure(ctx context.Context, films []*film) map[*film]survey.Estimate {
	step, done := s.report.counting("Encoding samples", len(films))
	defer done()
	results := make([]survey.Estimate, len(films))
	var all errgroup.Group
	all.SetLimit(survey.Lanes())
	for i, f := range films {
		all.Go(func() (err error) {
			defer step()
			results[i], err = s.surveyor.Measure(ctx, f.path, s.recipe.requests[f.format])
			f.settle(err)
			return nil
		})
	}
	_ = all.Wait() // each film has its own error

	estimates := map[*film]survey.Estimate{}
	for i, f := range films {
		if f.isOpen() {
			estimates[f] = results[i]
		}
	}
	return estimates
}
