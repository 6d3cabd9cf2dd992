package web

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func get(t *testing.T, method, path string, header http.Header) *http.Response {
	t.Helper()
	r := httptest.NewRequest(method, path, nil)
	for name, values := range header {
		r.Header[name] = values
	}
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, r)
	return w.Result()
}

func body(t *testing.T, res *http.Response) string {
	t.Helper()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestServesPagesAndWhatTheyLoad(t *testing.T) {
	for path, want := range map[string]struct{ contentType, contains string }{
		"/":                     {"text/html; charset=utf-8", `id="video-player"`},
		"/player.html":          {"text/html; charset=utf-8", `id="video-player"`},
		"/admin.html":           {"text/html; charset=utf-8", `id="dashboard"`},
		"/app/library":          {"text/html; charset=utf-8", `id="shelves"`},
		"/app/settings":         {"text/html; charset=utf-8", `id="settings"`},
		"/assets/js/setup.js":   {"text/javascript; charset=utf-8", "startSession"},
		"/assets/css/base.css":  {"text/css; charset=utf-8", "--accent"},
		"/assets/icons.svg":     {"image/svg+xml", "<symbol"},
		"/assets/logo.svg":      {"image/svg+xml", "<svg"},
		"/favicon.ico":          {"image/svg+xml", "<svg"},
		"/docs":                 {"text/html; charset=utf-8", "/openapi.json"},
		"/assets/js/i18n/es.js": {"text/javascript; charset=utf-8", "Reproductor"},
		"/assets/vendor/tus-js-client/tus.min.js": {"text/javascript; charset=utf-8", "Upload-Offset"},
		"/assets/vendor/preact/preact.js":         {"text/javascript; charset=utf-8", "createElement"},
		"/assets/vendor/hls.js/LICENSE.md":        {"text/markdown; charset=utf-8", "MIT"},
	} {
		t.Run(path, func(t *testing.T) {
			res := get(t, http.MethodGet, path, nil)
			if res.StatusCode != http.StatusOK {
				t.Fatalf("status %d, want %v", res.StatusCode, http.StatusOK)
			}
			if got := res.Header.Get("Content-Type"); got != want.contentType {
				t.Errorf("Content-Type %q, want %q", got, want.contentType)
			}
			for name, value := range map[string]string{"Content-Security-Policy": CSP(), "X-Content-Type-Options": "nosniff", "Cache-Control": "no-cache"} {
				if got := res.Header.Get(name); got != value {
					t.Errorf("%s %q, want %q", name, got, value)
				}
			}
			if !strings.Contains(body(t, res), want.contains) {
				t.Errorf("the body lacks %q", want.contains)
			}
		})
	}
}

func TestRefusesWhatIsNotAPage(t *testing.T) {
	for _, path := range []string{"/nothing", "/assets", "/assets/", "/assets/js/", "/assets/../web.go", "/pages/app.html", "/app", "/web.go", "/vendor.sh", "/assets/vendor/hls.js/VERSION", "/assets/vendor/preact/preact.d.ts"} {
		if res := get(t, http.MethodGet, "http://node"+path, nil); res.StatusCode != http.StatusNotFound {
			t.Errorf("%s: status %d, want 404", path, res.StatusCode)
		}
	}
	res := get(t, http.MethodPost, "/", nil)
	if res.StatusCode != http.StatusMethodNotAllowed || res.Header.Get("Allow") != "GET, HEAD" {
		t.Errorf("POST /: status %d, Allow %q, want %v and \"GET, HEAD\"",
			res.StatusCode, res.Header.Get("Allow"), http.StatusMethodNotAllowed)
	}
}

func TestHeadHasTheHeadersOfGetAndNoBody(t *testing.T) {
	res := get(t, http.MethodHead, "/player.html", nil)
	if res.StatusCode != http.StatusOK || res.Header.Get("ETag") == "" || body(t, res) != "" {
		t.Errorf("status %d, ETag %q", res.StatusCode, res.Header.Get("ETag"))
	}
}

func TestCachingSkipsAnUnchangedFile(t *testing.T) {
	for _, encoding := range []string{"", "gzip"} {
		header := http.Header{"Accept-Encoding": {encoding}}
		first := get(t, http.MethodGet, "/player.html", header)
		header.Set("If-None-Match", first.Header.Get("ETag"))
		second := get(t, http.MethodGet, "/player.html", header)
		if second.StatusCode != http.StatusNotModified {
			t.Errorf("encoding %q: status %d, want 304", encoding, second.StatusCode)
		}
	}
}

func TestPackedAnswersUnpackToThePlainOnes(t *testing.T) {
	const path = "/assets/vendor/hls.js/hls.js"
	plain := get(t, http.MethodGet, path, nil)
	packed := get(t, http.MethodGet, path, http.Header{"Accept-Encoding": {"br, gzip;q=0.8"}})
	if packed.Header.Get("Content-Encoding") != "gzip" || packed.Header.Get("ETag") == plain.Header.Get("ETag") {
		t.Fatalf("encoding %q, ETag %q beside %q", packed.Header.Get("Content-Encoding"), packed.Header.Get("ETag"), plain.Header.Get("ETag"))
	}
	unpacked, err := gzip.NewReader(packed.Body)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	if want := body(t, plain); string(b) != want {
		t.Errorf("%d bytes, want the %d plain ones", len(b), len(want))
	}
	refused := get(t, http.MethodGet, path, http.Header{"Accept-Encoding": {"gzip;q=0"}})
	if refused.Header.Get("Content-Encoding") != "" {
		t.Error("packed although the browser refuses it")
	}
	ranged := get(t, http.MethodGet, path, http.Header{"Accept-Encoding": {"gzip"}, "Range": {"bytes=0-9"}})
	if ranged.StatusCode != http.StatusPartialContent || len(body(t, ranged)) != 10 {
		t.Errorf("range: status %d", ranged.StatusCode)
	}
}

func TestCSPNamesOnlyRealOrigins(t *testing.T) {
	got := CSP("http://10.0.0.2:8000", "https://[fd00::1]:8443", "javascript:alert(1)", "http://", "http://a b", "https://x; script-src *", "http://x/y")
	for _, want := range []string{
		"connect-src 'self' http://10.0.0.2:8000 https://[fd00::1]:8443;",
		"media-src 'self' blob: http://10.0.0.2:8000 https://[fd00::1]:8443;",
		"script-src 'self';", "style-src 'self';", "default-src 'none';",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("lacks %q: %s", want, got)
		}
	}
	if strings.Contains(got, "unsafe") || strings.Contains(got, "alert") || strings.Count(got, "script-src") != 1 {
		t.Errorf("lets in too much: %s", got)
	}
}

func TestCSPOfTheCallerIsKept(t *testing.T) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Security-Policy", CSP("http://b:8000"))
	Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
	if got, want := w.Header().Get("Content-Security-Policy"), "http://b:8000"; !strings.Contains(got, want) {
		t.Errorf("policy %q, want %q in it", got, want)
	}
}

// TestBrowsersKeepWhatThePageLoads: what it names is there, and need not be asked for again.
func TestBrowsersKeepWhatThePageLoads(t *testing.T) {
	for _, page := range []struct {
		address     string
		least, most int // files that it names
	}{{"/app/library", 5, 10}, {"/app/library?modules", 50, len(theSite().files)}} {
		names := regexp.MustCompile(`"(/assets/[^"]+)"`).FindAllStringSubmatch(body(t, get(t, http.MethodGet, page.address, nil)), -1)
		if len(names) < page.least || len(names) > page.most {
			t.Fatalf("%s names %d files, want %d to %d", page.address, len(names), page.least, page.most)
		}
		for _, name := range names {
			if res := get(t, http.MethodGet, name[1], nil); res.StatusCode != http.StatusOK || !strings.Contains(res.Header.Get("Cache-Control"), "immutable") {
				t.Errorf("%s: status %d, %s", name[1], res.StatusCode, res.Header.Get("Cache-Control"))
			}
		}
		older := strings.Replace(names[0][1], "~", "~0", 1)
		if res := get(t, http.MethodGet, older, nil); res.StatusCode != http.StatusOK || res.Header.Get("Cache-Control") != "no-cache" {
			t.Errorf("a file of another version: status %d, %s", res.StatusCode, res.Header.Get("Cache-Control"))
		}
	}
}

// TestBundleFindsItsDynamicImports: what modules load later, and what style sheets name, is where the joined file looks for it.
func TestBundleFindsItsDynamicImports(t *testing.T) {
	for name, least := range map[string]int{"/assets/js/shell.all.js": 2, "/assets/js/link.all.js": 1, "/assets/css/views.all.css": 1, "/assets/css/link.all.css": 0} {
		text := body(t, get(t, http.MethodGet, name, nil))
		found := references(text, `import\("([^"]+)"\)`, `new URL\("([^"]+)",import\.meta\.url\)`, `url\("?([^")$]+)"?\)`)
		if len(found) < least {
			t.Errorf("%s names only %q, want length at least %v", name, found, least)
		}
		for _, link := range found {
			if _, ok := theSite().files[path.Join(path.Dir(name), link)]; !ok {
				t.Errorf("%s names %s, which is not served", name, link)
			}
		}
		if strings.Contains(text, `from"./`) {
			t.Errorf("%s needs other modules before it runs", name)
		}
	}
}

// TestWhoeverChangesThePageReloadsIt: without building anything.
func TestWhoeverChangesThePageReloadsIt(t *testing.T) {
	folder := t.TempDir()
	if err := os.CopyFS(folder, files); err != nil {
		t.Fatal(err)
	}
	pages := DevHandler(folder)
	ask := func(path string) string {
		t.Helper()
		w := httptest.NewRecorder()
		pages.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if w.Code != http.StatusOK {
			t.Fatalf("%s: status %d, want %v", path, w.Code, http.StatusOK)
		}
		return w.Body.String()
	}
	script := regexp.MustCompile(`type="module" src="([^"]+)"`)
	before := script.FindStringSubmatch(ask("/app/library"))[1]
	if err := os.WriteFile(filepath.Join(folder, "assets/js/shell.js"), []byte("changed()"), 0o600); err != nil {
		t.Fatal(err)
	}
	after := script.FindStringSubmatch(ask("/app/library"))[1]
	if before == after || ask(after) != "changed()" {
		t.Errorf("after the change the page names %s, before %s", after, before)
	}
}
