package jellyfin

import (
	"fmt"
	"testing"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/media"
)

func TestTracksHaveSubtitleFlagsAndClosedCaptions(t *testing.T) {
	var film state.Media
	film.Content.Streams = state.StreamsOf(
		state.Stream{Type: "video", Codec: "h264", Traits: media.Traits{ClosedCaptions: true}.Encode()},
		state.Stream{Index: 1, Type: "subtitle", Codec: "subrip", Traits: media.Traits{Forced: true}.Encode()})
	got := ""
	for s := range library.Tracks(&film) {
		o := streamOf(track{Stream: s}, 0)
		got += fmt.Sprintln(o["Type"], o["IsForced"], o["IsHearingImpaired"], o["IsExternal"])
	}
	if want := "Video false false false\nSubtitle true false false\nSubtitle false true false\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTracksKeepTheirNumbersWhenClosedCaptionsAreFound(t *testing.T) {
	var film state.Media
	film.Content.Streams = state.StreamsOf(state.Stream{Type: "video", Codec: "h264", Traits: media.Traits{ClosedCaptions: true}.Encode()})
	if all := listTracks(&film, []library.Subtitle{{}}); len(all) != 3 || all[0].file == nil {
		t.Errorf("got %+v, want the subtitle file, the video and the captions", all)
	}
}
