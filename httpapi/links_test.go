package httpapi

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/links"
)

// aLinkRequest fills in a request to a route of a public link of ana's, if it is one.
func (r *rig) aLinkRequest(rt route, q *req) bool {
	if !strings.HasPrefix(rt.path, endpoint.LinkPath) && rt.path != "/oembed" {
		return false
	}
	r.upgraded()
	id := r.song("ana", "linked.mp3", map[string]string{"title": "One"})
	r.look(id)
	token := r.link("ana", "linked.mp3")
	q.path = strings.NewReplacer(":token", token, "episodes/:name", "episodes/"+id+".mp3", "covers/:name", "covers/"+id+".jpg", ":ref", id, ":n", "0", "*part", masterPart).Replace(rt.path)
	q.body = api.ShownPassword{Password: password}
	if strings.HasSuffix(rt.path, "/files") {
		q.path, q.body = q.path+"?name=song.mp3", "sound"
	}
	if rt.path == "/oembed" {
		q.path += "?url=" + url.QueryEscape("https://media.example.org/w/"+token)
	}
	return true
}

// link makes a public link and returns its token.
func (r *rig) link(as, ref string) string {
	r.t.Helper()
	made := read[api.Shared](r.do(req{method: "POST", path: "/share/" + ref, as: as}).want(200))
	return made.URL[len(made.URL)-32:]
}

var linkData = regexp.MustCompile(`data-link="([^"]*)"`)

// openingIn reads what a page gives its modules.
func openingIn(t *testing.T, page *reply) links.Page {
	t.Helper()
	found := linkData.FindSubmatch(page.body)
	if found == nil {
		t.Fatalf("no data in %s", page.body)
	}
	var o links.Page
	if err := json.Unmarshal([]byte(html.UnescapeString(string(found[1]))), &o); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestLinkPage(t *testing.T) {
	r := newRig(t, func(c *Config) { c.PublicURL = "https://media.example.org" })
	r.upgraded()
	title := `"><script>alert(1)</script> & <b>`
	id := r.song("ana", "song.mp3", map[string]string{"title": title, "artist": "Ana"})
	other := r.song("ana", "other.mp3", nil)
	r.look(id)
	r.look(other)
	token := r.link("ana", "song.mp3")
	page := r.do(req{method: "GET", path: endpoint.LinkPath + token}).want(200)
	text := string(page.body)
	if strings.Contains(text, "<script>") || strings.Contains(text, "<b>") {
		t.Errorf("a title became a part of the page: %s", text)
	}
	if policy := page.header.Get("Content-Security-Policy"); !strings.Contains(policy, "script-src 'self'") || page.header.Get("X-Robots-Tag") != "noindex" {
		t.Errorf("headers %v", page.header)
	}
	o := openingIn(t, page)
	if o.Title != title || o.By != "ana" || len(o.Items) != 1 || o.Items[0].Artist != "Ana" {
		t.Errorf("it shows %+v", o)
	}
	picture := regexp.MustCompile(`og:image" content="https://media\.example\.org([^"]+)"`).FindStringSubmatch(text)
	if picture == nil || !strings.Contains(text, `og:title" content="`+html.EscapeString(title)[:5]) {
		t.Fatalf("no preview in %s", text)
	}
	r.do(req{method: "GET", path: html.UnescapeString(picture[1])}).want(200)
	for _, address := range []string{o.Items[0].URL, o.Items[0].Poster, o.Items[0].Thumbs, o.Items[0].Waveform} {
		r.do(req{method: "GET", path: address}).want(200)
		r.do(req{method: "GET", path: strings.Replace(address, id, other, 1)}).want(404)
	}
	told := read[api.Embedded](r.do(req{method: "GET", path: "/oembed?format=json&url=" + url.QueryEscape("https://media.example.org"+endpoint.LinkPath+token)}).want(200))
	if told.Title != title || told.Author != "ana" || told.Type != "link" {
		t.Errorf("oEmbed tells %+v", told)
	}
	r.do(req{method: "GET", path: "/oembed?url=https://media.example.org/"}).want(400)
	r.do(req{method: "GET", path: "/oembed?format=xml&url=" + url.QueryEscape(endpoint.LinkPath+token)}).want(501)
}

// Whoever has a link that opens nothing learns nothing else, and gets a page.
func TestLinksThatOpenNothingLookAlike(t *testing.T) {
	r := newRig(t)
	r.put("ana", "song.mp3", "sound")
	r.put("ana", "gone.mp3", "more sound")
	expired, revoked, gone := r.link("ana", "song.mp3?minutes=1"), r.link("ana", "song.mp3"), r.link("ana", "gone.mp3")
	r.do(req{method: "DELETE", path: "/shares/" + revoked, as: "ana"}).want(200)
	r.do(req{method: "DELETE", path: "/media/gone.mp3", as: "ana"}).want(200)
	r.clock.pass(2 * time.Minute)
	unknown := r.do(req{method: "GET", path: endpoint.LinkPath + strings.Repeat("x", 32)})
	if unknown.status != 404 || !strings.HasPrefix(unknown.header.Get("Content-Type"), "text/html") || !strings.Contains(string(unknown.body), "Link not found") {
		t.Errorf("an unknown link gets %s", unknown.body)
	}
	for what, token := range map[string]string{"expired": expired, "revoked": revoked, "of a deleted file": gone, "malformed": "x"} {
		if got := r.do(req{method: "GET", path: endpoint.LinkPath + token}); got.status != 404 || string(got.body) != string(unknown.body) {
			t.Errorf("a link that is %s shows %s", what, got.body)
		}
	}
}

// made makes a link with those terms, and returns it and its token.
func (r *rig) made(as string, ask api.NewShare) (api.Share, string) {
	r.t.Helper()
	s := read[api.Share](r.do(req{method: "POST", path: "/shares", as: as, body: ask}).want(200))
	return s, s.Page[len(s.Page)-32:]
}

// cookieOf is what a browser sends back after that answer.
func cookieOf(p *reply) string {
	value, _, _ := strings.Cut(p.header.Get("Set-Cookie"), ";")
	return value
}

func TestRightsOfALinkWithAPassword(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	id := r.song("ana", "song.mp3", map[string]string{"title": "Secret"})
	r.look(id)
	password := "correct horse"
	_, token := r.made("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: &password}})
	page := r.do(req{method: "GET", path: endpoint.LinkPath + token})
	if page.status != 401 || strings.Contains(string(page.body), "Secret") || page.header.Get("WWW-Authenticate") != "" {
		t.Errorf("without the password the page is %d %s", page.status, page.body)
	}
	r.do(req{method: "POST", path: endpoint.LinkPath + token + "/password", body: map[string]string{"password": "wrong horse"}}).want(401)
	mark := cookieOf(r.do(req{method: "POST", path: endpoint.LinkPath + token + "/password", body: map[string]string{"password": password}}).want(200))
	for _, below := range []string{"", "/media/" + id, "/media/" + id + "/poster", "/media/" + id + "/thumbs.vtt", "/media/" + id + "/thumbs/0", "/media/" + id + "/waveform.json", "/media/" + id + "/hls/" + masterPart, "/media/" + id + "/hls/v720/0.m4s", "/archive"} {
		if got := r.do(req{method: "GET", path: endpoint.LinkPath + token + below}).status; got != 401 {
			t.Errorf("%s without the password: %d", below, got)
		}
		r.do(req{method: "GET", path: endpoint.LinkPath + token + below, header: []string{"Cookie", mark}}).want(200)
		if got := r.do(req{method: "GET", path: endpoint.LinkPath + token + below, header: []string{"Cookie", mark[:len(mark)-2] + "xx"}}).status; got != 401 {
			t.Errorf("%s with another proof: %d", below, got)
		}
	}
	r.do(req{method: "GET", path: "/oembed?url=" + url.QueryEscape(endpoint.LinkPath+token)}).want(401)
	if asked := r.do(req{method: "GET", path: "/s/" + token}).want(401).header.Get("WWW-Authenticate"); !strings.HasPrefix(asked, "Basic") {
		t.Errorf("programs are asked for %q", asked)
	}
	basic := []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(":"+password))}
	r.do(req{method: "GET", path: "/s/" + token, header: basic}).want(200)
	if told := r.do(req{method: "GET", path: "/oembed?url=" + url.QueryEscape(endpoint.LinkPath+token), header: basic}).want(200); !strings.Contains(string(told.body), `"provider_name":"malla"`) || told.header.Get("Set-Cookie") != "" {
		t.Errorf("with the password /oembed says %s, %v", told.body, told.header)
	}
}

func TestLinkCountsDownloads(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.song("ana", "song.mp3", nil)
	three := 3
	link, token := r.made("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Downloads: &three}})
	used := func(want int) {
		t.Helper()
		if got := read[struct{ Shares []api.Share }](r.do(req{method: "GET", path: "/shares", as: "ana"}).want(200)).Shares; len(got) != 1 || got[0].Used != want {
			t.Errorf("want %d downloads, got %+v", want, got)
		}
	}
	page := r.do(req{method: "GET", path: endpoint.LinkPath + token}).want(200)
	if strings.Contains(string(page.body), "og:audio") {
		t.Error("programs that make previews are given a download")
	}
	r.do(req{method: "HEAD", path: "/s/" + token}).want(200)
	used(0)
	player := []string{"Cookie", cookieOf(page)}
	song := openingIn(t, page).Items[0].URL
	r.do(req{method: "GET", path: song, header: append(player, "Range", "bytes=0-")}).want(206)
	r.do(req{method: "GET", path: song, header: append(player, "Range", "bytes=2-")}).want(206)
	r.do(req{method: "GET", path: song + "?download=1", header: player}).want(200)
	used(1)
	r.do(req{method: "GET", path: "/s/" + token}).want(200)
	r.do(req{method: "GET", path: "/s/" + token, header: []string{"Range", "bytes=3-"}}).want(206) // curl -C -
	used(2)
	r.do(req{method: "GET", path: "/s/" + token}).want(200)
	r.do(req{method: "GET", path: "/s/" + token}).want(404)
	if r.do(req{method: "GET", path: endpoint.LinkPath + token}).status != 404 {
		t.Error("the page goes on for others")
	}
	r.do(req{method: "GET", path: endpoint.LinkPath + token, header: player}).want(200)
	r.do(req{method: "GET", path: "/s/" + token, header: []string{"Range", "bytes=3-"}}).want(206)
	used(3)
	for _, whole := range [][]string{{"Range", "bytes=00-"}, {"Range", "bytes=-99999"}, {"Range", "bytes=1-2,3-"}, {"Range", "bytes=1-", "If-Range", `"x"`}} {
		r.do(req{method: "GET", path: "/s/" + token, header: whole}).want(404)
	}
	four, never := 4, "never"
	changed := read[api.Share](r.do(req{method: "PATCH", path: "/shares/" + link.ID, as: "ana", body: api.ShareTerms{Downloads: &four, ExpiresAt: &never}}).want(200))
	if !changed.ExpiresAt.IsZero() || changed.Downloads != 4 {
		t.Errorf("changed to %+v", changed)
	}
	r.do(req{method: "PATCH", path: "/shares/" + link.ID, as: "ana", body: map[string]string{"expires_at": "tomorrow"}}).refused(400, "expires_at")
	r.clock.pass(1000 * time.Hour)
	r.do(req{method: "GET", path: "/s/" + token}).want(200)
}

// meanwhile does something once somebody reads.
type meanwhile struct {
	Blobs
	do func()
}

func (b meanwhile) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	b.do()
	return b.Blobs.Open(ctx, ref)
}

func TestLinkToAnAlbumAndToAnInbox(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	tags := map[string]string{"album": "Sea", "artist": "Waves", "title": "One"}
	one := r.song("ana", "one.mp3", tags)
	r.song("ana", "other.mp3", nil)
	album := read[struct{ Albums []struct{ ID string } }](r.do(req{method: "GET", path: "/albums", as: "ana"}).want(200)).Albums[0].ID
	_, token := r.made("ana", api.NewShare{Album: album})
	o := openingIn(t, r.do(req{method: "GET", path: endpoint.LinkPath + token}).want(200))
	if o.Title != "Sea" || len(o.Items) != 1 || o.Items[0].ID != one || o.All == "" {
		t.Errorf("it opens %+v", o)
	}
	if kind := r.do(req{method: "GET", path: "/s/" + token}).want(200).header.Get("Content-Type"); kind != "application/zip" {
		t.Errorf("its bytes are %s", kind)
	}
	r.song("ana", "two.mp3", tags)
	r.song("ana", "three.mp3", tags)
	r.api.cfg.Blobs = meanwhile{r.disk, func() {
		r.log.Propose(t.Context(), state.RemoveMedia{ID: "ana-three.mp3", Owner: r.user("ana").ID}) // refused the second time
	}}
	body := r.do(req{method: "GET", path: "/s/" + token}).want(200).body
	if packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body))); err != nil || len(packed.File) != 2 || packed.File[1].Name != "two.mp3" {
		t.Errorf("after three.mp3 was deleted while one.mp3 was read there is %+v, %v", packed, err)
	}
	r.api.cfg.Blobs = r.disk
	r.do(req{method: "POST", path: "/shares", as: "bob", body: api.NewShare{Album: album}}).want(404)
	r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Album: album, Inbox: true}}).refused(400, "media")

	room := int64(10)
	r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Inbox: true}}).refused(400, "room")
	_, token = r.made("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: &room}})
	if o := openingIn(t, r.do(req{method: "GET", path: endpoint.LinkPath + token}).want(200)); !o.Inbox || o.Room != 10 || len(o.Items) != 0 {
		t.Errorf("an inbox shows %+v", o)
	}
	send := func(name, text string) *reply {
		return r.do(req{method: "POST", path: endpoint.LinkPath + token + "/files?name=" + url.QueryEscape(name), body: text})
	}
	send("gift.mp3", "sound").want(200)
	send("../gift.mp3", "other").want(200)
	send("more.mp3", "m").want(507)
	send("", "m").refused(400, "name")
	r.do(req{method: "GET", path: "/media/gift (2).mp3/info", as: "ana"}).want(200)
}

// during is a body of which the end comes after something else.
type during struct {
	io.Reader
	do func()
}

func (b during) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	if err == io.EOF {
		b.do()
	}
	return n, err
}

func TestInboxKeepsToItsLimits(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	room := int64(100)
	link, token := r.made("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: &room}})
	inboxIn := func(view *state.View) state.Share {
		for s := range view.SharesOf(r.user("ana").ID) {
			return *s
		}
		return state.Share{}
	}
	inbox := func() state.Share { return inboxIn(r.log.View()) }
	send := func(name string, before func()) *http.Response {
		body := io.MultiReader(strings.NewReader("soun"), during{strings.NewReader(""), before}, strings.NewReader("d"))
		q, err := http.NewRequestWithContext(t.Context(), "POST", r.url+endpoint.LinkPath+token+"/files?name="+name, body)
		if err != nil {
			t.Fatal(err)
		}
		q.ContentLength = 5
		answer, err := http.DefaultClient.Do(q)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { answer.Body.Close() })
		return answer
	}
	come := func() { // the node has begun to take the file
		for view := r.log.View(); len(inboxIn(view).Coming) == 0; view = r.log.View() {
			<-view.Changed()
		}
	}
	if got := send("one.mp3", func() { come(); r.log.lead(false) }); got.StatusCode == 200 {
		t.Errorf("a file came while the mesh could not agree: %d", got.StatusCode)
	}
	r.log.lead(true)
	if r.notes.Flush(t.Context()); len(inbox().Coming) > 0 {
		t.Errorf("the inbox still waits for %+v", inbox().Coming)
	}
	few := state.Limits{Bytes: state.AtMost(3)}
	r.log.must(t, state.SetLimits{User: r.user("ana").ID, Limits: few})
	if told := r.do(req{method: "POST", path: endpoint.LinkPath + token + "/files?name=two.mp3", body: "sound"}).want(507); strings.Contains(string(told.body), "trash") {
		t.Errorf("a guest reads %s", told.body)
	}
	r.log.must(t, state.SetLimits{User: r.user("ana").ID, Before: few})
	if got := send("three.mp3", func() {
		come()
		r.log.must(t, state.RemoveShare{ID: state.ShareID(link.ID), Owner: r.user("ana").ID})
	}); got.StatusCode != 404 || r.log.View().CountMedia(r.user("ana").ID, "") > 0 {
		t.Errorf("a file came by a link that had ended: %d", got.StatusCode)
	}
}
