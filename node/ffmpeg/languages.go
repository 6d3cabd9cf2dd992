package ffmpeg

import (
	"slices"
	"strings"

	"golang.org/x/text/language"

	"malla/node/media"
)

// Special values in a list of languages.
const (
	noTracks        = "none"
	unknownLanguage = "und"
)

// baseLanguage returns the shortest code of a language: "de" for de, ger, deu and de-AT.
func baseLanguage(code string) (base string, ok bool) {
	tag, err := language.All.Parse(strings.TrimSpace(code))
	if err != nil {
		return unknownLanguage, false
	}
	raw, _, _ := tag.Raw()
	if raw.String() == "nb" { // files use both codes for Norwegian
		return "no", true
	}
	return raw.String(), true
}

// parseLanguages returns the canonical form of a list such as "eng, ger".
func parseLanguages(list string) (string, bool) {
	if list == noTracks {
		return list, true
	}
	var all []string
	for code := range strings.SplitSeq(list, ",") {
		base, ok := baseLanguage(code)
		if !ok {
			return "", false
		}
		if !slices.Contains(all, base) {
			all = append(all, base)
		}
	}
	return strings.Join(all, ","), true
}

// inLanguages reports whether a canonical list selects a track. The empty list selects all.
func inLanguages(track media.Stream, list string) bool {
	if list == "" {
		return true
	}
	base, _ := baseLanguage(track.Language)
	return slices.Contains(strings.Split(list, ","), base)
}

// withAudioIn returns info without the audio tracks in other languages.
func withAudioIn(info media.Info, list string) media.Info {
	info.Streams = slices.DeleteFunc(slices.Clone(info.Streams), func(st media.Stream) bool { return st.Type == "audio" && !inLanguages(st, list) })
	return info
}

// preferredAudio returns the main track in the first requested language that the file has. A
// commentary does not count.
func (s Conversion) preferredAudio(info media.Info) (media.Stream, bool) {
	for code := range strings.FieldsFuncSeq(s.audioLanguages, func(r rune) bool { return r == ',' }) {
		if sound, ok := withAudioIn(info, code).Audio(); ok && !sound.IsExtra() {
			return sound, true
		}
	}
	return media.Stream{}, false
}

// withChosenAudio returns info without the audio tracks that the user does not want. A file that has
// none of the languages keeps all tracks, or it would become silent.
func (s Conversion) withChosenAudio(info media.Info) media.Info {
	if _, ok := s.preferredAudio(info); ok || s.audioLanguages == noTracks {
		return withAudioIn(info, s.audioLanguages)
	}
	return info
}

// mainAudio returns the track that becomes the output's default or only one.
func (s Conversion) mainAudio(info media.Info) (media.Stream, bool) {
	if sound, ok := s.preferredAudio(info); ok || s.audioLanguages == noTracks {
		return sound, ok
	}
	return info.Audio()
}

// withChosenTracks is like [Conversion.withChosenAudio] for subtitles too. If a track is burned in, it is
// removed, and the others are off so that players do not draw them over it.
func (s Conversion) withChosenTracks(info media.Info) media.Info {
	burned, burns := s.burnedTrack(info)
	info.Streams = slices.DeleteFunc(slices.Clone(s.withChosenAudio(info).Streams), func(st media.Stream) bool {
		return st.Type == "subtitle" && (st == burned || !inLanguages(st, s.subtitleLanguages))
	})
	for i, st := range info.Streams {
		if burns && st.Type == "subtitle" {
			info.Streams[i].Default = false
		}
	}
	return info
}

// languageNotes says if a list of languages matches none of the file's tracks.
func (s Conversion) languageNotes(info media.Info) (notes []string) {
	named := func(list string) bool { return list != "" && list != noTracks }
	if _, ok := s.preferredAudio(info); !ok && named(s.audioLanguages) && countAudioTracks(info) > 0 {
		notes = append(notes, "No main audio track is in the chosen languages ("+s.audioLanguages+"), so the choice was ignored.")
	}
	if _, ok := s.burnedTrack(info); !ok && s.burnSubtitles != "" {
		notes = append(notes, "The file has no matching subtitles to burn in.")
	}
	texts := subtitleTracks(info)
	if named(s.subtitleLanguages) && len(texts) > 0 && !slices.ContainsFunc(texts, func(st media.Stream) bool { return inLanguages(st, s.subtitleLanguages) }) {
		notes = append(notes, "No subtitle track is in the chosen languages ("+s.subtitleLanguages+"), so none was kept.")
	}
	return notes
}

// subtitleTracks returns the subtitle tracks that malla can read.
func subtitleTracks(info media.Info) []media.Stream {
	return slices.DeleteFunc(slices.Clone(info.Streams), func(st media.Stream) bool { return !st.IsText() && !st.IsBitmap() })
}
