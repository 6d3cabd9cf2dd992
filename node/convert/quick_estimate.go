package convert

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strconv"
	"sync"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Limits of the samples that one request encodes at once.
const (
	maxQuickSamples = 4
	maxQuickMemory  = 2 << 30 // bytes
)

// A sampleTally is what a quick estimate has measured so far. The client keeps it, so any node can continue.
type sampleTally struct {
	Rounds []plan.Measurement `json:"r"` // that are complete
	Sum    plan.Measurement   `json:"s"` // of the current round
	Taken  int                `json:"n"` // samples in Sum
}

func parseTally(cursor string, samples int) (t sampleTally, err error) {
	if cursor == "" {
		return t, nil
	}
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	absurd := func(m plan.Measurement) bool {
		return min(m.CRF, m.SSIM, m.Score, m.Seconds, float64(m.Bytes), float64(m.Frames)) < 0 ||
			max(m.CRF, m.Score, 100*m.SSIM) > 1000 || max(m.Seconds, float64(m.Frames), float64(m.Bytes)/1e4) > 1e8
	}
	if err != nil || json.Unmarshal(text, &t) != nil || t.Taken < 0 || t.Taken >= samples || len(t.Rounds) >= plan.SearchRounds ||
		absurd(t.Sum) || slices.ContainsFunc(t.Rounds, func(m plan.Measurement) bool { return absurd(m) || m.Frames == 0 }) {
		return t, state.InvalidField("cursor", "must be the value of next from an earlier response")
	}
	return t, nil
}

func (t sampleTally) cursor() string {
	text, _ := json.Marshal(t) // cannot fail: the numbers are finite
	return base64.RawURLEncoding.EncodeToString(text)
}

// QuickEstimate encodes the next few samples after a cursor, and predicts a conversion from all samples so far.
func (p *Planner) QuickEstimate(ctx context.Context, item state.Media, ask state.Conversion, cursor string) (api.QuickEstimate, error) {
	d, leave, err := p.beginSamples(ctx, p.estimating, &item, ask)
	if err != nil {
		return api.QuickEstimate{}, err
	}
	defer leave()
	if err := d.plan.Sampler().Check(); err != nil {
		return api.QuickEstimate{}, UserError(err)
	}
	var answer api.QuickEstimate
	var rounds []plan.Measurement
	if d.plan.EncodesVideo() {
		if rounds, answer.Next, err = p.measureMore(ctx, &item, d, cursor); err != nil {
			return answer, sampleError(&item, err)
		}
	}
	slots, machines := p.usableSlots(d)
	if d.plan.Format.Kind == media.Audio {
		slots, machines = 1, 1
	}
	m := d.plan.Sampler().Estimate(rounds, d.plan.Sampler().GuessAudioSample(), slots)
	answer.Expected, answer.Machines = api.Expected{Size: m.Bytes, Seconds: api.Round2(m.Seconds), CRF: m.CRF, SSIM: m.SSIM, Score: m.Score}, max(1, machines)
	return answer, nil
}

// measureMore returns the rounds of samples, of which the last may be extrapolated, and the next cursor.
func (p *Planner) measureMore(ctx context.Context, item *state.Media, d *draft, cursor string) (rounds []plan.Measurement, next string, err error) {
	atCRF := func(rounds []plan.Measurement) plan.Plan {
		to := d.plan
		if to.FindsCRF() {
			crf, _ := to.Sampler().NextCRF(rounds)
			to = to.With(to.AtCRF(crf))
		}
		to, _ = withoutSlowSubtitles(to)
		return to
	}
	x, all := atCRF(nil).Sampler().Cuttable(func() (media.Index, error) { return p.indexAtHand(ctx, item) })
	samples := d.plan.Sampler().QuickSamples(x, all)
	t, err := parseTally(cursor, len(samples))
	if err != nil {
		return nil, "", err
	}
	to := atCRF(t.Rounds)
	batch := max(1, min(maxQuickSamples, p.cfg.Threads, int(maxQuickMemory/max(1, to.TaskMemory()))))
	for first := true; t.Taken < len(samples) && (first || t.Sum.Frames == 0); first = false { // a sample may fall into a gap of the video
		some := samples[t.Taken:min(len(samples), t.Taken+batch)]
		parts, err := p.measure(ctx, item, d, to, x, some)
		if err != nil {
			return nil, "", err
		}
		t.Sum, t.Taken = to.Video.Quality().Total(append(parts, t.Sum)), t.Taken+len(some)
	}
	if t.Sum.Frames == 0 {
		return nil, "", &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The samples have no frames. Convert the file without an estimate."}
	}
	if d.plan.SearchesCRF() && t.Sum.ScoreIn(to.Video.Metric) == 0 {
		return nil, "", encode.UnscoredError(to.Video.Metric)
	}
	rounds = append(slices.Clip(t.Rounds), d.plan.Sampler().AsRound(t.Sum, t.Taken))
	if t.Taken < len(samples) {
		return rounds, t.cursor(), nil
	}
	if d.plan.FindsCRF() && len(rounds) < plan.SearchRounds {
		if _, settled := d.plan.Sampler().NextCRF(rounds); !settled {
			next = sampleTally{Rounds: rounds}.cursor()
		}
	}
	return rounds, next, nil
}

// measure encodes samples at the same time, with only the processor time that nothing else wants.
func (p *Planner) measure(ctx context.Context, item *state.Media, d *draft, to plan.Plan, x media.Index, some []plan.Sample) ([]plan.Measurement, error) {
	parts, failed := make([]plan.Measurement, len(some)), make([]error, len(some))
	err := p.withSamples(ctx, item, d, to, x, some, func(t encode.Task) error {
		var all sync.WaitGroup
		for i, s := range some {
			one := t
			one.Output, one.Threads, one.Urgency, one.Score = t.Output+strconv.Itoa(i), 1, ffmpeg.Background, true
			all.Go(func() { parts[i], failed[i] = p.measureOne(ctx, one, x, s) })
		}
		all.Wait()
		return errors.Join(failed...)
	})
	return parts, err
}

func (p *Planner) measureOne(ctx context.Context, t encode.Task, x media.Index, s plan.Sample) (_ plan.Measurement, err error) {
	defer os.Remove(t.Output)
	var report encode.Report
	if plan.HasSegment(x, s.Segment) {
		report, err = p.cfg.Encoder.Segment(ctx, t, x, s.Segment, nil)
	} else {
		report, err = p.cfg.Encoder.Sample(ctx, t, s, nil)
	}
	// The damage in a sample need not hinder the conversion.
	if err != nil && (report.Frames == 0 || !errors.Is(err, ffmpeg.ErrStarved) && !errors.Is(err, ffmpeg.ErrMismatch)) || report.Frames == 0 {
		return plan.Measurement{}, err
	}
	if !t.Request.UsesHardware() { // the clock also counts the waiting for a processor
		report.Wall, report.Scoring = report.CPU-report.ScoringCPU, report.ScoringCPU
	}
	return report.Typical(t.Request), nil
}
