package browser_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestFavouritesInABrowser marks songs, an album and what plays as favourites, looks at
// them, and hears a song to its end.
func TestFavouritesInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	for _, song := range [][4]string{{"dusk.wav", "Dusk", "Tide", "Blue Hour"}, {"noon.wav", "Noon", "Tide", "Blue Hour"}, {"red.wav", "Red", "Others", "Colours"}} {
		e2e.Upload(t, ana, song[0], tune(song[1], song[2], song[3], "1"))
	}
	pressed := func(selector chromedp.CSS) chromedp.Action[chromedp.Void] {
		return present(selector + `[aria-pressed="true"]`)
	}
	heart := func(name string) chromedp.CSS {
		return chromedp.CSS(fmt.Sprintf(`#library [data-name=%q] .heart`, name))
	}

	do(t, page, "like a song", click(shelf("songs")), click(in("noon.wav", "favourite")), pressed(heart("noon.wav")))
	do(t, page, "and another by its menu", click(in("red.wav", "more")), click(of("like")), pressed(heart("red.wav")))
	do(t, page, "see only those", click("#library-filter"), click("#library-favourite"), absent(in("dusk.wav", "more")))
	becomes(t, page, "the favourites are there", rowsOf, "noon.wav red.wav")
	usable(t, page, "favourites")
	do(t, page, "one is none any more, by the keyboard", chromedp.Focus(heart("red.wav")), chromedp.KeyEvent(kb.Enter), present(heart("red.wav")+`[aria-pressed="false"]`))

	do(t, page, "look at albums", click(shelf("albums")), visible(".empty"), click("#library-favourite"), click(collection("Blue Hour")),
		click("#collection .heart"), pressed("#collection .heart"), click(shelf("albums")), pressed(`[data-collection="Blue Hour"] .heart`))
	do(t, page, "look at an artist", click(shelf("artists")), click(collection("Tide")), click("#collection .heart"), pressed("#collection .heart"))

	do(t, page, "play a song to its end", click(shelf("songs")), click(in("red.wav", "play")), click("#audio-bar .heart"), pressed("#audio-bar .heart"), pressed(heart("red.wav")))
	nodetest.Eventually(t, "the play is counted", func() error {
		song, err := ana.Info(context.Background(), "red.wav")
		if err == nil && song.Plays != 1 {
			err = fmt.Errorf("it was played %d times", song.Plays)
		}
		return err
	})

	do(t, page, "play all by chance", click("#library-shuffle"), click("#playlist-toggle"), present(`#tracks [data-track="dusk.wav"]`), present(`#tracks [data-track="noon.wav"]`), click("#playlist-toggle"))
	byRules(t, page, ana)
	noComplaints(t, page)
}

// byRules gives songs genres, looks at one of them, and makes a playlist that rules choose.
func byRules(t *testing.T, page context.Context, ana *httpapi.Client) {
	t.Helper()
	for name, genre := range map[string]string{"dusk.wav": "Jazz", "noon.wav": "Jazz", "red.wav": "Rock"} {
		if _, err := ana.Edit(t.Context(), name, httpapi.MediaChange{Tags: map[string]*string{"genre": &genre}}); err != nil {
			t.Fatal(err)
		}
	}
	becomes(t, page, "there are genres", `[...document.querySelector('#library-genre')?.options ?? []].map((one) => one.value).join(' ')`, " Jazz Rock")
	eval[bool](t, page, `(select => { select.value = 'Jazz'; return select.dispatchEvent(new Event('change', {bubbles: true})); })(document.querySelector('#library-genre'))`)
	becomes(t, page, "its songs are there", rowsOf, "dusk.wav noon.wav")
	do(t, page, "make a playlist by rules", anyShelf("playlists"), click("#playlist-rules"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Jazz that I like"),
		chromedp.SendKeys(chromedp.CSS("#sheet-genre"), "jazz"), click("#sheet-favourite"))
	usable(t, page, "rules")
	do(t, page, "see what it has", click(confirm), hidden("#sheet"), visible("#collection"))
	becomes(t, page, "it has what follows the rules", rowsOf, "noon.wav")
	do(t, page, "change the rules", click(`#collection [data-action="more"]`), click(of("rules")), click("#sheet-favourite"), click(confirm), hidden("#sheet"))
	becomes(t, page, "it has all of the genre", rowsOf, "dusk.wav noon.wav")
	usable(t, page, "a playlist by rules")
}
