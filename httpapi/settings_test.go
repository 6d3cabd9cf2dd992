package httpapi

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestSettingsOfTheMesh(t *testing.T) {
	r := newRig(t, func(c *Config) { c.PublicURL = "https://old.example.org" })
	change := func(body any) *reply {
		return r.do(req{method: "PATCH", path: "/settings", as: "root", body: body})
	}
	first := read[api.MeshSettings](r.do(req{method: "GET", path: "/settings", as: "ana"}).want(200))
	if first.Agreed || first.Signup != "open" || first.PublicURL != "https://old.example.org" || first.TrashKeep != int64(testTrashKeep.Seconds()) {
		t.Errorf("before the mesh has settings: %+v", first)
	}
	change(map[string]any{"signup": "closed"}).want(429) // a node runs an older version
	r.upgraded()
	r.put("ana", "song.mp3", "sound")

	changed := read[api.MeshSettings](change(map[string]any{"signup": "closed", "public_url": "https://Media.example.org:443/", "limit_bytes": 5000}).want(200))
	if !changed.Agreed || changed.Signup != "closed" || *changed.LimitBytes != 5000 || changed.Copies != 3 || changed.TrashKeep != first.TrashKeep {
		t.Errorf("after a change: %+v", changed)
	}
	r.do(req{method: "POST", path: "/auth/signup", body: api.Credentials{Username: "eve", Password: password}}).want(403)
	if v := read[api.VersionInfo](r.do(req{method: "GET", path: "/version"})); v.SignupOpen {
		t.Error("the page offers to sign up")
	}
	if link := read[api.Shared](r.do(req{method: "POST", path: "/share/song.mp3", as: "ana"}).want(200)).URL; link[:28] != "https://media.example.org/s/" {
		t.Errorf("links begin otherwise: %s", link)
	}
	if s := read[api.MeshSettings](change(map[string]any{"limit_bytes": nil, "signup": "open", "trash_keep": 0}).want(200)); s.LimitBytes != nil || s.PublicURL != changed.PublicURL {
		t.Errorf("after another change: %+v", s)
	}
	if s := read[api.MeshSettings](change(map[string]any{"upgrade": "hold"}).want(200)); s.Upgrade != api.HoldUpgrade || !r.log.View().LevelHeld() || changed.Upgrade != api.FinishUpgrade {
		t.Errorf("an upgrade is held back: %+v", s)
	}
	if r.do(req{method: "DELETE", path: "/media/song.mp3", as: "ana"}).want(200); r.log.View().CountMedia(r.user("ana").ID, "") != 0 {
		t.Error("it is still there")
	}
	if list := read[api.TrashList](r.do(req{method: "GET", path: "/trash", as: "ana"}).want(200)); len(list.Items) != 0 || list.Keep != 0 {
		t.Errorf("the trash keeps what is deleted: %+v", list)
	}
	for field, wrong := range map[string]any{
		"signup": "maybe", "public_url": "https://a.example.org/?x", "copies": "three", "voters": 4, "trash_keep": -1,
		"jobs_keep": 1 << 60, "cut_off": 1, "limit_jobs": -3, "color": "red", "upgrade": "never",
	} {
		change(map[string]any{field: wrong}).refused(400, field)
	}
	if s, _ := r.log.View().Settings(); s.Signup != state.SignupOpen || s.Copies != 3 {
		t.Errorf("a refused change left a trace: %+v", s)
	}
}
