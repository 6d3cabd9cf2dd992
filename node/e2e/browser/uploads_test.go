package browser_test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// badRoad is a way to a node on which long uploads get stuck, or are cut off.
type badRoad struct {
	*httptest.Server
	closed chan struct{}
	to     atomic.Pointer[url.URL]

	mu      sync.Mutex // guards the fields below
	hold    int64      // what goes beyond so many bytes of an upload waits; 0: nothing does
	cuts    int        // so many requests are cut off after 1 MB
	unnamed bool       // nobody hears what an upload became
	lost    string     // the file of the page with that name does not come at first
	held    int        // requests that got stuck
	offsets []int64    // that PATCH requests said
	first   string     // path of the first upload that got stuck
	only    string     // path of the one upload that is counted and cut; "": all are
}

func newBadRoad(t *testing.T, to string) *badRoad {
	t.Helper()
	r := &badRoad{closed: make(chan struct{})}
	r.leadTo(t, to)
	proxy := &httputil.ReverseProxy{
		Rewrite:       func(p *httputil.ProxyRequest) { forward(p, r.to.Load()) },
		FlushInterval: -1,
		ModifyResponse: func(res *http.Response) error {
			r.mu.Lock()
			defer r.mu.Unlock()
			if !r.unnamed || res.Header.Get("Malla-Media-Id") == "" {
				return nil
			}
			res.Header.Del("Malla-Media-Id")
			res.Header.Del("Malla-Media-Name")
			if res.Request.Method == http.MethodPatch {
				return io.ErrUnexpectedEOF // the answer is lost
			}
			return nil
		},
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
		ErrorLog:     log.New(io.Discard, "", 0), // that nodes die is meant
	}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if r.loses(path.Base(req.URL.Path)) {
			http.Error(w, "lost", http.StatusBadGateway)
			return
		}
		if req.Method == http.MethodPatch {
			req.Body = r.body(req)
		}
		proxy.ServeHTTP(w, req)
	}))
	r.Server.Config.ErrorLog = nil
	t.Cleanup(func() {
		close(r.closed)
		r.CloseClientConnections()
		r.Close()
	})
	return r
}

func (r *badRoad) leadTo(t *testing.T, to string) {
	t.Helper()
	target, err := url.Parse(to)
	if err != nil {
		t.Fatal(err)
	}
	r.to.Store(target)
}

// loses tells whether a file does not come this time.
func (r *badRoad) loses(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lost != name {
		return false
	}
	r.lost = ""
	return true
}

// body is the body of a request as it gets through.
func (r *badRoad) body(req *http.Request) io.ReadCloser {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.only != "" && r.only != req.URL.Path {
		return req.Body
	}
	offset, _ := strconv.ParseInt(req.Header.Get("Upload-Offset"), 10, 64)
	r.offsets = append(r.offsets, offset)
	limit, cut := int64(math.MaxInt64), false
	switch {
	case r.hold > 0:
		limit = max(0, r.hold-offset)
	case r.cuts > 0 && req.ContentLength > 1<<20:
		r.cuts--
		limit, cut = 1<<20, true
	}
	return &stuckBody{ReadCloser: req.Body, left: limit, stuck: func() error {
		if !cut {
			r.mu.Lock()
			r.held, r.first = r.held+1, cmp.Or(r.first, req.URL.Path)
			r.mu.Unlock()
			select {
			case <-req.Context().Done(): // not told where the sender is gone, too: nobody reads on
			case <-r.closed:
			}
		}
		return io.ErrUnexpectedEOF
	}}
}

type stuckBody struct {
	io.ReadCloser
	left  int64
	stuck func() error
}

func (b *stuckBody) Read(p []byte) (int, error) {
	if b.left == 0 {
		return 0, b.stuck()
	}
	n, err := b.ReadCloser.Read(p[:min(int64(len(p)), b.left)])
	b.left -= int64(n)
	return n, err
}

func (r *badRoad) isStuck() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.held == 0 {
		return fmt.Errorf("no request is stuck")
	}
	return nil
}

// row selects an upload on the page, in that state.
func row(name, state string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#uploads [data-upload=%q][data-state=%q]`, name, state))
}

// TestUploadsInABrowser pauses an upload, loads the page anew, chooses the file
// again, and loses the connection on the way: the file arrives whole, and what
// was there is not sent again.
func TestUploadsInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	road := newBadRoad(t, m.Node(0).URL())
	road.hold = 2 << 20
	data := e2e.Sound(220) // 21 MB: more than waits unseen in the buffers of connections
	long, short := nodetest.File(t, "long.wav", data), nodetest.File(t, "short.mp3", e2e.Generated(t, "song.mp3"))
	page := browser(t)
	signUp(t, page, road.URL)
	do(t, page, "upload two at once", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{long, short}),
		visible(in("short.mp3", "play")), visible(row("long.wav", "sending")))
	nodetest.Eventually(t, "the long one is on its way", road.isStuck)
	do(t, page, "pause it", click(`#uploads [data-upload="long.wav"] [data-action="pause"]`), visible(row("long.wav", "paused")))
	noComplaints(t, page)

	do(t, page, "see the short one arrive", absent(row("short.mp3", "saving")), absent(row("short.mp3", "sending"))) // else the browser asks before it leaves
	do(t, page, "load the page anew", chromedp.Reload(), visible(row("long.wav", "unfinished")))
	eval[bool](t, page, listen)

	// The next memory card has another recording of that name, size and time.
	other := nodetest.File(t, "long.wav", append(slices.Clone(data[:len(data)-2]), 1, 2))
	info, err := os.Stat(long)
	if err := errors.Join(err, os.Chtimes(other, time.Time{}, info.ModTime())); err != nil {
		t.Fatal(err)
	}
	road.mu.Lock()
	road.held = 0
	road.mu.Unlock()
	do(t, page, "choose another one", chooseFiles(other), visible(row("long.wav", "sending")), visible(row("long.wav", "unfinished")))
	nodetest.Eventually(t, "that one is on its way", road.isStuck)
	do(t, page, "cancel it", click(row("long.wav", "sending")+` [data-action="cancel"]`), absent(row("long.wav", "sending")))
	road.mu.Lock()
	road.hold, road.cuts, road.offsets = 0, 1, nil
	road.only = road.first // a last request of the cancelled upload may still be on its way
	road.mu.Unlock()
	do(t, page, "choose it again", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{long}))
	nodetest.Eventually(t, "it goes on, also behind the cut", func() error { // the node may be busy with what was held
		road.mu.Lock()
		defer road.mu.Unlock()
		if road.cuts != 0 || len(road.offsets) < 2 {
			return fmt.Errorf("it went on at %d", road.offsets)
		}
		return nil
	})
	do(t, page, "see it arrive", visible(row("long.wav", "done")), visible(in("long.wav", "play")))
	road.mu.Lock()
	offsets := road.offsets
	road.mu.Unlock()
	const unsent = 4096 // that the road's own client had not sent yet when it was held
	if offsets[0] < 2<<20-unsent || offsets[len(offsets)-1] <= offsets[0] || !slices.IsSorted(offsets) {
		t.Errorf("it went on at %d: want more than one place, the first at what was there before, the last behind it", offsets)
	}
	if err := e2e.Download(m.Node(0).User("ana"), "long.wav", data); err != nil {
		t.Error(err)
	}
	if n := eval[int](t, page, `document.querySelectorAll('#uploads [data-upload]:not([data-state="cancelled"])').length`); n > 1 {
		t.Errorf("the page shows %d uploads, want at most 1", n)
	}
	if kept := eval[string](t, page, `JSON.stringify(localStorage)`); strings.Contains(kept, "tus::") || strings.Contains(kept, "eyJ") {
		t.Errorf("the browser still keeps %s", kept)
	}
	noComplaints(t, page)
}

// TestUploadIsNotDoneUntilImportedInABrowser loses the last answer of an upload: as long
// as nobody says what it became, the page says that it is being saved, after it
// was loaded anew too. Before that the page lacks a module, as when the network
// changes meanwhile, and loads by itself again.
func TestUploadIsNotDoneUntilImportedInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	road := newBadRoad(t, m.Node(0).URL())
	road.unnamed, road.lost = true, "shell.all.js"
	page := browser(t)
	do(t, page, "open the page", chromedp.Navigate(road.URL), visible("#login-user"))
	if tries := eval[int](t, page, `Number(sessionStorage.getItem('malla.tries'))`); tries != 0 || road.loses("shell.all.js") {
		t.Errorf("it still counts %d tries, or lacked nothing", tries)
	}
	signUp(t, page, road.URL)
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "song.mp3", e2e.Generated(t, "song.mp3"))}),
		visible(row("song.mp3", "saving")))
	nodetest.Eventually(t, "it is named", func() error { return e2e.Download(m.Node(0).User("ana"), "song.mp3", e2e.Generated(t, "song.mp3")) })
	eval[bool](t, page, `BeforeUnloadEvent.prototype.preventDefault = () => {}, true`) // nobody is there to answer
	do(t, page, "load the page anew", chromedp.Reload(), visible(row("song.mp3", "saving")))
	if kept, want := eval[string](t, page, `JSON.stringify(localStorage)`), "tus::"; !strings.Contains(kept, want) {
		t.Errorf("the browser has forgotten the upload: %s, want %q in it", kept, want)
	}
	road.mu.Lock()
	road.unnamed = false
	road.mu.Unlock()
	do(t, page, "hear what it became", visible(row("song.mp3", "done")))
	if kept := eval[string](t, page, `JSON.stringify(localStorage)`); strings.Contains(kept, "tus::") {
		t.Errorf("the browser still keeps %s", kept)
	}
}

// TestTrashInABrowser deletes and takes it back, then deletes again and finds
// the file in the trash, and at last deletes it for good.
func TestTrashInABrowser(t *testing.T) {
	_, page, ana := signedIn(t)
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "song.mp3", e2e.Generated(t, "song.mp3"))}),
		visible(row("song.mp3", "done")), visible(in("song.mp3", "play")))
	remove := func() {
		t.Helper()
		do(t, page, "delete", click(in("song.mp3", "more")), click(of("delete")), visible(confirm),
			click(confirm), absent(in("song.mp3", "play")))
	}
	inTrash := func(action string) chromedp.CSS {
		return chromedp.CSS(fmt.Sprintf(`#trash [data-name="song.mp3"] [data-action=%q]`, action))
	}
	remove()
	do(t, page, "undo", click(`#toasts [data-action="toast"]`), visible(in("song.mp3", "play")),
		absent("#trash-count"))
	remove()
	do(t, page, "restore", to("trash"), visible(inTrash("restore")), click(inTrash("restore")),
		visible("#trash-nothing"), to("everything"), visible(in("song.mp3", "play")))
	if err := e2e.Download(ana, "song.mp3", e2e.Generated(t, "song.mp3")); err != nil {
		t.Error(err)
	}
	remove()
	do(t, page, "empty the trash", to("trash"), visible(inTrash("purge")), click("#trash-empty-all"),
		visible(confirm), click(confirm), visible("#trash-nothing"))
	if list, err := ana.Trash(t.Context(), httpapi.TrashQuery{}); err != nil || len(list.Items) != 0 {
		t.Errorf("in the trash: %+v, %v, want no Items", list, err)
	}
	noComplaints(t, page)
}

// TestUploadsThatAreStoppedAtOnceSendNothing pauses and cancels uploads while the page still reads their files, as from a slow card.
func TestUploadsThatAreStoppedAtOnceSendNothing(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 1)
	page := browser(t)
	signUp(t, page, m.Node(0).URL())
	eval[bool](t, page, `(() => {
		const readable = new Promise((resolve) => { window.letRead = resolve; }), open = XMLHttpRequest.prototype.open;
		window.reads = 0;
		window.requests = 0;
		Blob.prototype.arrayBuffer = () => (reads++, readable.then(() => new ArrayBuffer(0)));
		XMLHttpRequest.prototype.open = function (...args) { requests++; return open.apply(this, args); };
		return true;
	})()`)
	do(t, page, "start two uploads", chooseFiles(nodetest.File(t, "a.wav", e2e.SongNumber(1)), nodetest.File(t, "b.wav", e2e.SongNumber(2))),
		awaitElement("body", `reads === 2`))
	do(t, page, "pause one and cancel the other",
		click(row("a.wav", "sending")+` [data-action="pause"]`), visible(row("a.wav", "paused")),
		click(row("b.wav", "sending")+` [data-action="cancel"]`), absent(row("b.wav", "sending")))

	eval[bool](t, page, `(letRead(), true)`)
	if sent := eval[int](t, page, `requests`); sent != 0 {
		t.Errorf("got %d requests, want none", sent)
	}
	do(t, page, "resume", click(row("a.wav", "paused")+` [data-action="pause"]`), visible(in("a.wav", "play")))
	if sent := eval[int](t, page, `requests`); sent == 0 {
		t.Error("got no requests for the resumed upload, want some")
	}
}
