package stream

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/matroska"
)

// A Matroska film that was listed from its headers plays from a rough index, so that nobody waits until all
// of it is read. It does so even once it has an exact index, unless that shows the rough one to be wrong:
// the clips must not change under a viewer.

// roughPart names a video's rough index. Only nodes request it.
const roughPart = "rough"

// mayPlayRoughly reports whether an item plays from a rough index, if it has one.
func mayPlayRoughly(item state.Media) bool {
	c := media.Container(item.Content.Container)
	return item.ListedEarly() && !item.Irregular && (c == media.Matroska || c == media.WebM) &&
		item.Content.Kind == string(media.Video) && item.Content.Blob.Size > blobs.ChunkSize
}

// A roughMaker makes rough indexes on this node.
type roughMaker struct {
	Blobs   input.Blobs
	Recall  func(state.Content) media.Info
	Scratch string
}

// make implements [maker]. The index of a video that has no rough one is empty.
func (m *roughMaker) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	var x media.Index
	read := func(f io.ReaderAt) (err error) {
		x, _, err = matroska.RoughIndex(f, m.Recall(item.Content))
		return err
	}
	if err := input.Stored(m.Blobs, item.Content.Blob).Read(ctx, m.Scratch, read); err != nil {
		return fmt.Errorf("read %s: %w", item.Content.Blob.Ref.Short(), err)
	}
	data, err := json.Marshal(x)
	if err != nil {
		return err
	}
	return keep(name, data)
}

// roughIndex has a node make the rough index of a video. Its field Rough is false if there is none.
func (s *Streams) roughIndex(ctx context.Context, item state.Media) (x media.Index, err error) {
	r, err := s.obtain(ctx, item, roughPart, false)
	if err != nil {
		return x, fmt.Errorf("read index: %w", err)
	}
	defer r.Close()
	if err := json.NewDecoder(r).Decode(&x); err != nil {
		return x, fmt.Errorf("read index: %w", err)
	}
	return x, nil
}

// cutCopy ends a copied clip before the keyframe of the next one, and returns the times of its frames and its end.
// due is what a rough index expects.
func (t *track) cutCopy(due []int64, last bool) []int64 {
	const slack = 2 // clock units, for rounding
	if len(t.samples) == 0 {
		return due
	}
	shift, end := due[0]-t.samples[0].PresentationTime(), due[len(due)-1]
	for i, s := range t.samples {
		if !last && i > 0 && s.IsSync() && s.PresentationTime()+shift >= end-slack {
			for _, later := range t.samples[i:] { // some may be shown before their keyframe
				end = min(end, later.PresentationTime()+shift)
			}
			t.samples = t.samples[:i]
			break
		}
	}
	times := make([]int64, 0, len(t.samples)+1)
	for _, s := range t.samples {
		times = append(times, max(0, s.PresentationTime()+shift))
	}
	slices.Sort(times)
	times = append(times, end)
	for i := 1; i < len(times); i++ {
		times[i] = max(times[i], times[i-1]+1)
	}
	return times
}
