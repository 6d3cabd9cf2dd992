package proof

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A file is one side of a comparison.
type file struct {
	ffmpeg.Params
	headers
}

// headers is the output of ffprobe.
type headers struct {
	Format struct {
		Tags tags
	}
	Streams  []track
	Programs []struct{ Tags tags }
	Chapters []struct {
		Start float64 `json:"start_time,string"`
		Tags  tags
	}
}

type track struct {
	Index       int
	Type        string `json:"codec_type"`
	Codec       string `json:"codec_name"`
	CodecTag    string `json:"codec_tag_string"`
	Stored      int    `json:"nb_frames,string"`
	Channels    int
	Layout      string           `json:"channel_layout"`
	SampleRate  string           `json:"sample_rate"`
	Header      string           `json:"extradata_hash"`
	SideData    []map[string]any `json:"side_data_list"`
	Disposition map[string]int
	Tags        tags
}

func (t track) kind() string {
	if t.Disposition["attached_pic"] != 0 {
		return "cover"
	}
	return cmp.Or(t.Type, "unknown")
}

// A pair is a track of the original, and the one that the result has for it.
type pair struct {
	name    string // for users
	in, out track

	inTimes, outTimes []mark // after [comparison.compareContents]
}

// maxShift is by how many seconds a track or a chapter may move. Containers mark the priming samples of audio differently.
const maxShift = 0.06

func (c *comparison) compareHeaders(ctx context.Context) error {
	for _, f := range []*file{&c.original, &c.result} {
		text, err := c.runner.ProbeAll(ctx, f.Params)
		if err != nil {
			return err
		}
		if json.Unmarshal(text, &f.headers) != nil {
			return differs("its headers cannot be read")
		}
	}
	if err := c.pairTracks(); err != nil {
		return err
	}
	for _, p := range c.pairs {
		if err := p.compare(); err != nil {
			return err
		}
	}
	return cmp.Or(c.compareChapters(), c.compareTags())
}

// pairTracks matches the tracks of each kind in their order.
func (c *comparison) pairTracks() error {
	left, numbers := slices.Clone(c.result.Streams), map[string]int{}
	c.removed = map[string]track{}
	for _, in := range c.original.Streams {
		// These are compared as a tag and as chapters.
		if in.CodecTag == "tmcd" || in.Codec == "bin_data" && in.CodecTag == "text" && len(c.original.Chapters) > 0 {
			continue
		}
		if slices.Contains(phoneTracks, in.CodecTag) {
			c.dataTracks = append(c.dataTracks, in)
			continue
		}
		numbers[in.kind()]++
		name := media.TrackLabel(in.kind(), numbers[in.kind()])
		if c.isRemoved(in) {
			c.removed[name] = in
			continue
		}
		i := slices.IndexFunc(left, func(out track) bool { return out.kind() == in.kind() })
		if i < 0 {
			return differs("the result lacks %s", name)
		}
		c.pairs = append(c.pairs, pair{name: name, in: in, out: left[i]})
		left = slices.Delete(left, i, i+1)
	}

	c.original.Streams = slices.DeleteFunc(c.original.Streams, c.isRemoved)
	isAudio := func(t track) bool { return t.kind() == "audio" }
	if slices.ContainsFunc(slices.Collect(maps.Values(c.removed)), isAudio) && !slices.ContainsFunc(c.original.Streams, isAudio) {
		return differs("the result lacks its last audio track")
	}
	return nil
}

func (c *comparison) isRemoved(t track) bool {
	return slices.Contains(c.Removed, t.Index) && (t.kind() == "audio" || t.kind() == "subtitle")
}

// comparedInFrames lists the side data of a track that is applied to its frames, only describes its encoding, or is among the extras.
var comparedInFrames = []any{"Display Matrix", "CPB properties", "Audio Service Type", "DOVI configuration record"}

func (p pair) compare() error {
	in, out := p.in, p.out
	if in.Channels != out.Channels || in.SampleRate != out.SampleRate || in.Channels > 2 && in.Layout != "" && in.Layout != out.Layout {
		return differs("%s has other channels or another sample rate in the result", p.name)
	}
	if (in.Type == "attachment" || in.Type == "subtitle" && in.Codec != "mov_text") && in.Header != out.Header {
		return differs("%s has other content or styles in the result", p.name)
	}
	for _, flag := range slices.Sorted(maps.Keys(in.Disposition)) {
		if in.Disposition[flag] > out.Disposition[flag] {
			return differs("%s is no longer marked as %s", p.name, quoted(flag))
		}
	}
	for _, data := range in.SideData {
		same := func(other map[string]any) bool { return reflect.DeepEqual(data, other) }
		if kind := data["side_data_type"]; !slices.Contains(comparedInFrames, kind) && !slices.ContainsFunc(out.SideData, same) {
			return differs("%s has lost its %s", p.name, quoted(strings.ToLower(fmt.Sprint(kind))))
		}
	}
	return nil
}

func (c *comparison) compareChapters() error {
	for i, in := range c.original.Chapters {
		if i >= len(c.result.Chapters) || math.Abs(in.Start-c.result.Chapters[i].Start) > maxShift || in.Tags.missingFrom(c.result.Chapters[i].Tags) != "" {
			return differs("the result lacks chapter %d, or its title", i+1)
		}
	}
	return nil
}
