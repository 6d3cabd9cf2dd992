package httpapi

import (
	"crypto/md5"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// app asks as a music app does, which proves by a hash that it has the password.
func (r *rig) app(user, password, call string, args ...string) map[string]any {
	r.t.Helper()
	sum := md5.Sum([]byte(password + "salt"))
	q := url.Values{"u": {user}, "t": {hex.EncodeToString(sum[:])}, "s": {"salt"}, "v": {"1.16.1"}, "c": {"test"}, "f": {"json"}}
	for i := 0; i < len(args); i += 2 {
		q.Add(args[i], args[i+1])
	}
	var told struct {
		Answer map[string]any `json:"subsonic-response"`
	}
	body := r.do(req{method: "GET", path: "/rest/" + call + ".view?" + q.Encode()}).want(200).body
	if err := json.Unmarshal(body, &told); err != nil {
		r.t.Fatalf("%s: %v: %s", call, err, body)
	}
	return told.Answer
}

// at finds a value by its path; a number is a place in a list.
func at(value any, path string) any {
	for name := range strings.SplitSeq(path, ".") {
		switch v := value.(type) {
		case map[string]any:
			value = v[name]
		case []any:
			n := 0
			if fmt.Sscan(name, &n); n >= len(v) {
				return nil
			}
			value = v[n]
		default:
			return nil
		}
	}
	return value
}

func TestMusicApps(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	first := r.song("ana", "one.mp3", map[string]string{"title": "One", "artist": "Niños", "album": "Luz", "track": "1", "genre": "Pop"})
	second := r.song("ana", "two.mp3", map[string]string{"title": "Two", "artist": "Niños", "album": "Luz", "track": "2", "genre": "Pop"})
	r.token("eve")
	password := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "phone"}}).want(200)).Password
	ask := func(call string, args ...string) map[string]any { return r.app("ana", password, call, args...) }

	if got := at(ask("ping"), "status"); got != "ok" {
		t.Errorf("ping: %v", got)
	}
	for name, answer := range map[string]map[string]any{
		"a wrong password": r.app("ana", "wrong", "ping"), "somebody else": r.app("eve", password, "ping"),
		"the password of the account": r.app("ana", "correct horse", "ping"),
	} {
		if at(answer, "error.code") != 40.0 {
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
		if got := at(ask(row.call, row.args...), row.path); got != row.want {
			t.Errorf("%s %v: %s is %v, want %v", row.call, row.args, row.path, got, row.want)
		}
	}
	album := at(ask("getSong", "id", first), "song.albumId").(string)
	if got := at(ask("getAlbum", "id", album), "album.song.1.title"); got != "Two" {
		t.Errorf("the album has %v", got)
	}
	artist := at(ask("getSong", "id", first), "song.artistId").(string)
	if got := at(ask("getMusicDirectory", "id", artist), "directory.child.0.title"); got != "Luz" {
		t.Errorf("the folder of the artist has %v", got)
	}

	// What the app says is so for malla, and the other way round.
	ask("star", "id", first, "albumId", album)
	ask("setRating", "id", first, "rating", "4")
	began := r.clock.Now().Add(-time.Hour).UnixMilli()
	for range 2 {
		ask("scrobble", "id", first, "time", fmt.Sprint(began))
	}
	if m := read[api.Media](r.do(req{method: "GET", path: "/media/" + first + "/info", as: "ana"}).want(200)); m.FavouriteAt.IsZero() || m.Rating != 80 || m.Plays != 1 {
		t.Errorf("the song is %+v", m.Taste)
	}
	if got := ask("getStarred2"); at(got, "starred2.song.0.id") != first || at(got, "starred2.album.0.id") != album {
		t.Errorf("the favourites are %v", got)
	}

	q := url.Values{"u": {"ana"}, "p": {"enc:" + hex.EncodeToString([]byte(password))}, "id": {first}}
	if song := r.do(req{method: "GET", path: "/rest/stream?" + q.Encode(), header: []string{"Range", "bytes=0-2"}}).want(206); len(song.body) != 3 {
		t.Errorf("the song has %d bytes", len(song.body))
	}
	small := "/rest/stream?" + q.Encode() + "&maxBitRate=1&timeOffset=2.5"
	if song := r.do(req{method: "GET", path: small, header: []string{"Range", "bytes=2-"}}).want(206); string(song.body) != "kbit/s of one.mp3 from 2.5 s" || song.header.Get("Content-Type") != "audio/mpeg" {
		t.Errorf("made smaller the song is %q, %v", song.body, song.header)
	}
	whole := r.do(req{method: "POST", path: "/rest/getAlbumList2", header: []string{"Content-Type", "application/x-www-form-urlencoded"}, body: q.Encode() + "&type=newest"}).want(200).body
	var told struct {
		Status string `xml:"status,attr"`
		Album  struct {
			Name string `xml:"name,attr"`
		} `xml:"albumList2>album"`
	}
	if err := xml.Unmarshal(whole, &told); err != nil || told.Status != "ok" || told.Album.Name != "Luz" {
		t.Errorf("as XML: %+v, %v: %s", told, err, whole)
	}
	r.do(req{method: "DELETE", path: "/auth/tokens/phone", as: "ana"}).want(200)
	if at(ask("ping"), "error.code") != 40.0 {
		t.Error("a removed app comes in")
	}
}

// songsOfApps signs ana's app in, and gives her some songs.
func songsOfApps(t *testing.T, names ...string) (r *rig, ids []string, ask func(call string, args ...string) map[string]any) {
	t.Helper()
	r = newRig(t)
	r.upgraded()
	for _, name := range names {
		ids = append(ids, r.song("ana", name+".mp3", map[string]string{"title": name, "artist": "Niños", "album": "Luz"}))
	}
	password := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "phone"}}).want(200)).Password
	return r, ids, func(call string, args ...string) map[string]any { return r.app("ana", password, call, args...) }
}

func TestPlayQueueContinuesOnAnotherDevice(t *testing.T) {
	r, ids, ask := songsOfApps(t, "one", "two", "three")
	ask("savePlayQueueByIndex", "id", ids[0], "id", ids[1], "id", ids[0], "id", "gone", "id", ids[2], "currentIndex", "2", "position", "61500")
	if got := ask("getPlayQueueByIndex"); at(got, "playQueueByIndex.currentIndex") != 2.0 || at(got, "playQueueByIndex.position") != 61500.0 || at(got, "playQueueByIndex.changedBy") != "test" || at(got, "playQueueByIndex.entry.3.id") != ids[2] {
		t.Errorf("the queue is %v", got)
	}
	r.clock.pass(time.Minute)
	if got := ask("getNowPlaying"); at(got, "nowPlaying.entry.0.id") != ids[0] || at(got, "nowPlaying.entry.0.minutesAgo") != 1.0 {
		t.Errorf("now playing: %v", got)
	}
	index := r.log.View().Index()
	ask("savePlayQueue", "id", ids[0], "id", ids[1], "id", ids[0], "id", ids[2], "current", ids[0], "position", "61500")
	ask("savePlayQueue", "id", ids[0], "id", ids[1], "id", ids[0], "id", ids[2], "current", ids[0], "position", "61500")
	if now := r.log.View().Index(); now != index+1 {
		t.Errorf("the same queue twice is %d entries of the log", now-index)
	}
	r.do(req{method: "DELETE", path: "/media/" + ids[0], as: "ana"}).want(200)
	if got := ask("getPlayQueue"); at(got, "playQueue.current") != ids[1] || at(got, "playQueue.position") != 0.0 || at(got, "playQueue.entry.2") != nil {
		t.Errorf("without a song that is gone the queue is %v", got)
	}
	for _, args := range [][]string{{"id", ids[1], "currentIndex", "1"}, {"id", ids[1], "currentIndex", "-1"}, {"id", ids[1], "currentIndex", "x"}} {
		if got := ask("savePlayQueueByIndex", args...); at(got, "status") != "failed" {
			t.Errorf("%v: %v", args, got)
		}
	}
	ask("savePlayQueue")
	if got := ask("getPlayQueue"); at(got, "playQueue.entry.0") != nil || at(got, "playQueue.current") != nil {
		t.Errorf("emptied, the queue is %v", got)
	}
}

func TestLinksThatAppsMakeOpenForEverybody(t *testing.T) {
	r, ids, ask := songsOfApps(t, "one", "two")
	album := at(ask("getSong", "id", ids[0]), "song.albumId").(string)
	made := ask("createShare", "id", album, "description", "For you")
	id, _ := at(made, "shares.share.0.id").(string)
	address, _ := at(made, "shares.share.0.url").(string)
	if at(made, "shares.share.0.entry.1.title") != "two" || !strings.HasPrefix(address, r.url) {
		t.Fatalf("made was %v", made)
	}
	if page := r.do(req{method: "GET", path: strings.TrimPrefix(address, r.url)}).want(200); !strings.Contains(string(page.body), "For you") {
		t.Errorf("the page of the link is %s", page.body)
	}
	r.do(req{method: "POST", path: "/share/" + ids[0], as: "ana"}).want(200) // whose address nobody can tell again
	if got := ask("getShares"); at(got, "shares.share.0.url") != address || at(got, "shares.share.1") != nil {
		t.Errorf("the links are %v", got)
	}
	ask("updateShare", "id", id, "expires", "0")
	if got := ask("getShares"); at(got, "shares.share.0.expires") != nil || at(got, "shares.share.0.description") != "For you" {
		t.Errorf("without an end: %v", got)
	}
	if got := ask("updateShare", "id", id, "expires", "tomorrow"); at(got, "status") != "failed" {
		t.Errorf("a strange end: %v", got)
	}
	ask("deleteShare", "id", id)
	if page := r.do(req{method: "GET", path: strings.TrimPrefix(address, r.url)}); page.status != 404 {
		t.Errorf("a removed link answers %d", page.status)
	}
}

func TestAppsTellWhatTheyPlay(t *testing.T) {
	r, ids, ask := songsOfApps(t, "song")
	book := r.disk.content(t, "book")
	book.Duration = 3600
	r.log.must(t, state.AddMedia{ID: "book", Owner: r.user("ana").ID, Name: "book.m4b", Content: book, At: r.clock.Now()})
	report := func(id, now string, seconds int, more ...string) {
		t.Helper()
		if got := ask("reportPlayback", append([]string{"mediaId", id, "mediaType", "song", "state", now, "positionMs", fmt.Sprint(seconds * 1000)}, more...)...); at(got, "status") != "ok" {
			t.Errorf("%s at %d s: %v", now, seconds, got)
		}
	}
	report(ids[0], "stopped", 100, "ignoreScrobble", "true")
	report(ids[0], "playing", 1)
	report("book", "playing", 1200)
	if got := ask("getBookmarks"); at(got, "bookmarks.bookmark.0.entry.id") != "book" || at(got, "bookmarks.bookmark.0.position") != 1200000.0 || at(got, "bookmarks.bookmark.1") != nil {
		t.Errorf("where to go on: %v", got)
	}
	if got := at(ask("getSong", "id", ids[0]), "song.playCount"); got != nil {
		t.Errorf("%v plays before the end", got)
	}
	report(ids[0], "stopped", 100)
	if got := at(ask("getSong", "id", ids[0]), "song.playCount"); got != 1.0 {
		t.Errorf("%v plays", got)
	}
	if got := ask("reportPlayback", "mediaId", ids[0], "mediaType", "song", "state", "dancing", "positionMs", "1"); at(got, "error.code") != 0.0 {
		t.Errorf("a strange state: %v", got)
	}
}

func TestAPIKeyAloneSignsInAnApp(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	app := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "phone"}}).want(200))
	script := r.script("ana", api.NewScriptToken{Name: "cron", Scopes: []string{"everything"}})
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
		if got := string(r.do(req{method: "GET", path: "/rest/tokenInfo?" + row.query}).want(200).body); !strings.Contains(got, row.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
	r.do(req{method: "DELETE", path: "/auth/tokens/phone", as: "ana"}).want(200)
	if got := string(r.do(req{method: "GET", path: "/rest/ping?apiKey=" + app.Key}).want(200).body); !strings.Contains(got, `code="44"`) {
		t.Errorf("a removed app: %s", got)
	}
}

func TestFilmsPlayInApps(t *testing.T) {
	r := newRig(t)
	calls := r.appCalls()
	ana := r.appPassword("ana")
	ana.Set("id", "ana-film")
	if got := string(r.asApp(ana, "getVideoInfo", "json", calls["getVideoInfo"])); !strings.Contains(got, `"captions":[{"id":"s2/captions.vtt"`) || !strings.Contains(got, `"languageCode":"es"`) {
		t.Errorf("the film is %s", got)
	}
	for call, want := range map[string]string{"hls.m3u8": "#EXTM3U", "getCaptions": "s2/captions.vtt of Zorro.mkv"} {
		to := r.do(req{method: "GET", path: "/rest/" + call + "?" + ana.Encode()}).want(302).header.Get("Location")
		path, ok := strings.CutPrefix(to, "..")
		if got := r.do(req{method: "GET", path: path}).want(200); !ok || !strings.HasPrefix(string(got.body), want) {
			t.Errorf("%s is at %s: %s", call, to, got.body)
		}
	}
}
