package matroska

import (
	"encoding/binary"
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// maxCuesSize limits the cues of a file, in bytes. A film with many subtitle tracks has about one megabyte.
const maxCuesSize = 16 << 20

// A cuedFile is a Matroska file whose cues list keyframes of its video, so that it can be read in parts.
type cuedFile struct {
	*binio.Reader
	parts   []segmentPart
	segment int64 // offset of the segment's content
	first   int64 // offset of the first cluster
	base    media.Rational
	track   uint64
	cues    []cuePoint // ascending
}

type cuePoint struct{ pts, cluster int64 }

// openCued reads the cues of a file's main video. It returns nil if there are none, or they are implausible.
func openCued(f io.ReaderAt, info media.Info) (*cuedFile, error) {
	c := &cuedFile{Reader: binio.NewReader(f, info.Size), base: media.Rational{Num: 1, Den: 1000}}
	film, ok := info.Video()
	if !ok || info.Container != media.Matroska && info.Container != media.WebM {
		return nil, nil
	}
	c.first, ok = eachPart(c.Reader, func(p segmentPart) { c.parts = append(c.parts, p) })
	if !ok {
		return nil, c.Err
	}
	_, size, n, _ := readHeader(c, 0) // both have just been read
	_, _, head, _ := readHeader(c, n+size)
	c.segment = n + size + head
	if scale := childOf(c.content(idInfo), idScale); scale != nil && binio.Uint(scale) != 1_000_000 {
		return nil, nil
	}
	tracks := slices.DeleteFunc(elements(c.content(idTracks)), func(e element) bool { return e.id != idTrackEntry })
	if film.Index < 0 || film.Index >= len(tracks) || trackTypes[binio.Uint(childOf(tracks[film.Index].body, idType))] != "video" {
		return nil, c.Err
	}
	c.track = binio.Uint(childOf(tracks[film.Index].body, idNumber))
	if !c.readCues() {
		return nil, c.Err
	}
	return c, nil
}

// content returns the content of the first part with that ID, or nil.
func (c *cuedFile) content(id uint64) []byte {
	for _, p := range c.parts {
		if p.id == id && p.to-p.at <= maxCuesSize {
			return c.Read(p.at, int(p.to-p.at))
		}
	}
	return nil
}

func (c *cuedFile) readCues() bool {
	const idTime, idTrack = 0xb3, 0xf7
	for point := range eachElement(c.content(idCues)) {
		for e := range eachElement(point.body) {
			if e.id != idCuePositions || binio.Uint(childOf(e.body, idTrack)) != c.track {
				continue
			}
			pts, at := binio.Uint(childOf(point.body, idTime)), binio.Uint(childOf(e.body, idCueCluster))
			if pts >= media.MaxTicks/2 || at >= uint64(c.Size) {
				return false
			}
			next := cuePoint{int64(pts), c.segment + int64(at)}
			if n := len(c.cues); n > 0 && (next.pts <= c.cues[n-1].pts || next.cluster < c.cues[n-1].cluster) {
				return false
			}
			c.cues = append(c.cues, next)
		}
	}
	return len(c.cues) > 1
}

// framesFrom returns up to n video frames in file order, from the keyframe of a cue on. It reads only their
// headers. A packet's pos and size are those of its block's content. It returns nil if the keyframe is not
// there, or anything is unusual.
func (c *cuedFile) framesFrom(cue cuePoint, n int) (all []demux.Packet) {
	if !c.eachFrame(cue, func(p demux.Packet) bool { all = append(all, p); return len(all) < n }) {
		return nil
	}
	return all
}

// eachFrame is like [cuedFile.framesFrom], and yields frames until that returns false. It returns false if anything is unusual.
func (c *cuedFile) eachFrame(cue cuePoint, yield func(demux.Packet) bool) bool {
	pos, cluster, begun := cue.cluster, int64(-1), false
	for steps := 0; steps < demux.MaxElements; steps++ { // since the last frame: TrueHD alone has 1,200 blocks a second
		if pos >= c.Size {
			return true
		}
		id, size, head, err := readHeader(c, pos)
		if err != nil || size < 0 || pos+head+size > c.Size || pos == cue.cluster && id != idCluster {
			return false
		}
		body := media.Span{From: pos + head, To: pos + head + size}
		pos = body.To
		switch id {
		case idCluster:
			pos, cluster = body.From, -1
		case idTimestamp:
			cluster = int64(binio.Uint(c.Read(body.From, int(min(size, 7)))))
		case idSimpleBlock, idGroup:
			p, video, ok := c.block(body, id == idGroup, cluster)
			switch {
			case !ok:
				return false
			case !video:
			case begun || p.PTS == cue.pts && p.Key:
				begun, steps = true, 0
				if !yield(p) {
					return true
				}
			case p.Key && p.PTS > cue.pts:
				return false
			}
		}
	}
	return false
}

// block reads the header of a simple block, or of the block in a group.
func (c *cuedFile) block(s media.Span, grouped bool, cluster int64) (p demux.Packet, video, ok bool) {
	const laced, mostChildren = 0x06, 16
	p.Key = grouped
	for group, n := s, 0; grouped && group.From < group.To; n++ {
		id, size, head, err := readHeader(c, group.From)
		if err != nil || size < 0 || n == mostChildren {
			return p, false, false
		}
		group.From += head + size
		if id == idBlock {
			s = media.Span{From: group.From - size, To: group.From}
		}
		p.Key = p.Key && id != idReference
	}
	b := c.ReadUpTo(s.From, 12)
	number, n := readSize(b)
	if n == 0 || len(b) < n+3 || cluster < 0 || s.To-s.From > 1<<30 || s.To-s.From < int64(n+3) {
		return p, false, false
	}
	p.PTS, p.Pos, p.Size = cluster+int64(int16(binary.BigEndian.Uint16(b[n:]))), s.From, int32(s.To-s.From)
	p.Key = p.Key || !grouped && b[n+2]&keyBlock != 0
	return p, number == c.track, number != c.track || b[n+2]&laced == 0
}
