package media

import (
	"cmp"
	"slices"
)

// The packets of some videos do not tell which frames a decoder shows, or when: a broadcast starts
// anywhere, may send each field as a packet, omits timestamps and has damage. Such a video gets a
// loose index, whose times are estimates. Its segments are ranges of time, and decoding starts early
// enough to yield the same frames as from the start of the file.

// LooseMargin is the most frames by which a time of a loose index is off. No codec reorders more.
const LooseMargin = 16

// An MPEGTrack locates the video in a transport or program stream.
type MPEGTrack struct {
	ID         int64       // packet id or stream id
	Jumps      []ClockJump // ascending
	FalseJumps bool        // as in mpeg.Scan
}

// A ClockJump says how many ticks FFmpeg adds to the timestamps from a file offset on.
type ClockJump struct{ Pos, Shift int64 }

// CanSplit reports whether the video can be converted in segments.
func (x Index) CanSplit() bool { return x.Unfit == "" || x.Loose }

const UnfitTimeless = "Some of its pictures have no time."

// LacksTimes reports whether x is unfit only because it has no exact times, and no loose index has
// been tried.
func (x Index) LacksTimes() bool {
	return !x.Loose && (x.Unfit == UnfitTimeless || slices.ContainsFunc(looseContainers, func(c Container) bool { return x.Unfit == uncuttable[c] }))
}

// looseContainers cannot be cut exactly, but get a loose index.
var looseContainers = []Container{MPEGTS, MPEGPS, ASF, FLV, MXF, DV}

// CanSplit reports whether videos in this container can be converted in segments.
func (c Container) CanSplit() bool {
	return c.Uncuttable() == "" || slices.Contains(looseContainers, c)
}

// ForSegments returns the index by which a conversion is split. If the video was cut within a GOP, only
// its decoder knows which of the first frames it shows, so the times count as estimates.
func (x Index) ForSegments(c Container) Index {
	if x.Level9 || x.Loose || c == MOV || len(x.Keys) == 0 || x.Keys[0].Picture == 0 {
		return x
	}
	first := x.Keys[0]
	x.Loose, x.Pictures, x.Keys = true, x.Pictures[first.Picture:], slices.Clone(x.Keys)
	x.Head = append(slices.Clone(x.Head), Span{0, first.Pos})
	for i := range x.Keys {
		x.Keys[i].Picture -= first.Picture
	}
	return x
}

// valid reports whether t could describe a real file.
func (t MPEGTrack) valid(size int64) bool {
	outside := func(j ClockJump) bool { return j.Pos < 0 || j.Pos > size || j.Shift < -MaxTicks || j.Shift > MaxTicks }
	return !slices.ContainsFunc(t.Jumps, outside) && slices.IsSortedFunc(t.Jumps, func(a, b ClockJump) int { return cmp.Compare(a.Pos, b.Pos) })
}
