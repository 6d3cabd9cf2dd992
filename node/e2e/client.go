package e2e

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/backup"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/tools/testmedia"
)

// BackupOf is a backup that an administrator makes through the node.
func BackupOf(t *testing.T, admin *httpapi.Client, files bool) ([]byte, backup.Trailer) {
	t.Helper()
	var body io.ReadCloser
	nodetest.Eventually(t, "a backup begins", func() (err error) {
		body, err = admin.Backup(t.Context(), files)
		return err
	})
	defer body.Close()
	var data bytes.Buffer
	_, end, err := backup.Read(io.TeeReader(body, &data), backup.Visitor{})
	if err != nil {
		t.Fatal(err)
	}
	return data.Bytes(), end
}

func Put(t *testing.T, c *httpapi.Client, path string, data []byte) httpapi.Media {
	t.Helper()
	m, err := c.UploadFile(t.Context(), httpapi.File{Name: filepath.Base(path), Path: path, Body: bytes.NewReader(data), Size: int64(len(data)),
		Beside: strings.HasSuffix(path, ".cue") || strings.HasSuffix(path, ".nfo"), Replace: true})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// UploadShortFilm returns the id of a new film, and a function that encodes it with a codec.
func UploadShortFilm(t *testing.T, c *httpapi.Client) (string, func(codec string) (api.Converting, error)) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "film.mp4")
	if err := testmedia.Film(t.Context(), path, 1, 1); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	up, err := c.Upload(t.Context(), "film.mp4", bytes.NewReader(data), int64(len(data)), nil)
	if err != nil {
		t.Fatal(err)
	}
	return up.ID, func(codec string) (api.Converting, error) {
		return c.Convert(t.Context(), api.ConvertRequest{InputFile: up.ID, OutputFormat: "mp4", Options: fmt.Appendf(nil, `{"video_codec": %q, "copy": "never"}`, codec)})
	}
}

// StrongAt is somebody at another node.
func StrongAt(nd *nodetest.Node, who *httpapi.Client) *httpapi.Client {
	c := nd.Client()
	c.Token, c.Consistency = who.Token, httpapi.Strong
	return c
}

func Content(t *testing.T, c *httpapi.Client, name string) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	content, err := c.Open(ctx, name, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer content.Body.Close()
	data, err := io.ReadAll(content.Body)
	if err != nil {
		t.Error(err)
	}
	return data
}

func Upload(t *testing.T, c *httpapi.Client, name string, data []byte) httpapi.Media {
	t.Helper()
	done, err := c.Upload(t.Context(), name, bytes.NewReader(data), int64(len(data)), nil)
	if err != nil {
		t.Fatalf("upload %s: %v", name, err)
	}
	return done.Item
}

// Download reads an item from a node and compares its hash with what the API
// says and with what was uploaded.
func Download(c *httpapi.Client, name string, want []byte) error {
	var got bytes.Buffer
	if _, err := c.Download(context.Background(), name, &got, 0, nil); err != nil {
		return fmt.Errorf("download %s: %w", name, err)
	}
	if !bytes.Equal(got.Bytes(), want) {
		return fmt.Errorf("%s came back with other bytes: %d of them instead of %d", name, got.Len(), len(want))
	}
	info, err := c.Info(context.Background(), name)
	if err != nil {
		return err
	}
	if sum := sha256.Sum256(want); info.SHA256 != hex.EncodeToString(sum[:]) {
		return fmt.Errorf("%s: the API says SHA-256 %s", name, info.SHA256)
	}
	return nil
}

func WaitJob(t *testing.T, c *httpapi.Client, id string) httpapi.Job {
	t.Helper()
	ctx, cancel := poll.Context(t, t.Context(), 4*time.Minute) // conversions stand behind all else that the machine does
	defer cancel()
	job, err := c.WaitJob(ctx, id, nil)
	if err != nil {
		t.Fatalf("wait for job %s: %v", id, cmp.Or(context.Cause(ctx), err))
	}
	return job
}

// As moves a signed-in client to another node.
func As(c *httpapi.Client, nd *nodetest.Node) *httpapi.Client {
	return c.At(nd.URL())
}

// WaitPreviews waits until an item has a picture or a waveform.
func WaitPreviews(t *testing.T, c *httpapi.Client, id string) (item httpapi.Media) {
	t.Helper()
	nodetest.Eventually(t, "the item has looks", func() (err error) {
		if item, err = c.Info(t.Context(), id); err == nil && item.Poster+item.Waveform == "" {
			err = errors.New("none yet")
		}
		return err
	})
	return item
}

// WantProblem fails unless err is a problem with that status whose text holds the word.
func WantProblem(t *testing.T, what string, err error, status int, word string) {
	t.Helper()
	var p *httpapi.Problem
	switch {
	case !errors.As(err, &p):
		t.Errorf("%s: %v, want a problem with status %d", what, err, status)
	case p.Status != status || !strings.Contains(strings.ToLower(p.Detail+p.Field), word):
		t.Errorf("%s: status %d, %q (field %q); want %d and the word %q", what, p.Status, p.Detail, p.Field, status, word)
	}
}
