package stream

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	mp4ff "github.com/Eyevinn/mp4ff/mp4"

	"malla/node/hls"
	"malla/node/media/mp4"
)

// A track holds the samples that FFmpeg wrote, in decoding order. Their timestamps are not those of
// the stream.
type track struct {
	header  mp4.Fragmented // without its samples
	samples []mp4ff.FullSample
}

// errClip means that FFmpeg's output is not the requested clip.
var errClip = errors.New("not a clip")

// readTrack reads fragmented MP4 with one track.
func readTrack(r io.Reader) (track, error) {
	t, err := readFragments(r)
	if err != nil {
		return t, fmt.Errorf("read clip: %w", err)
	}
	if t.header.Descriptions == nil {
		return track{}, errClip
	}
	return t, nil
}

// readFragments is like [readTrack], but needs no init segment.
func readFragments(r io.Reader) (t track, err error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return t, err
	}
	t.header, err = mp4.ParseFragmented(data)
	for _, s := range t.header.Samples {
		sample := mp4ff.Sample{Flags: s.Flags, Dur: s.Duration, Size: uint32(len(s.Data)), CompositionTimeOffset: s.Delay}
		t.samples = append(t.samples, mp4ff.FullSample{Sample: sample, DecodeTime: s.DecodeTime, Data: s.Data})
	}
	t.header.Samples = nil
	return t, err
}

// repeatParameterSets puts the parameter sets of an H.264 track into its first frame, so that it also plays after the init segment of another encoder.
func (t *track) repeatParameterSets() {
	const lengthBytes, delimiter = 4, 9
	_, sets := t.header.ParameterSets()
	first, at := &t.samples[0], 0
	if len(first.Data) > lengthBytes && first.Data[lengthBytes]&0x1f == delimiter { // which must stay the first unit
		at = min(len(first.Data), lengthBytes+int(binary.BigEndian.Uint32(first.Data)))
	}
	var units []byte
	for _, set := range sets {
		units = append(binary.BigEndian.AppendUint32(units, uint32(len(set))), set...)
	}
	first.Data = slices.Concat(first.Data[:at], units, first.Data[at:])
	first.Size = uint32(len(first.Data))
}

// reordering sets how much earlier than its presentation a copied frame may be decoded:
// 1/reordering seconds. An edit list cancels this offset.
const reordering = 2

// videoInit returns the init segment of a video track.
func videoInit(t track, clock int64, copied bool) ([]byte, error) {
	return hls.Init("video", t.header, clock, delayOf(clock, copied))
}

// delayOf returns the ticks by which the edit list shows frames earlier.
func delayOf(clock int64, copied bool) int64 {
	if copied {
		return clock / reordering
	}
	return 0
}

// videoClip encodes the n-th clip as an MP4 fragment. due holds the ascending times of its frames and
// the end of the last one, in clock units.
func videoClip(t track, n int, due []int64, clock int64, copied bool) ([]byte, error) {
	if len(t.samples) != len(due)-1 {
		return nil, fmt.Errorf("%w: %d frames instead of %d", errClip, len(t.samples), len(due)-1)
	}
	samples := make([]mp4.Sample, len(t.samples))
	for i, rank := range ranks(t.samples) {
		samples[i] = mp4.Sample{DecodeTime: uint64(due[i]), Duration: uint32(due[i+1] - due[i]), Flags: hls.OtherFrame, Data: t.samples[i].Data}
		samples[i].Delay = int32(due[rank] - due[i] + delayOf(clock, copied))
		if i == 0 {
			samples[i].Flags = hls.Keyframe
		}
	}
	return hls.AppendFragment(nil, n+1, samples)
}

// shown returns the times in due for which t has a frame, and the end of the last one. If frames
// are missing, the others keep their times and the frame before a gap lasts longer. Evenly spaced
// frames do not reveal which are missing: in the first clip it assumes the leading ones, in other
// clips the trailing ones.
func (t track) shown(due []int64, first bool) []int64 {
	missing := len(due) - 1 - len(t.samples)
	if missing <= 0 || len(t.samples) == 0 {
		return due
	}
	rank := ranks(t.samples)
	at := make([]int64, len(t.samples))
	for i, s := range t.samples {
		at[rank[i]] = s.PresentationTime()
	}
	for n := range missing + 1 {
		skipped := n
		if first {
			skipped = missing - n
		}
		if times := matchTimes(due, at, skipped); times != nil {
			return times
		}
	}
	return append(slices.Clone(due[:len(t.samples)]), due[len(due)-1])
}

// matchTimes matches the times in at against due, starting at due[skipped]. It returns nil if they do
// not match.
func matchTimes(due, at []int64, skipped int) []int64 {
	const slack = 1 // clock unit, for rounding
	times := []int64{due[0]}
	n := skipped
	for _, t := range at[1:] {
		want := due[skipped] + t - at[0]
		for n++; n < len(due)-1 && due[n] < want-slack; n++ {
		}
		if n >= len(due)-1 || due[n] > want+slack {
			return nil
		}
		times = append(times, due[n])
	}
	return append(times, due[len(due)-1])
}

// ranks returns each sample's position in presentation order.
func ranks(samples []mp4ff.FullSample) []int {
	return hls.Ranks(samples, func(s mp4ff.FullSample) int64 { return s.PresentationTime() })
}
