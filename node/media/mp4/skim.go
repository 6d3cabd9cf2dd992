package mp4

import (
	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// A movie is an MP4 file being parsed. It has one audio track, one video track, or one of each.
type movie struct {
	file        *binio.Reader
	info        ffprobe.Header
	timeBase    media.Rational // time base of the movie
	transformed bool           // the movie's matrix transforms the video
	padding     int64          // priming samples to skip, according to iTunes
	tracks      []*track
}

// Skim reads the moov box, wherever it is in the file.
func Skim(r *binio.Reader) (ffprobe.Header, bool) {
	m := &movie{file: r}
	m.info.Tags = map[string]media.Text{}
	top, ok := boxesIn(r, 0, r.Size)
	var index box
	data := false
	for _, a := range top {
		switch a.kind {
		case "ftyp":
			m.info.Tags["major_brand"] = media.Text(r.ReadUpTo(a.from, 4))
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
		return ffprobe.Header{}, false
	}
	return m.info, m.assemble()
}

// assemble combines the results of the tracks. Files with audio before video, or with several audio
// tracks, are left to FFmpeg.
func (m *movie) assemble() bool {
	for i, t := range m.tracks {
		m.info.TimeBase, m.info.Length = t.timeBase, t.length
		if t.video {
			if i > 0 || len(m.info.Covers) > 0 {
				return false
			}
			t.stream.Type, t.stream.Start, t.stream.Duration = "video", ffprobe.Seconds(t.timeBase, 0), ffprobe.Seconds(t.timeBase, t.length)
			m.info.Video = &t.stream
			continue
		}
		if m.info.Audio.Codec != "" {
			return false
		}
		if t.aac && !t.edited {
			m.info.Start = media.Rescale(m.padding, media.Rational{Num: 1, Den: t.stream.SampleRate.Count(1 << 20)}, t.timeBase)
		}
		m.info.Audio = t.stream
	}
	return len(m.tracks) > 0
}

// readMoov reads the children of the moov box. FFmpeg numbers the streams in their order.
func (m *movie) readMoov(index box) bool {
	parts, ok := boxesIn(m.file, index.from, index.to)
	tagged := false
	for _, a := range parts {
		switch a.kind {
		case "mvhd":
			var length int64
			b := m.file.ReadUpTo(a.from, 96)
			m.timeBase, length, ok = timeHeader(b)
			ok = ok && length > 0
			if created := creationTime(b); ok && created != "" {
				m.info.Tags["creation_time"] = created
			}
			m.transformed = !ok || isTransformed(b, 36)
			m.info.Duration = media.Rescale(length, m.timeBase, media.Microseconds)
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
	return ok && len(m.tracks) > 0 && m.info.Duration > 0
}

// userData reads the iTunes tags in a udta box.
func (m *movie) userData(a box) bool {
	parts, ok := boxesIn(m.file, a.from, a.to)
	if !ok {
		return false
	}
	for _, a := range parts {
		switch a.kind {
		case "meta":
			inner, ok := boxesIn(m.file, a.from+4, a.to) // skip the version
			if !ok || len(inner) == 0 || inner[0].kind != "hdlr" || string(m.file.Read(inner[0].from+8, 4)) != "mdir" {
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
