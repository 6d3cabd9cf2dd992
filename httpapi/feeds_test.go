package httpapi

import (
	"bytes"
	"image/jpeg"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mmcdole/gofeed"

	"malla/httpapi/api"
)

// feed reads the feed at an address, as a podcast app does.
func (r *rig) feed(address string, header ...string) *gofeed.Feed {
	r.t.Helper()
	got, err := gofeed.NewParser().Parse(bytes.NewReader(r.do(req{method: "GET", path: pathOf(r.t, address), header: header}).want(200).body))
	if err != nil {
		r.t.Fatal(err)
	}
	return got
}

func pathOf(t testing.TB, address string) string {
	t.Helper()
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		t.Fatalf("%q is no address: %v", address, err)
	}
	return u.RequestURI()
}

// TestPodcastOfAPlaylist subscribes to a playlist, to which a song is added later, and
// loads its episodes.
func TestPodcastOfAPlaylist(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	one, two := r.song("ana", "b.mp3", map[string]string{"title": "One & only"}), r.song("ana", "a.flac", map[string]string{"title": "Two"})
	list := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "<Talks>", Media: []string{two, one, two}}}).want(200))
	made := read[api.Share](r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Playlist: list.ID}}).want(200))
	f := r.feed(made.Feed)
	if f.Title != "<Talks>" || f.Authors[0].Name != "ana" || len(f.Items) != 2 || f.Items[0].Title != "One & only" || f.Items[1].Title != "Two" {
		t.Fatalf("%+v", f)
	}
	for _, item := range f.Items {
		file := item.Enclosures[0]
		path := pathOf(t, file.URL)
		head := r.do(req{method: "HEAD", path: path}).want(200).header
		whole := r.do(req{method: "GET", path: path}).want(200)
		if head.Get("Content-Length") != file.Length || strconv.Itoa(len(whole.body)) != file.Length || whole.header.Get("Content-Type") != file.Type || file.Type != "audio/mpeg" || head.Get("Accept-Ranges") != "bytes" {
			t.Errorf("%s: %+v, %v", item.Title, file, head)
		}
		if part := r.do(req{method: "GET", path: path, header: []string{"Range", "bytes=3-"}}).want(206); !bytes.Equal(part.body, whole.body[3:]) {
			t.Errorf("%s: the rest is %q", item.Title, part.body)
		}
		if again := r.do(req{method: "GET", path: path, header: []string{"If-None-Match", whole.header.Get("ETag")}}); again.status != 304 {
			t.Errorf("%s: who has it gets %d", item.Title, again.status)
		}
	}
	cover, err := jpeg.DecodeConfig(bytes.NewReader(r.do(req{method: "GET", path: pathOf(t, f.Image.URL)}).want(200).body))
	if err != nil || cover.Width != 1400 || cover.Height != 1400 {
		t.Errorf("the cover: %+v %v", cover, err)
	}

	r.clock.pass(time.Hour)
	three := r.song("ana", "c.mp3", map[string]string{"title": "Three"})
	r.do(req{method: "PATCH", path: "/playlists/" + list.ID, as: "ana", body: api.PlaylistChange{Add: []string{three}}}).want(200)
	r.do(req{method: "PATCH", path: "/media/" + one, as: "ana", body: map[string]any{"name": "other.mp3", "tags": map[string]string{"title": "Another title"}}}).want(200)
	later := r.feed(made.Feed)
	if len(later.Items) != 3 || later.Items[0].Title != "Three" || later.Items[1].GUID != f.Items[0].GUID || later.Items[1].Published != f.Items[0].Published || later.Items[1].Title != "Another title" {
		t.Errorf("later: %v", later)
	}

	episode := pathOf(t, later.Items[0].Enclosures[0].URL)
	other := r.song("ana", "secret.mp3", nil)
	r.do(req{method: "GET", path: strings.Replace(episode, three, other, 1)}).want(404)
	r.do(req{method: "GET", path: strings.Replace(episode, ".mp3", ".wav", 1)}).want(404)
	r.do(req{method: "DELETE", path: "/shares/" + made.ID, as: "ana"}).want(200)
	for _, path := range []string{pathOf(t, made.Feed), episode, pathOf(t, f.Image.URL)} {
		r.do(req{method: "GET", path: path}).want(404)
	}
}

// A podcast app that loads an episode in parts, as it does after each break, uses one download for it.
func TestPodcastEpisodeIsResumed(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.song("ana", "a.mp3", nil)
	r.song("ana", "b.flac", nil) // which is encoded for apps
	made := read[api.Share](r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Media: []string{"a.mp3", "b.flac"}, ShareTerms: api.ShareTerms{Downloads: new(3)}}}).want(200))
	used := func(want int) {
		t.Helper()
		if got := read[struct{ Shares []api.Share }](r.do(req{method: "GET", path: "/shares", as: "ana"}).want(200)).Shares[0].Used; got != want {
			t.Errorf("%d downloads, want %d", got, want)
		}
	}
	f := r.feed(made.Feed)
	used(0)
	load := func(i int, part string) *reply {
		return r.do(req{method: "GET", path: pathOf(t, f.Items[i].Enclosures[0].URL), header: []string{"Range", part}})
	}
	for i := range f.Items {
		load(i, "bytes=3-").want(206) // of a file that was not begun
		used(i + 1)
		for range 3 {
			load(i, "bytes=2-").want(206)
		}
		used(i + 1)
	}
	load(0, "bytes=0-").want(206)
	used(3)
	load(0, "bytes=2-").want(206) // the last one goes on, too
	load(1, "bytes=2-").want(206)
	load(1, "bytes=0-").want(404)
}

func TestPodcastWithAPassword(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.song("ana", "a.mp3", nil)
	made := read[api.Share](r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Media: []string{"a.mp3"}, ShareTerms: api.ShareTerms{Password: new("open sesame")}}}).want(200))
	if h := r.do(req{method: "GET", path: pathOf(t, made.Feed)}).want(401).header; !strings.HasPrefix(h.Get("WWW-Authenticate"), "Basic") {
		t.Errorf("an app is asked by %v", h)
	}
	given := []string{"Authorization", "Basic eDpvcGVuIHNlc2FtZQ=="}
	f := r.feed(made.Feed, given...)
	episode := pathOf(t, f.Items[0].Enclosures[0].URL)
	r.do(req{method: "GET", path: episode}).want(401)
	r.do(req{method: "GET", path: episode, header: given}).want(200)

	inbox := read[api.Share](r.do(req{method: "POST", path: "/shares", as: "ana", body: api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}}}).want(200))
	if inbox.Feed != "" {
		t.Errorf("an inbox has the feed %s", inbox.Feed)
	}
	r.do(req{method: "GET", path: pathOf(t, inbox.Page) + "/feed"}).want(404)
}
