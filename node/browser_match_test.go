package node_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node"
	"malla/node/metadata"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestChoosingAMatchInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	needsChromium(t)
	tmdb := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { // one answer for searches and details
		fmt.Fprint(w, `{"overview":"A thief and a detective.","results":[{"id":1,"title":"Heat","release_date":"1995-01-01","overview":"A summer."},{"id":2,"title":"Heat","release_date":"1995-12-15","overview":"A thief and a detective."}]}`)
	}))
	t.Cleanup(tmdb.Close)
	nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Metadata = metadata.Services{TMDB: tmdb.URL, TMDBImages: tmdb.URL} }).Node(0)
	nd.Set(nd.Admin(), map[string]any{"tmdb_key": "key"})
	page := browser(t)
	signUp(t, page, nd.PageURL())
	film := bring(t, nd.User("ana"), "Heat (1995).mp4", uprightFilm(t))
	do(t, page, "choose a match", chromedp.Navigate(nd.PageURL()+"/app/library?film="+film.ID), click(`#match-note [data-action="match"]`), click(`#sheet [name="match"][value="2"]`))
	do(t, page, "save it", click(confirm), visible("#plot"), visible(".notes .attribution"))
	do(t, page, "undo it", click(`#collection [data-action="more"]`), click(`#menu [data-action="match"]`), click(`#sheet [name="match"][value=""]`), click(confirm), absent("#plot"))
}
