package browser_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/css"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"malla/node/nodetest/suite"
)

var chromiumOptions = append(chromedp.DefaultExecAllocatorOptions[:],
	chromedp.NoSandbox,
	chromedp.WindowSize(1280, 900),
	chromedp.Flag("lang", "en"),
	chromedp.Flag("autoplay-policy", "no-user-gesture-required"),
	chromedp.Flag("blink-settings", "primaryHoverType=2,availableHoverTypes=2,primaryPointerType=4,availablePointerTypes=4"), // it has a mouse

	// Browsers trust pages on loopback addresses more than others, so some tests use these names.
	chromedp.Flag("host-resolver-rules", "MAP malla.test 127.0.0.1, MAP media.test 127.0.0.1"),
	chromedp.Flag("no-proxy-server", true),
	chromedp.Flag("disable-quic", true),
	chromedp.Flag("disable-component-update", true),

	// These save CPU time.
	chromedp.Flag("force-prefers-reduced-motion", true),
	chromedp.Flag("force-device-scale-factor", "0.25"),
	chromedp.Flag("renderer-process-limit", "1"),
	chromedp.Flag("disable-gpu", true),
	chromedp.Flag("disable-software-rasterizer", true), // which would emulate a GPU
)

// A chromium is a running browser. It also ends if this process dies, because that closes the pipe to it.
type chromium struct {
	ctx  context.Context
	stop func()
}

func startChromium(t *testing.T, more ...chromedp.ExecAllocatorOption) chromium {
	t.Helper()
	options := append(slices.Concat(chromiumOptions, more), chromedp.ExecPath(suite.Chromium(t)))
	ctx, kill := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, cancel := chromedp.NewContext(ctx)
	if err := chromedp.Do(ctx); err != nil {
		cancel()
		kill()
		t.Fatalf("start Chromium: %v", err)
	}
	return chromium{ctx, func() {
		closing, done := context.WithTimeout(ctx, 10*time.Second)
		defer done()
		chromedp.Cancel(closing) // it is killed if it does not close
		kill()
	}}
}

// newPage opens a page of desktop size with its own cookies, storage, cache and workers, which are deleted when the test ends.
func (c chromium) newPage(t *testing.T) context.Context {
	t.Helper()
	page, cancel := chromedp.NewContext(c.ctx, chromedp.WithNewBrowserContext())
	t.Cleanup(cancel)
	context.AfterFunc(t.Context(), cancel) // the page closes before the test's servers, which wait for its requests

	page, cancel = context.WithTimeout(page, 15*time.Minute) // each step has a limit of its own
	t.Cleanup(cancel)
	if err := chromedp.Do(page, presses, quiet); err != nil { // the page lives as long as the context of the first call
		t.Fatalf("open a page: %v", err)
	}
	return page
}

// quiet stops reports that no test reads. For those of the network, Chromium would copy every response.
func quiet(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
	_, styles := cdp.Call(ctx, t, css.Disable, cdp.Empty{})
	_, requests := cdp.Call(ctx, t, network.Disable, cdp.Empty{})
	return chromedp.Void{}, errors.Join(styles, requests)
}

// A pool keeps browsers between tests, because each start takes half a second of CPU time.
type pool struct {
	mu   sync.Mutex // guards idle
	idle []chromium
}

var chromiums pool

// borrow returns a browser that only this test uses until it ends.
func (p *pool) borrow(t *testing.T) chromium {
	t.Helper()
	c, ok := p.take()
	if !ok {
		c = startChromium(t)
	}
	t.Cleanup(func() {
		if t.Failed() || c.ctx.Err() != nil { // it may hang, or has crashed
			c.stop()
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.idle = append(p.idle, c)
	})
	return c
}

func (p *pool) take() (c chromium, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return c, false
	}
	c, p.idle = p.idle[0], p.idle[1:]
	return c, true
}

func (p *pool) close() {
	for c, ok := p.take(); ok; c, ok = p.take() {
		c.stop()
	}
}

// browser returns a page in a real Chromium that knows nobody. No other page is open there: of two windows, only one has the
// focus, which menus and fields look at.
func browser(t *testing.T) context.Context {
	t.Helper()
	return chromiums.borrow(t).newPage(t)
}
