// Package browser controls a node's web page as a user would, in a headless Chromium.
package browser

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

// A Page is a signed-in page. The caller must close it.
type Page struct {
	ctx   context.Context
	close []func()
}

// start runs a browser that knows nobody. The size is in pixels.
func start(ctx context.Context, width, height int) *Page {
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.WindowSize(width, height), chromedp.Flag("disable-quic", true),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-sync", true),
		chromedp.Flag("autoplay-policy", "no-user-gesture-required"), chromedp.Flag("lang", "en"), chromedp.Flag("hide-scrollbars", true),
		chromedp.Flag("blink-settings", "primaryHoverType=2,availableHoverTypes=2,primaryPointerType=4,availablePointerTypes=4")) // it has a mouse
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // Chromium refuses to start otherwise
	}
	if shell, err := exec.LookPath("chromium-headless-shell"); err == nil { // which chromedp does not look for
		options = append(options, chromedp.ExecPath(shell))
	}
	p := &Page{}
	var stop func()
	p.ctx, stop = chromedp.NewExecAllocator(ctx, options...)
	p.close = append(p.close, stop)
	p.ctx, stop = chromedp.NewContext(p.ctx)
	p.close = append(p.close, stop)
	return p
}

// Open starts a browser and signs in to the node at url. The size is in pixels.
func Open(ctx context.Context, url, user, password string, width, height int) (*Page, error) {
	p := start(ctx, width, height)
	if err := p.Do(chromedp.Navigate(url + "/app/settings")); err != nil {
		p.Close()
		return nil, fmt.Errorf("open %s: %w", url, err)
	}
	status, err := Tell[int](p,
		fmt.Sprintf(
			`fetch('/auth/login', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify({username: %q, password: %q})}).then((answer) => answer.status)`,
			user, password))
	if err == nil && status != 200 {
		err = fmt.Errorf("status %d", status)
	}
	if err != nil {
		p.Close()
		return nil, fmt.Errorf("sign in: %w", err)
	}
	return p, nil
}

// A Line describes the simulated connection between a browser and a node.
type Line struct {
	Megabits float64       // per second
	Latency  time.Duration // added to each request
}

// FirstVisit opens url over line with an empty cache. It returns how long it takes for the
// expression until to become true, and how many files were loaded.
func FirstVisit(ctx context.Context, url string, line Line, until string) (took time.Duration, files int, err error) {
	p := start(ctx, 1440, 900)
	defer p.Close()
	if err := p.Do(); err != nil {
		return 0, 0, err
	}
	bytes := line.Megabits * 1e6 / 8
	slow := &network.Conditions{Latency: float64(line.Latency.Milliseconds()), DownloadThroughput: bytes, UploadThroughput: bytes}
	if _, err := chromedp.Call(p.ctx, network.EmulateNetworkConditionsByRule,
		network.EmulateNetworkConditionsByRuleParams{MatchedNetworkConditions: []*network.Conditions{slow}}); err != nil {
		return 0, 0, err
	}
	began := time.Now()
	if err := p.Go(url); err != nil {
		return 0, 0, err
	}
	if err := p.Until(until); err != nil {
		return 0, 0, err
	}
	took = time.Since(began)
	files, err = Tell[int](p, `1 + performance.getEntriesByType('resource').length`)
	return took, files, err
}

// Close stops the browser.
func (p *Page) Close() {
	for i := len(p.close) - 1; i >= 0; i-- {
		p.close[i]()
	}
}

// Do runs the actions in the page.
func (p *Page) Do(actions ...chromedp.Action[chromedp.Void]) error {
	return chromedp.Do(p.ctx, actions...)
}

// Go opens url.
func (p *Page) Go(url string) error { return p.Do(chromedp.Navigate(url)) }

// Tell evaluates a JavaScript expression in the page, awaits it if it is a promise, and returns the
// value.
func Tell[T any](p *Page, expression string) (T, error) {
	return chromedp.Run(p.ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
}

// patience is how long a page may take to show something.
const patience = 30 * time.Second

// Until waits until an expression is true.
func (p *Page) Until(expression string) error {
	shown, err := Tell[bool](p, fmt.Sprintf(`new Promise((done) => {
		const until = performance.now() + %d;
		const look = () => { const there = Boolean(%s); if (there || performance.now() > until) done(there); else requestAnimationFrame(look); };
		look();
	})`, patience.Milliseconds(), strings.TrimSpace(expression)))
	if err == nil && !shown {
		err = fmt.Errorf("the page never had it: %s", expression)
	}
	return err
}

// Picture returns a PNG screenshot of the viewport.
func (p *Page) Picture() ([]byte, error) { return chromedp.Run(p.ctx, chromedp.CaptureScreenshot()) }
