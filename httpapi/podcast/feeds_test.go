package podcast_test

import (
	"bytes"
	"fmt"
	"image/jpeg"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mmcdole/gofeed"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// feed reads the feed at an address, as a podcast app does.
func feed(r *apitest.Rig, address string, header ...string) *gofeed.Feed {
	r.T.Helper()
	got, err := gofeed.NewParser().Parse(bytes.NewReader(r.Do(apitest.Request{Method: "GET", Path: pathOf(r.T, address), Header: header}).Want(200).Body))
	if err != nil {
		r.T.Fatal(err)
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
	r := apitest.New(t)
	r.Upgrade()
	one, two := r.AddSong("ana", "b.mp3", map[string]string{"title": "One & only"}), r.AddSong("ana", "a.flac", map[string]string{"title": "Two"})
	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "<Talks>", Media: []string{two, one, two}},
	}).Want(200))
	made := apitest.Read[api.Share](r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: api.NewShare{Playlist: list.ID}}).Want(200))
	f := feed(r, made.Feed)
	if f.Title != "<Talks>" || f.Authors[0].Name != "ana" || len(f.Items) != 2 || f.Items[0].Title != "One & only" || f.Items[1].Title != "Two" {
		t.Fatalf("%+v", f)
	}
	for _, item := range f.Items {
		file := item.Enclosures[0]
		path := pathOf(t, file.URL)
		head := r.Do(apitest.Request{Method: "HEAD", Path: path}).Want(200).Header
		whole := r.Do(apitest.Request{Method: "GET", Path: path}).Want(200)
		if head.Get("Content-Length") != file.Length || strconv.Itoa(len(whole.Body)) != file.Length ||
			whole.Header.Get("Content-Type") != file.Type || file.Type != "audio/mpeg" || head.Get("Accept-Ranges") != "bytes" {
			t.Errorf("%s: %+v, %v", item.Title, file, head)
		}
		if part := r.Do(apitest.Request{Method: "GET", Path: path, Header: []string{"Range", "bytes=3-"}}).Want(206); !bytes.Equal(part.Body, whole.Body[3:]) {
			t.Errorf("%s: the rest is %q", item.Title, part.Body)
		}
		if again := r.Do(apitest.Request{Method: "GET", Path: path, Header: []string{"If-None-Match", whole.Header.Get("ETag")}}); again.Status != 304 {
			t.Errorf("%s: who has it gets %d, want 304", item.Title, again.Status)
		}
	}
	cover, err := jpeg.DecodeConfig(bytes.NewReader(r.Do(apitest.Request{Method: "GET", Path: pathOf(t, f.Image.URL)}).Want(200).Body))
	if err != nil || cover.Width != 1400 || cover.Height != 1400 {
		t.Errorf("the cover: %+v %v, want Width 1400 and Height 1400", cover, err)
	}

	r.Clock.Advance(time.Hour)
	three := r.AddSong("ana", "c.mp3", map[string]string{"title": "Three"})
	r.Do(apitest.Request{Method: "PATCH", Path: "/playlists/" + list.ID, As: "ana", Body: api.PlaylistChange{Add: []string{three}}}).Want(200)
	r.Do(apitest.Request{
		Method: "PATCH", Path: "/media/" + one, As: "ana",
		Body: map[string]any{"name": "other.mp3", "tags": map[string]string{"title": "Another title"}},
	}).Want(200)
	later := feed(r, made.Feed)
	if len(later.Items) != 3 || later.Items[0].Title != "Three" || later.Items[1].GUID != f.Items[0].GUID ||
		later.Items[1].Published != f.Items[0].Published || later.Items[1].Title != "Another title" {
		t.Errorf("later: %v", later)
	}

	episode := pathOf(t, later.Items[0].Enclosures[0].URL)
	other := r.AddSong("ana", "secret.mp3", nil)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(episode, three, other, 1)}).Want(404)
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(episode, ".mp3", ".wav", 1)}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/shares/" + made.ID, As: "ana"}).Want(200)
	for _, path := range []string{pathOf(t, made.Feed), episode, pathOf(t, f.Image.URL)} {
		r.Do(apitest.Request{Method: "GET", Path: path}).Want(404)
	}
}

// A podcast app that loads an episode in parts, as it does after each break, uses one download for it.
func TestPodcastEpisodeIsResumed(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddSong("ana", "a.mp3", nil)
	r.AddSong("ana", "b.flac", nil) // which is encoded for apps
	made := apitest.Read[api.Share](r.Do(apitest.Request{
		Method: "POST", Path: "/shares", As: "ana",
		Body: api.NewShare{Media: []string{"a.mp3", "b.flac"}, ShareTerms: api.ShareTerms{Downloads: new(3)}},
	}).Want(200))
	used := func(want int) {
		t.Helper()
		if got := apitest.Read[struct{ Shares []api.Share }](r.Do(apitest.Request{Method: "GET", Path: "/shares", As: "ana"}).
			Want(200)).Shares[0].Used; got != want {
			t.Errorf("%d downloads, want %d", got, want)
		}
	}
	f := feed(r, made.Feed)
	used(0)
	load := func(i int, part string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "GET", Path: pathOf(t, f.Items[i].Enclosures[0].URL), Header: []string{"Range", part}})
	}
	for i := range f.Items {
		load(i, "bytes=3-").Want(206) // of a file that was not begun
		used(i + 1)
		for range 3 {
			load(i, "bytes=2-").Want(206)
		}
		used(i + 1)
	}
	load(0, "bytes=0-").Want(206)
	used(3)
	load(0, "bytes=2-").Want(206) // the last one goes on, too
	load(1, "bytes=2-").Want(206)
	load(1, "bytes=0-").Want(404)
}

func TestPodcastWithAPassword(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddSong("ana", "a.mp3", nil)
	made := apitest.Read[api.Share](r.Do(apitest.Request{
		Method: "POST", Path: "/shares", As: "ana",
		Body: api.NewShare{Media: []string{"a.mp3"}, ShareTerms: api.ShareTerms{Password: new("open sesame")}},
	}).Want(200))
	if h := r.Do(apitest.Request{Method: "GET", Path: pathOf(t, made.Feed)}).Want(401).Header; !strings.HasPrefix(h.Get("WWW-Authenticate"), "Basic") {
		t.Errorf("an app is asked by %v", h)
	}
	given := []string{"Authorization", "Basic eDpvcGVuIHNlc2FtZQ=="}
	f := feed(r, made.Feed, given...)
	episode := pathOf(t, f.Items[0].Enclosures[0].URL)
	r.Do(apitest.Request{Method: "GET", Path: episode}).Want(401)
	r.Do(apitest.Request{Method: "GET", Path: episode, Header: given}).Want(200)

	inbox := apitest.Read[api.Share](r.Do(apitest.Request{
		Method: "POST", Path: "/shares", As: "ana",
		Body: api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}},
	}).Want(200))
	if inbox.Feed != "" {
		t.Errorf("an inbox has the feed %s, want none", inbox.Feed)
	}
	r.Do(apitest.Request{Method: "GET", Path: pathOf(t, inbox.Page) + "/feed"}).Want(404)
}

func TestPodcastsHaveTheNewestFirst(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for i, day := range []string{"2024-01-02", "2024-03-01", "2024-02-01"} {
		r.AddSong("ana", fmt.Sprint(i, ".mp3"), map[string]string{"album": "Talk", "artist": "Somebody", "genre": "Podcast", "date": day, "title": day})
	}
	album := r.Videos("")[0].AlbumID
	var days []string
	for _, m := range r.Videos("album=" + album) {
		days = append(days, m.Title)
	}
	if got, want := strings.Join(days, " "), "2024-03-01 2024-02-01 2024-01-02"; got != want {
		t.Errorf("the episodes are %s, want %q", got, want)
	}
}
