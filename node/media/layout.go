package media

import (
	"encoding/binary"
	"errors"
	"io"
	"sort"
)

// A layout says where a container keeps the data that its demuxer needs besides the packets.
type layout struct {
	head       []Span
	whole      bool    // the demuxer reads the whole file
	uncuttable string  // why the video cannot be cut
	clusters   []int64 // offsets at which reading can start, ascending; nil means anywhere
	first      int64   // offset of the first packets
}

// entry returns the offset at which to start reading to get the packet at pos.
func (l layout) entry(pos int64) int64 {
	i := sort.Search(len(l.clusters), func(i int) bool { return l.clusters[i] > pos })
	if i == 0 {
		return pos
	}
	return l.clusters[i-1]
}

// maxElements limits how many elements of a container are visited.
const maxElements = 200_000

// layoutIn scans the top-level elements of a file. A structure that it cannot parse is not an
// error: the whole file is needed then.
func layoutIn(f io.ReaderAt, c Container) (lay layout, err error) {
	switch c {
	case MOV:
		lay, err = movLayout(f)
	case Matroska, WebM:
		lay, err = matroskaLayout(f)
	case AVI:
		lay, err = aviLayout(f)
	case DV: // frames of one size, and nothing else
	default:
		lay.whole = true
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return lay, err
}

// movLayout walks the boxes of ISO/IEC 14496-12, section 4.2.
func movLayout(r io.ReaderAt) (layout, error) {
	lay := layout{whole: true}
	var head [16]byte
	pos := int64(0)
	for range maxElements {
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
			lay.whole, lay.first = true, pos
			return lay, nil
		case kind == "mdat" || kind == "free" || kind == "skip" || kind == "wide":
			lay.head = append(lay.head, Span{pos, pos + 16})
			if kind == "mdat" && lay.first == 0 {
				lay.first = pos
			}
		default:
			lay.head = append(lay.head, Span{pos, end})
			lay.whole = lay.whole && kind != "moov"
		}
		if len(lay.head) > maxSpans {
			return layout{whole: true}, nil
		}
		pos = end
	}
	return layout{whole: true}, nil
}

// Elements of Matroska, RFC 9559.
const (
	idSegment = 0x18538067
	idCluster = 0x1f43b675
	idCues    = 0x1c53bb6b
	idVoid    = 0xec

	idInfo         = 0x1549a966
	idAttachments  = 0x1941a469
	idTimestamp    = 0xe7
	idSimpleBlock  = 0xa3
	idSeekHead     = 0x114d9b74
	idSeekPosition = 0x53ac
)

// matroskaLayout walks the elements of the first segment.
func matroskaLayout(r io.ReaderAt) (layout, error) {
	all := layout{whole: true}
	_, size, n, err := element(r, 0)
	if err != nil || size < 0 {
		return all, err
	}
	pos := n + size
	id, _, n, err := element(r, pos)
	if err != nil || id != idSegment {
		return all, err
	}
	pos += n
	lay := all
	for range maxElements {
		id, size, n, err := element(r, pos)
		switch {
		case err != nil:
			return lay, err
		case size < 0:
			return all, nil // unknown size, as in a live recording
		}
		if lay.addMatroska(id, Span{pos, pos + n}, size); len(lay.head) > maxSpans {
			return all, nil
		}
		pos += n + size
	}
	return all, nil
}

// addMatroska adds an element of the segment, given its header and the size of its content.
func (l *layout) addMatroska(id uint64, header Span, size int64) {
	switch id {
	case idCluster:
		l.clusters = append(l.clusters, header.From)
	case idVoid:
		l.head = append(l.head, header)
	default:
		l.head = append(l.head, Span{header.From, header.To + size})
		l.whole = l.whole && id != idCues
	}
}

// element reads the header of an EBML element (RFC 8794). It returns the ID, the content size (-1
// if unknown) and the header's length.
func element(r io.ReaderAt, pos int64) (id uint64, size, head int64, err error) {
	var b [12]byte
	n, err := r.ReadAt(b[:], pos)
	if n < 2 {
		return 0, 0, 0, err
	}
	idLen := 1
	for mask := byte(0x80); mask != 0 && b[0]&mask == 0; mask >>= 1 {
		idLen++
	}
	if idLen > 4 || n < idLen+1 {
		return 0, 0, 0, io.ErrUnexpectedEOF
	}
	for _, c := range b[:idLen] {
		id = id<<8 | uint64(c)
	}
	length, sizeLen := ebmlSize(b[idLen:n])
	if sizeLen == 0 {
		return 0, 0, 0, io.ErrUnexpectedEOF
	}
	size = int64(length)
	if length >= 1<<(7*sizeLen)-1 {
		size = -1
	}
	return id, size, int64(idLen + sizeLen), nil
}

// aviLayout walks the chunks of a RIFF file. Without an index at its end an
// AVI can only be read from its beginning.
func aviLayout(r io.ReaderAt) (layout, error) {
	var lay layout
	var head [12]byte
	if _, err := r.ReadAt(head[:], 0); err != nil {
		return lay, err
	}
	lay.uncuttable = "It is an AVI without an index."
	pos := int64(12)
	for range maxSpans {
		if n, err := r.ReadAt(head[:], pos); n < 12 {
			return lay, err
		}
		end := pos + 8 + int64(binary.LittleEndian.Uint32(head[4:]))
		end += end & 1
		switch kind, list := string(head[:4]), string(head[8:]); {
		case kind == "LIST" && list == "movi":
			lay.head = append(lay.head, Span{pos, pos + 12})
			if lay.first == 0 {
				lay.first = pos
			}
		case kind == "RIFF": // OpenDML: the indexes are spread over the file
			lay.whole, lay.uncuttable = true, ""
			return lay, nil
		default:
			lay.head = append(lay.head, Span{pos, end})
			if kind == "idx1" {
				lay.uncuttable = ""
			}
		}
		pos = end
	}
	return lay, nil
}
