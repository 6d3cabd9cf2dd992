package matroska

import (
	"malla/node/media"
	"malla/node/media/internal/binio"
)

// A segmentPart is a child of a Matroska segment other than a cluster.
type segmentPart struct {
	id           uint64
	from, at, to int64 // offsets of its header, its content and its end
}

// eachPart calls each for the elements before the first cluster and those that the seek heads point
// to. It returns the offset of the first cluster.
func eachPart(r *binio.Reader, each func(segmentPart)) (first int64, ok bool) {
	_, size, n, err := readHeader(r, 0)
	if err != nil || size < 0 {
		return 0, false
	}
	pos := n + size
	id, _, n, err := readHeader(r, pos)
	if err != nil || id != idSegment {
		return 0, false
	}
	begin := pos + n
	seen := map[int64]bool{}
	var named []int64
	left := int64(1 << 20) // bytes of all seek heads together
	part := func(pos int64) (next int64) {
		id, size, n, err := readHeader(r, pos)
		if err != nil || id == idCluster || size < 0 || seen[pos] || len(seen) > media.MaxSpans {
			return 0
		}
		seen[pos] = true
		if id == idSeekHead && len(named) < media.MaxSpans {
			body := r.ReadUpTo(pos+n, int(min(size, left)))
			left -= int64(len(body))
			named = append(named, seekHead(body, begin)...)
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
	for seek := range eachElement(b) {
		for e := range eachElement(seek.body) {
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

// FirstCluster returns the offset of the first cluster, or 0.
func FirstCluster(r *binio.Reader) int64 {
	first, _ := eachPart(r, func(segmentPart) {})
	return first
}

// hasWholeSegment reports whether a Matroska file is as large as its header says.
func hasWholeSegment(r *binio.Reader) bool {
	_, head, n, err := readHeader(r, 0)
	if err != nil {
		return false
	}
	_, size, m, err := readHeader(r, n+head)
	return err == nil && n+head+m+size <= r.Size
}
