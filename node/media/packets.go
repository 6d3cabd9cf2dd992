package media

import (
	"cmp"
	"errors"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
)

// ErrTooMany means that a file has more packets than an index can hold.
var ErrTooMany = errors.New("too many packets")

// A PacketTable collects ffprobe's list of a video's packets, row by row: packets with pts, size,
// pos and flags, the stream with r_frame_rate and time_base, and the format with start_time.
type PacketTable struct {
	max        int // most packets to keep; 0 means the limit of an [Index]
	packets    []packet
	start      int64 // start time of the file, in microseconds
	base       Rational
	rate       Rational
	missingPTS bool // some packet has no timestamp
}

// A packet is one coded frame. Packets are listed in file order.
type packet struct {
	pts, pos  int64
	size      int32
	key       bool
	discarded bool // by an edit list: decoded but not shown
}

// Take adds a row, given as its fields. It can fail only with [ErrTooMany].
func (t *PacketTable) Take(f []string) error {
	switch {
	case f[0] == "packet" && len(f) >= 5:
		return t.add(f[1:])
	case f[0] == "stream" && len(f) >= 3:
		t.rate, t.base = ParseRational(f[1]), ParseRational(f[2])
	case f[0] == "format" && len(f) >= 2:
		t.start = int64(math.Round(max(-1e9, min(1e9, Text(f[1]).Number())) * 1e6))
	}
	return nil
}

// MaxTicks bounds timestamps, so that arithmetic on them cannot overflow.
const MaxTicks = 1 << 60

// add adds a packet from its pts, size, pos and flags.
func (t *PacketTable) add(f []string) error {
	if len(t.packets) >= cmp.Or(t.max, maxFrames) {
		return ErrTooMany
	}
	pts, err := strconv.ParseInt(f[0], 10, 64)
	if err != nil || pts < -MaxTicks || pts > MaxTicks {
		t.missingPTS = true
	}
	p := packet{pts: pts, pos: -1, size: int32(Text(f[1]).Count(math.MaxInt32))}
	if pos, err := strconv.ParseInt(f[2], 10, 64); err == nil && pos >= 0 {
		p.pos = pos
	}
	p.key, p.discarded = strings.Contains(f[3], "K"), strings.Contains(f[3], "D")
	if p.size > 0 { // AVI stores a dropped frame as an empty packet
		t.packets = append(t.packets, p)
	}
	return nil
}

// Index builds the index of the video in f from its packets. x holds the fields that are already
// known. It returns only read errors.
func (t *PacketTable) Index(x Index, f io.ReaderAt, c Container) (Index, error) {
	lay, err := layoutIn(f, c)
	if err != nil {
		return Index{}, err
	}
	return t.index(x, lay), nil
}

func (t *PacketTable) index(x Index, lay layout) Index {
	x.TimeBase, x.Rate, x.FileStart = t.base, t.rate, t.start
	if x.Unfit = t.uncuttable(); x.Unfit != "" {
		return x
	}
	if lay.uncuttable != "" {
		x.Unfit = lay.uncuttable
		return x
	}
	x.Head = t.head(lay, x.Size)
	x.Pictures, x.Keys = t.cuts(lay)
	for i, k := range x.Keys {
		x.Keys[i].Pos = max(0, min(k.Pos, x.Size))
	}
	if !x.separateEqualTimes() {
		return Index{Size: x.Size, Unfit: "Many of its pictures have the same time."}
	}
	return x
}

// head returns [Index.Head].
func (t *PacketTable) head(lay layout, size int64) []Span {
	head := joinSpans(append(lay.head, probedSpans(t.packets)...), size)
	if lay.whole || t.scattered() || len(head) > maxSpans {
		return joinSpans([]Span{{0, size}}, size)
	}
	return head
}

// separateEqualTimes moves frames with equal timestamps one tick apart, as our filter makes FFmpeg do. Videos
// that were cut or joined without encoding have a few. It returns false if there are more than cuts
// can explain. Moved frames are removed from Keys, since their timestamps depend on earlier frames.
func (x *Index) separateEqualTimes() bool {
	moved := map[int]bool{}
	for i := 1; i < len(x.Pictures); i++ {
		if x.Pictures[i] <= x.Pictures[i-1] {
			x.Pictures[i] = x.Pictures[i-1] + 1
			moved[i] = true
		}
	}
	x.Keys = slices.DeleteFunc(x.Keys, func(k Key) bool { return moved[k.Picture] })
	return len(moved) <= 8+len(x.Pictures)/50
}

// minTimeBase is the smallest time base that works with ffmpeg's offsets, which are in microseconds.
var minTimeBase = Rational{1, 1_000_000}

func (t *PacketTable) uncuttable() string {
	shown := 0
	for _, p := range t.packets {
		if !p.discarded {
			shown++
		}
	}
	switch {
	case shown == 0:
		return "It has no pictures."
	case t.missingPTS:
		return unfitTimeless
	}
	return t.uncuttableBase()
}

const unfitTimeless = "Some of its pictures have no time."

func (t *PacketTable) uncuttableBase() string {
	if !t.base.Valid() || t.base.compare(minTimeBase) < 0 {
		return "It counts time in too fine a unit."
	}
	return ""
}

// probedSpans returns the bytes that ffmpeg reads to detect the frame rate when it opens the file, up
// to the amount that it is allowed to probe.
func probedSpans(packets []packet) []Span {
	const looked = 48
	to := int64(0)
	for _, p := range packets[:min(looked, len(packets))] {
		to = max(to, p.pos+int64(p.size))
	}
	return []Span{{0, min(to+mib, videoProbeBytes)}}
}

// scattered reports whether the packets are stored out of decoding order, so that a time range is
// not a byte range.
func (t *PacketTable) scattered() bool {
	last := int64(-1)
	for _, p := range t.packets {
		if p.pos < last || p.pos < 0 {
			return true
		}
		last = p.pos
	}
	return false
}
