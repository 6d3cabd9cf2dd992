package browser_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e/durability"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/sender"
)

func TestDurabilityOfUploadsFromThePage(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	for _, c := range durability.Conditions {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			d := durability.NewTrial(t, c)
			d.Run(pageWay(t, d.Receiver()))
		})
	}
}

// pageWay opens the web page. The outcome is what its list of uploads shows.
func pageWay(t *testing.T, nd *nodetest.Node) sender.Way {
	page := browser(t)
	signUp(t, page, nd.PageURL())
	eval[bool](t, page, `{ // the tus client would retry for minutes
		const later = setTimeout;
		window.setTimeout = (run, ms, ...args) => later(run, /tus/.test(new Error().stack.split('\n')[2]) ? ms / 100 : ms, ...args);
		true }`)
	return sender.Way{Name: "page", MayWait: true, Send: func(s sender.Sender, _ context.Context, f sender.File) (sender.Outcome, error) {
		s.BeforeLast()
		const states = `[...document.querySelectorAll('#uploads [data-upload]')].map((row) => row.dataset.state)`
		if len(eval[[]string](t, page, states)) == 0 {
			do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, f.Name, f.Data)}))
		} else { // the page may have retried by itself
			eval[bool](t, page, `(document.querySelector('#uploads [data-action="again"]')?.click(), true)`)
		}
		var outcome sender.Outcome
		nodetest.Eventually(t, "the upload ends", func() error {
			state := strings.Join(eval[[]string](t, page, states), " ")
			if outcome = map[string]sender.Outcome{"done": sender.Stored, "unsynced": sender.Waiting, "failed": sender.Failed}[state]; outcome == "" {
				return fmt.Errorf("it is %q", state)
			}
			return nil
		})
		if outcome == sender.Failed {
			return outcome, errors.New(eval[string](t, page, `document.querySelector('#uploads').textContent`))
		}
		return outcome, nil
	}}
}
