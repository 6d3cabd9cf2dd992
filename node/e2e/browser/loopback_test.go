package browser_test

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"
)

// tryLoopback shows links beside a made-up node, which has a network address.
func tryLoopback(t *testing.T, page context.Context) {
	got, err := chromedp.Run(page, chromedp.Evaluate[string](`(async () => {
		const {h, render} = await import('/assets/vendor/preact/preact.js');
		const {ForOtherDevices, isLoopback} = await import('/assets/js/sharing/loopback.js');
		const fetched = window.fetch, box = document.body.appendChild(document.createElement('div'));
		const nodes = [{url: 'http://127.0.0.1:1', state: 'alive', self: true}, {url: 'http://nas.test:8000', state: 'alive'}];
		window.fetch = async () => Response.json({nodes});
		render(h(ForOtherDevices, {link: 'http://[::1]:8000/#invite=a', id: 'other', qr: true}), box);
		const before = box.querySelectorAll('.qr').length;
		for (let frames = 0; frames < 600 && !box.querySelector('.qr'); frames++) await new Promise(requestAnimationFrame);
		const other = box.querySelector('#other')?.value;
		window.fetch = fetched;
		render(null, box);
		return [before, other, ...['localhost:1', 'https://127.0.0.2/s/a', '127.example.org', 'http://192.0.2.1'].map(isLoopback)].join(' ');
	})()`, chromedp.EvalAwaitPromise))
	if want := "0 http://nas.test:8000/#invite=a true true false false"; err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}
