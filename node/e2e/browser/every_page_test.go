package browser_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
)

// keyPrefixes returns the first words of the dictionary's keys, as alternatives for a regular expression.
var keyPrefixes = sync.OnceValue(func() string {
	names, _ := filepath.Glob("../../../web/assets/js/i18n/en*.js") // the pattern is valid
	var all []string
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			panic(err)
		}
		for _, found := range regexp.MustCompile(`(?m)^  '(\w+)\.`).FindAllSubmatch(text, -1) {
			all = append(all, string(found[1]))
		}
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), "|")
})

// shownKeys lists the keys and placeholders that stand in for a text, also in attributes and in hidden parts. File names are no keys.
const shownKeys = `(() => {
	const key = /(?<![\w./-])(?:%s)(?:\.[A-Za-z_]\w*)+|\{[a-z]\w*\}/g;
	const isFile = /\.(\w*\d\w*|wav|mkv|webm|flac|ogg|opus|avi|mov|png|jpg|nfo|srt|lrc|cue|txt|part)$/;
	const texts = [...document.body.querySelectorAll(':not(script, noscript, pre, code)')].flatMap((el) => [
		...['aria-label', 'aria-valuetext', 'title', 'placeholder', 'alt', 'data-label'].map((name) => el.getAttribute(name) ?? ''),
		...[...el.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE).map((node) => node.data)]);
	return [...new Set([document.title, ...texts].flatMap((text) => text.match(key) ?? []))].filter((one) => !isFile.test(one)).join(', ');
})()`

// pointerOnly lists what looks like a control, but cannot get the focus by Tab, nor by arrow keys in a list.
const pointerOnly = `(() => {
	const controls = 'a[href], button, input, select, textarea, summary, video[controls], [tabindex]';
	const isShown = (el) => el.checkVisibility({visibilityProperty: true});
	const isGroup = '[role=tablist], [role=menu], [role=listbox], [role=radiogroup], [popover]';
	const isReached = (el) => isShown(el) && (el.tabIndex >= 0 || el.disabled || el.parentElement.closest('[tabindex="0"], ' + isGroup));
	const points = (el) => getComputedStyle(el).cursor === 'pointer';
	const looks = (el) => el.matches('a[href], button, .button, .icon-button, [role=button]') || points(el) && !points(el.parentElement);
	const repeats = '.item-text, .row-arrows'; // what a row's play button and the arrow keys do
	return [...document.body.querySelectorAll('*')].filter((el) => isShown(el) && looks(el) && !el.closest('[inert], ' + repeats))
		.filter((el) => ![el, ...el.querySelectorAll('*'), !el.matches('.button') && el.control].some((one) => one && one.matches(controls) && isReached(one)))
		.map((el) => el.outerHTML.slice(0, 120)).join(', ');
})()`

// wellFormed fails the test if the page shows a key of the dictionary, or a control that needs a pointer.
func wellFormed(t *testing.T, page context.Context, where string) {
	t.Helper()
	if keys := eval[string](t, page, fmt.Sprintf(shownKeys, keyPrefixes())); keys != "" {
		t.Errorf("%s shows %s instead of a text", where, keys)
	}
	if controls := eval[string](t, page, pointerOnly); controls != "" {
		t.Errorf("%s has controls that the keyboard cannot reach: %s", where, controls)
	}
}

// visitsEveryPage opens all that the navigation leads to, and checks it in both languages, on a desktop and on a phone.
func visitsEveryPage(t *testing.T, page context.Context) {
	t.Helper()
	const links = `[...document.querySelectorAll('#nav a, #tabs a, #sections a, #conversions a[data-part]')].map((a) => a.getAttribute('href'))`
	const open = `((a) => (document.body.append(a), a.click(), a.remove(), true))(Object.assign(document.createElement('a'), {href: %q}))`
	start := eval[string](t, page, `location.pathname + location.search`)
	all := []string{"/app/library"}
	eval[bool](t, page, `document.querySelector('#nav-more')?.click(), true`) // the empty sections too
	for i := 0; i < len(all); i++ {
		eval[bool](t, page, fmt.Sprintf(open, all[i]))
		for _, look := range []struct {
			language string
			width    int64
		}{{"es", 1280}, {"es", 390}, {"en", 390}, {"en", 1280}} {
			eval[bool](t, page, fmt.Sprintf(`document.documentElement.lang === %q || document.querySelector('#lang-toggle').click(), true`, look.language))
			do(t, page, "see "+all[i], chromedp.EmulateViewport(look.width, 900),
				present(chromedp.CSS(fmt.Sprintf(`html[lang=%q]`, look.language))), absent(`#main [aria-busy="true"]`))
			wellFormed(t, page, fmt.Sprint(all[i], look))
		}
		for _, address := range eval[[]string](t, page, links) {
			if !slices.Contains(all, address) {
				all = append(all, address)
			}
		}
	}
	if len(all) < 25 {
		t.Errorf("found only the pages %q", all)
	}
	eval[bool](t, page, fmt.Sprintf(open, start))
}

// tryChecks shows that the checks of wellFormed find something.
func tryChecks(t *testing.T, page context.Context) {
	eval[bool](t, page, `document.body.insertAdjacentHTML('beforeend',
		'<p id="faults" title="nav.unknown"><label class="button" for="login-user">{n} of film.mp4 in show.nothing</label></p>'), true`)
	becomes(t, page, "the keys", fmt.Sprintf(shownKeys, keyPrefixes()), "nav.unknown, {n}, show.nothing")
	becomes(t, page, "the label", pointerOnly+".slice(0, 6)", "<label")
	eval[bool](t, page, `document.querySelector('#faults').remove(), true`)
	wellFormed(t, page, "the settings of a visitor")
}
