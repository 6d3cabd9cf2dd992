package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestFailoverToNodesThatJoinedLater never reloads the page, which keeps the security policy that it got from a mesh of one node.
func TestFailoverToNodesThatJoinedLater(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1, nodetest.Looks)
	page := browser(t)
	road := newBadRoad(t, m.Node(0).URL()) // a node restarts on another port
	signUp(t, page, road.URL)
	eval[bool](t, page, `(real => Boolean(window.fetch = async (url, ...rest) => {
		const answer = await real(url, ...rest);
		if (url === '/nodes') window.alive = (await answer.clone().json()).nodes.filter(({state}) => state === 'alive').length;
		if (url === '/auth/pass') window.preparedFor = window.alive;
		return answer;
	}))(fetch)`)
	m.Add(nodetest.Looks)
	m.Add(nodetest.Looks)
	m.WaitVotes()
	do(t, page, "see three nodes", to("dashboard"), visible(`#condition[data-level="good"]`))
	mentions(t, page, "#condition", "3 of 3")
	isTrue(t, page, "the page has heard of the new nodes", `window.preparedFor === 3`)
	ana := m.Node(1).User("ana")

	m.Node(0).Kill()
	road.CloseClientConnections()
	mentions(t, page, "#condition", "2 of 3")
	do(t, page, "open the library", to("everything"))
	e2e.Upload(t, ana, "film.mp4", e2e.Generated(t, "film.mp4"))
	isTrue(t, page, "a new film appears with its picture", `document.querySelector('#library [data-name="film.mp4"] img')?.naturalWidth > 0`)
	do(t, page, "play it", click(in("film.mp4", "play")))
	moves(t, page, "#video-player")
	eval[bool](t, page, `addEventListener('click', (event) => {
		if (event.target.matches('a[download]')) { window.saved = event.target.href; event.preventDefault(); }
	}), true`)
	do(t, page, "download it", click("#video-close"), click(in("film.mp4", "more")), click(of("download")))
	isTrue(t, page, "the browser is sent to the file", `Boolean(window.saved)`)
	size, err := chromedp.Run(page, chromedp.Evaluate[int](`fetch(saved).then((answer) => answer.blob()).then(({size}) => size)`, chromedp.EvalAwaitPromise))
	if want := len(e2e.Generated(t, "film.mp4")); err != nil || size != want {
		t.Errorf("downloaded %d bytes, %v, want %d", size, err, want)
	}

	do(t, page, "return to the machines", to("dashboard"), visible("#node-cards"))
	m.Node(1).Kill()
	m.Node(2).Kill()
	do(t, page, "hear that no node responds", visible(`#condition [data-found="unknown"]`), absent("#node-cards"))
	eval[bool](t, page, `(new MutationObserver(() => { window.firstNews ??= document.querySelector('#node-cards') &&
		document.querySelector('#condition h1').textContent; }).observe(document.body, {childList: true, subtree: true}), true)`)
	m.Node(0).RestartOffline()
	road.leadTo(t, m.Node(0).URL())
	m.Node(1).Change(func(cfg *node.Config) { cfg.Join = []string{m.Node(0).GossipAddr()} })
	m.Node(1).Restart() // a node that restarts alone sends no events
	do(t, page, "see the nodes return", visible(chromedp.CSS(fmt.Sprintf(`#node-cards [data-node=%q]`, m.Node(0).Name()))))
	if news := eval[string](t, page, `firstNews`); strings.HasPrefix(news, m.Node(0).Name()+" has ") {
		t.Errorf("the page says %q, as it did before that node returned", news)
	}
	noComplaints(t, page)
}
