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
	add := func(name, size string) string {
		return e2e.Put(t, ana, "Films/"+name, e2e.Encode(t, "tide.mp4", "-f", "lavfi", "-i", "testsrc2=r=5:d=30:s="+size, "-pix_fmt", "yuv420p")).ID
	}
	first := add(old, "160x90")
	link := linked(t, page, nil, click(shelf("films")), click(in(old, "more")), click(of("share")), click("#share-more"), click(option))
	do(t, page, "share it with everyone", click(in(old, "more")), click(of("open")), click(`#sheet [value="everyone"]`), click(option),
		click(confirm), hidden("#sheet"))
	if _, err := ana.Delete(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	add(next, "320x180")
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
