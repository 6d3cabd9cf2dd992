package conversion_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// bytesWritten returns what this process and its ended children have written to disks.
func bytesWritten(t *testing.T) (n int64) {
	t.Helper()
	text, err := os.ReadFile("/proc/self/io")
	_, rest, _ := bytes.Cut(text, []byte("\nwrite_bytes:"))
	if _, unread := fmt.Sscan(string(rest), &n); err != nil || unread != nil {
		t.Fatal(err, unread)
	}
	return n
}

func TestLargeUploadGetsItsPosterAndAComparisonWithoutACopy(t *testing.T) {
	suite.Long(t)
	path := filepath.Join(t.TempDir(), "film.mkv")
	if err := testmedia.BluRay.Scaled(144).Write(t.Context(), path, 2200); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || info.Size() < 10e9 {
		t.Fatalf("got a film of %d bytes, %v, want 10 GB", info.Size(), err)
	}

	onDisk := func(_ int, cfg *node.Config) { cfg.Data = t.TempDir() }
	c := nodetest.New(t, 1, onDisk).Node(0).User("ana")
	atStart := bytesWritten(t)
	film, err := c.Upload(t.Context(), "film.mkv", file, info.Size(), nil)
	if err != nil {
		t.Fatal(err)
	}
	uploaded := bytesWritten(t)
	if uploaded-atStart < info.Size()/2 {
		t.Skip("the file system of the temporary folder does not count writes")
	}

	call := func(method, path, body string) error {
		req, _ := http.NewRequestWithContext(t.Context(), method, c.Base+path, strings.NewReader(body))
		req.Header.Set("Authorization", "Bearer "+c.Token)
		req.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		if text := nodetest.Read(t, resp.Body); resp.StatusCode != http.StatusOK {
			return errors.New(resp.Status + string(text))
		}
		return nil
	}
	ask := fmt.Sprintf(`{"input_file": %q, "output_format": "mkv", "options": {"crf": 30}}`, film.ID)
	if err := call("POST", "/convert/preview?at=1000", ask); err != nil {
		t.Fatal(err)
	}
	poll.Within(t, 10*time.Minute, "the film has a poster", func() error { return call("GET", "/media/"+film.ID+"/poster", "") })
	if now, err := c.Info(t.Context(), film.ID); err != nil || now.Waveform == "" {
		t.Errorf("got %+v, %v, want a waveform too", now, err)
	}
	written := bytesWritten(t) - uploaded
	t.Logf("%d MB were written", written/1e6)
	if written > 200e6 {
		t.Errorf("got %d MB written, want under 200", written/1e6)
	}
}
