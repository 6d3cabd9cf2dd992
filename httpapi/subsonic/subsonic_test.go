package subsonic_test

import (
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/nodetest/suite"
)

func TestMusicApps(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	first := r.AddSong("ana", "one.mp3", map[string]string{"title": "One", "artist": "Niños", "album": "Luz", "track": "1", "genre": "Pop"})
	second := r.AddSong("ana", "two.mp3", map[string]string{"title": "Two", "artist": "Niños", "album": "Luz", "track": "2", "genre": "Pop"})
	r.Token("eve")
	password := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "phone"}}).Want(200)).Password
	ask := func(call string, args ...string) map[string]any { return r.Subsonic("ana", password, call, args...) }

	if got, want := apitest.At(ask("ping"), "status"), "ok"; got != want {
		t.Errorf("ping: %v, want %q", got, want)
	}
	for name, answer := range map[string]map[string]any{
		"a wrong password": r.Subsonic("ana", "wrong", "ping"), "somebody else": r.Subsonic("eve", password, "ping"),
		"the password of the account": r.Subsonic("ana", "correct horse", "ping"),
	} {
		if apitest.At(answer, "error.code") != 40.0 {
			t.Errorf("%s: %v", name, answer)
		}
	}
	for _, row := range []struct {
		call, path string
		want       any
		args       []string
	}{
		{"getArtists", "artists.index.0.artist.0.name", "Niños", nil},
		{"getAlbumList2", "albumList2.album.0.songCount", 2.0, []string{"type", "newest"}},
		{"getAlbumList2", "albumList2.album.0.name", "Luz", []string{"type", "random"}},
		{"getAlbumList2", "albumList2.album.0", nil, []string{"type", "newest", "offset", "1"}},
		{"search3", "searchResult3.song.1.title", "Two", []string{"query", `""`, "songCount", "500"}},
		{"search3", "searchResult3.song.0.title", "Two", []string{"query", "two"}},
		{"search3", "searchResult3.song.0", nil, []string{"query", "", "songCount", "0"}},
		{"getGenres", "genres.genre.0.value", "Pop", nil},
		{"getSongsByGenre", "songsByGenre.song.0.id", first, []string{"genre", "pop"}},
		{"getSong", "song.title", "One", []string{"id", first}},
		{"getSong", "error.code", 70.0, []string{"id", "none"}},
		{"getAlbum", "error.code", 10.0, nil},
		{"jukeboxControl", "error.code", 0.0, nil},
		{"createPlaylist", "playlist.entry.0.title", "Two", []string{"name", "Road", "songId", second, "songId", first}},
		{"getPlaylists", "playlists.playlist.0.songCount", 2.0, nil},
		{"getOpenSubsonicExtensions", "openSubsonicExtensions.0.versions.0", 1.0, nil},
	} {
		if got := apitest.At(ask(row.call, row.args...), row.path); got != row.want {
			t.Errorf("%s %v: %s is %v, want %v", row.call, row.args, row.path, got, row.want)
		}
	}
	album := apitest.At(ask("getSong", "id", first), "song.albumId").(string)
	if got, want := apitest.At(ask("getAlbum", "id", album), "album.song.1.title"), "Two"; got != want {
		t.Errorf("the album has %v, want %q", got, want)
	}
	artist := apitest.At(ask("getSong", "id", first), "song.artistId").(string)
	if got, want := apitest.At(ask("getMusicDirectory", "id", artist), "directory.child.0.title"), "Luz"; got != want {
		t.Errorf("the folder of the artist has %v, want %q", got, want)
	}

	// What the app says is so for malla, and the other way round.
	ask("star", "id", first, "albumId", album)
	ask("setRating", "id", first, "rating", "4")
	began := r.Clock.Now().Add(-time.Hour).UnixMilli()
	for range 2 {
		ask("scrobble", "id", first, "time", fmt.Sprint(began))
	}
	if m := apitest.Read[api.Media](r.Do(apitest.Request{Method: "GET", Path: "/media/" + first + "/info", As: "ana"}).Want(200)); m.FavouriteAt.IsZero() ||
		m.Rating != 80 || m.Plays != 1 {
		t.Errorf("the song is %+v", m.Taste)
	}
	if got := ask("getStarred2"); apitest.At(got, "starred2.song.0.id") != first || apitest.At(got, "starred2.album.0.id") != album {
		t.Errorf("the favourites are %v", got)
	}

	q := url.Values{"u": {"ana"}, "p": {"enc:" + hex.EncodeToString([]byte(password))}, "id": {first}}
	if song := r.Do(apitest.Request{Method: "GET", Path: "/rest/stream?" + q.Encode(), Header: []string{"Range", "bytes=0-2"}}).Want(206); len(song.Body) != 3 {
		t.Errorf("the song has %d bytes, want 3", len(song.Body))
	}
	small := "/rest/stream?" + q.Encode() + "&maxBitRate=1&timeOffset=2.5"
	if song := r.Do(apitest.Request{Method: "GET", Path: small, Header: []string{"Range", "bytes=2-"}}).
		Want(206); string(song.Body) != "kbit/s of one.mp3 from 2.5 s" || song.Header.Get("Content-Type") != "audio/mpeg" {
		t.Errorf("made smaller the song is %q, %v", song.Body, song.Header)
	}
	whole := r.Do(apitest.Request{
		Method: "POST", Path: "/rest/getAlbumList2", Header: []string{"Content-Type", "application/x-www-form-urlencoded"},
		Body: q.Encode() + "&type=newest",
	}).Want(200).Body
	var told struct {
		Status string `xml:"status,attr"`
		Album  struct {
			Name string `xml:"name,attr"`
		} `xml:"albumList2>album"`
	}
	if err := xml.Unmarshal(whole, &told); err != nil || told.Status != "ok" || told.Album.Name != "Luz" {
		t.Errorf("as XML: %+v, %v: %s, want Status \"ok\" and Album.Name \"Luz\"", told, err, whole)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/phone", As: "ana"}).Want(200)
	if apitest.At(ask("ping"), "error.code") != 40.0 {
		t.Error("a removed app comes in")
	}
}

// songsOfApps signs ana's app in, and gives her some songs.
func songsOfApps(t *testing.T, names ...string) (r *apitest.Rig, ids []string, ask func(call string, args ...string) map[string]any) {
	t.Helper()
	r = apitest.New(t)
	r.Upgrade()
	for _, name := range names {
		ids = append(ids, r.AddSong("ana", name+".mp3", map[string]string{"title": name, "artist": "Niños", "album": "Luz"}))
	}
	password := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "phone"}}).Want(200)).Password
	return r, ids, func(call string, args ...string) map[string]any { return r.Subsonic("ana", password, call, args...) }
}

func TestPlayQueueContinuesOnAnotherDevice(t *testing.T) {
	r, ids, ask := songsOfApps(t, "one", "two", "three")
	ask("savePlayQueueByIndex", "id", ids[0], "id", ids[1], "id", ids[0], "id", "gone", "id", ids[2], "currentIndex", "2", "position", "61500")
	if got := ask("getPlayQueueByIndex"); apitest.At(got, "playQueueByIndex.currentIndex") != 2.0 || apitest.At(got, "playQueueByIndex.position") != 61500.0 ||
		apitest.At(got, "playQueueByIndex.changedBy") != "test" || apitest.At(got, "playQueueByIndex.entry.3.id") != ids[2] {
		t.Errorf("the queue is %v", got)
	}
	r.Clock.Advance(time.Minute)
	if got := ask("getNowPlaying"); apitest.At(got, "nowPlaying.entry.0.id") != ids[0] || apitest.At(got, "nowPlaying.entry.0.minutesAgo") != 1.0 {
		t.Errorf("now playing: %v", got)
	}
	index := r.Log.View().Index()
	ask("savePlayQueue", "id", ids[0], "id", ids[1], "id", ids[0], "id", ids[2], "current", ids[0], "position", "61500")
	ask("savePlayQueue", "id", ids[0], "id", ids[1], "id", ids[0], "id", ids[2], "current", ids[0], "position", "61500")
	if now := r.Log.View().Index(); now != index+1 {
		t.Errorf("the same queue twice is %d entries of the log", now-index)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + ids[0], As: "ana"}).Want(200)
	if got := ask("getPlayQueue"); apitest.At(got, "playQueue.current") != ids[1] ||
		apitest.At(got, "playQueue.position") != 0.0 || apitest.At(got, "playQueue.entry.2") != nil {
		t.Errorf("without a song that is gone the queue is %v", got)
	}
	for _, args := range [][]string{{"id", ids[1], "currentIndex", "1"}, {"id", ids[1], "currentIndex", "-1"}, {"id", ids[1], "currentIndex", "x"}} {
		if got := ask("savePlayQueueByIndex", args...); apitest.At(got, "status") != "failed" {
			t.Errorf("%v: %v", args, got)
		}
	}
	ask("savePlayQueue")
	if got := ask("getPlayQueue"); apitest.At(got, "playQueue.entry.0") != nil || apitest.At(got, "playQueue.current") != nil {
		t.Errorf("emptied, the queue is %v", got)
	}
}

func TestLinksThatAppsMakeOpenForEverybody(t *testing.T) {
	suite.Slow(t)
	r, ids, ask := songsOfApps(t, "one", "two")
	album := apitest.At(ask("getSong", "id", ids[0]), "song.albumId").(string)
	made := ask("createShare", "id", album, "description", "For you")
	id, _ := apitest.At(made, "shares.share.0.id").(string)
	address, _ := apitest.At(made, "shares.share.0.url").(string)
	if apitest.At(made, "shares.share.0.entry.1.title") != "two" || !strings.HasPrefix(address, r.URL) {
		t.Fatalf("made was %v", made)
	}
	if page, want := r.Do(apitest.Request{Method: "GET", Path: strings.TrimPrefix(address, r.URL)}).Want(200),
		"For you"; !strings.Contains(string(page.Body), want) {
		t.Errorf("the page of the link is %s, want %q in it", page.Body, want)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/share/" + ids[0], As: "ana"}).Want(200) // whose address nobody can tell again
	if got := ask("getShares"); apitest.At(got, "shares.share.0.url") != address || apitest.At(got, "shares.share.1") != nil {
		t.Errorf("the links are %v", got)
	}
	ask("updateShare", "id", id, "expires", "0")
	if got := ask("getShares"); apitest.At(got, "shares.share.0.expires") != nil || apitest.At(got, "shares.share.0.description") != "For you" {
		t.Errorf("without an end: %v", got)
	}
	if got := ask("updateShare", "id", id, "expires", "tomorrow"); apitest.At(got, "status") != "failed" {
		t.Errorf("a strange end: %v", got)
	}
	ask("deleteShare", "id", id)
	if page := r.Do(apitest.Request{Method: "GET", Path: strings.TrimPrefix(address, r.URL)}); page.Status != 404 {
		t.Errorf("a removed link answers %d, want 404", page.Status)
	}
}

func TestAppsTellWhatTheyPlay(t *testing.T) {
	r, ids, ask := songsOfApps(t, "song")
	book := r.Disk.Content(t, "book")
	book.Duration = 3600
	r.Log.Must(t, state.AddMedia{ID: "book", Owner: r.User("ana").ID, Name: "book.m4b", Content: book, At: r.Clock.Now()})
	report := func(id, now string, seconds int, more ...string) {
		t.Helper()
		if got := ask("reportPlayback", append([]string{"mediaId", id, "mediaType", "song", "state", now, "positionMs", fmt.Sprint(seconds * 1000)},
			more...)...); apitest.At(got, "status") != "ok" {
			t.Errorf("%s at %d s: %v", now, seconds, got)
		}
	}
	report(ids[0], "stopped", 100, "ignoreScrobble", "true")
	report(ids[0], "playing", 1)
	report("book", "playing", 1200)
	if got := ask("getBookmarks"); apitest.At(got, "bookmarks.bookmark.0.entry.id") != "book" ||
		apitest.At(got, "bookmarks.bookmark.0.position") != 1200000.0 || apitest.At(got, "bookmarks.bookmark.1") != nil {
		t.Errorf("where to go on: %v", got)
	}
	if got := apitest.At(ask("getSong", "id", ids[0]), "song.playCount"); got != nil {
		t.Errorf("%v plays before the end, want nil", got)
	}
	report(ids[0], "stopped", 100)
	if got := apitest.At(ask("getSong", "id", ids[0]), "song.playCount"); got != 1.0 {
		t.Errorf("%v plays, want 1.0", got)
	}
	if got := ask("reportPlayback", "mediaId", ids[0], "mediaType", "song", "state", "dancing", "positionMs", "1"); apitest.At(got, "error.code") != 0.0 {
		t.Errorf("a strange state: %v", got)
	}
}

func TestAPIKeyAloneSignsInAnApp(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	app := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "phone"}}).Want(200))
	script := r.AddScriptToken("ana", api.NewScriptToken{Name: "cron", Scopes: []string{"everything"}})
	for name, row := range map[string]struct{ query, want string }{
		"the key":                {"apiKey=" + app.Key, `<tokenInfo username="ana">`},
		"with a name, too":       {"apiKey=" + app.Key + "&u=ana", `code="43"`},
		"with a password, too":   {"apiKey=" + app.Key + "&p=x", `code="43"`},
		"a wrong one":            {"apiKey=" + app.Key + "x", `code="44"`},
		"none":                   {"apiKey=", `code="44"`},
		"the password alone":     {"apiKey=" + app.Password, `code="44"`},
		"that of a token":        {"apiKey=" + script.Token, `code="44"`},
		"its id, which is known": {"apiKey=" + app.ID, `code="44"`},
	} {
		if got := string(r.Do(apitest.Request{Method: "GET", Path: "/rest/tokenInfo?" + row.query}).Want(200).Body); !strings.Contains(got, row.want) {
			t.Errorf("%s: %s, want %q in it", name, got, row.want)
		}
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/phone", As: "ana"}).Want(200)
	if got, want :=
		string(r.Do(apitest.Request{Method: "GET", Path: "/rest/ping?apiKey=" + app.Key}).Want(200).Body), `code="44"`; !strings.Contains(got, want) {
		t.Errorf("a removed app: %s, want %q in it", got, want)
	}
}

func TestFilmsPlayInApps(t *testing.T) {
	r := apitest.New(t)
	calls := appCalls(r)
	ana := r.AppPassword("ana")
	ana.Set("id", "ana-film")
	if got := string(r.SubsonicRaw(ana, "getVideoInfo", "json", calls["getVideoInfo"])); !strings.Contains(got, `"captions":[{"id":"s2/captions.vtt"`) ||
		!strings.Contains(got, `"languageCode":"es"`) {
		t.Errorf("the film is %s", got)
	}
	for call, want := range map[string]string{"hls.m3u8": "#EXTM3U", "getCaptions": "s2/captions.vtt of Zorro.mkv"} {
		to := r.Do(apitest.Request{Method: "GET", Path: "/rest/" + call + "?" + ana.Encode()}).Want(302).Header.Get("Location")
		path, ok := strings.CutPrefix(to, "..")
		if got := r.Do(apitest.Request{Method: "GET", Path: path}).Want(200); !ok || !strings.HasPrefix(string(got.Body), want) {
			t.Errorf("%s is at %s: %s, want the prefix %q", call, to, got.Body, want)
		}
	}
}

func TestCharsetOfArgumentsMayBeLatin1(t *testing.T) {
	_, ids, ask := songsOfApps(t, "one")
	made, _ := ask("createPlaylist", "name", "Canciones de ni\xf1os", "songId", ids[0])["playlist"].(map[string]any)
	if want := "Canciones de niños"; made["name"] != want {
		t.Errorf("got the playlist %v, want the name %q", made, want)
	}
}
