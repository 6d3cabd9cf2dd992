package plan

import (
	"strconv"
	"time"

	"malla/node/convert/spec"
	"malla/node/media"
)

// burnedTrack returns the subtitles that become part of the picture. Of several in a language, it
// prefers the plain dialogue, and a subtitle file.
func burnedTrack(p Plan) (media.Stream, bool) {
	if p.BurnSubtitles == "" {
		return media.Stream{}, false
	}
	sound, _ := p.MainAudio()
	var best media.Stream
	for i, track := range subtitleTracks(p.Input) {
		switch {
		case p.BurnSubtitles == strconv.Itoa(i+1), p.BurnSubtitles == spec.BurnFile && track.IsFile(),
			p.BurnSubtitles == spec.BurnForced && track.Forced && MayShareLanguage(track, sound):
			return track, true
		case !spec.InLanguages(track, p.BurnSubtitles):
		case best.Type == "", !track.Forced && (best.Forced || best.HearingImpaired && !track.HearingImpaired || track.IsFile() && !best.IsFile()):
			best = track
		}
	}
	return best, best.Type != ""
}

// MayShareLanguage reports whether subtitles are in the language of an audio track, or one of the two has none.
func MayShareLanguage(subtitles, sound media.Stream) bool {
	spoken, _ := spec.BaseLanguage(sound.Language)
	return spoken == spec.UnknownLanguage || spec.InLanguages(subtitles, spoken+","+spec.UnknownLanguage)
}

// checkBurn rejects a request for subtitles that the file lacks. Most films need no forced ones.
func checkBurn(p Plan) error {
	if _, ok := burnedTrack(p); ok || p.BurnSubtitles == "" || p.BurnSubtitles == spec.BurnForced {
		return nil
	}
	if p.BurnSubtitles == spec.BurnFile {
		return &spec.OptionError{Field: "options.burn_subtitles", Reason: "there is no subtitle file for this video; add one, or omit this option"}
	}
	choices := trackChoices(subtitleTracks(p.Input))
	if choices == "" {
		return &spec.OptionError{Field: "options.burn_subtitles", Reason: "the file has no subtitle track; omit this option"}
	}
	return &spec.OptionError{Field: "options.burn_subtitles", Reason: "the file has no such subtitle track; choose one of " + choices}
}

// burnLead returns how long before a segment a burned-in bitmap may have appeared.
func burnLead(v Video) time.Duration {
	if !v.Burned.IsBitmap() {
		return 0
	}
	return 15 * time.Second
}
