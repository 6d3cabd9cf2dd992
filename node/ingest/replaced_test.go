package ingest

import (
	"testing"

	"malla/cluster/state"
)

func TestOtherEncodingNeedsTheSameLengthAndOtherCodecs(t *testing.T) {
	film := func(container string, seconds float64, codecs ...string) state.Content {
		var streams []state.Stream
		for _, codec := range codecs {
			streams = append(streams, state.Stream{Codec: codec})
		}
		return state.Content{Kind: "video", Container: container, Duration: seconds, Streams: state.StreamsOf(streams...)}
	}
	for name, row := range map[string]struct {
		other state.Content
		want  bool
	}{
		"another codec":             {film("mov", 60.1, "hevc", "aac"), true},
		"another container":         {film("matroska", 60, "h264", "aac"), true},
		"a track less":              {film("mov", 60, "h264"), true},
		"another length":            {film("mov", 50, "hevc", "aac"), false},
		"the next clip of a camera": {film("mov", 60, "h264", "aac"), false},
	} {
		if got := isOtherEncoding(film("mov", 60, "h264", "aac"), row.other); got != row.want {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}
