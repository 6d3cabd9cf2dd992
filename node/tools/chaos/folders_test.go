package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// TestFoldersComeDuringAnUpgrade upgrades a mesh in which libraries have no folders, while
// somebody puts the same folder into it again and again, with more in it each time. In the end
// the library is as the folder is, and nothing is there twice.
func TestFoldersComeDuringAnUpgrade(t *testing.T) {
	suite.Long(t)
	suite.Commit(t, flat)
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	dir := t.TempDir()
	before, after := buildRelease(t, flat, dir), nodetest.Program(t)
	m, err := mesh.Start(ctx, mesh.Config{Program: before, Nodes: 3, Dir: filepath.Join(dir, "mesh"), Flags: []string{"--reserve", "64MB"}})
	if err != nil {
		t.Fatal(err)
	}
	stopAfter(t, m)
	ana := &httpapi.Client{Base: m.URL(0)}
	if _, err := ana.Signup(ctx, "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	c := &collector{t: t, mesh: m, ana: ana, program: after, dir: filepath.Join(dir, "Music")}
	c.add()
	if err := c.put(ctx, 0); !awaitsUpgrade(err) {
		t.Errorf("before the upgrade the cover is no file that waits: %v", err)
	}
	old, err := ana.Media(ctx, httpapi.MediaQuery{})
	if err != nil || len(old.Items) != 2 {
		t.Fatalf("the library has %d songs, %v, want 2 Items", len(old.Items), err)
	}

	done := make(chan struct{})
	var putting sync.WaitGroup
	defer putting.Wait()
	defer cancel()
	putting.Go(func() {
		for n := 0; ; n++ {
			select {
			case <-done:
				return
			default:
			}
			c.add()
			if err := c.put(ctx, n%m.Len()); err != nil && !awaitsUpgrade(err) && ctx.Err() == nil {
				t.Errorf("during the upgrade: %v", err)
			}
		}
	})
	for i := range m.Len() {
		if err := errors.Join(m.Replace(i, after), m.Ready(ctx, i)); err != nil {
			t.Fatal(err)
		}
	}
	close(done)
	putting.Wait()
	nodetest.Eventually(t, "the library is as the folder", func() error {
		if err := c.put(ctx, 0); err != nil {
			return err
		}
		return c.compare(ctx)
	})
	for _, song := range old.Items {
		if now, err := ana.Info(ctx, song.ID); err != nil || now.SHA256 != song.SHA256 {
			t.Errorf("a song from before the upgrade is %+v, %v, want SHA256 %q", now, err, song.SHA256)
		}
	}
}

// A collector has a folder that grows.
type collector struct {
	t       *testing.T
	mesh    *mesh.Mesh
	ana     *httpapi.Client
	program string
	dir     string
	albums  int
}

// add buys an album: the songs of all have the same names.
func (c *collector) add() {
	c.albums++
	album := filepath.Join(c.dir, fmt.Sprintf("Album %d", c.albums))
	err := os.MkdirAll(album, 0o700)
	for i := range 2 {
		err = errors.Join(err, os.WriteFile(filepath.Join(album, fmt.Sprintf("%d.wav", i)), testmedia.Jingle(10*c.albums+i, 1), 0o600))
	}
	if err = errors.Join(err, os.WriteFile(filepath.Join(album, "cover.jpg"), fmt.Appendf(nil, "picture %d", c.albums), 0o600)); err != nil {
		c.t.Error(err)
	}
}

// awaitsUpgrade tells whether a command complained of nothing but that the mesh is being
// upgraded: some files have to wait for that, and so has who asks a node that restarts.
func awaitsUpgrade(err error) bool {
	if err == nil {
		return false
	}
	for line := range strings.Lines(err.Error()) {
		if strings.HasPrefix(line, "malla: ") && !strings.Contains(line, "once all nodes are upgraded") && !strings.Contains(line, "no answer from") {
			return false
		}
	}
	return true
}

// put has the command send the folder to a node, and returns what it complains of.
func (c *collector) put(ctx context.Context, node int) error {
	cmd := exec.CommandContext(ctx, c.program, "put", c.dir)
	cmd.Env = append(os.Environ(), "MALLA_TOKEN="+c.ana.Token, "MALLA_SERVER="+c.mesh.URL(node), "XDG_CONFIG_HOME="+filepath.Dir(c.dir))
	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("malla put: %w\n%s", err, said)
	}
	return nil
}

// compare returns how the library differs from the folder.
func (c *collector) compare(ctx context.Context) error {
	newest := c.ana.At(c.mesh.URL(1))
	newest.Consistency = httpapi.Strong
	files, err := newest.Tree(ctx, "")
	if err != nil {
		return err
	}
	var got, want []string
	for _, f := range files {
		var data bytes.Buffer
		if _, err := newest.Download(ctx, f.ID, &data, 0, nil); err != nil {
			return err
		}
		here, err := os.ReadFile(filepath.Join(filepath.Dir(c.dir), filepath.FromSlash(f.Path)))
		if err != nil || !bytes.Equal(here, data.Bytes()) {
			return fmt.Errorf("%s is another file, %v", f.Path, err)
		}
		got = append(got, f.Path)
	}
	for i := range c.albums {
		for _, name := range strings.Fields("0.wav 1.wav cover.jpg") {
			want = append(want, fmt.Sprintf("Music/Album %d/%s", i+1, name))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		return fmt.Errorf("it has %q, want %q", got, want)
	}
	return nil
}
