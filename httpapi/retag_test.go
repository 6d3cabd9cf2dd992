package httpapi

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

// A download goes on only with bytes of the file that it began with.
func TestDownloadHasANameAndTags(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tagged")
	r := newRig(t, func(c *Config) {
		c.Tagged = func(context.Context, state.Media) (*os.File, error) { return os.Open(path) }
	})
	r.upgraded()
	id := r.song("ana", "song.mp3", nil)
	r.do(req{method: "PATCH", path: "/media/" + id, as: "ana", body: map[string]any{"tags": map[string]any{"title": "New"}}}).want(200)
	save := func(header ...string) *reply {
		return r.do(req{method: "GET", path: "/media/" + id + "?download=1", as: "ana", header: header})
	}
	if err := os.WriteFile(path, []byte("new sound"), 0o600); err != nil {
		t.Fatal(err)
	}
	name := save().want(200).header.Get("ETag")
	if rest := save("Range", "bytes=4-", "If-Range", name).want(206); string(rest.body) != "sound" {
		t.Errorf("the rest is %q", rest.body)
	}
	if err := os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)); err != nil { // as if it were written once more
		t.Fatal(err)
	}
	save("Range", "bytes=4-", "If-Range", name).want(200)
}

func TestDownloadHeadRetagsNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tagged")
	written := 0
	r := newRig(t, func(c *Config) {
		c.Tagged = func(context.Context, state.Media) (*os.File, error) {
			written++
			return os.Create(path)
		}
		c.TaggedBefore = func(context.Context, state.Media) (*os.File, bool) {
			f, err := os.Open(path)
			return f, err == nil
		}
	})
	r.upgraded()
	id := r.song("ana", "song.mp3", nil)
	r.do(req{method: "PATCH", path: "/media/" + id, as: "ana", body: map[string]any{"tags": map[string]any{"title": "New"}}}).want(200)
	_, token := r.made("ana", api.NewShare{Media: []string{id}})
	head := func() *reply {
		t.Helper()
		return r.do(req{method: "HEAD", path: endpoint.LinkPath + token + "/media/" + id + "?download=1"}).want(200)
	}
	if got := head().header; written != 0 || got.Get("Content-Length") != "" || got.Get("Accept-Ranges") != "bytes" || !strings.HasPrefix(got.Get("Content-Disposition"), "attachment") {
		t.Errorf("written %d times for %v", written, got)
	}
	if err := os.WriteFile(path, []byte("new sound"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := head().header; written != 0 || got.Get("Content-Length") != "9" || got.Get("ETag") == "" {
		t.Errorf("once there is one, written %d times for %v", written, got)
	}
}
