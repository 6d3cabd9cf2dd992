package hls

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	mp4ff "github.com/Eyevinn/mp4ff/mp4"

	"malla/node/media/mp4"
)

// Init returns the init segment of a track of a kind, video or audio, with so many ticks in a second. An edit list
// shows each frame delay ticks earlier than its fragment says, so that frames can be decoded before they are shown.
func Init(kind string, header mp4.Fragmented, clock, delay int64) ([]byte, error) {
	box, err := mp4ff.DecodeBox(0, bytes.NewReader(header.Descriptions)) // into the form that mp4ff writes
	if err != nil {
		return nil, fmt.Errorf("read the header of a track: %w", err)
	}
	stsd, ok := box.(*mp4ff.StsdBox)
	if !ok {
		return nil, errors.New("a track has no header")
	}
	all := mp4ff.CreateEmptyInit()
	to := all.AddEmptyTrack(uint32(clock), kind, "und")
	to.Tkhd.Width, to.Tkhd.Height = mp4ff.Fixed32(header.Width), mp4ff.Fixed32(header.Height)
	boxes := to.Mdia.Minf.Stbl
	i := slices.IndexFunc(boxes.Children, func(b mp4ff.Box) bool { return b.Type() == "stsd" })
	boxes.Children[i], boxes.Stsd = stsd, stsd
	if film := stsd.AvcX; film != nil && film.AvcC != nil {
		switch film.AvcC.AVCProfileIndication {
		case 66, 77, 88, 100, 110, 122, 144:
		default: // for other profiles, mp4ff counts bytes that it does not write
			film.AvcC.NoTrailingInfo, film.AvcC.SkipBytes = true, 0
		}
	}
	if delay != 0 {
		edits := &mp4ff.EdtsBox{}
		edits.AddChild(&mp4ff.ElstBox{Entries: []mp4ff.ElstEntry{{MediaTime: delay, MediaRateInteger: 1}}})
		to.Children = slices.Insert(to.Children, 1, mp4ff.Box(edits)) // behind its header
		to.Edts = edits
	}
	var b bytes.Buffer
	err = all.Encode(&b)
	return b.Bytes(), err
}

// The flags of a sample.
const (
	Keyframe   = mp4ff.SyncSampleFlags
	OtherFrame = mp4ff.NonSyncSampleFlags
)

// AppendFragment appends the fragment with a number, counted from 1, to a segment.
func AppendFragment(segment []byte, number int, samples []mp4.Sample) ([]byte, error) {
	fragment, err := mp4ff.CreateFragment(uint32(number), 1)
	if err != nil {
		return nil, err
	}
	for _, s := range samples {
		sample := mp4ff.Sample{Flags: s.Flags, Dur: s.Duration, Size: uint32(len(s.Data)), CompositionTimeOffset: s.Delay}
		fragment.AddFullSample(mp4ff.FullSample{Sample: sample, DecodeTime: s.DecodeTime, Data: s.Data})
	}
	b := bytes.NewBuffer(segment)
	err = fragment.Encode(b)
	return b.Bytes(), err
}

// Ranks returns the position in the order of presentation for each of some frames.
func Ranks[Frame any](frames []Frame, shownAt func(Frame) int64) []int {
	order := make([]int, len(frames))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(shownAt(frames[a]), shownAt(frames[b])) })
	rank := make([]int, len(frames))
	for place, i := range order {
		rank[i] = place
	}
	return rank
}
