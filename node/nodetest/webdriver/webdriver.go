// Package webdriver lets tests control Firefox and WebKit (as a stand-in for Safari) as a user
// would. Both accept the commands of the WebDriver standard (https://www.w3.org/TR/webdriver2/),
// but over different transports.
package webdriver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os/exec"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/node/nodetest/group"
)

// ErrMissing means that the browser or one of its dependencies is not installed.
var ErrMissing = errors.New("the browser is not here")

// patience is how long a browser may take to start, or a page to show something.
const patience = time.Minute

// A Browser is a running browser with one page. The caller must close it.
type Browser struct {
	way
	processes []*exec.Cmd
}

// way is the transport for commands to a browser.
type way interface {
	io.Closer
	// send runs a command and decodes its result into result, unless that is nil.
	send(ctx context.Context, c command, fields map[string]any, result any) error
}

// A command holds the names of a WebDriver command in both transports.
type command struct {
	name string // for Firefox
	path string // for WebKit, relative to the session's path; {id} is an element
}

var (
	navigate = command{"WebDriver:Navigate", "/url"}
	evaluate = command{"WebDriver:ExecuteAsyncScript", "/execute/async"}
	find     = command{"WebDriver:FindElement", "/element"}
	press    = command{"WebDriver:ElementClick", "/element/{id}/click"}
	keys     = command{"WebDriver:ElementSendKeys", "/element/{id}/value"}
	timeouts = command{"WebDriver:SetTimeouts", "/timeouts"}
)

// Close stops the browser.
func (b *Browser) Close() error {
	var errs []error
	if b.way != nil {
		errs = append(errs, b.way.Close())
	}
	for i := len(b.processes) - 1; i >= 0; i-- {
		p := b.processes[i]
		group.Kill(p)
		p.Wait() // the error only says that it was killed
	}
	return errors.Join(errs...)
}

// start runs a program until the browser is closed.
func (b *Browser) start(p *exec.Cmd) error {
	if err := group.Start(p); err != nil {
		return fmt.Errorf("start %s: %w", p.Path, err)
	}
	b.processes = append(b.processes, p)
	return nil
}

// begin sets the session's timeouts.
func (b *Browser) begin(ctx context.Context) error {
	return b.send(ctx, timeouts, map[string]any{"script": patience.Milliseconds(), "pageLoad": patience.Milliseconds(), "implicit": 0}, nil)
}

// Go opens url as a new page and waits until that has loaded.
func (b *Browser) Go(ctx context.Context, url string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := b.Tell(ctx, `window.isLeft = true`, nil); err != nil {
		return err
	}
	if err := b.send(ctx, navigate, map[string]any{"url": url}, nil); err != nil {
		return err
	}
	// WebKit's driver may answer while the previous page is still there. A script fails if its page goes away.
	for {
		var loaded bool
		err := b.Tell(ctx, `!window.isLeft && document.readyState === 'complete'`, &loaded)
		if loaded {
			return nil
		}
		if !retry.Sleep(ctx, 40*time.Millisecond) {
			return fmt.Errorf("open %s: %w", url, errors.Join(ctx.Err(), err))
		}
	}
}

// Tell evaluates a JavaScript expression in the page, awaits it if it is a promise, and decodes the
// value into result.
func (b *Browser) Tell(ctx context.Context, expression string, result any) error {
	script := `const done = arguments[arguments.length - 1];
		(async () => (` + expression + `))().then((value) => done(JSON.stringify({value})), (error) => done(JSON.stringify({error: String(error)})));`
	var text string
	if err := b.send(ctx, evaluate, map[string]any{"script": script, "args": []any{}}, &text); err != nil {
		return fmt.Errorf("%s: %w", expression, err)
	}
	var answer struct {
		Value json.RawMessage
		Error string
	}
	if err := json.Unmarshal([]byte(text), &answer); err != nil {
		return fmt.Errorf("%s: %w", expression, err)
	}
	if answer.Error != "" {
		return fmt.Errorf("%s: %s", expression, answer.Error)
	}
	if answer.Value == nil || result == nil {
		return nil
	}
	return json.Unmarshal(answer.Value, result)
}

// Until waits until an expression is true.
func (b *Browser) Until(ctx context.Context, expression string) error {
	var shown string
	err := b.Tell(ctx, fmt.Sprintf(`new Promise((done) => {
		const until = performance.now() + %d;
		const look = () => {
			let there = false;
			try { there = Boolean(%s); } catch (error) { there = false; }
			if (there) done('');
			else if (performance.now() > until) done(document.body.innerText.slice(0, 3000) || 'nothing');
			else setTimeout(look, 40);
		};
		look();
	})`, (patience*3/4).Milliseconds(), expression), &shown)
	if err == nil && shown != "" {
		err = fmt.Errorf("the page never had it: %s; it shows:\n%s", expression, shown)
	}
	return err
}

// element returns the id of the first element that matches selector.
func (b *Browser) element(ctx context.Context, selector string) (string, error) {
	var found map[string]string
	if err := b.send(ctx, find, map[string]any{"using": "css selector", "value": selector}, &found); err != nil {
		return "", fmt.Errorf("find %s: %w", selector, err)
	}
	for _, id := range found {
		return id, nil
	}
	return "", fmt.Errorf("find %s: the browser names no element", selector)
}

// awaitClick is a script that keeps its selector in window.clickAwaited until a click reaches a
// matching element. Meanwhile it swallows clicks on other elements, and keeps a control that was hit
// in window.clickStray.
const awaitClick = `(window.clickAwaited = %q, window.clickStray = '', addEventListener('click', window.clickGuard ??= (event) => {
	if (!window.clickAwaited) return;
	if (event.target.closest(window.clickAwaited)) {
		window.clickAwaited = '';
		return;
	}
	const control = event.target.closest('a, button, input, select, summary');
	if (control && !control.querySelector(window.clickAwaited)) window.clickStray = control.cloneNode().outerHTML;
	event.preventDefault();
	event.stopImmediatePropagation();
}, true), true)`

// isSteady is an expression that tells whether the element for its selector is visible, not covered,
// and has been drawn where it is. It scrolls only if it must, and waits for frames instead of time:
// a script sees a new scroll position at once, but a click may not until the browser has drawn it.
const isSteady = `((el) => {
	const {x, y, width, height} = el.getBoundingClientRect();
	if (!(width > 0 && el.contains(document.elementFromPoint(x + width / 2, y + height / 2)))) {
		el.scrollIntoView({block: 'center', behavior: 'instant'});
		el.place = null;
		return false;
	}
	const box = [x, y, width, height].join();
	if (el.place?.box !== box) {
		const place = el.place = {box, isDrawn: false};
		requestAnimationFrame(() => requestAnimationFrame(() => { place.isDrawn = true; }));
	}
	return el.place.isDrawn;
})(document.querySelector(%q))`

// Click clicks the element that matches selector, once it is visible, not covered and no longer
// moving. A driver clicks a position, and reports success even if the page has changed there
// meanwhile, so a click that does not reach the element is repeated. One that does is never
// repeated, whatever the page makes of it. One that hits another control is an error.
func (b *Browser) Click(ctx context.Context, selector string) error {
	const tries = 3
	if err := b.Tell(ctx, fmt.Sprintf(awaitClick, selector), nil); err != nil {
		return err
	}
	for try := 1; try <= tries; try++ {
		if err := b.Until(ctx, fmt.Sprintf(`!window.clickAwaited || `+isSteady, selector)); err != nil {
			return err
		}
		if reached, err := b.clickReached(ctx); err != nil || reached { // the previous click came late
			return err
		}
		id, err := b.element(ctx, selector)
		if err != nil {
			return err
		}
		if err := b.send(ctx, press, map[string]any{"id": id}, nil); err != nil {
			return err
		}
		if reached, err := b.clickReached(ctx); err != nil || reached {
			return err
		}
		log.Printf("click %d did not reach %s", try, selector)
	}
	return fmt.Errorf("none of %d clicks reached %s", tries, selector)
}

func (b *Browser) clickReached(ctx context.Context) (bool, error) {
	var click struct{ Awaited, Stray string }
	if err := b.Tell(ctx, `({Awaited: window.clickAwaited, Stray: window.clickStray})`, &click); err != nil {
		return false, err
	}
	if click.Stray != "" {
		return false, fmt.Errorf("got a click on %s, want it on %s", click.Stray, click.Awaited)
	}
	return click.Awaited == "", nil
}

// Type types text into the element that matches selector, once it is visible.
func (b *Browser) Type(ctx context.Context, selector, text string) error {
	if err := b.Until(ctx, fmt.Sprintf(`document.querySelector(%q).checkVisibility()`, selector)); err != nil {
		return err
	}
	return b.write(ctx, selector, text)
}

// Send selects the files at paths in the file input that matches selector. The input may be hidden.
func (b *Browser) Send(ctx context.Context, selector string, paths ...string) error {
	return b.write(ctx, selector, strings.Join(paths, "\n"))
}

func (b *Browser) write(ctx context.Context, selector, text string) error {
	id, err := b.element(ctx, selector)
	if err != nil {
		return err
	}
	return b.send(ctx, keys, map[string]any{"id": id, "text": text}, nil)
}

// program returns the path of the first of names that is installed.
func program(names ...string) (string, error) {
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%w: install %s", ErrMissing, strings.Join(names, " or "))
}
