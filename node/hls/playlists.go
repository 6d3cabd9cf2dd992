// Package hls writes the parts that live streams and stored ladders have in common: lines of playlists (RFC 8216),
// subtitles, and fragmented MP4.
package hls

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"malla/node/media"
	"malla/node/subtitles"
)

// MasterHeader begins a master playlist.
const MasterHeader = "#EXTM3U\n#EXT-X-VERSION:7\n#EXT-X-INDEPENDENT-SEGMENTS\n"

// The groups of renditions, as a variant names them.
const (
	WithAudio     = `,AUDIO="sound"`
	WithSubtitles = `,SUBTITLES="text"`
)

// AudioRendition returns the EXT-X-MEDIA line of the audio track all[i].
func AudioRendition(all []media.Stream, i int, isDefault bool, playlist string) string {
	purpose := ""
	if all[i].IsExtra() { // so that a preferred language does not select it
		purpose = `,CHARACTERISTICS="public.auxiliary-content"`
	}
	return rendition("AUDIO", "sound", all, i, isDefault, fmt.Sprintf(`CHANNELS="%d"%s,URI="%s"`, min(2, max(1, all[i].Channels)), purpose, playlist))
}

// SubtitleRendition is like [AudioRendition] for subtitles, which are off by default.
func SubtitleRendition(all []media.Stream, i int, playlist string) string {
	return rendition("SUBTITLES", "text", all, i, false, fmt.Sprintf(`%s,URI="%s"`, all[i].SubtitleAttributes(), playlist))
}

func rendition(kind, group string, all []media.Stream, i int, isDefault bool, rest string) string {
	yes := map[bool]string{true: "YES", false: "NO"}
	language := ""
	if tag := LanguageTag(all[i].Language); tag != "" {
		language = `,LANGUAGE="` + tag + `"`
	}
	return fmt.Sprintf("#EXT-X-MEDIA:TYPE=%s,GROUP-ID=\"%s\",NAME=\"%s\"%s,DEFAULT=%s,AUTOSELECT=YES,%s\n",
		kind, group, TrackName(all, i), language, yes[isDefault], rest)
}

// TrackName returns the display name of all[i]: its title if that is unique, or else its title,
// language or "Track" followed by its index. Names must be unique (RFC 8216, section 4.3.4.1.1).
func TrackName(all []media.Stream, i int) string {
	s := all[i]
	name := cmp.Or(Quotable(s.Title), LanguageTag(s.Language), "Track")
	if s.Title != "" && !slices.ContainsFunc(all, func(other media.Stream) bool { return other.Index != s.Index && other.Title == s.Title }) {
		return name
	}
	return name + " " + strconv.Itoa(s.Index)
}

var unquotable = strings.NewReplacer(`"`, "'", "\n", " ", "\r", " ")

// Quotable replaces what playlists cannot escape.
func Quotable(text string) string { return unquotable.Replace(text) }

// LanguageTag converts a file's language code to RFC 5646, such as "ger" to "de". It returns "" if
// the code names no language.
func LanguageTag(told string) string {
	tag, err := language.Parse(strings.TrimSpace(told))
	if base, _, _ := tag.Raw(); err != nil || base.String() == "und" || base.String() == "mis" || base.String() == "zxx" {
		return ""
	}
	return tag.String()
}

// MediaHeader begins the playlist of a track whose segments last about so many seconds.
func MediaHeader(target int) string {
	return fmt.Sprintf("#EXTM3U\n#EXT-X-VERSION:7\n#EXT-X-TARGETDURATION:%d\n#EXT-X-PLAYLIST-TYPE:VOD\n", target)
}

// MediaEnd ends such a playlist.
const MediaEnd = "#EXT-X-ENDLIST\n"

// Playlist returns the playlist of a video or audio track. ends holds the end times of its segments in seconds. Their names
// have the prefix, and count from first.
func Playlist(target int, prefix string, first int, ends []float64) []byte {
	b := fmt.Appendf(nil, "%s#EXT-X-INDEPENDENT-SEGMENTS\n#EXT-X-MAP:URI=\"%sinit.mp4\"\n", MediaHeader(target), prefix)
	last := 0.0
	for n, end := range ends {
		b, last = fmt.Appendf(b, "#EXTINF:%.6f,\n%s%d.m4s\n", end-last, prefix, first+n), end
	}
	return append(b, MediaEnd...)
}

// SubtitlePlaylist returns the playlist of a subtitle track, which has one segment for all of its seconds.
func SubtitlePlaylist(file string, seconds float64) []byte {
	return fmt.Appendf(nil, "%s#EXTINF:%.6f,\n%s\n%s", MediaHeader(int(math.Ceil(seconds))), seconds, file, MediaEnd)
}

// WebVTT formats cues for a stream whose timestamps start at 0.
func WebVTT(cues []subtitles.Cue) []byte {
	return []byte("WEBVTT\nX-TIMESTAMP-MAP=LOCAL:00:00:00.000,MPEGTS:0\n" + subtitles.WebVTT(cues))
}
