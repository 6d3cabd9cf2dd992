package browser_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// readsALog is an administrator who opens the log of somebody else's conversion on the
// dashboard, which masks its names.
func readsALog(t *testing.T, page context.Context, nd *nodetest.Node) {
	t.Helper()
	carl := nd.User("carl")
	e2e.Upload(t, carl, "speech.wav", e2e.Sound(1))
	made, err := carl.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "speech.wav", OutputFormat: "mp3"})
	if err != nil {
		t.Fatal(err)
	}
	do(t, page, "open the log of a conversion", to("dashboard"), click(chromedp.CSS(fmt.Sprintf(`#job-rows [data-job=%q] [data-action="log"]`, made.JobID))), visible("#sheet .job-log"))
	isTrue(t, page, "it has the name of the file", `document.querySelector('#sheet .job-log').textContent.startsWith('speech.wav to mp3')`)
	do(t, page, "close it", click("#sheet .button[data-close]"))
}
