package ingest

import (
	"context"
	"errors"
	"sort"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// resolveOptions makes the choices that the user left to malla. They are stored with the job, so
// that all its tasks agree.
func (l *Importer) resolveOptions(ctx context.Context, item *state.Media, c *conversion) error {
	if field := c.to.Level9Field(); field != "" && l.cfg.State.View().Level() < state.DurableLevel {
		return state.InvalidField(field, "this choice needs format level %d: finish the upgrade of all nodes first", state.DurableLevel)
	}
	if err := checkFilmLevel(l.cfg.State.View(), c.to); err != nil {
		return err
	}
	asked := c.to.Options()
	if err := l.findBars(ctx, item, c); err != nil {
		return userError(err)
	}
	var nodes []uint64
	if l.cfg.Encoders != nil {
		nodes = l.cfg.Encoders()
	}
	if c.to = c.to.ForEncoders(c.info, nodes); c.to.Options() == asked {
		return nil
	}
	return userError(c.describe(*item))
}

// checkFilmLevel refuses options that some nodes of the mesh may not know.
func checkFilmLevel(v *state.View, to ffmpeg.Conversion) error {
	if field := to.Level10Field(); field != "" && v.Level() < state.FilmLevel {
		return state.InvalidField(field, "this choice needs format level %d: finish the upgrade of all nodes first", state.FilmLevel)
	}
	return nil
}

// keepAudio makes the job of a rule copy the audio if its result may replace a film.
func (l *Importer) keepAudio(item state.Media, rule state.RuleID, c *conversion) (err error) {
	v := l.cfg.State.View()
	if r, _ := v.Rule(rule); !r.Replace || !c.to.MayEncodeSoundtrack(c.info) {
		return nil
	}
	if v.Level() < state.FilmLevel {
		return state.Errorf(state.Busy, "films are replaced once all nodes are upgraded")
	}
	if c.to, err = c.to.WithCopiedAudio(); err == nil {
		err = c.describe(item)
	}
	if refusal, ok := errors.AsType[*ffmpeg.OptionError](err); ok {
		return state.Errorf(state.Invalid, "The original was kept: %s.", refusal.Reason)
	}
	return userError(err)
}

// findBars replaces an automatic crop with numbers.
func (l *Importer) findBars(ctx context.Context, item *state.Media, c *conversion) error {
	times := c.to.BarSamples(c.info)
	if times == nil {
		return nil
	}
	if l.cfg.FFmpeg == nil {
		return errNoFFmpeg
	}
	spans := []media.Span{{To: item.Content.Blob.Size}}
	if x, err := l.indexOf(ctx, item); err == nil && x.Unfit == "" && len(x.Pictures) > 0 {
		spans = nil
		for _, at := range times {
			const early = 250_000 // microseconds; FFmpeg seeks a little before the time
			frame := func(us int64) int {
				return sort.Search(len(x.Pictures)-1, func(i int) bool { return x.Micros(i+1)-x.FileStart > us })
			}
			spans = append(spans, x.Needs(media.Segment{From: frame(int64(at*1e6) - early), To: frame(int64(at*1e6)) + 1})...)
		}
	}
	in, err := l.open(ctx, item.Content.Blob)
	if err != nil {
		return err
	}
	defer in.drop()
	for _, span := range spans { // they may overlap
		if err := in.fill(span); err != nil {
			return err
		}
	}
	leave, err := l.acquire(ctx, l.indexing)
	if err != nil {
		return err
	}
	defer leave()
	c.to, err = l.cfg.FFmpeg.FindBars(ctx, ffmpeg.Params{Input: in.Name(), Info: c.info, To: c.to, Urgency: ffmpeg.Watched})
	return err
}
