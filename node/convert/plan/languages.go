package plan

import (
	"slices"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/media"
)

// withAudioIn returns info without the audio tracks in other languages.
func withAudioIn(info media.Info, list string) media.Info {
	info.Streams = slices.DeleteFunc(slices.Clone(info.Streams), func(st media.Stream) bool { return st.Type == "audio" && !spec.InLanguages(st, list) })
	return info
}

// preferredAudio returns the main track in the first requested language that the file has. A
// commentary does not count.
func preferredAudio(p Plan) (media.Stream, bool) {
	for code := range strings.FieldsFuncSeq(p.AudioLanguages, func(r rune) bool { return r == ',' }) {
		if sound, ok := withAudioIn(withoutDropped(p), code).Audio(); ok && !sound.IsExtra() {
			return sound, true
		}
	}
	return media.Stream{}, false
}

// withChosenAudio returns info without the audio tracks that the user does not want. A file that has
// none of the languages keeps all tracks, or it would become silent.
func withChosenAudio(p Plan) media.Info {
	if _, ok := preferredAudio(p); ok || p.AudioLanguages == spec.NoTracks {
		return withAudioIn(withoutDropped(p), p.AudioLanguages)
	}
	return withoutDropped(p)
}

// MainAudio returns the track that becomes the output's default or only one.
func (p Plan) MainAudio() (media.Stream, bool) {
	if sounds := listedSounds(p); sounds != nil {
		return sounds[max(0, slices.IndexFunc(sounds, func(s media.Stream) bool { return s.Default }))], true
	}
	if sound, ok := preferredAudio(p); ok || p.AudioLanguages == spec.NoTracks {
		return sound, ok
	}
	return withoutDropped(p).Audio()
}

// languageNotes says if a list of languages matches none of the file's tracks.
func languageNotes(p Plan) (notes []note.Note) {
	named := func(list string) bool { return list != "" && list != spec.NoTracks }
	if _, ok := preferredAudio(p); !ok && named(p.AudioLanguages) && CountAudioTracks(p.Input) > 0 {
		notes = append(notes, note.NoAudioInLanguages.With(p.AudioLanguages))
	}
	if _, ok := burnedTrack(p); !ok && p.BurnSubtitles != "" {
		notes = append(notes, note.NothingToBurn.With())
	}
	texts := subtitleTracks(p.Input)
	if named(p.SubtitleLanguages) && len(texts) > 0 &&
		!slices.ContainsFunc(texts, func(st media.Stream) bool { return spec.InLanguages(st, p.SubtitleLanguages) }) {
		notes = append(notes, note.NoSubtitlesInLanguages.With(p.SubtitleLanguages))
	}
	return notes
}

// subtitleTracks returns the subtitle tracks that malla can read.
func subtitleTracks(info media.Info) []media.Stream {
	return slices.DeleteFunc(slices.Clone(info.Streams), func(st media.Stream) bool { return !st.IsText() && !st.IsBitmap() })
}
