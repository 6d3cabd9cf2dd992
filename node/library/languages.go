package library

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"malla/cluster/state"
)

// Values of [Languages.Mode], which says when a video starts with subtitles.
const (
	ForcedSubtitles  = "forced"  // only those that translate foreign lines; the default
	ForeignSubtitles = "foreign" // also if the audio is not in the language of the subtitles
	AlwaysSubtitles  = "always"
	NoSubtitles      = "never"
)

// SubtitleModes lists the values of [Languages.Mode].
var SubtitleModes = []string{ForcedSubtitles, ForeignSubtitles, AlwaysSubtitles, NoSubtitles}

// Languages are the tracks with which a user wants videos to start, in every player.
type Languages struct {
	Audio, Subtitles string // BCP 47; empty for no preference
	Mode             string // empty until the user has saved anything
}

// Names of the preferences.
const (
	audioLanguage    = "audio_language"
	subtitleLanguage = "subtitle_language"
	subtitleMode     = "subtitle_mode"
)

// Languages returns the user's preferred languages.
func (u User) Languages() Languages {
	v := u.View()
	return Languages{v.Preference(u.ID, audioLanguage), v.Preference(u.ID, subtitleLanguage), v.Preference(u.ID, subtitleMode)}
}

// SetLanguages changes the user's preferred languages. Nil leaves a field unchanged.
func (u User) SetLanguages(audio, subtitles, mode *string) error {
	values := map[string]string{subtitleMode: cmp.Or(u.Languages().Mode, ForcedSubtitles)}
	for _, field := range []struct {
		name  string
		value *string
	}{{audioLanguage, audio}, {subtitleLanguage, subtitles}} {
		if field.value == nil {
			continue
		}
		if values[field.name] = LanguageTag(*field.value); values[field.name] == "" && *field.value != "" {
			return state.InvalidField(field.name, `is no language: send a code such as es or pt-BR, or "" for no preference`)
		}
	}
	if mode != nil {
		if values[subtitleMode] = *mode; !slices.Contains(SubtitleModes, *mode) {
			return state.InvalidField(subtitleMode, "must be one of %s", strings.Join(SubtitleModes, ", "))
		}
	}
	_, err := u.Propose(state.SetPreferences{User: u.ID, Values: values})
	return err
}

// LanguageTag returns the BCP 47 form of a language code, such as de for ger, or "" if it names no language.
func LanguageTag(code string) string {
	const longest = 35 // RFC 5646, section 4.4.1
	tag, err := language.Parse(strings.TrimSpace(code))
	if base, _, _ := tag.Raw(); err != nil || len(code) > longest || base.String() == "und" {
		return ""
	}
	if base, script, region := tag.Raw(); len(base.String()) == 3 { // perhaps a bibliographic code
		if canonical, err := language.All.Compose(base, script, region); err == nil {
			tag = canonical
		}
	}
	return tag.String()
}

// A TrackChoice is what decides whether a video starts with a track.
type TrackChoice struct {
	Language        string // any code
	Default, Forced bool
	Secondary       bool // a commentary, or for people who cannot see or hear
}

// LanguageFit returns 2 if two codes name the same language and region, 1 if only the same language, and else 0.
func LanguageFit(a, b string) int {
	a, b = LanguageTag(a), LanguageTag(b)
	baseA, _, _ := strings.Cut(a, "-")
	baseB, _, _ := strings.Cut(b, "-")
	switch {
	case a == "" || baseA != baseB:
		return 0
	case a != b:
		return 1
	}
	return 2
}

// best returns the position of the track with the highest score above 0, or -1. Among equals, it prefers main and then default tracks.
func best(tracks []TrackChoice, score func(TrackChoice) int) int {
	found, highest := -1, 0
	for i, t := range tracks {
		n := 4 * score(t)
		if n > 0 && !t.Secondary {
			n += 2
		}
		if n > 0 && t.Default {
			n++
		}
		if n > highest {
			found, highest = i, n
		}
	}
	return found
}

// AudioTrack returns the position of the audio track to start with, or -1 if there is none.
func (l Languages) AudioTrack(tracks []TrackChoice) int {
	return best(tracks, func(t TrackChoice) int {
		switch fit := LanguageFit(t.Language, l.Audio); {
		case fit > 0 && !t.Secondary:
			return 2 + fit
		case t.Default:
			return 2
		}
		return 1
	})
}

// SubtitleTrack returns the position of the subtitles to start with, or -1 for none. heard is the language of the audio.
func (l Languages) SubtitleTrack(tracks []TrackChoice, heard string) int {
	wanted := cmp.Or(l.Subtitles, l.Audio)
	foreign := LanguageTag(heard) != "" && wanted != "" && LanguageFit(heard, wanted) == 0
	full := l.Mode == AlwaysSubtitles || l.Mode == ForeignSubtitles && foreign
	return best(tracks, func(t TrackChoice) int {
		unknown := LanguageTag(t.Language) == ""
		switch fit := LanguageFit(t.Language, wanted); {
		case l.Mode == NoSubtitles, !t.Forced && !full:
			return 0
		case !t.Forced && fit > 0:
			return 5 + fit
		case !t.Forced && wanted == "":
			return 5
		case !t.Forced:
			return 0
		case LanguageFit(t.Language, heard) > 0:
			return 2 + LanguageFit(t.Language, heard)
		case fit > 0:
			return 2
		case unknown || LanguageTag(heard) == "":
			return 1
		}
		return 0
	})
}
