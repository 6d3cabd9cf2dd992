package uploads_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// slowLibrary lets the first import wait.
type slowLibrary struct {
	*apitest.Library
	imports        atomic.Int32
	begun, release chan struct{}
}

func (l *slowLibrary) Arrive(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if l.imports.Add(1) == 1 {
		close(l.begun)
		<-l.release
	}
	return l.Library.Arrive(ctx, one)
}

// complete sends a whole upload while the mesh cannot agree on its name.
func complete(r *apitest.Rig) (at string) {
	r.T.Helper()
	at = r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).Want(201).Header.Get("Location")
	r.Log.SetLeader(false)
	r.Tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(503)
	r.Log.SetLeader(true)
	return at
}

func items(r *apitest.Rig) int {
	r.T.Helper()
	return len(apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})).Objects)
}

func TestImportHappensOnce(t *testing.T) {
	r := apitest.New(t)
	at := complete(r)
	slow := &slowLibrary{Library: r.Library, begun: make(chan struct{}), release: make(chan struct{})}
	r.Restart(func(c *httpapi.Config) { c.Arrive = slow.Arrive })
	done := make(chan struct{})
	go func() {
		defer close(done)
		r.API.Uploads().Maintain(t.Context(), 0)
	}()
	<-slow.begun
	// Whoever asks meanwhile is not told that all is well.
	busy := r.Tus("ana", "PATCH", at, nil, "Content-Type", api.OffsetType, "Upload-Offset", "4").Want(423)
	if busy.Header.Get("Retry-After") == "" {
		t.Error("423 without Retry-After")
	}
	r.API.Uploads().Maintain(t.Context(), 0)
	close(slow.release)
	<-done
	if id := r.Tus("ana", "PATCH", at, nil, "Content-Type", api.OffsetType, "Upload-Offset", "4").Want(204).Header.Get("Malla-Media-Id"); id == "" {
		t.Error("the answer does not tell what the upload became")
	}
	if n := slow.imports.Load(); n != 1 || items(r) != 1 {
		t.Errorf("imported %d times, %d items, want 1 and 1", n, items(r))
	}
}

// restarted is a rig whose store of uploads was opened again after a complete
// one was not named.
func restarted(t *testing.T, change ...func(*httpapi.Config)) (*apitest.Rig, string) {
	t.Helper()
	dir := t.TempDir()
	open := func(dest upload.Dest) *upload.Store {
		s, err := upload.Open(upload.Config{Dir: dir, Dest: dest, Self: "n1", Peers: apitest.Alone{}})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	r := apitest.New(t, append(change, func(c *httpapi.Config) { c.Uploads = open(c.Blobs.(*apitest.Disk)) })...)
	at := complete(r)
	r.Config.Uploads.Close()
	r.Restart(func(c *httpapi.Config) { c.Uploads = open(r.Disk) })
	return r, at
}

func TestImportOfACompleteUploadAfterARestart(t *testing.T) {
	r, at := restarted(t)
	r.API.Uploads().Maintain(t.Context(), time.Hour)
	if n := items(r); n != 0 {
		t.Errorf("%d items before the upload rested long enough, want 0", n)
	}
	r.API.Uploads().Maintain(t.Context(), 0)
	if n := items(r); n != 1 {
		t.Errorf("the library has %d items, want 1", n)
	}
	if id := r.Tus("ana", "HEAD", at, nil).Want(200).Header.Get("Malla-Media-Id"); id == "" {
		t.Error("HEAD does not tell what the upload became")
	}
}

// TestImportOfAnOldUploadReplacesNothingNewer has a node back that was away with a complete
// upload.
func TestImportOfAnOldUploadReplacesNothingNewer(t *testing.T) {
	r := apitest.New(t)
	at := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")+",replace dHJ1ZQ==").
		Want(201).Header.Get("Location")
	r.Log.SetLeader(false)
	r.Tus("ana", "PATCH", at, "tune", "Content-Type", api.OffsetType, "Upload-Offset", "0").Want(503)
	r.Log.SetLeader(true)
	r.Clock.Advance(2 * time.Hour)
	r.Put("ana", "a.mp3", "a newer tune")
	r.Clock.Advance(-2 * time.Hour) // the clock of this machine, by which the upload began, stands still
	r.API.Uploads().Maintain(t.Context(), 0)
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"})); len(list.Objects) != 2 {
		t.Errorf("the library has %v, want length 2", list.Objects)
	}
	if got, want := r.Do(apitest.Request{Method: "GET", Path: "/media/a.mp3", As: "ana"}).Want(200), "a newer tune"; string(got.Body) != want {
		t.Errorf("the newer file became %q, want %q", got.Body, want)
	}
}

func TestImportNeedsFFmpeg(t *testing.T) {
	var without atomic.Bool
	r, at := restarted(t, func(c *httpapi.Config) {
		c.Imports = func() error {
			if without.Load() {
				return errors.New("no FFmpeg here")
			}
			return nil
		}
	})
	without.Store(true)
	r.API.Uploads().Maintain(t.Context(), 0)
	for method, status := range map[string]int{"HEAD": 423, "PATCH": 503} {
		got := r.Tus("ana", method, at, nil, "Content-Type", api.OffsetType, "Upload-Offset", "4").Want(status)
		if got.Header.Get("Retry-After") == "" {
			t.Errorf("%s: refused without Retry-After", method)
		}
	}
	without.Store(false)
	if id := r.Tus("ana", "PATCH", at, nil, "Content-Type", api.OffsetType, "Upload-Offset", "4").Want(204).Header.Get("Malla-Media-Id"); id == "" {
		t.Error("the upload was not imported")
	}
}
