package playback_test

import (
	"net/url"
	"reflect"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestPlayback(t *testing.T) {
	canCopy := true
	r := apitest.New(t, func(cfg *httpapi.Config) {
		cfg.StreamStatus = func(state.Media) (bool, float64) { return canCopy, 1.4 }
	})
	content := r.Disk.Content(t, "film")
	content.Kind, content.Type, content.Streams = "video", "video/x-matroska",
		state.StreamsOf(state.Stream{Type: "video", Codec: "hevc"}, state.Stream{Type: "audio", Codec: "ac3"}, state.Stream{Type: "audio", Codec: "dts"})
	r.Log.Must(t, state.AddMedia{ID: "film", Owner: r.User("ana").ID, Name: "film.mkv", Content: content, At: r.Clock.Now()})
	is := func(supports, quality string, want api.Playback) {
		t.Helper()
		query := url.Values{"supports": {supports}, "quality": {quality}}
		if got := apitest.Read[api.Playback](r.Get("/media/film/playback?" + query.Encode()).Want(200)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s (-want +got):\n%s", query, gocmp.Diff(want, got))
		}
	}
	all := "video/x-matroska, HEVC,ac3"
	is(all, "", api.Playback{Method: "direct"})
	is(all, "v480", api.Playback{Method: "transcode", Reasons: []api.PlaybackReason{{Part: "quality", Format: "v480"}}, Speed: 1.4})
	is("hevc", "copy", api.Playback{
		Method:  "remux",
		Reasons: []api.PlaybackReason{{Part: "audio", Format: "ac3"}, {Part: "container", Format: "video/x-matroska"}}, Speed: 0,
	})
	is(strings.Replace(all, "HEVC", "h264", 1), "v720", api.Playback{
		Method: "transcode", Reasons: []api.PlaybackReason{{Part: "video", Format: "hevc"}}, Speed: 1.4,
	})
	canCopy = false
	is("hevc,ac3", "", api.Playback{Method: "transcode", Reasons: []api.PlaybackReason{{Part: "container", Format: "video/x-matroska"}}, Speed: 1.4})
}
