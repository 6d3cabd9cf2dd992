package browser_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
)

// presses makes every page remember what the last presses of the mouse met, for whoever looks for one that had no effect.
// It also hides a press from the page if that misses window.aim; see click.
func presses(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
	_, err := cdp.Call(ctx, t, cdppage.AddScriptToEvaluateOnNewDocument, cdppage.AddScriptToEvaluateOnNewDocumentParams{Source: `{
		const met = window.presses = [];
		const name = (el) => el.id || el.dataset?.action || el.parentElement && name(el.parentElement) || el.nodeName;
		for (const kind of ['pointerdown', 'pointerup', 'click', 'scroll', 'toggle']) {
			addEventListener(kind, ({target}) => met.push(Math.round(performance.now()) + ' ' + kind + ' ' + name(target)) > 30 && met.shift(), true);
		}

		let aimed;
		addEventListener('pointerdown', ({target}) => {
			aimed = window.aim && document.querySelector(aim);
			window.missed = Boolean(window.aim) && !aimed?.contains(target);
			window.aim = '';
		}, true);
		addEventListener('pointerup', ({target, pointerId}) => {
			window.missed ||= Boolean(aimed) && !aimed.contains(target) && !target.hasPointerCapture?.(pointerId);
		}, true);
		for (const kind of ['pointerdown', 'pointerup', 'click', 'auxclick', 'contextmenu']) {
			addEventListener(kind, (event) => {
				if (!window.missed || !event.isTrusted) return;
				event.preventDefault();
				event.stopImmediatePropagation();
			}, true);
		}
	}`})
	return chromedp.Void{}, err
}

// listen makes the page remember what it said in passing, and what a page of ours never
// should have: uncaught errors, and what its security policy stopped.
const listen = `(() => {
	window.complaints = [];
	window.said = [];
	new MutationObserver((all) => said.push(...all.flatMap((one) => [...one.addedNodes].map((toast) => toast.querySelector('p').textContent)))).observe(document.querySelector('#toasts'), {childList: true});
	addEventListener('error', e => complaints.push(e.message));
	addEventListener('unhandledrejection', e => complaints.push(String(e.reason)));
	addEventListener('securitypolicyviolation', e => complaints.push(e.violatedDirective + ' ' + e.blockedURI));
	return true;
})()`

// eval returns what an expression gives in the page.
func eval[T any](t *testing.T, page context.Context, expression string) T {
	t.Helper()
	value, err := chromedp.Run(page, chromedp.Evaluate[T](expression))
	if err != nil {
		t.Fatalf("%s: %v", expression, err)
	}
	return value
}

// do runs actions in the page; on a failure it says what the page showed.
func do(t *testing.T, page context.Context, what string, actions ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	step, cancel := poll.Context(t, page, poll.Patience)
	defer cancel()
	if err := chromedp.Do(step, actions...); err != nil {
		t.Fatalf("%s: %v; the page shows:\n%s", what, cmp.Or(context.Cause(step), err), eval[string](t, page, `document.body.innerText + '\n\nat ' + Math.round(performance.now()) + ', after ' + presses.join(', ')`))
	}
}

// await evaluates an expression in the page until it is not null. The page may be loaded again meanwhile.
// chromedp's own waits would need five requests for each look, and look every 5 ms.
func await[T any](ctx context.Context, t *chromedp.Target, expression string) (value T, err error) {
	for {
		found, err := chromedp.Evaluate[*T](expression, chromedp.EvalAwaitPromise)(ctx, t)
		if _, unloaded := errors.AsType[*cdproto.Error](err); err != nil && !unloaded {
			return value, err
		}
		if found != nil {
			return *found, nil
		}
		select {
		case <-ctx.Done():
			return value, ctx.Err()
		case <-time.After(40 * time.Millisecond):
		}
	}
}

// awaitElement waits until a condition holds for el, which is the first element that matches the selector, or null.
func awaitElement(sel chromedp.CSS, condition string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := await[bool](ctx, t, fmt.Sprintf(`((el) => (%s) || null)(document.querySelector(%q))`, condition, sel))
		return err
	})
}

func visible(sel chromedp.CSS) chromedp.Action[chromedp.Void] {
	return awaitElement(sel, `el?.getClientRects().length > 0`)
}

func hidden(sel chromedp.CSS) chromedp.Action[chromedp.Void] {
	return awaitElement(sel, `el?.getClientRects().length === 0`)
}

func present(sel chromedp.CSS) chromedp.Action[chromedp.Void] {
	return awaitElement(sel, `el !== null`)
}

func absent(sel chromedp.CSS) chromedp.Action[chromedp.Void] {
	return awaitElement(sel, `el === null`)
}

// middleOf waits until a click reaches what the selector names, and returns where. A dialog moves while it opens, and a new row
// of a list takes clicks only after it is drawn.
func middleOf(ctx context.Context, t *chromedp.Target, sel chromedp.CSS) ([]float64, error) {
	return await[[]float64](ctx, t, fmt.Sprintf(`(async () => {
		for (let before = ''; ; await new Promise((next) => { requestAnimationFrame(next); setTimeout(next, 200); })) {
			const el = document.querySelector(window.aim = %q);
			if (!el?.getClientRects().length) return null;
			el.scrollIntoView({block: 'nearest', behavior: 'instant'});
			const {x, y, width, height} = el.getBoundingClientRect();
			const now = [x, y, width, height].join(), middle = [x + width / 2, y + height / 2];
			if (now === before && el.contains(document.elementFromPoint(...middle))) return middle;
			before = now;
		}
	})()`, sel))
}

// click presses what the selector names, once. If the page moves it away before the button is released, click follows it.
func click(sel chromedp.CSS, options ...chromedp.MouseOption) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		for {
			at, err := middleOf(ctx, t, sel)
			if err != nil {
				return err
			}
			if _, err := chromedp.MouseClickXY(at[0], at[1], options...)(ctx, t); err != nil {
				return err
			}
			missed, err := await[bool](ctx, t, `((was) => (window.aim = '', window.missed = false, was))(window.missed === true)`)
			if err != nil || !missed {
				return err
			}
		}
	})
}

// paste enters a text into a field at once, which is cheaper than key by key.
func paste(sel chromedp.CSS, text string) chromedp.Action[chromedp.Void] {
	focus := awaitElement(sel, `(el?.focus(), el?.matches(':focus'))`)
	return chromedp.Steps(focus, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, input.InsertText, input.InsertTextParams{Text: text})
		return err
	}))
}

// allFiles is the page of the library with all its files, in rows.
const allFiles = "/app/library?show=everything"

// signUp opens the page at url and makes an account for ana, whom it leaves signed in at all her files.
func signUp(t *testing.T, page context.Context, url string) {
	t.Helper()
	do(t, page, "open the page", chromedp.Navigate(url+allFiles))
	eval[bool](t, page, listen)
	do(t, page, "sign up", click("#tab-signup"), paste("#signup-user", "ana"), paste("#signup-pass", "correct horse"), click("#signup-submit"),
		visible("#app-view"))
}

// signedIn starts a node, and a browser in which ana is signed in. She is a client, too.
func signedIn(t *testing.T) (nd *nodetest.Node, page context.Context, ana *httpapi.Client) {
	t.Helper()
	t.Parallel()
	suite.Chromium(t)
	nd, page = nodetest.New(t, 1).Node(0), browser(t)
	signUp(t, page, nd.PageURL())
	return nd, page, nd.User("ana")
}

// noComplaints fails the test where the page remembered something, see listen.
func noComplaints(t *testing.T, page context.Context) {
	t.Helper()
	if all := eval[[]string](t, page, `complaints`); len(all) > 0 {
		t.Errorf("the page complained: %q, want none", all)
	}
}

// shows waits until the first picture is there: the browser's own controls take
// no click before.
func shows(t *testing.T, page context.Context, video string) {
	t.Helper()
	nodetest.Eventually(t, "the film shows", func() error {
		if ready := eval[int](t, page, fmt.Sprintf(`document.querySelector(%q).readyState`, video)); ready < 2 {
			return fmt.Errorf("its state is %d", ready)
		}
		return nil
	})
}

// moves waits until the video that the selector names has played a while.
func moves(t *testing.T, page context.Context, video string) {
	t.Helper()
	nodetest.Eventually(t, "the film plays", func() error {
		at := eval[float64](t, page, fmt.Sprintf(`document.querySelector(%q).currentTime`, video))
		if at < 0.3 {
			return fmt.Errorf("it is at %v s: %s", at, eval[string](t, page, fmt.Sprintf(
				`(v => JSON.stringify({src: v.currentSrc, ready: v.readyState, network: v.networkState, paused: v.paused, error: v.error && v.error.message}))(document.querySelector(%q))`, video)))
		}
		return nil
	})
}

// Selectors of what a person clicks and sees; the page documents them.
func in(name, action string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#library [data-name=%q] [data-action=%q]`, name, action))
}

// shelf selects the link to a view of the library.
func shelf(name string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#library-views [data-show=%q]`, name))
}

// anyShelf opens a view of the library that may be empty, and is then listed under More.
func anyShelf(name string) chromedp.Action[chromedp.Void] {
	listed := awaitElement(shelf(name), `el !== null || (document.querySelector('#nav-more')?.click(), false)`)
	return chromedp.Steps(listed, click(shelf(name)))
}

// to opens a page to which no link leads from everywhere.
func to(name string) chromedp.Action[chromedp.Void] {
	if name == "everything" {
		return chromedp.Steps(anyShelf("folders"), click(`.folder-head [data-show="everything"]`))
	}
	way := map[string][2]chromedp.CSS{
		"recent": {link("library"), `#home [href$="show=recent"]`},
		"trash":  {link("settings"), `#sections [data-show="trash"]`},
		"links":  {link("settings"), `#sections [data-show="links"]`},
	}[name]
	if slices.Contains([]string{"look", "playing", "account", "about", "storage", "server", "backup"}, name) {
		way = [2]chromedp.CSS{link("settings"), chromedp.CSS(fmt.Sprintf(`#sections [data-part=%q]`, name))}
	}
	if name == "conversions" || name == "dashboard" {
		return click(link(name))
	}
	if way[0] == "" {
		way = [2]chromedp.CSS{link("settings"), chromedp.CSS(fmt.Sprintf(`#sections [href="/app/%s"]`, name))}
	}
	return func(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
		if _, err := click(way[0])(ctx, t); err != nil {
			return chromedp.Void{}, err
		}
		return click(way[1])(ctx, t)
	}
}

// search types into the search of the library.
func search(t *testing.T, page context.Context, words string) {
	t.Helper()
	eval[bool](t, page, fmt.Sprintf(`(search => { search.value = %q; return search.dispatchEvent(new Event('input', {bubbles: true})); })(document.querySelector('#library-search'))`, words))
}

// confirm is the button that does what a dialog asks for.
const confirm = chromedp.CSS("#sheet-submit")

// offered selects a format in the dialog, which is empty until the API named them.
func offered(format string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#convert-format option[value=%q]`, format))
}

// TestUserJourneyInABrowser is the life of a film as a person sees it, in Chromium.
func TestUserJourneyInABrowser(t *testing.T) {
	_, page, _ := signedIn(t)
	film := nodetest.File(t, "film.mp4", e2e.Generated(t, "film.mp4"))
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{film}),
		visible(in("film.mp4", "play")))
	search(t, page, "song")
	do(t, page, "find nothing", absent(in("film.mp4", "play")))
	search(t, page, "FÍLM")
	do(t, page, "find it", visible(in("film.mp4", "play")))
	do(t, page, "play", click(in("film.mp4", "play")), visible("#video-player"))
	moves(t, page, "#video-player")
	do(t, page, "ask for a conversion", click("#video-close"),
		click(in("film.mp4", "more")), click(of("convert")), present(offered("webm")),
		chromedp.SetValue(chromedp.CSS("#convert-format"), "webm"))
	told := eval[string](t, page, `document.querySelector('[for="convert-option-preset"]').textContent + document.querySelector('#file-input').accept`)
	if !strings.HasPrefix(told, "Encoder speed") || !strings.Contains(told, ".mkv") {
		t.Errorf("of what the mesh converts the page tells %q, want told with the prefix \"Encoder speed\" and \".mkv\" in told", told)
	}
	do(t, page, "see the job finish", click("#convert-submit"), hidden("#convert-dialog"), to("conversions"),
		visible(`#jobs [data-status="completed"]`), to("dashboard"))
	mentions(t, page, "#job-rows", "film.mp4")
	mentions(t, page, "#storage", "With one node, there are no copies")
	do(t, page, "see the result", to("everything"), visible(in("film_converted.webm", "play")))
	do(t, page, "share", click(in("film_converted.webm", "more")), click(of("share")),
		visible("#share-create"), click("#share-create"),
		visible("#share-link"), visible("#share-dialog [data-loopback]"))
	kept := eval[string](t, page, `document.cookie + JSON.stringify(localStorage) + JSON.stringify(sessionStorage)`)
	if strings.Contains(kept, "eyJ") {
		t.Errorf("scripts of the page can read a token: %s", kept)
	}
	noComplaints(t, page)
	link, file := eval[string](t, page, `document.querySelector('#share-link').value`), eval[string](t, page, `document.querySelector('#share-file').value`)
	stranger := browser(t)
	seenByStrangers(t, stranger, link)
	do(t, page, "close the dialog", click("#share-dialog [data-close]"), hidden("#share-dialog"))
	linksOfAllKinds(t, page, stranger, "film.mp4")
	noComplaints(t, page)
	do(t, stranger, "open the file alone", chromedp.Navigate(file), present("video"))
	shows(t, stranger, "video")
	do(t, stranger, "play it", chromedp.Click(chromedp.CSS("video"))) // strangers' bytes are sandboxed: nothing plays by itself, no script runs
	moves(t, stranger, "video")
}

// TestDashboardInABrowser says that all is well to whoever opens it, signed in or not, and
// what is wrong once a node dies.
func TestDashboardInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 3)
	page := browser(t)
	do(t, page, "open the dashboard", chromedp.Navigate(m.Node(0).PageURL()+"/admin.html"))
	eval[bool](t, page, listen)
	for i := range m.Len() {
		card := chromedp.CSS(fmt.Sprintf(`#node-cards [data-node=%q]`, m.Node(i).Name()))
		do(t, page, "see the card of "+m.Node(i).Name(), visible(card))
	}
	do(t, page, "all is well", visible(`#condition[data-level="good"]`), visible("#past"))
	usable(t, page, "the dashboard")
	gone := m.Node(2).Name()
	m.Node(2).Kill()
	for _, state := range []string{"not responded|been offline", "been offline"} { // at once, and when the others are sure
		isTrue(t, page, "it has "+state, fmt.Sprintf(`/^%s has (%s) for /.test(document.querySelector('#condition h1').textContent)`, gone, state))
	}
	if says, want := eval[string](t, page, `document.querySelector('#condition h1').textContent`),
		" s. No data is lost. Another failure would make the library read-only."; !strings.HasSuffix(says, want) {
		t.Errorf("the page says %q, want the suffix %q", says, want)
	}
	if n := eval[int](t, page, `document.querySelectorAll('#mesh-picture [data-level="bad"], #dashboard [data-action]').length`); n != 1 {
		t.Errorf("%d nodes are marked, or a visitor is offered something, want 1", n)
	}
	noComplaints(t, page)
}
