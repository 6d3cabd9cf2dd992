package media

import (
	"cmp"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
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
	FalseJumps bool        // as in [Scan]
}

// A ClockJump says how many ticks FFmpeg adds to the timestamps from a file offset on.
type ClockJump struct{ Pos, Shift int64 }

// IsMPEG reports whether c is a transport or a program stream.
func (c Container) IsMPEG() bool { return c == MPEGTS || c == MPEGPS }

// CanSplit reports whether the video can be converted in segments.
func (x Index) CanSplit() bool { return x.Unfit == "" || x.Loose }

// LacksTimes reports whether x is unfit only because it has no exact times, and no loose index has
// been tried.
func (x Index) LacksTimes() bool {
	return !x.Loose && (x.Unfit == unfitTimeless || slices.ContainsFunc(looseContainers, func(c Container) bool { return x.Unfit == uncuttable[c] }))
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

// A LooseTable is like a [PacketTable] for a loose index. Its packets also have a dts, and its stream
// an id.
type LooseTable struct {
	table   PacketTable // its pts are decoding times, or noTime
	track   MPEGTrack
	delay   int64 // ticks between decoding and showing the latest keyframe
	longest int64 // the most ticks between decoding and showing any frame

	retimed           int // packets that [LooseTable.Retime] has seen
	anchored          bool
	origin, shift, at int64
}

const noTime = math.MinInt64

func parseTicks(s string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(s), 10, 64)
	if err != nil || n < -MaxTicks/8 || n > MaxTicks/8 {
		return noTime
	}
	return n
}

// Take is like [PacketTable.Take].
func (t *LooseTable) Take(f []string) error {
	switch {
	case f[0] == "packet" && len(f) >= 6:
		n := len(t.table.packets)
		if err := t.table.add(f[2:]); err != nil || len(t.table.packets) == n {
			return err
		}
		p := &t.table.packets[n]
		p.pts = parseTicks(f[2])
		if shown := parseTicks(f[1]); shown != noTime && p.pts != noTime {
			if t.longest = max(t.longest, shown-p.pts); p.key {
				t.delay = max(0, shown-p.pts)
			}
		}
		return nil
	case f[0] == "stream" && len(f) >= 4:
		t.track.ID, _ = strconv.ParseInt(f[1], 0, 32) // only MPEG streams need one
		f = []string{f[0], f[2], f[3]}
	}
	return t.table.Take(f)
}

// MayJump reports whether FFmpeg may find a jump in the clock of an MPEG stream.
func (t *LooseTable) MayJump() bool {
	last := int64(noTime)
	for _, p := range t.table.packets {
		if p.pts == noTime {
			continue
		}
		if last != noTime && (p.pts < last || p.pts > last+2*tsSecond) {
			return true
		}
		last = p.pts
	}
	return false
}

// Retime takes the decoding time that FFmpeg gives the next packet when it reads the whole file.
func (t *LooseTable) Retime(dts string) {
	if t.retimed++; t.retimed > len(t.table.packets) {
		return
	}
	p, at := &t.table.packets[t.retimed-1], parseTicks(dts)
	if p.pts == noTime || at == noTime {
		return
	}
	if !t.anchored {
		t.origin, t.anchored = at-p.pts, true
	}
	// FFmpeg also holds a copied packet back that would precede the last one. That is no jump.
	if shift := at - p.pts - t.origin; shift != t.shift && p.pos >= 0 && at > t.at+1 {
		t.shift, t.track.Jumps = shift, append(t.track.Jumps, ClockJump{p.pos, shift})
	}
	p.pts, t.at = p.pts+t.shift, at
}

// Index is like [PacketTable.Index]. x.Unfit says why the video has no exact index. It gets another
// reason if it has no loose one either.
func (t *LooseTable) Index(x Index, f io.ReaderAt, info Info) (Index, error) {
	lay, err := layoutIn(f, info.Container)
	if err != nil {
		return Index{}, err
	}
	if why := cmp.Or(lay.uncuttable, t.table.uncuttableBase(), t.uncuttable(info)); why != "" {
		return Index{Size: x.Size, Unfit: why}, nil
	}
	x.TimeBase, x.Rate, x.FileStart, x.Loose = t.table.base, t.table.rate, t.table.start, true
	if info.Container.IsMPEG() {
		x.MPEG = t.track
	} else {
		x.Head = t.table.head(lay, x.Size)
	}
	t.interpolate()
	t.addFrames(&x, lay, info.Main())
	if len(x.Keys) == 0 || !x.valid() {
		return Index{Size: x.Size, Unfit: "It has no keyframe with a valid time."}, nil
	}
	return x, nil
}

func (t *LooseTable) uncuttable(info Info) string {
	const longestDelay = 10 // seconds
	switch {
	case info.Container.IsMPEG() && (!canExtract(info.Main().Codec) || t.track.ID == 0):
		return "Its codec is unusual in an MPEG stream."
	case t.retimed != 0 && t.retimed != len(t.table.packets), len(t.track.Jumps) > maxSpans:
		return "Its clock jumps in a way that cannot be followed."
	case float64(t.longest)*t.table.base.Float() > longestDelay:
		return "Some of its timestamps are damaged."
	}
	return ""
}

// interpolate gives a time to the packets between two that have one.
func (t *LooseTable) interpolate() {
	all, last := t.table.packets, -1
	for i, p := range all {
		if p.pts == noTime {
			continue
		}
		for n := last + 1; last >= 0 && n < i; n++ {
			all[n].pts = all[last].pts + (p.pts-all[last].pts)/int64(i-last)*int64(n-last)
		}
		last = i
	}
}

// addFrames lists the frames from the first keyframe on.
func (t *LooseTable) addFrames(x *Index, lay layout, film Stream) {
	apart, delay := int64(1), int64(0)
	if film.FPS > 0 {
		frame := 1 / film.FPS / x.TimeBase.Float()
		if delay = min(t.delay, int64(frame*LooseMargin/2)); film.Interlaced {
			apart = max(1, int64(0.6*frame)) // anything closer is a second field
		}
	}
	times, pos, key := t.table.keyTimes(), int64(0), false
	for _, p := range t.table.packets {
		if !key { // otherwise reading must still begin at a keyframe that was skipped
			pos, key = max(pos, p.pos), p.key
		}
		n := len(x.Pictures)
		if p.pts == noTime || p.discarded || n == 0 && !key || n > 0 && p.pts+delay < x.Pictures[n-1]+apart {
			continue
		}
		if key && (p.key || n == 0) {
			x.Keys = append(x.Keys, Key{Picture: n, Pos: min(lay.entry(pos), x.Size), Gap: gap(times, p.pts)})
		}
		x.Pictures, key = append(x.Pictures, p.pts+delay), false
	}
}

// valid reports whether t could describe a real file.
func (t MPEGTrack) valid(size int64) bool {
	outside := func(j ClockJump) bool { return j.Pos < 0 || j.Pos > size || j.Shift < -MaxTicks || j.Shift > MaxTicks }
	return !slices.ContainsFunc(t.Jumps, outside) && slices.IsSortedFunc(t.Jumps, func(a, b ClockJump) int { return cmp.Compare(a.Pos, b.Pos) })
}
