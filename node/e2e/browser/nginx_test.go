package browser_test

import (
	"bytes"
	"net"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestProxyWithASimpleSetupInABrowser has a proxy in front that was told nothing but where
// the node is: it changes the host, and takes 1 MB of a request.
func TestProxyWithASimpleSetupInABrowser(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	suite.Tool(t, "nginx")
	addr := nodetest.ReserveAddr(t)
	_, port, _ := net.SplitHostPort(addr)
	public := "http://media.test:" + port // a browser tells less of its pages than on localhost
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.PublicURL = public })
	e2e.Nginx(t, addr, "location / { proxy_pass "+m.Node(0).URL()+"; }")
	page := browser(t)
	signUp(t, page, public)
	data := e2e.Sound(60) // 5.8 MB
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "long.wav", data)}),
		visible(row("long.wav", "done")), visible(in("long.wav", "more")))
	do(t, page, "ask why it took longer", click(`#toasts [data-action="toast"]`), visible("#sheet"))
	if said, want := eval[string](t, page, `document.querySelector('#sheet').innerText`), "client_max_body_size"; !strings.Contains(said, want) {
		t.Errorf("the page says %q, want %q in it", said, want)
	}
	do(t, page, "close that", chromedp.KeyEvent(kb.Escape), hidden("#sheet"))
	do(t, page, "share", click(in("long.wav", "more")), click(of("share")), click("#share-create"), visible("#share-link"))
	if link := eval[string](t, page, `document.querySelector('#share-link').value`); !strings.HasPrefix(link, public+"/w/") {
		t.Errorf("the link is %s, want the prefix %q", link, public+"/w/")
	}
	noComplaints(t, page)

	ana := m.Node(0).User("ana")
	ana.Base = "http://" + addr
	if err := e2e.Download(ana, "long.wav", data); err != nil {
		t.Error(err)
	}
	refused := int64(0)
	again := e2e.Wave(3<<20, 6)
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "again.wav", Body: bytes.NewReader(again), Size: int64(len(again)), Limited: func(size int64) { refused = size }}); err != nil || refused != int64(len(again)) {
		t.Errorf("the client was refused %d bytes, %v, want refused %v", refused, err, int64(len(again)))
	}
	if _, err := ana.Upload(t.Context(), "third.wav", bytes.NewReader(data), int64(len(data)), nil); err == nil || !strings.Contains(err.Error(), "client_max_body_size") {
		t.Errorf("whoever sends a file in one go hears %v, want an error and \"client_max_body_size\" in it", err)
	}
}
