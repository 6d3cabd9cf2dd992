package browser_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/web"
)

// seen selects the page while it shows that view.
func seen(view string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#main[data-view=%q]`, view))
}

// link selects the link to a view.
func link(view string) chromedp.CSS { return chromedp.CSS(fmt.Sprintf(`#nav a[href="/app/%s"]`, view)) }

// goesOn fails the test unless the song plays, in the document in which it
// was started.
func goesOn(t *testing.T, page context.Context, where string) {
	t.Helper()
	before := eval[float64](t, page, `document.querySelector('#audio-player').currentTime`)
	nodetest.Eventually(t, "music goes on in "+where, func() error {
		if now := eval[float64](t, page, `document.querySelector('#audio-player').currentTime`); now == before {
			return fmt.Errorf("it is at %v s", now)
		}
		return nil
	})
	if !eval[bool](t, page, `window.sameDocument === true && !document.querySelector('#audio-player').paused`) {
		t.Errorf("%s: the page was loaded anew, or the music stopped", where)
	}
}

// leftInEnglish are the texts on the screen that have a Spanish form and do not show it. What was said before stays as it was said.
const leftInEnglish = `(async () => {
	const [en, es] = await Promise.all(['en', 'es'].map(async (name) => Object.values((await import('/assets/js/i18n/' + name + '.js')).default)));
	const english = new Set(en.filter((text) => !es.includes(text)));
	const shown = [...document.querySelectorAll('body > :not(#toasts) *')].filter((element) => element.checkVisibility({visibilityProperty: true}));
	const texts = shown.flatMap((element) => [element.title, element.placeholder, element.getAttribute('aria-label'),
		...[...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE).map((node) => node.data.trim())]);
	return [...new Set(texts.filter((text) => english.has(text)))].join(', ');
})()`

// speaksSpanish looks at every view in Spanish, and goes back to English.
func speaksSpanish(t *testing.T, page context.Context) {
	t.Helper()
	speak := func(language string) {
		t.Helper()
		do(t, page, "speak "+language, click(link("settings")), click(chromedp.CSS(fmt.Sprintf(`#settings [data-choice=%q]`, language))),
			present(chromedp.CSS(fmt.Sprintf(`html[lang=%q]`, language))))
	}
	speak("es")
	for _, view := range []string{"library", "settings", "conversions", "dashboard", "people"} {
		open := click(link(view))
		if view != "library" && view != "settings" {
			open = to(view)
		}
		do(t, page, "look at "+view, open, visible(seen(view)))
		if left, err := chromedp.Run(page, chromedp.Evaluate[string](leftInEnglish, chromedp.EvalAwaitPromise)); err != nil || left != "" {
			t.Errorf("%s in Spanish says: %s, %v, want left empty", view, left, err)
		}
	}
	speak("en")
}

// TestLookingAroundInABrowser plays a song and uploads a file while it goes from
// view to view, and back.
func TestLookingAroundInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	road := newBadRoad(t, m.Node(0).URL())
	road.hold = 2 << 20
	long := nodetest.File(t, "long.wav", e2e.Sound(60))
	page := browser(t)
	signUp(t, page, road.URL)
	e2e.Upload(t, m.Node(0).User("ana"), "music.wav", e2e.Sound(180))
	do(t, page, "play", click(in("music.wav", "play")))
	moves(t, page, "#audio-player")
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{long}), visible(row("long.wav", "sending")))
	nodetest.Eventually(t, "it is on its way", road.isStuck)
	eval[bool](t, page, `window.sameDocument = true`)

	for _, view := range []string{"conversions", "dashboard"} {
		do(t, page, "look at "+view, to(view), visible(seen(view)), visible(chromedp.CSS("#"+view)), hidden("#library"))
		goesOn(t, page, view)
	}
	road.mu.Lock()
	road.hold = 0
	road.mu.Unlock()
	road.CloseClientConnections() // what is stuck breaks, and is sent from there
	do(t, page, "the upload arrives meanwhile", present(row("long.wav", "done")))
	for _, view := range []string{"conversions", "library"} { // through which one came
		eval[bool](t, page, `history.back(), true`)
		do(t, page, "go back to "+view, visible(seen(view)))
	}
	do(t, page, "see the file", visible(in("long.wav", "play")))
	goesOn(t, page, "the library")
	noComplaints(t, page)

	do(t, page, "ask for what failed", to("conversions"), visible("#jobs-filter"), chromedp.SetValue(chromedp.CSS("#jobs-filter"), "failed"))
	eval[bool](t, page, `document.querySelector('#jobs-filter').dispatchEvent(new Event('change', {bubbles: true}))`)
	do(t, page, "load the page anew", chromedp.Reload(), visible(seen("conversions")), visible("#jobs-filter"))
	if filter, want := eval[string](t, page, `document.querySelector('#jobs-filter').value`), "failed"; filter != want {
		t.Errorf("after a reload the filter is %q, want %q", filter, want)
	}
	do(t, page, "change the password", to("account"), click("#password-change"), chromedp.SendKeys(chromedp.CSS("#sheet-now"), "correct horse"),
		chromedp.SendKeys(chromedp.CSS("#sheet-next"), "battery staple"), click(confirm), hidden("#sheet"))
	if _, err := (&httpapi.Client{Base: m.Node(0).URL()}).Login(t.Context(), "ana", "battery staple"); err != nil {
		t.Error(err)
	}
	for address, view := range map[string]string{"/": "library", "/player.html": "library", "/admin.html": "dashboard", "/app/settings": "settings"} {
		do(t, page, "open "+address, chromedp.Navigate(road.URL+address), visible(seen(view)))
	}
	do(t, page, "read about the API", chromedp.Navigate(road.URL+"/docs#get-/media"), present("rapi-doc"))
	becomes(t, page, "the API", `(({shadowRoot: root}) => String(root.textContent.includes('List files in the library') && [...root.querySelectorAll('[data-style]')].every(({style}) => style.length > 0)))(document.querySelector('rapi-doc'))`, "true")
}

// TestModulesInABrowser tries modules of the page by themselves, without a node.
func TestModulesInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	pages := httptest.NewServer(web.Handler())
	defer pages.Close()
	page := browser(t)
	do(t, page, "open a page", chromedp.Navigate(pages.URL+"/app/settings"), visible(seen("settings")))
	t.Run("lists", func(t *testing.T) { tryLists(t, page) })
	t.Run("list events", func(t *testing.T) { tryListEvents(t, page) })
	t.Run("queue", func(t *testing.T) { tryQueue(t, page) })
	t.Run("menus", func(t *testing.T) { tryMenus(t, page) })
	t.Run("an album", func(t *testing.T) { tryAlbum(t, page) })
	t.Run("loopback", func(t *testing.T) { tryLoopback(t, page) })
	t.Run("checks", func(t *testing.T) { tryChecks(t, page) })
	t.Run("history", func(t *testing.T) { tryHistory(t, page) })
	t.Run("loading", func(t *testing.T) { tryLoading(t, page) })
}

// tryAlbum shows an album of which the songs come first, and later what else is known of it.
func tryAlbum(t *testing.T, page context.Context) {
	got, err := chromedp.Run(page, chromedp.Evaluate[string](`(async () => {
		const {h, render} = await import('/assets/vendor/preact/preact.js');
		const {AlbumPage} = await import('/assets/js/library/albums.js');
		const fetched = window.fetch, box = document.body.appendChild(document.createElement('div'));
		let tell;
		const told = new Promise((ok) => { tell = ok; });
		window.fetch = async (url, ...rest) => {
			if (url.startsWith('/media?')) return Response.json({items: [{id: 's1', name: 'dusk.wav', kind: 'audio', duration: 1, size: 1, streams: [], tags: {album: 'Blue'}, created_at: '2026-01-01T00:00:00Z'}]});
			if (url.startsWith('/albums?')) return told;
			return fetched(url, ...rest);
		};
		const until = async (selector) => { for (let frames = 0; frames < 600 && !box.querySelector(selector); frames++) await new Promise(requestAnimationFrame); };
		render(h(AlbumPage, {id: 'a1'}), box);
		await until('[data-name="dusk.wav"]');
		const before = box.querySelectorAll('#collection .heart').length;
		tell(Response.json({albums: [{id: 'a1', title: 'Blue', artist: 'Tide', artist_id: 't1', count: 1, duration: 1}]}));
		await until('#collection .heart');
		const after = box.querySelectorAll('#collection .heart').length;
		window.fetch = fetched;
		render(null, box);
		return before + ' then ' + after;
	})()`, chromedp.EvalAwaitPromise))
	if want := "0 then 1"; err != nil || got != want {
		t.Errorf("hearts of the album: %q, %v, want %q", got, err, want)
	}
}

// tryLoading refuses what the page is made of: always, then once each.
func tryLoading(t *testing.T, page context.Context) {
	var refusals, languages atomic.Int32
	pages := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, ".all.") && refusals.Add(-1) >= 0 || strings.Contains(r.URL.Path, "/i18n/") && languages.Add(-1) >= 0 {
			http.Error(w, "not now", http.StatusServiceUnavailable)
			return
		}
		web.Handler().ServeHTTP(w, r)
	}))
	defer pages.Close()
	refusals.Store(1000)
	do(t, page, "hear that its style sheet and its modules always fail", chromedp.Navigate(pages.URL+"/app/settings"), visible("#unloaded a"))
	refusals.Store(2)
	languages.Store(2)
	do(t, page, "open the page though each fails once", chromedp.Navigate(pages.URL+"/app/settings"), visible(seen("settings")))
	isTrue(t, page, "it has its colours", `getComputedStyle(document.documentElement).getPropertyValue('--accent') !== ''`)
}

// tryLists tries what the views are made of.
func tryLists(t *testing.T, page context.Context) {
	for _, test := range []struct{ name, script, want string }{
		{"a list is fetched in parts", `
			await list.load();
			const first = ids();
			await list.more();
			return first + ' then ' + ids();`, "a c then a c e g"},
		{"as much is fetched again as there was", `await list.load(); await list.more(); await list.load(); return ids();`, "a c e g"},
		{"a new thing finds its place", `await list.load(); list.put({id: 'b'}); return ids();`, "a b c"},
		{"one behind the part that is there waits for the next", `await list.load(); list.put({id: 'd'}); return ids();`, "a c"},
		{"what does not fit goes", `await list.load(); list.put({id: 'a', hidden: true}); return ids();`, "c"},
		{"an event is newer than an answer on its way", `
			await list.load();
			const late = list.load();
			list.drop('a');
			list.put({id: 'b'});
			await late;
			return ids();`, "b c"},
		{"an answer that was overtaken counts for nothing", `
			const slow = hold();
			const late = list.load();
			things = [{id: 'x'}];
			await list.load();
			slow();
			await late;
			return ids();`, "x"},
		{"a change of one thing leaves the list as it is", `
			await list.load();
			const before = list.ids.value;
			list.put({id: 'c', name: 'new'});
			return (before === list.ids.value) + ' ' + list.of('c').value.name;`, "true new"},
		{"a failure is told, and what was there stays", `
			await list.load();
			things = null;
			await list.load();
			return ids() + ': ' + (list.failure.value !== '');`, "a c: true"},
		{"of ten thousand rows only those in sight are drawn", `
			const ul = draw(10000);
			await frame();
			const some = ul.children.length < 100;
			const top = ul.innerText.split('\n')[0];
			ul.parentElement.scrollTop = 1e9;
			await frame();
			return some + ' ' + top + ' ' + (ul.children.length < 100) + ' ' + ul.innerText.trim().split('\n').at(-1);`, "true row 0 true row 9999"},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, err := chromedp.Run(page, chromedp.Evaluate[string](`(async () => {`+listRig+test.script+`})()`, chromedp.EvalAwaitPromise))
			if err != nil || got != test.want {
				t.Errorf("%q, %v; want %q", got, err, test.want)
			}
		})
	}
}

// listRig is what the scripts of tryLists have: a list in parts of two.
const listRig = `
	const {List} = await import('/assets/js/store.js');
	const {Rows} = await import('/assets/js/ui/virtuallist.js');
	const {h, render} = await import('/assets/vendor/preact/preact.js');
	let things = ['a', 'c', 'e', 'g'].map((id) => ({id}));
	let held = null;
	const hold = () => { let free; held = new Promise((done) => { free = done; }); return free; };
	const list = new List({
		id: (thing) => thing.id,
		order: (a, b) => a.id.localeCompare(b.id),
		fits: (thing) => !thing.hidden,
		async fetch(cursor) {
			const from = Number(cursor), now = things, wait = held;
			held = null;
			await wait;
			return {items: now.slice(from, from + 2), next: from + 2 < now.length ? String(from + 2) : ''};
		},
	});
	const ids = () => list.ids.value.join(' ');
	const frame = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
	const draw = (n) => {
		const box = document.createElement('div');
		box.style.height = '400px';
		box.style.overflow = 'auto';
		document.body.append(box);
		render(h(Rows, {ids: Array.from({length: n}, (_, i) => String(i)), height: 30, row: (id, place) => h('li', {key: id, ...place}, 'row ' + id)}), box);
		return box.firstElementChild;
	};
`

// tryHistory has the browser go back late after a dialog was closed: nothing that was opened meanwhile is closed by that.
func tryHistory(t *testing.T, page context.Context) {
	nodes, closed := chromedp.CSS("#nodes-dialog"), chromedp.CSS("#nodes-dialog [data-close]")
	do(t, page, "look at the settings", chromedp.Reload(), visible(seen("settings")))
	eval[bool](t, page, `(() => {
		const back = history.back;
		history.back = () => { window.goBack = () => { delete history.back; back.call(history); }; };
		addEventListener('popstate', () => { window.isBack = true; });
		return true;
	})()`)
	do(t, page, "close a dialog, and open it in another view", click("#api-badge"), visible(nodes), click(closed), hidden(nodes),
		click(link("settings")), click(`#sections [href="/app/dashboard"]`), visible(seen("dashboard")), click("#api-badge"), visible(nodes))
	eval[bool](t, page, `goBack(), true`)
	isTrue(t, page, "the browser has gone back", `window.isBack === true`)
	do(t, page, "see both", visible(seen("dashboard")), visible(nodes))
	eval[bool](t, page, `history.back(), true`)
	do(t, page, "go back from the dialog", hidden(nodes), visible(seen("dashboard")))
	eval[bool](t, page, `history.back(), true`)
	do(t, page, "go back from the view", visible(seen("settings")))
}

// tryMenus moves the page below an open menu.
func tryMenus(t *testing.T, page context.Context) {
	for _, test := range []struct{ name, script, want string }{
		{"the page scrolls by itself", `scrollBy(0, 60);`, "at its button"},
		{"something appears above the button", `box.style.paddingTop = '300px';`, "at its button"},
		{"the page takes the button out of sight", `scrollBy(0, 2000);`, "in sight"},
		{"a person scrolls a little", `wheel(60);`, "at its button"},
		{"a person scrolls the button out of sight", `wheel(2000);`, "closed"},
		{"the button is removed", `button.remove();`, "closed"},
		{"the page moves while an entry is pressed", `
			const before = entry.getBoundingClientRect().top;
			const matches = menu.matches;
			menu.matches = (selector) => selector === ':active' || matches.call(menu, selector);
			scrollBy(0, 60);
			await still();
			delete menu.matches;
			if (entry.getBoundingClientRect().top !== before) return 'it moved away from the pointer';`, "at its button"},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, err := chromedp.Run(page, chromedp.Evaluate[string](`(async () => {`+menuRig+test.script+`
				await still();
				return where();
			})()`, chromedp.EvalAwaitPromise))
			if err != nil || got != test.want {
				t.Errorf("the menu is %q, %v; want %q", got, err, test.want)
			}
		})
	}
}

// menuRig is what the scripts of tryMenus have: a long page with a menu that is open.
const menuRig = `
	const {openMenu} = await import('/assets/js/ui/menu.js');
	document.querySelector('#long')?.remove();
	const box = document.createElement('div'), button = document.createElement('button'), menu = document.querySelector('#menu');
	const still = async () => { // styles take some frames until they hold
		for (let same = 0, before = ''; same < 5;) {
			await new Promise(requestAnimationFrame);
			const now = JSON.stringify([menu, button].map((el) => el.getBoundingClientRect()));
			same = now === before ? same + 1 : 0;
			before = now;
		}
	};
	box.id = 'long';
	box.style.cssText = 'position: absolute; top: 0; height: 5000px; padding-top: 200px';
	box.append(button);
	document.body.append(box);
	scrollTo(0, 0);
	await still();
	openMenu(button, [{action: 'try', icon: 'check', text: 'Try', run() {}}]);
	const entry = menu.firstChild;
	const wheel = (y) => { box.dispatchEvent(new WheelEvent('wheel', {bubbles: true, deltaY: y})); scrollBy(0, y); };
	const where = () => {
		if (!menu.matches(':popover-open')) return 'closed';
		const {top, bottom} = menu.getBoundingClientRect();
		if (Math.abs(top - button.getBoundingClientRect().bottom - 4) < 1) return 'at its button';
		return top >= 0 && bottom <= innerHeight ? 'in sight' : 'out of sight';
	};
`
