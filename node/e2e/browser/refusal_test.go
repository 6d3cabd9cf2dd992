package browser_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestWithoutAQuorumReadsGoOn(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 3)
	song := e2e.Generated(t, "song.mp3")
	page := browser(t)
	signUp(t, page, m.Node(0).PageURL())
	c := m.Node(0).User("ana")
	e2e.Upload(t, c, "song.mp3", song)
	m.Node(1).Kill()
	m.Node(2).Kill()
	nodetest.Eventually(t, "writes are refused", func() error {
		_, err := c.Share(t.Context(), "song.mp3", 5)
		var p *httpapi.Problem
		if !errors.As(err, &p) || p.Status != http.StatusServiceUnavailable {
			return fmt.Errorf("share: %v", err)
		}
		if p.RetryAfter <= 0 {
			return fmt.Errorf("no Retry-After: %+v", p)
		}
		return nil
	})
	if err := e2e.Download(c, "song.mp3", song); err != nil {
		t.Errorf("read without a quorum: %v", err)
	}
	if m.Node(0).Ready() == nil {
		t.Error("ready without a quorum")
	}
	if why := staleness(t, c, "/media"); why == "" {
		t.Error("a read without a quorum does not say so")
	}
	strong := e2e.As(c, m.Node(0))
	strong.Consistency = httpapi.Strong
	_, err := strong.Media(t.Context(), httpapi.MediaQuery{})
	e2e.WantProblem(t, "strong read without a quorum", err, http.StatusServiceUnavailable, "consistency=strong")
	shown, hidden := visible("#banner"), hidden("#banner")
	do(t, page, "the player says so", shown, absent("#sync .banner"))
	noComplaints(t, page)
	do(t, page, "the dashboard says so", chromedp.Navigate(m.Node(0).PageURL()+"/admin.html"), shown)
	m.Node(1).Restart()
	do(t, page, "the dashboard says that it is over", hidden)
	nodetest.Eventually(t, "writes work again", func() error {
		_, err := c.Share(t.Context(), "song.mp3", 5)
		return err
	})
	if list, err := strong.Media(t.Context(), httpapi.MediaQuery{}); err != nil || len(list.Objects) != 1 {
		t.Errorf("strong read with a quorum again: %v, %v, want length 1", list.Objects, err)
	}
	nodetest.Eventually(t, "reads are the newest again", func() error {
		if why := staleness(t, c, "/media"); why != "" {
			return errors.New(why)
		}
		return nil
	})
}

// staleness is what an answer says about not being the newest.
func staleness(t *testing.T, c *httpapi.Client, path string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, c.Base+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.Token)
	res, err := simnet.Client(t).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	if res.StatusCode != http.StatusOK {
		t.Errorf("GET %s: %s", path, res.Status)
	}
	return res.Header.Get("X-Malla-Stale")
}
