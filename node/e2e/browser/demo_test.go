package browser_test

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestDemoLinkSignsTheBrowserIn(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	nd := nodetest.New(t, 1).Node(0)
	nd.User("demo")
	page := browser(t)
	link := nd.PageURL() + "#demo=correct+horse"
	const untouched = `document.querySelector('#login-pass').value === ''`

	do(t, page, "open it at another address", chromedp.Navigate(strings.Replace(link, "127.0.0.1", "malla.test", 1)), visible("#login-user"))
	isTrue(t, page, "it is ignored", untouched+` && location.hash !== ''`)
	do(t, page, "open the link of an earlier demo", chromedp.Navigate(link+"x"), visible("#login-error"))
	do(t, page, "open the link", chromedp.Navigate("about:blank"), chromedp.Navigate(link), visible("#app-view"))
	reads(t, page, "#session-user", "demo")
	isTrue(t, page, "the password is gone", untouched+` && location.hash === ''`)
}
