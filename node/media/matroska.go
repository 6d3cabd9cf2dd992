package media

import (
	"bytes"
	"errors"
	"io"
)

// outlineMatroska adds the elements before the first cluster and those that the seek heads point to. Cues
// are skipped, since only seeking reads them.
func (o *outliner) outlineMatroska() {
	first, ok := o.file.segment(func(p segmentPart) {
		if p.id == idCues || p.id == idVoid {
			o.add(p.from, p.at-p.from)
		} else {
			o.add(p.from, p.to-p.from)
		}
	})
	if ok {
		o.add(first, o.first)
	}
}

// A segmentPart is a child of a Matroska segment other than a cluster.
type segmentPart struct {
	id           uint64
	from, at, to int64 // offsets of its header, its content and its end
}

// segment calls each for the elements before the first cluster and those that the seek heads point
// to. It returns the offset of the first cluster.
func (w *fileReader) segment(each func(segmentPart)) (first int64, ok bool) {
	_, size, n, err := element(w, 0)
	if err != nil || size < 0 {
		return 0, false
	}
	pos := n + size
	id, _, n, err := element(w, pos)
	if err != nil || id != idSegment {
		return 0, false
	}
	begin := pos + n
	seen := map[int64]bool{}
	var named []int64
	part := func(pos int64) (next int64) {
		id, size, n, err := element(w, pos)
		if err != nil || id == idCluster || size < 0 || seen[pos] || len(seen) > maxSpans {
			return 0
		}
		seen[pos] = true
		if id == idSeekHead && len(named) < maxSpans {
			named = append(named, seekHead(w.readUpTo(pos+n, int(min(size, mib))), begin)...)
		}
		each(segmentPart{id, pos, pos + n, pos + n + size})
		return pos + n + size
	}
	for next := begin; next != 0; {
		first, next = next, part(next)
	}
	for i := 0; i < len(named); i++ { // named grows, since a seek head may point to another
		part(named[i])
	}
	return first, true
}

// seekHead returns the file offsets in a seek head, for a segment that starts at begin (RFC 9559,
// section 5.1.1).
func seekHead(b []byte, begin int64) []int64 {
	var all []int64
	for _, seek := range elements(b) {
		for _, e := range elements(seek.body) {
			if e.id == idSeekPosition && len(e.body) <= 8 {
				var to uint64
				for _, c := range e.body {
					to = to<<8 | uint64(c)
				}
				if to < 1<<62 {
					all = append(all, begin+int64(to))
				}
			}
		}
	}
	return all
}

type ebml struct {
	id   uint64
	body []byte
}

// elements returns the EBML elements in b, up to the first truncated one.
func elements(b []byte) []ebml {
	var all []ebml
	for len(b) > 0 {
		id, size, n, err := element(bytes.NewReader(b), 0)
		if err != nil && !errors.Is(err, io.EOF) || n == 0 || size < 0 || size > int64(len(b))-n {
			break
		}
		all = append(all, ebml{id, b[n : n+size]})
		b = b[n+size:]
	}
	return all
}

// firstCluster returns the offset of the first cluster, or 0.
func (w *fileReader) firstCluster() int64 {
	first, _ := w.segment(func(segmentPart) {})
	return first
}
