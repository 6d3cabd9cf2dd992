package media

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Unused is the reason why a track is not part of the recording.
type Unused string

// The reasons for leaving out a track.
const (
	OtherProgramme Unused = "programme"  // it belongs to another station
	Empty          Unused = "empty"      // it is declared, but has no content; nothing is lost
	Thumbnails     Unused = "thumbnails" // a still or a preview of the video
	Channel        Unused = "channel"    // it is heard as a channel of an earlier track; nothing is lost
	Ended          Unused = "ended"      // only in a plan: it ends before the requested range, but keeps its number
)

// Audio returns the main audio track: the default one, or else the first. It picks an audio
// description or commentary only if there is no other track.
func (i Info) Audio() (Stream, bool) {
	if main, ok := i.pick(func(s Stream) bool { return s.IsAudio() && !s.IsExtra() }); ok {
		return main, true
	}
	return i.pick(Stream.IsAudio)
}

// IsExtra reports whether the title marks s as an alternative audio track, such as a commentary.
func (s Stream) IsExtra() bool {
	return s.Type == "audio" && s.Title != "" && extraTitle.MatchString(s.Title)
}

// HasTitleWord reports whether the title of s has one of some words in lower case, as a whole word.
func (s Stream) HasTitleWord(words ...string) bool {
	for word := range strings.FieldsFuncSeq(strings.ToLower(s.Title), func(r rune) bool { return !unicode.IsLetter(r) }) {
		if slices.Contains(words, word) {
			return true
		}
	}
	return false
}

// extraTitle matches, in the most common languages, the titles of audio descriptions, commentaries,
// music-only tracks and tracks for the hard of hearing.
var extraTitle = regexp.MustCompile(`\bAD\b|\bDVS\b|(?i:` + strings.Join([]string{
	`audio.?des[ck]r`, `descriptive`, `described`, `for the blind`, `visually.impaired`, `h(?:ö|oe)rfilm`, `f(?:ü|ue)r blinde`, `audiobeschrijving`,
	`syntolk`, `synstolk`, `kuvailutulk`, `тифлокоммент`, `音声解説`, `音声ガイド`, `화면\s*해설`, `口述影像`,
	`com+ent`, `kom+ent`, `selostusraita`, `комментари`, `коментар`, `コメンタリー`, `코멘터리`, `评论`, `評論`,
	`isolated (?:score|music)`, `music only`, `hard.of.hearing`, `hearing.impaired`, `clean audio`,
}, "|") + `)`)

// Professional cameras and editors store each audio channel as a track of its own.

// MergedLayouts maps a number of merged tracks to their channel layout.
var MergedLayouts = map[int]string{2: "stereo", 6: "5.1", 8: "7.1"}

// AsHeard returns s with the channels of all the tracks that are merged into it.
func (s Stream) AsHeard() Stream {
	if MergedLayouts[s.Merged] != "" {
		s.Channels, s.Layout = s.Merged, MergedLayouts[s.Merged]
	}
	return s
}

// AsStored is the inverse of [Stream.AsHeard]. It stays true if the traits are dropped.
func (s Stream) AsStored() Stream {
	if MergedLayouts[s.Merged] != "" {
		s.Channels, s.Layout = 1, ""
	}
	return s
}

// CaptionTrack stands for the closed captions of a video in lists of subtitle tracks. No real
// stream has its index.
var CaptionTrack = Stream{Index: 608, Type: "subtitle", Codec: "subrip", Title: "CC", Traits: Traits{HearingImpaired: true}}

// TextTracks returns the text subtitle tracks, and then [CaptionTrack] if the video has closed captions.
func (i Info) TextTracks() []Stream {
	all := slices.DeleteFunc(slices.Clone(i.Streams), func(s Stream) bool { return !s.IsText() })
	if film, _ := i.Video(); film.ClosedCaptions {
		all = append(all, CaptionTrack)
	}
	return all
}

// NeedsStream reports whether players would get the file itself wrong: stop early, play one channel,
// or choose a track that is not part of the recording.
func (i Info) NeedsStream() bool {
	sound, _ := i.Audio()
	film, _ := i.Video()
	return i.IsSpliced() || sound.Merged > 0 || slices.ContainsFunc(i.Streams, func(s Stream) bool {
		return (s.Unused != "" || s.Cover) && (s.Width > 0 && s.Index < film.Index || s.Type == "audio" && s.Index < sound.Index)
	})
}

// FirstFileTrack is the index of the first track that stands for a subtitle file beside the video. No real or joined stream has it.
const FirstFileTrack = 2 * MaxStreams

// IsFile reports whether s stands for a subtitle file.
func (s Stream) IsFile() bool { return s.Index >= FirstFileTrack && s.Index < CaptionTrack.Index }

// IsOwnText reports whether s is a subtitle track that FFmpeg cannot read from the video, so malla hands it the text.
func (s Stream) IsOwnText() bool { return s.IsFile() || s.MatroskaWebVTT }
