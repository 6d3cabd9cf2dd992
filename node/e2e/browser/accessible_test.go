package browser_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"image/png"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/accessibility"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// A screen is a page, or what a script opens above it.
type screen struct {
	name, address string
	there         chromedp.CSS // once it is complete
	presses       []string
}

func (h *household) screens() []screen {
	const library = "/app/library?"
	return []screen{
		{"home", "/", "#continue .latest img", nil},
		{"film", library + "film=" + h.film, ".hero img", nil},
		{"series", library + "series=" + h.episode.SeriesID, ".hero img", nil},
		{"album", library + "album=" + h.album, ".heading img", nil},
		{"artist", library + "show=artists&q=tide", "#top", []string{"#library a"}},
		{"albums", library + "show=albums", "#library .art", nil},
		{"films", library + "show=films", "#library .art", nil},
		{"songs", library + "show=songs", "#selection-count", []string{"#library .item-check"}},
		{"history", library + "show=history", "#library .art", nil},
		{"search", "/app/search?q=tide", "#best", nil},
		{"settings", "/app/settings?part=look", "#home-new", nil},
		{"account", "/app/settings?part=account", "[data-session]", nil},
		{"player", library + "show=songs&q=night", "#audio-side", []string{`#library [data-action="play"]`, "#audio-large"}},
		{"watching", library + "series=" + h.episode.SeriesID, ".watching #audio-seek:enabled", []string{`#collection [data-action="play"]`}},
	}
}

// show opens a screen, and stops what plays there.
func (h *household) show(t *testing.T, s screen) {
	t.Helper()
	h.open(t, s.address, "#app-view")
	eval[bool](t, h.page, `addEventListener('playing', ({target}) => target.pause(), true), true`)
	for _, selector := range s.presses {
		isTrue(t, h.page, "there is "+selector, fmt.Sprintf(`(el => Boolean(el) && (el.click(), true))(document.querySelector(%q))`, selector))
	}
	do(t, h.page, "see "+s.name, present(s.there), absent(`[aria-busy="true"]`))
}

// cutOff lists what lies beyond the sides of the window, where nobody can scroll to it.
const cutOff = `(() => {
	const scrolls = (el) => el !== document.body && (getComputedStyle(el).overflowX === 'auto' || scrolls(el.parentElement));
	const out = [...document.querySelectorAll('a, button, input, select, h2, h3, p')].filter((el) => {
		const {left, right, width} = el.getBoundingClientRect();
		return el.checkVisibility({visibilityProperty: true}) && width > 1 && (left < -1 || right > innerWidth + 1) && !scrolls(el.parentElement);
	});
	return [...out.map((el) => el.id || el.className || el.textContent), ...(document.documentElement.scrollWidth > innerWidth ? ['the page'] : [])].join(', ');
})()`

// tooSmall lists buttons that a finger would miss.
const tooSmall = `[...document.querySelectorAll('.icon-button, .card-play, .switch, .tabs a, .chips a, .button, .segments button')].filter((el) => {
	const {width, height} = el.getBoundingClientRect();
	return el.checkVisibility({visibilityProperty: true}) && Math.min(width, height) < 39.5;
}).map((el) => el.id || el.ariaLabel || el.textContent).join(', ')`

// TestAccessibilityOfThePages looks at all screens: with axe-core in both themes,
// as a screen reader does, on the narrowest phone, and with text of twice the size.
func TestAccessibilityOfThePages(t *testing.T) {
	suite.Long(t)
	h := newHousehold(t)
	page, screens := h.page, h.screens()
	nodetest.Eventually(t, "the pictures are there", func() error {
		if m, err := h.ana.Info(t.Context(), "1.wav"); err != nil || m.Poster == "" {
			return fmt.Errorf("the cover is not: %v", err)
		}
		return nil
	})
	for _, s := range screens {
		do(t, page, "take a computer", chromedp.EmulateViewport(1280, 900))
		h.show(t, s)
		for _, theme := range []string{"dark", "light"} {
			eval[string](t, page, fmt.Sprintf(`document.documentElement.dataset.theme = %q`, theme))
			usable(t, page, s.name+" in the "+theme)
		}
		hasNames(t, page, s.name)
		if s.name == "home" || s.name == "film" || s.name == "series" {
			readableOnPictures(t, page, s.name)
		}
		setTextSize(t, page, 32)
		becomes(t, page, s.name+" fits with large text", cutOff, "")
		setTextSize(t, page, 16)
		do(t, page, "take a small phone", chromedp.EmulateViewport(320, 568))
		becomes(t, page, s.name+" fits a phone", cutOff, "")
		becomes(t, page, s.name+" has buttons for fingers", tooSmall, "")
		noComplaints(t, page)
	}
}

// setTextSize changes the browser's setting, in pixels.
func setTextSize(t *testing.T, tab context.Context, size int64) {
	t.Helper()
	if _, err := chromedp.Call(tab, page.SetFontSizes, page.SetFontSizesParams{FontSizes: &page.FontSizes{Standard: size}}); err != nil {
		t.Fatal(err)
	}
	isTrue(t, tab, "the text has that size", fmt.Sprintf(`getComputedStyle(document.documentElement).fontSize === '%dpx'`, size))
}

// hasNames fails the test unless the accessibility tree has a name for everything that can be
// pressed, and a heading or a region that says where one is.
func hasNames(t *testing.T, page context.Context, where string) {
	t.Helper()
	tree, err := chromedp.Call(page, accessibility.GetFullAXTree, accessibility.GetFullAXTreeParams{})
	if err != nil {
		t.Fatal(err)
	}
	text := func(v *accessibility.Value) (s string) {
		if v != nil {
			json.Unmarshal(v.Value, &s)
		}
		return strings.TrimSpace(s)
	}
	named := map[string]int{}
	for _, n := range tree.Nodes {
		switch role := text(n.Role); {
		case n.Ignored:
		case text(n.Name) != "":
			named[role]++
		case slices.Contains([]string{"button", "link", "checkbox", "switch", "slider", "searchbox", "combobox", "heading", "navigation", "progressbar"}, role):
			t.Errorf("%s has a %s without a name", where, role)
		}
	}
	if named["heading"] == 0 || named["button"]+named["switch"] == 0 {
		t.Errorf("%s has only %v", where, named)
	}
}

// readableOnPictures measures the ground behind the text on a white picture, which axe-core cannot.
func readableOnPictures(t *testing.T, page context.Context, where string) {
	t.Helper()
	boxes := eval[[][4]float64](t, page, `[...document.querySelectorAll('.on-picture :is(h2, h3, p, li)')].map((el) => {
		const range = document.createRange();
		range.selectNodeContents(el);
		const {left, top, right, bottom} = range.getBoundingClientRect();
		el.style.opacity = 0;
		return [left / innerWidth, top / innerWidth, right / innerWidth, bottom / innerWidth];
	})`)
	isTrue(t, page, "the picture is there", `document.querySelector('.on-picture img').naturalWidth > 0`)
	data, err := chromedp.Run(page, chromedp.CaptureScreenshot())
	if err != nil {
		t.Fatal(err)
	}
	eval[bool](t, page, `document.querySelectorAll('.on-picture [style]').forEach((el) => { el.style.opacity = ''; }), true`)
	shot, err := png.Decode(bytes.NewReader(data))
	if err != nil || len(boxes) == 0 {
		t.Fatalf("%s has %d texts on its picture: %v, want some", where, len(boxes), err)
	}
	const ink = 0.88 // luminance of the light text
	width := float64(shot.Bounds().Dx())
	for _, b := range boxes {
		_, green, _, _ := shot.At(int(b[2]*width), int(b[1]*width)).RGBA() // the ground is grey, and lightest at the top right
		ground := math.Pow((float64(green)/0xffff+0.055)/1.055, 2.4)
		if contrast := (ink + 0.05) / (ground + 0.05); contrast < 4.5 {
			t.Errorf("%s has a text with a contrast of %.1f, want at least 4.5", where, contrast)
		}
	}
}

// TestAccessibilityByKeyboard searches, plays, selects and opens a page without a pointer.
func TestAccessibilityByKeyboard(t *testing.T) {
	h := newHousehold(t)
	page := h.page
	// reach presses a key until what the selector names has the focus, which must be seen all the way.
	reach := func(key, selector string) {
		t.Helper()
		for range 40 {
			if eval[bool](t, page, fmt.Sprintf(`document.activeElement.matches(%q)`, selector)) {
				return
			}
			do(t, page, "press a key", chromedp.KeyEvent(key))
			isTrue(t, page, "the focus is seen", `(el => el === document.body || el.matches('.visually-hidden, :disabled') || el.checkVisibility({opacityProperty: true, visibilityProperty: true}))(document.activeElement)`)
		}
		t.Fatalf("the keyboard does not reach %s", selector)
	}
	h.open(t, "/", "#continue")
	// KeyEvent would type the slash although the page has prevented that.
	if _, err := chromedp.Call(page, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Key: "/", Text: "/"}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "search", visible("#library-search:focus"), chromedp.KeyEvent("blue hour"))
	becomes(t, page, "the album is the best match", `document.querySelector('#best h3')?.innerText ?? ''`, "Blue Hour")
	reach(kb.Tab, "#best a")
	do(t, page, "open it", chromedp.KeyEvent(kb.Enter), visible(in("2.wav", "play")))
	reach(kb.Tab, `[data-name="1.wav"] [data-action="play"]`)
	reach(kb.ArrowDown, `[data-name="2.wav"] [data-action="play"]`)
	do(t, page, "select a song", chromedp.KeyEvent("x"), visible(`.selected[data-name="2.wav"]`))
	reach(kb.Tab, "#selection-play")
	eval[bool](t, page, `addEventListener('playing', ({target}) => { target.playbackRate = 0.1; }, true), true`) // it is short
	do(t, page, "play it", chromedp.KeyEvent(kb.Enter))
	plays(t, page, "audio 2.wav")
	eval[bool](t, page, `document.activeElement.blur(), true`)
	do(t, page, "pause", chromedp.KeyEvent(" "))
	plays(t, page, "2.wav")
	reach(kb.Tab, "#audio-large")
	do(t, page, "open the player", chromedp.KeyEvent(kb.Enter), visible(".bar.large"))
	reach(kb.Tab, "#lyrics-toggle") // not through the page below it
	do(t, page, "close it", chromedp.KeyEvent(kb.Escape), absent(".bar.large"))
	noComplaints(t, page)

	staysStill(t, h)
	saysWhatFailed(t, h)
}

// staysStill has all pictures come late.
func staysStill(t *testing.T, h *household) {
	t.Helper()
	const places = `JSON.stringify([...document.querySelectorAll('#main :is(h2, h3, .art, button)')].map((el) => el.getBoundingClientRect()))`
	e2e.Must(t)(chromedp.Call(h.page, network.Enable, network.EnableParams{})) // or the next call has no effect
	if _, err := chromedp.Call(h.page, network.SetCacheDisabled, network.SetCacheDisabledParams{CacheDisabled: true}); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "everything has its pictures", func() error {
		list, err := h.ana.Media(t.Context(), httpapi.MediaQuery{})
		if i := slices.IndexFunc(list.Items, func(m httpapi.Media) bool { return m.Waveform == "" && m.Thumbs == "" }); err != nil || i >= 0 {
			return fmt.Errorf("number %d has not: %v", i, err)
		}
		return nil
	})
	h.open(t, "/app/settings", "#home-new")
	h.road.holdAll("/poster")
	do(t, h.page, "go home", click(link("library")), present("#shelf-new img"), present("#main .row-arrows")) // which come a frame after their row
	before := eval[string](t, h.page, places)
	h.road.release()
	isTrue(t, h.page, "the pictures come", `[...document.querySelectorAll('#continue img, #shelf-new li:nth-child(-n+2) img')].every((image) => image.naturalWidth > 0)`)
	if after := eval[string](t, h.page, places); after != before {
		t.Errorf("the page has moved from\n%s\nto\n%s", before, after)
	}
}

// saysWhatFailed has a list come late, then fail, and the network go.
func saysWhatFailed(t *testing.T, h *household) {
	t.Helper()
	h.road.holdAll("/albums")
	do(t, h.page, "wait for the albums", anyShelf("albums"), visible(".skeleton"))
	h.road.release()
	do(t, h.page, "see them", visible(collection("Colours")), absent(".skeleton"))
	eval[bool](t, h.page, `(real => { window.fetch = (url, ...rest) => (url.startsWith('/artists') && !window.mended ? Promise.resolve(Response.json({detail: 'It broke.'}, {status: 500})) : real(url, ...rest)); return true; })(fetch)`)
	do(t, h.page, "hear that the artists have failed", anyShelf("artists"), visible("#failed"))
	eval[bool](t, h.page, `window.mended = true`)
	do(t, h.page, "try again", click(`#failed [data-action="retry"]`), visible(collection("Tide")))
	for _, online := range []bool{false, true} {
		eval[bool](t, h.page, fmt.Sprintf(`Object.defineProperty(navigator, 'onLine', {value: %v, configurable: true}), dispatchEvent(new Event(%[1]v ? 'online' : 'offline'))`, online))
		isTrue(t, h.page, "the page says whether it is offline", fmt.Sprintf(`document.querySelector('#offline').hidden === %v`, online))
	}
}
