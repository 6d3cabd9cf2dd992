package media

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
)

// riffNames maps lower-case chunk IDs to ffprobe's tag names.
var riffNames = map[string]string{
	"iart": "artist", "icmt": "comment", "icop": "copyright", "icrd": "date", "ignr": "genre", "ilng": "language",
	"inam": "title", "iprd": "album", "iprt": "track", "itrk": "track",
}

// readWAV reads the chunks around the audio data.
func readWAV(w *fileReader) (s headerInfo, ok bool) {
	if b := w.read(0, 12); b == nil || string(b[:4]) != "RIFF" { // RF64 or BW64, for files over 4 GB
		return s, false
	}
	var said tagSet
	var tag *id3Tag
	var inTag *fileReader
	var frame int64 // bytes per sample across all channels
	for at := int64(12); at < w.size; {
		b := w.read(at, 8)
		if b == nil || w.err != nil {
			return s, false
		}
		kind, n := string(b[:4]), int64(binary.LittleEndian.Uint32(b[4:]))
		if at += 8; kind == "data" {
			n += (w.size - at - n) >> 32 << 32 // the length of a long recording has overflowed
		}
		if n > w.size-at {
			return s, false
		}
		switch kind {
		case "fmt ":
			ok = frame == 0
			frame = s.audio.readPCMFormat(w.readUpTo(at, int(min(n, 40))))
		case "data":
			// S/PDIF surround audio instead of PCM.
			ok = frame > 0 && n > 0 && s.length == 0 && !bytes.Contains(w.readUpTo(at, pageSize), []byte("\x72\xf8\x1f\x4e"))
			if ok {
				s.length = n * 8 / (frame * 8)
			}
		case "LIST":
			ok = n > 4
			if ok && string(w.read(at, 4)) == "INFO" {
				ok = said.riff(w, at+4, at+n)
			}
		case "bext": // Broadcast Wave, which starts with a description
			value, _, _ := strings.Cut(string(w.readUpTo(at, int(min(n, 256)))), "\x00")
			if _, twice := said.values["comment"]; n < 602 || twice {
				return s, false
			}
			if value != "" {
				said.setIfAbsent("comment", value)
			}
		case "id3 ", "ID3 ":
			if tag != nil {
				return s, false
			}
			inTag = w.section(at, n)
			tag, _, ok = readID3(inTag)
			ok = ok && tag.chapters == 0
		case "JUNK", "PAD ", "fact", "PEAK", "FLLR", "smpl", "inst":
		default: // such as cue points, which are chapters
			ok = false
		}
		if !ok || frame == 0 && kind == "fmt " {
			return s, false
		}
		at += n + n&1
	}
	s.timeBase = Rational{1, s.audio.SampleRate.Count(1 << 30)}
	if tag != nil {
		s.covers = tag.covers
	}
	if tag != nil && len(said.order) == 0 {
		s.tags, ok = tag.id3Tags()
	} else {
		s.tags, ok = said.kept(riffNames)
	}
	return s, ok && s.length > 0 && (tag == nil || inTag.err == nil)
}

// readPCMFormat reads the fmt chunk of a PCM file. It returns the bytes per sample across all channels, or
// zero for other formats.
func (s *streamJSON) readPCMFormat(b []byte) int64 {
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
		kind, s.Layout = binary.LittleEndian.Uint16(b[24:]), channelLayout(channels)
	} else if len(b) > 18 {
		return 0
	}
	switch {
	case kind == 1 && bits == 8:
		s.Codec = "pcm_u8"
	case kind == 1 && (bits == 16 || bits == 24 || bits == 32):
		s.Codec = Text(fmt.Sprintf("pcm_s%dle", bits))
	case kind == 3 && (bits == 32 || bits == 64):
		s.Codec = Text(fmt.Sprintf("pcm_f%dle", bits))
	default:
		return 0
	}
	s.SampleRate, s.Channels, s.BitRate = intText(int64(rate)), intText(int64(channels)), intText(int64(rate)*int64(frame)*8)
	return int64(frame)
}

// riff reads the tags in an INFO list.
func (l *tagSet) riff(w *fileReader, at, end int64) bool {
	for at+8 <= end {
		b := w.read(at, 8)
		if b == nil {
			return false
		}
		n := int64(binary.LittleEndian.Uint32(b[4:]))
		if at += 8; n > end-at || n > maxComment || b[0] == 0 {
			return false
		}
		name := strings.ToLower(string(b[:4]))
		if _, twice := l.values[name]; twice {
			return false
		}
		value, _, _ := strings.Cut(string(w.readUpTo(at, int(n+n&1))), "\x00")
		l.setIfAbsent(name, value)
		at += n + n&1
	}
	return true
}
