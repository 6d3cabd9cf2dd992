package browser_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/web"
)

// soon waits until a promise in the page gives true.
func soon(t *testing.T, page context.Context, what, expression string) {
	t.Helper()
	nodetest.Eventually(t, what, func() error {
		if done, err := chromedp.Run(page, chromedp.Evaluate[bool](expression, chromedp.EvalAwaitPromise)); err != nil || !done {
			return fmt.Errorf("%s: %v, %v", expression, done, err)
		}
		return nil
	})
}

// pageIsKept is true once the service worker has all of the page.
const pageIsKept = `caches.match('/app/library').then((page) => Boolean(page && navigator.serviceWorker.controller))`

// TestOfflineAlbumPlaysWithoutANetwork keeps a book on the device and hears it while its node is gone, which then learns how far that was.
func TestOfflineAlbumPlaysWithoutANetwork(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	nd, page := nodetest.New(t, 1).Node(0), browser(t)
	road := newBadRoad(t, nd.URL()) // the node comes back at another port
	signUp(t, page, road.URL)
	ana := nd.User("ana")
	e2e.Upload(t, ana, "one.mp3", e2e.Tone(t, "one.mp3", 90, "genre=Audiobook", "album=Night", "artist=Reader"))
	do(t, page, "keep it", click(shelf("books")), click(`#library [data-collection="Night"] a`), click(`#collection [data-action="keep"]`), visible(`#collection [data-action="kept"]`))
	soon(t, page, "the page is kept, too", pageIsKept)
	noComplaints(t, page)

	nd.Kill()
	do(t, page, "open the page without its node", chromedp.Navigate(road.URL+"/app/library"), click(`#device [data-kept="Night"] [data-action="play"]`))
	plays(t, page, "audio one.mp3")
	usable(t, page, "what the device keeps")
	do(t, page, "go on and pause", click("#audio-on"))
	isTrue(t, page, "it went on", `[...document.querySelectorAll('audio')].some(({currentTime}) => currentTime > 30)`)
	do(t, page, "pause", click("#audio-play"))

	nd.Restart()
	road.leadTo(t, nd.URL())
	ana = nd.User("ana")
	nodetest.Eventually(t, "the mesh knows where one stopped", func() error {
		if item, err := ana.Info(t.Context(), "one.mp3"); err != nil || item.Position < 30 {
			return fmt.Errorf("it is at %v, %v", item.Position, err)
		}
		return nil
	})
	do(t, page, "open the library again", click("#device-back"), to("everything"), visible(in("one.mp3", "play")))
	do(t, page, "sign out", click("#logout"), visible("#login-user"))
	soon(t, page, "nothing is left on the device", `caches.keys().then((names) => !names.includes('malla.kept'))`)
}

// TestOfflinePageIsNeverOutdated upgrades a page that the browser keeps, and opens it without its node.
func TestOfflinePageIsNeverOutdated(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS("../../../web")); err != nil {
		t.Fatal(err)
	}
	var slow atomic.Pointer[chan struct{}] // views wait for it
	handler := web.DevHandler(folder)
	pages := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if until := slow.Load(); until != nil && strings.HasPrefix(r.URL.Path, "/app/") {
			<-*until
		}
		handler.ServeHTTP(w, r)
	}))
	defer pages.Close()
	page := browser(t)
	do(t, page, "open the page", chromedp.Navigate(pages.URL+"/app/settings"), visible(seen("settings")))
	soon(t, page, "it is kept", `navigator.serviceWorker.register('/worker.js').then(() => `+pageIsKept+`)`)

	upgrade := func(mark string) {
		t.Helper()
		name := filepath.Join(folder, "pages/app.html")
		text, err := os.ReadFile(name)
		if err == nil {
			err = os.WriteFile(name, []byte(strings.Replace(string(text), `<html `, `<html `+mark+` `, 1)), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	upgrade("data-new")
	do(t, page, "open it after an upgrade", chromedp.Reload(), visible(seen("settings")), present("html[data-new]"))
	soon(t, page, "the new one is kept", `caches.match('/app/library').then((page) => page.text()).then((text) => text.includes('data-new'))`)

	upgrade("data-newer")
	answer := make(chan struct{})
	slow.Store(&answer)
	do(t, page, "open it while its node is slow", chromedp.Reload(), visible(seen("settings")), present("html[data-new]:not([data-newer])"))
	slow.Store(nil)
	close(answer)
	do(t, page, "see the new one as soon as it comes", present("html[data-newer]"))

	pages.CloseClientConnections()
	pages.Close()
	do(t, page, "open it without its node", chromedp.Reload(), visible(seen("settings")), present("html[data-newer]"))
}
