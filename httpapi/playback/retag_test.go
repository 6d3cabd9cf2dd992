package playback_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
)

// A download goes on only with bytes of the file that it began with.
func TestDownloadHasANameAndTags(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tagged")
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Tagged = func(context.Context, state.Media) (*os.File, error) { return os.Open(path) }
	})
	r.Upgrade()
	id := r.AddSong("ana", "song.mp3", nil)
	r.Do(apitest.Request{Method: "PATCH", Path: "/media/" + id, As: "ana", Body: map[string]any{"tags": map[string]any{"title": "New"}}}).Want(200)
	save := func(header ...string) *apitest.Reply {
		return r.Do(apitest.Request{Method: "GET", Path: "/media/" + id + "?download=1", As: "ana", Header: header})
	}
	if err := os.WriteFile(path, []byte("new sound"), 0o600); err != nil {
		t.Fatal(err)
	}
	name := save().Want(200).Header.Get("ETag")
	if rest, want := save("Range", "bytes=4-", "If-Range", name).Want(206), "sound"; string(rest.Body) != want {
		t.Errorf("the rest is %q, want %q", rest.Body, want)
	}
	if err := os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)); err != nil { // as if it were written once more
		t.Fatal(err)
	}
	save("Range", "bytes=4-", "If-Range", name).Want(200)
}

func TestDownloadHeadRetagsNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tagged")
	written := 0
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Tagged = func(context.Context, state.Media) (*os.File, error) {
			written++
			return os.Create(path)
		}
		c.TaggedBefore = func(context.Context, state.Media) (*os.File, bool) {
			f, err := os.Open(path)
			return f, err == nil
		}
	})
	r.Upgrade()
	id := r.AddSong("ana", "song.mp3", nil)
	r.Do(apitest.Request{Method: "PATCH", Path: "/media/" + id, As: "ana", Body: map[string]any{"tags": map[string]any{"title": "New"}}}).Want(200)
	_, token := r.AddShare("ana", api.NewShare{Media: []string{id}})
	head := func() *apitest.Reply {
		t.Helper()
		return r.Do(apitest.Request{Method: "HEAD", Path: endpoint.LinkPath + token + "/media/" + id + "?download=1"}).Want(200)
	}
	if got := head().Header; written != 0 || got.Get("Content-Length") != "" || got.Get("Accept-Ranges") != "bytes" ||
		!strings.HasPrefix(got.Get("Content-Disposition"), "attachment") {
		t.Errorf("written %d times for %v", written, got)
	}
	if err := os.WriteFile(path, []byte("new sound"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := head().Header; written != 0 || got.Get("Content-Length") != "9" || got.Get("ETag") == "" {
		t.Errorf("once there is one, written %d times for %v", written, got)
	}
}
