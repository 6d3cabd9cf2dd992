package storage_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// TestHangupLeavesListedFilesReadable has people hang up as their uploads end, at a node that
// does not lead: whether they were told or not, no name may stand without its bytes.
func TestHangupLeavesListedFilesReadable(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 3)
	nd := m.Node((m.Leader() + 1) % 3)
	nd.WaitReady()
	ana := nd.User("ana")
	const files, atOnce = 120, 4
	random := suite.Rand(t)

	// The first few are left alone, and tell how long an upload takes from its last byte.
	var ends atomic.Int64
	var all sync.WaitGroup
	places := make(chan struct{}, atOnce)
	for i := range files {
		places <- struct{}{}
		patience := time.Hour
		if took := ends.Load(); i >= atOnce {
			patience = time.Duration(random.Int64N(2 * took))
		}
		all.Go(func() {
			defer func() { <-places }()
			ctx, hangUp := context.WithCancel(t.Context())
			defer hangUp()
			song := e2e.SongNumber(i)
			var sentAt time.Time
			_, err := ana.Upload(ctx, songName(i), bytes.NewReader(song), int64(len(song)), func(sent int64) {
				if sent == int64(len(song)) {
					sentAt = time.Now()
					time.AfterFunc(patience, hangUp)
				}
			})
			if err == nil {
				ends.Store(int64(time.Since(sentAt)))
			} else if !errors.Is(err, context.Canceled) {
				t.Errorf("upload %d: %v, want %v", i, err, context.Canceled)
			}
		})
		if i+1 == atOnce {
			all.Wait()
		}
	}
	all.Wait()

	for i := range m.Len() {
		ana := e2e.As(ana, m.Node(i))
		ana.Consistency = httpapi.Strong
		list, err := ana.Media(t.Context(), httpapi.MediaQuery{Limit: files})
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("node %d lists %d of %d files", i+1, len(list.Items), files)
		for _, item := range list.Items {
			var n int
			fmt.Sscanf(item.Name, "song%d.wav", &n)
			if err := e2e.Download(ana, item.Name, e2e.SongNumber(n)); err != nil {
				t.Errorf("%s is listed: %v", item.Name, err)
			}
		}
	}
}

// TestAnotherUploadMendsALostFile loses one chunk in the middle of a file.
func TestAnotherUploadMendsALostFile(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1).Node(0)
		ana := nd.User("ana")
		song := e2e.Wave(20<<20, 5)
		send := func() httpapi.Media {
			t.Helper()
			item, err := ana.UploadFile(t.Context(), httpapi.File{Name: "song.wav", Body: bytes.NewReader(song), Size: int64(len(song))})
			if err != nil {
				t.Fatal(err)
			}
			return item
		}
		item := send()
		sum := fmt.Sprintf("%x", sha256.Sum256(song[e2e.ChunkSize:2*e2e.ChunkSize]))
		if err := os.Remove(filepath.Join(nd.Data(), "blobs", "chunks", sum[:2], sum[2:])); err != nil {
			t.Fatal(err)
		}
		if rest, err := ana.Open(t.Context(), "song.wav", e2e.ChunkSize); err == nil {
			if _, err := io.Copy(io.Discard, rest.Body); err == nil {
				t.Error("it can still be read")
			}
			rest.Body.Close()
		}
		if again := send(); again.ID != item.ID {
			t.Errorf("it became another item, %s", again.Name)
		}
		if err := e2e.Download(ana, "song.wav", song); err != nil {
			t.Error(err)
		}
	})
}

func songName(i int) string { return fmt.Sprintf("song%03d.wav", i) }
