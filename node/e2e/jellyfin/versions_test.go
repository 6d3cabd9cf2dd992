package jellyfin_test

import (
	"bytes"
	"fmt"
	"net/http"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

func TestVersionThatBecomesAnEpisodeGetsAnotherID(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.put("Films/Heat (1995) - 720p.mp4", clip(t, "a.mp4", 200))
	h.put("Films/Heat (1995) - 1080p.mp4", clip(t, "b.mp4", 250))
	a := h.app(0, "tv").signIn(h.ana)
	film, first := a.id("Heat"), h.items["Heat (1995) - 720p.mp4"].ID
	must(h.ana.Edit(t.Context(), first, api.MediaChange{Tags: map[string]*string{"genre": new("Crime")}})) // this records the film
	must(h.ana.Edit(t.Context(), first, api.MediaChange{Path: "Sea/Sea S01E01 Ebb.mp4"}))
	equal(t, "the film's ID", a.id("Heat"), film)
	equal(t, "the episode's ID opens", a.call("GET /Items/"+a.id("Ebb"), "item", nil)["Name"], "Ebb")
}

func TestVersionsAreSourcesOfOneFilm(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	files := map[string][]byte{"mkv": clip(t, "a.mkv", 200), "mp4": clip(t, "a.mp4", 250)}
	h.put("Films/Heat (1995)/Heat (1995) - Remux.mkv", files["mkv"])
	a := h.app(0, "tv").signIn(h.ana)
	id := a.id("Heat")
	h.put("Films/Heat (1995)/Heat (1995) - 720p.mp4", files["mp4"])

	equal(t, "films", names(a.page("/Items?recursive=true&includeItemTypes=Movie")), "Heat")
	sources := a.call("POST /Items/"+id+"/PlaybackInfo", "play", object{"DeviceProfile": onlyMP4})["MediaSources"].([]any)
	equal(t, "sources", len(sources), 2)
	equal(t, "the other release, which is only offered, plays as it is", at(sources[1], "SupportsDirectPlay"), true)
	for i, format := range []string{"mkv", "mp4"} {
		got := a.want(http.StatusOK, fmt.Sprintf("GET /Videos/%s/stream?static=true&mediaSourceId=%s", id, at(sources[i], "Id")), nil)
		equal(t, "source is the "+format+" file", bytes.Equal(got, files[format]), true)
	}

	first, second := h.items["Heat (1995) - Remux.mkv"].ID, h.items["Heat (1995) - 720p.mp4"].ID
	if err := h.ana.SetPosition(t.Context(), first, api.Progressed{Seen: new(true)}); err != nil {
		t.Fatal(err)
	}
	equal(t, "the other version is seen", must(h.ana.Info(t.Context(), second)).Seen, true)
	nodetest.Eventually(t, "both versions name each other", func() error {
		if all := must(h.ana.Versions(t.Context(), second)).Items; len(all) != 2 || all[0].FilmID != all[1].FilmID {
			return fmt.Errorf("got %+v", all)
		}
		return nil
	})
}

func TestVersionOfARuleSavesALiveConversion(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.put("Films/Heat (1995).mkv", clip(t, "a.mkv", 200))
	a := h.app(0, "tv").signIn(h.ana)
	id := a.id("Heat")
	must(h.ana.SavePreset(t.Context(), api.NewPreset{Name: "tv", Format: "mp4"}))
	must(h.ana.AddRule(t.Context(), api.NewRule{Folder: new("Films"), Preset: "tv"}))
	ask := object{"DeviceProfile": onlyMP4, "MediaSourceId": id, "AudioStreamIndex": 1, "SubtitleStreamIndex": -1} // as jellyfin-web does
	nodetest.Eventually(t, "the app gets the version", func() error {
		if source := a.play(id, ask); at(source, "SupportsDirectPlay") != true || at(source, "Name") != "Heat (1995)_tv.mp4" {
			return fmt.Errorf("got %v", source)
		}
		return nil
	})
	ask["EnableDirectPlay"] = false
	equal(t, "the source of a stream", at(a.play(id, ask), "Id"), any(id))
}
