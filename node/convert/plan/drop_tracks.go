package plan

import (
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/spec"
	"malla/node/media"
)

// TrackName returns how the option drop_tracks names a track, or "" if it cannot.
func TrackName(info media.Info, t Track) string {
	if n := TrackNumber(info, t); n > 0 {
		return t.Type[:1] + strconv.Itoa(n)
	}
	return ""
}

// IsRemoved reports whether the option drop_tracks leaves the track out.
func (t Track) IsRemoved() bool { return t.Reason == becauseRemoved }

// IsInOtherLanguage reports whether the chosen languages leave the track out.
func (t Track) IsInOtherLanguage() bool { return t.Reason == becauseUnwanted }

// Removed returns the stream indexes of the tracks that the option drop_tracks leaves out.
func (t Tracks) Removed() (indexes []int) {
	for _, track := range t.Where(Track.IsRemoved) {
		indexes = append(indexes, track.Index)
	}
	return indexes
}

// withoutDropped returns the input without the tracks in the option drop_tracks. It keeps the main audio track if no other would stay.
func withoutDropped(p Plan) media.Info {
	info := p.Input
	if p.DropTracks == "" {
		return info
	}
	names := strings.Split(p.DropTracks, ",")
	isDropped := func(s media.Stream) bool {
		name := TrackName(p.Input, Track{Stream: s})
		return name != "" && (slices.Contains(names, name) || (slices.Contains(names, spec.DropCommentary) && isCommentary(p.Input, s)))
	}
	staysHeard := slices.ContainsFunc(info.Streams, func(s media.Stream) bool { return s.IsAudio() && !isDropped(s) })
	main, _ := info.Audio()
	info.Streams = slices.DeleteFunc(slices.Clone(info.Streams), func(s media.Stream) bool { return isDropped(s) && (staysHeard || s != main) })
	return info
}

// isCommentary goes by the flags of a track first, and then by whole words of its title. That of the first audio track does not
// count, because it is the commentary of a match.
func isCommentary(info media.Info, s media.Stream) bool {
	if s.Commentary {
		return true
	}
	hasOtherPurpose := s.Forced || s.HearingImpaired || s.Described || TrackName(info, Track{Stream: s}) == "a1"
	isDenied := s.HasTitleWord("no", "non", "without", "sin", "sans", "ohne", "senza", "sem", "без", "descriptive", "description", "impaired", "blind")
	return !hasOtherPurpose && !isDenied && s.HasTitleWord("commentary", "commentaries", "comentario", "comentarios", "comentário", "comentários",
		"audiocomentario", "commentaire", "commentaires", "kommentar", "audiokommentar", "commento", "commentaar", "комментарий", "комментарии")
}

// checkDroppedTracks refuses a track that the file lacks.
func checkDroppedTracks(p Plan) error {
	for name := range strings.FieldsFuncSeq(p.DropTracks, func(r rune) bool { return r == ',' }) {
		hasName := func(t Track) bool { return TrackName(p.Input, t) == name }
		if name != spec.DropCommentary && !slices.ContainsFunc(p.Tracks, hasName) {
			return &spec.OptionError{Field: "options.drop_tracks", Reason: "the file has no track " + name + "; a dry run lists its tracks"}
		}
	}
	return nil
}
