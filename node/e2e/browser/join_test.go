package browser_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

const addMachine = `.dash-head [data-action="add-machine"]`

// adminDashboard opens the dashboard as an administrator. It uses a host name, because browsers
// offer the Clipboard API on loopback addresses even without HTTPS.
func adminDashboard(t *testing.T, nd *nodetest.Node, user, password string) context.Context {
	t.Helper()
	return adminDashboardAt(t, strings.Replace(nd.PageURL(), "127.0.0.1", "malla.test", 1), user, password)
}

func adminDashboardAt(t *testing.T, url, user, password string) context.Context {
	t.Helper()
	page := browser(t)
	do(t, page, "sign in", chromedp.Navigate(url), paste("#login-user", user), paste("#login-pass", password),
		click("#login-submit"), visible("#app-view"), to("dashboard"), visible(addMachine))
	eval[bool](t, page, listen)
	return page
}

// mentions waits until the text of an element contains the given words.
func mentions(t *testing.T, page context.Context, selector, words string) {
	t.Helper()
	nodetest.Eventually(t, selector+" mentions "+words, func() error {
		if got := eval[string](t, page, fmt.Sprintf(`document.querySelector(%q)?.textContent ?? ''`, selector)); !strings.Contains(got, words) {
			return fmt.Errorf("it says %q", got)
		}
		return nil
	})
}

func TestJoinWithACodeFromTheDashboard(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	admin := m.Node(0).Admin()
	page := adminDashboard(t, m.Node(0), "root", "correct horse")
	hasCodes := func(want int) {
		t.Helper()
		if got, err := admin.JoinCodes(t.Context()); err != nil || len(got) != want {
			t.Fatalf("got the codes %v, %v, want %d", got, err, want)
		}
	}
	const command, dismiss = `document.querySelector('#join-command').value`, "#sheet .button[data-close]"

	do(t, page, "follow the advice for one node", click(`#condition [data-action="add-machine"]`), visible("#join-create"))
	hasCodes(0)
	do(t, page, "create a code", click("#join-create"), visible("#join-loopback"), visible("#join-command + button:focus"))
	hasCodes(1)
	mentions(t, page, "#join-warning", "access to everything")
	usable(t, page, "a new join code")
	isTrue(t, page, "there is no Clipboard API", `addEventListener('copy', () => { window.copied = String(getSelection()); }), !navigator.clipboard`)
	do(t, page, "copy", click("#join-command + button"))
	reads(t, page, "#join-command + button", "Copied")
	code, ok := strings.CutPrefix(eval[string](t, page, "copied"), "malla serve --join ")
	if !ok {
		t.Fatalf("copied %q, want a command", code)
	}
	do(t, page, "choose the package", click(`#sheet [data-choice="package"]`))
	becomes(t, page, "the setting", command, "MALLA_JOIN="+code)
	do(t, page, "choose the same machine", click(`#sheet [data-choice="same"]`), absent("#join-loopback"))
	becomes(t, page, "the command", command, "malla serve --data data2 --join "+code)

	mentions(t, page, "#join-status", "Waiting")
	second := m.Add(func(_ int, cfg *node.Config) { cfg.Secret, cfg.Join = "", []string{code} })
	m.WaitVotes()
	reads(t, page, "#join-status", "node2 has joined.")
	mentions(t, page, "#join-codes", "Storing node · by root · 1 use")
	do(t, page, "close, which removes the code from the page", click(dismiss), absent("#join-command"))

	mentions(t, page, "#condition", "Add a third node")
	do(t, page, "revoke it later", click(`#condition [data-action="add-machine"]`), click(`#join-codes [data-action="revoke"]`), absent("#join-codes"))
	hasCodes(0)
	do(t, page, "create another", click("#join-create"), visible("#join-command"))
	if err := admin.RevokeJoinCode(t.Context(), eval[string](t, page, `document.querySelector('#join-codes [data-code]').dataset.code`)); err != nil {
		t.Fatal(err)
	}
	mentions(t, page, "#sheet", "was revoked")
	do(t, page, "read the audit log", absent("#join-command"), click(dismiss), to("people"))
	for _, kind := range []string{"created", "used", "revoked"} {
		mentions(t, page, "#audit ul", "Join code "+kind)
	}

	do(t, page, "return to the dashboard", to("dashboard"), visible(addMachine))
	second.Kill()
	namesTheCure(t, page, "malla nodes shrink")
	do(t, page, "ask for a code without a majority", click(addMachine), click("#join-create"))
	mentions(t, page, "#join-failure", "most nodes are online")
	noComplaints(t, page)
}

func TestConvertOnlyNodeJoinsWithACodeFromTheDashboard(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	m.Node(0).Admin()
	page := adminDashboardAt(t, m.Node(0).PageURL(), "root", "correct horse") // the node would look up a host name, which goes into the code
	do(t, page, "choose the kind", click(addMachine), click(`#join-kind [value="convertOnly"]`))
	usable(t, page, "the kinds of node")
	do(t, page, "create a code", click("#join-create"), visible("#join-command"))
	mentions(t, page, "#join-loopback", "Open this page at")
	mentions(t, page, "#join-warning", "see the films")
	mentions(t, page, "#join-codes", "Convert-only node · by root")
	code := strings.TrimPrefix(eval[string](t, page, `document.querySelector('#join-command').value`), "malla serve --join ")
	laptop := m.Add(func(_ int, cfg *node.Config) { cfg.Secret, cfg.Join = "", []string{code} })
	reads(t, page, "#join-status", "node2 has joined.")
	do(t, page, "see its card", click("#sheet .button[data-close]"), visible(`#node-cards [data-node="node2"]`))
	reads(t, page, `#node-cards [data-node="node2"] .node-role`, "convert-only")
	mentions(t, page, `#node-cards [data-node="node2"] .node-line`, "Mbit/s")
	do(t, page, "find no link to it", to("account"), click("#show-nodes"), visible(`#nodes [data-node="node2"]`), hidden(`#nodes [data-node="node2"] a`),
		hidden(`#nodes [data-node="node2"] .url`))

	laptop.Stop()
	do(t, page, "see it leave the lists", absent(`#nodes [data-node="node2"]`), click("#nodes-dialog [data-close]"), to("dashboard"),
		visible("#nodes-off"), absent(`#dashboard [data-node="node2"]`))
	reads(t, page, "#nodes-off summary", "1 convert-only node is off")
	do(t, page, "ask to remove it", click("#nodes-off summary"), click(`#nodes-off [data-action="forget"]`))
	mentions(t, page, "#sheet", "loses its access")
	do(t, page, "remove it", click(confirm), absent("#nodes-off"))
	noComplaints(t, page)
}

func TestJoinCodesAreRefusedOnTheDashboardDuringAHeldUpgrade(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	dir := t.TempDir()
	e2e.Unpack(t, "../../testdata/stored/level8.tar.gz", dir)
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Data, cfg.Name, cfg.Secret, cfg.HoldUpgrade = filepath.Join(dir, "data"), "release", "", true
	})
	nd := m.Node(0)
	road := newBadRoad(t, nd.URL()) // the node restarts on another port
	page := adminDashboardAt(t, strings.Replace(road.URL, "127.0.0.1", "malla.test", 1), "alice", "wonderland 1865")
	do(t, page, "ask for a code", click(addMachine), click("#join-create"))
	mentions(t, page, "#join-failure", "Finish the upgrade")
	mentions(t, page, "#join-failure", "--upgrade hold")

	nd.Stop()
	nd.Change(func(cfg *node.Config) { cfg.HoldUpgrade = false })
	nd.Restart()
	road.leadTo(t, nd.URL())
	alice := nd.Client()
	e2e.Must(t)(alice.Login(t.Context(), "alice", "wonderland 1865"))
	nodetest.Eventually(t, "the upgrade is finished", func() error {
		_, err := alice.CreateJoinCodeFor(t.Context(), api.JoinCodeRequest{})
		return err
	})
	do(t, page, "get a code", chromedp.Reload(), click(addMachine), click("#join-create"), visible("#join-command"))
}

func TestDashboardNamesTheNodesToStartWithoutAMajority(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 3)
	m.Node(0).Admin()
	page := adminDashboard(t, m.Node(0), "root", "correct horse")
	m.Node(1).Kill()
	m.Node(2).Kill()
	namesTheCure(t, page, "Start node2 and node3")
}

// namesTheCure checks that the dashboard recommends a command instead of removing node2.
func namesTheCure(t *testing.T, page context.Context, command string) {
	t.Helper()
	mentions(t, page, `#condition [data-found="gone"]`, command)
	do(t, page, "find no way to remove it", visible(`[data-node="node2"][data-status="offline"]`), absent(`[data-action="forget"]`))
}
