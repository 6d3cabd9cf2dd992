package matroska

import (
	"errors"
	"io"
	"slices"

	"malla/node/media/internal/binio"
)

// Elements that only an [AudioTrack] needs.
const (
	idCodecPrivate = 0x63a2
	idCodecDelay   = 0x56aa
)

// ErrNoAudioTrack means that a file is not one that [ReadAudioTrack] reads.
var ErrNoAudioTrack = errors.New("matroska: not a plain file with one audio track")

// An AudioTrack is the only track of a file that FFmpeg wrote. It writes its frames again with times in
// nanoseconds, which are exact to the sample.
type AudioTrack struct {
	Head   []byte // the start of a file with this track, its flags and its tags; [AudioTrack.Frame] follows it
	Config []byte // the codec's header

	file  *binio.Reader
	first int64 // offset of the first cluster
	delay int64 // nanoseconds that readers subtract from all times
}

// ReadAudioTrack reads the head of such a file.
func ReadAudioTrack(f io.ReaderAt, size int64) (AudioTrack, error) {
	t := AudioTrack{file: binio.NewReader(f, size)}
	_, header, n, _ := readHeader(t.file, 0)
	t.Head = slices.Concat(t.file.Read(0, int(n+min(max(0, header), maxThinned))), unknownSegment, parent(idInfo, element{idScale, []byte{1}}).encode())
	t.first, _ = eachPart(t.file, func(p segmentPart) {
		if p.id != idTracks && p.id != idTags || p.to-p.at > maxThinned {
			return
		}
		body := t.file.Read(p.at, int(p.to-p.at))
		t.Head = element{p.id, body}.appendTo(t.Head)
		if entry := childOf(body, idTrackEntry); entry != nil {
			t.Config, t.delay = childOf(entry, idCodecPrivate), int64(binio.Uint(childOf(entry, idCodecDelay)))
		}
	})
	if t.file.Err == nil && t.Config == nil {
		return t, ErrNoAudioTrack
	}
	return t, t.file.Err
}

// EachFrame calls each for the frames in order, until it fails.
func (t AudioTrack) EachFrame(each func(data []byte) error) error {
	const blockHeader, laced, longest = 4, 0x06, 1 << 20
	var block []byte
	for r := (forwardReader{file: t.file, at: t.first}); r.at < t.file.Size && t.file.Err == nil; {
		id, head, end, ok := r.header(t.file.Size)
		if !ok {
			return errors.Join(t.file.Err, ErrNoAudioTrack)
		}
		r.skipTo(r.at + head)
		switch id {
		case idCluster, idGroup:
		case idSimpleBlock, idBlock:
			for block = block[:0]; r.at < end && len(block) < longest && t.file.Err == nil; {
				block = append(block, r.take(end)...)
			}
			if r.at < end || len(block) <= blockHeader || block[0] != 0x81 || block[3]&laced != 0 {
				return errors.Join(t.file.Err, ErrNoAudioTrack)
			}
			if err := each(block[blockHeader:]); err != nil {
				return err
			}
		default:
			r.skipTo(end)
		}
	}
	return t.file.Err
}

// Frame returns a cluster with one frame, which plays between two times in nanoseconds. They must not be negative.
func (t AudioTrack) Frame(data []byte, from, to int64) []byte {
	group := parent(idGroup, element{idBlock, slices.Concat([]byte{0x81, 0, 0, 0}, data)}, element{idBlockDuration, binio.Pack(to - from)})
	return parent(idCluster, element{idTimestamp, binio.Pack(from + t.delay)}, group).encode()
}
