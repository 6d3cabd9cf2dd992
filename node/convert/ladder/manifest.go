package ladder

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"math/big"

	"malla/node/hls"
	"malla/node/media"
)

// A manifest is a DASH manifest (ISO/IEC 23009-1) being written.
type manifest struct {
	bytes.Buffer
	sets int
}

// line writes a line at a depth.
func (m *manifest) line(depth int, format string, args ...any) {
	fmt.Fprintf(m, "%*s%s\n", 2*depth, "", fmt.Sprintf(format, args...))
}

// manifest returns the DASH manifest, which names the same files as the playlists.
func (l *listing) manifest() []byte {
	m := &manifest{}
	m.WriteString(xml.Header)
	m.line(0, `<MPD xmlns="urn:mpeg:dash:schema:mpd:2011" profiles="urn:mpeg:dash:profile:isoff-live:2011" type="static" `+
		`mediaPresentationDuration="PT%.3fS" minBufferTime="PT%dS">`, l.seconds(), targetSeconds)
	m.line(1, `<Period id="1" start="PT0S">`)

	m.videoSet(l.rungsIn(false), l.rate)
	if hdr := l.rungsIn(true); len(hdr) > 0 {
		m.videoSet(hdr, l.rate)
	}
	for i, t := range l.audio {
		m.beginSet("audio", "audio/mp4", t.stream.Language, ` segmentAlignment="true" startWithSAP="1"`)
		m.line(3, `<AudioChannelConfiguration schemeIdUri="urn:mpeg:dash:23003:3:audio_channel_configuration:2011" value="2"/>`)
		m.describe(named(l.audio), i, audioRole(t.stream, i == l.defaultAudio()))
		m.template(t)
		m.line(3, `<Representation id="%s" bandwidth="%d" codecs="%s" audioSamplingRate="%d"/>`, t.name, t.peak(t.segments), t.codec, t.clock)
		m.line(2, `</AdaptationSet>`)
	}
	for i, t := range l.subtitles {
		m.beginSet("text", "text/vtt", t.stream.Language, "")
		m.describe(named(l.subtitles), i, subtitleRole(t.stream))
		m.line(3, `<Representation id="%s" bandwidth="256"><BaseURL>%[1]s/%s</BaseURL></Representation>`, t.name, captionsName)
		m.line(2, `</AdaptationSet>`)
	}
	m.line(1, `</Period>`)
	m.line(0, `</MPD>`)
	return m.Bytes()
}

// hdrTransfers has the numbers of ISO/IEC 23091-2.
var hdrTransfers = map[string]int{"PQ": 16, "HLG": 18}

// videoSet writes rungs between which a player may switch.
func (m *manifest) videoSet(rungs []*track, rate media.Rational) {
	m.beginSet("video", "video/mp4", "", ` segmentAlignment="true" startWithSAP="1"`)
	if transfer, isHDR := hdrTransfers[rungs[0].stream.VideoRange()]; isHDR {
		m.line(3, `<EssentialProperty schemeIdUri="urn:mpeg:mpegB:cicp:TransferCharacteristics" value="%d"/>`, transfer)
	}
	m.template(rungs[0])
	for _, t := range rungs {
		m.line(3, `<Representation id="%s" bandwidth="%d" codecs="%s" width="%d" height="%d" sar="%s" frameRate="%d/%d"/>`,
			t.name, t.peak(t.segments), t.codec, t.stream.Width, t.stream.Height, t.pixelShape(), rate.Num, rate.Den)
	}
	m.line(2, `</AdaptationSet>`)
}

func (t *track) pixelShape() string {
	shape := big.NewRat(int64(t.shownWidth), int64(t.stream.Width))
	return shape.Num().String() + ":" + shape.Denom().String()
}

func (m *manifest) beginSet(kind, mimeType, language, more string) {
	if tag := hls.LanguageTag(language); tag != "" {
		more += ` lang="` + tag + `"`
	}
	m.sets++
	m.line(2, `<AdaptationSet id="%d" contentType="%s" mimeType="%s"%s>`, m.sets, kind, mimeType, more)
}

// describe writes the name and the role of the track all[i].
func (m *manifest) describe(all []media.Stream, i int, role string) {
	var name bytes.Buffer
	_ = xml.EscapeText(&name, []byte(hls.TrackName(all, i))) // a buffer takes everything
	m.line(3, `<Label>%s</Label>`, &name)
	m.line(3, `<Role schemeIdUri="urn:mpeg:dash:role:2011" value="%s"/>`, role)
}

func audioRole(s media.Stream, isDefault bool) string {
	switch {
	case isDefault:
		return "main"
	case s.IsExtra():
		return "commentary"
	}
	return "alternate"
}

func subtitleRole(s media.Stream) string {
	switch {
	case s.Forced:
		return "forced-subtitle"
	case s.HearingImpaired:
		return "caption"
	}
	return "subtitle"
}

// template writes the names and the times of a track's segments.
func (m *manifest) template(t *track) {
	m.line(3, `<SegmentTemplate timescale="%d" initialization="$RepresentationID$/init.mp4" media="$RepresentationID$/$Number$.m4s" startNumber="1">`, t.clock)
	m.line(4, `<SegmentTimeline>`)
	start := ` t="0"`
	for rest := t.segments; len(rest) > 0; start = "" {
		equal := 1
		for equal < len(rest) && rest[equal].ticks == rest[0].ticks {
			equal++
		}
		m.line(5, `<S%s d="%d" r="%d"/>`, start, rest[0].ticks, equal-1)
		rest = rest[equal:]
	}
	m.line(4, `</SegmentTimeline>`)
	m.line(3, `</SegmentTemplate>`)
}
