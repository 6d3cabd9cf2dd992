package library_test

import (
	"crypto/rand"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// finishLadder converts ana's film.mp4 to a ladder, and returns that.
func finishLadder(r *apitest.Rig, text string) (state.Media, error) {
	ask := api.ConvertRequest{InputFile: "film.mp4", OutputFormat: state.LadderFormat}
	job := apitest.Read[api.Converting](r.Do(apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: ask}).Want(200)).JobID
	r.Assign(job)
	made := state.FinishTask{Task: state.TaskID(job + "-t"), Attempt: 1, Media: state.MediaID(rand.Text()), At: r.Clock.Now()}
	made.Output = r.Disk.Content(r.T, text)
	made.Output.Kind, made.Output.Type = state.Ladder, "application/zip"
	_, err := r.Log.Propose(r.T.Context(), made)
	m, _ := r.Log.View().Media(made.Media)
	return m, err
}

func withLadder(t *testing.T) (*apitest.Rig, state.Media) {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "film.mp4", "film")
	m, err := finishLadder(r, "ladder")
	if err != nil || m.Name != "film_converted.hls.zip" {
		t.Fatalf("got %q, %v", m.Name, err)
	}
	r.Log.Must(t, state.PlaceFiles{Owner: m.Owner, Files: []state.Placement{{ID: m.ID, Path: "site/" + m.Name}}})
	return r, m
}

func TestLadderIsAFileButNoMedia(t *testing.T) {
	r, m := withLadder(t)
	as := func(method, path string, body any) *apitest.Reply {
		t.Helper()
		return r.Do(apitest.Request{Method: method, Path: path, As: "ana", Body: body})
	}
	own := "/media/" + string(m.ID)

	got := as("GET", "/media/"+m.Name+"?download=1", nil).Want(200)
	if string(got.Body) != "ladder" || !strings.Contains(got.Header.Get("Content-Disposition"), m.Name+`"`) {
		t.Errorf("got %q with %v, want the zip file under its name", got.Body, got.Header)
	}
	if in := apitest.Read[api.FolderList](as("GET", "/folders/site", nil).Want(200)); len(in.Items) != 0 || len(in.Files) != 1 || in.Files[0].Kind != "ladder" {
		t.Errorf("got %+v, want it among the other files", in)
	}
	if used := apitest.Read[api.Usage](as("GET", "/usage", nil).Want(200)).Bytes.Used; used != int64(len("film"+"ladder")) {
		t.Errorf("got %d bytes used, want both files", used)
	}

	for _, path := range []string{"/media", "/media?q=film", "/media?sort=-created&whose=all", "/search?q=film", "/home", "/media/film.mp4/versions"} {
		if list := as("GET", path, nil).Want(200).Body; strings.Contains(string(list), string(m.ID)) {
			t.Errorf("%s has the ladder: %s", path, list)
		}
	}
	for _, changed := range r.Log.View().ChangesSince(0).Files {
		if changed.ID == m.ID {
			t.Error("background work would get the ladder")
		}
	}
	if m.Original != "" || r.Log.View().NeedsProbe(&m) || (state.Televised{Owners: []state.UserID{m.Owner}}).Has(&m) {
		t.Errorf("got %+v, want no version, no probe, and nothing for TVs", m)
	}

	as("POST", "/playlists", api.NewPlaylist{Name: "mix", Media: []string{m.Name}}).Refused(400, "media")
	as("POST", own+"/grants", api.Opening{User: "everyone"}).Refused(400, "ref")
	as("GET", own+"/playback", nil).Refused(400, "ref")
	as("PUT", own+"/position", map[string]any{"seconds": 1}).Refused(400, "ref")
	as("PATCH", own, map[string]any{"original_id": "film.mp4"}).Refused(400, "original_id")

	if second, err := finishLadder(r, "other"); second.Name != "film_converted (2).hls.zip" {
		t.Errorf("got %q, %v, want a number before the ending", second.Name, err)
	}
	as("PATCH", own, map[string]any{"name": "web.hls.zip"}).Want(200)
	as("DELETE", "/folders/site", nil).Want(200)
	as("GET", own, nil).Want(404)
	as("POST", "/trash/"+string(m.ID)+"/restore", nil).Want(200)
	as("GET", "/media/web.hls.zip", nil).Want(200)
}

func TestLadderIsNotSharedWithItsFilm(t *testing.T) {
	r, m := withLadder(t)
	film, _ := r.Log.View().MediaByName(m.Owner, "film.mp4")
	r.Token("ben")
	r.Token("kid")
	sees := func(as string, id state.MediaID) bool {
		item, _ := r.Log.View().Media(id)
		return r.Log.View().MayRead(r.User(as).ID, &item)
	}

	apitest.Step("POST", "/media/film.mp4/grants", "ana", api.Opening{User: "ben"})(r)
	if !sees("ben", film.ID) || sees("ben", m.ID) {
		t.Error("want only the film shared")
	}

	apitest.Step("PATCH", "/users/kid", "root", map[string]any{"role": "child", "max_age": 12})(r)
	r.Log.Must(t, state.AddGrant{Grant: state.Grant{Owner: m.Owner, Scope: state.WholeLibrary, House: true}})
	film, _ = r.Log.View().Media(film.ID)
	m, _ = r.Log.View().Media(m.ID)
	r.Log.Must(t, state.SetAges{Videos: []state.VideoAge{{ID: film.ID, Modified: film.Modified, Age: new(6)}, {ID: m.ID, Modified: m.Modified, Age: new(6)}}})
	if got := [3]bool{sees("kid", film.ID), sees("kid", m.ID), sees("ben", m.ID)}; got != [3]bool{true, false, true} {
		t.Errorf("got %v, want only the film for the child, and the ladder for the adult", got)
	}
}

func TestLadderNeedsItsFormatLevel(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "film.mp4", "film")
	if m, err := finishLadder(r, "ladder"); err == nil || m.ID != "" {
		t.Errorf("got %q, %v, want it refused", m.Name, err)
	}
}
