package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestSharedAlbumNamesItsMissingSongsInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	add := func(path, track string) httpapi.Media {
		return e2e.Put(t, ana, path, e2e.Encode(t, "song.mp3", "-f", "lavfi", "-i", "sine=d=1",
			"-metadata", "artist=Ana", "-metadata", "album=Soup", "-metadata", "track="+track))
	}
	album := add("Released/Rain.mp3", "1").AlbumID
	if _, err := ana.MakeShare(t.Context(), httpapi.NewShare{Album: album}); err != nil {
		t.Fatal(err)
	}
	openDialog := func() {
		do(t, page, "open the dialog", chromedp.Navigate(nd.PageURL()+"/app/library?album="+album),
			click(`#collection [data-action="more"]`), click(`#menu [data-action="open"]`))
	}
	openDialog()
	do(t, page, "share the album", click(`#sheet [value="everyone"]`), click(confirm), hidden("#sheet"))
	const private = "Private/Snow.mp3"
	add(private, "2")
	nodetest.Eventually(t, "the link leaves the song out", func() error {
		if links, err := ana.Shares(t.Context()); err != nil || links[0].LeftOut != 1 {
			return fmt.Errorf("got %+v, %v", links, err)
		}
		return nil
	})
	complete := func() {
		t.Helper()
		becomes(t, page, "the offer names the song", `document.querySelector('.left-out ul')?.textContent ?? ''`, private)
		do(t, page, "add it", click(`[data-action="complete"]`), absent(".left-out"))
	}
	openDialog()
	complete()
	do(t, page, "list the links", chromedp.Navigate(nd.PageURL()+"/app/library?show=links"))
	complete()
}
