package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// Releases whose nodes and data every later one goes on with.
const (
	first    = "11e85ae"
	flat     = "947ee57" // the last one in which libraries had no folders
	previous = "6828c17" // the last one whose state did not record the progress of uploads
	ruleless = "9fdd3fb" // the last one without rules
	unproven = "9d09797" // the last one that replaced files without a verdict
	latest   = "7303834"
)

// fetchReleases has the modules here of which they are built: the network that the tests
// have for themselves leads nowhere.
func fetchReleases(ctx context.Context) error {
	for _, commit := range suite.Size([]string{first}, []string{first, flat, previous, ruleless, unproven, latest}) {
		if err := fetchRelease(ctx, commit); err != nil {
			return err
		}
	}
	return nil
}

func fetchRelease(ctx context.Context, commit string) error {
	if !hasRelease(ctx, commit) {
		return nil
	}
	dir, err := os.MkdirTemp("", "malla-first-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	source, err := unpack(ctx, commit, dir)
	if err != nil {
		return err
	}
	list := exec.CommandContext(ctx, "go", "list", "-deps", ".")
	list.Dir = source
	if out, err := list.CombinedOutput(); err != nil {
		return fmt.Errorf("modules of the release %s: %w\n%s", commit, err, out)
	}
	return nil
}

func hasRelease(ctx context.Context, commit string) bool {
	return exec.CommandContext(ctx, "git", "cat-file", "-e", commit+"^{commit}").Run() == nil
}

// withRecentReleases runs a long test for each of the last two releases. Each takes long to build, so the seed chooses one of the
// two before them.
func withRecentReleases(t *testing.T, test func(t *testing.T, commit string)) {
	t.Helper()
	suite.Long(t)
	older := []string{previous, ruleless}
	for _, commit := range []string{older[suite.Rand(t).IntN(len(older))], unproven, latest} {
		t.Run(commit, func(t *testing.T) {
			suite.Commit(t, commit)
			test(t, commit)
		})
	}
}

// buildRelease makes the program as it was then.
func buildRelease(t *testing.T, commit, dir string) (program string) {
	t.Helper()
	source, err := unpack(t.Context(), commit, dir)
	if err != nil {
		t.Fatal(err)
	}
	program = filepath.Join(dir, "malla-"+commit)
	compile := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", suite.FastCompile, "-ldflags=-s -w", "-o", program, ".")
	compile.Dir, compile.Env = source, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return program
}

// TestUpgradeKeepsUserData replaces the nodes of a mesh of the first
// commit by new ones, one after the other. At every step people who signed in
// before work at each node, links open, and nobody has to do anything; after the
// last one the mesh takes what only new nodes know.
func TestUpgradeKeepsUserData(t *testing.T) {
	suite.Commit(t, first)
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	dir := t.TempDir()
	before, after := buildRelease(t, first, dir), nodetest.Program(t)
	m, err := mesh.Start(ctx, mesh.Config{Program: before, Nodes: 3, Dir: filepath.Join(dir, "mesh"), Flags: []string{"--reserve", "64MB", "--trash-keep", "48h"}})
	if err != nil {
		t.Fatal(err)
	}
	stopAfter(t, m)
	home := moveIn(ctx, t, m)
	home.holds(t, "before")
	for i := range m.Len() {
		if err := errors.Join(m.Replace(i, after), m.Ready(ctx, i)); err != nil {
			t.Fatal(err)
		}
		home.holds(t, fmt.Sprintf("with %d new nodes", i+1))
	}
	home.learns(t)
}

// home is what people have in a mesh that is upgraded.
type home struct {
	ctx       context.Context
	mesh      *mesh.Mesh
	ana, root *httpapi.Client // signed in before
	song      []byte
	share     string // address of the link's bytes, without a node
}

// moveIn makes the accounts, an item and a link.
func moveIn(ctx context.Context, t *testing.T, m *mesh.Mesh) *home {
	t.Helper()
	h := &home{ctx: ctx, mesh: m, ana: &httpapi.Client{Base: m.URL(0)}, root: &httpapi.Client{Base: m.URL(0)}, song: testmedia.Jingle(1, 2)}
	token, err := m.SetupToken(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := h.root.Setup(ctx, token, "root", "correct horse"); err != nil {
		t.Fatal(err)
	}
	if _, err := h.ana.Signup(ctx, "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"song.wav", "gone.wav"} {
		if _, err := h.ana.Upload(ctx, name, bytes.NewReader(h.song), int64(len(h.song)), nil); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := h.ana.Delete(ctx, "gone.wav"); err != nil {
		t.Fatal(err)
	}
	shared, err := h.ana.Share(ctx, "song.wav", 60)
	if err != nil {
		t.Fatal(err)
	}
	h.share = regexp.MustCompile(`^https?://[^/]+`).ReplaceAllString(shared.URL, "")
	return h
}

// holds fails unless each node knows the sessions, and gives the song out to its
// owner and to who has the link.
func (h *home) holds(t *testing.T, when string) {
	t.Helper()
	for i := range h.mesh.Len() {
		ana, at := h.ana.At(h.mesh.URL(i)), fmt.Sprintf("%s, %s", when, h.mesh.Name(i))
		var got bytes.Buffer
		if _, err := ana.Download(h.ctx, "song.wav", &got, 0, nil); err != nil || !bytes.Equal(got.Bytes(), h.song) {
			t.Errorf("%s: the song has %d bytes of %d, %v", at, got.Len(), len(h.song), err)
		}
		if trash, err := ana.Trash(h.ctx, httpapi.TrashQuery{}); err != nil || len(trash.Items) != 1 {
			t.Errorf("%s: trash %+v, %v, want 1 Items", at, trash, err)
		}
		if me, err := h.root.At(h.mesh.URL(i)).Me(h.ctx); err != nil || me.Role != "admin" {
			t.Errorf("%s: the administrator is %+v, %v, want Role \"admin\"", at, me, err)
		}
		if bytes, err := nodetest.Get(h.ctx, h.mesh.URL(i)+h.share); err != nil || len(bytes) != len(h.song) {
			t.Errorf("%s: the link gives %d bytes of %d, %v", at, len(bytes), len(h.song), err)
		}
		name := fmt.Sprintf("%s %d.wav", when, i)
		if _, err := ana.Upload(h.ctx, name, bytes.NewReader(h.song), int64(len(h.song)), nil); err != nil {
			t.Errorf("%s: an upload: %v", at, err)
		}
	}
	if _, err := (&httpapi.Client{Base: h.mesh.URL(0)}).Login(h.ctx, "ana", "correct horse"); err != nil {
		t.Errorf("%s: signing in: %v", when, err)
	}
}

// learns fails unless the mesh comes to take what only new nodes know, with the
// settings that the old ones had as flags.
func (h *home) learns(t *testing.T) {
	t.Helper()
	nodetest.Eventually(t, "the mesh has settings", func() error {
		_, err := h.root.ChangeSettings(h.ctx, map[string]any{"signup": "invite"})
		return err
	})
	if settings, err := h.root.Settings(h.ctx); err != nil || settings.TrashKeep != 48*3600 {
		t.Errorf("settings: %+v, %v, want TrashKeep %v", settings, err, 48*3600)
	}
	made, err := h.root.Invite(h.ctx, httpapi.NewInvitation{})
	if err != nil {
		t.Fatal(err)
	}
	_, token, _ := strings.Cut(made.URL, "#invite=")
	invited := &httpapi.Client{Base: h.mesh.URL(2)}
	if _, err := invited.SignupInvited(h.ctx, "ben", "correct horse", token); err != nil {
		t.Errorf("who was invited: %v", err)
	}
	title := "An old song"
	if song, err := h.ana.Edit(h.ctx, "song.wav", httpapi.MediaChange{Tags: map[string]*string{"title": &title}}); err != nil || song.Tags["title"] != title {
		t.Errorf("an old song got its title: %+v, %v, want Tags[\"title\"] %q", song, err, title)
	}
}
