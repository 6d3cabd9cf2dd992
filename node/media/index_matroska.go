package media

import (
	"encoding/binary"
	"errors"
	"math"
	"math/bits"
	"slices"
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
	layout  layout
	tracks  []uint64 // numbers
	video   uint64   // number of the listed track
	cluster int64    // its time in ticks, or -1
	grouped int      // number of packets before the current block group
	packets []packet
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
	if l.size += int64(len(b)); len(l.pending) > 0 {
		data, l.pending = append(l.pending, b...), nil
	}
	for !l.failed && l.next < l.size {
		if rest := data[len(data)-int(l.size-l.next):]; !l.step(rest) {
			if l.pending = rest; len(data) == len(b) { // the caller may reuse b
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

// step reads the element with which b begins. It returns false if it needs more bytes, or gives up.
func (l *BlockLister) step(b []byte) bool {
	const (
		header, tracks, trackEntry                      = 0x1a45dfa3, 0x1654ae6b, 0xae
		timestamp, simpleBlock, group, block, reference = 0xe7, 0xa3, 0xa0, 0xa1, 0xfb
		checksum, position, previousSize                = 0xbf, 0xa7, 0xab
		longestHeader                                   = 12 // bytes, of an element or a block
	)
	idLen := min(bits.LeadingZeros8(b[0])+1, len(b))
	length, sizeLen := ebmlSize(b[idLen:])
	if idLen > 4 || sizeLen == 0 {
		l.failed = len(b) >= longestHeader
		return false
	}
	l.open = slices.DeleteFunc(l.open, func(e openElement) bool { return e.end == l.next })
	parent := openElement{end: MaxTicks}
	if len(l.open) > 0 {
		parent = l.open[len(l.open)-1]
	}
	id, n, size := bigEndian(b[:idLen]), int64(idLen+sizeLen), int64(length)
	at, end, need := l.next+n, l.next+n+size, min(size, longestHeader)
	if id == trackEntry {
		need = size
	}
	unknownSize := length == 1<<(7*sizeLen)-1
	if l.failed = unknownSize || end > parent.end || need > mib || (l.next == 0) != (id == header); l.failed || int64(len(b)) < n+need {
		return false
	}
	body, ok := b[n:n+need], true
	if parent.id == idSegment {
		l.layout.addMatroska(id, Span{l.next, at}, size)
	}
	l.next = end
	enter := func() { l.open, l.next = append(l.open, openElement{id, end}), at }
	switch [2]uint64{parent.id, id} {
	case [2]uint64{0, idSegment}, [2]uint64{idSegment, tracks}:
		ok = l.tracks == nil
		l.layout.whole = l.layout.whole || id == idSegment // until there are cues
		enter()
	case [2]uint64{tracks, trackEntry}:
		ok = l.addTrack(body)
	case [2]uint64{idSegment, idCluster}:
		l.cluster = -1
		enter()
	case [2]uint64{idCluster, timestamp}:
		l.cluster, ok = int64(bigEndian(body)), bigEndian(body) < MaxTicks/2
	case [2]uint64{idCluster, group}:
		l.grouped = len(l.packets)
		enter()
	case [2]uint64{idCluster, simpleBlock}:
		ok = l.addBlock(body, Span{at, end}, 0)
	case [2]uint64{group, block}:
		ok = l.grouped == len(l.packets) && l.addBlock(body, Span{at, end}, keyBlock) || l.grouped < 0 && l.addBlock(body, Span{at, end}, 0)
	case [2]uint64{group, reference}: // before or after its block
		if l.grouped >= 0 && l.grouped < len(l.packets) {
			l.packets[l.grouped].key = false
		}
		l.grouped = -1
	default:
		ok = id == header || id == idVoid || id == checksum || id == position || id == previousSize ||
			parent.id == group || parent.id == idSegment && idLen == 4
	}
	l.failed = !ok || len(l.layout.head) > maxSpans || len(l.layout.head)+len(l.layout.clusters) >= maxElements
	return !l.failed
}

func (l *BlockLister) addTrack(entry []byte) bool {
	const idNumber, idType = 0xd7, 0x83
	var number, kind uint64
	for _, e := range elements(entry) {
		switch e.id {
		case idNumber:
			number = bigEndian(e.body)
		case idType:
			kind = bigEndian(e.body)
		}
	}
	if l.tracks = append(l.tracks, number); l.video == 0 && matroskaTypes[kind] == "video" {
		l.video = number
	}
	return number != 0 && len(l.tracks) <= MaxStreams
}

// keyBlock is the flag of a keyframe.
const keyBlock = 0x80

// addBlock reads the header b of a block, and adds flags to its own.
func (l *BlockLister) addBlock(b []byte, block Span, flags byte) bool {
	const laced = 0x06
	number, n := ebmlSize(b)
	if n == 0 || len(b) < n+3 || l.video == 0 || !slices.Contains(l.tracks, number) {
		return false
	}
	if number != l.video {
		return true
	}
	flags |= b[n+2]
	pts, size := l.cluster+int64(int16(binary.BigEndian.Uint16(b[n:]))), block.To-block.From-int64(n+3)
	l.packets = append(l.packets, packet{pts: pts, pos: block.From, size: int32(size), key: flags&keyBlock != 0})
	return flags&laced == 0 && l.cluster >= 0 && pts >= 0 && size > 0 && size <= math.MaxInt32 && len(l.packets) <= maxListedBlocks
}

// listed returns the packets so far, which the caller must not change, and the layout. whole is false unless
// the file is complete.
func (l *BlockLister) listed() (packets []packet, lay layout, whole bool) {
	lay = l.layout
	lay.head = slices.Clone(lay.head)
	return l.packets, lay, !l.failed && l.next == l.size && (len(l.open) == 0 || l.open[0].end == l.size)
}

// Index returns the index of a Matroska file. first is ffprobe's list of its first packets, which adds the
// frame rate and the start. ok is false if the file is incomplete, or FFmpeg reads it differently.
func (l *BlockLister) Index(first *PacketTable) (x Index, ok bool) {
	packets, lay, whole := l.listed()
	n := len(first.packets)
	same := func(a, b packet) bool { return a.pts == b.pts && a.pos == b.pos && a.key == b.key }
	if !whole || n == 0 || n > len(packets) || first.missingPTS || !slices.EqualFunc(first.packets, packets[:n], same) {
		return Index{}, false
	}
	all := *first
	all.packets = slices.Concat(first.packets, packets[n:])
	return all.index(Index{Size: l.Size()}, lay), true
}

// FirstPackets returns how many packets ffprobe should list for [BlockLister.Index]. They lie within the
// file's [Outline].
func (l *BlockLister) FirstPackets() (n int) {
	const most = 500
	for n < min(most, len(l.packets)) && l.packets[n].pos+int64(l.packets[n].size)-l.packets[0].pos < videoProbeBytes/2 {
		n++
	}
	return max(1, n)
}
