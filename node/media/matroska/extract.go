package matroska

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// WriteExtract writes a copy of a file that lacks most of the video data. Its audio, subtitles, attachments, chapters,
// tags and [Timeline] are those of the file, even if an editor has moved its tracks to the end. It has no cues, so it must be
// read from its start.
//
// From the first unusual or damaged element on, the file is copied as it is, so the extract may be as large as the file. The only
// errors are those of w and f. After the head of the file and the elements that it points to, f is read only forwards.
func WriteExtract(w io.Writer, f io.ReaderAt, size int64) error {
	return writeExtract(w, f, size, media.VideoProbeBytes)
}

// writeExtract is [WriteExtract] for an FFmpeg that probes so many bytes of packets.
func writeExtract(w io.Writer, f io.ReaderAt, size, probed int64) error {
	file := binio.NewReader(f, size)
	x := extractor{in: forwardReader{file: file}, out: bufio.NewWriterSize(w, 1<<16), probed: probed}
	if x.writeHead() {
		x.writeClusters()
	}
	x.copy(&x.in, size)
	return cmp.Or(file.Err, x.err, x.out.Flush())
}

// An extractor writes an extract.
type extractor struct {
	in  forwardReader
	out *bufio.Writer
	err error // of out

	videos  map[uint64]bool // track number -> a block of it was seen
	probed  int64           // bytes of packets that must still be kept whole
	moved   []int64         // offsets of the parts that the head has
	cluster []byte          // the thinned start of the current cluster
}

// maxThinned is the most bytes of a cluster that are held in memory. Muxers write far smaller ones.
const maxThinned = 32 << 20

// unknownSegment is the header of a segment that lasts until the end of the file.
var unknownSegment = []byte{0x18, 0x53, 0x80, 0x67, 0x01, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}

// Children of a segment, by what happens to them.
var (
	keptParts    = []uint64{idInfo, idTracks, idTags, idChapters, idAttachments}
	droppedParts = []uint64{idSeekHead, idCues, idVoid, idCRC}
)

// Children that are kept as they are.
var (
	clusterFields = []uint64{idTimestamp, idPosition, idPreviousSize}
	groupFields   = []uint64{idBlockDuration, idReference, 0xfa, 0xa4, 0x75a1, 0x75a2} // priority, codec state, additions and padding
)

// writeHead writes all that precedes the clusters. If the file is unusual, it writes nothing and returns false.
func (x *extractor) writeHead() bool {
	file := x.in.file
	var parts []segmentPart
	first, ok := eachPart(file, func(p segmentPart) { parts = append(parts, p) })
	if id, _, _, _ := readHeader(file, first); !ok || id != idCluster || !arePlain(parts, first, file.Size) {
		return false
	}
	_, size, n, _ := readHeader(file, 0)
	segment := n + size
	if _, size, n, _ = readHeader(file, segment); size >= 0 && segment+n+size != file.Size {
		return false
	}
	x.videos = map[uint64]bool{}
	x.copy(&forwardReader{file: file}, segment)
	x.write(unknownSegment)
	for _, p := range parts {
		if p.id == idTracks {
			x.findVideos(file.Read(p.at, int(p.to-p.at)))
		}
		if slices.Contains(keptParts, p.id) {
			x.copy(&forwardReader{file: file, at: p.from}, p.to)
			x.moved = append(x.moved, p.from)
		}
	}
	x.in.at = first
	return true
}

// arePlain reports whether the parts of a segment mean the same if all precede the first cluster.
func arePlain(parts []segmentPart, first, size int64) bool {
	seen, end := map[uint64]bool{}, int64(0)
	for _, p := range slices.SortedFunc(slices.Values(parts), func(a, b segmentPart) int { return cmp.Compare(a.from, b.from) }) {
		switch kept := slices.Contains(keptParts, p.id); {
		case p.from < end || p.to > size || !kept && !slices.Contains(droppedParts, p.id),
			kept && p.id != idTags && seen[p.id], // FFmpeg does not follow a seek head to a second one
			p.from > first && p.id == idInfo,     // [Timeline] would use another time scale
			p.id == idTracks && p.to-p.at > maxThinned:
			return false
		}
		seen[p.id], end = true, p.to
	}
	return seen[idTracks]
}

// findVideos notes the numbers that only video tracks have.
func (x *extractor) findVideos(tracks []byte) {
	var others []uint64
	for entry := range eachElement(tracks) {
		if number := binio.Uint(childOf(entry.body, idNumber)); trackTypes[binio.Uint(childOf(entry.body, idType))] == "video" {
			x.videos[number] = false
		} else {
			others = append(others, number)
		}
	}
	for _, number := range others {
		delete(x.videos, number)
	}
}

// writeClusters writes the children of the segment up to the first unusual element. Where readers go on
// after damage depends on all later bytes.
func (x *extractor) writeClusters() {
	for !x.failed() {
		id, head, end, ok := x.in.header(x.in.file.Size)
		switch {
		case !ok:
			return
		case id == idCluster:
			x.cluster = x.cluster[:0]
			x.thinMaster(id, head, end)
			x.write(x.cluster)
			if x.in.at < end {
				return
			}
		case slices.Contains(droppedParts, id) || slices.Contains(x.moved, x.in.at):
			x.in.skipTo(end)
		case slices.Contains(keptParts, id):
			x.copy(&x.in, end)
		default:
			return
		}
	}
}

// thinMaster adds a cluster or a block group to x.cluster, and stops at the first unusual child. The
// size that it writes includes the rest, which the caller must copy.
func (x *extractor) thinMaster(id uint64, head, end int64) {
	x.in.skipTo(x.in.at + head)
	x.cluster = append(x.cluster, bytes.TrimLeft(binio.Pack(id), "\x00")...)
	sizeAt := len(x.cluster)
	x.cluster = append(x.cluster, make([]byte, 8)...)
	for x.in.at < end && x.thinChild(id, end) {
	}
	binary.BigEndian.PutUint64(x.cluster[sizeAt:], 1<<56|uint64(int64(len(x.cluster)-sizeAt-8)+end-x.in.at))
}

// thinChild adds the next element to x.cluster. It returns false if it did not get to its end.
func (x *extractor) thinChild(parent uint64, limit int64) bool {
	id, head, end, ok := x.in.header(limit)
	switch {
	case !ok || len(x.cluster) > maxThinned:
		return false
	case id == idCRC || id == idVoid:
		x.in.skipTo(end)
	case parent == idCluster && id == idGroup:
		x.thinMaster(id, head, end)
	case parent == idCluster && id == idSimpleBlock, parent == idGroup && id == idBlock:
		x.thinBlock(id, head, end)
	case parent == idGroup && slices.Contains(groupFields, id), parent == idCluster && slices.Contains(clusterFields, id):
		x.keep(end)
	}
	return x.in.at == end && !x.failed()
}

// thinBlock adds a block to x.cluster. A video frame keeps one byte, since empty blocks do not count. The first
// frame of a track stays whole, since it may be a cover.
func (x *extractor) thinBlock(id uint64, head, end int64) {
	const laced = 0x06
	body := x.in.peek()[head:]
	size := end - x.in.at - head
	number, n := readSize(body)
	seen, isVideo := x.videos[number]
	if n > 0 && seen && x.probed <= 0 && size > int64(n+4) && len(body) >= n+4 && body[n+2]&laced == 0 {
		x.cluster = append(append(x.cluster, byte(id), 0x80|byte(n+4)), body[:n+4]...)
		x.in.skipTo(end)
		return
	}
	if isVideo {
		x.videos[number] = true
	}
	x.probed -= max(0, size-int64(n+3))
	x.keep(end)
}

// keep adds the bytes up to an offset to x.cluster, unless they are too many.
func (x *extractor) keep(end int64) {
	if end-x.in.at > maxThinned {
		return
	}
	for x.in.at < end && !x.failed() {
		x.cluster = append(x.cluster, x.in.take(end)...)
	}
}

func (x *extractor) copy(from *forwardReader, end int64) {
	for from.at < end && !x.failed() {
		x.write(from.take(end))
	}
}

func (x *extractor) write(b []byte) {
	if !x.failed() {
		_, x.err = x.out.Write(b)
	}
}

func (x *extractor) failed() bool { return x.err != nil || x.in.file.Err != nil }

// A forwardReader reads no byte of a file twice, and little more than it is asked for.
type forwardReader struct {
	file   *binio.Reader
	at     int64
	ahead  []byte // the bytes from at on that were read
	buffer []byte
}

// fill reads until n bytes are ahead, or all that the file has left.
func (r *forwardReader) fill(n int64) {
	const most = 1 << 18
	if r.buffer == nil {
		r.buffer = make([]byte, min(most, r.file.Size))
	}
	n = min(n, most, r.file.Size-r.at)
	had := int64(copy(r.buffer, r.ahead))
	if had < n && int64(len(r.file.ReadInto(r.buffer[had:n], r.at+had))) < n-had {
		r.file.Err, n = cmp.Or(r.file.Err, io.ErrUnexpectedEOF), had
	}
	r.ahead = r.buffer[:max(had, n)]
}

// peek returns enough bytes for the headers of an element and a block, unless the file ends.
func (r *forwardReader) peek() []byte {
	const enough, usual = 32, 2048
	if len(r.ahead) < enough {
		r.fill(usual)
	}
	return r.ahead
}

// header returns the ID, the header's length and the end of the next element, if it ends by limit.
func (r *forwardReader) header(limit int64) (id uint64, head, end int64, ok bool) {
	id, size, head, _ := readHeader(bytes.NewReader(r.peek()), 0)
	return id, head, r.at + head + size, head > 0 && size >= 0 && r.at+head+size <= limit
}

// take returns some of the bytes before end. They are valid until the next call.
func (r *forwardReader) take(end int64) []byte {
	if len(r.ahead) == 0 {
		r.fill(end - r.at)
	}
	b := r.ahead[:min(int64(len(r.ahead)), end-r.at)]
	r.skipTo(r.at + int64(len(b)))
	return b
}

func (r *forwardReader) skipTo(at int64) {
	r.ahead, r.at = r.ahead[min(int64(len(r.ahead)), at-r.at):], at
}
