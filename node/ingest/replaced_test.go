package ingest

import (
	"testing"

	"malla/cluster/state"
	"malla/node/media"
)

func TestOtherEncodingNeedsTheMarkOrFewerTracks(t *testing.T) {
	h264 := state.Stream{Type: "video", Codec: "h264", Width: 640, Height: 480}
	hevc := state.Stream{Type: "video", Codec: "hevc", Width: 640, Height: 480}
	shrunk, small := hevc, hevc
	shrunk.Traits = media.Traits{Shrunk: true}.Encode()
	small.Traits, small.Width = shrunk.Traits, 320
	film := func(container string, seconds float64, video state.Stream, audio ...string) state.Content {
		streams := []state.Stream{video}
		for _, codec := range audio {
			streams = append(streams, state.Stream{Type: "audio", Codec: codec})
		}
		return state.Content{Kind: "video", Container: container, Duration: seconds, Streams: state.StreamsOf(streams...)}
	}
	for name, row := range map[string]struct {
		other state.Content
		want  bool
	}{
		"a result":                  {film("matroska", 60.1, shrunk, "aac", "ac3"), true},
		"a track less":              {film("mov", 60, h264, "ac3"), true},
		"another codec":             {film("mov", 60, hevc, "aac", "ac3"), false},
		"another container":         {film("matroska", 60, h264, "aac", "ac3"), false},
		"other audio":               {film("mov", 60, h264, "dts"), false},
		"another length":            {film("mov", 50, shrunk, "aac", "ac3"), false},
		"another size":              {film("mov", 60, small, "aac", "ac3"), false},
		"the next clip of a camera": {film("mov", 60, h264, "aac", "ac3"), false},
	} {
		if got := isOtherEncoding(film("mov", 60, h264, "aac", "ac3"), row.other); got != row.want {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
		if got := isOtherEncoding(row.other, film("mov", 60, h264, "aac", "ac3")); got != row.want {
			t.Errorf("undoing %s: got %v, want %v", name, got, row.want)
		}
	}
}
