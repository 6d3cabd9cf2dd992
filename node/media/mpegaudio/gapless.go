package mpegaudio

import (
	"bytes"
	"encoding/binary"
	"math"

	"malla/node/media"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// mp3DecoderDelay is how many samples every decoder adds to the encoder's delay.
const mp3DecoderDelay = 529

// Offsets in a LAME header (Mp3 Info Tag, revision 1).
const (
	lameGain  = 11 // 8 bytes of peak and gains
	lameDelay = 21 // 12 bits, and 12 bits of padding
	lameSum   = 34
)

// ReadGapless reads the gapless information of an MP3 from its LAME header and the tag of iTunes.
func ReadGapless(r *binio.Reader, info media.Info) media.Gapless {
	tags, at, _ := id3.ReadTags(r)
	sound, _ := info.Audio()
	g := media.Gapless{Rate: int64(sound.SampleRate), Total: int64(math.Round(info.Duration * float64(sound.SampleRate)))}
	if first, ok := frameAt(r, at); ok {
		count, plausible := first.count(r, at)
		if !plausible {
			return media.Gapless{}
		}
		if count.present {
			g.Rate, g.Total = int64(first.rate), count.frames*int64(first.samples)
		}
		g.Delay, g.Skipped = int64(count.delay), int64(count.delay)
		if count.delay > 0 {
			g.Samples = g.Total - g.Delay - max(0, int64(count.padding)-mp3DecoderDelay)
		}
	}
	if delay, samples, ok := tagmap.ParseITunSMPB(tags, g.Total); ok && g.Delay <= mp3DecoderDelay {
		if delay < 2*mp3DecoderDelay-1 { // too short to include the decoder's delay, as iTunes counts it
			delay += mp3DecoderDelay
		}
		g.Delay, g.Samples = delay, min(samples, g.Total-delay)
	}
	return g
}

// WriteGapless writes g into the LAME header that FFmpeg wrote. It also clears the gain there if the tags
// have none, since FFmpeg copies it from the input even if the volume changes.
func WriteGapless(r *binio.Reader, g media.Gapless, tags tagmap.Tags) []media.Patch {
	at, _ := id3.Size(r.Read(0, id3.HeaderSize))
	b := r.Read(at, maxXingBytes)
	lame := bytes.Index(b, []byte("Lav"))
	if count, _, _ := readCount(b); count.delay == 0 || lame < 0 || lame+lameSum+2 > len(b) {
		return nil
	}
	old := bytes.Clone(b)
	delay := g.Delay - mp3DecoderDelay
	if padding := g.Total - delay - g.Samples; min(delay, padding) >= 0 && max(delay, padding) < 1<<12 {
		copy(b[lame+lameDelay:], []byte{byte(delay >> 4), byte(delay<<4 | padding>>8), byte(padding)})
	}
	if tags.Get("replaygain_track_gain")+tags.Get("replaygain_album_gain") == "" {
		clear(b[lame+lameGain:][:8])
	}
	if bytes.Equal(b, old) {
		return nil
	}
	var sum uint16 // CRC-16/ARC
	for _, c := range b[:lame+lameSum] {
		sum ^= uint16(c)
		for range 8 {
			sum = sum>>1 ^ 0xa001*(sum&1)
		}
	}
	binary.BigEndian.PutUint16(b[lame+lameSum:], sum)
	return []media.Patch{{Span: media.Span{From: at, To: at + maxXingBytes}, Data: b}}
}
