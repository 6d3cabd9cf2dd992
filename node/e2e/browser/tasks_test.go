package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// A household is a library with something for every page, and a browser in which its owner is signed in.
type household struct {
	page        context.Context
	ana         *httpapi.Client
	road        *lateRoad
	film, album string // ids
	episode     httpapi.Media
}

// white is a picture on which light text is hardest to read.
func white(t *testing.T) []byte {
	t.Helper()
	picture := image.NewRGBA(image.Rect(0, 0, 64, 36))
	draw.Draw(picture, picture.Rect, image.NewUniform(color.White), image.Point{}, draw.Src)
	var file bytes.Buffer
	if err := png.Encode(&file, picture); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func newHousehold(t *testing.T) *household {
	t.Helper()
	t.Parallel()
	suite.Chromium(t)
	nd, h := nodetest.New(t, 1, nodetest.Looks).Node(0), &household{page: browser(t)}
	h.road = newLateRoad(t, nd.URL())
	signUp(t, h.page, h.road.URL)
	h.ana = nd.User("ana")
	add := func(where string, data []byte) httpapi.Media {
		t.Helper()
		isMedia := strings.Contains(".wav .mp4 .mkv", path.Ext(where))
		m, err := h.ana.UploadFile(t.Context(), httpapi.File{Name: path.Base(where), Path: where, Beside: !isMedia, Body: bytes.NewReader(data), Size: int64(len(data))})
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	for n, title := range []string{"Dusk", "Noon", "Night", "Dawn", "Rain", "A title of a song that is much too long for the narrow screen of a phone"} {
		h.album = add(fmt.Sprintf("Tide/Blue Hour/%d.wav", n+1), tune(title, "Tide", "Blue Hour", fmt.Sprint(n+1))).AlbumID
	}
	add("Tide/Blue Hour/3.lrc", []byte("[00:00.00]Stars are out\n[00:01.20]Waiting for the last ferry"))
	add("Others/Colours/red.wav", tune("Red", "Others", "Colours", "1"))
	h.film = add("Films/Heat (1995)/Heat.mkv", e2e.OldFilm(t, 10)).ID
	add("Films/Heat (1995)/movie.nfo", []byte("<movie><plot>"+strings.Repeat("A <b>thief</b> &lt;i&gt;meets&lt;/i&gt; a detective. ", 12)+"</plot><genre>Crime</genre><rating>8.3</rating><mpaa>R</mpaa><director>Michael Mann</director><tmdbid>949</tmdbid></movie>"))
	add("Dark/Season 1/S01E01.mp4", e2e.Generated(t, "film.mp4"))
	h.episode = add("Dark/Season 1/S01E02 - Lies.mp4", e2e.Generated(t, "long.mp4"))
	add("Dark/Season 1/S01E02 - Lies.nfo", []byte("<episodedetails><plot>Nobody tells the truth.</plot></episodedetails>"))
	for _, where := range []string{"Films/Heat (1995)/fanart.png", "Dark/fanart.png", "Dark/season01-poster.png", "Tide/Blue Hour/cover.png"} {
		add(where, white(t))
	}
	if err := h.ana.SetPosition(t.Context(), h.episode.ID, httpapi.Progressed{Seconds: new(6.0)}); err != nil {
		t.Fatal(err)
	}
	if _, err := h.ana.AddPlay(t.Context(), "1.wav", httpapi.NewPlay{}); err != nil {
		t.Fatal(err)
	}
	return h
}

// open loads an address of the page, with nothing that plays, and waits for what the selector names.
func (h *household) open(t *testing.T, address string, there chromedp.CSS) {
	t.Helper()
	eval[bool](t, h.page, `addEventListener('pagehide', () => sessionStorage.clear()), true`)
	do(t, h.page, "open "+address, chromedp.Navigate(h.road.URL+address), visible(there))
	eval[bool](t, h.page, listen)
}

// withControl is a click while the key Ctrl is down.
func withControl(sel chromedp.CSS) chromedp.Action[chromedp.Void] {
	return click(sel, chromedp.ButtonModifiers(kb.ModifierCtrl))
}

// heldUntil rests a finger on what the selector names, until the other selector names something.
func heldUntil(sel, until chromedp.CSS) chromedp.Action[chromedp.Void] {
	return func(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
		at, err := middleOf(ctx, t, sel)
		if err == nil {
			_, err = cdp.Call(ctx, t, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchStart", TouchPoints: []*input.TouchPoint{{X: at[0], Y: at[1]}}})
		}
		if err == nil {
			_, err = visible(until)(ctx, t)
		}
		if err == nil {
			_, err = cdp.Call(ctx, t, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchEnd", TouchPoints: []*input.TouchPoint{}})
		}
		return chromedp.Void{}, err
	}
}

// songRow selects the text of a row of songs.
func songRow(n int) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#library [data-name="%d.wav"] .item-text`, n))
}

// TestEverydayTasksTakeFewClicks begins each task on the home page, and counts what the page hears.
func TestEverydayTasksTakeFewClicks(t *testing.T) {
	suite.Long(t)
	h := newHousehold(t)
	page := h.page
	task := func(name string, most int, run func()) {
		t.Helper()
		h.open(t, "/", "#continue")
		eval[bool](t, page, `window.clicks = 0, addEventListener('pointerdown', () => { clicks += 1; }, true), true`)
		run()
		if n := eval[int](t, page, `clicks`); n > most {
			t.Errorf("%s takes %d clicks, want %d", name, n, most)
		}
		noComplaints(t, page)
	}
	isHeard := func(title string) {
		t.Helper()
		isTrue(t, page, title+" is heard", fmt.Sprintf(`heard.includes(%q)`, title))
	}
	hear := func() { // songs are short: what was heard is noted
		eval[bool](t, page, `window.heard = [], addEventListener('playing', () => heard.push(document.querySelector('#audio-title').textContent), true), true`)
	}

	task("what is new", 0, func() {
		isTrue(t, page, "it is in sight", `document.querySelector('#shelf-new [data-collection="Dark"]').getBoundingClientRect().bottom < innerHeight`)
	})
	task("last night's episode", 1, func() {
		do(t, page, "continue", click(`#continue [data-name^="S01E02"] [data-action="play"]`))
		isTrue(t, page, "it resumes, and fills the window", `(film => film.currentTime >= 6 && film.clientWidth === innerWidth && (film.pause(), true))(document.querySelector('#video-player'))`)
	})
	task("a song of which one knows a line", 2, func() {
		hear()
		do(t, page, "search", click("#find"), visible("#library-search:focus"), chromedp.KeyEvent("last ferry"), click(`#quotes [data-name="3.wav"] .item-text`))
		isHeard("Night")
	})
	task("a playlist of six songs", 8, func() {
		do(t, page, "choose them", click(shelf("songs")), withControl(songRow(1)), click(songRow(2)), click(songRow(3)), click(songRow(4)), click(songRow(5)), click(songRow(6)),
			click("#selection-collect"), visible("#sheet-name:focus"), chromedp.KeyEvent("Six"+kb.Enter), hidden("#sheet"))
		if lists, err := h.ana.Playlists(t.Context()); err != nil || len(lists) != 1 || lists[0].Count != 6 {
			t.Errorf("the playlists are %+v, %v, want length 1 and lists[0].Count 6", lists, err)
		}
	})
	task("a film for a friend", 3, func() {
		eval[bool](t, page, `navigator.clipboard.writeText = async (text) => { window.copied = text; }, true`)
		do(t, page, "send a link", click(`#shelf-new [data-name="Heat.mkv"] a`), click(`#collection [data-action="share"]`), click("#share-create"))
		isTrue(t, page, "it is copied", `window.copied?.includes('/w/') === true`)
	})
	task("why a film stutters", 1+1, func() { // after the one that plays it
		h.road.holdAll(".m4s")
		defer h.road.release()
		do(t, page, "ask", click(`#shelf-new [data-name="Heat.mkv"] [data-action="play"]`), click("#video-why"))
		isTrue(t, page, "the page says why, and what helps", `/^Converted for this browser because of MPEG-\d, at [\d.]+× speed\s+(Your connection|The server)/.test(document.querySelector('#playback')?.innerText)`)
	})
	task("a folder of songs", 2-1, func() { // the other one is in the dialog of the system
		folder := filepath.Join(t.TempDir(), "Green")
		if err := os.Mkdir(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(folder, "leaf.wav"), tune("Leaf", "Tide", "Green", "1"), 0o600); err != nil {
			t.Fatal(err)
		}
		eval[bool](t, page, `document.querySelector('#folder-input').addEventListener('click', (event) => { window.asked = true; event.preventDefault(); }), true`)
		do(t, page, "add it", click(".choose-folder"), chromedp.SetUploadFiles(chromedp.CSS("#folder-input"), []string{folder}), visible(`#shelf-new [data-collection="Green"]`))
		isTrue(t, page, "the button had asked for a folder", `window.asked === true`)
	})

	do(t, page, "take a phone", chromedp.EmulateViewport(390, 844))
	task("an album that one plays often", 1, func() {
		hear()
		do(t, page, "play it", click(`#shelf-played [data-collection="Blue Hour"] [data-action="play"]`))
		isHeard("Dusk")
	})
	task("another album", 3, func() {
		hear()
		do(t, page, "play it", click(`#tabs [data-tab="listen"]`), click(collection("Colours")), click(`#collection [data-action="play"]`))
		isHeard("Red")
	})
}

// TestFilmConversionInABrowser reads about a film, keeps it for later, watches some of it beside
// other pages, and removes it from Continue and the history.
func TestFilmConversionInABrowser(t *testing.T) {
	suite.Long(t)
	h := newHousehold(t)
	page := h.page
	text := func(selector string) string {
		return fmt.Sprintf(`document.querySelector(%q)?.innerText.replace(/\s+/g, ' ').trim() ?? ''`, selector)
	}
	h.open(t, "/app/library?show=films", "#library")
	do(t, page, "open the film", click(in("Heat.mkv", "open")), visible(`#how-it-plays[data-method="transcode"]`))
	becomes(t, page, "its facts are there", text("#collection .facts"), "1995 1 min Crime Rating 8.3 R")
	becomes(t, page, "and who made it", text("#people-of"), "Directed by Michael Mann")
	becomes(t, page, "and its id", text("#external-ids a"), "TMDB 949")
	do(t, page, "read all of the plot", click("#plot button"))
	becomes(t, page, "it has no markup", text("#sheet .plot"), strings.TrimSpace(strings.Repeat("A thief meets a detective. ", 12)))
	do(t, page, "look at its details", click("#sheet [data-close]"), hidden("#sheet"), click(`#collection [data-action="more"]`), click(of("details")))
	becomes(t, page, "it has its copy", text("#copies"), "Stored on 1 machine")
	do(t, page, "keep it for later", click("#sheet [data-close]"), hidden("#sheet"), click(`#collection [data-action="later"]`), visible(`#collection [data-action="later"][aria-pressed="true"]`),
		click(shelf("later")), click(in("Heat.mkv", "open")))

	eval[bool](t, page, `addEventListener('playing', ({target}) => { window.began ??= target.currentTime; target.pause(); }, true), true`)
	do(t, page, "begin at a scene", click("#scenes li:nth-child(6) button"))
	isTrue(t, page, "it plays from there", `window.began >= 6`)
	do(t, page, "look around meanwhile", click("#video-size"), click(link("library")), visible("#stage.small"), visible(`#continue [data-name="Heat.mkv"]`),
		click("#video-size"), absent("#stage.small"), click("#video-close"), hidden("#stage"))
	do(t, page, "remove it from Continue", click(`#continue [data-name="Heat.mkv"] [data-action="more"]`), click(of("dismiss")),
		absent(`#continue [data-name="Heat.mkv"]`))
	mentions(t, page, "#toasts > :last-child", "from Continue")
	do(t, page, "take that back", click(undo), visible(`#continue [data-name="Heat.mkv"]`))
	do(t, page, "remove it from the history", click(shelf("history")), click(in("Heat.mkv", "more")), click(of("forget")), absent(in("Heat.mkv", "more")), visible(in("S01E02 - Lies.mp4", "more")))
	do(t, page, "hide a shelf", click(link("settings")), click("#home-later"), click(link("library")), visible("#shelf-new"), absent("#shelf-later"))

	do(t, page, "open a series", click(`#shelf-new [data-collection="Dark"] a`))
	becomes(t, page, "its next episode is marked", text(".episode.next .item-text"), "2. Lies Up next · 1 min left Nobody tells the truth.")
	becomes(t, page, "and is what its button plays", text(`#collection [data-action="play"]`), "Continue with episode 2")
	do(t, page, "see the poster of the season", visible(".hero-poster img"))

	do(t, page, "select songs with a finger", chromedp.EmulateViewport(390, 844, chromedp.EmulateTouch), click(`#tabs [data-tab="listen"]`), click(collection("Blue Hour")),
		heldUntil(songRow(1), "#selection-count"), click(songRow(3)))
	becomes(t, page, "two are selected", text("#selection-count"), "2 selected")
	isTrue(t, page, "none plays", `!document.querySelector('#audio-bar')`)
	eval[bool](t, page, `addEventListener('playing', ({target}) => target.pause(), true), true`) // it is short
	do(t, page, "read the lyrics of one", click("#selection-clear"), click(songRow(3)), visible("#audio-bar"))
	do(t, page, "open the player", click("#audio-large"), click("#lyrics-toggle"), visible("#words"))
	eval[bool](t, page, `history.back(), true`)
	do(t, page, "go back to the album", absent(".bar.large"), visible("#collection"))
	noComplaints(t, page)
}
