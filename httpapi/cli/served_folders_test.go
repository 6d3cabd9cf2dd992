package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// served is a mesh whose last node has folders, with an administrator.
type served struct {
	t     *testing.T
	mesh  *nodetest.Mesh
	node  *nodetest.Node
	admin *httpapi.Client
	shell *shell
}

func newServed(t *testing.T) *served {
	m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Copies, cfg.Timing.LookEvery = 2, 300*time.Millisecond })
	f := &served{t, m, m.Node(2), m.Node(0).Admin(), adminAt(t, m.Node(0))}
	f.admin.Consistency = httpapi.Strong
	return f
}

// add has the node read a folder with a song of that name, and returns the folder once the song
// is in the library.
func (f *served) add(song string, pitch float64, copies int) (dir string) {
	f.t.Helper()
	dir = filepath.Join(f.t.TempDir(), "disk")
	lays(f.t, filepath.Join(dir, song), tone(1, pitch))
	f.shell.ok("folders", "add", dir, "--node", f.node.Name(), "--copies", fmt.Sprint(copies))
	nodetest.Eventually(f.t, song+" is in the library", func() error {
		_, err := f.admin.Info(f.t.Context(), song)
		return err
	})
	return dir
}

// plays tells why a song cannot be read.
func (f *served) plays(song string, pitch float64) error {
	ctx, cancel := context.WithTimeout(f.t.Context(), 20*time.Second)
	defer cancel()
	content, err := f.admin.Open(ctx, song, 0)
	if err != nil {
		return err
	}
	defer content.Body.Close()
	data, err := io.ReadAll(content.Body)
	if err == nil && !bytes.Equal(data, tone(1, pitch)) {
		err = fmt.Errorf("it has %d other bytes", len(data))
	}
	return err
}

func TestAddingAMissingFolderFails(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		dir := filepath.Join(t.TempDir(), "missing")
		f.shell.fails(exit.Failed, "cannot read "+dir, "folders", "add", dir, "--node", f.node.Name())

		lays(t, filepath.Join(dir, "late.wav"), tone(1, 220))
		nodetest.Eventually(t, "the folder is scanned once it exists", func() error { return f.plays("late.wav", 220) })
	})
}

// The commands wait for the copies that there should be: then the disk may be disconnected, and
// the node may go.
func TestServedFolderIsCopiedBeforeRemoval(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		dir := f.add("a.wav", 220, 2)
		if out := f.shell.ok("status"); strings.Contains(out, "external folder") {
			t.Errorf("status: %q, want no note about a folder that has copies", out)
		}
		if out, want := f.shell.ok("folders", "rm", dir), "you can disconnect its disk"; !strings.Contains(out, want) {
			t.Errorf("rm: %q, want %q in it", out, want)
		}
		if err := errors.Join(os.RemoveAll(dir), f.plays("a.wav", 220)); err != nil {
			t.Errorf("without its folder: %v", err)
		}

		dir = f.add("b.wav", 330, 1)
		f.shell.ok("folders", "add", dir, "--node", f.mesh.Node(1).Name(), "--as", "again")
		f.shell.fails(ExitUsage, "choose one with --node", "folders", "rm", dir)
		f.shell.ok("folders", "rm", dir, "--node", f.mesh.Node(1).Name(), "--force")
		f.shell.ok("nodes", "leave", f.node.Name())
		f.node.Stop()
		if err := errors.Join(os.RemoveAll(dir), f.plays("b.wav", 330)); err != nil {
			t.Errorf("without its node: %v", err)
		}
		if all, err := f.admin.Sources(t.Context()); err != nil || len(all) > 0 {
			t.Errorf("folders of a node that left: %+v, %v, want none", all, err)
		}
	})
}

// Files that nobody copies are listed first, and lost only by force. What should have copies
// gets them even then.
func TestServedFolderLastCopyNeedsForce(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		dir, name := f.add("alone.wav", 440, 0), f.node.Name()
		if out, want := f.shell.ok("status"), "1 external folder has files that are only on "+name; !strings.Contains(out, want) {
			t.Errorf("status: %q, want %q in it", out, want)
		}
		f.shell.fails(exit.Failed, "alone.wav", "folders", "rm", dir)
		f.shell.fails(exit.Failed, "alone.wav", "nodes", "leave", name)
		var p *httpapi.Problem
		if err := f.admin.ForgetNode(t.Context(), name, httpapi.Safely); !errors.As(err, &p) || p.Status != http.StatusConflict ||
			!strings.Contains(p.Detail, "alone.wav") {
			t.Errorf("forget its node: %v", err)
		}
		if err := f.node.Leave(t.Context()); err == nil || !strings.Contains(err.Error(), "alone.wav") {
			t.Errorf("its node leaves: %v, want an error and \"alone.wav\" in it", err)
		}
		nodes, err := f.admin.Nodes(t.Context())
		for _, n := range nodes {
			if err != nil || n.Draining != "" {
				t.Errorf("after all that %s is %q: %v, want n.Draining empty", n.Name, n.Draining, err)
			}
		}
		gone := func() {
			t.Helper()
			if _, err := f.admin.Info(t.Context(), "alone.wav"); err == nil {
				t.Error("it is still in the library")
			}
			if _, err := os.Stat(filepath.Join(dir, "alone.wav")); err != nil {
				t.Errorf("the folder is not as it was: %v", err)
			}
		}
		f.shell.ok("folders", "rm", dir, "--force")
		gone()
		dir = f.add("alone.wav", 440, 0)
		copied := f.add("copied.wav", 550, 2)
		f.shell.ok("nodes", "leave", name, "--force")
		gone()
		f.node.Stop()
		if err := errors.Join(os.RemoveAll(copied), f.plays("copied.wav", 550)); err != nil {
			t.Errorf("what should have copies: %v", err)
		}
	})
}

func TestFolderAllowsReplacingOnRequest(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		dir := f.add("a.wav", 220, 0)
		for _, step := range []struct{ args, want string }{
			{"folders change DIR --allow-replace", "rules may replace files"},
			{"folders", "rules may replace files"},
			{"folders change DIR --no-allow-replace", "no files are replaced"},
			{"audit", "allow_replace=true"},
		} {
			args := strings.Fields(step.args)
			if len(args) > 2 {
				args[2] = dir
			}
			if out := f.shell.ok(args...); !strings.Contains(out, step.want) {
				t.Errorf("%s: got %q, want %q in it", step.args, out, step.want)
			}
		}
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 {
			t.Errorf("got %v, %v, want only the song", entries, err)
		}
	})
}

func TestFoldersAreScannedOnRequest(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		f := newServed(t)
		if _, said, code := f.shell.run("", "folders", "scan"); code != 1 || !strings.Contains(said, "no such folder") {
			t.Errorf("without folders: %d, %q, want code 1 and \"no such folder\" in said", code, said)
		}
		dir := f.add("a.wav", 220, 0)
		for _, args := range [][]string{nil, {dir}, {"--node", f.node.Name()}} {
			if out, want := f.shell.ok(append([]string{"folders", "scan"}, args...)...), "The scan has started"; !strings.Contains(out, want) {
				t.Errorf("%v: %q, want %q in it", args, out, want)
			}
		}
		if got, want := stateOf(httpapi.Source{Scanning: true, Read: 3, ToRead: 9}), "scanning: 3 of 9 files read"; got != want {
			t.Errorf("progress: %q, want %q", got, want)
		}
	})
}
