package sharing_test

import (
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

// names are what a list of the user's has, in order.
func names(r *apitest.Rig, as, path string) (all []string) {
	r.T.Helper()
	for _, m := range apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: path, As: as}).Want(200)).Items {
		all = append(all, m.Name)
	}
	slices.Sort(all)
	return all
}

func TestHouseholdLibraryIsVisibleToAll(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("root")
	r.PutAt("root", "Films/heat.mp3", "heat")
	r.AddSong("root", "blue.mp3", map[string]string{"artist": "Tide", "album": "Blue Hour"})
	r.Put("bob", "own.mp3", "own")
	whose := func(as string) string {
		return apitest.Read[api.Me](r.Do(apitest.Request{Method: "GET", Path: "/auth/me", As: as}).Want(200)).Whose
	}
	if whose("bob") != "" {
		t.Error("a page shows more than one's own things where there is no house")
	}
	r.MakeHousehold("root")
	all := []string{"blue.mp3", "heat.mp3", "own.mp3"}
	if got := names(r, "bob", "/media?whose=all&limit=10"); !slices.Equal(got, all) || whose("bob") != "all" {
		t.Errorf("bob sees %q, at first %q, want %q and \"all\"", got, whose("bob"), all)
	}
	if got := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?whose=all&limit=1", As: "bob"}).Want(200)); got.Total != 3 ||
		got.Next == "" {
		t.Errorf("the first part says %d, %q, want got.Total 3 and got.Next not empty", got.Total, got.Next)
	}
	if got := names(r, "bob", "/media"); !slices.Equal(got, all[2:]) {
		t.Errorf("a program that asks for nobody's gets %q", got)
	}
	if got := names(r, "carol", "/media?whose=all&q=tide"); !slices.Equal(got, all[:1]) {
		t.Errorf("who comes later finds %q", got)
	}

	top := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/", As: "bob"}).Want(200))
	in := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/Films?owner=root", As: "bob"}).Want(200))
	if !slices.Equal(top.Libraries, []string{"root"}) || len(in.Items) != 1 || in.Items[0].Owner != "root" {
		t.Errorf("the folders are %+v, and %+v", top, in)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/archive?folder=Films&owner=root", As: "bob"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/folders/?owner=bob", As: "root"}).Want(404)
	r.Do(apitest.Request{Method: "GET", Path: "/archive?folder=Films", As: "bob"}).Want(404)

	if who := apitest.Read[api.Account](r.Do(apitest.Request{Method: "PATCH", Path: "/users/root", As: "root", Body: map[string]any{"house": false}}).
		Want(200)); who.House || whose("bob") != "" {
		t.Errorf("when it is undone: %+v", who)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/folders/Films?owner=root", As: "bob"}).Want(404)
	if got := names(r, "bob", "/media?whose=all"); !slices.Equal(got, all[2:]) {
		t.Errorf("then bob sees %q", got)
	}
	var deeds []string
	for _, d := range apitest.Read[api.DeedList](r.Do(apitest.Request{Method: "GET", Path: "/audit", As: "root"}).Want(200)).Deeds {
		if d.Kind == "opened" || d.Kind == "closed" {
			deeds = append(deeds, d.Kind+" "+d.To+" "+d.What)
		}
	}
	if want := []string{"closed root library, to everyone", "opened root library, to everyone"}; !slices.Equal(deeds, want) {
		t.Errorf("the record has %q, want %q", deeds, want)
	}
}

func TestHouseholdChildSeesOnlyChosenItems(t *testing.T) {
	r := apitest.New(t)
	r.MakeHousehold("root")
	one := r.Put("root", "one.mp3", "one")
	r.Put("root", "two.mp3", "two")
	three := r.Put("root", "three.mp3", "three")
	r.SetRole("leo", "child")
	sees := func(when string, want ...string) {
		t.Helper()
		if got := names(r, "leo", "/media?whose=all"); !slices.Equal(got, want) {
			t.Errorf("%s leo sees %q, want %q", when, got, want)
		}
	}
	sees("at first")
	r.Do(apitest.Request{Method: "GET", Path: "/folders/?owner=root", As: "leo"}).Want(404)
	r.Do(apitest.Request{Method: "POST", Path: "/media/one.mp3/grants", As: "root", Body: api.Opening{User: "leo"}}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/media/two.mp3/grants", As: "root", Body: api.Opening{User: library.Everyone}}).Want(200)
	sees("with a song of his own,", "one.mp3")
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + one.ID, As: "leo"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + three.ID, As: "leo"}).Want(404)
	r.Do(apitest.Request{Method: "POST", Path: "/playlists", As: "leo", Body: map[string]any{"name": "Mine", "media": []string{three.ID}}}).Want(400)

	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "mum", Body: map[string]any{"name": "For Leo", "media": []string{three.ID}},
	}).Want(200))
	r.Do(apitest.Request{Method: "POST", Path: "/playlists/" + list.ID + "/grants", As: "mum", Body: api.Opening{User: "leo"}}).Want(200)
	sees("with a playlist that mum made of the house's songs,", "one.mp3", "three.mp3")
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + three.ID, As: "leo"}).Want(200)
	if in := apitest.Read[api.Playlist](r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + list.ID, As: "leo"}).Want(200)); len(in.Entries) != 1 {
		t.Errorf("the playlist shows %+v, want 1 Entries", in)
	}
	if no, want := r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + one.ID, As: "leo"}).Want(403),
		"only watch and listen"; !strings.Contains(string(no.Body),
		want) {
		t.Errorf("a refusal does not say why: %s, want %q in it", no.Body, want)
	}
}
