package mp4

import (
	"cmp"
	"encoding/binary"
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// Layout walks the boxes of ISO/IEC 14496-12, section 4.2.
func Layout(r io.ReaderAt) (demux.Layout, error) {
	lay := demux.Layout{Whole: true}
	var head [16]byte
	pos := int64(0)
	for range demux.MaxElements {
		if n, err := r.ReadAt(head[:], pos); n < 8 {
			return lay, err
		}
		h, _ := parseBoxHeader(head[:])
		size := h.size & (1<<62 - 1)
		end := pos + size
		if size == 0 {
			end = 1 << 62
		}
		switch kind := h.kind; {
		case size != 0 && size < 8:
			return lay, nil
		case kind == "moof": // fragmented: the indexes are spread over the file
			lay.Whole, lay.First = true, pos
			return lay, nil
		case kind == "mdat" || kind == "free" || kind == "skip" || kind == "wide":
			lay.Head = append(lay.Head, media.Span{From: pos, To: pos + 16})
			if kind == "mdat" && lay.First == 0 {
				lay.First = pos
			}
		default:
			lay.Head = append(lay.Head, media.Span{From: pos, To: end})
			lay.Whole = lay.Whole && kind != "moov"
		}
		if len(lay.Head) > media.MaxSpans {
			return demux.Layout{Whole: true}, nil
		}
		pos = end
	}
	return demux.Layout{Whole: true}, nil
}

// Outline adds all boxes but the media data. The fragment index at the end of the file has its length
// in its last bytes (ISO/IEC 14496-12, section 8.8.11).
func Outline(o *demux.Outliner) {
	lay, _ := Layout(o.File)
	o.Spans = append(o.Spans, lay.Head...)
	o.Indexed = !lay.Whole
	o.Add(lay.First, o.PacketBytes)
	outlineFragments(o, lay.First)
	if b := o.File.Read(o.File.Size-16, 16); b != nil && string(b[4:8]) == "mfro" {
		n := int64(binary.BigEndian.Uint32(b[12:]))
		o.Add(max(0, o.File.Size-n), n)
	}
}

// outlineFragments adds the headers of the first fragments from pos on. ffprobe reads several seconds of
// them, however large they are.
func outlineFragments(o *demux.Outliner, pos int64) {
	for range 500 {
		h, _ := parseBoxHeader(o.File.Read(pos, 8))
		if h.kind != "moof" && h.kind != "mdat" || h.size < 8 {
			return
		}
		if h.kind == "moof" {
			o.Add(pos, h.size)
		}
		pos += h.size
	}
}

// PacketSpan returns the span from the first to the last mdat box of an MP4 file.
func PacketSpan(r *binio.Reader) (s media.Span) {
	all, ok := boxesIn(r, 0, r.Size)
	if !ok {
		lay, _ := Layout(r)
		return media.Span{From: lay.First, To: r.Size}
	}
	for _, a := range all {
		if a.kind != "mdat" || a.from == a.to {
			continue
		}
		s.To = a.to
		s.From = cmp.Or(s.From, a.from)
	}
	return s
}
