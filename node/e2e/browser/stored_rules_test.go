package browser_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest/suite"
)

func TestTrashPageAsksAboutHeldOriginals(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	n, _ := e2e.AfterOldRules(t, func(*node.Config) {})
	page := adminDashboard(t, n, "alice", "wonderland 1865")
	do(t, page, "follow the notice", click(link("library")), click("#trash-held a"))
	mentions(t, page, `#trash [data-name="disc.mkv"]`, "until you decide")
	do(t, page, "restore", click(`#trash [data-name="disc.mkv"] [data-action=restore]`), chromedp.WaitNotPresent(chromedp.CSS("#trash-held")))
}
