package replace

import (
	"slices"
	"strings"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/media"
)

// withNamedTracks replaces the options that choose tracks with a list of those to remove. Unlike those options, it changes no
// flags, and keeps what the user may not have meant: tracks in an unknown language, and forced subtitles for the audio that stays.
func withNamedTracks(o spec.Options, asked plan.Plan) spec.Options {
	heard := map[string]bool{} // languages
	for _, t := range asked.Tracks.Kept("audio") {
		language, _ := spec.BaseLanguage(t.Language)
		heard[language] = true
	}

	var names []string
	for _, t := range asked.Tracks {
		language, _ := spec.BaseLanguage(t.Language)
		isUnknown := slices.Contains([]string{spec.UnknownLanguage, "mul", "mis", "zxx"}, language)
		isNeeded := isForced(t.Stream) && (heard[language] || heard[spec.UnknownLanguage] || isUnknown || isListed(t.Stream, asked))
		wantsNone := t.Type == "subtitle" && asked.SubtitleLanguages == spec.NoTracks
		byLanguage := t.IsInOtherLanguage() && (!isUnknown || wantsNone)
		if name := plan.TrackName(asked.Input, t); name != "" && !isNeeded && (t.IsRemoved() || byLanguage) {
			names = append(names, name)
		}
	}
	o.AudioLanguages, o.SubtitleLanguages, o.DropTracks = "", "", strings.Join(names, ",")
	return o
}

// isListed reports whether the user has asked for the language of a track.
func isListed(s media.Stream, asked plan.Plan) bool {
	return spec.InLanguages(s, asked.SubtitleLanguages) || (asked.AudioLanguages != "" && spec.InLanguages(s, asked.AudioLanguages))
}

func isForced(s media.Stream) bool {
	return s.Type == "subtitle" && (s.Forced || s.HasTitleWord("forced", "forzado", "forzados", "forcé", "forcés", "erzwungen", "foreign", "signs"))
}
