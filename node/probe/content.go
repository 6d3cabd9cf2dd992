package probe

import (
	"maps"
	"slices"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/media"
)

// Describe converts the probe result for a blob to the form stored in the replicated state.
func Describe(blob blobs.Blob, info media.Info) state.Content {
	c := state.Content{
		Blob: blob, Type: info.Type, Kind: string(info.Kind), Duration: info.Duration, Tags: storedTags(info),
		Container: string(info.Container), Estimated: info.Estimated, Detailed: true, BitRate: info.BitRate, Chapters: info.Chapters,
	}
	var streams []state.Stream
	for _, s := range info.Streams {
		s = s.AsStored()
		kind := s.Type
		if s.Cover {
			kind = coverStream
		}
		width, height := s.Size()
		streams = append(streams, state.Stream{
			Type:         kind,
			Codec:        s.Codec,
			Width:        width,
			Height:       height,
			FPS:          s.FPS,
			Channels:     s.Channels,
			SampleRate:   s.SampleRate,
			BitRate:      s.BitRate,
			Language:     s.Language,
			Title:        s.Title,
			Index:        s.Index,
			Profile:      s.Profile,
			PixFmt:       s.PixFmt + s.Samples,
			Rotation:     encodeRotation(s),
			SampleAspect: s.SampleAspect,
			Interlaced:   s.Interlaced,
			Layout:       s.Layout,
			Start:        s.Start,
			Duration:     s.Duration,
			Default:      s.Default,
			Color:        colorText(s.Color),
			Traits:       s.Traits.Encode(),
		})
	}
	c.Streams = state.StreamsOf(streams...)
	return c
}

// storedTags returns the tags of a file, with [state.CreatedTag].
func storedTags(info media.Info) state.Tags {
	if info.Created == "" {
		return state.TagsOf(info.Tags)
	}
	tags := map[string]string{state.CreatedTag: info.Created}
	maps.Copy(tags, info.Tags)
	return state.TagsOf(tags)
}

const coverStream = "cover"

// fullTurn is added to the rotation of a mirrored video.
const fullTurn = 360

// encodeRotation encodes the rotation and mirroring of a stream in the one number that the state stores.
func encodeRotation(s media.Stream) int {
	if s.Mirrored {
		return s.Rotation + fullTurn
	}
	return s.Rotation
}

// colorText encodes color information for the state as four fields separated by slashes. Unknown
// fields are empty; if all are unknown, the result is "".
func colorText(c media.Color) string {
	if c == (media.Color{}) {
		return ""
	}
	return strings.Join([]string{c.Range, c.Matrix, c.Transfer, c.Primaries}, "/")
}

func parseColor(text string) media.Color {
	parts := strings.Split(text, "/")
	if len(parts) != 4 {
		return media.Color{}
	}
	return media.Color{Range: parts[0], Matrix: parts[1], Transfer: parts[2], Primaries: parts[3]}
}

// InfoOf is the inverse of Describe. It rebuilds the probe result, so that a file need not be
// probed twice.
func InfoOf(c state.Content) media.Info {
	info := media.Info{
		Container: media.Container(c.Container), Type: c.Type, Kind: media.MediaKind(c.Kind), Duration: c.Duration, Estimated: c.Estimated,
		BitRate: c.BitRate, Size: c.Blob.Size, Tags: c.Tags.Map(), Chapters: c.Chapters,
	}
	info.Created = info.Tags[state.CreatedTag]
	delete(info.Tags, state.CreatedTag)
	info.Streams = slices.Grow(info.Streams, len(c.Streams))
	for s := range c.Streams.All() {
		st := media.Stream{
			Index:        s.Index,
			Type:         s.Type,
			Codec:        s.Codec,
			Profile:      s.Profile,
			PixFmt:       s.PixFmt,
			Width:        s.Width,
			Height:       s.Height,
			Rotation:     s.Rotation % fullTurn,
			Mirrored:     s.Rotation >= fullTurn,
			SampleAspect: s.SampleAspect,
			FPS:          s.FPS,
			Interlaced:   s.Interlaced,
			Channels:     s.Channels,
			Layout:       s.Layout,
			SampleRate:   s.SampleRate,
			BitRate:      s.BitRate,
			Start:        s.Start,
			Duration:     s.Duration,
			Language:     s.Language,
			Title:        s.Title,
			Default:      s.Default,
			Color:        parseColor(s.Color),
			Traits:       media.DecodeTraits(s.Traits),
		}
		switch s.Type {
		case coverStream:
			st.Type, st.Cover = "video", true
		case "audio":
			st.PixFmt, st.Samples = "", s.PixFmt
		}
		st.Width, st.Height = st.Size() // undo the rotation to get the stored size
		info.Streams = append(info.Streams, st.AsHeard())
	}
	return info
}
