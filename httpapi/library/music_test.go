package library_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
	"malla/node/nodetest/suite"
)

// A child sees the pictures of the albums and series that are open to it, also where they are files beside them, and the
// artists of those albums in music apps. Nothing tells of what else the artist made.
func TestAlbumAsAChildSeesIt(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t)
	r.Upgrade()
	r.Token("leo")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/leo", As: "root", Body: map[string]any{"role": "child"}}).Want(200)
	r.SignInAgain("leo")
	for path, tags := range map[string]map[string]any{
		"Sea/Waves/1.mp3":  {"title": "Tide", "album_artist": "Sea; Wind", "album": "Waves"},
		"Sea/Secret/2.mp3": {"title": "Secret", "artist": "Sea", "album": "Secret"},
	} {
		song := r.PutAt("ana", path, path)
		r.Do(apitest.Request{Method: "PATCH", Path: "/media/" + song.ID, As: "ana", Body: map[string]any{"tags": tags}}).Want(200)
	}
	r.AddPreviews(r.PutAt("ana", "Sea/Waves/cover.jpg", "picture", "beside", "true").ID)
	episode := r.PutAt("ana", "Dark/Season 1/Dark S01E01.mp4", "film")
	r.AddPreviews(episode.ID)
	r.AddPreviews(r.PutAt("ana", "Dark/poster.jpg", "poster", "beside", "true").ID)
	albums := func(as string) []api.Album {
		return apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums?whose=all", As: as}).Want(200)).Albums
	}
	waves := albums("ana")[slices.IndexFunc(albums("ana"), func(a api.Album) bool { return a.Title == "Waves" })]
	r.Do(apitest.Request{Method: "POST", Path: "/albums/" + waves.ID + "/grants", As: "ana", Body: api.Opening{User: "leo"}}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/media/" + episode.ID + "/grants", As: "ana", Body: api.Opening{User: "leo"}}).Want(200)

	seen, series := albums("leo"), apitest.Read[api.SeriesList](r.Do(apitest.Request{Method: "GET", Path: "/series?whose=all", As: "leo"}).Want(200)).Series
	if len(seen) != 1 || len(series) != 1 || seen[0].Poster == "" || seen[0].Poster != waves.Poster || series[0].Poster != seriesOf(r)[0].Poster {
		t.Fatalf("leo sees %+v and %+v", seen, series)
	}
	for _, poster := range []string{seen[0].Poster, series[0].Poster} {
		want := r.Do(apitest.Request{Method: "GET", Path: poster, As: "ana"}).Want(200).Header.Get("ETag")
		if got := r.Do(apitest.Request{Method: "GET", Path: poster, As: "leo"}).Want(200); got.Header.Get("ETag") != want ||
			!strings.Contains(got.Header.Get("Cache-Control"), "immutable") {
			t.Errorf("%s is another picture: %v", poster, got.Header)
		}
	}
	_, link := r.AddShare("ana", api.NewShare{Album: waves.ID})
	if items := apitest.LinkPageData(t, r.Do(apitest.Request{Method: "GET", Path: endpoint.LinkPath + link}).Want(200)).Items; len(items) != 1 ||
		items[0].Poster == "" {
		t.Errorf("a link opens %+v, want length 1 and items[0].Poster not empty", items)
	} else {
		r.Do(apitest.Request{Method: "GET", Path: items[0].Poster}).Want(200)
	}

	artists := apitest.Read[api.ArtistList](r.Do(apitest.Request{Method: "GET", Path: "/artists?whose=all", As: "leo"}).Want(200)).Artists
	if len(artists) != 2 || artists[0].Name != "Sea" || artists[0].Albums != 1 || artists[0].Songs != 1 || artists[1].Name != "Wind" {
		t.Fatalf("leo sees %+v", artists)
	}
	app := r.AppPassword("leo")
	if text := string(r.SubsonicRaw(app, "getArtists", "json", nil)); strings.Count(text, `"albumCount":1`) != 2 {
		t.Errorf("in an app leo sees %s", text)
	}
	for _, artist := range artists {
		if text := string(r.SubsonicRaw(app, "getArtist", "json", url.Values{"id": {artist.ID}})); !strings.Contains(text, "Waves") ||
			strings.Contains(text, "Secret") {
			t.Errorf("an app shows leo %s", text)
		}
		if text := string(r.Do(apitest.Request{Method: "GET", Path: "/media?whose=all&artist=" + artist.ID, As: "leo"}).
			Want(200).Body); !strings.Contains(text, "Tide") || strings.Contains(text, "Secret") {
			t.Errorf("songs of %s: %s", artist.Name, text)
		}
	}
}

func names(list api.MediaList) []string { return list.Objects }

func TestMusicIsAlbums(t *testing.T) {
	r := apitest.New(t)
	r.AddSong("ana", "b.mp3", map[string]string{"ALBUM": "Blue", "TRACKNUMBER": "2/9", "DISCNUMBER": "1", "album artist": "Müller", "TITLE": "Second"})
	r.AddSong("ana", "a.flac", map[string]string{"album": "blue", "track": "1", "disc": "2", "album_artist": "MULLER", "date": "21.5.1997"})
	r.AddSong("ana", "c.mp3", map[string]string{"album": "Blue", "track": "01", "disc": "1", "album_artist": "Müller", "artist": "A guest", "title": "First"})
	r.AddSong("ana", "d.ogg", map[string]string{"album": "Hits", "artist": "One", "compilation": "1"})
	r.AddSong("ana", "e.ogg", map[string]string{"album": "Hits", "artist": "Another", "compilation": "1"})
	r.AddSong("ana", "f.ogg", map[string]string{"artist": "Zoe"})
	r.AddSong("ana", "plain.mp3", nil)
	get := func(path string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"}).Want(200)
	}
	if all := names(apitest.Read[api.MediaList](get("/media?sort=artist"))); len(all) != 7 || all[0] != "plain.mp3" {
		t.Errorf("by artist there are %q, want length 7 and all[0] \"plain.mp3\"", all)
	}
	albums := apitest.Read[api.AlbumList](get("/albums")).Albums
	if len(albums) != 2 || albums[0].Title != "Blue" || albums[0].Count != 3 || albums[0].Artist != "Müller" ||
		albums[1].Artist != "Various Artists" || albums[1].Count != 2 {
		t.Fatalf("albums: %+v", albums)
	}
	if songs, want := names(apitest.Read[api.MediaList](get("/media?album="+albums[0].ID))), []string{"c.mp3", "b.mp3", "a.flac"}; !slices.Equal(songs, want) {
		t.Errorf("the songs of an album are in the order %q, want %q", songs, want)
	}
	for sort, want := range map[string]string{
		"artist": "Blue Hits", "name": "Blue Hits", "-created": "Hits Blue", "artist&q=o": "Blue Hits", "name&q=o": "Blue Hits",
		"-created&q=o": "Hits Blue",
	} {
		first := apitest.Read[api.AlbumList](get("/albums?limit=1&sort=" + sort))
		second := apitest.Read[api.AlbumList](get("/albums?limit=1&sort=" + sort + "&cursor=" + first.Next))
		if got := first.Albums[0].Title + " " + second.Albums[0].Title; got != want ||
			second.Next != "" && len(apitest.Read[api.AlbumList](get("/albums?limit=1&sort="+sort+"&cursor="+second.Next)).Albums) > 0 {
			t.Errorf("by %s: %s", sort, got)
		}
	}
	first := apitest.Read[api.MediaList](get("/media?limit=2&album=" + albums[0].ID))
	if rest := apitest.Read[api.MediaList](get("/media?limit=2&album=" + albums[0].ID + "&cursor=" +
		first.Next)); !slices.Equal(names(rest), []string{"a.flac"}) || rest.Next != "" || first.Total != 3 {
		t.Errorf("the rest of an album of %d is %q", first.Total, names(rest))
	}
	if found := apitest.Read[api.AlbumList](get("/albums?q=guest")).Albums; len(found) != 1 || found[0].Title != "Blue" || found[0].Count != 3 {
		t.Errorf("albums with a guest: %+v, want length 1 and found[0].Title \"Blue\" and found[0].Count 3", found)
	}
	artists := apitest.Read[api.ArtistList](get("/artists")).Artists
	if len(artists) != 3 || artists[0].Name != "Müller" || artists[0].Albums != 1 ||
		artists[2].Name != "Zoe" || artists[2].Albums != 0 || artists[2].Songs != 1 {
		t.Errorf("artists: %+v", artists)
	}
	if by := apitest.Read[api.AlbumList](get("/albums?artist=" + artists[1].ID)).Albums; len(by) != 1 || by[0].Title != "Hits" {
		t.Errorf("albums of an artist: %+v, want length 1 and by[0].Title \"Hits\"", by)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media?album=nonsense", As: "ana"}).Refused(400, "album")
}

// TestPartsOfAListAreTheList: however it is sorted and cut, all comes once, in order.
func TestPartsOfAListAreTheList(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	dice := rand.New(rand.NewPCG(1, 2))
	for i := range 60 {
		content := r.Disk.Content(t, fmt.Sprint("sound ", i))
		content.Duration, content.Blob.Size = float64(dice.IntN(5)), int64(dice.IntN(9))
		content.Tags = state.TagsOf(map[string]string{
			"title": fmt.Sprint("Title ", dice.IntN(9)), "artist": fmt.Sprint("Artist ", dice.IntN(4)),
			"album": fmt.Sprint("Album ", dice.IntN(3)),
		})
		as := []string{"ana", "bob"}[i%2]
		r.Token(as)
		r.Log.Must(t, state.AddMedia{
			ID: state.MediaID(fmt.Sprint("id", i)), Owner: r.User(as).ID, Name: fmt.Sprintf("song %02d.mp3", i/2),
			Content: content, At: r.Clock.Now().Add(time.Duration(dice.IntN(20)) * time.Minute),
		})
	}
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "bob", Body: api.Opening{User: "ana"}}).Want(200)
	keys := map[string]func(a, b api.Media) int{
		"name":    func(a, b api.Media) int { return strings.Compare(a.Name, b.Name) },
		"created": func(a, b api.Media) int { return a.CreatedAt.Compare(b.CreatedAt) },
		"size":    func(a, b api.Media) int { return int(a.Size - b.Size) }, "duration": func(a, b api.Media) int { return int(a.Duration - b.Duration) },
		"title":  func(a, b api.Media) int { return strings.Compare(a.Title, b.Title) },
		"artist": func(a, b api.Media) int { return strings.Compare(a.Artist+a.Album, b.Artist+b.Album) },
	}
	for whose, total := range map[string]int{"mine": 30, "shared": 30, "all": 60} {
		for sort, compare := range keys {
			for _, way := range []string{"", "-"} {
				q := url.Values{"whose": {whose}, "sort": {way + sort}, "limit": {"7"}}
				var all []api.Media
				for first := true; first || q.Get("cursor") != ""; first = false {
					list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?" + q.Encode(), As: "ana"}).Want(200))
					if first && list.Total != total {
						t.Errorf("%v: %d in all", q, list.Total)
					}
					all = append(all, list.Items...)
					q.Set("cursor", list.Next)
				}
				seen := map[string]bool{}
				for i, m := range all {
					if seen[m.ID] = true; i > 0 && (compare(all[i-1], m) > 0) != (way == "-") && compare(all[i-1], m) != 0 {
						t.Errorf("%s of %s%s: %s after %s", whose, way, sort, m.Name, all[i-1].Name)
					}
				}
				if len(all) != total || len(seen) != total {
					t.Errorf("%s by %s%s: %d items, %d of them different, want length %v and length %v", whose, way, sort, len(all), len(seen), total, total)
				}
				from := dice.IntN(total + 5)
				q.Set("offset", fmt.Sprint(from))
				jumped := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?" + q.Encode(), As: "ana"}).Want(200))
				want := all[min(from, total):min(from+7, total)]
				if len(jumped.Items) < len(want) || !slices.EqualFunc(want, jumped.Items[:len(want)], func(a, b api.Media) bool { return a.ID == b.ID }) ||
					jumped.Total != total {
					t.Errorf("%s by %s%s from %d on: %d items of %d, not those of the list", whose, way, sort, from, len(jumped.Items), jumped.Total)
				}
			}
		}
	}
}

// TestListEndsAfterItsLastPage, however far somebody jumps.
func TestListEndsAfterItsLastPage(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.AddSong("ana", "song.mp3", nil)
	for _, query := range []string{"", "&q=song", "&sort=size", "&kind=audio"} {
		list := apitest.Read[api.MediaList](r.Do(apitest.Request{
			Method: "GET", Path: "/media?limit=7&offset=9223372036854775807" + query, As: "ana",
		}).Want(200))
		if len(list.Items) > 0 || list.Total != 1 {
			t.Errorf("%s: %d items of %d, want no Items and list.Total 1", query, len(list.Items), list.Total)
		}
	}
}

// A rival deletes c.mp3 as soon as somebody edits it.
type rival struct{ *apitest.Log }

func (l rival) Propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	if edit, ok := cmd.(state.EditMedia); ok && edit.ID == "ana-c.mp3" {
		l.Log.Propose(ctx, state.RemoveMedia{ID: edit.ID, Owner: edit.Owner})
	}
	return l.Log.Propose(ctx, cmd)
}

func TestTidyingUp(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Proposer = rival{c.Proposer.(*apitest.Log)} })
	r.Upgrade()
	a, b := r.AddSong("ana", "a.mp3", map[string]string{"TITLE": "Wrong", "comment": "x"}), r.AddSong("ana", "b.mp3", nil)
	edit := func(ref string, body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/media/" + ref, As: "ana", Body: body})
	}
	item := apitest.Read[api.Media](edit(a, map[string]any{"name": "one.mp3", "tags": map[string]any{"Title": "Right", "Comment": ""}}).Want(200))
	if item.Name != "one.mp3" || item.Title != "Right" || len(item.Tags) != 1 {
		t.Errorf("edited: %+v, want Name \"one.mp3\" and Title \"Right\" and 1 Tags", item)
	}
	if item = apitest.Read[api.Media](edit(a, map[string]any{"tags": map[string]any{"title": nil}}).Want(200)); item.Title != "Wrong" {
		t.Errorf("given back: %+v, want Title \"Wrong\"", item)
	}
	edit(b, map[string]any{"name": "one.mp3"}).Want(409)
	edit(b, map[string]any{"name": "a/b"}).Refused(400, "name")
	edit(b, map[string]any{"tags": map[string]any{"ti\x00tle": "x"}}).Refused(400, "tags")
	edit(b, map[string]any{"tags": map[string]any{"year": "1997", "date": "1998"}}).Refused(400, "tags")
	edit(b, map[string]any{}).Refused(400, "name")
	list := apitest.Read[api.MediaList](r.Do(apitest.Request{
		Method: "PATCH", Path: "/media", As: "ana",
		Body: map[string]any{"media": []string{a, b}, "tags": map[string]any{"album": "Both"}},
	}).Want(200))
	if len(list.Items) != 2 || list.Items[0].AlbumID != list.Items[1].AlbumID {
		t.Errorf("%+v", list.Items)
	}
	r.Do(apitest.Request{
		Method: "PATCH", Path: "/media", As: "ana",
		Body: map[string]any{"media": []string{"none"}, "tags": map[string]any{"album": "Both"}},
	}).Want(404)
	r.AddSong("ana", "c.mp3", nil)
	list = apitest.Read[api.MediaList](r.Do(apitest.Request{
		Method: "PATCH", Path: "/media", As: "ana",
		Body: map[string]any{"media": []string{"none", a, "c.mp3", b}, "tags": map[string]any{"album": "Both"}},
	}).Want(200))
	if want := []string{"one.mp3", "b.mp3"}; !slices.Equal(names(list), want) {
		t.Errorf("of two that are there, one that is being deleted and one that is not there, %q were changed, want %q", names(list), want)
	}
	if found := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?q=both", As: "ana"})); len(found.Items) != 2 {
		t.Errorf("a search for what was typed finds %q: got length %d, want 2", found.Objects, len(found.Items))
	}
}

func TestPlaylists(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	a, b := r.AddSong("ana", "a.mp3", nil), r.AddSong("ana", "b.mp3", nil)
	p := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: " Mix ", Media: []string{a, b, a}},
	}).Want(200))
	order := func(p api.Playlist) (ids string) {
		for _, e := range p.Entries {
			ids += e.ID + e.Item.Name[:1] + " "
		}
		return ids
	}
	if p.Name != "Mix" || order(p) != "1a 2b 3a " || p.Duration != 9 {
		t.Fatalf("made: %+v", p)
	}
	change := func(body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/playlists/" + p.ID, As: "ana", Body: body})
	}
	for _, step := range []struct {
		body map[string]any
		want string
	}{
		{map[string]any{"move": []string{"3"}, "after": "first"}, "3a 1a 2b "},
		{map[string]any{"add": []string{"b.mp3"}, "after": "3"}, "3a 4b 1a 2b "},
		{map[string]any{"remove": []string{"1", "99"}}, "3a 4b 2b "},
		{map[string]any{"move": []string{"4", "3"}, "after": "4"}, "4b 3a 2b "}, // behind itself
		{map[string]any{"media": []string{a}, "name": "Other"}, "5a "},
	} {
		if got := order(apitest.Read[api.Playlist](change(step.body).Want(200))); got != step.want {
			t.Errorf("%v: %s, want %s", step.body, got, step.want)
		}
	}
	change(map[string]any{"move": []string{"x"}}).Refused(400, "move")
	change(map[string]any{"add": []string{"none.mp3"}}).Refused(400, "add")
	change(map[string]any{"name": " "}).Refused(400, "name")
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + a, As: "ana"}).Want(200)
	if got := apitest.Read[api.Playlist](r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + p.ID, As: "ana"}).Want(200)); got.Count != 0 {
		t.Errorf("what is in the trash is in the list: %+v, want Count 0", got)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/playlists/" + p.ID, As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/playlists/" + p.ID, As: "ana"}).Want(404)
}

// The log takes entries of a bounded size.
func TestPlaylistThatExceedsOneLogEntry(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t)
	r.Upgrade()
	first, last, long := r.AddSong("ana", "first.mp3", nil), r.AddSong("ana", "last.mp3", nil), state.MediaID(strings.Repeat("x", 26))
	r.Log.Must(t, state.AddMedia{ID: long, Owner: r.User("ana").ID, Name: "x.mp3", Content: r.Disk.Content(t, "x"), At: r.Clock.Now()})
	many := slices.Repeat([]string{string(long)}, state.MaxPlaylist)
	many[0], many[len(many)-1] = first, last
	ends := func(p api.Playlist, want int) {
		t.Helper()
		if len(p.Entries) != want || p.Entries[0].Item.ID != first || p.Entries[want-1].Item.ID != last {
			t.Errorf("the playlist has %d entries", len(p.Entries))
		}
	}
	p := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "all", Media: many},
	}).Want(200))
	ends(p, len(many))
	change := func(body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/playlists/" + p.ID, As: "ana", Body: body})
	}
	change(map[string]any{"add": many[1:]}).Refused(400, "add")
	ends(apitest.Read[api.Playlist](change(map[string]any{"media": []string{first, last}}).Want(200)), 2)
	const portion = 5_000 // that one entry of the log adds
	ends(apitest.Read[api.Playlist](change(map[string]any{"add": many[1 : portion+2], "after": "10001"}).Want(200)), portion+3)

	for i := range 2_000 {
		r.Notes.SetPosition(state.Position{
			User: state.UserID(long), Media: state.MediaID(fmt.Sprintf("%026d", i)), Seconds: 1234.5, Seen: true,
			At: r.Clock.Now().Add(time.Nanosecond),
		})
	}
	r.Notes.Flush(t.Context())
	if stuck := r.Notes.Positions(state.UserID(long)); len(stuck) > 0 {
		t.Errorf("%d positions are stuck, want 0", len(stuck))
	}
}

func TestGoingOnWhereOneStopped(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	a, b := r.AddSong("ana", "a.mp3", nil), r.AddSong("ana", "b.mp3", nil)
	set := func(id string, body any) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PUT", Path: "/media/" + id + "/position", As: "ana", Body: body})
	}
	begun := func() []api.Media {
		return apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?continue=true", As: "ana"}).Want(200)).Items
	}
	begun()
	r.Notes.Flush(t.Context()) // that ana was here
	before := r.Log.View().Index()
	set(a, map[string]any{"seconds": 1.25}).Want(200)
	r.Clock.Advance(time.Second)
	set(b, map[string]any{"seconds": 2}).Want(200)
	if r.Log.View().Index() != before {
		t.Error("each position is an entry of the log")
	}
	for range 2 { // as this node heard it, then as the mesh knows it
		if items := begun(); len(items) != 2 || items[0].ID != b || items[1].Position != 1.3 {
			t.Errorf("begun: %+v, want length 2 and items[0].ID %q and items[1].Position 1.3", items, b)
		}
		r.Notes.Flush(t.Context())
	}
	if left := r.Notes.Positions(r.User("ana").ID); r.Log.View().Index() != before+1 || len(left) != 0 {
		t.Errorf("%d entries, %d left", r.Log.View().Index()-before, len(left))
	}
	set(b, map[string]any{"seen": true}).Want(200)
	if items := begun(); len(items) != 1 || items[0].ID != a {
		t.Errorf("after one was seen: %+v, want length 1 and items[0].ID %q", items, a)
	}
	if m := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + b + "/info", As: "ana"})); !m.Seen || m.Position != 0 {
		t.Errorf("%+v", m.Personal)
	}
	set(a, map[string]any{"seconds": 99}).Refused(400, "seconds")
	set(a, map[string]any{"seconds": -1}).Refused(400, "seconds")
	set(a, map[string]any{}).Refused(400, "seconds")
}
