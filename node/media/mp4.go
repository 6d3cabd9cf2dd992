package media

import (
	"encoding/binary"
	"time"
)

// A movie is an MP4 file being parsed. It has one audio track, one video track, or one of each.
type movie struct {
	file        *fileReader
	info        headerInfo
	timeBase    Rational // time base of the movie
	transformed bool     // the movie's matrix transforms the video
	padding     int64    // priming samples to skip, according to iTunes
	tracks      []*track
}

// readMP4 reads the moov box, wherever it is in the file.
func readMP4(w *fileReader) (headerInfo, bool) {
	m := &movie{file: w}
	m.info.tags = map[string]Text{}
	top, ok := w.atoms(0, w.size)
	var index atom
	data := false
	for _, a := range top {
		switch a.kind {
		case "ftyp":
			m.info.tags["major_brand"] = Text(w.readUpTo(a.from, 4))
		case "free", "skip", "wide":
		case "mdat":
			data = true
		case "moov":
			ok = ok && index.kind == ""
			index = a
		default: // such as fragments
			ok = false
		}
	}
	if !ok || !data || index.kind == "" || !m.readMoov(index) {
		return headerInfo{}, false
	}
	return m.info, m.assemble()
}

// assemble combines the results of the tracks. Files with audio before video, or with several audio
// tracks, are left to FFmpeg.
func (m *movie) assemble() bool {
	for i, t := range m.tracks {
		m.info.timeBase, m.info.length = t.timeBase, t.length
		if t.video {
			if i > 0 || len(m.info.covers) > 0 {
				return false
			}
			t.stream.Type, t.stream.Start, t.stream.Duration = "video", t.timeBase.text(0), t.timeBase.text(t.length)
			m.info.video = &t.stream
			continue
		}
		if m.info.audio.Codec != "" {
			return false
		}
		if t.aac && !t.edited {
			m.info.start = Rescale(m.padding, Rational{1, t.stream.SampleRate.Count(1 << 20)}, t.timeBase)
		}
		m.info.audio = t.stream
	}
	return len(m.tracks) > 0
}

// readMoov reads the children of the moov box. FFmpeg numbers the streams in their order.
func (m *movie) readMoov(index atom) bool {
	parts, ok := m.file.atoms(index.from, index.to)
	tagged := false
	for _, a := range parts {
		switch a.kind {
		case "mvhd":
			var length int64
			b := m.file.readUpTo(a.from, 96)
			m.timeBase, length, ok = TimeHeader(b)
			ok = ok && length > 0
			if created := creationTime(b); ok && created != "" {
				m.info.tags["creation_time"] = created
			}
			m.transformed = !ok || isTransformed(b, 36)
			m.info.duration = Rescale(length, m.timeBase, Microseconds)
		case "trak":
			t := &track{file: m.file, movieTimeBase: m.timeBase, transformed: m.transformed}
			ok = !tagged && len(m.tracks) < 2 && m.timeBase.Valid() && t.read(a)
			m.tracks = append(m.tracks, t)
		case "udta":
			tagged = true
			ok = len(m.tracks) > 0 && m.userData(a)
		case "iods", "free", "skip":
		default:
			ok = false
		}
		if !ok {
			return false
		}
	}
	return ok && len(m.tracks) > 0 && m.info.duration > 0
}

// creationTime returns the time in an mvhd box as ffprobe prints it, or "" if there is none.
func creationTime(mvhd []byte) Text {
	const epoch, latest = 2082844800, 253402300799 // seconds from 1904 to 1970, and from 1970 to the end of 9999
	if len(mvhd) < 12 {
		return ""
	}
	seconds := uint64(binary.BigEndian.Uint32(mvhd[4:]))
	if mvhd[0] == 1 {
		seconds = binary.BigEndian.Uint64(mvhd[4:])
	}
	if seconds == 0 || seconds > epoch+latest {
		return ""
	}
	if seconds >= epoch { // some cameras count from 1970
		seconds -= epoch
	}
	return Text(time.Unix(int64(seconds), 0).UTC().Format("2006-01-02T15:04:05.000000Z"))
}

// userData reads the iTunes tags in a udta box.
func (m *movie) userData(a atom) bool {
	parts, ok := m.file.atoms(a.from, a.to)
	if !ok {
		return false
	}
	for _, a := range parts {
		switch a.kind {
		case "meta":
			inner, ok := m.file.atoms(a.from+4, a.to) // skip the version
			if !ok || len(inner) == 0 || inner[0].kind != "hdlr" || string(m.file.read(inner[0].from+8, 4)) != "mdir" {
				return false
			}
			for _, a := range inner {
				if a.kind == "ilst" && !m.iTunes(a) {
					return false
				}
			}
		case "free", "skip", "name":
		default: // chapters, and tags of other kinds
			return false
		}
	}
	return true
}

// TimeHeader reads the time base and duration from an mvhd or mdhd box (ISO/IEC 14496-12, sections
// 8.2.2 and 8.4.2).
func TimeHeader(b []byte) (unit Rational, duration int64, ok bool) {
	switch {
	case len(b) >= 20 && b[0] == 0:
		unit.Den, duration = int64(binary.BigEndian.Uint32(b[12:])), int64(binary.BigEndian.Uint32(b[16:]))
	case len(b) >= 32 && b[0] == 1:
		unit.Den, duration = int64(binary.BigEndian.Uint32(b[20:])), int64(binary.BigEndian.Uint64(b[24:]))
	}
	unit.Num = 1
	return unit, duration, unit.Valid() && duration >= 0
}
