package settings_test

import (
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestTelevisionsSettingIsForAdministrators(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	song := r.Put("root", "song.mp3", "sound")
	r.Put("bob", "own.mp3", "own")
	set := func(what string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"televisions": what}})
	}
	list := func() api.Playlist {
		return apitest.Read[api.Playlist](r.Do(apitest.Request{
			Method: "POST", Path: "/playlists", As: "root", Body: map[string]any{"name": "Party", "media": []string{song.ID}},
		}).Want(200))
	}
	first := list()
	for _, row := range []struct{ what, told string }{
		{"user:BOB", "user:bob"}, {"playlist:Party", "playlist:" + first.ID}, {"playlist:" + first.ID, "playlist:" + first.ID}, {"off", "off"},
	} {
		if s := apitest.Read[api.MeshSettings](set(row.what).Want(200)); s.Televisions != row.told {
			t.Errorf("%s becomes %s, want %s", row.what, s.Televisions, row.told)
		}
	}
	if !r.Log.View().Televised().Empty() {
		t.Error("televisions are shown something after they were turned off")
	}
	list()
	for _, wrong := range []string{"", "on", "user:nobody", "playlist:none", "playlist:Party", "house"} {
		set(wrong).Refused(400, "televisions")
	}
	r.MakeHousehold("root")
	set("house").Want(200)
	if s, want := apitest.Read[api.MeshSettings](r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"copies": 2}}).
		Want(200)), "house"; s.Televisions != want {
		t.Errorf("another change makes it %s, want %q", s.Televisions, want)
	}
}
