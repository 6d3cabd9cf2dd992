package ladder

import (
	"fmt"
	"io"
	"math"
	"slices"

	"malla/node/convert/plan"
	"malla/node/hls"
	"malla/node/media"
	"malla/node/media/mp4"
)

const (
	targetSeconds    = 6
	groupsPerSegment = 3
	longestSegment   = 6.45 // seconds, with a rest that is too short for a segment of its own
)

// A span is a segment, or a keyframe with the time until the next.
type span struct {
	ticks, bytes    int64
	segment, offset int // of a keyframe: the number of its segment, and its position there
}

// A track is a rung or an audio track that has been written.
type track struct {
	name, codec string
	stream      media.Stream
	shownWidth  int   // differs from the stream's if its pixels are not square
	clock       int64 // ticks in a second
	segments    []span
	keyframes   []span
}

func (t *track) seconds(spans ...span) (sum float64) {
	var ticks int64
	for _, s := range spans {
		ticks += s.ticks
	}
	return float64(ticks) / float64(t.clock)
}

// ends returns the second at which each segment ends.
func (t *track) ends() (all []float64) {
	var sum span
	for _, s := range t.segments {
		sum.ticks += s.ticks
		all = append(all, t.seconds(sum))
	}
	return all
}

// rate returns the bits per second of some spans.
func (t *track) rate(spans ...span) int {
	var bytes int64
	for _, s := range spans {
		bytes += s.bytes
	}
	return int(math.Ceil(8 * float64(bytes) / t.seconds(spans...)))
}

// peak returns the highest bit rate of a span. A short one at the end counts with the one before it (RFC 8216, section 4.1).
func (t *track) peak(spans []span) (most int) {
	for i, s := range spans {
		if i > 0 && 2*s.ticks < spans[0].ticks {
			most = max(most, t.rate(spans[i-1], s))
		} else {
			most = max(most, t.rate(s))
		}
	}
	return most
}

// A clock counts the frames of a ladder's video in ticks.
type clock struct{ second, frame int64 }

func clockOf(v plan.Video) clock {
	const leastTicks = 10_000
	base := v.TimeBase(media.Index{})
	finer := (leastTicks + base.Den - 1) / base.Den
	return clock{second: base.Den * finer, frame: base.Num * finer}
}

// samples reads a group whose first frame has a number. Its keyframe is shown when it is decoded, because players take that
// time for the one in the playlist. So reordered frames have negative delays, as in CMAF.
func (c clock) samples(g group, first int) (all []mp4.Sample, err error) {
	for i, rank := range g.ranks() {
		s := mp4.Sample{DecodeTime: uint64(int64(first+i) * c.frame), Duration: uint32(c.frame), Flags: hls.OtherFrame}
		s.Delay = int32(int64(rank-i) * c.frame)
		if i == 0 {
			s.Flags = hls.Keyframe
		}
		if s.Data, err = readPacket(g.file, g.packets[i]); err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

func readPacket(f io.ReaderAt, p mp4.Packet) ([]byte, error) {
	data := make([]byte, p.Size)
	if n, err := f.ReadAt(data, p.Pos); n < len(data) {
		return nil, fmt.Errorf("read a frame: %w", err)
	}
	return data, nil
}

// segmentsOf divides the groups of a rung.
func (c clock) segmentsOf(r *rung) [][]group {
	all := slices.Collect(slices.Chunk(r.groups, groupsPerSegment))
	if n := len(all); n > 1 {
		both := &rung{groups: r.groups[(n-2)*groupsPerSegment:]}
		if float64(int64(both.frames())*c.frame) <= longestSegment*float64(c.second) {
			return append(all[:n-2], both.groups)
		}
	}
	return all
}

// writeRung writes the segments of a rung. Each keyframe is a fragment, so that the I-frame playlist can name it.
func (a *archive) writeRung(r *rung, c clock) (*track, error) {
	t := &track{name: r.name(), codec: r.header.CodecString(), clock: c.second}
	t.stream = media.Stream{Width: r.video.Out.Width, Height: r.video.Out.Height, Color: r.video.Color()}
	t.shownWidth = int(math.Round(float64(r.header.Width) / (1 << 16)))
	if err := a.addInit(t, "video", r.header); err != nil {
		return nil, err
	}
	var data []byte
	frame, fragments := 0, 0
	for _, groups := range c.segmentsOf(r) {
		data = data[:0]
		first := frame
		for _, g := range groups {
			samples, err := c.samples(g, frame)
			if err != nil {
				return nil, err
			}
			key := span{ticks: int64(len(samples)) * c.frame, segment: len(t.segments) + 1, offset: len(data)}
			if data, err = hls.AppendFragment(data, fragments+1, samples[:1]); err != nil {
				return nil, err
			}
			key.bytes = int64(len(data) - key.offset)
			t.keyframes, frame, fragments = append(t.keyframes, key), frame+len(samples), fragments+1
			if len(samples) > 1 {
				fragments++
				if data, err = hls.AppendFragment(data, fragments, samples[1:]); err != nil {
					return nil, err
				}
			}
		}
		if err := a.addSegment(t, data, int64(frame-first)*c.frame); err != nil {
			return nil, err
		}
	}
	return t, nil
}

func (a *archive) addInit(t *track, kind string, header mp4.Fragmented) error {
	data, err := hls.Init(kind, header, t.clock, 0)
	if err != nil {
		return unfit(err)
	}
	return a.add(t.name+"/init.mp4", data)
}

func (a *archive) addSegment(t *track, data []byte, ticks int64) error {
	t.segments = append(t.segments, span{ticks: ticks, bytes: int64(len(data))})
	return a.add(fmt.Sprintf("%s/%d.m4s", t.name, len(t.segments)), data)
}
