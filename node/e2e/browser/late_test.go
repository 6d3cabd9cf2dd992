package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// forward sends a request on to a node. Unless it is an upload, its body is read first: a server closes the body when it starts to
// answer, and a proxy that still reads it then cuts off the answer.
func forward(p *httputil.ProxyRequest, node *url.URL) {
	p.SetURL(node)
	p.Out.Host = p.In.Host
	if p.Out.Body != nil && p.In.Header.Get("Upload-Offset") == "" {
		body, _ := io.ReadAll(p.Out.Body) // a request with a short body fails by itself
		p.Out.Body = io.NopCloser(bytes.NewReader(body))
	}
}

// lateRoad is a way to a node on which answers can be late.
type lateRoad struct {
	*httptest.Server

	mu   sync.Mutex // guards the fields below
	path string     // the next answer to a GET of it is held; "": none
	part string     // all answers whose path has it are held; "": none
	held chan struct{}
	free chan struct{}
}

func newLateRoad(t *testing.T, to string) *lateRoad {
	t.Helper()
	target, err := url.Parse(to)
	if err != nil {
		t.Fatal(err)
	}
	r := &lateRoad{}
	r.Server = httptest.NewServer(&httputil.ReverseProxy{
		Rewrite:        func(p *httputil.ProxyRequest) { forward(p, target) },
		FlushInterval:  -1,
		ErrorHandler:   func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
		ModifyResponse: func(res *http.Response) error { r.answer(res.Request); return nil },
	})
	t.Cleanup(func() {
		r.release()
		r.CloseClientConnections()
		r.Close()
	})
	return r
}

// answer waits where the answer to that request is to be held.
func (r *lateRoad) answer(req *http.Request) {
	r.mu.Lock()
	free, isNext := r.free, req.Method == http.MethodGet && r.path != "" && req.URL.Path == r.path
	if !isNext && (r.part == "" || !strings.Contains(req.URL.Path, r.part)) {
		r.mu.Unlock()
		return
	}
	if isNext {
		r.path = ""
		close(r.held)
	}
	r.mu.Unlock()
	select {
	case <-free:
	case <-req.Context().Done():
	}
}

// hold makes the next answer to a GET of path late.
func (r *lateRoad) hold(path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.path, r.held, r.free = path, make(chan struct{}), make(chan struct{})
}

// holdAll makes all answers late whose path has that part, as a very slow line does.
func (r *lateRoad) holdAll(part string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.part, r.free = part, make(chan struct{})
}

// isHeld waits until the node has given the answer that is held.
func (r *lateRoad) isHeld(t *testing.T) {
	t.Helper()
	select {
	case <-r.held:
	case <-time.After(30 * time.Second):
		t.Fatal("the page did not ask for it")
	}
}

// release lets the answer through.
func (r *lateRoad) release() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.free != nil {
		close(r.free)
		r.free, r.part = nil, ""
	}
}

// watchRows makes the page count how often a row of that name is added to a list, and removed.
func watchRows(t *testing.T, page context.Context, list, name string) (seen func() string) {
	t.Helper()
	eval[bool](t, page, fmt.Sprintf(`(() => {
		window.rows = {added: 0, removed: 0};
		const count = (nodes) => [...nodes].filter((el) => el.dataset?.name === %q).length;
		new MutationObserver((changes) => {
			for (const c of changes) { rows.added += count(c.addedNodes); rows.removed += count(c.removedNodes); }
		}).observe(document.querySelector(%q), {childList: true});
		return true;
	})()`, name, list))
	return func() string {
		t.Helper()
		return eval[string](t, page, "`${rows.added} added, ${rows.removed} removed`")
	}
}

func TestLateAnswerKeepsNewerJobsOnTheDashboard(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	nd, page := nodetest.New(t, 1).Node(0), browser(t)
	road, ana := newLateRoad(t, nd.URL()), nd.User("ana")
	e2e.Upload(t, ana, "dusk.wav", tune("Dusk", "", "", ""))
	if _, err := nd.Admin().ChangeNode(t.Context(), nd.Name(), api.NodeChange{Paused: new(true)}); err != nil {
		t.Fatal(err)
	}
	convert := func(format string) chromedp.CSS {
		t.Helper()
		job, err := ana.Convert(t.Context(), api.ConvertRequest{InputFile: "dusk.wav", OutputFormat: format})
		if err != nil {
			t.Fatal(err)
		}
		return chromedp.CSS(fmt.Sprintf(`#job-rows [data-job=%q]`, job.JobID))
	}
	older := convert("flac")
	road.hold("/jobs")
	road.holdAll("/jobs") // it asks again when its stream has begun
	do(t, page, "open the dashboard", chromedp.Navigate(road.URL+"/admin.html"), present(`#live[data-state="live"]`))
	road.isHeld(t)
	newer := convert("mp3")
	do(t, page, "see a job by an event", present(newer))
	road.release()
	do(t, page, "see the late answer, and both jobs", present(older), present(newer))
}

// TestLateAnswersInABrowser holds back what the page asked for until events
// have told it more: the older answer takes nothing of that back.
func TestLateAnswersInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	road := newLateRoad(t, m.Node(0).URL())
	page := browser(t)
	signUp(t, page, road.URL)
	ana := m.Node(0).User("ana")
	song := e2e.Generated(t, "song.mp3")
	e2e.Upload(t, ana, "one.mp3", song)
	do(t, page, "see the first", visible(in("one.mp3", "play")))
	refresh := func(actions ...chromedp.Action[chromedp.Void]) {
		t.Helper()
		do(t, page, "ask again", append([]chromedp.Action[chromedp.Void]{click("#library-more"), click(of("refresh"))}, actions...)...)
	}
	isFresh := visible(`#library-more:not([aria-busy])`)

	road.hold("/media")
	refresh()
	road.isHeld(t)
	e2e.Upload(t, ana, "two.mp3", append(song[:len(song):len(song)], 0))
	do(t, page, "see the second by an event", visible(in("two.mp3", "play")))
	seen := watchRows(t, page, "#library", "two.mp3")
	road.release()
	do(t, page, "see the late answer", isFresh)
	if got, want := seen(), "0 added, 0 removed"; got != want {
		t.Errorf("a late answer: the new file was %s, want %q", got, want)
	}

	road.hold("/media")
	refresh()
	road.isHeld(t)
	do(t, page, "delete", click(in("two.mp3", "more")), click(of("delete")), visible(confirm),
		click(confirm), absent(in("two.mp3", "play")))
	do(t, page, "undo", click(`#toasts [data-action="toast"]`), visible(in("two.mp3", "play")))
	seen = watchRows(t, page, "#library", "two.mp3")
	road.release()
	do(t, page, "see the late answer", isFresh)
	if got, want := seen(), "0 added, 0 removed"; got != want {
		t.Errorf("a late answer after an undo: the file was %s, want %q", got, want)
	}

	for _, name := range []string{"one.mp3", "two.mp3"} {
		if _, err := ana.Delete(t.Context(), name); err != nil {
			t.Fatal(err)
		}
	}
	trashed := func(name string) chromedp.CSS {
		return chromedp.CSS(fmt.Sprintf(`#trash [data-name=%q] [data-action="restore"]`, name))
	}
	do(t, page, "look into the trash", to("trash"), visible(trashed("one.mp3")), visible(trashed("two.mp3")))
	road.hold("/trash")
	refresh()
	road.isHeld(t)
	list, err := ana.Trash(t.Context(), httpapi.TrashQuery{})
	if err != nil || list.Total != 2 || list.Items[1].Name != "one.mp3" {
		t.Fatalf("in the trash: %+v, %v, want Total 2 and Items[1].Name \"one.mp3\"", list, err)
	}
	if _, err := ana.Restore(t.Context(), list.Items[1].ID); err != nil {
		t.Fatal(err)
	}
	do(t, page, "see it go by an event", absent(trashed("one.mp3")))
	seen = watchRows(t, page, "#trash", "one.mp3")
	road.release()
	e2e.Upload(t, ana, "three.mp3", append(song[:len(song):len(song)], 0, 0))
	if _, err := ana.Delete(t.Context(), "three.mp3"); err != nil {
		t.Fatal(err)
	}
	do(t, page, "see a newer answer", visible(trashed("three.mp3")))
	if got, want := seen(), "0 added, 0 removed"; got != want {
		t.Errorf("a late answer of the trash: the restored file was %s, want %q", got, want)
	}
	noComplaints(t, page)
}
