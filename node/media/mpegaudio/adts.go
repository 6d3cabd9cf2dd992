package mpegaudio

import (
	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
)

// ADTSFrame reads an ADTS header (ISO/IEC 13818-7, section 6.2). It returns the frame's length, or
// zero if there is no frame, and the bits that all frames of a stream share.
func ADTSFrame(b []byte) (int, uint32) {
	if len(b) < 7 || b[0] != 0xff || b[1]&0xf6 != 0xf0 || b[2]>>2&0x0f > 12 {
		return 0, 0
	}
	length := int(b[3]&0x03)<<11 | int(b[4])<<3 | int(b[5])>>5
	if length <= 7 {
		return 0, 0
	}
	return length, uint32(b[1])<<16 | uint32(b[2]&0xfd)<<8 | uint32(b[3]&0xc0)
}

// adtsBitrateFrames is the most frames that FFmpeg averages to report the bitrate.
const adtsBitrateFrames = 50

// SkimADTS reads an AAC-LC file (ISO/IEC 13818-7, section 6.2). It counts the frames, since no
// header has their number.
func SkimADTS(r *binio.Reader) (h ffprobe.Header, ok bool) {
	const samples, plain = 1024, 24000 // lower rates may use extensions that the header does not show
	tag, at, ok := id3.Skim(r)
	end := r.Size
	if !ok {
		return h, false
	}
	old, hasV1 := id3.V1Fields(r) // it takes precedence
	if hasV1 {
		end -= id3.V1Size
	}
	b := r.Read(at, 7)
	_, first := ADTSFrame(b)
	if tag.Chapters != 0 || first == 0 || b[2]>>6 != 1 || r.Size > maxCounted {
		return h, false
	}
	rate, channels := int64(AACRates[b[2]>>2&15]), b[2]&1<<2|b[3]>>6
	if rate <= plain || channels < 1 || channels > 2 {
		return h, false
	}
	var frames, bits int64
	for ; at < end; frames++ {
		b := r.Read(at, 7)
		length, same := ADTSFrame(b)
		if same != first || b[6]&3 != 0 {
			return h, false
		}
		if frames < adtsBitrateFrames {
			bits += (int64(length)*8*rate/samples - bits) / (frames + 1)
		}
		at += int64(length)
	}
	h = ffprobe.Header{TimeBase: media.Rational{Num: 1, Den: rate}, Length: frames * samples, Counted: true}
	h.Audio = ffprobe.Stream{
		Codec:      "aac",
		Profile:    "LC",
		SampleRate: ffprobe.Int(rate),
		Channels:   ffprobe.Int(int64(channels)),
		Layout:     ffprobe.ChannelLayout(channels),
		BitRate:    ffprobe.Int(bits),
	}
	h.Covers = tag.Covers
	if hasV1 {
		h.Tags, ok = old.Kept(nil)
	} else {
		h.Tags, ok = tag.KeptV2()
	}
	return h, ok && at == end
}

// AACRates lists the AAC sample rates by index.
var AACRates = [13]int{96000, 88200, 64000, 48000, 44100, 32000, 24000, 22050, 16000, 12000, 11025, 8000, 7350}
