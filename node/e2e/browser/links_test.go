package browser_test

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
)

// linked makes a link in the library's page, with what the fields of the dialog are set
// to, and returns its address.
func linked(t *testing.T, page context.Context, fields map[string]string, open ...chromedp.Action[chromedp.Void]) string {
	t.Helper()
	do(t, page, "open the dialog of a link", append(open, visible(confirm))...)
	for id, value := range fields {
		do(t, page, "fill in "+id, chromedp.SetValue(chromedp.CSS("#sheet-"+id), value))
	}
	do(t, page, "make the link", click(confirm), visible("#link-made"))
	address := eval[string](t, page, `document.querySelector('#link-made').value`)
	if feed := eval[string](t, page, `document.querySelector('#feed-made')?.value ?? ''`); feed != address+"/feed" && fields["password"] != "" {
		t.Errorf("the feed of %s is at %q", address, feed)
	}
	do(t, page, "close that", click("#sheet [data-close]"), hidden("#sheet"))
	return address
}

// linksOfAllKinds makes a link with a password and one by which others send files, uses
// both as a stranger, and looks at them in the list.
func linksOfAllKinds(t *testing.T, page, stranger context.Context, name string) {
	t.Helper()
	locked := linked(t, page, map[string]string{"title": "A secret", "password": "correct horse", "downloads": "1"}, click(in(name, "more")), click(of("share")), click("#share-more"))
	do(t, stranger, "open a link with a password", chromedp.Navigate(locked), chromedp.SendKeys(chromedp.CSS("#link-password"), "wrong horse"), click("#link-open"))
	becomes(t, stranger, "what a wrong password gets", `document.querySelector('#link [role=alert]')?.innerText ?? ''`, "Contraseña incorrecta. Inténtalo de nuevo.")
	usable(t, stranger, "the page that asks for a password")
	do(t, stranger, "give the right one", chromedp.SetValue(chromedp.CSS("#link-password"), "correct horse"), click("#link-open"), click("#link-play"))
	moves(t, stranger, "#video-player")

	do(t, page, "look at the links", to("links"))
	inbox := linked(t, page, map[string]string{"title": "For ana"}, click("#links-inbox"))
	do(t, stranger, "send a file", chromedp.Navigate(inbox), chromedp.SetUploadFiles(chromedp.CSS("#inbox-files"), []string{nodetest.File(t, "gift.wav", e2e.Sound(1))}),
		visible(`#inbox [data-name="gift.wav"][data-state="done"]`))
	usable(t, stranger, "the page that takes files")

	do(t, page, "look at the links again", to("trash"), to("links"))
	becomes(t, page, "how often they were used", `[...document.querySelectorAll('#links .item-sub')].map(one => one.innerText.match(/1 of 1|KB of/)?.[0] ?? '').join()`, ",1 of 1,KB of")
	usable(t, page, "the list of links")
	do(t, page, "end one", click(`#links li:last-child [data-action="revoke"]`), absent(`#links li:nth-child(3)`))
	do(t, page, "see the file", to("everything"), visible(in("gift.wav", "play")))
}

// seenByStrangers plays a film on the page of its link, in two languages, and opens a
// link that leads nowhere.
func seenByStrangers(t *testing.T, page context.Context, link string) {
	t.Helper()
	do(t, page, "open the page of the link", chromedp.Navigate(link))
	eval[bool](t, page, listen)
	do(t, page, "play it there", click("#link-play"))
	moves(t, page, "#video-player")
	becomes(t, page, "who shared it", `document.querySelector('.linked-about span').innerText`, "Shared by ana")
	do(t, page, "read it in Spanish", click("#lang-toggle"))
	becomes(t, page, "who shared it, in Spanish", `document.querySelector('.linked-about span').innerText`, "Compartido por ana")
	usable(t, page, "the page of a link")
	noComplaints(t, page)
	do(t, page, "open a link that is none", chromedp.Navigate(link[:len(link)-4]+"none"), visible("#link-gone"))
	becomes(t, page, "what it says", `document.querySelector('#link-gone h1').innerText`, "Enlace no encontrado")
}
