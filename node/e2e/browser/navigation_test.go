package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestSetupToConvertedFilmTakesAtMostFiveClicks(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	nd, page := nodetest.New(t, 1).Node(0), browser(t)
	film := nodetest.File(t, "film.mp4", e2e.Generated(t, "film.mp4"))
	setup, _ := nd.SetupURL()
	createAccount(t, page, setup, "root", "correct horse")
	do(t, page, "see the first step", visible(`#guide[data-step="convert"] [data-drop="convert"]`))
	usable(t, page, "the first step")
	do(t, page, "choose a film", click("#convert-pick"), chromedp.SetUploadFiles(chromedp.CSS("#convert-input"), []string{film}),
		visible(seen("conversions")), click("#tray-more"))
	do(t, page, "convert it", click("#convert-submit"), hidden("#convert-dialog"), visible(`#jobs [data-status="completed"] [data-action="download"]`))
	if clicks := eval[int](t, page, `clicks`); clicks > 5 {
		t.Errorf("got %d clicks from the setup to the converted film, want at most 5", clicks)
	}

	do(t, page, "find the next step on Home", click(link("library")), visible(`#guide[data-step="media"]`))
	do(t, page, "look into the library", to("everything"))
	mentions(t, page, "#shelves", "Nothing here yet")
	noComplaints(t, page)
}

func TestNavigationListsOnlySectionsWithContent(t *testing.T) {
	nd, page, ana := signedIn(t)
	const sections = `[...document.querySelectorAll('#library-views a')].map((a) => a.dataset.show).join(' ')`
	const tabs = `[...document.querySelectorAll('#tabs a')].map((a) => a.dataset.tab).join(' ')`
	do(t, page, "see an empty Home", click(link("library")), visible("#home-empty #convert-pick"))
	becomes(t, page, "Convert comes first", `document.querySelector('#nav :is(a, button)').pathname`, "/app/conversions")
	becomes(t, page, "no section is listed", sections, "")
	becomes(t, page, "phones have three tabs", tabs, "convert home yours")

	do(t, page, "create a first playlist", click("#nav-more"), visible(shelf("films")+":focus"), click(shelf("playlists")))
	do(t, page, "name it", click("#playlist-new"), paste("#sheet-name", "Mix"), click(confirm), visible(collection("Mix")), click(link("library")),
		chromedp.Reload(), visible("#home"))
	eval[bool](t, page, listen)
	becomes(t, page, "the playlist has a section", sections, "playlists")
	e2e.Upload(t, ana, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "1"))
	e2e.Upload(t, ana, "Heat (1995).mp4", e2e.Generated(t, "film.mp4"))
	const filled = "films albums artists songs playlists folders"
	becomes(t, page, "sections appear with their content", sections, filled)
	becomes(t, page, "phones have five tabs", tabs, "convert home watch listen yours")

	do(t, page, "convert from the film's page", click(shelf("films")), click(in("Heat (1995).mp4", "open")),
		click(`#collection [data-action="convert"]`), visible(`#convert-dialog[data-layout="film"]`))
	noComplaints(t, page)

	do(t, page, "open an empty section by its address", chromedp.Navigate(nd.PageURL()+"/app/library?show=series"), present(shelf("series")))
	if got, want := eval[string](t, page, sections), "films series albums artists songs playlists folders"; got != want {
		t.Errorf("the side bar starts with %q, want %q", got, want)
	}
	do(t, page, "take a small phone", chromedp.EmulateViewport(320, 640))
	for _, language := range []string{"es", "en"} {
		eval[bool](t, page, `document.querySelector('#lang-toggle').click(), true`)
		do(t, page, "choose "+language, present(chromedp.CSS(fmt.Sprintf(`html[lang=%q]`, language))))
		isTrue(t, page, "the tabs fit in "+language, `[...document.querySelectorAll('#tabs a')].every((a) => a.scrollWidth <= a.clientWidth)`)
	}
	do(t, page, "search from Watch", click("#phone-search"), visible("#library-search:focus"))
}
