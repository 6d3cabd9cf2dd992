package rules

import (
	"malla/cluster/state"
	"malla/node/convert"
)

// isOutdated reports whether a rule must start again on an item, because it started below [state.FilmLevel] and
// harmed its audio, or would replace it without a verdict.
func isOutdated(v *state.View, r *state.ConversionRule, f *state.RuleFile, m *state.Media) bool {
	switch {
	case f.Level >= state.FilmLevel, f.State == state.ConversionSkipped:
		return false
	case v.Level() < state.FilmLevel && (!r.Replace || f.State != state.Converting): // a new attempt would look the same
		return false
	}
	return r.Replace || convert.OlderNodesHarmAudio(r, m)
}
