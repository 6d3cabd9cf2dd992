package httpapi

import (
	"strings"
	"testing"

	"malla/httpapi/api"
)

func TestJobLogAccess(t *testing.T) {
	r := newRig(t)
	r.token("root")
	job := r.queue("ana", "holiday.mp3")
	r.upgraded()
	for _, id := range []string{job, job[:8]} {
		q := req{method: "GET", path: "/jobs/" + id + "/log", as: "root"}
		if log := string(r.do(q).want(200).body); !strings.Contains(log, "holiday.mp3") {
			t.Errorf("root reads %q", log)
		}
		q.as = "bob"
		r.do(q).want(404)
	}
	for scope, status := range map[string]int{"read": 404, "everything": 200} {
		r.script("root", api.NewScriptToken{Name: scope, Scopes: []string{scope}})
		r.do(req{method: "GET", path: "/jobs/" + job + "/log", as: scope}).want(status)
	}
	r.do(req{method: "GET", path: "/jobs/" + job, as: "root"}).want(404)
}
