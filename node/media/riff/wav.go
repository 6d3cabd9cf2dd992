package riff

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// SkimWAV reads the chunks around the audio data.
func SkimWAV(r *binio.Reader) (h ffprobe.Header, ok bool) {
	if b := r.Read(0, 12); b == nil || string(b[:4]) != "RIFF" { // RF64 or BW64, for files over 4 GB
		return h, false
	}
	var said tagmap.Fields
	var tag *id3.Tag
	var inTag *binio.Reader
	var frame int64 // bytes per sample across all channels
	for at := int64(12); at < r.Size; {
		b := r.Read(at, 8)
		if b == nil || r.Err != nil {
			return h, false
		}
		kind, n := string(b[:4]), int64(binary.LittleEndian.Uint32(b[4:]))
		at += 8
		if kind == "data" {
			n += (r.Size - at - n) >> 32 << 32 // the length of a long recording has overflowed
		}
		if n > r.Size-at {
			return h, false
		}
		switch kind {
		case "fmt ":
			ok = frame == 0
			frame = readPCMFormat(&h.Audio, r.ReadUpTo(at, int(min(n, 40))))
		case "data":
			// S/PDIF surround audio instead of PCM.
			ok = frame > 0 && n > 0 && h.Length == 0 && !bytes.Contains(r.ReadUpTo(at, binio.PageSize), []byte("\x72\xf8\x1f\x4e"))
			if ok {
				h.Length = n * 8 / (frame * 8)
			}
		case "LIST":
			ok = n > 4
			if ok && string(r.Read(at, 4)) == "INFO" {
				ok = readInfoList(&said, r, at+4, at+n)
			}
		case "bext": // Broadcast Wave, which starts with a description
			value, _, _ := strings.Cut(string(r.ReadUpTo(at, int(min(n, 256)))), "\x00")
			if _, twice := said.Values["comment"]; n < 602 || twice {
				return h, false
			}
			if value != "" {
				said.SetIfAbsent("comment", value)
			}
		case "id3 ", "ID3 ":
			if tag != nil {
				return h, false
			}
			inTag = r.Section(at, n)
			tag, _, ok = id3.Skim(inTag)
			ok = ok && tag.Chapters == 0
		case "JUNK", "PAD ", "fact", "PEAK", "FLLR", "smpl", "inst":
		default: // such as cue points, which are chapters
			ok = false
		}
		if !ok || frame == 0 && kind == "fmt " {
			return h, false
		}
		at += n + n&1
	}
	h.TimeBase = media.Rational{Num: 1, Den: h.Audio.SampleRate.Count(1 << 30)}
	if tag != nil {
		h.Covers = tag.Covers
	}
	if tag != nil && len(said.Order) == 0 {
		h.Tags, ok = tag.KeptV2()
	} else {
		h.Tags, ok = said.Kept(riffNames)
	}
	return h, ok && h.Length > 0 && (tag == nil || inTag.Err == nil)
}

// readPCMFormat reads the fmt chunk of a PCM file. It returns the bytes per sample across all channels, or
// zero for other formats.
func readPCMFormat(s *ffprobe.Stream, b []byte) int64 {
	if len(b) < 16 {
		return 0
	}
	kind, channels, rate := binary.LittleEndian.Uint16(b), binary.LittleEndian.Uint16(b[2:]), binary.LittleEndian.Uint32(b[4:])
	frame, bits := binary.LittleEndian.Uint16(b[12:]), binary.LittleEndian.Uint16(b[14:])
	if channels < 1 || channels > 2 || rate == 0 || frame != channels*(bits/8) || binary.LittleEndian.Uint32(b[8:]) != rate*uint32(frame) {
		return 0
	}
	if kind == 0xfffe { // WAVE_FORMAT_EXTENSIBLE, with a channel mask
		const rest = "\x00\x00\x00\x00\x10\x00\x80\x00\x00\xaa\x00\x38\x9b\x71"
		places := map[uint32]uint16{4: 1, 3: 2}
		if len(b) != 40 || string(b[26:]) != rest || binary.LittleEndian.Uint16(b[18:]) != bits || places[binary.LittleEndian.Uint32(b[20:])] != channels {
			return 0
		}
		kind, s.Layout = binary.LittleEndian.Uint16(b[24:]), ffprobe.ChannelLayout(channels)
	} else if len(b) > 18 {
		return 0
	}
	switch {
	case kind == 1 && bits == 8:
		s.Codec = "pcm_u8"
	case kind == 1 && (bits == 16 || bits == 24 || bits == 32):
		s.Codec = media.Text(fmt.Sprintf("pcm_s%dle", bits))
	case kind == 3 && (bits == 32 || bits == 64):
		s.Codec = media.Text(fmt.Sprintf("pcm_f%dle", bits))
	default:
		return 0
	}
	s.SampleRate, s.Channels, s.BitRate = ffprobe.Int(int64(rate)), ffprobe.Int(int64(channels)), ffprobe.Int(int64(rate)*int64(frame)*8)
	return int64(frame)
}
