package stream

import (
	"fmt"
	"math"
	"strings"

	"malla/node/hls"
)

// audioBandwidth is the bandwidth allowed for an audio track, in bits per second.
const audioBandwidth = 320_000

// master returns the master playlist (RFC 8216).
func (p *plan) master(burn string) []byte {
	var b strings.Builder
	b.WriteString(hls.MasterHeader)
	sounds, texts := p.audioTracks(), p.textSubtitles()
	qualities := p.qualities(burn)
	if len(qualities) > 0 {
		for i, s := range sounds {
			b.WriteString(hls.AudioRendition(sounds, i, i == 0, fmt.Sprintf("a%d.m3u8", s.Index)))
		}
		for i, s := range texts {
			b.WriteString(hls.SubtitleRendition(texts, i, fmt.Sprintf("s%d.m3u8", s.Index)))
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
			codecs, peak, mean, also = codecs+",mp4a.40.2", peak+audioBandwidth, mean+audioBandwidth/2, hls.WithAudio
		}
		if len(texts) > 0 {
			also += hls.WithSubtitles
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
		fmt.Fprintf(&b, "#EXT-X-SESSION-DATA:DATA-ID=\"malla.burn.%d\",VALUE=\"%s\"\n", s.Index, hls.LanguageTag(s.Language))
		if s.Title != "" {
			fmt.Fprintf(&b, "#EXT-X-SESSION-DATA:DATA-ID=\"malla.title.%d\",VALUE=\"%s\"\n", s.Index, hls.Quotable(s.Title))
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
	return hls.Playlist(int(math.Ceil(p.longest())), name+"/", 0, ends)
}

// textList returns the playlist of a subtitle track, which has a single segment.
func (p *plan) textList(name string) []byte {
	return hls.SubtitlePlaylist(name+"/captions.vtt", p.starts[len(p.starts)-1])
}
