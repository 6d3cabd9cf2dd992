package matroska

import (
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// Layout walks the elements of the first segment.
func Layout(r io.ReaderAt) (demux.Layout, error) {
	all := demux.Layout{Whole: true}
	_, size, n, err := readHeader(r, 0)
	if err != nil || size < 0 {
		return all, err
	}
	pos := n + size
	id, _, n, err := readHeader(r, pos)
	if err != nil || id != idSegment {
		return all, err
	}
	pos += n
	lay := all
	for range demux.MaxElements {
		id, size, n, err := readHeader(r, pos)
		switch {
		case err != nil:
			return lay, err
		case size < 0:
			return all, nil // unknown size, as in a live recording
		}
		addToLayout(&lay, id, media.Span{From: pos, To: pos + n}, size)
		if len(lay.Head) > media.MaxSpans {
			return all, nil
		}
		pos += n + size
	}
	return all, nil
}

// addToLayout adds an element of the segment, given its header and the size of its content.
func addToLayout(l *demux.Layout, id uint64, header media.Span, size int64) {
	switch id {
	case idCluster:
		l.Clusters = append(l.Clusters, header.From)
	case idVoid:
		l.Head = append(l.Head, header)
	default:
		l.Head = append(l.Head, media.Span{From: header.From, To: header.To + size})
		l.Whole = l.Whole && id != idCues
	}
}

// Outline adds the elements before the first cluster and those that the seek heads point to. Cues
// are skipped, since only seeking reads them.
func Outline(o *demux.Outliner) {
	first, ok := eachPart(o.File, func(p segmentPart) {
		if p.id == idCues || p.id == idVoid {
			o.Add(p.from, p.at-p.from)
		} else {
			o.Add(p.from, p.to-p.from)
		}
	})
	if ok {
		o.Add(first, o.PacketBytes)
	}
}

// PacketSpan returns the span from the first cluster of a Matroska file to the next other element.
func PacketSpan(r *binio.Reader) media.Span {
	var parts []int64
	first, _ := eachPart(r, func(p segmentPart) { parts = append(parts, p.from) })
	s := media.Span{From: first, To: r.Size}
	for _, at := range parts {
		if at > first {
			s.To = min(s.To, at)
		}
	}
	return s
}
