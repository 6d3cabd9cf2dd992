package rules

import (
	"malla/cluster/state"
	"malla/node/convert"
)

// isOutdated reports whether a rule must start again on an item, because it started at an earlier format level. The new attempt
// records the current level, so that happens only once.
func isOutdated(v *state.View, r *state.ConversionRule, f *state.RuleFile, m *state.Media) bool {
	return predatesFilmLevel(v, r, f, m) || hasLossyVersion(v, r, f, m)
}

// predatesFilmLevel reports whether a rule started on an item below [state.FilmLevel], and harmed its audio or would replace it
// without a verdict.
func predatesFilmLevel(v *state.View, r *state.ConversionRule, f *state.RuleFile, m *state.Media) bool {
	switch {
	case f.Level >= state.FilmLevel, f.State == state.ConversionSkipped:
		return false
	case v.Level() < state.FilmLevel && (!r.Replace || f.State != state.Converting): // a new attempt would look the same
		return false
	}
	return r.Replace || convert.OlderNodesHarmAudio(r, m)
}

// hasLossyVersion reports whether a version from below [state.PreserveLevel] lacks something that its rule keeps now.
func hasLossyVersion(v *state.View, r *state.ConversionRule, f *state.RuleFile, m *state.Media) bool {
	if !f.PredatesPreset(r) {
		return false
	}
	version := v.VersionOf(f)
	return version != nil && convert.LacksPreserved(r.Preset, m, version)
}
