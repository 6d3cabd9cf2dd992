// Package web embeds the web UI in the binary, so that every node can serve it without extra files.
//
// The UI consists of plain ES modules and needs no build step; the node bundles them at run time.
// It talks only to the API of its mesh, has no inline scripts or styles, and inserts
// data into the document only as text.
package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
)

//go:embed pages assets vendor/*/*.js vendor/*/*.md vendor/*/VERSION
var files embed.FS

// contentTypes lists the file types that are served; others are not. It avoids depending on the
// system's MIME table.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".svg":  "image/svg+xml",
	".md":   "text/markdown; charset=utf-8",
	".png":  "image/png",

	".webmanifest": "application/manifest+json",
}

// file is a static response.
type file struct {
	contentType string
	etag        string // of the uncompressed body; the gzip version has its own
	plain       []byte
	gzipped     func() []byte // returns the gzip version, made on first use, or nil if it is no smaller
}

// site holds all files that are served.
type site struct {
	files   map[string]file // by URL path
	modules file            // the page with unbundled modules
	link    *template.Template
	version string // version of the assets
}

// views is the URL prefix of the UI's views, which are routed in the browser.
const views = "/app/"

// aliases are other URLs of two of the views.
var aliases = []string{"/", "/player.html", "/admin.html"}

// Handler serves the page at the URLs of its views, and its assets under /assets/. It accepts only
// GET and HEAD, and answers 404 for other paths. The page is revalidated by its ETag, a content
// hash, and uses versioned asset URLs, so that page and assets match after an upgrade. The CSP
// header is set unless the caller has set one.
func Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { theSite().ServeHTTP(w, r) })
}

// theSite returns the embedded site. It is built on first use, to keep startup fast, and is
// read-only afterwards.
var theSite = sync.OnceValue(func() *site {
	s, err := load(files, (*site).bundled)
	if err != nil {
		panic("web: " + err.Error()) // the embedded files are broken; the tests would catch this
	}
	return s
})

// CSP returns the Content-Security-Policy of the pages. apis are the origins (scheme://host:port)
// of other nodes that the pages may call and play from. Values that are not valid origins are
// skipped, so that they cannot corrupt the header.
func CSP(apis ...string) string {
	others := ""
	for _, origin := range apis {
		if isOrigin(origin) {
			others += " " + origin
		}
	}
	return policy(others, others)
}

// policy returns a Content-Security-Policy with more sources for images, and for calls and media.
// Each source begins with a space.
func policy(images, others string) string {
	return "default-src 'none'; script-src 'self'; style-src 'self'" +
		"; img-src 'self' blob: data:" + images +
		"; media-src 'self' blob:" + others +
		"; connect-src 'self'" + others +
		"; worker-src 'self' blob:; manifest-src 'self'; form-action 'self'; base-uri 'none'" + noFrames
}

// noFrames ends the policy of every page but the small player.
const noFrames = "; frame-ancestors 'none'"

func isOrigin(s string) bool {
	host, ok := strings.CutPrefix(s, "http://")
	if !ok {
		host, ok = strings.CutPrefix(s, "https://")
	}
	return ok && host != "" && !strings.ContainsFunc(host, func(r rune) bool {
		isWord := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
		return !isWord && !strings.ContainsRune(".-:[]", r)
	})
}

// load builds the site from the files in source. The icons are inlined in the pages, because
// browsers request icons in a separate file again and again, even when the node is down.
func load(source fs.FS, join func(s *site, page []byte) ([]byte, error)) (*site, error) {
	s := &site{files: map[string]file{}}
	var page, link, docs []byte
	icons, err := fs.ReadFile(source, "assets/icons.svg")
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(source, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		contentType, served := contentTypes[path.Ext(name)]
		if !served {
			return nil
		}
		body, err := fs.ReadFile(source, name)
		if err != nil {
			return err
		}
		body = bytes.Replace(body, []byte("<!-- icons -->"), icons, 1)
		switch name {
		case "pages/app.html":
			page = body
			return nil
		case "pages/link.html":
			link = body
			return nil
		case "pages/docs.html":
			docs = body
			return nil
		}
		s.files[urlPath(name)] = newFile(contentType, body)
		return nil
	})
	if err != nil {
		return nil, err
	}
	plain := page
	for _, one := range []*[]byte{&page, &docs, &link} {
		if *one, err = join(s, *one); err != nil {
			return nil, err
		}
	}
	s.files["/worker.js"] = s.files[assets+"js/worker.js"] // a service worker controls only its own folder and below
	s.version = s.versionOf()
	s.modules = newFile(contentTypes[".html"], s.versioned(plain, "shell.js"))
	s.files[views] = newFile(contentTypes[".html"], s.versioned(page, ""))
	s.files["/docs"] = newFile(contentTypes[".html"], s.versioned(docs, ""))
	if s.link, err = template.New("link").Parse(string(s.versioned(link, ""))); err != nil {
		return nil, err
	}
	for _, older := range aliases {
		s.files[older] = s.files[views]
	}
	s.files["/favicon.ico"] = s.files["/assets/logo.svg"]
	return s, nil
}

// urlPath returns the URL path of an embedded file.
func urlPath(name string) string {
	if name == "pages/app.html" {
		return views
	}
	if lib, ok := strings.CutPrefix(name, "vendor/"); ok {
		return "/assets/vendor/" + lib
	}
	return "/" + name
}

func newFile(contentType string, body []byte) file {
	sum := sha256.Sum256(body)
	return file{contentType: contentType, etag: hex.EncodeToString(sum[:12]), plain: body, gzipped: sync.OnceValue(func() []byte { return compress(body) })}
}

func compress(body []byte) []byte {
	var buf bytes.Buffer
	w, err := gzip.NewWriterLevel(&buf, gzip.BestCompression)
	if err != nil {
		return nil
	}
	if _, err := w.Write(body); err != nil {
		return nil
	}
	if err := w.Close(); err != nil || buf.Len() >= len(body) {
		return nil
	}
	return buf.Bytes()
}

// lookup returns the file served at path.
func (s *site) lookup(path string) (file, bool) {
	if strings.HasPrefix(path, views) {
		path = views
	}
	f, ok := s.files[path]
	return f, ok
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	address, asked := unversioned(r.URL.Path)
	f, ok := s.lookup(address)
	if !ok {
		http.NotFound(w, r)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "method not allowed", http.StatusMethodNotAllowed)
		return
	}
	if f.etag == s.files[views].etag && r.URL.Query().Has("modules") {
		f = s.modules
	}
	h := w.Header()
	if h.Get("Content-Security-Policy") == "" {
		h.Set("Content-Security-Policy", CSP())
	}
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-cache")
	if strings.HasPrefix(address, assets) { // in a sandboxed frame, the small player has no origin
		h.Set("Cross-Origin-Resource-Policy", "cross-origin")
	}
	if asked == s.version {
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	f.ServeHTTP(w, r)
}

// Static returns a handler that serves constant content, with gzip compression and an ETag.
func Static(contentType string, text []byte) http.Handler { return newFile(contentType, text) }

// ServeHTTP sends the file, compressed if the client accepts that.
func (f file) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Type", f.contentType)
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", "no-cache")
	}
	h.Add("Vary", "Accept-Encoding")
	body, etag := f.plain, f.etag
	if r.Header.Get("Range") == "" && AcceptsGzip(r) {
		if packed := f.gzipped(); packed != nil {
			body, etag = packed, f.etag+"-gz"
			h.Set("Content-Encoding", "gzip")
		}
	}
	h.Set("ETag", `"`+etag+`"`)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}

// AcceptsGzip reports whether the client accepts a gzip response.
func AcceptsGzip(r *http.Request) bool {
	for value := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, quality, _ := strings.Cut(strings.TrimSpace(value), ";")
		if strings.TrimSpace(name) == "gzip" && strings.TrimSpace(quality) != "q=0" {
			return true
		}
	}
	return false
}
