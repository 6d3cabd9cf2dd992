package jellyfin_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node"
)

func TestWebClientHasItsOwnPort(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "dist")
	err := errors.Join(os.MkdirAll(filepath.Join(dir, "assets"), 0o700), os.Symlink("../outside", filepath.Join(dir, "link")))
	for _, name := range []string{"index.html", "manifest.json", "main.jellyfin.bundle.js", ".hidden", "../outside"} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte("the file "+name), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	h := newHome(t, 1, func(_ int, c *node.Config) { c.JellyfinWeb, c.JellyfinHTTP = dir, "127.0.0.1:0" })
	own := h.app(0, "phone")
	own.url = "http://" + h.Node(0).JellyfinWebAddr()
	for _, base := range []string{"", "/jellyfin"} {
		for address, want := range map[string]string{"": "index.html", "/": "index.html", "/web": "index.html", "/web/index.html": "index.html", "/web/main.jellyfin.bundle.js?1": "main.jellyfin.bundle.js"} {
			equal(t, base+address, string(own.want(200, "GET "+base+address, nil)), "the file "+want)
		}
		own.call("GET "+base+"/System/Info/Public", "info", nil)
	}
	own.signIn(h.ana).page("/UserViews")
	for _, address := range []string{"/web/assets/", "/web/.hidden", "/web/link", "/web/..%2foutside", "/media", "/auth/me", "/jellyfin/../media", "/jellyfin/%2e%2e/formats", "/metrics"} {
		if status, body := own.send("GET "+address, nil); status != http.StatusNotFound {
			t.Errorf("%s: got %d, want 404: %.100s", address, status, body)
		}
	}
	res := must(http.Get(own.url + "/web/"))
	defer res.Body.Close()
	equal(t, "rules against LG's frame", res.Header.Get("X-Frame-Options")+res.Header.Get("Content-Security-Policy"), "")

	if text := string(h.app(0, "phone").want(404, "GET /web/index.html", nil)); !strings.Contains(text, "--jellyfin-web") {
		t.Errorf("on the port of malla's page: got %s, want a hint", text)
	}
	h.Node(0).Set(h.Node(0).Admin(), object{"jellyfin": false})
	own.want(404, "GET /web/", nil)

	cfg := node.Defaults()
	if cfg.JellyfinWeb = filepath.Dir(dir); cfg.Validate() == nil {
		t.Error("a folder without jellyfin-web is accepted")
	}
}
