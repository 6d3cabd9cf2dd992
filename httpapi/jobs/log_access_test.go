package jobs_test

import (
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestJobLogAccess(t *testing.T) {
	r := apitest.New(t)
	r.Token("root")
	job := r.Queue("ana", "holiday.mp3")
	r.Upgrade()
	for _, id := range []string{job, job[:8]} {
		q := apitest.Request{Method: "GET", Path: "/jobs/" + id + "/log", As: "root"}
		if log, want := string(r.Do(q).Want(200).Body), "holiday.mp3"; !strings.Contains(log, want) {
			t.Errorf("root reads %q, want %q in it", log, want)
		}
		q.As = "bob"
		r.Do(q).Want(404)
	}
	for scope, status := range map[string]int{"read": 404, "everything": 200} {
		r.AddScriptToken("root", api.NewScriptToken{Name: scope, Scopes: []string{scope}})
		r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + job + "/log", As: scope}).Want(status)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/jobs/" + job, As: "root"}).Want(404)
}
