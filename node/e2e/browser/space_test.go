package browser_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// In one tab, an administrator goes from an external folder to a replaced and restored film.
func TestSaveSpaceInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	nd := nodetest.New(t, 1).Node(0)
	setup, _ := nd.SetupURL()
	_, token, _ := strings.Cut(setup, "#setup=")
	if _, err := nd.Client().Setup(t.Context(), token, "root", "correct horse"); err != nil {
		t.Fatal(err)
	}
	const wasteful = "-f lavfi -i smptebars=s=160x120:r=10:d=3,scroll=h=0.01 -c:v libx264 -preset ultrafast -qp 1 -g 1"
	dir, film := filepath.Join(t.TempDir(), "nas"), e2e.Encode(t, "a.mkv", strings.Fields(wasteful)...)
	e2e.WriteOld(t, filepath.Join(dir, "Harbour.mkv"), film)
	e2e.WriteOld(t, filepath.Join(dir, "Pier.mkv"), film[:len(film)/2])
	onDisk := func() []byte {
		data, _ := os.ReadFile(filepath.Join(dir, "Harbour.mkv"))
		return data
	}
	page := browser(t)
	do(t, page, "sign in", chromedp.Navigate(nd.PageURL()), visible("#login-user"),
		chromedp.SendKeys(chromedp.CSS("#login-user"), "root"), chromedp.SendKeys(chromedp.CSS("#login-pass"), "correct horse"),
		click("#login-submit"), visible("#app-view"))
	eval[bool](t, page, listen)

	const harbour, pier = `[data-file="Harbour.mkv"]`, `[data-file="Pier.mkv"]`
	compare := func(action chromedp.CSS) chromedp.Action[chromedp.Void] {
		return chromedp.Steps(click(action), visible(`#compare-dialog [data-state="shown"] [data-side="result"]`),
			click("#compare-dialog [data-close]"), hidden("#compare-dialog"))
	}
	do(t, page, "add the folder", click(link("space")), visible("#space .empty"), click("#space-add"),
		chromedp.SendKeys(chromedp.CSS("#sheet-dir"), dir), click(confirm), hidden("#sheet"), visible(harbour), visible(pier))
	mentions(t, page, "#space-codecs", "H.264")
	do(t, page, "check for damage", click("#space-check"), visible(pier+`[data-state="damaged"]`), absent("#space-checking"))
	mentions(t, page, pier, "Damaged at 0:01")
	do(t, page, "compare a sample", compare(harbour+` [data-action="sample"]`))

	do(t, page, "ask to start", click("#space-start"), visible("#space-confirm"))
	mentions(t, page, "#space-confirm", "7 days")
	usable(t, page, "the confirmation")
	do(t, page, "start", click(`#space-confirm label:has([name="allow"])`), click(confirm), hidden("#sheet"), visible(harbour+`[data-state="replaced"]`))
	mentions(t, page, "#space-saved", "Saved so far")
	if size := len(onDisk()); size == 0 || size >= len(film) {
		t.Errorf("got %d bytes, want less than %d", size, len(film))
	}
	usable(t, page, "a folder with a replaced and a damaged film")
	do(t, page, "compare the result", compare(harbour+` [data-action="compare"]`))
	do(t, page, "pause and resume", click("#space-pause"), click("#space-resume"), visible(`#space-summary[data-status="active"]`))

	do(t, page, "undo", click(harbour+` [data-action="undo"]`), click(confirm), hidden("#sheet"), visible(harbour+`[data-reason="restored"]`))
	if !bytes.Equal(onDisk(), film) {
		t.Error("got another file, want the original")
	}
	noComplaints(t, page)
}
