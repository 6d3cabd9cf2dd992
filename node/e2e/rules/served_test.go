package rules_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

// A disk is a folder that a node serves as Nas in ana's library.
type disk struct {
	*home
	admin   *api.Client
	dir, id string
}

func (h *home) serve(at int, files ...string) *disk {
	d := &disk{home: h, admin: h.mesh.Node(0).Admin(), dir: filepath.Join(h.t.TempDir(), "Nas")}
	for n, name := range files {
		e2e.WriteOld(h.t, filepath.Join(d.dir, name), song(uint64(100+n)))
	}
	d.id = must(d.admin.AddSource(h.t.Context(), api.NewSource{Dir: d.dir, Owner: "ana", Node: h.mesh.Node(at).Name()})).ID
	d.scan()
	return d
}

func (d *disk) scan() {
	must(d.admin.ChangeSource(d.t.Context(), d.id, api.SourceChange{Scan: true}))
	nodetest.Eventually(d.t, "the scan has ended", func() error {
		if all := must(d.admin.Sources(d.t.Context())); all[0].Scanning {
			return fmt.Errorf("got %+v", all)
		}
		return nil
	})
}

func (d *disk) rename(from, to string) {
	check(os.Rename(filepath.Join(d.dir, from), filepath.Join(d.dir, to)))
}

func TestRuleFollowsARenameOnDisk(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "Kids/a.wav")
	rule := d.add(api.NewRule{Folder: new("Nas/Kids"), Preset: "car"})
	before := d.versions("a_car.mp3")
	d.rename("Kids", "Children")
	e2e.WriteOld(t, filepath.Join(d.dir, "Kids/b.wav"), song(1))
	d.scan()
	if r := d.idle(rule); *r.Folder != "Nas/Children" || !maps.Equal(before, d.versions("a_car.mp3")) {
		t.Errorf("got the folder %s, or another version", *r.Folder)
	}
}

func TestRuleStaysWhenASubfolderLeavesAndRestsWhenNamesAreSwapped(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "Inbox/Trip/a.wav")
	rule := d.add(api.NewRule{Folder: new("Nas/Inbox"), Preset: "car"})
	e2e.WriteOld(t, filepath.Join(d.dir, "Masters/b.wav"), song(1))
	d.rename("Inbox/Trip", "Masters/Trip")
	e2e.WriteOld(t, filepath.Join(d.dir, "Inbox/c.wav"), song(2))
	d.scan()
	if r := d.idle(rule); *r.Folder != "Nas/Inbox" || r.Status == api.RulePaused {
		t.Fatalf("got the folder %s and the status %s", *r.Folder, r.Status)
	}
	check(d.MakeFolder(t.Context(), "Nas/Taken"))
	d.rename("Inbox", "Taken")
	d.rename("Masters", "Inbox")
	d.scan()
	d.rule(rule, "it is paused", func(r api.Rule) bool { return r.Status == api.RulePaused })
}

func TestRuleDoesNotPassToAFolderThatTakesTheName(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	check(h.MakeFolder(t.Context(), "Inbox"))
	rule := h.add(api.NewRule{Folder: new("Inbox"), Preset: "car"})
	check(h.RemoveFolder(t.Context(), "Inbox"))
	h.put("Inbox/a.wav", song(1))
	if r := h.idle(rule); r.Status != api.RuleOrphaned || r.Versions != 0 {
		t.Errorf("got %+v, want an orphaned rule", r)
	}
}

func TestRuleWaitsForANodeThatIsOff(t *testing.T) {
	t.Parallel()
	d := newHome(t, 3).serve(2, "a.wav")
	name := d.mesh.Node(2).Name()
	d.mesh.Node(2).Kill()
	e2e.WaitDead(t, d.mesh.Node(0), name)
	e2e.WaitDead(t, d.mesh.Node(1), name)
	d.put("Music/b.wav", song(1))
	rule := d.add(api.NewRule{Folder: new("/"), Preset: "car"})
	d.rule(rule, "it says why it waits", func(r api.Rule) bool {
		return r.Versions == 1 && r.Converting+r.Failed == 0 && strings.Contains(r.Remaining.Waiting, name)
	})
	d.mesh.Node(2).Restart()
	d.versions("a_car.mp3", "b_car.mp3")
}

func TestVersionOfAMissingFileStays(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav", "b.wav")
	d.idle(d.add(api.NewRule{Folder: new("Nas"), Preset: "car"}))
	check(os.Remove(filepath.Join(d.dir, "a.wav")))
	d.scan()
	must(d.Delete(t.Context(), "a.wav"))
	must(d.Delete(t.Context(), "b.wav"))
	d.versions("a_car.mp3")
}

func TestVersionOfAnUnreadableFileOutlastsItsRuleAndItsFolder(t *testing.T) {
	t.Parallel()
	d, ctx := newHome(t, 1).serve(0, "a.wav", "b.wav"), t.Context()
	rule := d.add(api.NewRule{Folder: new("Nas"), Preset: "car"})
	version := d.versions("a_car.mp3", "b_car.mp3")["a_car.mp3"]
	e2e.WriteOld(t, filepath.Join(d.dir, "a.wav"), bytes.Repeat([]byte("junk"), 1000))
	d.scan()
	check(d.DeleteRule(ctx, rule))
	d.versions("a_car.mp3")
	check(d.admin.RemoveSource(ctx, d.id))
	if must(d.Restore(ctx, version)); len(d.get("/media/"+version)) < 1000 {
		t.Error("the version does not play")
	}
}

func TestServedFileThatWasRenamedReturnsFromTheTrash(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav")
	id := must(d.Delete(t.Context(), "a.wav")).ID
	d.rename("a.wav", "b.wav")
	d.scan()
	must(d.Restore(t.Context(), id))
	if m := must(d.Info(t.Context(), id)); m.Path != "Nas/b.wav" || !bytes.Equal(d.get("/media/"+id), song(100)) {
		t.Errorf("got %+v, want it to play from its new path", m)
	}
}

func TestServedFileThatChangedIsNamedInTheZip(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav", "b.wav", "c.wav")
	e2e.WriteOld(t, filepath.Join(d.dir, "b.wav"), testmedia.Noise(1, testmedia.NoiseRate))
	for range 2 { // before and after the node knows
		data := d.get("/archive?folder=Nas")
		files := must(zip.NewReader(bytes.NewReader(data), int64(len(data))))
		if list := must(fs.ReadFile(files, "MISSING FILES.txt")); !bytes.Contains(data, song(102)) || bytes.Count(list, []byte(".wav")) != 1 {
			t.Errorf("got %d files and the list %q", len(files.File), list)
		}
		d.scan()
	}
}

func TestServedFileWithAnotherEndIsNamedInTheZip(t *testing.T) {
	t.Parallel()
	d, data := newHome(t, 1).serve(0, "a.wav"), testmedia.Noise(1, 3<<20)
	file := filepath.Join(d.dir, "b.wav")
	e2e.WriteOld(t, file, data)
	d.scan()
	nodetest.Eventually(t, "the file is hashed", func() error {
		if must(d.Info(t.Context(), "b.wav")).SHA256 == "" {
			return errors.New("not yet")
		}
		return nil
	})
	written := must(os.Stat(file)).ModTime()
	data[len(data)-1]++
	check(errors.Join(os.WriteFile(file, data, 0o600), os.Chtimes(file, written, written)))
	if got := d.get("/archive?folder=Nas"); !bytes.Contains(got, []byte("MISSING FILES.txt")) {
		t.Errorf("got %d bytes without the list", len(got))
	}
}

func TestServedFileThatGetsAHardLinkIsDownloadedWholeThroughAnotherNode(t *testing.T) {
	t.Parallel()
	h, data := newHome(t, 2), testmedia.Noise(1, 12<<20)
	must(h.mesh.Node(0).Admin().ChangeSettings(t.Context(), map[string]any{"pause_analysis": true}))
	d := h.serve(1, "a.wav")
	e2e.WriteOld(t, filepath.Join(d.dir, "take.wav"), data)
	d.scan()
	take := must(d.Info(t.Context(), "take.wav"))
	body := must(d.Open(t.Context(), take.ID, 0)).Body
	defer body.Close()
	start := must(io.ReadAll(io.LimitReader(body, 1000)))
	check(os.Link(filepath.Join(d.dir, "take.wav"), filepath.Join(d.dir, "..", "seeded.wav")))
	if rest, err := io.ReadAll(body); take.SHA256 != "" || !bytes.Equal(append(start, rest...), data) {
		t.Errorf("got %d of %d bytes and %v, from a file with the hash %q", len(rest), len(data), err, take.SHA256)
	}
}

func TestServedFolderReturnsAfterARestore(t *testing.T) {
	t.Parallel()
	d, ctx := newHome(t, 1).serve(0, "a.wav", "deleted.wav"), t.Context()
	id, name := must(d.Info(ctx, "a.wav")).ID, d.mesh.Node(0).Name()
	must(d.Delete(ctx, "deleted.wav"))
	saved, end := e2e.BackupOf(t, d.admin, true)
	if end.External != 1 {
		t.Errorf("the backup says that it lacks %d files, want 1", end.External)
	}
	for _, now := range []string{name, "another"} {
		data := filepath.Join(t.TempDir(), "data")
		must(node.Restore{From: bytes.NewReader(saved), Data: data}.Run(ctx))
		again := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Data, cfg.Name = data, now }).Node(0)
		d.Client, d.admin = again.User("ana"), again.Admin()
		if now != name {
			must(d.admin.AddSource(ctx, api.NewSource{Dir: d.dir, Owner: "ana"}))
		}
		d.scan()
		if files := must(d.Tree(ctx, "")); len(files) != 1 || !bytes.Equal(d.get("/media/"+id), song(100)) {
			t.Errorf("%s: got %+v, want only a.wav, and its bytes", now, files)
		}
	}
}
