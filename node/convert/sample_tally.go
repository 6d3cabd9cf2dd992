package convert

import (
	"encoding/base64"
	"encoding/json"
	"slices"

	"malla/cluster/state"
	"malla/node/convert/plan"
)

// A sampleTally is what a quick estimate has measured so far. The client keeps it, so any node can continue.
type sampleTally struct {
	Rounds []plan.Measurement `json:"r"` // that are complete
	Sum    plan.Measurement   `json:"s"` // of the current round
	Taken  int                `json:"n"` // samples in Sum

	Bytes   plan.Spread       `json:"b"`           // for each frame of those samples
	Seconds plan.Spread       `json:"t"`           // likewise
	Sizing  bool              `json:"z,omitempty"` // the search for a score has ended, and the current round only measures the size
	Audio   *plan.Measurement `json:"a,omitempty"` // of the audio sample; nil if there is none
}

var errBadCursor = state.InvalidField("cursor", "must be the value of next from an earlier response")

func parseTally(cursor string) (t sampleTally, err error) {
	if cursor == "" {
		return t, nil
	}
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || json.Unmarshal(text, &t) != nil || !t.isPlausible() {
		return t, errBadCursor
	}
	return t, nil
}

func (t sampleTally) isPlausible() bool {
	absurd := func(m plan.Measurement) bool {
		return min(m.CRF, m.SSIM, m.Score, m.Seconds, float64(m.Bytes), float64(m.Frames)) < 0 ||
			max(m.CRF, m.Score, 100*m.SSIM) > 1000 || max(m.Seconds, float64(m.Frames), float64(m.Bytes)/1e4) > 1e8
	}
	absurdSpread := func(s plan.Spread) bool {
		isTiny := s.Sum > 0 && s.Sum < 1e-12
		return isTiny || min(s.Count, s.Sum, s.Squares) < 0 || max(s.Count, s.Sum, s.Squares) > 1e24
	}
	switch {
	case t.Taken < 0, absurd(t.Sum), absurdSpread(t.Bytes), absurdSpread(t.Seconds):
		return false
	case t.Audio != nil && absurd(*t.Audio):
		return false
	case slices.ContainsFunc(t.Rounds, func(m plan.Measurement) bool { return absurd(m) || m.Frames == 0 }):
		return false
	case t.Sizing:
		return len(t.Rounds) > 0 && len(t.Rounds) <= plan.SearchRounds
	}
	return len(t.Rounds) < plan.SearchRounds
}

func (t sampleTally) cursor() string {
	text, _ := json.Marshal(t) // cannot fail: the numbers are finite
	return base64.RawURLEncoding.EncodeToString(text)
}

// add counts the results of further samples.
func (t *sampleTally) add(q plan.Quality, parts []plan.Measurement) {
	for _, m := range parts {
		if frames := float64(m.Frames); frames > 0 {
			t.Bytes, t.Seconds = t.Bytes.With(float64(m.Bytes)/frames), t.Seconds.With(m.Seconds/frames)
		}
	}
	t.Sum, t.Taken = q.Total(append(parts, t.Sum)), t.Taken+len(parts)
}

// sampler returns that of the current round. A search for a score uses about the samples of the real job, to find the same CRF.
func (t sampleTally) sampler(asked plan.Plan) plan.Sampler {
	if asked.SearchesCRF() && !t.Sizing {
		return asked.Sampler().Quick()
	}
	return asked.Sampler().Thorough()
}

// covered returns the share of the video in the samples of the current round.
func (t sampleTally) covered(asked plan.Plan) float64 {
	return t.sampler(asked).Covered() * float64(t.Taken) / float64(t.sampler(asked).Count())
}

// round returns the current round, extrapolated.
func (t sampleTally) round(asked plan.Plan) plan.Measurement {
	return asked.Sampler().Scaled(t.Sum, t.covered(asked))
}

// next returns the cursor for the samples that follow, or "".
func (t sampleTally) next(asked plan.Plan) string {
	switch {
	case !asked.EncodesVideo():
		return ""
	case t.Taken < t.sampler(asked).Count():
		return t.cursor()
	case !asked.FindsCRF() || t.Sizing:
		return ""
	}
	following := sampleTally{Rounds: append(slices.Clip(t.Rounds), t.round(asked)), Audio: t.Audio}
	if _, settled := asked.Sampler().NextCRF(following.Rounds); !settled && len(following.Rounds) < plan.SearchRounds {
		return following.cursor()
	}
	following.Sizing = true
	seesMore := following.sampler(asked).Covered() > 1.5*t.covered(asked)
	if asked.SearchesCRF() && (seesMore || asked.Video.PerScene) {
		return following.cursor()
	}
	return ""
}
