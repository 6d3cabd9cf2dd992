package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestSeveralFilesInABrowser converts a selection, and looks at one of the jobs
// and its log.
func TestSeveralFilesInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, _ := signedIn(t)
	one, two := nodetest.File(t, "one.mp3", e2e.Generated(t, "song.mp3")), nodetest.File(t, "two.mp3", append(e2e.Generated(t, "song.mp3"), 0))
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{one, two}),
		visible(row("one.mp3", "done")), visible(row("two.mp3", "done")), // nothing moves any more
		visible(in("one.mp3", "play")), visible(in("two.mp3", "play")))
	do(t, page, "select all and convert", click("#select-all"), click("#selection-convert"),
		present(offered("flac")), chromedp.SetValue(chromedp.CSS("#convert-format"), "flac"))
	do(t, page, "see both finish", click("#convert-submit"), hidden("#convert-dialog"),
		visible(in("one_converted.flac", "play")), visible(in("two_converted.flac", "play")), to("conversions"))
	nodetest.Eventually(t, "the page shows both as done", func() error {
		if n := eval[int](t, page, `document.querySelectorAll('#jobs [data-status="completed"]').length`); n != 2 {
			return fmt.Errorf("%d of them", n)
		}
		return nil
	})
	job := eval[string](t, page, `document.querySelector('#jobs [data-job]').dataset.job`)
	do(t, page, "look at a job", click(chromedp.CSS(fmt.Sprintf(`#jobs [data-job=%q] [data-action="details"]`, job))),
		visible(`#job-pieces [data-state="finished"]`), click("#job-show-log"), visible("#job-log"))
	nodetest.Eventually(t, "the log is there", func() error {
		if text := eval[string](t, page, `document.querySelector('#job-log').textContent`); !strings.Contains(text, "_converted.flac") || !strings.Contains(text, nd.Name()) {
			return fmt.Errorf("it says %q", text)
		}
		return nil
	})
	noComplaints(t, page)
}
