package indexer

import (
	"cmp"
	"io"
	"math"
	"strconv"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/demux"
	"malla/node/media/mpeg"
)

// A LooseTable is like a [PacketTable] for a loose index. Its packets also have a dts, and its stream
// an id.
type LooseTable struct {
	table   PacketTable // its pts are decoding times, or noTime
	track   media.MPEGTrack
	delay   int64 // ticks between decoding and showing the latest keyframe
	longest int64 // the most ticks between decoding and showing any frame

	retimed           int // packets that [LooseTable.Retime] has seen
	anchored          bool
	origin, shift, at int64
}

const noTime = math.MinInt64

func parseTicks(s string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(s), 10, 64)
	if err != nil || n < -media.MaxTicks/8 || n > media.MaxTicks/8 {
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
		p.PTS = parseTicks(f[2])
		if shown := parseTicks(f[1]); shown != noTime && p.PTS != noTime {
			t.longest = max(t.longest, shown-p.PTS)
			if p.Key {
				t.delay = max(0, shown-p.PTS)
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
		if p.PTS == noTime {
			continue
		}
		if last != noTime && (p.PTS < last || p.PTS > last+2*mpeg.Second) {
			return true
		}
		last = p.PTS
	}
	return false
}

// Retime takes the decoding time that FFmpeg gives the next packet when it reads the whole file.
func (t *LooseTable) Retime(dts string) {
	t.retimed++
	if t.retimed > len(t.table.packets) {
		return
	}
	p, at := &t.table.packets[t.retimed-1], parseTicks(dts)
	if p.PTS == noTime || at == noTime {
		return
	}
	if !t.anchored {
		t.origin, t.anchored = at-p.PTS, true
	}
	// FFmpeg also holds a copied packet back that would precede the last one. That is no jump.
	if shift := at - p.PTS - t.origin; shift != t.shift && p.Pos >= 0 && at > t.at+1 {
		t.shift, t.track.Jumps = shift, append(t.track.Jumps, media.ClockJump{Pos: p.Pos, Shift: shift})
	}
	p.PTS, t.at = p.PTS+t.shift, at
}

// Index is like [PacketTable.Index]. x.Unfit says why the video has no exact index. It gets another
// reason if it has no loose one either.
func (t *LooseTable) Index(x media.Index, f io.ReaderAt, info media.Info) (media.Index, error) {
	lay, err := layoutIn(f, info.Container)
	if err != nil {
		return media.Index{}, err
	}
	if why := cmp.Or(lay.Uncuttable, t.table.uncuttableBase(), t.uncuttable(info)); why != "" {
		return media.Index{Size: x.Size, Unfit: why}, nil
	}
	x.TimeBase, x.Rate, x.FileStart, x.Loose = t.table.base, t.table.rate, t.table.start, true
	if info.Container.IsMPEG() {
		x.MPEG = t.track
	} else {
		x.Head = t.table.head(lay, x.Size)
	}
	t.interpolate()
	t.addFrames(&x, lay, info.Main())
	if len(x.Keys) == 0 || !x.Valid() {
		return media.Index{Size: x.Size, Unfit: "It has no keyframe with a valid time."}, nil
	}
	return x, nil
}

func (t *LooseTable) uncuttable(info media.Info) string {
	const longestDelay = 10 // seconds
	switch {
	case info.Container.IsMPEG() && (!mpeg.CanExtract(info.Main().Codec) || t.track.ID == 0):
		return "Its codec is unusual in an MPEG stream."
	case t.retimed != 0 && t.retimed != len(t.table.packets), len(t.track.Jumps) > media.MaxSpans:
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
		if p.PTS == noTime {
			continue
		}
		for n := last + 1; last >= 0 && n < i; n++ {
			all[n].PTS = all[last].PTS + (p.PTS-all[last].PTS)/int64(i-last)*int64(n-last)
		}
		last = i
	}
}

// addFrames lists the frames from the first keyframe on.
func (t *LooseTable) addFrames(x *media.Index, lay demux.Layout, film media.Stream) {
	apart, delay := int64(1), int64(0)
	if film.FPS > 0 {
		frame := 1 / film.FPS / x.TimeBase.Float()
		delay = min(t.delay, int64(frame*media.LooseMargin/2))
		if film.Interlaced {
			apart = max(1, int64(0.6*frame)) // anything closer is a second field
		}
	}
	times, pos, key := t.table.keyTimes(), int64(0), false
	for _, p := range t.table.packets {
		if !key { // otherwise reading must still begin at a keyframe that was skipped
			pos, key = max(pos, p.Pos), p.Key
		}
		n := len(x.Pictures)
		if p.PTS == noTime || p.Discarded || n == 0 && !key || n > 0 && p.PTS+delay < x.Pictures[n-1]+apart {
			continue
		}
		if key && (p.Key || n == 0) {
			x.Keys = append(x.Keys, media.Key{Picture: n, Pos: min(lay.Entry(pos), x.Size), Gap: gap(times, p.PTS)})
		}
		x.Pictures, key = append(x.Pictures, p.PTS+delay), false
	}
}
