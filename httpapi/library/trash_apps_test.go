package library_test

import (
	"encoding/base64"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestTrashIsSkippedByAppsThatChooseSo(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "reader", NoTrash: true}}).Refused(400, "no_trash")
	for _, row := range []struct {
		ask     api.NewApp
		trashed int
	}{{api.NewApp{Name: "restic", Files: true, NoTrash: true}, 0}, {api.NewApp{Name: "laptop", Files: true}, 9}} {
		app := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: row.ask}).Want(200))
		key := []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ana:"+app.Password))}
		for _, name := range []string{"a", "b", "c", "d", "e"} {
			r.S3(app, "PUT", "/Backup/"+name, "text "+name).Want(200)
		}
		r.S3(app, "PUT", "/Backup/a", "text 2").Want(200)
		r.S3(app, "PUT", "/Backup/b", "", "X-Amz-Copy-Source", "Backup/a").Want(200)
		r.DAV(key, "PUT", "Backup/a", "text 3").Want(204)
		r.DAV(key, "COPY", "Backup/a", "", "Destination", "/dav/Backup/b").Want(204)
		r.DAV(key, "MOVE", "Backup/a", "", "Destination", "/dav/Backup/c").Want(204)
		r.S3(app, "DELETE", "/Backup/b", "").Want(204)
		r.S3(app, "POST", "/Backup?delete", "<Delete><Object><Key>c</Key></Object></Delete>").Want(200)
		r.DAV(key, "DELETE", "Backup/d", "").Want(204)
		r.DAV(key, "DELETE", "Backup", "").Want(204)
		if got := apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash", As: "ana"}).Want(200)).Total; got != row.trashed {
			t.Errorf("%s: got %d files in the trash, want %d", row.ask.Name, got, row.trashed)
		}
		if row.ask.NoTrash {
			r.WantUsedBytes(0, nil, "")
		}
	}
	for _, app := range apitest.Read[api.TokenList](r.Do(apitest.Request{Method: "GET", Path: "/auth/tokens", As: "ana"}).Want(200)).Tokens {
		if app.NoTrash != (app.Name == "restic") {
			t.Errorf("%s is listed with no_trash %v, want %v", app.Name, app.NoTrash, (app.Name == "restic"))
		}
	}
}
