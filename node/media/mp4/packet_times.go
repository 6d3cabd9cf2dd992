package mp4

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// maxMovie is the size limit of a moov box in bytes, enough for a day of video with several audio
// tracks.
const maxMovie = 256 << 20

// PacketTimes holds the timestamps of all packets of a track.
type PacketTimes struct {
	Type     string // video or audio
	TimeBase media.Rational
	Times    []int64 // when each packet is shown, in ticks, ascending
	End      int64   // of the last packet, in ticks
}

// ReadPacketTimes reads the timestamps and the duration of an MP4 that malla wrote from its index alone, as a
// player would. ok is false if anything is unclear.
func ReadPacketTimes(f io.ReaderAt, size int64) (tracks []PacketTimes, seconds float64, ok bool) {
	moov, data := loadMovie(binio.NewReader(f, size))
	unit, length, ok := timeHeader(moov.find("mvhd"))
	if !ok {
		return nil, 0, false
	}
	unlisted := int64(0) // bytes of media data
	for _, a := range data {
		unlisted += a.to - a.from
	}
	for kind, body := range moov.children {
		switch {
		case kind == "trak":
			times, listed, ok := trackPacketTimes(body, unit)
			if !ok {
				return nil, 0, false
			}
			tracks = append(tracks, times)
			unlisted -= listed
		case kind == "udta" && bytes.Contains(body, []byte("covr")): // a stream without a track
			return nil, 0, false
		}
	}
	return tracks, float64(length) * unit.Float(), unlisted == 0
}

// loadMovie returns the moov box of a file and its mdat boxes, or nil if the file is damaged or unusual.
func loadMovie(r *binio.Reader) (moov loadedBox, data []box) {
	for at := int64(0); at < r.Size; {
		a, ok := boxAt(r, at, r.Size)
		if !ok {
			return nil, nil
		}
		switch a.kind {
		case "ftyp", "free", "wide":
		case "mdat":
			data = append(data, a)
		case "moov":
			if moov != nil || a.to-at > maxMovie {
				return nil, nil
			}
			moov = r.Read(a.from, int(a.to-a.from))
		default: // such as fragments, which have indexes of their own
			return nil, nil
		}
		at = a.to
	}
	return moov, data
}

// trackPacketTimes reads the packet timestamps of a track and the total size of its packets. movie is the
// time base of the whole file.
func trackPacketTimes(trak loadedBox, movie media.Rational) (s PacketTimes, size int64, ok bool) {
	handler := trak.find("mdia", "hdlr")
	header := trak.find("mdia", "mdhd")
	unit, _, ok := timeHeader(header)
	if !ok || len(handler) < 12 {
		return s, 0, false
	}
	s.TimeBase, s.Type = unit, handlerTypes[string(handler[8:12])]
	due, ok := firstDecodingTime(trak, movie, unit)
	if !ok || s.Type != "video" && s.Type != "audio" {
		return s, 0, false
	}
	table := trak.find("mdia", "minf", "stbl")
	sizes := table.find("stsz")
	if len(sizes) < 12 || binary.BigEndian.Uint32(sizes[4:]) != 0 {
		return s, 0, false // fixed sample size: ffprobe may merge samples into one packet
	}
	sizes = sizes[12:]
	lengths := table.find("stts")
	late := table.find("ctts")
	steps, ok := expandRuns(lengths, len(sizes)/4)
	if !ok {
		return s, 0, false
	}
	offsets := make([]int64, len(steps))
	if late != nil {
		offsets, ok = expandRuns(late, len(steps))
		if !ok {
			return s, 0, false
		}
	}
	for i, step := range steps {
		at := due + offsets[i]
		s.Times, s.End = append(s.Times, at), max(s.End, at+step)
		size += int64(binary.BigEndian.Uint32(sizes[4*i:]))
		due += step
	}
	slices.Sort(s.Times)
	return s, size, true
}

// expandRuns decodes a run-length table, which must hold exactly n values.
func expandRuns(table []byte, n int) (values []int64, ok bool) {
	if len(table) < 8 {
		return nil, false
	}
	values = make([]int64, 0, n)
	for b := table[8:]; len(b) >= 8; b = b[8:] {
		count, value := int(binary.BigEndian.Uint32(b)), int64(int32(binary.BigEndian.Uint32(b[4:])))
		if count > n-len(values) {
			return nil, false
		}
		for range count {
			values = append(values, value)
		}
	}
	return values, len(values) == n
}

// firstDecodingTime returns the decoding time of a track's first packet in the track's time base. An edit
// list may begin with a pause, followed by the start position in the track (ISO/IEC 14496-12,
// section 8.6.6).
func firstDecodingTime(trak loadedBox, movie, unit media.Rational) (delay int64, ok bool) {
	list := trak.find("edts", "elst")
	if list == nil {
		return 0, true
	}
	if len(list) < 8 || list[0] > 1 {
		return 0, false
	}
	for edits := list[8:]; ; {
		var length, from int64
		switch {
		case list[0] == 0 && len(edits) >= 12:
			length, from = int64(binary.BigEndian.Uint32(edits)), int64(int32(binary.BigEndian.Uint32(edits[4:])))
			edits = edits[12:]
		case list[0] == 1 && len(edits) >= 20:
			length, from = int64(binary.BigEndian.Uint64(edits)), int64(binary.BigEndian.Uint64(edits[8:]))
			edits = edits[20:]
		default:
			return 0, false
		}
		if from >= 0 {
			return delay - from, len(edits) == 0
		}
		delay += media.Rescale(length, movie, unit)
	}
}
