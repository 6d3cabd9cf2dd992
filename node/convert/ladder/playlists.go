package ladder

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"malla/node/hls"
	"malla/node/media"
)

// A listing is what the playlists and the manifest name.
type listing struct {
	rungs     []*track // the highest first
	audio     []*track
	subtitles []*track // without segments
	rate      media.Rational
}

const (
	playlistName = "index.m3u8"
	iframesName  = "iframes.m3u8"
	captionsName = "captions.vtt"
)

// seconds returns the length of the longest track.
func (l *listing) seconds() (longest float64) {
	for _, t := range slices.Concat(l.rungs, l.audio) {
		longest = max(longest, t.seconds(t.segments...))
	}
	return longest
}

// named returns the streams of tracks, numbered from 1. Those without a title get the name of their language.
func named(tracks []*track) (all []media.Stream) {
	for i, t := range tracks {
		s := t.stream
		if tag, err := language.Parse(hls.LanguageTag(s.Language)); err == nil && s.Title == "" {
			s.Title = cases.Title(tag, cases.NoLower).String(display.Self.Name(tag))
		}
		s.Index = i + 1
		all = append(all, s)
	}
	return all
}

// defaultAudio returns the position of the track that plays first.
func (l *listing) defaultAudio() int {
	return max(0, slices.IndexFunc(l.audio, func(t *track) bool { return t.stream.Default }))
}

// rungsIn returns the rungs in HDR, or the others.
func (l *listing) rungsIn(hdr bool) []*track {
	return slices.DeleteFunc(slices.Clone(l.rungs), func(t *track) bool { return t.stream.Color.HDR() != hdr })
}

// firstRate is the bits per second with which Apple wants a player to begin.
const firstRate = 2_000_000

// master returns the master playlist, with the bit rates that the segments have.
func (l *listing) master() []byte {
	b := []byte(hls.MasterHeader)
	var audioPeak, audioMean int
	var codecs, groups string
	for i, t := range l.audio {
		b = append(b, hls.AudioRendition(named(l.audio), i, i == l.defaultAudio(), t.name+"/"+playlistName)...)
		audioPeak, audioMean = max(audioPeak, t.peak(t.segments)), max(audioMean, t.rate(t.segments...))
		codecs, groups = ","+audioCodec, hls.WithAudio
	}
	for i, t := range l.subtitles {
		b = append(b, hls.SubtitleRendition(named(l.subtitles), i, t.name+"/"+playlistName)...)
	}
	if len(l.subtitles) > 0 {
		groups += hls.WithSubtitles
	}

	distance := func(t *track) float64 { return math.Abs(float64(t.rate(t.segments...) + audioMean - firstRate)) }
	first := slices.MinFunc(l.rungsIn(false), func(a, b *track) int { return cmp.Compare(distance(a), distance(b)) })
	others := slices.DeleteFunc(slices.Clone(l.rungs), func(t *track) bool { return t == first })
	for _, t := range append([]*track{first}, others...) {
		b = fmt.Appendf(b, "#EXT-X-STREAM-INF:BANDWIDTH=%d,AVERAGE-BANDWIDTH=%d,CODECS=\"%s\",RESOLUTION=%dx%d,FRAME-RATE=%.3f",
			t.peak(t.segments)+audioPeak, t.rate(t.segments...)+audioMean, t.codec+codecs, t.stream.Width, t.stream.Height, l.rate.Float())
		b = fmt.Appendf(b, ",VIDEO-RANGE=%s%s,CLOSED-CAPTIONS=NONE\n%s/%s\n", t.stream.VideoRange(), groups, t.name, playlistName)
	}
	for _, t := range l.rungs {
		b = fmt.Appendf(b, "#EXT-X-I-FRAME-STREAM-INF:BANDWIDTH=%d,AVERAGE-BANDWIDTH=%d,CODECS=\"%s\",RESOLUTION=%dx%d,VIDEO-RANGE=%s,URI=\"%s/%s\"\n",
			t.peak(t.keyframes), t.rate(t.keyframes...), t.codec, t.stream.Width, t.stream.Height, t.stream.VideoRange(), t.name, iframesName)
	}
	return b
}

// iframes returns the I-frame playlist of a rung.
func (t *track) iframes() []byte {
	target := max(1, int(math.Round(t.seconds(t.keyframes[0]))))
	b := []byte(hls.MediaHeader(target) + "#EXT-X-I-FRAMES-ONLY\n#EXT-X-MAP:URI=\"init.mp4\"\n")
	for _, k := range t.keyframes {
		b = fmt.Appendf(b, "#EXTINF:%.6f,\n#EXT-X-BYTERANGE:%d@%d\n%d.m4s\n", t.seconds(k), k.bytes, k.offset, k.segment)
	}
	return append(b, hls.MediaEnd...)
}

// files returns all playlists and the manifest by their names.
func (l *listing) files() map[string][]byte {
	all := map[string][]byte{media.LadderMaster: l.master(), media.LadderManifest: l.manifest()}
	for _, t := range slices.Concat(l.rungs, l.audio) {
		all[t.name+"/"+playlistName] = hls.Playlist(targetSeconds, "", 1, t.ends())
	}
	for _, t := range l.rungs {
		all[t.name+"/"+iframesName] = t.iframes()
	}
	for _, t := range l.subtitles {
		all[t.name+"/"+playlistName] = hls.SubtitlePlaylist(captionsName, l.seconds())
	}
	return all
}
