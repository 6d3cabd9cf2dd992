package matroska

import (
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// Elements of cues.
const (
	idCuePoint     = 0xbb
	idCuePositions = 0xb7
	idCueCluster   = 0xf1
	idCueBlock     = 0xf0
)

// A place is where a cue points: the offset of a cluster in the segment, and that of a block in the cluster.
type place struct{ cluster, block uint64 }

// A videoRewrite changes the frames of the first track, cluster by cluster.
type videoRewrite struct {
	change media.FrameChange
	track  uint64
	tick   float64 // seconds

	first *int64          // time of the first frame
	cued  map[place]place // old -> new
}

// FirstFrame returns the first packet of the first track in a file that FFmpeg has written, or nil.
func FirstFrame(r *binio.Reader) []byte {
	x, ok := readHead(r)
	track := numberOf(childOf(x.parts[idTracks], idTrackEntry), idNumber)
	for c := range clusters(r, x.end) {
		for b := range c.blocks {
			if ok && b.track == track {
				return b.body[beforeFrame:]
			}
		}
	}
	return nil
}

// beforeFrame is how many bytes of a [block] its time and its flags take.
const beforeFrame = 3

// RewriteVideo changes the packets of the first track of f, which r reads, and returns its new size. FFmpeg must have written it, with
// [HeaderPadding]. After an error the file is of no use.
func RewriteVideo(f binio.EditableFile, r *binio.Reader, change media.FrameChange) (size int64, err error) {
	x, ok := readHead(r)
	entry, segment := childOf(x.parts[idTracks], idTrackEntry), x.seeks.From
	if !ok || trackTypes[numberOf(entry, idType)] != "video" || len(x.later) > 1 || binio.Uint(r.Read(segment-8, 1)) != 1 {
		return 0, cmp.Or(r.Err, media.ErrLayout)
	}
	w := videoRewrite{change: change, track: numberOf(entry, idNumber), tick: tickNanos(x.parts[idInfo]) / 1e9, cued: map[place]place{}}
	end, cues := r.Size, []byte(nil)
	for _, p := range x.later {
		end, cues = p.from, r.Read(p.at, int(min(p.to-p.at, maxCluster)))
	}
	withPlaces(cues, func(p place) place {
		w.cued[p] = p
		return p
	})

	out := binio.NewOverwriter(f, r)
	out.Keep(x.end)
	for at := x.end; at < end; {
		id, size, head, _ := readHeader(r, at) // r remembers read errors
		if id != idCluster || size < 0 || size > min(maxCluster, end-at-head) {
			return 0, cmp.Or(out.Err(), media.ErrLayout)
		}
		out.Take(head)
		body, err := w.cluster(out.Take(size), uint64(at-segment), uint64(out.At()-segment))
		if err := cmp.Or(out.Err(), err); err != nil {
			return 0, err
		}
		out.Put(element{idCluster, body}.encode())
		at += head + size
	}
	for i, p := range x.later {
		x.later[i].from = out.At()
		out.Take(min(p.to, r.Size) - p.from)
		out.Put(withPlaces(cues, func(p place) place { return w.cued[p] }).encode())
	}
	if size, err = out.Finish(); err != nil {
		return 0, err
	}
	return size, x.writeResized(f, size)
}

// writeResized writes the head of a file that has another size now, and whose cues have moved.
func (x head) writeResized(f binio.EditableFile, size int64) error {
	if _, err := f.WriteAt(binio.Pack(1<<56|(size-x.seeks.From)), x.seeks.From-8); err != nil {
		return err
	}
	if err := x.write(f); err != nil {
		return err
	}
	r := binio.NewReader(f, size)
	now, ok := readHead(r)
	if !ok || !slices.EqualFunc(x.later, now.later, func(a, b segmentPart) bool { return a.from == b.from }) {
		return cmp.Or(r.Err, media.ErrLayout)
	}
	return nil
}

// withPlaces returns the cues with changed places.
func withPlaces(cues []byte, change func(place) place) element {
	points := childrenOf(cues, idCuePoint)
	for i, point := range points {
		children := elements(point.body)
		for j, e := range children {
			if e.id != idCuePositions {
				continue
			}
			p := change(place{numberOf(e.body, idCueCluster), numberOf(e.body, idCueBlock)})
			children[j] = e.withChild(number(idCueCluster, p.cluster)).withChild(number(idCueBlock, p.block))
		}
		points[i] = parent(idCuePoint, children...)
	}
	return parent(idCues, points...)
}

// cluster returns the changed content of a cluster that moves from one offset in the segment to another.
func (w *videoRewrite) cluster(old []byte, from, to uint64) ([]byte, error) {
	const checksumBytes = 6
	body, ticks := make([]byte, 0, len(old)+len(old)/8), int64(numberOf(old, idTimestamp))
	for rest := old; len(rest) > 0; {
		id, size, head := parseHeader(rest)
		if head == 0 || size < 0 || size > int64(len(rest))-head {
			return nil, media.ErrLayout
		}
		p := place{from, uint64(len(old) - len(rest))}
		if _, isCued := w.cued[p]; isCued {
			w.cued[p] = place{to, uint64(len(body))}
		}
		e, err := w.element(element{id, rest[head : head+size]}, ticks)
		if err != nil {
			return nil, err
		}
		body, rest = e.appendTo(body), rest[head+size:]
	}
	if id, size, head := parseHeader(body); id == idCRC && head+size == checksumBytes {
		binary.LittleEndian.PutUint32(body[head:], crc32.ChecksumIEEE(body[checksumBytes:]))
	}
	return body, nil
}

// element returns a child of a cluster or of a block group, with its frame changed if it has one of the video.
func (w *videoRewrite) element(e element, clusterTicks int64) (_ element, err error) {
	const laced = 0x06
	if e.id == idGroup {
		children := elements(e.body)
		if i := slices.IndexFunc(children, func(c element) bool { return c.id == idBlock }); i >= 0 {
			children[i], err = w.element(children[i], clusterTicks)
		}
		return parent(idGroup, children...), err
	}
	b, ok := parseBlock(e.body)
	if e.id != idSimpleBlock && e.id != idBlock || !ok || b.track != w.track {
		return e, nil
	}
	if b.body[2]&laced != 0 {
		return e, media.ErrLayout
	}

	ticks, frame := clusterTicks+b.ticks(), b.body[beforeFrame:]
	if w.first == nil {
		w.first = &ticks
	}
	packet, err := w.change(frame, float64(ticks-*w.first)*w.tick)
	return element{e.id, slices.Concat(e.body[:len(e.body)-len(frame)], packet)}, err
}
