package main

import (
	"os"
	"path/filepath"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
)

func countingSettings(t *testing.T) settings {
	suite.Long(t)
	if _, err := trafficOf(os.Getpid()); err != nil {
		t.Skip("this system does not count bytes: ", err)
	}
	return settings{program: nodetest.Program(t), dir: t.TempDir()}
}

func TestServedFilesAreListedAndPlayedFromFewBytes(t *testing.T) {
	s := countingSettings(t)
	for _, k := range servedKinds {
		if k.name == "TS" || k.name == "episodes" {
			continue // these are read again, for a seekable copy and for intros
		}
		t.Run(k.name, func(t *testing.T) {
			c, err := s.countReads(t.Context(), k, 240, 0)
			if err != nil {
				t.Fatal(err)
			}
			if got := c.listing.read / int64(len(k.paths)); got > k.headerLimit() {
				t.Errorf("got %d bytes read until a file is listed, want at most %d", got, k.headerLimit())
			}
			const start = 32 << 20 // bytes, whatever the size of the film
			if c.playing.read > start || c.playing.written > start {
				t.Errorf("got %+v until it plays, want at most %d bytes", c.playing, start)
			}
			if c.all.read > c.size*3/2 {
				t.Errorf("got %d bytes read in all, want that %d bytes are read only once", c.all.read, c.size)
			}
		})
	}
}

func TestServedFolderIsNotReadAgainAfterACrash(t *testing.T) {
	const films, songs, filmSize = 8, 20, 64 << 20
	s := countingSettings(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := filepath.Join(s.dir, "nas")
	must(s.writeLarge(t.Context(), dir, films, songs, filmSize))
	node, err := startRig(t.Context(), s, mesh.Config{Nodes: 1})
	must(err)
	defer node.Close()
	admin, err := node.administrator(t.Context())
	must(err)
	_, err = admin.ChangeSettings(t.Context(), map[string]any{"pause_analysis": true})
	must(err)
	_, err = admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir})
	must(err)
	must(waitServed(t.Context(), admin, films+songs))
	if got, _ := trafficOf(node.PID(0)); got.read > films*filmSize/4 {
		t.Errorf("got %d bytes read until all is listed, want a small part of the folder", got.read)
	}
	must(node.Kill(0))
	must(node.Restart(0))
	must(await(t.Context(), "the last film plays", func() (bool, error) {
		end, err := admin.Open(t.Context(), "Film 0007 (1957).mkv", filmSize)
		return err == nil && end.Body.Close() == nil, nil
	}))
	if got, _ := trafficOf(node.PID(0)); got.read > filmSize/2 {
		t.Errorf("got %d bytes read after the crash, want less than a film", got.read)
	}
}
