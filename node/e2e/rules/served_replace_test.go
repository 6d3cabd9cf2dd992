package rules_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/media"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/originals"
)

func (d *disk) at(name string) string { return filepath.Join(d.dir, name) }

func (d *disk) write(name string, data []byte) { e2e.WriteOld(d.t, d.at(name), data) }

func (d *disk) allow(replace bool) {
	must(d.admin.ChangeSource(d.t.Context(), d.id, api.SourceChange{AllowReplace: &replace}))
}

func (d *disk) restart() {
	d.mesh.Node(0).Restart()
	d.Client, d.admin = e2e.As(d.Client, d.mesh.Node(0)), e2e.As(d.admin, d.mesh.Node(0))
}

// items returns the IDs of the folder's items by their paths in it.
func (d *disk) items() map[string]string {
	ids := map[string]string{}
	for _, f := range must(d.Tree(d.t.Context(), "Nas")) {
		ids[strings.TrimPrefix(f.Path, "Nas/")] = f.ID
	}
	return ids
}

// wantItems waits until the folder has exactly these items, with the bytes that are on the disk, and no problems.
func (d *disk) wantItems(want map[string]string) {
	d.t.Helper()
	d.scan()
	nodetest.Eventually(d.t, fmt.Sprint("the items are ", want), func() error {
		if got, s := d.items(), must(d.admin.Sources(d.t.Context()))[0]; !maps.Equal(got, want) || s.Missing > 0 || s.Problem != "" {
			return fmt.Errorf("got %v in %+v", got, s)
		}
		for name, id := range want {
			if filepath.Ext(name) == ".txt" {
				continue
			}
			if !bytes.Equal(d.get("/media/"+id), must(os.ReadFile(d.at(name)))) {
				return fmt.Errorf("%s has other bytes", name)
			}
		}
		return nil
	})
}

// names returns the paths of all files on the disk, also hidden ones.
func (d *disk) names() (all []string) {
	check(fs.WalkDir(os.DirFS(d.dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			all = append(all, name)
		}
		return nil // the node may have just removed a folder
	}))
	return all
}

func (d *disk) kept() []originals.Kept {
	all, _, err := originals.List(d.dir)
	check(err)
	return all
}

// shrink replaces a file as malla shrink does.
func (d *disk) shrink(name, to string, result []byte, keep time.Duration) originals.Kept {
	check(os.WriteFile(d.at(".malla-result"), result, 0o600))
	return must(originals.Replace(originals.Replacement{Source: must(originals.Look(d.at(name))), Result: d.at(".malla-result"), Name: to, Keep: keep}))
}

// recordFor leaves the record of an earlier file with a name, which is gone.
func (d *disk) recordFor(name string) originals.Kept {
	other := &disk{home: d.home, dir: d.t.TempDir()}
	other.write(name, song(1))
	other.shrink(name, name, song(2), time.Hour)
	check(os.Rename(other.at(originals.Folder), d.at(originals.Folder)))
	return d.kept()[0]
}

// interrupt makes a finished replacement look as if another computer were in the middle of it. It returns the claim.
func interrupt(k originals.Kept) string {
	claim := filepath.Join(filepath.Dir(k.Path()), "in-progress")
	check(os.WriteFile(claim, []byte("another computer\n"), 0o600))
	return claim
}

func tone(t *testing.T, hertz int) []byte {
	return e2e.Encode(t, "a.wav", "-f", "lavfi", "-i", fmt.Sprintf("sine=d=1:f=%d", hertz))
}

var flacRule = api.NewRule{Folder: new("Nas"), Preset: "music-archive", Replace: true}

func TestReplacingInAFolderKeepsNamesAndItemsAndIsUndone(t *testing.T) {
	t.Parallel()
	d := newHome(t, 2).serve(1, "noise.wav")
	films := map[string][]byte{"a.avi": recording{ending: "avi"}.make(t), "b.M4V": recording{ending: "mp4"}.make(t)}
	for name, data := range films {
		d.write(name, data)
	}
	d.scan()
	before, ask := d.items(), api.NewRule{Folder: new("Nas"), Preset: "save-space", Replace: true}
	_, err := d.AddRule(t.Context(), ask)
	if !strings.Contains(fmt.Sprint(err), "malla folders change DIR --allow-replace") {
		t.Errorf("got %v, want the rule refused with the command that allows it", err)
	}

	ask.Folder = new("/")
	rule := d.add(ask)
	if r := d.idle(rule); !strings.Contains(r.Remaining.Waiting, "--allow-replace") || len(d.names()) != 3 {
		t.Fatalf("got %+v and the files %v, want the reason and no change", r.Remaining, d.names())
	}
	d.allow(true)
	if r := d.idle(rule); r.Replaced != 2 || r.Remaining.Waiting != "" {
		t.Fatalf("got %+v, want both films replaced", r)
	}
	d.wantItems(map[string]string{"a.mkv": before["a.avi"], "b.M4V": before["b.M4V"], "noise.wav": before["noise.wav"]})
	if result := must(os.ReadFile(d.at("b.M4V"))); !bytes.HasPrefix(result[4:], []byte("ftyp")) {
		t.Errorf("got a file that begins with %q, want an MP4", result[:8])
	}

	for _, k := range d.kept() {
		must(k.Undo())
	}
	d.wantItems(before)
	r := d.idle(rule)
	for name, data := range films {
		if r.Replaced != 0 || r.Saved != 0 || !bytes.Equal(must(os.ReadFile(d.at(name))), data) {
			t.Errorf("got %+v, want %s restored and left alone", r, name)
		}
	}
}

func TestReplacingInAFolderSkipsFilesWithAReasonBeforeEncoding(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "seeded.wav", "taken.wav", "VIDEO_TS/disc.wav")
	outside := t.TempDir()
	e2e.WriteOld(t, filepath.Join(outside, "Other/far.wav"), song(1))
	e2e.WriteOld(t, filepath.Join(outside, "target.wav"), song(2))
	check(os.Link(d.at("seeded.wav"), filepath.Join(outside, "seed")))
	check(os.Symlink(filepath.Join(outside, "Other"), d.at("Linked")))
	check(os.Symlink(filepath.Join(outside, "target.wav"), d.at("link.wav")))
	check(os.Mkdir(d.at("taken.flac"), 0o700))
	d.scan()
	d.allow(true)

	want := map[string]string{
		"seeded.wav": "hard links", "taken.wav": "has the name", "VIDEO_TS/disc.wav": "part of a disc",
		"Linked/far.wav": "through a link", "link.wav": "is a link",
	}
	r := d.idle(d.add(flacRule))
	for _, p := range r.Problems {
		if reason := want[strings.TrimPrefix(p.Path, "Nas/")]; !strings.Contains(p.Reason, reason) {
			t.Errorf("%s: got %q, want %q", p.Path, p.Reason, reason)
		}
	}
	if jobs := must(d.Jobs(t.Context(), "", 0)); r.Skipped != len(want) || len(jobs) > 0 {
		t.Errorf("got %+v and %d jobs, want all files skipped without one", r, len(jobs))
	}

	check(os.Rename(d.dir, d.dir+".away"))
	d.allow(false)
	_, err := d.admin.ChangeSource(t.Context(), d.id, api.SourceChange{AllowReplace: new(true)})
	if !strings.Contains(fmt.Sprint(err), "disconnected") {
		t.Errorf("got %v, want replacing refused without the disk", err)
	}
}

// stuckResult returns a folder with a.wav, and a rule whose result waits, because another computer has a claim on that name.
func stuckResult(t *testing.T) (d *disk, rule, claim string) {
	hold := e2e.NewTaskHold("convert")
	mesh := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Logger = hold.Logger() })
	d = (&home{mesh.Node(0).User("ana"), t, mesh}).serve(0, "b.txt")
	k := d.recordFor("a.wav")
	d.write("a.wav", tone(t, 440))
	d.scan()
	d.allow(true)
	hold.Arm()
	rule = d.add(flacRule)
	hold.Wait()
	claim = interrupt(k)
	hold.Release()
	d.rule(rule, "its result waits", func(r api.Rule) bool { return strings.Contains(r.Remaining.Waiting, "another malla command") })
	return d, rule, claim
}

func TestReplacingInAFolderContinuesAfterALostDiskAndACrash(t *testing.T) {
	t.Parallel()
	d, rule, claim := stuckResult(t)
	before := d.items()
	check(os.Rename(d.dir, d.dir+".away"))
	d.scan()
	d.rule(rule, "it waits for the disk", func(r api.Rule) bool { return strings.Contains(r.Remaining.Waiting, "disconnected") })
	d.mesh.Node(0).Kill()
	check(os.Rename(d.dir+".away", d.dir))
	d.write(".malla-rule-"+d.id+".part", []byte("half a result"))
	check(os.Remove(claim))
	d.restart()
	d.rule(rule, "the file is replaced", func(r api.Rule) bool { return r.Replaced == 1 })
	d.wantItems(map[string]string{"a.flac": before["a.wav"], "b.txt": before["b.txt"]})
	if slices.ContainsFunc(d.names(), func(name string) bool { return strings.HasSuffix(name, ".part") }) {
		t.Errorf("got %v, want no incomplete file", d.names())
	}
}

func TestReplacingInAFolderStopsWhenTurnedOff(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	d, rule, claim := stuckResult(t)
	d.allow(false)
	check(os.Remove(claim))
	d.scan()
	if r := d.idle(rule); r.Replaced != 0 || slices.Contains(d.names(), "a.flac") {
		t.Errorf("got %+v and %v, want nothing replaced", r, d.names())
	}
}

func TestReplacingInAFolderLeavesAFileThatHasChanged(t *testing.T) {
	t.Parallel()
	d, rule, claim := stuckResult(t)
	other, date := tone(t, 880), must(os.Stat(d.at("a.wav"))).ModTime()
	d.mesh.Node(0).Kill()
	d.write("a.wav", other) // of the same size
	check(os.Chtimes(d.at("a.wav"), date, date))
	check(os.Remove(claim))
	d.restart()
	d.rule(rule, "the first result is dropped", func(r api.Rule) bool { return r.Skipped == 1 && r.Replaced == 1 })
	if k := d.kept()[0]; !bytes.Equal(must(os.ReadFile(k.Path())), other) {
		t.Error("got another original, want the new file replaced by its own result")
	}
}

func TestServedOriginalsExpireOnlyIfTheFolderAllowsReplacing(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav", "b.wav")
	before := d.items()
	d.shrink("a.wav", "a.wav", tone(t, 440), time.Nanosecond)
	d.shrink("b.wav", "b.wav", tone(t, 880), time.Hour)
	d.wantItems(before)
	if len(d.kept()) != 2 {
		t.Fatalf("got %+v, want both originals", d.kept())
	}
	d.allow(true)
	nodetest.Eventually(t, "the expired original is deleted", func() error {
		if kept := d.kept(); len(kept) != 1 || kept[0].Original.Name != "b.wav" {
			return fmt.Errorf("got %+v", kept)
		}
		return nil
	})
}

func TestShrunkFilesKeepTheirItems(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav")
	d.mesh.Node(0).Set(d.admin, map[string]any{"pause_analysis": true})
	film := func(name, args string) []byte {
		return video(t, name, strings.Fields(args+" -metadata title="+name)...)
	}
	d.write("unhashed.avi", film("a.avi", "-c:v rawvideo"))
	for _, name := range []string{"same.mp4", "unrecorded.avi", "renamed.mkv", "other.mkv"} {
		d.write(name, film(name, "-c:v mpeg4 -q:v "+fmt.Sprint(len(name))))
	}
	d.scan()
	before := d.items()

	d.mesh.Node(0).Kill()
	d.shrink("unhashed.avi", "unhashed.mkv", film("a.mkv", "-c:v mpeg4 -q:v 20"), time.Hour)
	d.shrink("same.mp4", "same.mp4", film("b.mp4", "-c:v mpeg4 -q:v 21"), time.Hour)
	d.shrink("unrecorded.avi", "unrecorded.mkv", video(t, "c.mkv", "-c:v", "mpeg4", "-metadata:s:v", "encoder="+media.ShrunkMark), 0)
	d.shrink("renamed.mkv", "renamed.mkv", film("d.mkv", "-c:v mpeg4 -q:v 23"), time.Hour)
	d.rename("renamed.mkv", "new name.mkv")
	d.restart()
	want := maps.Clone(before)
	move := func(from, to string) {
		want[to] = want[from]
		delete(want, from)
	}
	move("unhashed.avi", "unhashed.mkv")
	move("unrecorded.avi", "unrecorded.mkv")
	move("renamed.mkv", "new name.mkv")
	d.wantItems(want)

	for _, k := range d.kept() {
		must(k.Undo())
	}
	move("unhashed.mkv", "unhashed.avi")
	d.wantItems(want)

	d.shrink("other.mkv", "other.mkv", film("e.mkv", "-c:v mjpeg"), 0)
	d.scan()
	if d.items()["other.mkv"] == before["other.mkv"] {
		t.Error("a film without the mark has the item, want a new one")
	}
}

func TestShrunkFileIsNotImportedWhileItHasTwoNames(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav")
	before := d.items()
	d.mesh.Node(0).Kill()
	k := d.shrink("a.wav", "a.flac", e2e.Encode(t, "a.flac", "-i", d.at("a.wav")), time.Hour)
	claim := interrupt(k)
	check(os.Rename(k.Path(), k.OriginalPath()))
	d.restart()
	d.wantItems(before)

	check(os.Rename(k.OriginalPath(), k.Path()))
	check(os.Remove(claim))
	d.wantItems(map[string]string{"a.flac": before["a.wav"]})
}
