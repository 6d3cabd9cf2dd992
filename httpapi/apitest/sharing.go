package apitest

import (
	"encoding/json"
	"html"
	"regexp"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/links"
)

// Link makes a public link and returns its token.
func (r *Rig) Link(as, ref string) string {
	r.T.Helper()
	made := Read[api.Shared](r.Do(Request{Method: "POST", Path: "/share/" + ref, As: as}).Want(200))
	return made.URL[len(made.URL)-32:]
}

// AddShare makes a link with those terms, and returns it and its token.
func (r *Rig) AddShare(as string, ask api.NewShare) (api.Share, string) {
	r.T.Helper()
	s := Read[api.Share](r.Do(Request{Method: "POST", Path: "/shares", As: as, Body: ask}).Want(200))
	return s, s.Page[len(s.Page)-32:]
}

// LinkPage makes a public link of ana's, and returns the path of its page.
func (r *Rig) LinkPage(ask api.NewShare) string {
	r.T.Helper()
	page := Read[api.Share](r.Do(Request{Method: "POST", Path: "/shares", As: "ana", Body: ask}).Want(200)).Page
	return page[strings.Index(page, endpoint.LinkPath):]
}

var linkData = regexp.MustCompile(`data-link="([^"]*)"`)

// LinkPageData reads what a page gives its modules.
func LinkPageData(t *testing.T, page *Reply) links.Page {
	t.Helper()
	found := linkData.FindSubmatch(page.Body)
	if found == nil {
		t.Fatalf("no data in %s", page.Body)
	}
	var o links.Page
	if err := json.Unmarshal([]byte(html.UnescapeString(string(found[1]))), &o); err != nil {
		t.Fatal(err)
	}
	return o
}

// GrantLibrary opens ana's library to somebody, and returns the id of her song.
func (r *Rig) GrantLibrary(to string) string {
	r.T.Helper()
	Step("POST", "/grants", "ana", api.Opening{User: to})(r)
	m, _ := r.Log.View().MediaByName(r.User("ana").ID, "song.mp3")
	return string(m.ID)
}

// RemoveGrants ends all that a user shares.
func (r *Rig) RemoveGrants(owner string) {
	r.T.Helper()
	for _, g := range Read[struct{ Grants []api.Grant }](r.Do(Request{Method: "GET", Path: "/grants", As: owner}).Want(200)).Grants {
		Step("DELETE", "/grants/"+g.ID, owner, nil)(r)
	}
}
