package httpapi

import (
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/library"
)

// names are what a list of the user's has, in order.
func (r *rig) names(as, path string) (all []string) {
	r.t.Helper()
	for _, m := range read[api.MediaList](r.do(req{method: "GET", path: path, as: as}).want(200)).Items {
		all = append(all, m.Name)
	}
	slices.Sort(all)
	return all
}

func TestHouseholdLibraryIsVisibleToAll(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("root")
	r.putAt("root", "Films/heat.mp3", "heat")
	r.song("root", "blue.mp3", map[string]string{"artist": "Tide", "album": "Blue Hour"})
	r.put("bob", "own.mp3", "own")
	whose := func(as string) string {
		return read[api.Me](r.do(req{method: "GET", path: "/auth/me", as: as}).want(200)).Whose
	}
	if whose("bob") != "" {
		t.Error("a page shows more than one's own things where there is no house")
	}
	r.house("root")
	all := []string{"blue.mp3", "heat.mp3", "own.mp3"}
	if got := r.names("bob", "/media?whose=all&limit=10"); !slices.Equal(got, all) || whose("bob") != "all" {
		t.Errorf("bob sees %q, at first %q", got, whose("bob"))
	}
	if got := read[api.MediaList](r.do(req{method: "GET", path: "/media?whose=all&limit=1", as: "bob"}).want(200)); got.Total != 3 || got.Next == "" {
		t.Errorf("the first part says %d, %q", got.Total, got.Next)
	}
	if got := r.names("bob", "/media"); !slices.Equal(got, all[2:]) {
		t.Errorf("a program that asks for nobody's gets %q", got)
	}
	if got := r.names("carol", "/media?whose=all&q=tide"); !slices.Equal(got, all[:1]) {
		t.Errorf("who comes later finds %q", got)
	}

	top := read[api.FolderList](r.do(req{method: "GET", path: "/folders/", as: "bob"}).want(200))
	in := read[api.FolderList](r.do(req{method: "GET", path: "/folders/Films?owner=root", as: "bob"}).want(200))
	if !slices.Equal(top.Libraries, []string{"root"}) || len(in.Items) != 1 || in.Items[0].Owner != "root" {
		t.Errorf("the folders are %+v, and %+v", top, in)
	}
	r.do(req{method: "GET", path: "/archive?folder=Films&owner=root", as: "bob"}).want(200)
	r.do(req{method: "GET", path: "/folders/?owner=bob", as: "root"}).want(404)
	r.do(req{method: "GET", path: "/archive?folder=Films", as: "bob"}).want(404)

	if who := read[api.Account](r.do(req{method: "PATCH", path: "/users/root", as: "root", body: map[string]any{"house": false}}).want(200)); who.House || whose("bob") != "" {
		t.Errorf("when it is undone: %+v", who)
	}
	r.do(req{method: "GET", path: "/folders/Films?owner=root", as: "bob"}).want(404)
	if got := r.names("bob", "/media?whose=all"); !slices.Equal(got, all[2:]) {
		t.Errorf("then bob sees %q", got)
	}
	var deeds []string
	for _, d := range read[api.DeedList](r.do(req{method: "GET", path: "/audit", as: "root"}).want(200)).Deeds {
		if d.Kind == "opened" || d.Kind == "closed" {
			deeds = append(deeds, d.Kind+" "+d.To+" "+d.What)
		}
	}
	if want := []string{"closed root library, to everyone", "opened root library, to everyone"}; !slices.Equal(deeds, want) {
		t.Errorf("the record has %q, want %q", deeds, want)
	}
}

func TestHouseholdChildSeesOnlyChosenItems(t *testing.T) {
	r := newRig(t)
	r.house("root")
	one := r.put("root", "one.mp3", "one")
	r.put("root", "two.mp3", "two")
	three := r.put("root", "three.mp3", "three")
	r.only("leo", "child")
	sees := func(when string, want ...string) {
		t.Helper()
		if got := r.names("leo", "/media?whose=all"); !slices.Equal(got, want) {
			t.Errorf("%s leo sees %q, want %q", when, got, want)
		}
	}
	sees("at first")
	r.do(req{method: "GET", path: "/folders/?owner=root", as: "leo"}).want(404)
	r.do(req{method: "POST", path: "/media/one.mp3/grants", as: "root", body: api.Opening{User: "leo"}}).want(200)
	r.do(req{method: "POST", path: "/media/two.mp3/grants", as: "root", body: api.Opening{User: library.Everyone}}).want(200)
	sees("with a song of his own,", "one.mp3")
	r.do(req{method: "GET", path: "/media/" + one.ID, as: "leo"}).want(200)
	r.do(req{method: "GET", path: "/media/" + three.ID, as: "leo"}).want(404)
	r.do(req{method: "POST", path: "/playlists", as: "leo", body: map[string]any{"name": "Mine", "media": []string{three.ID}}}).want(400)

	list := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "mum", body: map[string]any{"name": "For Leo", "media": []string{three.ID}}}).want(200))
	r.do(req{method: "POST", path: "/playlists/" + list.ID + "/grants", as: "mum", body: api.Opening{User: "leo"}}).want(200)
	sees("with a playlist that mum made of the house's songs,", "one.mp3", "three.mp3")
	r.do(req{method: "GET", path: "/media/" + three.ID, as: "leo"}).want(200)
	if in := read[api.Playlist](r.do(req{method: "GET", path: "/playlists/" + list.ID, as: "leo"}).want(200)); len(in.Entries) != 1 {
		t.Errorf("the playlist shows %+v", in)
	}
	if no := r.do(req{method: "DELETE", path: "/media/" + one.ID, as: "leo"}).want(403); !strings.Contains(string(no.body), "only watch and listen") {
		t.Errorf("a refusal does not say why: %s", no.body)
	}
}
