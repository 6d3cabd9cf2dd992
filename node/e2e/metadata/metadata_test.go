package metadata_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestFilms(t *testing.T) {
	h := newHome(t, 1, time.Millisecond)
	h.film(1, "Heat", `,"poster_path":"/p.png","backdrop_path":"/b.png","genres":[{"name":"Crime"}],"vote_average":7.94,
		"credits":{"cast":[{"name":"A. Actor","character":"Thief"}],"crew":[{"name":"D. Rector","job":"Director"}]},
		"release_dates":{"results":[{"iso_3166_1":"US","release_dates":[{"certification":""},{"certification":"R"}]}]}`)
	h.on("/t/p/w500/p.png", text("%s", picture(40, 60)))
	h.on("/t/p/w1280/b.png", text("%s", picture(64, 36)))
	h.on("/3/search/movie Twins", text(`{"results":[{"id":2,"title":"Twins","release_date":"2000-01-01"},{"id":3,"title":"Twins","release_date":"2000-12-01"}]}`))
	h.film(3, "the second", `,"poster_path":"/p.png"`)
	h.on("/3/search/movie Unknown", text(`{"results":[]}`))
	h.film(4, "Dates", `,"release_date":20000501,"genres":"none","vote_average":null`)
	h.on("/3/search/movie Dates", text(`{"results":[{"id":7,"title":"Dates","release_date":""},{"id":8,"title":"Dates","release_date":null},{"id":9,"release_date":{}},{"id":4,"title":"Dates","release_date":"01/05/2000 00:00 UTC"}]}`))
	h.film(5, "five", "")
	h.on("/3/find/tt0000005", text(`{"movie_results":[{"id":5}]}`))
	h.film(6, "six", `,"poster_path":"/p.png","tagline":"Online tagline"`)

	heat, twins, unknown, dates := h.video("Heat (2000)"), h.video("Twins (2000)"), h.video("Unknown (2000)"), h.video("Dates (2000)")
	byID, local := h.video("Secret [imdbid-tt0000005]"), h.video("Secret two (2000) {tmdb-6}/Secret two (2000)")
	h.video("Secret holiday")
	h.video("VID_20260711_183011")
	h.put("Secret two (2000) {tmdb-6}/movie.nfo", []byte("<movie><plot>My plot</plot></movie>"))
	h.get("/media/" + h.put("Secret two (2000) {tmdb-6}/poster.png", picture(20, 30)) + "/poster")
	h.await("/media/"+local+"/info", `"poster"`)
	if _, err := h.ana.Matches(t.Context(), heat, ""); err == nil || !strings.Contains(err.Error(), "tmdb_key") {
		t.Errorf("a search while TMDB is off: %v, want an error and \"tmdb_key\" in it", err)
	}
	equal(t, "requests with the default settings", len(h.got("")), 0)
	usage, files := h.get("/usage"), len(must(h.ana.Tree(t.Context(), "")))

	h.set("tmdb_key", key)
	h.await(about(heat), "About Heat", "Crime", `"age_rating":"R"`, "7.9", "Thief", "D. Rector", `"match":"matched"`)
	h.await(about(twins), `"match":"uncertain"`)
	h.await(about(dates), "About Dates")
	h.await(about(byID), "About five")
	h.await(about(local), "My plot", "Online tagline")
	h.await(about(unknown), `"match":"none"`)
	equal(t, "images", []any{h.sizeOf(h.info(heat).Poster), h.info(heat).Portrait, h.sizeOf(h.info(heat).Backdrop + "&size=1280")}, "[40x60 true 64x36]")
	equal(t, "the local poster", h.sizeOf(h.info(local).Poster), "20x30")
	equal(t, "usage and files", []any{h.get("/usage"), len(must(h.ana.Tree(t.Context(), "")))}, []any{usage, files})
	equal(t, "the query", h.got("movie Heat")[0].URL.RawQuery, "api_key="+key+"&language=en-US&query=Heat&year=2000")
	must(h.ana.Edit(t.Context(), heat, api.MediaChange{Tags: map[string]*string{"description": new("Edited")}}))
	h.await(about(heat), `"plot":"Edited"`)

	// Ages are derived in order, so once the later video has one, the earlier has been checked.
	h.put("Rated/movie.nfo", []byte(`<movie><mpaa>PG-13</mpaa><uniqueid type="tmdb">5</uniqueid></movie>`))
	rated := h.video("Rated/Secret three (2000)")
	h.await("/media/"+rated+"/info", `"min_age":13`)
	h.await(about(rated), "About five", `"age_rating":"PG-13"`)
	equal(t, "TMDB's rating opens a film to children", h.info(heat).MinAge != nil, false)

	list := must(h.ana.Matches(t.Context(), twins, "")).Matches
	equal(t, "candidates", list, "[{2 Twins  2000 } {3 Twins  2000 }]")
	if err := h.ana.ChooseMatch(t.Context(), twins, "../3"); err == nil || !strings.Contains(err.Error(), "number") {
		t.Errorf("an invalid id: %v, want an error and \"number\" in it", err)
	}
	equal(t, "undo", h.ana.ChooseMatch(t.Context(), heat, ""), nil)
	equal(t, "choose", h.ana.ChooseMatch(t.Context(), twins, list[1].ID), nil)
	h.await(about(twins), "About the second")
	equal(t, "the poster after undoing", h.info(heat).Poster, "")
	equal(t, "searches for a rejected, an unknown and private titles", []int{len(h.got("Heat")), len(h.got("Unknown")), len(h.got("Secret")), len(h.got("VID"))}, "[1 3 0 0]")
	for i, year := range []string{"2000", "1999", "2001"} {
		equal(t, "the year of a search for an unknown title", h.got("Unknown")[i].URL.Query().Get("year"), year)
	}
}

func TestSeries(t *testing.T) {
	h := newHome(t, 1, time.Millisecond)
	h.on("/3/search/tv Tide", text(`{"results":[{"id":1,"name":"Marea","original_name":"Tide","first_air_date":"2019-01-01"}]}`))
	h.on("/3/tv/1", text(`{"id":1,"name":"Marea","overview":"El mar","poster_path":"/p.png","content_ratings":{"results":[{"iso_3166_1":"US","rating":"TV-14"},{"iso_3166_1":"ES","rating":"12"}]}}`))
	h.on("/t/p/w500/p.png", text("%s", picture(40, 60)))
	h.on("/3/tv/1/season/1",
		text(`{"overview":"Primera","episodes":[{"episode_number":1,"name":"Bajamar","overview":"Baja"},{"episode_number":2,"name":"Pleamar"}]}`),
		text(`{"episodes":[{"episode_number":1,"overview":"It falls"},{"episode_number":2,"overview":"It rises"}]}`))
	h.on("/3/tv/2", text(`{"id":2,"name":"Otra","overview":"Otra serie"}`))
	first, second := h.video("TV/Tide/Season 1/S01E01"), h.video("TV/Tide/Season 1/S01E02 - Flow")
	h.video("TV/Tide/Season 1/S01E03")
	h.set("tmdb_language", "es-ES")
	h.set("tmdb_key", "a.read.token")
	h.await(about(first), "Baja")
	h.await(about(second), "It rises")
	h.await(about(first)+"?of=series", "El mar", `"age_rating":"12"`)
	h.await(about(first)+"?of=season", "Primera")
	equal(t, "titles", []string{h.info(first).Title, h.info(second).Title}, "[Bajamar Flow]")
	equal(t, "the poster", h.sizeOf(must(h.ana.Series(t.Context(), nil)).Series[0].Poster), "40x60")
	equal(t, "requests", len(h.got("/3/")), 4)
	equal(t, "authorization", h.got("/3/")[0].Header.Get("Authorization"), "Bearer a.read.token")

	equal(t, "choose", h.ana.ChooseMatch(t.Context(), first, "2"), nil)
	h.await(about(second)+"?of=series", "Otra serie")
	equal(t, "the title from the wrong series", h.info(first).Title, "")
}

func TestFailingServices(t *testing.T) {
	h := newHome(t, 1, time.Millisecond)
	drop := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	cut := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		fmt.Fprint(w, `{"id":`)
	}
	films := map[string]string{}
	add := func(title, more string) {
		h.film(len(films)+1, title, more)
		films[title] = h.video(title + " (2000)")
	}
	for title, failure := range map[string]http.HandlerFunc{
		"Limited": status(429, "Retry-After", "2"), "Down": status(503, "Retry-After", "soon"), "Dropped": drop, "Cut": cut, "Portal": text("<html>"),
	} {
		add(title, "")
		h.on(fmt.Sprint("/3/movie/", len(films)), failure, text(`{"overview":"About %s"}`, title))
		add("After "+title, "") // a success ends the backoff
	}
	for title, image := range map[string]http.HandlerFunc{
		"Text": text("no image"), "Half": text("%s", picture(40, 60)[:60]), "Missing": http.NotFound, "Huge": text("%s%s", picture(40, 60), make([]byte, 10<<20)),
		"Moved": status(302, "Location", h.archive.URL+"/p.png"),
	} {
		add(title, `,"poster_path":"/`+title+`.png"`)
		h.on("/t/p/w500/"+title+".png", image)
	}
	add("Elsewhere", `,"poster_path":"`+h.archive.URL+`/p.png"`)
	h.on("/3/search/movie Broken", drop)
	broken := h.video("Broken (2000)")
	h.set("tmdb_key", key)
	for title, id := range films {
		h.await(about(id), "About "+title)
		equal(t, "the poster of "+title, h.info(id).Poster, "")
	}
	equal(t, "requests to another host", len(h.archive.got("")), 0)
	all := h.got("/3/")
	for i, r := range all {
		if r.name == "/3/search/movie Limited" {
			if waited := all[i+2].at.Sub(all[i+1].at); waited < 2*time.Second {
				t.Errorf("it waited %v after Retry-After: 2, want at least %v", waited, 2*time.Second)
			}
			break
		}
	}

	_, unreachable := h.ana.Matches(t.Context(), broken, "")
	h.on("/3/search/movie Broken", status(401, "Content-Type", "application/json"))
	h.set("tmdb_key", api.HiddenSecret)
	_, refused := h.ana.Matches(t.Context(), broken, "")
	equal(t, "the key after writing back the placeholder", h.got("")[len(h.got(""))-1].URL.Query().Get("api_key"), key)
	_, invalid := h.admin.ChangeSettings(t.Context(), map[string]any{"tmdb_key": key + " "})
	h.set("tmdb_key", key+"2")
	audit := fmt.Sprint(must(h.admin.Audit(t.Context(), api.AuditQuery{})))
	equal(t, "changes of the key in the audit log", strings.Count(audit, "tmdb_key="+api.HiddenSecret), 2)
	shown := fmt.Sprint(unreachable, refused, invalid, audit, h.get("/settings"), h.Node(0).Logged())
	for _, want := range []string{"TMDB does not answer", "TMDB refuses the API key", "without spaces", "cannot fetch online metadata"} {
		equal(t, want, strings.Contains(shown, want), true)
	}
	equal(t, "the key is shown", strings.Contains(shown, key), false)
}

func TestAlbumCovers(t *testing.T) {
	h := newHome(t, 1, 0)
	const release = "11111111-2222-3333-4444-555555555555"
	song := func(album, title string, more ...string) string {
		args := append([]string{"-f", "lavfi", "-i", "sine=d=0.2", "-metadata", "artist=Sea", "-metadata", "album=" + album, "-metadata", "title=" + title}, more...)
		return h.put("Music/"+album+"/"+title+".mp3", h.ffmpeg("song.mp3", args...))
	}
	group := func(id, title, kind string) string {
		return fmt.Sprintf(`{"id":%q,"title":%q,"primary-type":%q,"first-release-date":"","artist-credit":[{"name":"Sea"}]}`, id, title, kind)
	}
	h.on(`/ws/2/release-group releasegroup:"Waves" AND artist:"Sea"`, status(503, "Server", "busy"), text(`{"release-groups":[%s,%s]}`, group("single", "Waves", "Single"), group("album", "Waves", "Album")))
	h.on(`/ws/2/release-group releasegroup:"Live" AND artist:"Sea"`, text(`{"release-groups":[%s,%s]}`, group("a", "Live", "Album"), group("b", "Live", "Album")))
	h.on("/release-group/album/front-500", status(307, "Location", h.archive.URL+"/front.png"))
	h.on("/release/"+release+"/front-500", text("%s", picture(30, 30)))
	h.archive.on("/front.png", text("%s", picture(50, 50)))
	h.put("Music/Own/cover.png", picture(20, 20))
	song("Own", "own")
	live, one, two, tagged := song("Live", "live"), song("Waves", "one"), song("Waves", "two"), song("Tagged", "tagged", "-metadata", "musicbrainz_albumid="+release)
	h.video("Heat (2000)")
	equal(t, "requests with the default settings", len(h.got("")), 0)

	h.set("musicbrainz_contact", "ana@example.org")
	for id, want := range map[string]string{one: "50x50", two: "50x50", tagged: "30x30"} {
		h.await("/media/"+id+"/info", `"poster"`)
		equal(t, "the cover", h.sizeOf(h.info(id).Poster), want)
	}
	h.await("/albums?q=Waves", `"poster"`)
	equal(t, "the cover of an uncertain match", h.info(live).Poster, "")
	searches := h.got("/ws/2/")
	equal(t, "searches, and requests to TMDB", []int{len(searches), len(h.got("/3/"))}, "[3 0]")
	for i, r := range searches {
		equal(t, "User-Agent", r.UserAgent(), "malla/dev ( ana@example.org )")
		if i > 0 && r.at.Sub(searches[i-1].at) < 900*time.Millisecond {
			t.Errorf("only %v between two searches", r.at.Sub(searches[i-1].at))
		}
	}
}

// Only the request that is unanswered when the leader dies is repeated. In real time, a busy machine would cause more
// elections, and each repeats a lookup.
func TestFilmIsRequestedOnceAlthoughTheLeaderDies(t *testing.T) {
	t.Parallel()
	simnet.Run(t, requestFilmsAndKillTheLeader)
}

func requestFilmsAndKillTheLeader(t *testing.T) {
	const films = 300
	h := startHome(t, 3, time.Microsecond)
	title := func(i int) string { return fmt.Sprintf("Story %c%c", 'a'+i/26, 'a'+i%26) }
	h.video("Films/Original") // without a year, so it is not looked up
	app := must(h.ana.AddApp(t.Context(), api.NewApp{Name: "WebDAV", Files: true}))
	var copies sync.WaitGroup // much cheaper than uploads
	for first := range 10 {
		copies.Go(func() {
			for i := first; i < films; i += 10 {
				h.film(i+1, title(i), "")
				req := must(http.NewRequestWithContext(t.Context(), "COPY", h.ana.Base+"/dav/Films/Original.mp4", nil))
				req.SetBasicAuth(app.Username, app.Password)
				req.Header.Set("Destination", "/dav/Films/"+url.PathEscape(title(i)+" (2000).mp4"))
				res := must(simnet.Client(t).Do(req))
				res.Body.Close()
				equal(t, "copy", res.StatusCode, http.StatusCreated)
			}
		})
	}
	copies.Wait()
	if t.Failed() {
		return
	}
	waits := make(chan struct{})
	h.on("/3/search/movie "+title(150), func(_ http.ResponseWriter, r *http.Request) {
		close(waits)
		<-r.Context().Done()
	}, text(`{"results":[{"id":151,"title":%q,"release_date":"2000"}]}`, title(150)))
	h.set("tmdb_key", key)
	select {
	case <-waits:
	case <-time.After(2 * time.Minute):
		t.Fatalf("only %d requests", len(h.got("")))
	}
	h.Node(h.Leader()).Kill()
	nodetest.Eventually(t, "all films are requested", func() error {
		if n := len(h.got("/3/movie/")); n < films {
			return fmt.Errorf("%d are", n)
		}
		return nil
	})
	h.ana = h.Node(h.Leader()).User("ana")
	for i := range films {
		h.await(about(url.PathEscape(title(i)+" (2000).mp4")), "About "+title(i))
	}
	equal(t, "searches and details", []int{len(h.got("/3/search/")), len(h.got("/3/movie/"))}, []int{films + 1, films})
}
