package browser_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestHouseholdInABrowser has an administrator show their library to everybody, and makes ana
// somebody who only watches and listens: she finds its songs without choosing whose, and
// is offered nothing that she may not do. A child sees nothing of it.
func TestHouseholdInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	nd := nodetest.New(t, 1).Node(0)
	e2e.Upload(t, nd.Admin(), "heat.wav", tune("Heat", "Tide", "Blue Hour", "1"))
	nd.User("ana")
	page := browser(t)
	role := func(name string) {
		t.Helper()
		do(t, page, "make ana a "+name, to("people"), click(`[data-user="ana"] [data-action="more"]`), click(`#menu [data-action="role"]`),
			click(chromedp.CSS(`#sheet [name="role"][value="`+name+`"]`)), click(confirm), hidden("#sheet"))
	}
	signIn(t, page, nd.PageURL()+allFiles, "root")
	do(t, page, "make the library that of the house", to("people"), click(`[data-user="root"] [data-action="more"]`), click(`#menu [data-action="house"]`), click(confirm))
	becomes(t, page, "it is marked", `String(document.querySelector('[data-user="root"]').innerText.includes('Family library'))`, "true")
	role("viewer")
	noComplaints(t, page)
	do(t, page, "sign out", click("#logout"), visible("#login-user"))

	signIn(t, page, nd.PageURL()+allFiles, "ana")
	do(t, page, "play a song of the house", click(in("heat.wav", "play")))
	moves(t, page, "#audio-player")
	if offered := eval[int](t, page, `document.querySelectorAll('#file-input, #folder-input, #library-open, #library-whose, [data-show=links], [data-show=trash], #nav a[href="/app/conversions"], #library :is([data-action=convert], [data-action=share], [data-action=delete])').length`); offered > 0 {
		t.Errorf("%d things are offered that ana may not do, want 0", offered)
	}
	do(t, page, "find its album, and its folder", click(shelf("albums")), visible(`#library [data-collection="Blue Hour"]`),
		click(shelf("folders")), click(`[data-library="root"] a`), click(`[data-folder="Tide"] a`), click(`[data-folder="Blue Hour"] a`), visible(in("heat.wav", "play")))
	do(t, page, "make a playlist", anyShelf("playlists"), click("#playlist-new"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Mine"), click(confirm), visible(`#library [data-collection="Mine"]`))
	noComplaints(t, page)
	do(t, page, "sign out again", click("#logout"), visible("#login-user"))

	signIn(t, page, nd.PageURL()+allFiles, "root")
	role("child")
	do(t, page, "set an age limit", click(`[data-user="ana"] [data-action="more"]`), click(`#menu [data-action="age"]`), visible("#sheet-age:focus"))
	eval[string](t, page, `document.querySelector('#sheet-age').value = '12'`)
	do(t, page, "save it", click(confirm), hidden("#sheet"))
	isTrue(t, page, "it is shown", `document.querySelector('[data-user="ana"]').innerText.includes('up to age 12')`)
	do(t, page, "sign out at last", click("#logout"), visible("#login-user"))
	signIn(t, page, nd.PageURL()+allFiles, "ana")
	do(t, page, "see what was chosen for a child: nothing yet", visible(".empty"), absent(in("heat.wav", "play")))
	noComplaints(t, page)
}
