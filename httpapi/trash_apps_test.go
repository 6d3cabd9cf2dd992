package httpapi

import (
	"encoding/base64"
	"testing"

	"malla/httpapi/api"
)

func TestTrashIsSkippedByAppsThatChooseSo(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "reader", NoTrash: true}}).refused(400, "no_trash")
	for _, row := range []struct {
		ask     api.NewApp
		trashed int
	}{{api.NewApp{Name: "restic", Files: true, NoTrash: true}, 0}, {api.NewApp{Name: "laptop", Files: true}, 9}} {
		app := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: row.ask}).want(200))
		key := []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ana:"+app.Password))}
		for _, name := range []string{"a", "b", "c", "d", "e"} {
			r.s3(app, "PUT", "/Backup/"+name, "text "+name).want(200)
		}
		r.s3(app, "PUT", "/Backup/a", "text 2").want(200)
		r.s3(app, "PUT", "/Backup/b", "", "X-Amz-Copy-Source", "Backup/a").want(200)
		r.dav(key, "PUT", "Backup/a", "text 3").want(204)
		r.dav(key, "COPY", "Backup/a", "", "Destination", "/dav/Backup/b").want(204)
		r.dav(key, "MOVE", "Backup/a", "", "Destination", "/dav/Backup/c").want(204)
		r.s3(app, "DELETE", "/Backup/b", "").want(204)
		r.s3(app, "POST", "/Backup?delete", "<Delete><Object><Key>c</Key></Object></Delete>").want(200)
		r.dav(key, "DELETE", "Backup/d", "").want(204)
		r.dav(key, "DELETE", "Backup", "").want(204)
		if got := read[api.TrashList](r.do(req{method: "GET", path: "/trash", as: "ana"}).want(200)).Total; got != row.trashed {
			t.Errorf("%s: got %d files in the trash, want %d", row.ask.Name, got, row.trashed)
		}
		if row.ask.NoTrash {
			r.held(0, nil, "")
		}
	}
	for _, app := range read[api.TokenList](r.do(req{method: "GET", path: "/auth/tokens", as: "ana"}).want(200)).Tokens {
		if app.NoTrash != (app.Name == "restic") {
			t.Errorf("%s is listed with no_trash %v", app.Name, app.NoTrash)
		}
	}
}
