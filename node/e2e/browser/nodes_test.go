package browser_test

import (
	"context"
	"encoding/json"
	"fmt"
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

// TestDrainInABrowser is a node being emptied, and taken back, by
// whoever looks after the mesh, and after its people.
func TestDrainInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 2, func(_ int, cfg *node.Config) { cfg.Copies, cfg.Timing.RepairWait = 1, time.Minute })
	setup, _ := m.Node(0).SetupURL()
	_, token, _ := strings.Cut(setup, "#setup=")
	if _, err := m.Node(0).Client().Setup(t.Context(), token, "root", "correct horse"); err != nil {
		t.Fatal(err)
	}
	page := browser(t)
	do(t, page, "sign in", chromedp.Navigate(m.Node(0).PageURL()), visible("#login-user"),
		chromedp.SendKeys(chromedp.CSS("#login-user"), "root"), chromedp.SendKeys(chromedp.CSS("#login-pass"), "correct horse"),
		click("#login-submit"), visible("#app-view"))
	eval[bool](t, page, listen)
	changesSettings(t, page, m)
	looksAfterPeople(t, page, m.Node(0))
	readsALog(t, page, m.Node(0))
	speaksSpanish(t, page)
	visitsEveryPage(t, page)
	row := fmt.Sprintf(`#node-cards [data-node=%q] `, m.Node(1).Name())
	press := func(action string) chromedp.CSS { return chromedp.CSS(row + fmt.Sprintf(`[data-action=%q]`, action)) }
	becomes := func(want httpapi.Draining) {
		t.Helper()
		nodetest.Eventually(t, fmt.Sprintf("the node is %q", want), func() error {
			if s := e2e.StatusOf(m.Node(0), m.Node(1)); s.Draining != want {
				return fmt.Errorf("it is %+v", s)
			}
			return nil
		})
	}
	do(t, page, "pause and resume it", to("dashboard"), click(press("pause")), click(press("resume")), visible(press("pause")))
	do(t, page, "set its hours", click(press("hours")), visible(confirm), chromedp.SendKeys(chromedp.CSS("#sheet-hours"), "22:00-07:00"),
		click(confirm), visible(chromedp.CSS(row+".node-hours")))
	do(t, page, "ask to empty it", to("dashboard"), click(press("drain")), visible(confirm), absent("#homes")) // nodes without zones are not homes
	becomes("")                                                                                                // it is only asked
	usable(t, page, "the question")
	do(t, page, "confirm", click(confirm), visible(press("undrain")))
	becomes(httpapi.IsEmpty)
	nodetest.Eventually(t, "the page says so", func() error {
		if text := eval[string](t, page, fmt.Sprintf(`document.querySelector(%q).innerText`, row)); !strings.Contains(text, "empty") {
			return fmt.Errorf("it shows %q", text)
		}
		return nil
	})
	do(t, page, "use it again", click(press("undrain")), visible(press("drain")))
	becomes("")
	forgets(t, page, m, press)
	noComplaints(t, page)
}

// changesSettings sets how long the trash keeps things, and a limit, on the page.
func changesSettings(t *testing.T, page context.Context, m *nodetest.Mesh) {
	t.Helper()
	admin := m.Node(1).Admin()
	m.Node(1).Set(admin, map[string]any{"jobs_keep": 86400, "cut_off": 3601}) // there are some now
	field := func(name string) chromedp.CSS { return chromedp.CSS(fmt.Sprintf(`#mesh-settings [name=%q]`, name)) }
	do(t, page, "empty what cannot be without a number", to("server"), visible(field("trash_keep")), chromedp.SetValue(field("trash_keep"), ""),
		visible(field("trash_keep")+`[aria-invalid="true"]`))
	do(t, page, "change settings", chromedp.SetValue(field("trash_keep"), "3"), click(confirm), hidden("#sheet"),
		chromedp.SetValue(field("jellyfin"), "true"), chromedp.SendKeys(field("limit_bytes"), "1.5"), chromedp.SendKeys(field("zone_bandwidth"), "8\t"))
	isTrue(t, page, "all four are saved", `said.filter((text) => text === 'Settings saved').length === 4`)
	reads(t, page, "#mesh-cut_off + span", "days (1 h 0 min)")
	if s, err := admin.Settings(t.Context()); err != nil || s.TrashKeep != 3*86400 || s.LimitBytes == nil || *s.LimitBytes != 1_500_000_000 || s.JobsKeep != 86400 || !s.Jellyfin ||
		s.CutOff != 3601 || s.ZoneBandwidth == nil || *s.ZoneBandwidth != 1_000_000 {
		t.Errorf("the other node has %+v, %v", s, err)
	}
	var tv struct{ Code string }
	if err := json.Unmarshal(answerAt(t, m.Node(1).URL()+"/jellyfin/QuickConnect/Initiate"), &tv); err != nil {
		t.Fatal(err)
	}
	do(t, page, "sign in a Jellyfin app", to("account"), click("#quick-connect"), chromedp.SendKeys(chromedp.CSS("#sheet-code"), tv.Code), click(confirm), visible(`[data-app^="Jellyfin app on"]`))
	do(t, page, "go back to the library", to("everything"), visible("#app-view"))
}

// forgets has the second node die and be forgotten, on the page. The mesh of two
// needs a third one to agree on that.
func forgets(t *testing.T, page context.Context, m *nodetest.Mesh, press func(action string) chromedp.CSS) {
	t.Helper()
	says := func(words string) {
		t.Helper()
		isTrue(t, page, "the page says: "+words, fmt.Sprintf(`document.querySelector('#condition').innerText.includes(%q)`, words))
	}
	says("Add a third node")
	m.Add(func(_ int, cfg *node.Config) { cfg.Copies = 1 })
	m.WaitVotes()
	says("Everything is fine.")
	reads(t, page, fmt.Sprintf(`#raft-nodes [data-node=%q] [data-what="lag"]`, m.Node(2).Name()), "0")
	reads(t, page, `#raft-elections [data-cause="created"] [data-what="cause"]`, "The mesh was created")
	gone := m.Node(1).Name()
	m.Node(1).Kill()
	says(gone + " has been offline for")
	// A minute, or what stands for it here, must pass before its files are copied.
	do(t, page, "take it out of the mesh", click(press("forget")), click(confirm),
		click(`#sheet[aria-label="Force removal"] #sheet-submit`), absent(press("forget")))
	nodetest.Eventually(t, "it is forgotten", func() error {
		for _, s := range m.Node(0).Nodes() {
			if s.Name == gone {
				return fmt.Errorf("it is %+v", s)
			}
		}
		return nil
	})
}
