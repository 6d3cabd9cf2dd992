package library_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
	"malla/node/nodetest/testlibrary"
)

// A collection with every kind of file that people have lies on the disk of one node. Nothing
// of it is copied, all of it opens at the other nodes, and it follows what happens on the disk.
func TestCollectionInAServedFolder(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		admin := m.Node(0).Admin()
		dir := filepath.Join(t.TempDir(), "nas")
		kept := testlibrary.Write(t, dir)
		concert := e2e.Sound(120) // more than a chunk
		e2e.WriteOld(t, filepath.Join(dir, "Music", "concert.wav"), concert)
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: m.Node(1).Name(), As: new(""), Follow: true}); err != nil {
			t.Fatal(err)
		}
		c := &collected{t, m, admin, dir}
		before := c.becomes("all files are there", func(files map[string]httpapi.PlacedFile) error {
			for _, path := range kept {
				if _, ok := files[path]; !ok {
					return fmt.Errorf("%s is not", path)
				}
			}
			if len(files) != len(kept)+1 {
				return fmt.Errorf("there are %d", len(files))
			}
			for path, f := range files {
				if f.SHA256 == "" {
					return fmt.Errorf("%s is not hashed", path)
				}
			}
			return nil
		})
		c.openElsewhere(before)
		c.nothingCopied(before)
		c.losesItsDisk(concert)

		song := "Music/Artist 0/1990 - Ünï & \"Söhne\" #0 100%/CD 1/00 - AC\\DC?.mp3"
		id3v1 := append([]byte("TAGA new title"), make([]byte, 114)...)
		e2e.WriteOld(t, filepath.Join(dir, song), append(e2e.Content(t, admin, before[song].ID), id3v1...))
		c.becomes("a retagged file is a new version", func(files map[string]httpapi.PlacedFile) error {
			if now := files[song]; now.ID != before[song].ID || now.SHA256 == before[song].SHA256 {
				return fmt.Errorf("it is %+v", now)
			}
			return nil
		})
		if err := os.Rename(filepath.Join(dir, "Music"), filepath.Join(dir, "Musik")); err != nil {
			t.Fatal(err)
		}
		c.becomes("a renamed folder has the same files", func(files map[string]httpapi.PlacedFile) error {
			for path, was := range before {
				if in, moved := strings.CutPrefix(path, "Music/"); moved {
					path = "Musik/" + in
				}
				if files[path].ID != was.ID || !files[path].MissingAt.IsZero() {
					return fmt.Errorf("%s is %+v, and was %+v", path, files[path], was)
				}
			}
			return nil
		})

		gone := map[string]bool{}
		for path := range before {
			if len(gone) < len(before)/2 && !strings.HasPrefix(path, "Music/") {
				if err := os.Remove(filepath.Join(dir, path)); err != nil {
					t.Fatal(err)
				}
				gone[path] = true
			}
		}
		c.becomes("what was deleted is missing", func(files map[string]httpapi.PlacedFile) error {
			missing := 0
			for path, f := range files {
				if gone[path] != !f.MissingAt.IsZero() {
					return fmt.Errorf("%s is %+v", path, f)
				}
				if gone[path] {
					missing++
				}
			}
			if missing != len(gone) {
				return fmt.Errorf("%d of %d are", missing, len(gone))
			}
			return nil
		})
		nodetest.Eventually(t, "somebody is asked about so many", func() error {
			all, err := admin.Sources(t.Context())
			if err == nil && (all[0].AsksAt.IsZero() || all[0].Missing != len(gone)) {
				err = fmt.Errorf("the folder is %+v", all[0])
			}
			return err
		})
	})
}

// collected is a folder that a mesh has in place.
type collected struct {
	t     *testing.T
	mesh  *nodetest.Mesh
	admin *httpapi.Client
	dir   string
}

// becomes waits until the library is so, and returns its files by path.
func (c *collected) becomes(what string, is func(files map[string]httpapi.PlacedFile) error) map[string]httpapi.PlacedFile {
	c.t.Helper()
	var files map[string]httpapi.PlacedFile
	nodetest.Eventually(c.t, what, func() error {
		all, err := c.admin.Tree(c.t.Context(), "")
		if err != nil {
			return err
		}
		files = map[string]httpapi.PlacedFile{}
		for _, f := range all {
			files[f.Path] = f
		}
		return is(files)
	})
	return files
}

// openElsewhere reads every file at the nodes that do not have it.
func (c *collected) openElsewhere(files map[string]httpapi.PlacedFile) {
	c.t.Helper()
	todo := make(chan httpapi.PlacedFile)
	var readers sync.WaitGroup
	for i := range 4 {
		at := e2e.StrongAt(c.mesh.Node(i%2*2), c.admin)
		readers.Go(func() {
			for f := range todo {
				sum := sha256.New()
				if n, err := at.Download(c.t.Context(), f.ID, sum, 0, nil); err != nil || hex.EncodeToString(sum.Sum(nil)) != f.SHA256 {
					c.t.Errorf("%s has %d of %d bytes, %v", f.Path, n, f.Size, err)
				}
			}
		})
	}
	for _, f := range files {
		todo <- f
	}
	close(todo)
	readers.Wait()
}

// nothingCopied looks for the bytes among the chunks of all nodes.
func (c *collected) nothingCopied(files map[string]httpapi.PlacedFile) {
	c.t.Helper()
	for _, f := range files {
		if on := e2e.Storing(c.mesh, f.SHA256); len(on) > 0 {
			c.t.Errorf("nodes %v have a copy of %s, want none", on, f.Path)
		}
	}
}

// losesItsDisk takes the disk away while somebody listens, and gives it back.
func (c *collected) losesItsDisk(concert []byte) {
	t := c.t
	t.Helper()
	listener := e2e.StrongAt(c.mesh.Node(2), c.admin)
	hears, err := listener.Open(t.Context(), "concert.wav", 0)
	if err != nil {
		t.Fatal(err)
	}
	defer hears.Body.Close()
	heard := make([]byte, 1<<20)
	if _, err := io.ReadFull(hears.Body, heard); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Rename(c.dir, c.dir+" away"), os.Mkdir(c.dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	rest, err := io.ReadAll(hears.Body)
	if heard = append(heard, rest...); !bytes.HasPrefix(concert, heard) || err == nil && len(heard) < len(concert) {
		t.Errorf("without the disk somebody hears %d bytes that are not so, %v", len(heard), err)
	}
	away := func(files map[string]httpapi.PlacedFile) error {
		for path, f := range files {
			if f.AwayAt.IsZero() || !f.MissingAt.IsZero() {
				return fmt.Errorf("%s is %+v", path, f)
			}
		}
		return nil
	}
	c.becomes("all files are away, and none is missing", away)
	if item, err := c.admin.Info(t.Context(), "concert.wav"); err != nil || item.AwayAt.IsZero() {
		t.Errorf("the item does not tell: %+v, %v", item, err)
	}
	if _, err := listener.Open(t.Context(), "concert.wav", 0); err == nil || !strings.Contains(err.Error(), "disconnected since") {
		t.Errorf("playing it says %v, want an error and \"disconnected since\" in it", err)
	}
	if err := errors.Join(os.Remove(c.dir), os.Rename(c.dir+" away", c.dir)); err != nil {
		t.Fatal(err)
	}
	back := func(files map[string]httpapi.PlacedFile) error {
		for path, f := range files {
			if !f.AwayAt.IsZero() || !f.MissingAt.IsZero() {
				return fmt.Errorf("%s is %+v", path, f)
			}
		}
		return nil
	}
	c.becomes("all files are back", back)
	if got := e2e.Content(t, listener, "concert.wav"); !bytes.Equal(got, concert) {
		t.Errorf("when the disk is back it has %d bytes", len(got))
	}

	home := c.mesh.Node(1)
	home.Kill()
	files := c.becomes("the files that are not cached are away with their node", func(files map[string]httpapi.PlacedFile) error {
		for _, f := range files {
			if !f.AwayAt.IsZero() {
				return nil
			}
		}
		return errors.New("none is")
	})
	for path, f := range files {
		_, err := c.admin.Download(t.Context(), f.ID, io.Discard, 0, nil)
		if refused := err != nil && strings.Contains(err.Error(), "has been offline since"); !f.MissingAt.IsZero() || f.AwayAt.IsZero() && err != nil || !f.AwayAt.IsZero() && !refused {
			t.Errorf("without the node, %s is %+v, and playing it says %v", path, f, err)
		}
	}
	nodetest.Eventually(t, "a cached file plays without its node", func() error { return e2e.Download(listener, "concert.wav", concert) })
	home.Restart()
	c.becomes("all files are back with their node", back)
}
