package browser_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest/suite"
)

// TestHomeInABrowser opens the page with an empty library, sees it fill, and continues a film.
func TestHomeInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	do(t, page, "be told what to do", click(link("library")), visible("#home-empty"))
	usable(t, page, "an empty library")

	e2e.Upload(t, ana, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "1"))
	do(t, page, "see a new album", visible(`#shelf-new [data-collection="Blue Hour"]`), absent("#home-empty"))
	film := e2e.Upload(t, ana, "film.mp4", e2e.Generated(t, "long.mp4"))
	if err := ana.SetPosition(t.Context(), film.ID, httpapi.Progressed{Seconds: new(6.0)}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "open the page again", chromedp.Navigate(nd.PageURL()), visible(`#continue [data-name="film.mp4"]`))
	eval[bool](t, page, listen)
	usable(t, page, "the home page")
	// The film stays on the page, so that nothing moves; the song is short.
	eval[bool](t, page, `addEventListener('playing', ({target}) => (target.tagName === 'VIDEO' ? target.pause() : (target.playbackRate = 0.1)), true), true`)
	do(t, page, "continue the film", click(`#continue [data-name="film.mp4"] [data-action="play"]`))
	isTrue(t, page, "it resumes", `document.querySelector('#video-player').currentTime >= 6`)
	do(t, page, "play the album", click("#video-close"), click(`#shelf-new [data-collection="Blue Hour"] [data-action="play"]`))
	plays(t, page, "audio dusk.wav")

	do(t, page, "search", chromedp.KeyEvent("/"), visible("#library-search"))
	search(t, page, "blue")
	do(t, page, "find the album and its song", visible(in("dusk.wav", "play")), visible(`#found-albums [data-collection="Blue Hour"]`))
	usable(t, page, "the search")
	noComplaints(t, page)
	for address, there := range map[string]chromedp.CSS{
		"/player.html": "#home", "/app/library?q=dusk": in("dusk.wav", "play"), "/app/search?q=tide": "#best", "/app/library?favourite=true": ".empty", "/app/library?show=recent": `#recent-albums [data-collection="Blue Hour"]`,
	} {
		do(t, page, "open the older address "+address, chromedp.Navigate(nd.PageURL()+address), visible(there))
	}
}
