package browser_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestWaitingUploadsInABrowser turns on offline mode, uploads without a majority, and deals with the
// uploads at another node after the mesh has refused them.
func TestWaitingUploadsInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 3, inThreeHomes)
	page := browser(t)
	signInAt := func(nd *nodetest.Node) {
		t.Helper()
		do(t, page, "sign in", chromedp.Navigate(nd.PageURL()+allFiles), chromedp.SendKeys(chromedp.CSS("#login-user"), "root"),
			chromedp.SendKeys(chromedp.CSS("#login-pass"), "correct horse"), click("#login-submit"), visible("#app-view"))
		eval[bool](t, page, listen)
	}
	root, bea := m.Node(0).Admin(), m.Node(0).User("bea")
	signInAt(m.Node(0))
	const cutOff = `document.querySelector('#mesh-cut_off')?.value + ' ' + document.querySelector('#mesh-cut_off + span')?.textContent`
	do(t, page, "follow the dashboard's advice", to("dashboard"), click(`#condition[data-level="good"] [data-found="zones"] a`))
	becomes(t, page, "the cut-off", cutOff, "1 min")
	do(t, page, "save minutes", chromedp.SetValue(chromedp.CSS("#mesh-cut_off"), "120"))
	reads(t, page, "#mesh-cut_off + span", "days (2 h 0 min)")
	m.Node(0).Set(root, map[string]any{"cut_off": 60})
	do(t, page, "turn on offline mode", chromedp.SetValue(chromedp.CSS("#mesh-offline"), "true"))
	becomes(t, page, "the cut-off", cutOff, "30 days")

	m.Node(1).Kill()
	m.Node(2).Kill()
	waiting := func(name, rest string) chromedp.CSS {
		return chromedp.CSS(`#waiting-uploads [data-name="` + name + `"]` + rest)
	}
	files := []string{nodetest.File(t, "noon.wav", tune("Noon", "Tide", "Blue Hour", "1")), nodetest.File(t, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "2"))}
	do(t, page, "upload offline", visible("#sync-offline"), to("everything"), chromedp.SetUploadFiles(chromedp.CSS("#file-input"), files),
		visible(row("noon.wav", "unsynced")), visible(row("dusk.wav", "unsynced")))
	reads(t, page, "#sync-uploads span span", "2 uploads are only on one machine until they sync. Keep the originals.")
	do(t, page, "discard one", click("#sync-uploads a"), click(waiting("dusk.wav", ` [data-action="discard"]`)), click(confirm),
		absent(waiting("dusk.wav", "")), absent(`[data-upload="dusk.wav"]`))
	noComplaints(t, page)
	bea.MayWait = true
	e2e.Upload(t, bea, "red.wav", tune("Red", "Others", "Colours", "1"))
	do(t, page, "see everybody's after a reload", chromedp.Reload(), visible(waiting("noon.wav", "")), visible(waiting("red.wav", "")))
	usable(t, page, "waiting uploads")
	do(t, page, "sign out offline", click("#logout"), visible("#auth-notice"))
	isTrue(t, page, "it says that the session was not ended", `document.querySelector('#auth-notice').textContent.includes('still valid')`)

	m.Node(0).Stop()
	m.Node(1).RestartOffline()
	for _, i := range []int{0, 2} { // a restarted node has new ports
		m.Node(i).Change(func(cfg *node.Config) { cfg.Join = []string{m.Node(1).GossipAddr()} })
	}
	m.Node(2).Restart()
	m.Node(1).WaitReady()
	root = e2e.As(root, m.Node(1))
	locked := true
	if _, err := root.ChangeUser(t.Context(), "bea", httpapi.AccountChange{Locked: &locked}); err != nil {
		t.Fatal(err)
	}
	if _, err := root.EndOtherSessions(t.Context()); err != nil {
		t.Fatal(err)
	}
	m.Node(0).Restart()
	signInAt(m.Node(1))
	do(t, page, "see the refusal at another node", visible("#sync-uploads.bad"), to("dashboard"), visible(`#condition [data-found="refused"]`))
	do(t, page, "open the list", click(`#condition a[href="/app/conversions"]`), visible(waiting("red.wav", `[data-state="refused"]`)))
	usable(t, page, "refused uploads")
	eval[bool](t, page, listenToSaving)
	do(t, page, "download", click(waiting("red.wav", ` [data-action="download"]`)))
	isTrue(t, page, "the download starts", `Boolean(window.saves)`)
	size, err := chromedp.Run(page, chromedp.Evaluate[int](`fetch(saves).then((got) => got.blob()).then(({size}) => size)`, chromedp.EvalAwaitPromise))
	if want := len(tune("Red", "Others", "Colours", "1")); err != nil || size != want {
		t.Errorf("got %d bytes, %v, want %d", size, err, want)
	}
	do(t, page, "try again", click(waiting("noon.wav", ` [data-action="retry"]`)), absent(waiting("noon.wav", "")), absent("#sync-uploads"))
	if err := e2e.Download(m.Node(1).Admin(), "noon.wav", tune("Noon", "Tide", "Blue Hour", "1")); err != nil {
		t.Error(err)
	}
	noComplaints(t, page)
}
