package ffmpeg

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
	"malla/node/media/dynamichdr"
)

// maxUnitBytes limits the units that a [FrameData] takes from one packet, and MaxDataBytes those of all.
const (
	maxUnitBytes = 1 << 20
	MaxDataBytes = 512 << 20
)

// ErrNoFrameData means that the files of a [FrameData] are incomplete, or beyond its limits.
var ErrNoFrameData = errors.New("the data of the frames cannot be listed")

// A FrameData has further outputs of a run, which list the Dolby Vision and HDR10+ of a video while it is read anyway.
type FrameData struct {
	Path  string // with which the names of its files begin
	Index int    // of the stream in the first input
	Codec dynamichdr.Codec
}

func (l FrameData) packets() string { return l.Path + ".all-packets" }
func (l FrameData) sizes() string   { return l.Path + ".unit-sizes" }
func (l FrameData) units() string   { return l.Path + ".units" }

// earlyDecoding keeps the presentation times. FFmpeg would change those that lie before their decoding times, as in videos of phones.
const earlyDecoding = "setts=pts=PTS:dts=DTS-2/TB"

// Args returns the outputs. Each begins with the options in bounds.
func (l FrameData) Args(bounds ...string) []string {
	copied := slices.Concat(bounds, []string{"-map", "0:" + strconv.Itoa(l.Index), "-c", "copy", "-copyinkf"})
	filter := []string{"-bsf:v", earlyDecoding + ",filter_units=pass_types=" + l.Codec.UnitTypes()}
	return slices.Concat(copied, []string{"-bsf:v", earlyDecoding, "-f", "framecrc", "file:" + l.packets()},
		copied, filter, []string{"-f", "framecrc", "file:" + l.sizes()},
		copied, filter, []string{"-fs", strconv.Itoa(MaxDataBytes), "-f", "data", "file:" + l.units()})
}

// Discard removes the files.
func (l FrameData) Discard(r *Runner) {
	for _, path := range []string{l.packets(), l.sizes(), l.units()} {
		r.Discard(path)
	}
}

// IsEmpty reports whether no packet had units that may hold data.
func (l FrameData) IsEmpty() bool {
	st, err := os.Stat(l.units())
	return err == nil && st.Size() == 0
}

// Read calls each with the time and the data of every packet that is shown, in decoding order.
func (l FrameData) Read(each func(seconds float64, d dynamichdr.Data)) (dynamichdr.Findings, error) {
	all, errAll := ReadFrameList(l.packets())
	some, errSome := ReadFrameList(l.sizes())
	f, err := os.Open(l.units())
	if err != nil {
		return dynamichdr.Findings{}, fmt.Errorf("read the data of the frames: %w", err)
	}
	defer f.Close()
	if err := errors.Join(errAll, errSome); err != nil {
		return dynamichdr.Findings{}, err
	}

	reader, units, buffer := dynamichdr.Reader{Codec: l.Codec}, bufio.NewReader(f), make([]byte, maxUnitBytes)
	for _, p := range all {
		size := 0
		if len(some) > 0 && some[0].Seconds == p.Seconds {
			size, some = some[0].Size, some[1:]
		}
		if size > len(buffer) {
			return reader.Findings, ErrNoFrameData
		}
		if _, err := io.ReadFull(units, buffer[:size]); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return reader.Findings, ErrNoFrameData
		} else if err != nil {
			return reader.Findings, fmt.Errorf("read the data of the frames: %w", err)
		}
		if data := reader.FromStream(buffer[:size]); !p.Hidden {
			each(p.Seconds, data)
		}
	}
	if len(some) > 0 {
		return reader.Findings, ErrNoFrameData
	}
	return reader.Findings, nil
}

// A ListedFrame is a row of FFmpeg's framecrc format.
type ListedFrame struct {
	Seconds float64 // when it is shown; far below zero if that is unknown
	Size    int
	Hidden  bool // by an edit list
}

// discardFlag marks a packet that is decoded but not shown.
const discardFlag = 0x4

// ReadFrameList reads the rows for one stream. Its error may be [ErrNoFrameData].
func ReadFrameList(path string) (all []ListedFrame, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read a list of frames: %w", err)
	}
	defer f.Close()
	tick := 0.0
	_, err = io.Copy(&RowWriter{Take: func(row []string) error {
		if base, ok := strings.CutPrefix(row[0], "#tb 0: "); ok {
			tick = media.Text(base).Ratio("/")
		}
		if strings.HasPrefix(row[0], "#") {
			return nil
		}
		var dts, pts, duration, size int64
		_, err := fmt.Sscanf(row[0], "0, %d, %d, %d, %d,", &dts, &pts, &duration, &size)
		if err != nil || tick <= 0 || size < 0 || size > math.MaxInt32 || len(all) >= media.MaxFrames {
			return ErrNoFrameData
		}
		_, rest, _ := strings.Cut(row[0], ", F=")
		text, _, _ := strings.Cut(rest, ",")
		flags, _ := strconv.ParseUint(text, 0, 32) // a plain keyframe has none
		all = append(all, ListedFrame{float64(pts) * tick, int(size), flags&discardFlag != 0})
		return nil
	}}, f)
	return all, err
}
