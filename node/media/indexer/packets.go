// Package indexer builds the [media.Index] of a video from a list of its packets.
//
// A [PacketTable] takes the list from ffprobe, which reads the whole file. [ListSamples] and [FromBlocks]
// need ffprobe only for the first packets. A [LooseTable] is for videos without exact times.
package indexer

import (
	"cmp"
	"errors"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// ErrTooMany means that a file has more packets than an index can hold.
var ErrTooMany = errors.New("too many packets")

// A PacketTable collects ffprobe's list of a video's packets, row by row: packets with pts, size,
// pos and flags, the stream with r_frame_rate and time_base, and the format with start_time.
type PacketTable struct {
	max        int // most packets to keep; 0 means the limit of an [media.Index]
	packets    []demux.Packet
	start      int64 // start time of the file, in microseconds
	base       media.Rational
	rate       media.Rational
	missingPTS bool // some packet has no timestamp
}

// Take adds a row, given as its fields. It can fail only with [ErrTooMany].
func (t *PacketTable) Take(f []string) error {
	switch {
	case f[0] == "packet" && len(f) >= 5:
		return t.add(f[1:])
	case f[0] == "stream" && len(f) >= 3:
		t.rate, t.base = media.ParseRational(f[1]), media.ParseRational(f[2])
	case f[0] == "format" && len(f) >= 2:
		t.start = int64(math.Round(max(-1e9, min(1e9, media.Text(f[1]).Number())) * 1e6))
	}
	return nil
}

// add adds a packet from its pts, size, pos and flags.
func (t *PacketTable) add(f []string) error {
	if len(t.packets) >= cmp.Or(t.max, media.MaxFrames) {
		return ErrTooMany
	}
	pts, err := strconv.ParseInt(f[0], 10, 64)
	if err != nil || pts < -media.MaxTicks || pts > media.MaxTicks {
		t.missingPTS = true
	}
	p := demux.Packet{PTS: pts, Pos: -1, Size: int32(media.Text(f[1]).Count(math.MaxInt32))}
	if pos, err := strconv.ParseInt(f[2], 10, 64); err == nil && pos >= 0 {
		p.Pos = pos
	}
	p.Key, p.Discarded = strings.Contains(f[3], "K"), strings.Contains(f[3], "D")
	if p.Size > 0 { // AVI stores a dropped frame as an empty packet
		t.packets = append(t.packets, p)
	}
	return nil
}

// Index builds the index of the video in f from its packets. x holds the fields that are already
// known. It returns only read errors.
func (t *PacketTable) Index(x media.Index, f io.ReaderAt, c media.Container) (media.Index, error) {
	lay, err := layoutIn(f, c)
	if err != nil {
		return media.Index{}, err
	}
	return t.index(x, lay), nil
}

func (t *PacketTable) index(x media.Index, lay demux.Layout) media.Index {
	x.TimeBase, x.Rate, x.FileStart = t.base, t.rate, t.start
	x.Unfit = t.uncuttable()
	if x.Unfit != "" {
		return x
	}
	if lay.Uncuttable != "" {
		x.Unfit = lay.Uncuttable
		return x
	}
	x.Head = t.head(lay, x.Size)
	x.Pictures, x.Keys = t.cuts(lay)
	for i, k := range x.Keys {
		x.Keys[i].Pos = max(0, min(k.Pos, x.Size))
	}
	if !separateEqualTimes(&x) {
		return media.Index{Size: x.Size, Unfit: "Many of its pictures have the same time."}
	}
	return x
}

// head returns [media.Index.Head].
func (t *PacketTable) head(lay demux.Layout, size int64) []media.Span {
	head := media.JoinSpans(append(lay.Head, demux.ProbedSpans(t.packets)...), size)
	if lay.Whole || t.scattered() || len(head) > media.MaxSpans {
		return media.JoinSpans([]media.Span{{From: 0, To: size}}, size)
	}
	return head
}

// separateEqualTimes moves frames with equal timestamps one tick apart, as our filter makes FFmpeg do. Videos
// that were cut or joined without encoding have a few. It returns false if there are more than cuts
// can explain. Moved frames are removed from Keys, since their timestamps depend on earlier frames.
func separateEqualTimes(x *media.Index) bool {
	moved := map[int]bool{}
	for i := 1; i < len(x.Pictures); i++ {
		if x.Pictures[i] <= x.Pictures[i-1] {
			x.Pictures[i] = x.Pictures[i-1] + 1
			moved[i] = true
		}
	}
	x.Keys = slices.DeleteFunc(x.Keys, func(k media.Key) bool { return moved[k.Picture] })
	return len(moved) <= 8+len(x.Pictures)/50
}

// minTimeBase is the smallest time base that works with ffmpeg's offsets, which are in microseconds.
var minTimeBase = media.Rational{Num: 1, Den: 1_000_000}

func (t *PacketTable) uncuttable() string {
	shown := 0
	for _, p := range t.packets {
		if !p.Discarded {
			shown++
		}
	}
	switch {
	case shown == 0:
		return "It has no pictures."
	case t.missingPTS:
		return media.UnfitTimeless
	}
	return t.uncuttableBase()
}

func (t *PacketTable) uncuttableBase() string {
	if !t.base.Valid() || t.base.Compare(minTimeBase) < 0 {
		return "It counts time in too fine a unit."
	}
	return ""
}

// scattered reports whether the packets are stored out of decoding order, so that a time range is
// not a byte range.
func (t *PacketTable) scattered() bool {
	last := int64(-1)
	for _, p := range t.packets {
		if p.Pos < last || p.Pos < 0 {
			return true
		}
		last = p.Pos
	}
	return false
}
