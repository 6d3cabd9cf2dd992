package links_test

import (
	"maps"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
)

// TestInboxRevealsNoFiles: by no answer, be there room or not.
func TestInboxRevealsNoFiles(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "aaaa.mp3", "sound")
	_, token := r.AddShare("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}})
	type answer struct {
		status  int
		headers []string
		bytes   int
		entries uint64
	}
	send := func(name, bytes string) answer {
		before := r.Log.Index()
		p := r.Do(apitest.Request{Method: "POST", Path: endpoint.LinkPath + token + "/files?name=" + name, Body: bytes})
		if p.Status == 200 && apitest.Read[api.Brought](p).Name != name {
			t.Errorf("%s is called %s", name, apitest.Read[api.Brought](p).Name)
		}
		return answer{p.Status, slices.Sorted(maps.Keys(p.Header)), len(p.Body), r.Log.Index() - before}
	}
	same := func(when string, want int) {
		t.Helper()
		there, taken, fresh := send("aaaa.mp3", "sound"), send("aaaa.mp3", "other"), send("bbbb.mp3", "noise")
		for _, got := range []answer{there, taken} {
			if got.status != want || got.status != fresh.status || got.bytes != fresh.bytes ||
				got.entries != fresh.entries || !slices.Equal(got.headers, fresh.headers) {
				t.Errorf("%s: %+v where something of that name is there, and %+v where not", when, got, fresh)
			}
		}
	}
	same("with room", 200)
	r.Log.Must(t, state.SetLimits{User: r.User("ana").ID, Limits: state.Limits{Bytes: state.AtMost(1)}})
	same("without room", 507)
}

func TestInboxFilesAreAcceptedByTheOwner(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	_, token := r.AddShare("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}})
	r.Do(apitest.Request{Method: "POST", Path: endpoint.LinkPath + token + "/files?name=sent.mp3", Body: "sound"}).Want(200)
	path := "/media/sent.mp3"
	if !apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: path + "/info", As: "ana"}).Want(200)).Guest {
		t.Error("nothing tells that somebody else has sent it")
	}
	r.Do(apitest.Request{Method: "PATCH", Path: path, As: "ana", Body: map[string]any{"guest": true}}).Refused(400, "guest")
	if apitest.Read[api.Media](r.Do(apitest.Request{Method: "PATCH", Path: path, As: "ana", Body: map[string]any{"guest": false}}).Want(200)).Guest {
		t.Error("its owner cannot take it in")
	}
}
