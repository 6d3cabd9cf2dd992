package links_test

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/base64"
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
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
	"malla/node/nodetest/suite"
)

func TestLinkPage(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t, func(c *httpapi.Config) { c.PublicURL = "https://media.example.org" })
	r.Upgrade()
	title := `"><script>alert(1)</script> & <b>`
	id := r.AddSong("ana", "song.mp3", map[string]string{"title": title, "artist": "Ana"})
	other := r.AddSong("ana", "other.mp3", nil)
	r.AddPreviews(id)
	r.AddPreviews(other)
	token := r.Link("ana", "song.mp3")
	page := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token}).Want(200)
	text := string(page.Body)
	if strings.Contains(text, "<script>") || strings.Contains(text, "<b>") {
		t.Errorf("a title became a part of the page: %s", text)
	}
	if policy := page.Header.Get("Content-Security-Policy"); !strings.Contains(policy, "script-src 'self'") || page.Header.Get("X-Robots-Tag") != "noindex" {
		t.Errorf("headers %v", page.Header)
	}
	o := apitest.LinkPageData(t, page)
	if o.Title != title || o.By != "ana" || len(o.Items) != 1 || o.Items[0].Artist != "Ana" {
		t.Errorf("it shows %+v", o)
	}
	picture := regexp.MustCompile(`og:image" content="https://media\.example\.org([^"]+)"`).FindStringSubmatch(text)
	if picture == nil || !strings.Contains(text, `og:title" content="`+html.EscapeString(title)[:5]) {
		t.Fatalf("no preview in %s", text)
	}
	r.Do(apitest.Request{Method: "GET", Path: html.UnescapeString(picture[1])}).Want(200)
	for _, address := range []string{o.Items[0].URL, o.Items[0].Poster, o.Items[0].Thumbs, o.Items[0].Waveform} {
		r.Do(apitest.Request{Method: "GET", Path: address}).Want(200)
		r.Do(apitest.Request{Method: "GET", Path: strings.Replace(address, id, other, 1)}).Want(404)
	}
	told := apitest.Read[api.Embedded](r.Do(apitest.Request{
		Method: "GET", Path: "/oembed?format=json&url=" + url.QueryEscape("https://media.example.org"+endpoint.LinkPath+token),
	}).Want(200))
	if told.Title != title || told.Author != "ana" || told.Type != "link" {
		t.Errorf("oEmbed tells %+v, want Title %q and Author \"ana\" and Type \"link\"", told, title)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/oembed?url=https://media.example.org/"}).Want(400)
	r.Do(apitest.Request{Method: "GET", Path: "/oembed?format=xml&url=" + url.QueryEscape(endpoint.LinkPath+token)}).Want(501)
}

// Whoever has a link that opens nothing learns nothing else, and gets a page.
func TestLinksThatOpenNothingLookAlike(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	r.Put("ana", "gone.mp3", "more sound")
	expired, revoked, gone := r.Link("ana", "song.mp3?minutes=1"), r.Link("ana", "song.mp3"), r.Link("ana", "gone.mp3")
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + revoked, As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/gone.mp3", As: "ana"}).Want(200)
	r.Clock.Advance(2 * time.Minute)
	unknown := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + strings.Repeat("x", 32)})
	if unknown.Status != 404 || !strings.HasPrefix(unknown.Header.Get("Content-Type"), "text/html") ||
		!strings.Contains(string(unknown.Body), "Link not found") {
		t.Errorf("an unknown link gets %s", unknown.Body)
	}
	for what, token := range map[string]string{"expired": expired, "revoked": revoked, "of a deleted file": gone, "malformed": "x"} {
		if got := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token}); got.Status != 404 || string(got.Body) != string(unknown.Body) {
			t.Errorf("a link that is %s shows %s", what, got.Body)
		}
	}
}

func TestRightsOfALinkWithAPassword(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := r.AddSong("ana", "song.mp3", map[string]string{"title": "Secret"})
	r.AddPreviews(id)
	password := "correct horse"
	_, token := r.AddShare("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Password: &password}})
	page := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token})
	if page.Status != 401 || strings.Contains(string(page.Body), "Secret") || page.Header.Get("WWW-Authenticate") != "" {
		t.Errorf("without the password the page is %d %s", page.Status, page.Body)
	}
	r.Do(apitest.Request{Method: "POST", Path: endpoint.LinkPath + token + "/password", Body: map[string]string{"password": "wrong horse"}}).Want(401)
	mark := apitest.CookieOf(r.Do(apitest.Request{
		Method: "POST", Path: endpoint.LinkPath + token + "/password", Body: map[string]string{"password": password},
	}).Want(200))
	for _, below := range []string{"", "/media/" + id, "/media/" + id + "/poster", "/media/" + id + "/thumbs.vtt", "/media/" + id + "/thumbs/0",
		"/media/" + id + "/waveform.json", "/media/" + id + "/hls/" + endpoint.MasterPart, "/media/" + id + "/hls/v720/0.m4s", "/archive"} {
		if got := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token + below}).Status; got != 401 {
			t.Errorf("%s without the password: %d, want 401", below, got)
		}
		r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token + below, Header: []string{"Cookie", mark}}).Want(200)
		if got := r.Do(apitest.Request{
			Method: "GET", Path: endpoint.LinkPath + token + below, Header: []string{"Cookie", mark[:len(mark)-2] + "xx"},
		}).Status; got != 401 {
			t.Errorf("%s with another proof: %d, want 401", below, got)
		}
	}
	r.Do(apitest.Request{Method: "GET", Path: "/oembed?url=" + url.QueryEscape(endpoint.LinkPath+token)}).Want(401)
	if asked, want :=
		r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(401).Header.Get("WWW-Authenticate"), "Basic"; !strings.HasPrefix(asked, want) {
		t.Errorf("programs are asked for %q, want the prefix %q", asked, want)
	}
	basic := []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(":"+password))}
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token, Header: basic}).Want(200)
	if told := r.Do(apitest.Request{Method: "GET", Path: "/oembed?url=" + url.QueryEscape(endpoint.LinkPath+token), Header: basic}).
		Want(200); !strings.Contains(string(told.Body), `"provider_name":"malla"`) || told.Header.Get("Set-Cookie") != "" {
		t.Errorf("with the password /oembed says %s, %v", told.Body, told.Header)
	}
}

func TestLinkCountsDownloads(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddSong("ana", "song.mp3", nil)
	three := 3
	link, token := r.AddShare("ana", api.NewShare{Media: []string{"song.mp3"}, ShareTerms: api.ShareTerms{Downloads: &three}})
	used := func(want int) {
		t.Helper()
		if got := apitest.Read[struct{ Shares []api.Share }](r.Do(apitest.Request{Method: "GET", Path: "/shares", As: "ana"}).
			Want(200)).Shares; len(got) != 1 ||
			got[0].Used != want {
			t.Errorf("want %d downloads, got %+v", want, got)
		}
	}
	page := r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token}).Want(200)
	if strings.Contains(string(page.Body), "og:audio") {
		t.Error("programs that make previews are given a download")
	}
	r.Do(apitest.Request{Method: "HEAD", Path: "/s/" + token}).Want(200)
	used(0)
	player := []string{"Cookie", apitest.CookieOf(page)}
	song := apitest.LinkPageData(t, page).Items[0].URL
	r.Do(apitest.Request{Method: "GET", Path: song, Header: append(player, "Range", "bytes=0-")}).Want(206)
	r.Do(apitest.Request{Method: "GET", Path: song, Header: append(player, "Range", "bytes=2-")}).Want(206)
	r.Do(apitest.Request{Method: "GET", Path: song + "?download=1", Header: player}).Want(200)
	used(1)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token, Header: []string{"Range", "bytes=3-"}}).Want(206) // curl -C -
	used(2)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(404)
	if r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token}).Status != 404 {
		t.Error("the page goes on for others")
	}
	r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token, Header: player}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token, Header: []string{"Range", "bytes=3-"}}).Want(206)
	used(3)
	for _, whole := range [][]string{{"Range", "bytes=00-"}, {"Range", "bytes=-99999"}, {"Range", "bytes=1-2,3-"}, {"Range", "bytes=1-", "If-Range", `"x"`}} {
		r.Do(apitest.Request{Method: "GET", Path: "/s/" + token, Header: whole}).Want(404)
	}
	four, never := 4, "never"
	changed := apitest.Read[api.Share](r.Do(apitest.Request{
		Method: "PATCH", Path: "/shares/" + link.ID, As: "ana", Body: api.ShareTerms{Downloads: &four, ExpiresAt: &never},
	}).Want(200))
	if !changed.ExpiresAt.IsZero() || changed.Downloads != 4 {
		t.Errorf("changed to %+v", changed)
	}
	r.Do(apitest.Request{Method: "PATCH", Path: "/shares/" + link.ID, As: "ana", Body: map[string]string{"expires_at": "tomorrow"}}).Refused(400, "expires_at")
	r.Clock.Advance(1000 * time.Hour)
	r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(200)
}

// meanwhile does something once somebody reads.
type meanwhile struct {
	httpapi.Blobs
	do func()
}

func (b meanwhile) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	b.do()
	return b.Blobs.Open(ctx, ref)
}

func TestLinkToAnAlbumAndToAnInbox(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	tags := map[string]string{"album": "Sea", "artist": "Waves", "title": "One"}
	one := r.AddSong("ana", "one.mp3", tags)
	r.AddSong("ana", "other.mp3", nil)
	album := apitest.Read[struct{ Albums []struct{ ID string } }](r.Do(apitest.Request{Method: "GET", Path: "/albums", As: "ana"}).Want(200)).Albums[0].ID
	_, token := r.AddShare("ana", api.NewShare{Album: album})
	o := apitest.LinkPageData(t, r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token}).Want(200))
	if o.Title != "Sea" || len(o.Items) != 1 || o.Items[0].ID != one || o.All == "" {
		t.Errorf("it opens %+v", o)
	}
	if kind, want := r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(200).Header.Get("Content-Type"), "application/zip"; kind != want {
		t.Errorf("its bytes are %s, want %q", kind, want)
	}
	r.AddSong("ana", "two.mp3", tags)
	r.AddSong("ana", "three.mp3", tags)
	deleting := meanwhile{r.Disk, func() {
		r.Log.Propose(t.Context(), state.RemoveMedia{ID: "ana-three.mp3", Owner: r.User("ana").ID}) // refused the second time
	}}
	r.Restart(func(c *httpapi.Config) { c.Blobs = deleting })
	body := r.Do(apitest.Request{Method: "GET", Path: "/s/" + token}).Want(200).Body
	if packed, err := zip.NewReader(bytes.NewReader(body), int64(len(body))); err != nil || len(packed.File) != 2 || packed.File[1].Name != "two.mp3" {
		t.Errorf("after three.mp3 was deleted while one.mp3 was read there is %+v, %v, want 2 File and File[1].Name \"two.mp3\"", packed, err)
	}
	r.Restart(func(c *httpapi.Config) { c.Blobs = r.Disk })
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "bob", Body: api.NewShare{Album: album}}).Want(404)
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: api.NewShare{Album: album, Inbox: true}}).Refused(400, "media")

	room := int64(10)
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: api.NewShare{Inbox: true}}).Refused(400, "room")
	_, token = r.AddShare("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: &room}})
	if o := apitest.LinkPageData(t, r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + token}).Want(200)); !o.Inbox ||
		o.Room != 10 || len(o.Items) != 0 {
		t.Errorf("an inbox shows %+v, want Inbox true and Room 10 and no Items", o)
	}
	send := func(name, text string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: endpoint.LinkPath + token + "/files?name=" + url.QueryEscape(name), Body: text})
	}
	send("gift.mp3", "sound").Want(200)
	send("../gift.mp3", "other").Want(200)
	send("more.mp3", "m").Want(507)
	send("", "m").Refused(400, "name")
	r.Do(apitest.Request{Method: "GET", Path: "/media/gift (2).mp3/info", As: "ana"}).Want(200)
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
	r := apitest.New(t)
	r.Upgrade()
	room := int64(100)
	link, token := r.AddShare("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: &room}})
	inboxIn := func(view *state.View) state.Share {
		for s := range view.SharesOf(r.User("ana").ID) {
			return *s
		}
		return state.Share{}
	}
	inbox := func() state.Share { return inboxIn(r.Log.View()) }
	send := func(name string, before func()) *http.Response {
		body := io.MultiReader(strings.NewReader("soun"), during{strings.NewReader(""), before}, strings.NewReader("d"))
		q, err := http.NewRequestWithContext(t.Context(), "POST", r.URL+endpoint.LinkPath+token+"/files?name="+name, body)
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
		for view := r.Log.View(); len(inboxIn(view).Coming) == 0; view = r.Log.View() {
			<-view.Changed()
		}
	}
	if got := send("one.mp3", func() { come(); r.Log.SetLeader(false) }); got.StatusCode == 200 {
		t.Errorf("a file came while the mesh could not agree: %d, want other than 200", got.StatusCode)
	}
	r.Log.SetLeader(true)
	if r.Notes.Flush(t.Context()); len(inbox().Coming) > 0 {
		t.Errorf("the inbox still waits for %+v, want none", inbox().Coming)
	}
	few := state.Limits{Bytes: state.AtMost(3)}
	r.Log.Must(t, state.SetLimits{User: r.User("ana").ID, Limits: few})
	if told := r.Do(apitest.Request{
		Method: "POST", Path: endpoint.LinkPath + token + "/files?name=two.mp3", Body: "sound",
	}).Want(507); strings.Contains(string(told.Body), "trash") {
		t.Errorf("a guest reads %s", told.Body)
	}
	r.Log.Must(t, state.SetLimits{User: r.User("ana").ID, Before: few})
	if got := send("three.mp3", func() {
		come()
		r.Log.Must(t, state.RemoveShare{ID: state.ShareID(link.ID), Owner: r.User("ana").ID})
	}); got.StatusCode != 404 || r.Log.View().CountMedia(r.User("ana").ID, "") > 0 {
		t.Errorf("a file came by a link that had ended: %d", got.StatusCode)
	}
}
