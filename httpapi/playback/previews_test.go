package playback_test

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

func TestArtwork(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	// picture adds a file whose every part has its path as content.
	picture := func(path string, parts ...string) {
		texts := map[string]string{}
		for _, part := range append(parts, state.Poster, "poster-640.jpg") {
			texts[part] = path + " " + part
		}
		r.SetPreviews(r.PutAt("ana", path, path, "beside", "true").ID, texts)
	}
	video := func(path string) string {
		id := r.PutAt("ana", path, path).ID
		r.SetPreviews(id, map[string]string{state.Poster: path + " scene", "poster-640.jpg": path + " scene"})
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
	info := func(id string) api.Media { return apitest.Read[api.Media](r.Get("/media/" + id + "/info").Want(200)) }
	for address, want := range map[string]string{
		info(film).Poster:                     "Heat (1995)/poster.jpg poster-320.jpg", // although a trailer is there
		info(film).Backdrop + "&size=1280":    "Heat (1995)/fanart.jpg poster-1280.jpg",
		info(film).Landscape + "&size=1280":   "Heat (1995)/landscape.jpg poster-640.jpg",
		info(loose).Backdrop + "&size=1280":   "Films/Up (2009).mp4 scene", // the folder's picture is of no film
		info(episode).Backdrop + "&size=1280": "Dark/backdrop.jpg poster-1280.jpg",
		info(episode).Landscape:               "Dark/Season 1/S01E01.mp4 scene",

		apitest.Read[api.Description](r.Get("/media/" + film + "/description")).Logo: "Heat (1995)/clearlogo.png logo.png",
	} {
		if got := string(r.Get(address).Want(200).Body); got != want {
			t.Errorf("%s is %q, want %q", address, got, want)
		}
	}
	if !info(film).Portrait || info(loose).Portrait {
		t.Error("a poster and a scene are mixed up")
	}
	r.Get("/media/" + loose + "/poster?type=logo").Want(404)
	r.Get("/media/" + loose + "/poster?type=banner").Want(400)
}
