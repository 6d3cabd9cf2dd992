package matroska

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"math/bits"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// ErrUnlisted means that a [BlockLister] has given up.
var ErrUnlisted = errors.New("not a plain Matroska file")

// maxListedBlocks keeps a [BlockLister] near 24 MB. It is enough for 11 hours at 25 frames a second.
const maxListedBlocks = 1_000_000

// A BlockLister lists the blocks of the first video track of a Matroska file (RFC 9559) that is written
// to it, in pieces of any size. It gives up on anything damaged or unusual. The zero value is ready.
type BlockLister struct {
	size    int64  // bytes written
	next    int64  // offset of the next element
	pending []byte // from next on, if that is too little to read the element
	failed  bool

	open    []openElement // around next, the outermost first
	layout  demux.Layout
	tracks  []uint64 // numbers
	video   uint64   // number of the listed track
	cluster int64    // its time in ticks, or -1
	grouped int      // number of packets before the current block group
	packets []demux.Packet
}

type openElement struct {
	id  uint64
	end int64
}

// Size returns the number of bytes written.
func (l *BlockLister) Size() int64 { return l.size }

// Write takes the next bytes of the file. Its only error is [ErrUnlisted].
func (l *BlockLister) Write(b []byte) (int, error) {
	data := b
	l.size += int64(len(b))
	if len(l.pending) > 0 {
		data, l.pending = append(l.pending, b...), nil
	}
	for !l.failed && l.next < l.size {
		if rest := data[len(data)-int(l.size-l.next):]; !l.step(rest) {
			l.pending = rest
			if len(data) == len(b) { // the caller may reuse b
				l.pending = slices.Clone(rest)
			}
			break
		}
	}
	if l.failed {
		*l = BlockLister{failed: true}
		return 0, ErrUnlisted
	}
	return len(b), nil
}

// ListFile is like writing a whole file, but skips the content of large blocks.
func (l *BlockLister) ListFile(f io.ReaderAt, size int64) error {
	const least = 1 << 10
	buffer, n := make([]byte, 256<<10), least
	for {
		if l.next > l.size+least {
			l.size, n = min(l.next, size), least
		}
		if l.size == size {
			return nil
		}
		b := buffer[:min(int64(n), size-l.size)]
		if got, err := f.ReadAt(b, l.size); got < len(b) {
			return err
		}
		if _, err := l.Write(b); err != nil {
			return err
		}
		n = min(n+n/4, len(buffer))
	}
}

// step reads the element with which b begins. It returns false if it needs more bytes, or gives up.
func (l *BlockLister) step(b []byte) bool {
	const longestHeader = 12 // bytes, of an element or a block
	idLen := min(bits.LeadingZeros8(b[0])+1, len(b))
	length, sizeLen := readSize(b[idLen:])
	if idLen > 4 || sizeLen == 0 {
		l.failed = len(b) >= longestHeader
		return false
	}
	l.open = slices.DeleteFunc(l.open, func(e openElement) bool { return e.end == l.next })
	parent := openElement{end: media.MaxTicks}
	if len(l.open) > 0 {
		parent = l.open[len(l.open)-1]
	}
	id, n, size := binio.Uint(b[:idLen]), int64(idLen+sizeLen), int64(length)
	at, end, need := l.next+n, l.next+n+size, min(size, longestHeader)
	if id == idTrackEntry {
		need = size
	}
	unknownSize := length == 1<<(7*sizeLen)-1
	l.failed = unknownSize || end > parent.end || need > 1<<20 || (l.next == 0) != (id == idEBML)
	if l.failed || int64(len(b)) < n+need {
		return false
	}
	body, ok := b[n:n+need], true
	if parent.id == idSegment {
		addToLayout(&l.layout, id, media.Span{From: l.next, To: at}, size)
	}
	l.next = end
	enter := func() { l.open, l.next = append(l.open, openElement{id, end}), at }
	switch [2]uint64{parent.id, id} {
	case [2]uint64{0, idSegment}, [2]uint64{idSegment, idTracks}:
		ok = l.tracks == nil
		l.layout.Whole = l.layout.Whole || id == idSegment // until there are cues
		enter()
	case [2]uint64{idTracks, idTrackEntry}:
		ok = l.addTrack(body)
	case [2]uint64{idSegment, idCluster}:
		l.cluster = -1
		enter()
	case [2]uint64{idCluster, idTimestamp}:
		l.cluster, ok = int64(binio.Uint(body)), binio.Uint(body) < media.MaxTicks/2
	case [2]uint64{idCluster, idGroup}:
		l.grouped = len(l.packets)
		enter()
	case [2]uint64{idCluster, idSimpleBlock}:
		ok = l.addBlock(body, media.Span{From: at, To: end}, 0)
	case [2]uint64{idGroup, idBlock}:
		ok = l.grouped == len(l.packets) && l.addBlock(body, media.Span{From: at, To: end}, keyBlock) ||
			l.grouped < 0 && l.addBlock(body, media.Span{From: at, To: end}, 0)
	case [2]uint64{idGroup, idReference}: // before or after its block
		if l.grouped >= 0 && l.grouped < len(l.packets) {
			l.packets[l.grouped].Key = false
		}
		l.grouped = -1
	default:
		ok = id == idEBML || id == idVoid || id == idCRC || id == idPosition || id == idPreviousSize ||
			parent.id == idGroup || parent.id == idSegment && idLen == 4
	}
	l.failed = !ok || len(l.layout.Head) > media.MaxSpans || len(l.layout.Head)+len(l.layout.Clusters) >= demux.MaxElements
	return !l.failed
}

func (l *BlockLister) addTrack(entry []byte) bool {
	var number, kind uint64
	for e := range eachElement(entry) {
		switch e.id {
		case idNumber:
			number = binio.Uint(e.body)
		case idType:
			kind = binio.Uint(e.body)
		}
	}
	l.tracks = append(l.tracks, number)
	if l.video == 0 && trackTypes[kind] == "video" {
		l.video = number
	}
	return number != 0 && len(l.tracks) <= media.MaxStreams
}

// addBlock reads the header b of a block, and adds flags to its own.
func (l *BlockLister) addBlock(b []byte, block media.Span, flags byte) bool {
	const laced = 0x06
	number, n := readSize(b)
	if n == 0 || len(b) < n+3 || l.video == 0 || !slices.Contains(l.tracks, number) {
		return false
	}
	if number != l.video {
		return true
	}
	flags |= b[n+2]
	pts, size := l.cluster+int64(int16(binary.BigEndian.Uint16(b[n:]))), block.To-block.From-int64(n+3)
	l.packets = append(l.packets, demux.Packet{PTS: pts, Pos: block.From, Size: int32(size), Key: flags&keyBlock != 0})
	return flags&laced == 0 && l.cluster >= 0 && pts >= 0 && size > 0 && size <= math.MaxInt32 && len(l.packets) <= maxListedBlocks
}

// Listed returns the packets so far, which the caller must not change, and the layout. whole is false unless
// the file is complete.
func (l *BlockLister) Listed() (packets []demux.Packet, lay demux.Layout, whole bool) {
	lay = l.layout
	lay.Head = slices.Clone(lay.Head)
	return l.packets, lay, !l.failed && l.next == l.size && (len(l.open) == 0 || l.open[0].end == l.size)
}

// FirstPackets returns how many packets ffprobe should list for indexer.FromBlocks. They lie within the
// file's [media.Outline].
func (l *BlockLister) FirstPackets() (n int) {
	const most = 500
	for n < min(most, len(l.packets)) && l.packets[n].Pos+int64(l.packets[n].Size)-l.packets[0].Pos < media.VideoProbeBytes/2 {
		n++
	}
	return max(1, n)
}
