package matroska

import (
	"encoding/binary"
	"io"
	"slices"

	"malla/node/media"
)

// WriteKeyframes writes a Matroska file that has the tracks of f, and only a keyframe of its video about every so
// many seconds. It reads little more than it writes. ok is false if f has no usable cues; what was written is
// useless then.
func WriteKeyframes(w io.Writer, f io.ReaderAt, info media.Info, every float64) (ok bool, err error) {
	c, err := openCued(f, info)
	if c == nil {
		return false, err
	}
	write := func(b []byte) {
		if err == nil {
			_, err = w.Write(b)
		}
	}
	add := func(s media.Span) {
		if err == nil {
			_, err = io.Copy(w, io.NewSectionReader(f, s.From, s.To-s.From))
		}
	}
	header := func(id []byte, size int64) []byte { return binary.BigEndian.AppendUint64(id, 1<<56|uint64(size)) }
	_, size, n, _ := readHeader(c, 0)
	add(media.Span{From: 0, To: n + size})
	write(header(binary.BigEndian.AppendUint32(nil, idSegment), 1<<56-1)) // of unknown size
	covered := slices.ContainsFunc(info.Streams, func(s media.Stream) bool { return s.Cover })
	for _, p := range c.parts {
		if p.id == idInfo || p.id == idTracks || p.id == idAttachments && covered {
			add(media.Span{From: p.from, To: p.to})
		}
	}
	step := max(1, int64(every/c.base.Float()))
	for i, cue := range c.cues {
		if i > 0 && i+1 < len(c.cues) && (cue.pts+step-1)/step*step >= c.cues[i+1].pts {
			continue // it is not the latest one at any of the times
		}
		frames := c.framesFrom(cue, 1)
		if len(frames) == 0 {
			return false, c.Err
		}
		key := frames[0]
		start := c.ReadUpTo(key.Pos, 12)
		_, n := readSize(start)
		if n == 0 || len(start) < n+3 {
			return false, c.Err
		}
		cluster := binary.BigEndian.AppendUint64(header([]byte{idTimestamp}, 8), uint64(key.PTS))
		cluster = append(append(cluster, header([]byte{idSimpleBlock}, int64(key.Size))...), start[:n]...)
		cluster = append(cluster, 0, 0, keyBlock)
		rest := media.Span{From: key.Pos + int64(n+3), To: key.Pos + int64(key.Size)}
		write(append(header(binary.BigEndian.AppendUint32(nil, idCluster), int64(len(cluster))+rest.To-rest.From), cluster...))
		add(rest)
	}
	return err == nil, err
}
