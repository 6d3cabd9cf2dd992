package httpapi

import (
	"maps"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

// TestInboxRevealsNoFiles: by no answer, be there room or not.
func TestInboxRevealsNoFiles(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.put("ana", "aaaa.mp3", "sound")
	_, token := r.made("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}})
	type answer struct {
		status  int
		headers []string
		bytes   int
		entries uint64
	}
	send := func(name, bytes string) answer {
		before := r.log.Index()
		p := r.do(req{method: "POST", path: endpoint.LinkPath + token + "/files?name=" + name, body: bytes})
		if p.status == 200 && read[api.Brought](p).Name != name {
			t.Errorf("%s is called %s", name, read[api.Brought](p).Name)
		}
		return answer{p.status, slices.Sorted(maps.Keys(p.header)), len(p.body), r.log.Index() - before}
	}
	same := func(when string, want int) {
		t.Helper()
		there, taken, fresh := send("aaaa.mp3", "sound"), send("aaaa.mp3", "other"), send("bbbb.mp3", "noise")
		for _, got := range []answer{there, taken} {
			if got.status != want || got.status != fresh.status || got.bytes != fresh.bytes || got.entries != fresh.entries || !slices.Equal(got.headers, fresh.headers) {
				t.Errorf("%s: %+v where something of that name is there, and %+v where not", when, got, fresh)
			}
		}
	}
	same("with room", 200)
	r.log.must(t, state.SetLimits{User: r.user("ana").ID, Limits: state.Limits{Bytes: state.AtMost(1)}})
	same("without room", 507)
}

func TestInboxFilesAreAcceptedByTheOwner(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	_, token := r.made("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}})
	r.do(req{method: "POST", path: endpoint.LinkPath + token + "/files?name=sent.mp3", body: "sound"}).want(200)
	path := "/media/sent.mp3"
	if !read[api.Media](r.do(req{method: "GET", path: path + "/info", as: "ana"}).want(200)).Guest {
		t.Error("nothing tells that somebody else has sent it")
	}
	r.do(req{method: "PATCH", path: path, as: "ana", body: map[string]any{"guest": true}}).refused(400, "guest")
	if read[api.Media](r.do(req{method: "PATCH", path: path, as: "ana", body: map[string]any{"guest": false}}).want(200)).Guest {
		t.Error("its owner cannot take it in")
	}
}
