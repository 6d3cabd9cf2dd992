package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// inThreeHomes puts each of three nodes into its own zone.
func inThreeHomes(i int, cfg *node.Config) { cfg.Zone = []string{"Madrid", "Lima", "<b>Oslo</b>"}[i] }

// reads waits until the first element that matches a selector has the given text.
func reads(t *testing.T, page context.Context, selector, want string) {
	t.Helper()
	becomes(t, page, "the text of "+selector, fmt.Sprintf(`document.querySelector(%q)?.textContent ?? ''`, selector), want)
}

// TestSeveralHomesInABrowser keeps copies in one of three homes, and keeps using that home while
// the other two are offline.
func TestSeveralHomesInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 3, inThreeHomes)
	page := browser(t)
	signUp(t, page, m.Node(0).PageURL())
	ana := m.Node(0).User("ana")
	m.Node(0).Set(m.Node(0).Admin(), map[string]any{"offline": true})
	e2e.Upload(t, ana, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "1"))
	film := e2e.Generated(t, "film.mp4")
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "S01E01.mp4", Path: "TV/Dark/Season 1/S01E01.mp4", Body: bytes.NewReader(film), Size: int64(len(film))}); err != nil {
		t.Fatal(err)
	}
	keepsCopies(t, page, ana)
	do(t, page, "open the details", to("everything"), click(in("dusk.wav", "more")), click(of("details")))
	isTrue(t, page, "they name this home", `Boolean(document.querySelector('#copies-homes')?.textContent.includes('Madrid'))`)
	do(t, page, "close them", click("#sheet [data-close]"), hidden("#sheet"))

	m.Node(1).Kill()
	m.Node(2).Kill()
	changesOffline(t, page)
	noComplaints(t, page)

	do(t, page, "open the page while its node is offline", chromedp.Navigate(m.Node(0).PageURL()+"/app/dashboard"), visible("#sync-offline"),
		visible(`[data-home="Lima"][data-link="offline"]`), to("everything"))
	eval[bool](t, page, listen)
	reads(t, page, "#sync-waiting", "2 changes waiting to sync")
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "noon.wav", tune("Noon", "Tide", "Blue Hour", "2"))}),
		visible(row("noon.wav", "unsynced")), visible("#sync-uploads"), absent(`#library [data-name="noon.wav"]`), visible(`#library [data-name="dusk.wav"] [data-waiting]`))
	usable(t, page, "waiting changes")

	m.Node(1).Restart()
	do(t, page, "see everything sync", visible(row("noon.wav", "done")), visible(`#library [data-name="noon.wav"]`), absent("#sync .banner"), absent("[data-waiting]"), present(`#library [data-name="dusk.wav"] .heart[aria-pressed="true"]`),
		click(shelf("playlists")), visible(collection("Evening")), absent("[data-waiting]"))
	noComplaints(t, page)
}

// keepsCopies keeps an album, a series and a folder in this home, and stops keeping two of them.
func keepsCopies(t *testing.T, page context.Context, ana *httpapi.Client) {
	t.Helper()
	const pin, unpin = `#collection [data-action="pin"]`, `#collection [data-action="unpin"]`
	do(t, page, "keep a series", click(shelf("series")), click(collection("Dark")), click(pin), visible(unpin))
	do(t, page, "keep an album", click(shelf("albums")), click(collection("Blue Hour")), click(pin), visible(unpin))
	do(t, page, "stop keeping it", click(unpin), click(confirm), visible(pin))
	do(t, page, "keep a folder", click(shelf("folders")), click(`[data-folder="TV"] [data-action="more"]`), click(of("pin")), visible(`[data-folder="TV"] .badge`),
		click(`[data-folder="TV"] a`), visible(`.folder-pin [data-action="unpin"]`), click(`[data-folder="Dark"] a`), visible("#pinned-above"))
	do(t, page, "see the homes", to("dashboard"), visible(`[data-home="Madrid"][data-link="here"] [data-pin="Dark"]`), visible(`[data-home="Lima"]:not([data-link="offline"])`))
	reads(t, page, `[data-home$="Oslo</b>"] h3`, "<b>Oslo</b>")
	usable(t, page, "the homes")
	do(t, page, "stop keeping the series", click(`[data-pin="Dark"] [data-action="unpin"]`), click(confirm), absent(`[data-pin="Dark"]`))
	pins, err := ana.Pins(t.Context())
	var kept []string
	for _, p := range pins {
		kept = append(kept, p.Name+" in "+p.Zone)
	}
	if want := []string{"TV in Madrid"}; err != nil || !slices.Equal(kept, want) {
		t.Errorf("the mesh keeps %q, %v, want kept %q", kept, err, want)
	}
}

// changesOffline makes two changes that can wait, and tries one that cannot.
func changesOffline(t *testing.T, page context.Context) {
	t.Helper()
	reads(t, page, "#sync-offline", "You're offline. You can play everything stored here.")
	do(t, page, "mark a favourite", hidden("#banner"), click(in("dusk.wav", "favourite")), visible(`#library [data-name="dusk.wav"] [data-waiting]`))
	reads(t, page, "#sync-waiting", "1 change waiting to sync")
	do(t, page, "create a playlist", anyShelf("playlists"), click("#playlist-new"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Evening"), click(confirm),
		visible(`[data-collection="Evening"] [data-waiting]`))
	do(t, page, "try to create a folder", anyShelf("folders"), click("#folder-new"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "New"), click(confirm))
	reads(t, page, "#sheet .notice", "You can't do this while you're offline. Try again when the connection is back.")
}
