package library

import (
	"iter"

	"malla/cluster/state"
	"malla/node/media"
)

// Tracks yields the streams of an item as they are played. Those that are not part of the recording,
// such as another station's, have the type "data". Index is the track's number in the item's HLS
// stream. Closed captions come last, as a subtitle track.
func Tracks(m *state.Media) iter.Seq[state.Stream] {
	return func(yield func(state.Stream) bool) {
		// A remuxed copy has the video first, and only tracks that can be played.
		remuxed, next := m.Content.Kind == "video" && media.Container(m.Content.Container).Uncuttable() != "", 1
		captioned := false
		for s := range m.Content.Streams.All() {
			t := trackOf(s)
			s.Channels, s.Layout = t.Channels, t.Layout
			if t.Unused != "" {
				s = state.Stream{Type: "data", Codec: s.Codec, Index: s.Index}
			}
			if remuxed && (t.IsAudio() || t.IsText() || t.IsBitmap()) {
				s.Index = next
				next++
			}
			if !yield(s) {
				return
			}
			captioned = captioned || t.ClosedCaptions
		}
		if t := media.CaptionTrack; captioned {
			yield(state.Stream{Index: t.Index, Type: t.Type, Codec: t.Codec, Title: t.Title, Traits: t.Encode()})
		}
	}
}

// NeedsStream reports whether players would get the item's file wrong, even if they know its formats.
func NeedsStream(m *state.Media) bool {
	info := media.Info{Streams: make([]media.Stream, 0, 2)}
	for s := range m.Content.Streams.All() {
		info.Streams = append(info.Streams, trackOf(s))
	}
	return info.NeedsStream()
}

// trackOf returns what decides whether and how a stream is played.
func trackOf(s state.Stream) media.Stream {
	return media.Stream{Index: s.Index, Type: s.Type, Codec: s.Codec, Width: s.Width, Height: s.Height, Cover: s.Type == "cover",
		Channels: s.Channels, Layout: s.Layout, SampleRate: s.SampleRate, Traits: media.DecodeTraits(s.Traits)}.AsHeard()
}
