package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/tools/mesh"
)

// unfinished is a resumable upload of which a chunk and a little more was sent.
type unfinished struct {
	name, path string
	data       []byte
}

// TestUploadsContinueThroughAnUpgrade begins uploads on old and new nodes while a mesh of a recent
// release is upgraded, and continues each through other nodes. None of them has to start again.
func TestUploadsContinueThroughAnUpgrade(t *testing.T) { withRecentReleases(t, continueUploads) }

func continueUploads(t *testing.T, commit string) {
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	dir := t.TempDir()
	before, after := buildRelease(t, commit, dir), nodetest.Program(t)
	m, err := mesh.Start(ctx, mesh.Config{Program: before, Nodes: 3, Dir: filepath.Join(dir, "mesh"), Flags: []string{"--reserve", "64MB"}})
	if err != nil {
		t.Fatal(err)
	}
	stopAfter(t, m)
	ana := &httpapi.Client{Base: m.URL(0)}
	if _, err := ana.Signup(ctx, "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	var all []*unfinished
	begin := func(node int) {
		u := &unfinished{name: fmt.Sprintf("%d.wav", len(all))}
		u.data, _ = io.ReadAll(nodetest.Wave(byte(len(all)), blobs.ChunkSize+100_000))
		nodetest.Eventually(t, "an upload begins", func() error {
			h, err := tus(ctx, ana.At(m.URL(node)), "POST", "/files/", u.data[:blobs.ChunkSize+10],
				"Upload-Length", strconv.Itoa(len(u.data)), "Upload-Metadata", "filename "+base64.StdEncoding.EncodeToString([]byte(u.name)))
			u.path = h.Get("Location")
			return err
		})
		all = append(all, u)
	}
	for i := range m.Len() {
		begin(0)
		begin(2)
		if err := errors.Join(m.Replace(i, after), m.Ready(ctx, i)); err != nil {
			t.Fatal(err)
		}
		for k, u := range all {
			u.send(ctx, t, ana.At(m.URL((i+k)%m.Len())), 1000)
		}
	}
	if _, err := m.Said(ctx, regexp.MustCompile(fmt.Sprintf("all nodes are upgraded.*level=%d", state.Level))); err != nil {
		t.Fatal(err)
	}
	for _, u := range all {
		u.send(ctx, t, ana.At(m.URL(1)), 1000) // which records it, at the latest
	}
	if err := m.Kill(0); err != nil {
		t.Fatal(err)
	}
	for k, u := range all {
		at := ana.At(m.URL(1 + k%2))
		u.send(ctx, t, at, len(u.data))
		var got bytes.Buffer
		nodetest.Eventually(t, "the file is there", func() error {
			got.Reset()
			_, err := at.Download(ctx, u.name, &got, 0, nil)
			return err
		})
		if !bytes.Equal(got.Bytes(), u.data) {
			t.Errorf("%s came back different", u.name)
		}
	}
}

// send asks for the offset and sends up to n more bytes.
func (u *unfinished) send(ctx context.Context, t *testing.T, c *httpapi.Client, n int) {
	t.Helper()
	nodetest.Eventually(t, u.name+" continues at "+c.Base, func() error {
		h, err := tus(ctx, c, "HEAD", u.path, nil)
		if err != nil {
			return err
		}
		offset, _ := strconv.Atoi(h.Get("Upload-Offset"))
		if offset < blobs.ChunkSize {
			t.Fatalf("%s went back to %d at %s, want offset at least %v", u.name, offset, c.Base, blobs.ChunkSize)
		}
		_, err = tus(ctx, c, "PATCH", u.path, u.data[offset:min(offset+n, len(u.data))], "Upload-Offset", strconv.Itoa(offset))
		return err
	})
}

func tus(ctx context.Context, c *httpapi.Client, method, path string, body []byte, header ...string) (http.Header, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.Base+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	header = append(header, "Tus-Resumable", "1.0.0", "Authorization", "Bearer "+c.Token, "Content-Type", "application/offset+octet-stream")
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if text, _ := io.ReadAll(res.Body); res.StatusCode >= 300 {
		return nil, fmt.Errorf("%s answers %d %s", method, res.StatusCode, text)
	}
	return res.Header, nil
}
