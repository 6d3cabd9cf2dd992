package httpapi

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// upgraded has the mesh agree on all that this version knows.
func (r *rig) upgraded() {
	r.t.Helper()
	for _, n := range []string{"n1", "n2"} {
		r.log.must(r.t, state.RegisterNode{ID: state.NodeID(n), Name: n, Level: state.Level, At: r.clock.Now()})
	}
	r.log.must(r.t, state.RaiseLevel{To: state.Level})
}

// song puts a song with those tags into the user's library.
func (r *rig) song(as, name string, tags map[string]string) string {
	r.t.Helper()
	r.token(as)
	content := r.disk.content(r.t, "sound of "+name)
	content.Tags = state.TagsOf(tags)
	if strings.HasSuffix(name, ".flac") {
		content.Type = "audio/flac"
	}
	id := fmt.Sprintf("%s-%s", as, name)
	r.log.must(r.t, state.AddMedia{ID: state.MediaID(id), Owner: r.user(as).ID, Name: name, Content: content, At: r.clock.Now()})
	r.clock.pass(time.Second)
	return id
}

// look gives an item a picture of every kind, and a waveform.
func (r *rig) look(id string) {
	r.t.Helper()
	texts := map[string]string{waveformPart: `{"version":1,"peaks":[0,255]}`}
	for _, part := range []string{state.Poster, fmt.Sprintf(posterPart, "640"), thumbsPart, fmt.Sprintf(thumbPart, "0")} {
		texts[part] = "thumbs-0.jpg"
	}
	r.pack(id, texts)
}

// pack gives an item looks with those parts.
func (r *rig) pack(id string, texts map[string]string) {
	r.t.Helper()
	var pack bytes.Buffer
	z := zip.NewWriter(&pack)
	parts := slices.Sorted(maps.Keys(texts))
	for _, part := range parts {
		w, err := z.Create(part)
		if err != nil {
			r.t.Fatal(err)
		}
		io.WriteString(w, texts[part])
	}
	z.Close()
	m, _ := r.log.View().File(state.MediaID(id))
	looks := state.Previews{Pack: r.disk.content(r.t, pack.String()).Blob, Parts: parts}
	r.log.must(r.t, state.SetLooks{ID: m.ID, Blob: m.Content.Blob.Ref, Looks: looks})
}

// A child sees the pictures of the albums and series that are open to it, also where they are files beside them, and the
// artists of those albums in music apps. Nothing tells of what else the artist made.
func TestWhatAChildSeesOfAnAlbum(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.token("leo")
	r.do(req{method: "PATCH", path: "/users/leo", as: "root", body: map[string]any{"role": "child"}}).want(200)
	r.again("leo")
	for path, tags := range map[string]map[string]any{
		"Sea/Waves/1.mp3": {"title": "Tide", "album_artist": "Sea; Wind", "album": "Waves"}, "Sea/Secret/2.mp3": {"title": "Secret", "artist": "Sea", "album": "Secret"},
	} {
		song := r.putAt("ana", path, path)
		r.do(req{method: "PATCH", path: "/media/" + song.ID, as: "ana", body: map[string]any{"tags": tags}}).want(200)
	}
	r.look(r.putAt("ana", "Sea/Waves/cover.jpg", "picture", "beside", "true").ID)
	episode := r.putAt("ana", "Dark/Season 1/Dark S01E01.mp4", "film")
	r.look(episode.ID)
	r.look(r.putAt("ana", "Dark/poster.jpg", "poster", "beside", "true").ID)
	albums := func(as string) []api.Album {
		return read[api.AlbumList](r.do(req{method: "GET", path: "/albums?whose=all", as: as}).want(200)).Albums
	}
	waves := albums("ana")[slices.IndexFunc(albums("ana"), func(a api.Album) bool { return a.Title == "Waves" })]
	r.do(req{method: "POST", path: "/albums/" + waves.ID + "/grants", as: "ana", body: api.Opening{User: "leo"}}).want(200)
	r.do(req{method: "POST", path: "/media/" + episode.ID + "/grants", as: "ana", body: api.Opening{User: "leo"}}).want(200)

	seen, series := albums("leo"), read[api.SeriesList](r.do(req{method: "GET", path: "/series?whose=all", as: "leo"}).want(200)).Series
	if len(seen) != 1 || len(series) != 1 || seen[0].Poster == "" || seen[0].Poster != waves.Poster || series[0].Poster != r.series()[0].Poster {
		t.Fatalf("leo sees %+v and %+v", seen, series)
	}
	for _, poster := range []string{seen[0].Poster, series[0].Poster} {
		want := r.do(req{method: "GET", path: poster, as: "ana"}).want(200).header.Get("ETag")
		if got := r.do(req{method: "GET", path: poster, as: "leo"}).want(200); got.header.Get("ETag") != want || !strings.Contains(got.header.Get("Cache-Control"), "immutable") {
			t.Errorf("%s is another picture: %v", poster, got.header)
		}
	}
	_, link := r.made("ana", api.NewShare{Album: waves.ID})
	if items := openingIn(t, r.do(req{method: "GET", path: endpoint.LinkPath + link}).want(200)).Items; len(items) != 1 || items[0].Poster == "" {
		t.Errorf("a link opens %+v", items)
	} else {
		r.do(req{method: "GET", path: items[0].Poster}).want(200)
	}

	artists := read[api.ArtistList](r.do(req{method: "GET", path: "/artists?whose=all", as: "leo"}).want(200)).Artists
	if len(artists) != 2 || artists[0].Name != "Sea" || artists[0].Albums != 1 || artists[0].Songs != 1 || artists[1].Name != "Wind" {
		t.Fatalf("leo sees %+v", artists)
	}
	app := r.appPassword("leo")
	if text := string(r.asApp(app, "getArtists", "json", nil)); strings.Count(text, `"albumCount":1`) != 2 {
		t.Errorf("in an app leo sees %s", text)
	}
	for _, artist := range artists {
		if text := string(r.asApp(app, "getArtist", "json", url.Values{"id": {artist.ID}})); !strings.Contains(text, "Waves") || strings.Contains(text, "Secret") {
			t.Errorf("an app shows leo %s", text)
		}
		if text := string(r.do(req{method: "GET", path: "/media?whose=all&artist=" + artist.ID, as: "leo"}).want(200).body); !strings.Contains(text, "Tide") || strings.Contains(text, "Secret") {
			t.Errorf("songs of %s: %s", artist.Name, text)
		}
	}
}

// aMusicRequest fills in a request to a route of this file's about something of
// ana's, if it is one.
func (r *rig) aMusicRequest(rt route, q *req) bool {
	item := func() string {
		r.upgraded()
		return r.song("ana", "song.mp3", map[string]string{"album": "One", "artist": "Ana"})
	}
	album := func() string {
		return read[api.Media](r.do(req{method: "GET", path: "/media/" + item() + "/info", as: "ana"})).AlbumID
	}
	list := func() string {
		return read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "mix", Media: []string{item()}}}).want(200)).ID
	}
	switch rt.path {
	case "/media/:ref/poster", "/media/:ref/thumbs.vtt", "/media/:ref/thumbs/:n", "/media/:ref/waveform.json":
		id := item()
		r.look(id)
		q.path = strings.NewReplacer(":ref", id, ":n", "0").Replace(rt.path)
	case "/media":
		q.body = map[string]any{"media": []string{item()}, "tags": map[string]string{"title": "T"}}
		return rt.method == "PATCH"
	case "/media/:ref/position":
		q.path, q.body = "/media/"+item()+"/position", map[string]any{"seconds": 1}
	case "/media/:ref/taste":
		q.path, q.body = "/media/"+item()+"/taste", api.TasteChange{Rating: new(80)}
	case "/media/:ref/plays":
		q.path, q.body = "/media/"+item()+"/plays", api.NewPlay{}
	case "/preferences":
		if rt.method == "PATCH" {
			q.body = map[string]string{"audio_language": "es"}
		}
	case "/albums/:id/taste":
		q.path, q.body = "/albums/"+album()+"/taste", api.TasteChange{Favourite: new(true)}
	case "/artists/:id/taste":
		k, _ := state.ParseAlbumKey(album())
		q.path, q.body = "/artists/"+k.ArtistKey().String()+"/taste", api.TasteChange{Favourite: new(true)}
	case "/media/:ref/grants":
		r.token("eve")
		q.path, q.body = "/media/"+item()+"/grants", api.Opening{User: "eve"}
	case "/media/:ref":
		q.path, q.body = "/media/"+item(), api.MediaChange{Name: "other.mp3"}
		return rt.method == "PATCH"
	case "/albums/:id/grants":
		q.path, q.body = "/albums/"+album()+"/grants", api.Opening{User: library.Everyone}
	case "/playlists":
		q.body = api.NewPlaylist{Name: "mix", Media: []string{item()}}
		return rt.method == "POST"
	case "/playlists/:id":
		if q.path = "/playlists/" + list(); rt.method == "PATCH" {
			q.body = map[string]any{"name": "other"}
		}
	case "/playlists/:id/m3u":
		q.path = "/playlists/" + list() + "/m3u"
	case "/playlists/:id/grants":
		q.path, q.body = "/playlists/"+list()+"/grants", api.Opening{User: library.Everyone}
	case "/archive":
		if q.path = "/archive?media=" + item(); rt.method == "POST" {
			q.header = []string{"Content-Type", "application/x-www-form-urlencoded"}
			q.path, q.body, _ = strings.Cut(q.path, "?")
		}
	case "/grants":
		r.upgraded()
		q.body = api.Opening{User: library.Everyone}
	case "/grants/:id":
		r.upgraded()
		r.token("ana")
		q.path = "/grants/" + read[api.Grant](r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: library.Everyone}}).want(200)).ID
	default:
		return false
	}
	return true
}

func names(list api.MediaList) []string { return list.Objects }

func TestMusicIsAlbums(t *testing.T) {
	r := newRig(t)
	r.song("ana", "b.mp3", map[string]string{"ALBUM": "Blue", "TRACKNUMBER": "2/9", "DISCNUMBER": "1", "album artist": "Müller", "TITLE": "Second"})
	r.song("ana", "a.flac", map[string]string{"album": "blue", "track": "1", "disc": "2", "album_artist": "MULLER", "date": "21.5.1997"})
	r.song("ana", "c.mp3", map[string]string{"album": "Blue", "track": "01", "disc": "1", "album_artist": "Müller", "artist": "A guest", "title": "First"})
	r.song("ana", "d.ogg", map[string]string{"album": "Hits", "artist": "One", "compilation": "1"})
	r.song("ana", "e.ogg", map[string]string{"album": "Hits", "artist": "Another", "compilation": "1"})
	r.song("ana", "f.ogg", map[string]string{"artist": "Zoe"})
	r.song("ana", "plain.mp3", nil)
	get := func(path string) *reply { return r.do(req{method: "GET", path: path, as: "ana"}).want(200) }
	if all := names(read[api.MediaList](get("/media?sort=artist"))); len(all) != 7 || all[0] != "plain.mp3" {
		t.Errorf("by artist there are %q", all)
	}
	albums := read[api.AlbumList](get("/albums")).Albums
	if len(albums) != 2 || albums[0].Title != "Blue" || albums[0].Count != 3 || albums[0].Artist != "Müller" || albums[1].Artist != "Various Artists" || albums[1].Count != 2 {
		t.Fatalf("albums: %+v", albums)
	}
	if songs := names(read[api.MediaList](get("/media?album=" + albums[0].ID))); !slices.Equal(songs, []string{"c.mp3", "b.mp3", "a.flac"}) {
		t.Errorf("the songs of an album are in the order %q", songs)
	}
	for sort, want := range map[string]string{"artist": "Blue Hits", "name": "Blue Hits", "-created": "Hits Blue", "artist&q=o": "Blue Hits", "name&q=o": "Blue Hits", "-created&q=o": "Hits Blue"} {
		first := read[api.AlbumList](get("/albums?limit=1&sort=" + sort))
		second := read[api.AlbumList](get("/albums?limit=1&sort=" + sort + "&cursor=" + first.Next))
		if got := first.Albums[0].Title + " " + second.Albums[0].Title; got != want || second.Next != "" && len(read[api.AlbumList](get("/albums?limit=1&sort="+sort+"&cursor="+second.Next)).Albums) > 0 {
			t.Errorf("by %s: %s", sort, got)
		}
	}
	first := read[api.MediaList](get("/media?limit=2&album=" + albums[0].ID))
	if rest := read[api.MediaList](get("/media?limit=2&album=" + albums[0].ID + "&cursor=" + first.Next)); !slices.Equal(names(rest), []string{"a.flac"}) || rest.Next != "" || first.Total != 3 {
		t.Errorf("the rest of an album of %d is %q", first.Total, names(rest))
	}
	if found := read[api.AlbumList](get("/albums?q=guest")).Albums; len(found) != 1 || found[0].Title != "Blue" || found[0].Count != 3 {
		t.Errorf("albums with a guest: %+v", found)
	}
	artists := read[api.ArtistList](get("/artists")).Artists
	if len(artists) != 3 || artists[0].Name != "Müller" || artists[0].Albums != 1 || artists[2].Name != "Zoe" || artists[2].Albums != 0 || artists[2].Songs != 1 {
		t.Errorf("artists: %+v", artists)
	}
	if by := read[api.AlbumList](get("/albums?artist=" + artists[1].ID)).Albums; len(by) != 1 || by[0].Title != "Hits" {
		t.Errorf("albums of an artist: %+v", by)
	}
	r.do(req{method: "GET", path: "/media?album=nonsense", as: "ana"}).refused(400, "album")
}

// TestPartsOfAListAreTheList: however it is sorted and cut, all comes once, in order.
func TestPartsOfAListAreTheList(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	dice := rand.New(rand.NewPCG(1, 2))
	for i := range 60 {
		content := r.disk.content(t, fmt.Sprint("sound ", i))
		content.Duration, content.Blob.Size = float64(dice.IntN(5)), int64(dice.IntN(9))
		content.Tags = state.TagsOf(map[string]string{"title": fmt.Sprint("Title ", dice.IntN(9)), "artist": fmt.Sprint("Artist ", dice.IntN(4)), "album": fmt.Sprint("Album ", dice.IntN(3))})
		as := []string{"ana", "bob"}[i%2]
		r.token(as)
		r.log.must(t, state.AddMedia{ID: state.MediaID(fmt.Sprint("id", i)), Owner: r.user(as).ID, Name: fmt.Sprintf("song %02d.mp3", i/2), Content: content, At: r.clock.Now().Add(time.Duration(dice.IntN(20)) * time.Minute)})
	}
	r.do(req{method: "POST", path: "/grants", as: "bob", body: api.Opening{User: "ana"}}).want(200)
	keys := map[string]func(a, b api.Media) int{
		"name": func(a, b api.Media) int { return strings.Compare(a.Name, b.Name) }, "created": func(a, b api.Media) int { return a.CreatedAt.Compare(b.CreatedAt) },
		"size": func(a, b api.Media) int { return int(a.Size - b.Size) }, "duration": func(a, b api.Media) int { return int(a.Duration - b.Duration) },
		"title": func(a, b api.Media) int { return strings.Compare(a.Title, b.Title) }, "artist": func(a, b api.Media) int { return strings.Compare(a.Artist+a.Album, b.Artist+b.Album) },
	}
	for whose, total := range map[string]int{"mine": 30, "shared": 30, "all": 60} {
		for sort, compare := range keys {
			for _, way := range []string{"", "-"} {
				q := url.Values{"whose": {whose}, "sort": {way + sort}, "limit": {"7"}}
				var all []api.Media
				for first := true; first || q.Get("cursor") != ""; first = false {
					list := read[api.MediaList](r.do(req{method: "GET", path: "/media?" + q.Encode(), as: "ana"}).want(200))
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
					t.Errorf("%s by %s%s: %d items, %d of them different", whose, way, sort, len(all), len(seen))
				}
				from := dice.IntN(total + 5)
				q.Set("offset", fmt.Sprint(from))
				jumped := read[api.MediaList](r.do(req{method: "GET", path: "/media?" + q.Encode(), as: "ana"}).want(200))
				want := all[min(from, total):min(from+7, total)]
				if len(jumped.Items) < len(want) || !slices.EqualFunc(want, jumped.Items[:len(want)], func(a, b api.Media) bool { return a.ID == b.ID }) || jumped.Total != total {
					t.Errorf("%s by %s%s from %d on: %d items of %d, not those of the list", whose, way, sort, from, len(jumped.Items), jumped.Total)
				}
			}
		}
	}
}

// TestListEndsAfterItsLastPage, however far somebody jumps.
func TestListEndsAfterItsLastPage(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	r.song("ana", "song.mp3", nil)
	for _, query := range []string{"", "&q=song", "&sort=size", "&kind=audio"} {
		list := read[api.MediaList](r.do(req{method: "GET", path: "/media?limit=7&offset=9223372036854775807" + query, as: "ana"}).want(200))
		if len(list.Items) > 0 || list.Total != 1 {
			t.Errorf("%s: %d items of %d", query, len(list.Items), list.Total)
		}
	}
}

// A rival deletes c.mp3 as soon as somebody edits it.
type rival struct{ *oneNode }

func (l rival) Propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	if edit, ok := cmd.(state.EditMedia); ok && edit.ID == "ana-c.mp3" {
		l.oneNode.Propose(ctx, state.RemoveMedia{ID: edit.ID, Owner: edit.Owner})
	}
	return l.oneNode.Propose(ctx, cmd)
}

func TestTidyingUp(t *testing.T) {
	r := newRig(t, func(c *Config) { c.Proposer = rival{c.Proposer.(*oneNode)} })
	r.upgraded()
	a, b := r.song("ana", "a.mp3", map[string]string{"TITLE": "Wrong", "comment": "x"}), r.song("ana", "b.mp3", nil)
	edit := func(ref string, body any) *reply {
		return r.do(req{method: "PATCH", path: "/media/" + ref, as: "ana", body: body})
	}
	item := read[api.Media](edit(a, map[string]any{"name": "one.mp3", "tags": map[string]any{"Title": "Right", "Comment": ""}}).want(200))
	if item.Name != "one.mp3" || item.Title != "Right" || len(item.Tags) != 1 {
		t.Errorf("edited: %+v", item)
	}
	if item = read[api.Media](edit(a, map[string]any{"tags": map[string]any{"title": nil}}).want(200)); item.Title != "Wrong" {
		t.Errorf("given back: %+v", item)
	}
	edit(b, map[string]any{"name": "one.mp3"}).want(409)
	edit(b, map[string]any{"name": "a/b"}).refused(400, "name")
	edit(b, map[string]any{"tags": map[string]any{"ti\x00tle": "x"}}).refused(400, "tags")
	edit(b, map[string]any{"tags": map[string]any{"year": "1997", "date": "1998"}}).refused(400, "tags")
	edit(b, map[string]any{}).refused(400, "name")
	list := read[api.MediaList](r.do(req{method: "PATCH", path: "/media", as: "ana", body: map[string]any{"media": []string{a, b}, "tags": map[string]any{"album": "Both"}}}).want(200))
	if len(list.Items) != 2 || list.Items[0].AlbumID != list.Items[1].AlbumID {
		t.Errorf("%+v", list.Items)
	}
	r.do(req{method: "PATCH", path: "/media", as: "ana", body: map[string]any{"media": []string{"none"}, "tags": map[string]any{"album": "Both"}}}).want(404)
	r.song("ana", "c.mp3", nil)
	list = read[api.MediaList](r.do(req{method: "PATCH", path: "/media", as: "ana", body: map[string]any{"media": []string{"none", a, "c.mp3", b}, "tags": map[string]any{"album": "Both"}}}).want(200))
	if !slices.Equal(names(list), []string{"one.mp3", "b.mp3"}) {
		t.Errorf("of two that are there, one that is being deleted and one that is not there, %q were changed", names(list))
	}
	if found := read[api.MediaList](r.do(req{method: "GET", path: "/media?q=both", as: "ana"})); len(found.Items) != 2 {
		t.Errorf("a search for what was typed finds %q", found.Objects)
	}
}

func TestPlaylists(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	a, b := r.song("ana", "a.mp3", nil), r.song("ana", "b.mp3", nil)
	p := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: " Mix ", Media: []string{a, b, a}}}).want(200))
	order := func(p api.Playlist) (ids string) {
		for _, e := range p.Entries {
			ids += e.ID + e.Item.Name[:1] + " "
		}
		return ids
	}
	if p.Name != "Mix" || order(p) != "1a 2b 3a " || p.Duration != 9 {
		t.Fatalf("made: %+v", p)
	}
	change := func(body any) *reply {
		return r.do(req{method: "PATCH", path: "/playlists/" + p.ID, as: "ana", body: body})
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
		if got := order(read[api.Playlist](change(step.body).want(200))); got != step.want {
			t.Errorf("%v: %s, want %s", step.body, got, step.want)
		}
	}
	change(map[string]any{"move": []string{"x"}}).refused(400, "move")
	change(map[string]any{"add": []string{"none.mp3"}}).refused(400, "add")
	change(map[string]any{"name": " "}).refused(400, "name")
	r.do(req{method: "DELETE", path: "/media/" + a, as: "ana"}).want(200)
	if got := read[api.Playlist](r.do(req{method: "GET", path: "/playlists/" + p.ID, as: "ana"}).want(200)); got.Count != 0 {
		t.Errorf("what is in the trash is in the list: %+v", got)
	}
	r.do(req{method: "DELETE", path: "/playlists/" + p.ID, as: "ana"}).want(200)
	r.do(req{method: "GET", path: "/playlists/" + p.ID, as: "ana"}).want(404)
}

// The log takes entries of a bounded size.
func TestPlaylistThatExceedsOneLogEntry(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	first, last, long := r.song("ana", "first.mp3", nil), r.song("ana", "last.mp3", nil), state.MediaID(strings.Repeat("x", 26))
	r.log.must(t, state.AddMedia{ID: long, Owner: r.user("ana").ID, Name: "x.mp3", Content: r.disk.content(t, "x"), At: r.clock.Now()})
	many := slices.Repeat([]string{string(long)}, state.MaxPlaylist)
	many[0], many[len(many)-1] = first, last
	ends := func(p api.Playlist, want int) {
		t.Helper()
		if len(p.Entries) != want || p.Entries[0].Item.ID != first || p.Entries[want-1].Item.ID != last {
			t.Errorf("the playlist has %d entries", len(p.Entries))
		}
	}
	p := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "all", Media: many}}).want(200))
	ends(p, len(many))
	change := func(body any) *reply {
		return r.do(req{method: "PATCH", path: "/playlists/" + p.ID, as: "ana", body: body})
	}
	change(map[string]any{"add": many[1:]}).refused(400, "add")
	ends(read[api.Playlist](change(map[string]any{"media": []string{first, last}}).want(200)), 2)
	const portion = 5_000 // that one entry of the log adds
	ends(read[api.Playlist](change(map[string]any{"add": many[1 : portion+2], "after": "10001"}).want(200)), portion+3)

	for i := range 2_000 {
		r.notes.SetPosition(state.Position{User: state.UserID(long), Media: state.MediaID(fmt.Sprintf("%026d", i)), Seconds: 1234.5, Seen: true, At: r.clock.Now().Add(time.Nanosecond)})
	}
	r.notes.Flush(t.Context())
	if stuck := r.notes.Positions(state.UserID(long)); len(stuck) > 0 {
		t.Errorf("%d positions are stuck", len(stuck))
	}
}

func TestGoingOnWhereOneStopped(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	a, b := r.song("ana", "a.mp3", nil), r.song("ana", "b.mp3", nil)
	set := func(id string, body any) *reply {
		return r.do(req{method: "PUT", path: "/media/" + id + "/position", as: "ana", body: body})
	}
	begun := func() []api.Media {
		return read[api.MediaList](r.do(req{method: "GET", path: "/media?continue=true", as: "ana"}).want(200)).Items
	}
	begun()
	r.notes.Flush(t.Context()) // that ana was here
	before := r.log.View().Index()
	set(a, map[string]any{"seconds": 1.25}).want(200)
	r.clock.pass(time.Second)
	set(b, map[string]any{"seconds": 2}).want(200)
	if r.log.View().Index() != before {
		t.Error("each position is an entry of the log")
	}
	for range 2 { // as this node heard it, then as the mesh knows it
		if items := begun(); len(items) != 2 || items[0].ID != b || items[1].Position != 1.3 {
			t.Errorf("begun: %+v", items)
		}
		r.notes.Flush(t.Context())
	}
	if left := r.notes.Positions(r.user("ana").ID); r.log.View().Index() != before+1 || len(left) != 0 {
		t.Errorf("%d entries, %d left", r.log.View().Index()-before, len(left))
	}
	set(b, map[string]any{"seen": true}).want(200)
	if items := begun(); len(items) != 1 || items[0].ID != a {
		t.Errorf("after one was seen: %+v", items)
	}
	if m := read[api.Media](r.do(req{method: "GET", path: "/media/" + b + "/info", as: "ana"})); !m.Seen || m.Position != 0 {
		t.Errorf("%+v", m.Personal)
	}
	set(a, map[string]any{"seconds": 99}).refused(400, "seconds")
	set(a, map[string]any{"seconds": -1}).refused(400, "seconds")
	set(a, map[string]any{}).refused(400, "seconds")
}

// What is opened can be read and converted, and stays the owner's.
func TestGrantOfAFamilyLibrary(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	one, two := r.song("ana", "one.mp3", map[string]string{"album": "A", "artist": "X"}), r.song("ana", "two.mp3", map[string]string{"album": "B", "artist": "X"})
	r.token("bob")
	r.token("eve")
	sees := func(as, id string) bool { return r.do(req{method: "GET", path: "/media/" + id, as: as}).status == 200 }
	shared := func(as string) int {
		return len(read[api.MediaList](r.do(req{method: "GET", path: "/media?whose=shared", as: as}).want(200)).Items)
	}
	open := func(path, to string) api.Grant {
		return read[api.Grant](r.do(req{method: "POST", path: path, as: "ana", body: api.Opening{User: to}}).want(200))
	}
	shut := func(g api.Grant) { r.do(req{method: "DELETE", path: "/grants/" + g.ID, as: "ana"}).want(200) }
	album := read[api.Media](r.do(req{method: "GET", path: "/media/" + one + "/info", as: "ana"})).AlbumID
	list := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "ana", body: api.NewPlaylist{Name: "mix", Media: []string{one}}}))
	artist := read[api.ArtistList](r.do(req{method: "GET", path: "/artists", as: "ana"})).Artists[0].ID
	for path, albums := range map[string]int{"/media/" + one + "/grants": 0, "/albums/" + album + "/grants": 1, "/playlists/" + list.ID + "/grants": 0} {
		g := open(path, "bob")
		for _, query := range []string{"?whose=shared", "?whose=shared&sort=-created", "?whose=shared&sort=name", "?whose=all&q=one", "?artist=" + artist} {
			if got := read[api.AlbumList](r.do(req{method: "GET", path: "/albums" + query, as: "bob"}).want(200)).Albums; len(got) != albums {
				t.Errorf("with %s, /albums%s tells %+v", path, query, got)
			}
		}
		if !sees("bob", one) || sees("bob", two) || sees("eve", one) || shared("bob") != 1 || shared("eve") != 0 {
			t.Errorf("%s opens something else", path)
		}
		shut(g)
		if sees("bob", one) || shared("bob") != 0 {
			t.Errorf("%s stays open", path)
		}
	}
	g := open("/grants", library.Everyone)
	r.song("bob", "his.mp3", map[string]string{"album": "A", "artist": "X", "track": "2"}) // stands between ana's
	r.song("ana", "three.mp3", map[string]string{"album": "A", "artist": "X", "track": "3"})
	if both := read[api.AlbumList](r.do(req{method: "GET", path: "/albums?whose=all&q=mp3", as: "bob"})).Albums; len(both) != 3 {
		t.Errorf("two albums of ana's and one of bob's are %+v", both)
	}
	if !sees("bob", two) || !sees("eve", one) || shared("bob") != 3 {
		t.Error("the whole library is not open")
	}
	if all := read[struct{ Playlists []api.Playlist }](r.do(req{method: "GET", path: "/playlists", as: "bob"})).Playlists; len(all) != 1 || all[0].Owner != "ana" {
		t.Errorf("its playlists are %+v", all)
	}
	if m := read[api.Media](r.do(req{method: "GET", path: "/media/" + one + "/info", as: "bob"})); m.Owner != "ana" {
		t.Errorf("it belongs to %q", m.Owner)
	}
	job := read[api.Converting](r.do(req{method: "POST", path: "/convert", as: "bob", body: api.ConvertRequest{InputFile: one, OutputFormat: "mp3"}}).want(200)).JobID
	if j, _ := r.log.View().Job(state.JobID(job)); j.Owner != r.user("bob").ID {
		t.Error("what bob converts is not his")
	}
	for _, q := range []req{{method: "DELETE", path: "/media/" + one}, {method: "PATCH", path: "/media/" + one, body: api.MediaChange{Name: "x.mp3"}}, {method: "POST", path: "/share/" + one}, {method: "POST", path: "/media/" + one + "/grants", body: api.Opening{User: library.Everyone}}} {
		q.as = "bob"
		r.do(q).want(404)
	}
	events := r.open("/events?whose=all", "bob")
	events.next("ready")
	r.song("ana", "new.mp3", nil)
	if _, data := events.next("media"); !strings.Contains(data, `"name":"new.mp3"`) || !strings.Contains(data, `"owner":"ana"`) {
		t.Errorf("bob hears %s", data)
	}
	r.do(req{method: "DELETE", path: "/media/new.mp3", as: "ana"}).want(200)
	if _, data := events.next("media"); !strings.Contains(data, `"deleted":true`) {
		t.Errorf("bob hears %s", data)
	}
	r.do(req{method: "POST", path: "/grants", as: "zoe", body: api.Opening{User: "bob"}}).want(200) // she signs up only now
	r.song("zoe", "zoes.mp3", nil)
	if _, data := events.next("media"); !strings.Contains(data, `"owner":"zoe"`) {
		t.Errorf("bob hears %s", data)
	}
	shut(g)
	r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "nobody.here"}}).refused(400, "user")
	r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "ana"}}).refused(400, "user")
}

// TestListsShowOnlyWhatIsOpen opens one song of an album to eve, and a playlist that has both
// of its songs. The other one was open to her once.
func TestListsShowOnlyWhatIsOpen(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	tags := map[string]string{"album": "A", "artist": "X"}
	songs := []string{r.song("ana", "open.mp3", tags), r.song("ana", "closed.mp3", tags)}
	r.token("bob")
	r.token("eve")
	asked("POST", "/grants", "ana", api.Opening{User: "eve"})(r)
	for _, id := range songs {
		asked("PUT", "/media/"+id+"/position", "eve", map[string]any{"seconds": 1})(r)
	}
	r.closeGrants("ana")
	asked("POST", "/grants", "ana", api.Opening{User: "bob"})(r)
	asked("POST", "/media/open.mp3/grants", "ana", api.Opening{User: "eve"})(r)
	list := read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "bob", body: api.NewPlaylist{Name: "mix", Media: songs}}).want(200))
	asked("POST", "/playlists/"+list.ID+"/grants", "bob", api.Opening{User: "eve"})(r)
	album := read[api.AlbumList](r.do(req{method: "GET", path: "/albums", as: "ana"}).want(200)).Albums[0].ID
	artist := read[api.ArtistList](r.do(req{method: "GET", path: "/artists", as: "ana"}).want(200)).Artists[0].ID
	for _, query := range []string{"album=" + album, "artist=" + artist, "playlist=" + list.ID, "continue=true", "whose=shared", "whose=all&q=mp3"} {
		if got := r.names("eve", "/media?"+query); !slices.Equal(got, []string{"open.mp3"}) {
			t.Errorf("with %s eve sees %q", query, got)
		}
	}
	if got := r.names("bob", "/media?playlist="+list.ID); len(got) != 2 {
		t.Errorf("bob's playlist has %q", got)
	}
}

// Each item of an open playlist is there without a look at all that is open.
func TestManyOpenPlaylists(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	one, ana, bob := state.MediaID(r.song("ana", "one.mp3", nil)), r.user("ana").ID, r.user("bob").ID
	cost := func() float64 {
		c := &call{api: r.api, view: r.log.View(), caller: auth.Caller{User: r.user("bob")}}
		p, err := c.Library().Playlist("p9")
		if err != nil {
			t.Fatal(err)
		}
		return testing.AllocsPerRun(5, func() {
			if c.playlistOf(&p, false).Count != 20 {
				t.Error("something is missing")
			}
		})
	}
	open := func(id string, items ...state.MediaID) {
		r.log.must(t, state.AddPlaylist{ID: state.PlaylistID(id), Owner: ana, Name: id, Media: items, At: r.clock.Now()},
			state.AddGrant{Grant: state.Grant{Owner: ana, To: bob, Scope: state.OnePlaylist, Ref: id}})
	}
	open("p9", slices.Repeat([]state.MediaID{one}, 20)...)
	alone := cost()
	for i := range 9 {
		open(fmt.Sprint("p", i))
	}
	if among := cost(); among > 2*alone {
		t.Errorf("a playlist costs %.0f alone and %.0f among ten", alone, among)
	}
}

func TestArchive(t *testing.T) {
	r := newRig(t)
	a, b := r.song("ana", "Song.mp3", nil), r.song("ana", "song.mp3", nil)
	body := r.do(req{method: "GET", path: "/archive?media=" + a + "&media=" + b, as: "ana"}).want(200).body
	files, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil || len(files.File) != 2 || files.File[1].Name != "song (2).mp3" {
		t.Fatalf("%v: %+v", err, files)
	}
	f, err := files.File[1].Open()
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(f); err != nil || string(text) != "sound of song.mp3" {
		t.Errorf("%q, %v", text, err)
	}
	r.do(req{method: "GET", path: "/archive", as: "ana"}).refused(400, "media")
	r.do(req{method: "GET", path: "/archive?media=none", as: "ana"}).want(404)
}
