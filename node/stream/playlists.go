package stream

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"malla/node/media"
)

// audioBandwidth is the bandwidth allowed for an audio track, in bits per second.
const audioBandwidth = 320_000

// master returns the master playlist (RFC 8216).
func (p *plan) master(burn string) []byte {
	var b strings.Builder
	b.WriteString("#EXTM3U\n#EXT-X-VERSION:7\n#EXT-X-INDEPENDENT-SEGMENTS\n")
	sounds, texts := p.audioTracks(), p.textSubtitles()
	qualities := p.qualities(burn)
	if len(qualities) > 0 {
		for i, s := range sounds {
			purpose := ""
			if s.IsExtra() { // so that a preferred language does not select it
				purpose = `,CHARACTERISTICS="public.auxiliary-content"`
			}
			rendition(&b, "AUDIO", "sound", sounds, i, i == 0, fmt.Sprintf("CHANNELS=\"%d\"%s,URI=\"a%d.m3u8\"", min(2, max(1, s.Channels)), purpose, s.Index))
		}
		for i, s := range texts {
			rendition(&b, "SUBTITLES", "text", texts, i, false, fmt.Sprintf("%s,URI=\"s%d.m3u8\"", s.SubtitleAttributes(), s.Index))
		}
	}
	film, _ := p.info.Video()
	for _, q := range qualities {
		seen := q.view.OutputStream(film)
		peak, mean := float64(q.view.Rate), 0.6*float64(q.view.Rate)
		if q.name == copyName {
			peak, mean = p.rates()
		}
		codecs, also := seen.CodecString(), ""
		if len(sounds) > 0 {
			codecs, peak, mean, also = codecs+",mp4a.40.2", peak+audioBandwidth, mean+audioBandwidth/2, `,AUDIO="sound"`
		}
		if len(texts) > 0 {
			also += `,SUBTITLES="text"`
		}
		w, h := seen.Size()
		rate := ""
		if seen.FPS > 0 {
			rate = fmt.Sprintf(",FRAME-RATE=%.3f", seen.FPS)
		}
		if film.VideoRange() != "SDR" { // players compare qualities by it
			rate += ",VIDEO-RANGE=" + seen.VideoRange()
		}
		fmt.Fprintf(&b,
			"#EXT-X-STREAM-INF:BANDWIDTH=%.0f,AVERAGE-BANDWIDTH=%.0f,CODECS=\"%s\",RESOLUTION=%dx%d%s%s,CLOSED-CAPTIONS=NONE,NAME=\"%s\"\n%s.m3u8\n",
			peak, mean, codecs, w, h, rate, also, q.name, q.name)
	}
	for _, s := range p.bitmapSubtitles() { // not renditions: ?burn= burns them into the video
		fmt.Fprintf(&b, "#EXT-X-SESSION-DATA:DATA-ID=\"malla.burn.%d\",VALUE=\"%s\"\n", s.Index, languageTag(s.Language))
		if s.Title != "" {
			fmt.Fprintf(&b, "#EXT-X-SESSION-DATA:DATA-ID=\"malla.title.%d\",VALUE=\"%s\"\n", s.Index, quotable(s.Title))
		}
	}
	if p.info.Chapters > 0 {
		fmt.Fprintf(&b, "#EXT-X-SESSION-DATA:DATA-ID=\"malla.chapters\",VALUE=\"%d\"\n", p.info.Chapters)
	}
	if len(qualities) == 0 && len(sounds) > 0 {
		fmt.Fprintf(&b, "#EXT-X-STREAM-INF:BANDWIDTH=%d,CODECS=\"mp4a.40.2\"\na%d.m3u8\n", audioBandwidth, sounds[0].Index)
	}
	return []byte(b.String())
}

// rendition writes the EXT-X-MEDIA line for the audio or subtitle track all[i].
func rendition(b *strings.Builder, kind, group string, all []media.Stream, i int, first bool, rest string) {
	yes := map[bool]string{true: "YES", false: "NO"}
	language := ""
	if tag := languageTag(all[i].Language); tag != "" {
		language = `,LANGUAGE="` + tag + `"`
	}
	fmt.Fprintf(b, "#EXT-X-MEDIA:TYPE=%s,GROUP-ID=\"%s\",NAME=\"%s\"%s,DEFAULT=%s,AUTOSELECT=YES,%s\n",
		kind, group, trackName(all, i), language, yes[first], rest)
}

// trackName returns the display name of all[i]: its title if that is unique, or else its title,
// language or "Track" followed by its index. Names must be unique (RFC 8216, section 4.3.4.1.1).
func trackName(all []media.Stream, i int) string {
	s := all[i]
	name := cmp.Or(quotable(s.Title), languageTag(s.Language), "Track")
	if s.Title != "" && !slices.ContainsFunc(all, func(other media.Stream) bool { return other.Index != s.Index && other.Title == s.Title }) {
		return name
	}
	return name + " " + strconv.Itoa(s.Index)
}

// quotable replaces double quotes, which playlists cannot escape.
func quotable(text string) string { return strings.ReplaceAll(text, `"`, "'") }

// languageTag converts a file's language code to RFC 5646, such as "ger" to "de". It returns "" if
// the code names no language.
func languageTag(told string) string {
	tag, err := language.Parse(strings.TrimSpace(told))
	if base, _, _ := tag.Raw(); err != nil || base.String() == "und" || base.String() == "mis" || base.String() == "zxx" {
		return ""
	}
	return tag.String()
}

// rates returns the original's bits per second, in its densest clip and on average.
func (p *plan) rates() (peak, mean float64) {
	at := map[int]int64{} // byte offset by frame
	for _, k := range p.index.Keys {
		at[k.Picture] = k.Pos
	}
	for n, clip := range p.film {
		end, ok := at[clip.To]
		if !ok {
			end = p.info.Size
		}
		peak = max(peak, 8*float64(end-at[clip.From])/(p.starts[n+1]-p.starts[n]))
	}
	mean = 8 * float64(p.info.Size) / max(1, p.info.Duration)
	return max(peak, mean), mean
}

// longest returns the duration in seconds of the longest clip of any video or audio track. All
// tracks must have the same target duration (RFC 8216, section 6.2.4).
func (p *plan) longest() float64 {
	longest := 0.0
	for n, at := range p.starts[1:] {
		longest = max(longest, at-p.starts[n])
	}
	for _, s := range p.audioTracks() {
		last := 0.0
		for _, end := range p.audioTimes(s, "") {
			longest, last = max(longest, end-last), end
		}
	}
	return longest
}

// list returns the media playlist of a video or audio track. ends holds the end times of its clips
// in seconds.
func (p *plan) list(name string, ends []float64) []byte {
	var b strings.Builder
	fmt.Fprintf(&b,
		"#EXTM3U\n#EXT-X-VERSION:7\n#EXT-X-TARGETDURATION:%.0f\n#EXT-X-PLAYLIST-TYPE:VOD\n#EXT-X-INDEPENDENT-SEGMENTS\n#EXT-X-MAP:URI=\"%s/init.mp4\"\n",
		math.Ceil(p.longest()), name)
	last := 0.0
	for n, end := range ends {
		fmt.Fprintf(&b, "#EXTINF:%.6f,\n%s/%d.m4s\n", end-last, name, n)
		last = end
	}
	b.WriteString("#EXT-X-ENDLIST\n")
	return []byte(b.String())
}

// textList returns the playlist of a subtitle track, which has a single segment.
func (p *plan) textList(name string) []byte {
	end := p.starts[len(p.starts)-1]
	return fmt.Appendf(nil, "#EXTM3U\n#EXT-X-VERSION:7\n#EXT-X-TARGETDURATION:%.0f\n#EXT-X-PLAYLIST-TYPE:VOD\n#EXTINF:%.6f,\n%s/captions.vtt\n#EXT-X-ENDLIST\n",
		math.Ceil(end), end, name)
}
