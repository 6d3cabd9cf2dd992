package httpapi

import (
	"context"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

func (r *rig) get(path string) *reply {
	r.t.Helper()
	return r.do(req{method: "GET", path: path, as: "ana"})
}

func TestDescriptions(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	film := r.putAt("ana", "Films/Heat (1995)/Heat (1995).mp4", "heat")
	r.putAt("ana", "Films/Heat (1995)/movie.nfo", `<movie><plot>A thief &amp; a detective.</plot><genre>Crime</genre><mpaa>Rated R</mpaa><rating>8,3</rating>
		<director>Ana</director><actor><name>Ben</name><role>Neil</role></actor></movie>`, "beside", "true")
	for name, genre := range map[string]string{"Thief (1981)": "crime", "Up (2009)": "Family"} {
		other := r.putAt("ana", "Films/"+name+".mp4", name)
		r.do(req{method: "PATCH", path: "/media/" + other.ID, as: "ana", body: api.MediaChange{Tags: map[string]*string{"genre": &genre}}}).want(200)
	}
	got := read[api.Description](r.get("/media/" + film.ID + "/description").want(200))
	if len(got.Similar) != 1 || got.Similar[0].Title != "Thief" {
		t.Errorf("similar films: %+v", got.Similar)
	}
	got.Similar = nil
	want := api.Description{Plot: "A thief & a detective.", Genres: []string{"Crime"}, AgeRating: "R", Ratings: []api.Rating{{Value: 8.3}}, People: []api.Credit{{Name: "Ana", Job: "director", Role: ""}, {Name: "Ben", Job: "actor", Role: "Neil"}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}

	// Who got one film learns nothing of the others.
	r.user("ben")
	r.do(req{method: "POST", path: "/media/" + film.ID + "/grants", as: "ana", body: api.Opening{User: "ben"}}).want(200)
	if got := read[api.Description](r.do(req{method: "GET", path: "/media/" + film.ID + "/description", as: "ben"}).want(200)); got.Plot != want.Plot || len(got.Similar) > 0 {
		t.Errorf("ben gets %+v", got)
	}

	episode := r.putAt("ana", "Dark/Season 1/S01E01.mp4", "one")
	for path, text := range map[string]string{"Dark/tvshow.nfo": "series", "Dark/Season 1/season.nfo": "season", "Dark/Season 1/S01E01.nfo": "episode"} {
		r.putAt("ana", path, "<x><plot>"+text+"</plot></x>", "beside", "true")
	}
	for of, want := range map[string]string{"series": "series", "season": "season", "": "episode", "album": ""} {
		if got := read[api.Description](r.get("/media/" + episode.ID + "/description?of=" + of).want(200)); got.Plot != want {
			t.Errorf("of %q: %q, want %q", of, got.Plot, want)
		}
	}
	r.get("/media/" + episode.ID + "/description?of=show").want(400)
}

func TestArtwork(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	// picture adds a file whose every part has its path as content.
	picture := func(path string, parts ...string) {
		texts := map[string]string{}
		for _, part := range append(parts, state.Poster, "poster-640.jpg") {
			texts[part] = path + " " + part
		}
		r.pack(r.putAt("ana", path, path, "beside", "true").ID, texts)
	}
	video := func(path string) string {
		id := r.putAt("ana", path, path).ID
		r.pack(id, map[string]string{state.Poster: path + " scene", "poster-640.jpg": path + " scene"})
		return id
	}
	film, loose, episode := video("Heat (1995)/Heat (1995).mp4"), video("Films/Up (2009).mp4"), video("Dark/Season 1/S01E01.mp4")
	video("Heat (1995)/Heat (1995)-trailer.mp4")
	video("Films/Thief (1981).mp4")
	picture("Heat (1995)/poster.jpg")
	picture("Heat (1995)/fanart.jpg", library.WidePart)
	picture("Heat (1995)/landscape.jpg")
	picture("Heat (1995)/clearlogo.png", library.LogoPart)
	picture("Films/fanart.jpg", library.WidePart)
	picture("Dark/backdrop.jpg", library.WidePart)
	info := func(id string) api.Media { return read[api.Media](r.get("/media/" + id + "/info").want(200)) }
	for address, want := range map[string]string{
		info(film).Poster:                     "Heat (1995)/poster.jpg poster-320.jpg", // although a trailer is there
		info(film).Backdrop + "&size=1280":    "Heat (1995)/fanart.jpg poster-1280.jpg",
		info(film).Landscape + "&size=1280":   "Heat (1995)/landscape.jpg poster-640.jpg",
		info(loose).Backdrop + "&size=1280":   "Films/Up (2009).mp4 scene", // the folder's picture is of no film
		info(episode).Backdrop + "&size=1280": "Dark/backdrop.jpg poster-1280.jpg",
		info(episode).Landscape:               "Dark/Season 1/S01E01.mp4 scene",

		read[api.Description](r.get("/media/" + film + "/description")).Logo: "Heat (1995)/clearlogo.png logo.png",
	} {
		if got := string(r.get(address).want(200).body); got != want {
			t.Errorf("%s is %q, want %q", address, got, want)
		}
	}
	if !info(film).Portrait || info(loose).Portrait {
		t.Error("a poster and a scene are mixed up")
	}
	r.get("/media/" + loose + "/poster?type=logo").want(404)
	r.get("/media/" + loose + "/poster?type=banner").want(400)
}

func TestPlayback(t *testing.T) {
	canCopy := true
	r := newRig(t, func(cfg *Config) { cfg.StreamStatus = func(state.Media) (bool, float64) { return canCopy, 1.4 } })
	content := r.disk.content(t, "film")
	content.Kind, content.Type, content.Streams = "video", "video/x-matroska", state.StreamsOf(state.Stream{Type: "video", Codec: "hevc"}, state.Stream{Type: "audio", Codec: "ac3"}, state.Stream{Type: "audio", Codec: "dts"})
	r.log.must(t, state.AddMedia{ID: "film", Owner: r.user("ana").ID, Name: "film.mkv", Content: content, At: r.clock.Now()})
	is := func(supports, quality string, want api.Playback) {
		t.Helper()
		query := url.Values{"supports": {supports}, "quality": {quality}}
		if got := read[api.Playback](r.get("/media/film/playback?" + query.Encode()).want(200)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", query, got, want)
		}
	}
	all := "video/x-matroska, HEVC,ac3"
	is(all, "", api.Playback{Method: "direct"})
	is(all, "v480", api.Playback{Method: "transcode", Reasons: []api.PlaybackReason{{Part: "quality", Format: "v480"}}, Speed: 1.4})
	is("hevc", "copy", api.Playback{Method: "remux", Reasons: []api.PlaybackReason{{Part: "audio", Format: "ac3"}, {Part: "container", Format: "video/x-matroska"}}, Speed: 0})
	is(strings.Replace(all, "HEVC", "h264", 1), "v720", api.Playback{Method: "transcode", Reasons: []api.PlaybackReason{{Part: "video", Format: "hevc"}}, Speed: 1.4})
	canCopy = false
	is("hevc,ac3", "", api.Playback{Method: "transcode", Reasons: []api.PlaybackReason{{Part: "container", Format: "video/x-matroska"}}, Speed: 1.4})
}

func TestCopiesOfAFile(t *testing.T) {
	lacking := false
	r := newRig(t, func(cfg *Config) {
		cfg.TooFew = func(_ context.Context, all []blobs.Blob) []blobs.Blob {
			return slices.DeleteFunc(all, func(blobs.Blob) bool { return !lacking })
		}
	})
	r.upgraded()
	path := "/media/" + r.song("ana", "song.mp3", nil) + "/copies"
	for _, lacking = range []bool{false, true} {
		if got, want := read[api.FileCopies](r.get(path).want(200)), (api.FileCopies{Wanted: 2, Enough: !lacking}); got != want {
			t.Errorf("with two nodes: %+v, want %+v", got, want)
		}
	}
}
