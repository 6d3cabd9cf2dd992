package library

import (
	"fmt"
	"testing"

	"malla/cluster/state"
	"malla/node/media"
)

func TestTracksAreListedAsStreamed(t *testing.T) {
	mono := func(index int, traits media.Traits) state.Stream {
		return state.Stream{Index: index, Type: "audio", Codec: "pcm_s16le", Channels: 1, SampleRate: 48000, Traits: traits.Encode()}
	}
	m := &state.Media{Content: state.Content{Kind: "video", Container: string(media.MXF), Streams: state.StreamsOf(
		state.Stream{Type: "video"}, mono(1, media.Traits{Merged: 2}), mono(2, media.Traits{Unused: media.Channel}), mono(3, media.Traits{}))}}
	got := ""
	for s := range Tracks(m) {
		if s.Type == "audio" {
			got += fmt.Sprintf("a%d has %d, ", s.Index, s.Channels)
		}
	}
	if want := "a1 has 2, a2 has 1, "; got != want || !NeedsStream(m) {
		t.Errorf("got %q, want %q in a stream", got, want)
	}
}
