package httpapi_test

import (
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

// withTokens returns a rig in which ana has a song, and a token for each list of scopes, which is also its name.
func withTokens(t *testing.T, names ...string) *apitest.Rig {
	r := apitest.New(t)
	r.Upgrade()
	r.Put("ana", "song.mp3", "sound")
	for _, name := range names {
		r.AddScriptToken("ana", api.NewScriptToken{Name: name, Scopes: strings.Split(name, ",")})
	}
	return r
}

func TestTokenForLinksPublishesOnlyWhatItMayDoItself(t *testing.T) {
	r := withTokens(t, "read,links", "upload,convert,links", "read,upload,convert,webhooks", "everything")
	toFile := api.NewShare{Media: []string{"song.mp3"}}
	toInbox := api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}}
	file, _ := r.AddShare("ana", toFile)
	inbox, _ := r.AddShare("ana", toInbox)
	change := api.ShareTerms{Password: new("")}
	for _, row := range []struct {
		method, path string
		body         any
		opens        string
	}{
		{"POST", "/share/song.mp3", nil, "read,links everything"},
		{"POST", "/shares", toFile, "read,links everything"},
		{"PATCH", "/shares/" + file.ID, change, "read,links everything"},
		{"POST", "/shares", toInbox, "upload,convert,links everything"},
		{"PATCH", "/shares/" + inbox.ID, change, "upload,convert,links everything"},
		{"GET", "/shares", nil, "read,links upload,convert,links everything"},
		{"POST", "/grants", api.Opening{User: "everyone"}, "everything"},
		{"DELETE", "/media/song.mp3", nil, "everything"},
	} {
		for _, name := range []string{"read,links", "upload,convert,links", "read,upload,convert,webhooks", "everything"} {
			want := 403
			if slices.Contains(strings.Fields(row.opens), name) {
				want = 200
			}
			if got := r.Do(apitest.Request{Method: row.method, Path: row.path, As: name, Body: row.body}); got.Status != want {
				t.Errorf("%s with a token for %s: got %d %s, want %d", got.What, name, got.Status, got.Body, want)
			}
		}
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + inbox.ID, As: "upload,convert,links"}).Want(200)
}

func TestTokenForWebhooksHasOnlyItsOwn(t *testing.T) {
	r := withTokens(t, "convert,webhooks", "upload,webhooks", "read,upload,convert,links", "everything")
	add := func(as, event string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/webhooks", As: as, Body: api.NewWebhook{URL: "https://example.com/", Events: []string{event}}})
	}
	list := func(as string) []api.Webhook {
		return apitest.Read[api.WebhookList](r.Do(apitest.Request{Method: "GET", Path: "/webhooks", As: as}).Want(200)).Webhooks
	}
	add("read,upload,convert,links", "job.completed").Want(403)
	add("upload,webhooks", "job.failed").Want(403) // it cannot list jobs either
	own := apitest.Read[api.Webhook](add("convert,webhooks", "job.completed").Want(200))
	if got := list("upload,webhooks"); len(got) != 0 {
		t.Errorf("another token lists %+v, want none", got)
	}

	for _, as := range []string{"ana", "everything", "upload,webhooks"} {
		other := apitest.Read[api.Webhook](add(as, "media.added").Want(200))
		for _, route := range []string{"POST /test", "GET /deliveries", "POST /deliveries/1/repeat", "DELETE "} {
			method, rest, _ := strings.Cut(route, " ")
			if method != "DELETE" {
				r.Do(apitest.Request{Method: method, Path: "/webhooks/" + other.ID + rest, As: as}).Want(200)
			}
			r.Do(apitest.Request{Method: method, Path: "/webhooks/" + other.ID + rest, As: "convert,webhooks"}).Want(404)
		}
	}
	if got := list("convert,webhooks"); len(got) != 1 || got[0].ID != own.ID || got[0].Token != "convert,webhooks" {
		t.Errorf("the token lists %+v, want only its own, with its name", got)
	}
	if got := list("everything"); len(got) != 4 {
		t.Errorf("a token for everything lists %+v, want all 4", got)
	}

	r.Do(apitest.Request{Method: "DELETE", Path: "/webhooks/" + own.ID, As: "convert,webhooks"}).Want(200)
	for _, name := range []string{"upload,webhooks", "everything"} {
		r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/" + name, As: "ana"}).Want(200)
	}
	if got := list("ana"); len(got) != 2 || got[0].Token != "" || got[1].Token != "" {
		t.Errorf("after the tokens were revoked, got %+v, want the two that were added with full access", got)
	}
}

func TestTokensForLinksAndWebhooksOpenNothingElse(t *testing.T) {
	for _, rt := range routes(t) {
		area := strings.Split(rt.Path, "/")[1]
		if got, want := rt.Scope&auth.PublicLinks != 0, area == "share" || area == "shares"; got != want {
			t.Errorf("the scope links opens %s %s: got %t, want %t", rt.Method, rt.Path, got, want)
		}
		if got, want := rt.Scope&auth.Webhooks != 0, area == "webhooks"; got != want {
			t.Errorf("the scope webhooks opens %s %s: got %t, want %t", rt.Method, rt.Path, got, want)
		}
	}
}
