package media

import (
	"encoding/binary"
	"io"
	"slices"
)

// maxCuesSize limits the cues of a file, in bytes. A film with many subtitle tracks has about one megabyte.
const maxCuesSize = 16 << 20

// A cuedFile is a Matroska file whose cues list keyframes of its video, so that it can be read in parts.
type cuedFile struct {
	*fileReader
	parts   []segmentPart
	segment int64 // offset of the segment's content
	first   int64 // offset of the first cluster
	base    Rational
	track   uint64
	cues    []cuePoint // ascending
}

type cuePoint struct{ pts, cluster int64 }

// openCued reads the cues of a file's main video. It returns nil if there are none, or they are implausible.
func openCued(f io.ReaderAt, info Info) (*cuedFile, error) {
	c := &cuedFile{fileReader: plainReader(f, info.Size), base: Rational{1, 1000}}
	film, ok := info.Video()
	if !ok || info.Container != Matroska && info.Container != WebM {
		return nil, nil
	}
	if c.first, ok = c.fileReader.segment(func(p segmentPart) { c.parts = append(c.parts, p) }); !ok {
		return nil, c.err
	}
	_, size, n, _ := element(c, 0) // both have just been read
	_, _, head, _ := element(c, n+size)
	c.segment = n + size + head
	const idScale, idEntry, idNumber, idType = 0x2ad7b1, 0xae, 0xd7, 0x83
	if scale := childOf(c.content(idInfo), idScale); scale != nil && bigEndian(scale) != 1_000_000 {
		return nil, nil
	}
	tracks := slices.DeleteFunc(elements(c.content(idTracks)), func(e ebml) bool { return e.id != idEntry })
	if film.Index < 0 || film.Index >= len(tracks) || matroskaTypes[bigEndian(childOf(tracks[film.Index].body, idType))] != "video" {
		return nil, c.err
	}
	if c.track = bigEndian(childOf(tracks[film.Index].body, idNumber)); !c.readCues() {
		return nil, c.err
	}
	return c, nil
}

// content returns the content of the first part with that ID, or nil.
func (c *cuedFile) content(id uint64) []byte {
	for _, p := range c.parts {
		if p.id == id && p.to-p.at <= maxCuesSize {
			return c.read(p.at, int(p.to-p.at))
		}
	}
	return nil
}

// childOf returns the content of the first element in b with that ID, or nil.
func childOf(b []byte, id uint64) []byte {
	for _, e := range elements(b) {
		if e.id == id {
			return e.body
		}
	}
	return nil
}

func (c *cuedFile) readCues() bool {
	const idTime, idPositions, idTrack, idClusterAt = 0xb3, 0xb7, 0xf7, 0xf1
	for _, point := range elements(c.content(idCues)) {
		for _, e := range elements(point.body) {
			if e.id != idPositions || bigEndian(childOf(e.body, idTrack)) != c.track {
				continue
			}
			pts, at := bigEndian(childOf(point.body, idTime)), bigEndian(childOf(e.body, idClusterAt))
			if pts >= MaxTicks/2 || at >= uint64(c.size) {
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
func (c *cuedFile) framesFrom(cue cuePoint, n int) (all []packet) {
	const idGroup = 0xa0
	pos, cluster := cue.cluster, int64(-1)
	for range maxElements {
		if pos >= c.size || len(all) == n {
			return all
		}
		id, size, head, err := element(c, pos)
		if err != nil || size < 0 || pos+head+size > c.size || pos == cue.cluster && id != idCluster {
			return nil
		}
		body := Span{pos + head, pos + head + size}
		switch pos = body.To; id {
		case idCluster:
			pos, cluster = body.From, -1
		case idTimestamp:
			cluster = int64(bigEndian(c.read(body.From, int(min(size, 7)))))
		case idSimpleBlock, idGroup:
			p, video, ok := c.block(body, id == idGroup, cluster)
			switch {
			case !ok:
				return nil
			case !video:
			case len(all) > 0 || p.pts == cue.pts && p.key:
				all = append(all, p)
			case p.key && p.pts > cue.pts:
				return nil
			}
		}
	}
	return nil
}

// block reads the header of a simple block, or of the block in a group.
func (c *cuedFile) block(s Span, grouped bool, cluster int64) (p packet, video, ok bool) {
	const idBlock, idReference, laced, mostChildren = 0xa1, 0xfb, 0x06, 16
	p.key = grouped
	for group, n := s, 0; grouped && group.From < group.To; n++ {
		id, size, head, err := element(c, group.From)
		if err != nil || size < 0 || n == mostChildren {
			return p, false, false
		}
		if group.From += head + size; id == idBlock {
			s = Span{group.From - size, group.From}
		}
		p.key = p.key && id != idReference
	}
	b := c.readUpTo(s.From, 12)
	number, n := ebmlSize(b)
	if n == 0 || len(b) < n+3 || cluster < 0 || s.To-s.From > 1<<30 || s.To-s.From < int64(n+3) {
		return p, false, false
	}
	p.pts, p.pos, p.size = cluster+int64(int16(binary.BigEndian.Uint16(b[n:]))), s.From, int32(s.To-s.From)
	p.key = p.key || !grouped && b[n+2]&keyBlock != 0
	return p, number == c.track, number != c.track || b[n+2]&laced == 0
}

// WriteKeyframes writes a Matroska file that has the tracks of f, and only a keyframe of its video about every so
// many seconds. It reads little more than it writes. ok is false if f has no usable cues; what was written is
// useless then.
func WriteKeyframes(w io.Writer, f io.ReaderAt, info Info, every float64) (ok bool, err error) {
	c, err := openCued(f, info)
	if c == nil {
		return false, err
	}
	write := func(b []byte) {
		if err == nil {
			_, err = w.Write(b)
		}
	}
	add := func(s Span) {
		if err == nil {
			_, err = io.Copy(w, io.NewSectionReader(f, s.From, s.To-s.From))
		}
	}
	header := func(id []byte, size int64) []byte { return binary.BigEndian.AppendUint64(id, 1<<56|uint64(size)) }
	_, size, n, _ := element(c, 0)
	add(Span{0, n + size})
	write(header(binary.BigEndian.AppendUint32(nil, idSegment), 1<<56-1)) // of unknown size
	covered := slices.ContainsFunc(info.Streams, func(s Stream) bool { return s.Cover })
	for _, p := range c.parts {
		if p.id == idInfo || p.id == idTracks || p.id == idAttachments && covered {
			add(Span{p.from, p.to})
		}
	}
	step := max(1, int64(every/c.base.Float()))
	for i, cue := range c.cues {
		if i > 0 && i+1 < len(c.cues) && (cue.pts+step-1)/step*step >= c.cues[i+1].pts {
			continue // it is not the latest one at any of the times
		}
		frames := c.framesFrom(cue, 1)
		if len(frames) == 0 {
			return false, c.err
		}
		key := frames[0]
		start := c.readUpTo(key.pos, 12)
		_, n := ebmlSize(start)
		if n == 0 || len(start) < n+3 {
			return false, c.err
		}
		cluster := binary.BigEndian.AppendUint64(header([]byte{idTimestamp}, 8), uint64(key.pts))
		cluster = append(append(cluster, header([]byte{idSimpleBlock}, int64(key.size))...), start[:n]...)
		cluster = append(cluster, 0, 0, keyBlock)
		rest := Span{key.pos + int64(n+3), key.pos + int64(key.size)}
		write(append(header(binary.BigEndian.AppendUint32(nil, idCluster), int64(len(cluster))+rest.To-rest.From), cluster...))
		add(rest)
	}
	return err == nil, err
}
