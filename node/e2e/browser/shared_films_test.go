package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
)

func TestSharedFilmOutlastsItsFileInABrowser(t *testing.T) {
	_, page, ana := signedIn(t)
	const old, next, option = "Tide (2020) - 720p.mp4", "Tide (2020) - 1080p.mp4", `#sheet [name="any_version"]`
	first := putVersion(t, ana, old, "160x90").ID
	link := linked(t, page, nil, click(shelf("films")), click(in(old, "more")), click(of("share")), click("#share-more"), click(option))
	do(t, page, "share it with everyone", click(in(old, "more")), click(of("open")), click(`#sheet [value="everyone"]`), click(option),
		click(confirm), hidden("#sheet"))
	if _, err := ana.Delete(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	e2e.Put(t, ana, "Films/"+next, tide(t, "320x180"))
	nodetest.Eventually(t, "the new file is shared", func() error {
		all, err := ana.Shares(t.Context())
		if err == nil && (len(all) != 1 || all[0].Media != next) {
			err = fmt.Errorf("got %+v", all)
		}
		return err
	})
	do(t, page, "see who has the new file", click(in(next, "more")), click(of("open")), present(`#grants [data-user="everyone"]`),
		click("#sheet [data-close]"), hidden("#sheet"))
	do(t, page, "see the option of the link", to("links"), click(`#links [data-action="change"]`), present(option+":checked"))
	noComplaints(t, page)
	do(t, page, "play the link", chromedp.Navigate(link), click("#link-play"))
	moves(t, page, "#video-player")
	becomes(t, page, "the width of the new version", `String(document.querySelector('#video-player').videoWidth)`, "320")
}
