package storage_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// offsetOf asks a node until it can tell the offset.
func offsetOf(t *testing.T, c *httpapi.Client, nd *nodetest.Node, path string) int64 {
	t.Helper()
	var offset int64
	nodetest.Eventually(t, "the offset", func() error {
		res := e2e.Tus(t, c, nd, "HEAD", path, nil)
		if res.StatusCode != http.StatusOK {
			return fmt.Errorf("HEAD answers %d", res.StatusCode)
		}
		var err error
		offset, err = strconv.ParseInt(res.Header.Get("Upload-Offset"), 10, 64)
		return err
	})
	return offset
}

func TestUploadResumesOnAnotherNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		a, b, c := m.Node(0), m.Node(1), m.Node(2)
		a.WaitReady()
		ana := a.User("ana")
		song := e2e.Wave(40<<20, 1)
		half := int64(len(song) / 2)

		made := e2e.Tus(t, ana, a, "POST", "/files/", nil, "Upload-Length", strconv.Itoa(len(song)),
			"Upload-Metadata", "filename "+base64.StdEncoding.EncodeToString([]byte("song.wav")))
		path := made.Header.Get("Location")
		if made.StatusCode != http.StatusCreated || !strings.HasPrefix(path, "/files/") || made.Header.Get("Upload-Expires") == "" {
			t.Fatalf("creation: %d %v", made.StatusCode, made.Header)
		}
		// Any node answers for it, and takes bytes, while the first one lives.
		if res := e2e.TusPatch(t, ana, a, path, 0, song[:5_000_000]); res.StatusCode != http.StatusNoContent {
			t.Fatalf("PATCH: %d, want %v", res.StatusCode, http.StatusNoContent)
		}
		if at := offsetOf(t, ana, b, path); at != 5_000_000 {
			t.Errorf("the second node says %d, want 5_000_000", at)
		}
		if res := e2e.TusPatch(t, ana, c, path, 5_000_000, song[5_000_000:half]); res.StatusCode != http.StatusNoContent || res.Header.Get("Upload-Offset") != fmt.Sprint(half) {
			t.Fatalf("PATCH by the third node: %d %v", res.StatusCode, res.Header)
		}
		if res := e2e.TusPatch(t, ana, b, path, 17, song[:10]); res.StatusCode != http.StatusConflict ||
			res.Header.Get("Content-Type") != "application/problem+json" {
			t.Errorf("PATCH at a wrong offset by the second node: %d %v", res.StatusCode, res.Header)
		}
		if res := e2e.Tus(t, b.User("bob"), b, "HEAD", path, nil); res.StatusCode != http.StatusNotFound {
			t.Errorf("somebody else hears %d, want %v", res.StatusCode, http.StatusNotFound)
		}

		a.Kill()
		at := offsetOf(t, ana, b, path)
		t.Logf("killed at %d of %d, goes on at %d: %d bytes are sent again", half, len(song), at, half-at)
		if at < half-e2e.ChunkSize || at > half {
			t.Errorf("goes on at %d, want at most one chunk before %d", at, half)
		}
		var res *http.Response
		nodetest.Eventually(t, "the rest is taken", func() error {
			at := offsetOf(t, ana, b, path)
			if res = e2e.TusPatch(t, ana, b, path, at, song[at:]); res.StatusCode != http.StatusNoContent {
				return fmt.Errorf("PATCH answers %d", res.StatusCode)
			}
			return nil
		})
		if res.Header.Get("Malla-Media-Id") == "" {
			t.Errorf("headers %v", res.Header)
		}
		nodetest.Eventually(t, "the third node has it", func() error { return e2e.Download(e2e.As(ana, c), "song.wav", song) })

		// The first node comes back: it knows what became of the upload, and does
		// not make a second file of it.
		a.Restart()
		for _, nd := range []*nodetest.Node{a, b, c} {
			if head := e2e.Tus(t, ana, nd, "HEAD", path, nil); head.Header.Get("Malla-Media-Id") != res.Header.Get("Malla-Media-Id") {
				t.Errorf("HEAD: %d %v", head.StatusCode, head.Header)
			}
			e2e.TusPatch(t, ana, nd, path, half, song[half:])
		}
		if list, err := e2e.As(ana, a).Media(t.Context(), httpapi.MediaQuery{}); err != nil || len(list.Items) != 1 {
			t.Errorf("the library has %d items, %v, want 1 Items", len(list.Items), err)
		}
	})
}

// TestUploadClientResumesOnAnotherNode kills the node in the middle of a request. One
// chunk is being spread and one filled then, and more is in the sockets: when
// nine tenths are sent, the record has been updated.
func TestUploadClientResumesOnAnotherNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		m.Node(0).WaitReady()
		ana := m.Node(0).User("ana")
		ana.Others = []string{m.Node(1).URL(), m.Node(2).URL()}
		song := e2e.Wave(112<<20, 2)
		var once sync.Once
		var most int64
		from := int64(-1) // where it went on
		begun := 0
		killed := make(chan struct{})
		got, err := ana.UploadFile(t.Context(), httpapi.File{
			Name: "song.wav", Body: bytes.NewReader(song), Size: int64(len(song)),
			Started: func(string) { begun++ },
			Progress: func(sent int64) {
				if sent < most && from < 0 {
					from = sent
				}
				most = max(most, sent)
				if sent > int64(len(song))/10*9 {
					once.Do(func() {
						go func() { defer close(killed); m.Node(0).Kill() }()
					})
				}
			},
		})
		<-killed
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%d bytes were handed to the system, then it went on at about %d", most, from)
		if begun != 1 || from < e2e.ChunkSize {
			t.Errorf("the upload was begun %d times, and went on at %d, want begun 1 and from at least %v", begun, from, e2e.ChunkSize)
		}
		if got.Name != "song.wav" || got.Size != int64(len(song)) {
			t.Errorf("got %+v, want Name \"song.wav\" and Size %v", got, int64(len(song)))
		}
		if err := e2e.Download(e2e.As(ana, m.Node(2)), "song.wav", song); err != nil {
			t.Error(err)
		}
	})
}

func TestUploadThatIsTerminatedLeavesNoRecord(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		m.Node(0).WaitReady()
		ana := m.Node(0).User("ana")
		song := e2e.Wave(9<<20, 3)
		path := e2e.Tus(t, ana, m.Node(0), "POST", "/files/", nil, "Upload-Length", strconv.Itoa(len(song)), "Upload-Metadata", "filename YS53YXY=").Header.Get("Location")
		e2e.TusPatch(t, ana, m.Node(0), path, 0, song[:len(song)-5])
		if res := e2e.Tus(t, ana, m.Node(1), "DELETE", path, nil); res.StatusCode != http.StatusNoContent {
			t.Fatalf("DELETE by another node: %d, want %v", res.StatusCode, http.StatusNoContent)
		}
		nodetest.Eventually(t, "no node has anything of it", func() error {
			for i := range m.Len() {
				if n := chunks(t, m.Node(i)); n > 0 {
					names, _ := filepath.Glob(filepath.Join(m.Node(i).Data(), "uploads", "*"))
					return fmt.Errorf("node %d has %d files, of uploads %v", i+1, n, names)
				}
			}
			return nil
		})
		if res := e2e.Tus(t, ana, m.Node(2), "HEAD", path, nil); res.StatusCode != http.StatusNotFound {
			t.Errorf("HEAD: %d, want %v", res.StatusCode, http.StatusNotFound)
		}
	})
}
