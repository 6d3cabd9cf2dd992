package browser_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// An administrator adds a folder of a node on the dashboard. When its disk goes, the library
// shows its songs in grey, without a question.
func TestServedFolderInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond }).Node(0)
	setup, _ := nd.SetupURL()
	_, token, _ := strings.Cut(setup, "#setup=")
	root := nd.Client()
	if _, err := root.Setup(t.Context(), token, "root", "correct horse"); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "nas")
	e2e.WriteOld(t, filepath.Join(dir, "1.wav"), e2e.Sound(1))
	e2e.WriteOld(t, filepath.Join(dir, "2.wav.part"), e2e.Sound(2))
	page := browser(t)
	do(t, page, "sign in", chromedp.Navigate(nd.PageURL()), visible("#login-user"),
		chromedp.SendKeys(chromedp.CSS("#login-user"), "root"), chromedp.SendKeys(chromedp.CSS("#login-pass"), "correct horse"),
		click("#login-submit"), visible("#app-view"))
	eval[bool](t, page, listen)
	row := fmt.Sprintf(`[data-source=%q] `, dir)
	do(t, page, "add the folder", to("dashboard"), click("#source-add"), chromedp.SendKeys(chromedp.CSS("#sheet-dir"), dir), click(confirm), hidden("#sheet"), present(chromedp.CSS(row)))
	do(t, page, "ask what was skipped", click(chromedp.CSS(row+`[data-action="skipped"]`)))
	becomes(t, page, "the file has its reason", `document.querySelector('#skipped').textContent`, "not finished yet2.wav.part")
	do(t, page, "close the list", click("#sheet [data-close]"), hidden("#sheet"))
	do(t, page, "have a copy made", click(chromedp.CSS(row+`[data-action="change"]`)), chromedp.SetValue(chromedp.CSS("#sheet-copies"), "1"), click(confirm), hidden("#sheet"))
	all, err := root.Sources(t.Context())
	if err != nil || len(all) != 1 || all[0].Copies != 1 || all[0].Follow {
		t.Fatalf("the folder is %+v, %v, want length 1 and all[0].Copies 1 and all[0].Follow false", all, err)
	}
	do(t, page, "allow replacing", click(chromedp.CSS(row+`[data-action="change"]`)), click(`#sheet label:has([name="allow_replace"])`),
		click(confirm), hidden("#sheet"))
	if changed, err := root.ChangeSource(t.Context(), all[0].ID, httpapi.SourceChange{Copies: new(0)}); err != nil || !changed.AllowReplace {
		t.Fatalf("got %+v, %v, want replacing allowed", changed, err)
	}
	do(t, page, "see its song", to("everything"), present(`#library [data-name="1.wav"]:not(.absent)`))
	if err := errors.Join(os.Rename(dir, dir+" away"), os.Mkdir(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	do(t, page, "see that its disk is away", present(`#library [data-name="1.wav"].absent .art-lost`))
	do(t, page, "remove the folder, though it has the only copy", to("dashboard"), click(chromedp.CSS(row+`[data-action="remove"]`)), click(confirm), visible("#sheet .notice.warn"), click(confirm), hidden("#sheet"))
	if all, err := root.Sources(t.Context()); err != nil || len(all) > 0 {
		t.Errorf("the folder is still there: %+v, %v, want none", all, err)
	}
	noComplaints(t, page)
}
