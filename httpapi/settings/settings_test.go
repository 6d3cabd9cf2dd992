package settings_test

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestSettingsOfTheMesh(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.PublicURL = "https://old.example.org" })
	change := func(body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: body})
	}
	first := apitest.Read[api.MeshSettings](r.Do(apitest.Request{Method: "GET", Path: "/settings", As: "ana"}).Want(200))
	if first.Agreed || first.Signup != "open" || first.PublicURL != "https://old.example.org" || first.TrashKeep != int64(apitest.TrashKeep.Seconds()) {
		t.Errorf("before the mesh has settings: %+v", first)
	}
	change(map[string]any{"signup": "closed"}).Want(429) // a node runs an older version
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")

	changed := apitest.Read[api.MeshSettings](change(map[string]any{
		"signup": "closed", "public_url": "https://Media.example.org:443/", "limit_bytes": 5000,
	}).Want(200))
	if !changed.Agreed || changed.Signup != "closed" || *changed.LimitBytes != 5000 || changed.Copies != 3 || changed.TrashKeep != first.TrashKeep {
		t.Errorf("after a change: %+v", changed)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/auth/signup", Body: api.Credentials{Username: "eve", Password: apitest.Password}}).Want(403)
	if v := apitest.Read[api.VersionInfo](r.Do(apitest.Request{Method: "GET", Path: "/version"})); v.SignupOpen {
		t.Error("the page offers to sign up")
	}
	if link := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3", As: "ana"}).
		Want(200)).URL; link[:28] != "https://media.example.org/s/" {
		t.Errorf("links begin otherwise: %s", link)
	}
	if s := apitest.Read[api.MeshSettings](change(map[string]any{"limit_bytes": nil, "signup": "open", "trash_keep": 0}).Want(200)); s.LimitBytes != nil ||
		s.PublicURL != changed.PublicURL {
		t.Errorf("after another change: %+v, want LimitBytes nil and PublicURL %q", s, changed.PublicURL)
	}
	if s := apitest.Read[api.MeshSettings](change(map[string]any{"upgrade": "hold"}).Want(200)); s.Upgrade != api.HoldUpgrade ||
		!r.Log.View().LevelHeld() || changed.Upgrade != api.FinishUpgrade {
		t.Errorf("an upgrade is held back: %+v", s)
	}
	if r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200); r.Log.View().CountMedia(r.User("ana").ID, "") != 0 {
		t.Error("it is still there")
	}
	if list := apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash", As: "ana"}).Want(200)); len(list.Items) != 0 || list.Keep != 0 {
		t.Errorf("the trash keeps what is deleted: %+v, want no Items and Keep 0", list)
	}
	for field, wrong := range map[string]any{
		"signup": "maybe", "public_url": "https://a.example.org/?x", "copies": "three", "voters": 4, "trash_keep": -1,
		"jobs_keep": 1 << 60, "cut_off": 1, "limit_jobs": -3, "color": "red", "upgrade": "never",
	} {
		change(map[string]any{field: wrong}).Refused(400, field)
	}
	if s, _ := r.Log.View().Settings(); s.Signup != state.SignupOpen || s.Copies != 3 {
		t.Errorf("a refused change left a trace: %+v, want Signup %q and Copies 3", s, state.SignupOpen)
	}
}
