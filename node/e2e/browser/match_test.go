package browser_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node"
	"malla/node/e2e"
	"malla/node/metadata"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestChoosingAMatchInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	tmdb := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { // one answer for searches and details
		fmt.Fprint(w, `{"overview":"A thief and a detective.","results":[{"id":1,"title":"Heat","release_date":"1995-01-01","overview":"A summer."},{"id":2,"title":"Heat","release_date":"1995-12-15","overview":"A thief and a detective."}]}`)
	}))
	t.Cleanup(tmdb.Close)
	nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Metadata = metadata.Services{TMDB: tmdb.URL, TMDBImages: tmdb.URL} }).Node(0)
	nd.Set(nd.Admin(), map[string]any{"tmdb_key": "key"})
	page := browser(t)
	signUp(t, page, nd.PageURL())
	film := e2e.Put(t, nd.User("ana"), "Heat (1995).mp4", uprightFilm(t))
	do(t, page, "choose a match", chromedp.Navigate(nd.PageURL()+"/app/library?film="+film.ID), click(`#match-note [data-action="match"]`), click(`#sheet [name="match"][value="2"]`))
	do(t, page, "save it", click(confirm), visible("#plot"), visible(".notes .attribution"))
	do(t, page, "undo it", click(`#collection [data-action="more"]`), click(`#menu [data-action="match"]`), click(`#sheet [name="match"][value=""]`), click(confirm), absent("#plot"))
}

func TestMatchesHaveMorePagesInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	tmdb := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const film = `{"id":%d,"title":"Heat","release_date":"1995-01-01"}`
		last := map[string]int{"": 2, "2": 3}[r.URL.Query().Get("page")]
		fmt.Fprintf(w, `{"total_pages":2,"results":[`+film+","+film+`]}`, 1, last)
	}))
	t.Cleanup(tmdb.Close)
	nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Metadata = metadata.Services{TMDB: tmdb.URL, TMDBImages: tmdb.URL}
	}).Node(0)
	nd.Set(nd.Admin(), map[string]any{"tmdb_key": "key"})
	page := browser(t)
	signUp(t, page, nd.PageURL())
	film := e2e.Put(t, nd.User("ana"), "Heat (1995).mp4", uprightFilm(t))
	const offered = `[...document.querySelectorAll('#sheet [name="match"]')].map((one) => one.value + (one.checked ? '*' : '')).join()`
	do(t, page, "open the dialog", chromedp.Navigate(nd.PageURL()+"/app/library?film="+film.ID), click(`#match-note [data-action="match"]`))
	do(t, page, "choose one, and load more", click(`#sheet [name="match"][value="2"]`), click("#match-more"), absent("#match-more"))
	becomes(t, page, "each film is listed once, and the choice stays", offered, "1,2*,3,")
	do(t, page, "search again", click("#match-search"), present("#match-more"))
	becomes(t, page, "the list starts over", offered, "1,2*,")
}

func TestAboutCreditsTMDBInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, _ := signedIn(t)
	do(t, page, "open About", to("about"), visible("#settings .attribution"))
	const loaded = `String(document.querySelector('#settings .attribution img[alt="TMDB"]').naturalWidth > 0)`
	becomes(t, page, "the logo is shown", loaded, "true")
	const notice = "This product uses TMDB and the TMDB APIs but is not endorsed, certified, or otherwise approved by TMDB."
	becomes(t, page, "the notice is shown", `document.querySelector('#settings .attribution').textContent`, notice)
}
