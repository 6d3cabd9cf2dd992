// Package mpegts writes video as MPEG-TS (ISO/IEC 13818-1), which every TV can play. Segments are
// generated independently and in any order. Each has a size chosen in advance, so that a player can
// be given the total size and can seek anywhere.
//
// # Invariants
//
//   - A segment does not depend on what was read before it.
//   - The continuity counters of a segment start and end at 0, so that it can follow any other.
package mpegts

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
)

// PacketSize is the size of a packet in bytes. Segments consist of whole packets.
const PacketSize = 188

// A Frame is a video or audio frame with its timestamps.
type Frame struct {
	Sound bool
	Data  []byte // video in Annex B format, AAC with its ADTS header, or AC-3
	Shown int64  // presentation time, in 1/90,000 seconds from the start of the video
	Due   int64  // decoding time
	Key   bool   // whether it is a keyframe

	isAC3 bool
}

// Packet identifiers (PIDs).
const (
	tablePID = 0x1000
	videoPID = 0x100
	audioPID = 0x101
	nullPID  = 0x1fff
)

const (
	timeOffset = 90_000 // offset added to all timestamps, so that none is negative
	clockLag   = 45_000 // how far the clock reference lags the decoding time, so that players can buffer
	cycle      = 16     // packets after which a continuity counter wraps to 0
	tables     = cycle  // copies of each table per segment
)

// A Muxer holds the settings shared by all segments of a video.
type Muxer struct {
	Sound bool // whether there is an audio track
	HEVC  bool // instead of H.264
	AC3   bool // instead of AAC
}

// ErrFull means that the frames do not fit into a segment. A segment returned with it is valid, but
// lacks the last frames.
var ErrFull = errors.New("a video segment is larger than expected")

// Packets returns a number of packets that is enough for a segment with the given frames.
func Packets(frames []Frame) int {
	needed := 2*tables + 2*cycle // up to one cycle per track brings its counter back to 0
	for _, f := range frames {
		needed += f.packets(f.size())
	}
	return needed
}

// Segment returns a segment with the given frames and exactly the given number of packets.
func (film Muxer) Segment(frames []Frame, packets int) ([]byte, error) {
	frames = slices.Clone(frames)
	slices.SortStableFunc(frames, func(a, b Frame) int { return cmp.Compare(a.Due, b.Due) })
	needed := Packets(frames)
	var err error
	for ; needed > packets && len(frames) > 0; frames = frames[:len(frames)-1] {
		last := frames[len(frames)-1]
		needed -= last.packets(last.size())
		err = ErrFull
	}
	if needed > packets {
		return nil, ErrFull
	}
	last := map[int]int{} // PID -> its last frame
	for i, f := range frames {
		last[f.pid()] = i
	}
	w := writer{film: film, out: make([]byte, 0, packets*PacketSize), counts: map[int]int{}}
	every := max(1, len(frames)/tables)
	for i, f := range frames {
		if i%every == 0 && w.counts[0] < tables {
			w.tables()
		}
		f.isAC3 = f.Sound && film.AC3
		w.frame(f, last[f.pid()] == i)
	}
	for w.counts[0] < tables {
		w.tables()
	}
	for len(w.out) < packets*PacketSize {
		w.packet(nullPID, 0, nil, bytes.Repeat([]byte{0xff}, body))
	}
	return w.out, err
}

func (f *Frame) pid() int {
	if f.Sound {
		return audioPID
	}
	return videoPID
}

// size returns the size of the frame including its PES header.
func (f *Frame) size() int { return len(f.Data) + len(f.header()) }

// packets returns how many packets the first size bytes of the frame take.
func (f *Frame) packets(size int) int {
	first := body
	if !f.Sound {
		first -= clockSize
	}
	return 1 + (max(0, size-first)+body-1)/body
}

// header returns the frame's PES header (section 2.4.3.6).
func (f *Frame) header() []byte {
	stream, length := byte(0xe0), 0
	times := append([]byte{0x80, 5}, stamp(2, f.Shown)...)
	if f.Due != f.Shown {
		times = slices.Concat([]byte{0xc0, 10}, stamp(3, f.Shown), stamp(1, f.Due))
	}
	if f.Sound {
		stream, length = 0xc0, 1+len(times)+len(f.Data)
	}
	if f.isAC3 {
		stream = 0xbd // private stream 1 (ATSC A/52, annex A)
	}
	return append([]byte{0, 0, 1, stream, byte(length >> 8), byte(length), 0x84}, times...)
}

// stamp encodes a PES timestamp, with the prefix bits that identify its type.
func stamp(which byte, t int64) []byte {
	t += timeOffset
	return []byte{which<<4 | byte(t>>29)&0xe | 1, byte(t >> 22), byte(t>>14) | 1, byte(t >> 7), byte(t<<1) | 1}
}
