package mpegaudio

import (
	"bytes"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/ffprobe"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
)

// mp3TimeBase is FFmpeg's time base for MP3. Every sample rate divides its denominator.
var mp3TimeBase = media.Rational{Num: 1, Den: 14112000}

const (
	// sameFrames masks the header bits in which FFmpeg requires the first two frames to agree.
	sameFrames = 0xfffe0ccf
	// mp3ReadSize is how many bytes FFmpeg reads of an MP3 at once.
	mp3ReadSize = 1024
	// maxCounted is the size in bytes of the largest file whose frames are counted here.
	maxCounted = 512 << 20
)

// SkimMP3 reads the tags, and the frame count from the first frame. If there is none, it counts the
// frames.
func SkimMP3(r *binio.Reader) (ffprobe.Header, bool) {
	t, at, ok := id3.Skim(r)
	if !ok {
		return ffprobe.Header{}, false
	}
	h := ffprobe.Header{TimeBase: mp3TimeBase, Covers: t.Covers, Chapters: t.Chapters}
	h.Tags, ok = t.Kept()
	if !ok {
		return ffprobe.Header{}, false
	}
	var count mp3Count
	if first, ok := frameAt(r, at); ok {
		count, ok = first.count(r, at)
		if !ok {
			return ffprobe.Header{}, false
		}
		if count.present {
			at += int64(first.length)
		}
	}
	at, second, ok := firstMPEG(r, at)
	if !ok || count.present && count.sampleRate != second.rate {
		return ffprobe.Header{}, false
	}
	frames := count.frames
	if !count.present {
		frames, ok = countMPEG(r, at, second)
		if !ok {
			return ffprobe.Header{}, false
		}
		h.Counted = true
	}
	ticks := mp3TimeBase.Den / int64(second.rate)
	h.Start = int64(count.delay) * ticks
	h.Length = frames * int64(second.samples) * ticks
	h.Audio = ffprobe.Stream{
		Codec:      "mp3",
		SampleFmt:  "fltp",
		SampleRate: ffprobe.Int(int64(second.rate)),
		Channels:   "2",
		Layout:     "stereo",
		BitRate:    ffprobe.Int(count.rate),
	}
	if second.channels == 1 {
		h.Audio.Channels, h.Audio.Layout = "1", "mono"
	}
	if count.rate == 0 {
		rate, steady, sure := firstRate(r, at)
		if !steady && (count.present || !sure) { // we cannot tell which frames FFmpeg would average
			return ffprobe.Header{}, false
		}
		h.Audio.BitRate = ffprobe.Int(rate)
	}
	return h, true
}

// mp3Junk is how many bytes FFmpeg searches for the first frame.
const mp3Junk = 64 << 10

// firstMPEG finds the first frame at or after an offset that is followed by another frame. Taggers
// may leave zeros before it, and editors half a frame.
func firstMPEG(r *binio.Reader, at int64) (int64, mpegFrameHead, bool) {
	for end := at + mp3Junk; at < end; at++ {
		var ok bool
		at, ok = syncMPEG(r, at)
		if !ok || at >= end {
			break
		}
		if h, ok := frameAt(r, at); ok {
			if next, ok := frameAt(r, at+int64(h.length)); ok && h.header&sameFrames == next.header&sameFrames {
				return at, h, true
			}
		}
	}
	return 0, mpegFrameHead{}, false
}

// syncMPEG finds the next offset at which any MPEG audio frame could start.
func syncMPEG(r *binio.Reader, at int64) (int64, bool) {
	for at+4 <= r.Size {
		b := r.ReadUpTo(at, 4<<10)
		for i := 0; i+4 <= len(b); i++ {
			next := bytes.IndexByte(b[i:len(b)-3], 0xff)
			if next < 0 {
				break
			}
			i += next
			if length, _ := mpegFrame(b[i:]); length > 0 {
				return at + int64(i), true
			}
		}
		if len(b) < 4 {
			break
		}
		at += int64(len(b) - 3)
	}
	return 0, false
}

// countMPEG counts the frames from an offset to the end as FFmpeg does. It skips junk between
// frames, but junk at the end counts as a frame unless it is a tag. ok is false if the frames
// differ in format.
func countMPEG(r *binio.Reader, at int64, first mpegFrameHead) (frames int64, ok bool) {
	const kind = 0xfffe0c00 // header bits for version, layer and sample rate
	if r.Size > maxCounted {
		return 0, false
	}
	for at < r.Size {
		h, ok := frameAt(r, at)
		if !ok {
			if at == ape.AudioEnd(r) {
				return frames, true
			}
			at, ok = syncMPEG(r, at)
			if !ok {
				return frames + 1, r.Err == nil
			}
			h, ok = frameAt(r, at)
		}
		if !ok || h.header&kind != first.header&kind || h.channels != first.channels {
			return 0, false
		}
		frames++
		at += int64(h.length)
	}
	return frames, r.Err == nil
}

// firstRate returns the bitrate that FFmpeg reports for a file without a frame count: the mean of
// the frames that start in the data it reads while probing. steady means that they all have the
// same bitrate. sure is false if they vary and there is junk between them.
func firstRate(r *binio.Reader, at int64) (rate int64, steady, sure bool) {
	const looked = 50 // frames
	read, begin := int64(0), at
	steady = true
	for n := int64(1); (n <= looked || at+4 <= begin+read) && at < r.Size; n++ {
		h, ok := frameAt(r, at)
		if !ok {
			tagged := r.Size-at <= id3.V1Size
			return rate, steady && tagged, steady || tagged
		}
		steady = steady && (n == 1 || h.bits == rate)
		rate += (h.bits - rate) / n
		at += int64(h.length)
		if n <= looked {
			read = (at - begin + mp3ReadSize - 1) / mp3ReadSize * mp3ReadSize
		}
	}
	return rate, steady, true
}

// FirstAudioFrame returns the offset of the first MP3 frame with audio from at on, or at if there is none.
func FirstAudioFrame(r *binio.Reader, at int64) int64 {
	if first, frame, ok := firstMPEG(r, at); ok {
		at = first
		if count, _ := frame.count(r, at); count.present {
			at += int64(frame.length)
		}
	}
	return at
}

// SilentMP3With returns a silent MP3 with a picture of that MIME type as its cover.
func SilentMP3With(picture []byte, kind string) []byte {
	silence := append([]byte{0xff, 0xfb, 0x90, 0x64}, make([]byte, 413)...) // one layer III frame
	return append(id3.EncodeCover(picture, kind), bytes.Repeat(silence, 2*minFrameChain)...)
}
