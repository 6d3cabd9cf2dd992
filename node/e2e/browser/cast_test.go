package browser_test

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

//go:embed testdata/remote.js
var remoteStandIn string

//go:embed testdata/television.html
var televisionPage string

// television is a browser of its own, on a page of another origin, that plays what the
// first page gives it the address of. It has no cookie.
func television(t *testing.T) context.Context {
	t.Helper()
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, televisionPage) })
	mux.HandleFunc("/hls.js", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFile(w, r, "../../../web/vendor/hls.js/hls.js")
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	screen := browser(t)
	do(t, screen, "switch on the television", chromedp.Navigate(server.URL))
	isTrue(t, screen, "it is on", `window.isOn === true`)
	return screen
}

// connect carries what a page and a television say to each other until the test ends.
func connect(t *testing.T, page, screen context.Context) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var wait sync.WaitGroup
	t.Cleanup(func() { cancel(); wait.Wait() })
	wait.Go(func() {
		said := json.RawMessage("null")
		for ctx.Err() == nil {
			commands, err := chromedp.Run(page, chromedp.Evaluate[json.RawMessage](fmt.Sprintf(`window.device?.exchange(%s) ?? []`, said)))
			if err != nil {
				continue
			}
			if said, err = chromedp.Run(screen, chromedp.Evaluate[json.RawMessage](fmt.Sprintf(`exchange(%s)`, commands))); err != nil {
				said = json.RawMessage("null")
			}
			select {
			case <-time.After(100 * time.Millisecond):
			case <-ctx.Done():
			}
		}
	})
}

// watching opens a browser near that television in which ana is signed in at a node.
func watching(t *testing.T, nd *nodetest.Node, screen context.Context) context.Context {
	t.Helper()
	browsing := browser(t)
	if _, err := chromedp.Call(browsing, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: remoteStandIn}); err != nil {
		t.Fatal(err)
	}
	signUp(t, browsing, nd.PageURL())
	connect(t, browsing, screen)
	return browsing
}

// stands waits until something is true of the television's screen.
func stands(t *testing.T, television context.Context, what, expression string) {
	t.Helper()
	isTrue(t, television, what, `(screen => `+expression+`)(document.querySelector('#screen'))`)
}

// TestCastASong has a television play a song's file, and takes it back.
func TestCastASong(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	nd, screen := nodetest.New(t, 1).Node(0), television(t)
	browsing := watching(t, nd, screen)
	e2e.Upload(t, nd.User("ana"), "song.mp3", e2e.Tone(t, "song.mp3", 60))
	do(t, browsing, "play a song", click(in("song.mp3", "play")))
	do(t, browsing, "have the television play it", click("#cast"))
	stands(t, screen, "it plays the file", `!screen.paused && screen.currentTime > 3 && !addresses.at(-1).includes('.m3u8')`)
	eval[bool](t, browsing, `device.leave(), true`) // the page knows where it was a moment ago
	isTrue(t, browsing, "the song is in the page again, at its place, and waits", `(song => song.paused && song.currentTime > 2)(document.querySelector('#audio-player'))`)
	noComplaints(t, browsing)
}

// TestCastAFilm has a television play a film that browsers get in pieces by a
// script, and takes it back. Meanwhile the page's node dies.
func TestCastAFilm(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	m, screen := nodetest.New(t, 3), television(t)
	browsing := watching(t, m.Node(0), screen)
	e2e.Upload(t, m.Node(1).User("ana"), "old.mkv", e2e.OldFilm(t, 90))

	do(t, browsing, "play a film", click(in("old.mkv", "play")))
	moves(t, browsing, "#video-player")
	choose(t, browsing, "captions", "s3")
	do(t, browsing, "have the television play it", click("#cast"), visible("#video-cast"))
	stands(t, screen, "it plays", `!screen.paused && screen.currentTime > 2.5 && screen.currentTime < 60`)
	stands(t, screen, "it has the subtitles that were chosen", `hls.subtitleTracks.length === 1 && new URL(addresses.at(-1)).searchParams.get('captions') === 's3'`)
	isTrue(t, browsing, "the page is silent", `document.querySelector('#video-player').paused`)
	do(t, browsing, "pause it from the page", click("#audio-play"))
	stands(t, screen, "it is paused", `screen.paused`)
	eval[bool](t, screen, `(screen => { screen.play(); screen.volume = 0.3; return true; })(document.querySelector('#screen'))`)
	isTrue(t, browsing, "the page shows what was done at the television", `document.querySelector('#audio-play').ariaLabel === 'Pause' && document.querySelector('#audio-volume').value === '0.3'`)
	eval[bool](t, browsing, `(seek => { seek.value = 60; return seek.dispatchEvent(new Event('input', {bubbles: true})) && seek.dispatchEvent(new Event('change', {bubbles: true})); })(document.querySelector('#audio-seek'))`)
	stands(t, screen, "it goes where the page says", `screen.currentTime > 60 && !screen.paused`)

	dead := m.Node(0).URL()
	m.Node(0).Kill()
	stands(t, screen, "it has an address of another node, and goes on", fmt.Sprintf(`!addresses.at(-1).startsWith(%q) && screen.currentTime > 61 && !screen.paused && screen.readyState > 2`, dead))
	eval[bool](t, browsing, `device.leave(), true`)
	isTrue(t, browsing, "the film is in the page again, at its place, and waits", `(film => film.paused && film.currentTime > 60 && film.readyState > 1)(document.querySelector('#video-player'))`)
	do(t, browsing, "go on here", click("#audio-play"))
	isTrue(t, browsing, "it does", `(film => !film.paused && film.currentTime > 62)(document.querySelector('#video-player'))`)
	noComplaints(t, browsing)
}
