package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/spec"
	"malla/node/media"
)

// With the options audio and subtitle, users list the tracks of the output themselves.

// soundTracks returns the audio tracks that malla can decode, as users count them.
func soundTracks(info media.Info) []media.Stream {
	return slices.DeleteFunc(slices.Clone(info.Streams), func(s media.Stream) bool { return !s.IsAudio() && s.Unused != media.Ended })
}

// TrackNumber returns the number by which options name an audio or subtitle track, or 0 if they cannot.
func TrackNumber(info media.Info, t Track) int {
	return 1 + slices.IndexFunc(map[string][]media.Stream{"audio": soundTracks(info), "subtitle": subtitleTracks(info)}[t.Type],
		func(s media.Stream) bool { return s.Index == t.Index })
}

// findSound returns the audio track with a number, or the main one in a language.
func findSound(info media.Info, source spec.TrackSource) (media.Stream, bool) {
	n, err := strconv.Atoi(string(source))
	if err != nil {
		return withAudioIn(info, string(source)).Audio()
	}
	if all := soundTracks(info); n <= len(all) {
		return all[n-1], all[n-1].IsAudio()
	}
	return media.Stream{}, false
}

// findSubtitles is like [findSound] for subtitles. By language, a track that is to be forced prefers one that is.
func findSubtitles(p Plan, listed spec.SubtitleTrack) (media.Stream, bool) {
	if listed.Forced != nil && *listed.Forced {
		for _, s := range subtitleTracks(p.Input) {
			if s.Forced && spec.InLanguages(s, string(listed.Source)) {
				return s, true
			}
		}
	}
	p.BurnSubtitles = string(listed.Source)
	return burnedTrack(p)
}

// listedSounds returns the sources of the listed audio tracks that the file has. The first is the default, unless the user names another.
func listedSounds(p Plan) (sounds []media.Stream) {
	main := max(0, slices.IndexFunc(p.AudioTracks, func(t spec.AudioTrack) bool { return t.Default }))
	for i, listed := range p.AudioTracks {
		if sound, ok := findSound(p.Input, listed.Source); ok {
			sound.Variant, sound.Default = i+1, i == main
			sounds = append(sounds, sound)
		}
	}
	return sounds
}

// withListedTracks replaces the audio tracks and the subtitles with those that the user has listed.
func withListedTracks(p Plan, all Tracks) Tracks {
	if p.AudioTracks != nil {
		var listed Tracks
		sounds := listedSounds(p)
		for _, sound := range sounds {
			t := audioTrack(p, sound, sounds)
			t.Stream = sound
			listed = append(listed, t)
		}
		all = all.replaced("audio", listed)
	}
	if p.SubtitleTracks != nil {
		all = all.replaced("subtitle", listedSubtitles(p))
	}
	return all
}

func listedSubtitles(p Plan) (tracks Tracks) {
	namesDefault := slices.ContainsFunc(p.SubtitleTracks, func(t spec.SubtitleTrack) bool { return t.Default != nil && *t.Default })
	burns := p.Video.Burned.Type != ""
	p.Video.Burned = media.Stream{} // a listed track is kept as well
	for _, listed := range p.SubtitleTracks {
		s, ok := findSubtitles(p, listed)
		if !ok {
			continue
		}
		t := subtitleTrack(p, s, len(tracks))
		if s.Default = s.Default && !namesDefault && !burns; listed.Default != nil {
			s.Default = *listed.Default
		}
		if listed.Forced != nil {
			s.Forced = *listed.Forced
		}
		t.Stream = s
		tracks = append(tracks, t)
	}
	return tracks
}

// replaced returns the tracks with the listed ones before the first of their kind. The others of that kind are dropped.
func (t Tracks) replaced(kind string, listed Tracks) (all Tracks) {
	placed := false
	for _, track := range t {
		if track.Kind() != kind {
			all = append(all, track)
			continue
		}
		if !placed {
			all, placed = append(all, listed...), true
		}
		switch {
		case track.Action == Burn:
		case slices.ContainsFunc(listed, func(l Track) bool { return l.Index == track.Index }):
			continue
		case track.Unused == "":
			track.Action, track.Reason, track.Encoder = Drop, becauseUnlisted, ""
		}
		all = append(all, track)
	}
	return all
}

// checkListedTracks refuses a track that the file lacks, or that the format cannot hold. A silent film suits any list of audio tracks.
func checkListedTracks(p Plan) error {
	sounds := soundTracks(p.Input)
	for _, listed := range p.AudioTracks {
		if _, ok := findSound(p.Input, listed.Source); !ok && len(sounds) > 0 {
			return missingTrack("audio", listed.Source, sounds)
		}
	}
	var seen []int
	for _, listed := range p.SubtitleTracks {
		switch s, ok := findSubtitles(p, listed); {
		case !ok:
			return missingTrack("subtitle", listed.Source, subtitleTracks(p.Input))
		case slices.Contains(seen, s.Index):
			return &spec.OptionError{Field: "options.subtitle", Reason: fmt.Sprintf("track %s is listed twice; omit one", listed.Source)}
		case p.Format.Caps.EncoderOf(s.Codec) == "":
			return &spec.OptionError{Field: "options.subtitle", Reason: fmt.Sprintf(
				"%s cannot hold track %s (%s); choose mkv, or omit it and use burn_subtitles",
				strings.ToUpper(p.Format.Name), listed.Source, knownCodec(s.Codec))}
		default:
			seen = append(seen, s.Index)
		}
	}
	return nil
}

func missingTrack(kind string, source spec.TrackSource, tracks []media.Stream) error {
	cure := "omit this option"
	if len(tracks) > 0 {
		cure = "choose one of " + trackChoices(tracks)
	}
	return &spec.OptionError{Field: "options." + kind, Reason: fmt.Sprintf("the file has no %s track %s; %s", kind, source, cure)}
}

// trackChoices lists tracks by their numbers and languages.
func trackChoices(tracks []media.Stream) string {
	var choices []string
	for i, track := range tracks {
		code, _ := spec.BaseLanguage(track.Language)
		choices = append(choices, fmt.Sprintf("%d (%s)", i+1, code))
	}
	return strings.Join(choices, ", ")
}
