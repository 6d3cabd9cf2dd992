package matroska

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/xiph"
)

// A blockWalk reads the block headers of a Matroska file (RFC 9559, section 10). It steps into the
// elements that lead to tracks and blocks, so their sizes need not be known.
type blockWalk struct {
	file    *binio.Reader
	frames  map[int]float64    // audio frame durations by track
	reached media.TimesWatcher // may be nil

	buffer   [2048]byte // holds the few audio blocks between two pictures
	buffered []byte
	offset   int64 // of buffered

	tracks  []*blockTrack
	tick    float64       // seconds
	cluster float64       // its time in ticks
	cue     *media.Period // of the current block group, if it is a subtitle
}

// A blockTrack is a track during a [blockWalk].
type blockTrack struct {
	media.TrackTimes
	number      uint64
	opus        bool
	webVTT      bool    // as WebM stores it
	timed       bool    // its header has the duration of a frame
	laced       int     // frames in the last block
	frame       float64 // seconds; 0: unknown
	first, last float64 // times of blocks
	before      float64 // what last was before
	played      float64 // duration of all frames so far
}

// Timeline returns the times of all tracks from their block headers, or nil if the file is damaged. frames
// holds the audio frame durations by track.
func Timeline(r *binio.Reader, frames map[int]float64) []media.TrackTimes {
	return FollowTimeline(r, frames, nil)
}

// FollowTimeline is like [Timeline], and calls reached at the start of each cluster, unless it is nil.
func FollowTimeline(r *binio.Reader, frames map[int]float64, reached media.TimesWatcher) []media.TrackTimes {
	walk := &blockWalk{file: r, frames: frames, tick: 0.001, reached: reached}
	for at := int64(0); at < r.Size; {
		at = walk.step(at)
		if at == 0 || at > r.Size {
			return nil
		}
	}
	return walk.times()
}

// times returns those of the blocks so far.
func (w *blockWalk) times() (all []media.TrackTimes) {
	for _, t := range w.tracks {
		t.Start, t.End = t.first, t.last+t.Tail
		all = append(all, t.TrackTimes)
	}
	return all
}

// peek returns the bytes from an offset on: enough for any header, unless the file ends.
func (w *blockWalk) peek(at int64) []byte {
	const enough = 64
	if at+enough > w.offset+int64(len(w.buffered)) {
		w.buffered, w.offset = w.file.ReadInto(w.buffer[:], at), at
	}
	return w.buffered[at-w.offset:]
}

// step reads the element at an offset. It returns the offset of the next, or 0 to give up.
func (w *blockWalk) step(at int64) int64 {
	b := w.peek(at)
	if len(b) < 2 {
		return 0
	}
	idLen := min(bits.LeadingZeros8(b[0])+1, len(b))
	size, sizeLen := readSize(b[idLen:])
	if idLen > 4 || sizeLen == 0 {
		return 0
	}
	id, body := binio.Uint(b[:idLen]), b[idLen+sizeLen:]
	at, body = at+int64(idLen+sizeLen), body[:min(size, uint64(len(body)))]
	switch id {
	case idSegment, idTracks:
		if len(w.tracks) > 0 { // joined files
			return 0
		}
		return at
	case idInfo, idCluster, idGroup:
		w.cue = nil
		return at
	case idTrackEntry:
		if len(w.tracks) == media.MaxStreams || !w.addTrack(w.file.ReadUpTo(at, int(min(size, 1<<20)))) {
			return 0
		}
	case idScale:
		w.tick = float64(binio.Uint(body)) / 1e9
	case idTimestamp:
		w.cluster = float64(binio.Uint(body))
		if w.reached != nil {
			w.reached(w.cluster*w.tick, w.times)
		}
	case idSimpleBlock, idBlock:
		if whole := min(size, uint64(len(w.buffer))); uint64(len(body)) < whole && w.isSubtitle(body) {
			body = w.file.ReadUpTo(at, int(whole)) // or finding its styles would depend on where the buffer ends
		}
		if !w.addBlock(body) {
			return 0
		}
	case idBlockDuration:
		if w.cue != nil {
			w.cue.To = w.cue.From + float64(binio.Uint(body))*w.tick
		}
	}
	return at + int64(size)
}

// addTrack reads a track entry. It returns false for a type that FFmpeg may not count as a stream.
func (w *blockWalk) addTrack(entry []byte) bool {
	const number, kind, codec = 0xd7, 0x83, 0x86
	t := &blockTrack{frame: w.frames[len(w.tracks)]}
	for e := range eachElement(entry) {
		switch e.id {
		case number:
			t.number = binio.Uint(e.body)
		case kind:
			t.Type = trackTypes[binio.Uint(e.body)]
		case codec:
			t.opus = string(e.body) == "A_OPUS"
			t.webVTT = bytes.HasPrefix(e.body, []byte("D_WEBVTT/"))
		case idDefaultDuration:
			t.timed = true
		}
	}
	w.tracks = append(w.tracks, t)
	return t.Type != ""
}

// isSubtitle reports whether a block belongs to a subtitle track.
func (w *blockWalk) isSubtitle(block []byte) bool {
	number, _ := readSize(block)
	return slices.ContainsFunc(w.tracks, func(t *blockTrack) bool { return t.number == number && t.Type == "subtitle" })
}

// addBlock reads the start of a block. It returns false if the block is damaged.
func (w *blockWalk) addBlock(b []byte) bool {
	const laced = 0x06 // the block has several frames
	number, n := readSize(b)
	for _, t := range w.tracks {
		if t.number != number || n == 0 || len(b) < n+3 {
			continue
		}
		at, data, frames := (w.cluster+float64(int16(binary.BigEndian.Uint16(b[n:]))))*w.tick, b[n+3:], 1
		switch {
		case len(data) == 0:
			return true
		case b[n+2]&laced != 0:
			frames = int(data[0]) + 1
			if t.opus {
				t.opus, t.frame = false, 0
			}
		case t.opus:
			t.frame = float64(xiph.OpusPacketSamples(data)) / 48000
		}
		t.add(at, frames)
		if t.Type == "subtitle" && !(t.webVTT && isBlankCue(data)) {
			t.AddCue(at, 0)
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
	if step := at - t.last; t.laced > 1 && t.laced >= frames && step > 0 && t.Type == "audio" && !t.timed && t.frame == 0 {
		t.Lace = min(cmp.Or(t.Lace, step), step)
	}
	if t.laced = frames; at > t.last {
		t.before = t.last
		t.Tail, t.Longest, t.last = at-t.last, max(t.Longest, at-t.last), at
	}
	if t.frame > 0 {
		t.AddDrift(at-t.first, t.played)
		t.Tail = float64(frames) * t.frame
		t.played += t.Tail
	}
}
