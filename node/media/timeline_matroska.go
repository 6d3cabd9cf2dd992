package media

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// A blockWalk reads the block headers of a Matroska file (RFC 9559, section 10). It steps into the
// elements that lead to tracks and blocks, so their sizes need not be known.
type blockWalk struct {
	file   *fileReader
	frames map[int]float64 // audio frame durations by track

	buffer   [2048]byte // holds the few audio blocks between two pictures
	buffered []byte
	offset   int64 // of buffered

	tracks  []*blockTrack
	tick    float64 // seconds
	cluster float64 // its time in ticks
	cue     *Period // of the current block group, if it is a subtitle
}

// A blockTrack is a track during a [blockWalk].
type blockTrack struct {
	TrackTimes
	number      uint64
	opus        bool
	frame       float64 // seconds; 0: unknown
	first, last float64 // times of blocks
	before      float64 // what last was before
	played      float64 // duration of all frames so far
}

// matroskaTimeline implements [Timeline] for Matroska.
func (w *fileReader) matroskaTimeline(frames map[int]float64) []TrackTimes {
	walk := &blockWalk{file: w, frames: frames, tick: 0.001}
	for at := int64(0); at < w.size; {
		if at = walk.step(at); at == 0 || at > w.size {
			return nil
		}
	}
	var all []TrackTimes
	for _, t := range walk.tracks {
		t.Start, t.End = t.first, t.last+t.Tail
		all = append(all, t.TrackTimes)
	}
	return all
}

// peek returns the bytes from an offset on: enough for any header, unless the file ends.
func (w *blockWalk) peek(at int64) []byte {
	const enough = 64
	if at+enough > w.offset+int64(len(w.buffered)) {
		w.buffered, w.offset = w.file.readInto(w.buffer[:], at), at
	}
	return w.buffered[at-w.offset:]
}

// step reads the element at an offset. It returns the offset of the next, or 0 to give up.
func (w *blockWalk) step(at int64) int64 {
	const (
		info, timestampScale, tracks, trackEntry          = 0x1549a966, 0x2ad7b1, 0x1654ae6b, 0xae
		timestamp, simpleBlock, group, block, blockLength = 0xe7, 0xa3, 0xa0, 0xa1, 0x9b
	)
	b := w.peek(at)
	if len(b) < 2 {
		return 0
	}
	idLen := min(bits.LeadingZeros8(b[0])+1, len(b))
	size, sizeLen := ebmlSize(b[idLen:])
	if idLen > 4 || sizeLen == 0 {
		return 0
	}
	id, body := bigEndian(b[:idLen]), b[idLen+sizeLen:]
	at, body = at+int64(idLen+sizeLen), body[:min(size, uint64(len(body)))]
	switch id {
	case idSegment, tracks:
		if len(w.tracks) > 0 { // joined files
			return 0
		}
		return at
	case info, idCluster, group:
		w.cue = nil
		return at
	case trackEntry:
		if len(w.tracks) == MaxStreams || !w.addTrack(w.file.readUpTo(at, int(min(size, mib)))) {
			return 0
		}
	case timestampScale:
		w.tick = float64(bigEndian(body)) / 1e9
	case timestamp:
		w.cluster = float64(bigEndian(body))
	case simpleBlock, block:
		if !w.addBlock(body) {
			return 0
		}
	case blockLength:
		if w.cue != nil {
			w.cue.To = w.cue.From + float64(bigEndian(body))*w.tick
		}
	}
	return at + int64(size)
}

// bigEndian returns the unsigned number in b.
func bigEndian(b []byte) (n uint64) {
	for _, c := range b {
		n = n<<8 | uint64(c)
	}
	return n
}

// matroskaTypes maps a track's type to its stream type.
var matroskaTypes = map[uint64]string{1: "video", 2: "audio", 17: "subtitle"}

// addTrack reads a track entry. It returns false for a type that FFmpeg may not count as a stream.
func (w *blockWalk) addTrack(entry []byte) bool {
	const number, kind, codec = 0xd7, 0x83, 0x86
	t := &blockTrack{frame: w.frames[len(w.tracks)]}
	for _, e := range elements(entry) {
		switch e.id {
		case number:
			t.number = bigEndian(e.body)
		case kind:
			t.Type = matroskaTypes[bigEndian(e.body)]
		case codec:
			t.opus = string(e.body) == "A_OPUS"
		}
	}
	w.tracks = append(w.tracks, t)
	return t.Type != ""
}

// addBlock reads the start of a block. It returns false if the block is damaged.
func (w *blockWalk) addBlock(b []byte) bool {
	const laced = 0x06 // the block has several frames
	number, n := ebmlSize(b)
	for _, t := range w.tracks {
		if t.number != number || n == 0 || len(b) < n+3 {
			continue
		}
		at, data, frames := (w.cluster+float64(int16(binary.BigEndian.Uint16(b[n:]))))*w.tick, b[n+3:], 1
		switch {
		case len(data) == 0:
			return true
		case b[n+2]&laced != 0:
			if frames = int(data[0]) + 1; t.opus {
				t.opus, t.frame = false, 0
			}
		case t.opus:
			t.frame = float64(opusPacketSamples(data)) / 48000
		}
		if t.add(at, frames); t.Type == "subtitle" {
			t.addCue(at, 0)
			t.Styled = t.Styled || bytes.Contains(data, []byte(`{\`)) || bytes.Contains(bytes.ToLower(data), []byte("<font"))
			w.cue = &t.Cues[len(t.Cues)-1]
		}
		return true
	}
	return false
}

// add records a block with a number of frames.
func (t *blockTrack) add(at float64, frames int) {
	if t.Packets == 0 {
		t.first, t.last = at, at
	}
	t.Packets += int64(frames)
	const leap, mostStrays = 0.5, 16
	if t.Type == "audio" && at < t.last-leap && at > t.before && at < t.before+leap && len(t.Strays) < mostStrays {
		t.Strays, t.last = append(t.Strays, t.last-(t.before+at)/2), t.before
	}
	if at > t.last {
		t.before = t.last
		t.Tail, t.Longest, t.last = at-t.last, max(t.Longest, at-t.last), at
	}
	if t.frame > 0 {
		t.addDrift(at-t.first, t.played)
		t.Tail = float64(frames) * t.frame
		t.played += t.Tail
	}
}
