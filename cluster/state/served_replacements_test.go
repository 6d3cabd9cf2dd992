package state

import (
	"slices"
	"testing"

	"malla/blobs"
)

// servedAndRuled returns a story with the video m1 at a.avi in the served folder s1, and the replacing rule r1 for it.
func servedAndRuled(t *testing.T) *story {
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", As: "Films", AllowsReplace: true}})
	st.ok(AddMedia{ID: "m1", Owner: "u1", Name: "a.avi", Place: "Films/a.avi", Source: "s1", In: "a.avi", Content: videoOf(100, ruledVideo), At: now})
	st.ok(AddRule{ConversionRule{ID: "r1", Owner: "u1", Folder: Root, Preset: Preset{Name: "small", Kind: "video", Format: "mkv"}, Replace: true}})
	return st
}

// awaitFolder allows replacing, and finishes a job whose result has 50 bytes.
func (st *story) awaitFolder() NoteUnwritten {
	st.ok(ChangeSource{ID: "s1", AllowsReplace: new(true)})
	st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
	r, _ := st.s.View().Rule("r1")
	return NoteUnwritten{Media: "m1", Target: r.Target, Result: videoOf(50).Blob.Ref, Reason: "full"}
}

func (st *story) storesVideo(size int) bool {
	for blob := range st.s.View().Blobs() {
		if blob == videoOf(size).Blob {
			return true
		}
	}
	return false
}

func (st *story) replacing(in string, size int) ReplaceServedFile {
	m := st.s.View().Item("m1")
	return ReplaceServedFile{Source: "s1", Old: ServedVersion{m.Version(), m.In}, In: in, Content: videoOf(size, ruledVideo), TrashID: "old", At: now}
}

func TestServedFileIsReplacedOnlyIfItsFolderAllowsIt(t *testing.T) {
	st := servedAndRuled(t)
	st.refused(ruleJob("j0", "m1"), Conflict)
	st.ok(ChangeSource{ID: "s1", AllowsReplace: new(true)})
	finish := st.runRuleJob("j1", videoOf(50, ruledVideo))
	st.ok(ChangeSource{ID: "s1", AllowsReplace: new(false)})
	st.ok(finish)
	if st.storesVideo(50) {
		t.Error("got a result that waits, want none after replacing was turned off")
	}

	st.ok(ChangeSource{ID: "s1", AllowsReplace: new(true)})
	st.ok(ChangeSource{ID: "s1", Node: "n2"})
	if s, _ := st.s.View().Source("s1"); s.AllowsReplace {
		t.Error("another node may replace files, want that allowed again")
	}
	st.ok(ChangeSource{ID: "s1", AllowsReplace: new(true)})
	for st.ok(GiveLibrary{From: "u1", To: "u2", Limit: 10}) != "" {
	}
	if s, _ := st.s.View().Source("s1"); s.AllowsReplace || s.Owner != "u2" {
		t.Errorf("got %+v, want that allowed again for the rules of another owner", s)
	}
	agreedAt(t, FilmLevel).refused(ChangeSource{ID: "s1", AllowsReplace: new(true)}, Busy)
}

func TestServedFileKeepsItsItemWhenReplacedAndRestored(t *testing.T) {
	st := servedAndRuled(t)
	st.awaitFolder()
	if !st.storesVideo(50) || st.s.View().Item("m1").Size() != 100 {
		t.Fatal("want the result kept in the mesh, and the item unchanged")
	}
	for _, step := range []struct {
		in             string
		size, replaced int
	}{{"a.mkv", 50, 1}, {"a.avi", 100, 0}} {
		st.ok(MarkMissing{Source: "s1", Files: []MediaID{"m1"}, At: now})
		replace := st.replacing(step.in, step.size)
		st.ok(replace)
		st.refused(replace, Stale)
		st.refused(ruleJob("j2", "m1"), Conflict)

		v := st.s.View()
		m := v.Item("m1")
		if v.PathOf(m) != "Films/"+step.in || m.In != step.in || m.MissingAt != 0 || st.storesVideo(50) {
			t.Errorf("got %+v, want it at %s and not stored", m, step.in)
		}
		if r, _ := v.Rule("r1"); r.Replaced != step.replaced || r.Saved != int64(100-step.size) {
			t.Errorf("got %d files and %d bytes, want %d and %d", r.Replaced, r.Saved, step.replaced, 100-step.size)
		}
	}

	song := st.replacing("a.mkv", 50)
	song.Content.Kind = "audio"
	st.refused(song, Invalid)
	st.ok(AddMedia{ID: "m2", Owner: "u1", Name: "a.avi", Place: "Films/a.avi", Content: videoOf(100, ruledVideo), At: now})
	st.refused(st.replacing("a.mkv", 50), Stale) // it is an upload too
}

func TestServedFileThatHasLostATrackIsStillForRules(t *testing.T) {
	st := servedAndRuled(t)
	st.ok(ChangeSource{ID: "s1", AllowsReplace: new(true)})
	replace := st.replacing("a.mkv", 90)
	replace.SameVideo = true
	st.ok(replace)
	st.ok(ruleJob("j1", "m1"))
}

func TestServedFileReplacedPutsItsCopiesInTheTrashAndTakesAMissingName(t *testing.T) {
	st := servedAndRuled(t)
	st.ok(ChangeSource{ID: "s1", Copies: new(1)})
	st.ok(AddMedia{ID: "m2", Owner: "u1", Name: "a.mkv", Place: "Films/a.mkv", Source: "s1", In: "a.mkv", Content: videoOf(70), At: now})
	st.ok(st.replacing("a.mkv", 50))
	v := st.s.View()
	if x, _ := v.Trashed("old"); x.Media.Size() != 100 || !st.storesVideo(50) {
		t.Errorf("got %+v in the trash, want the original there, and copies of the result", x)
	}
	if v.PathOf(v.Item("m1")) != "Films/a.mkv" || !v.Item("m2").Displaced {
		t.Errorf("got %+v and %+v, want the second moved aside", v.Item("m1"), v.Item("m2"))
	}
	st.ok(RestoreMedia{ID: "old", Owner: "u1"})
	st.refused(ruleJob("j1", "old"), Conflict)
}

func TestUnwrittenResultWaitsUntilItsNodeGivesUpOrItsRuleStops(t *testing.T) {
	st := servedAndRuled(t)
	note := st.awaitFolder()
	st.refused(NoteUnwritten{Media: "m1", Target: note.Target, Result: note.Result}, Invalid)
	st.refused(NoteUnwritten{Media: "m1", Target: note.Target, Result: blobs.RefOf(nil), Reason: "full"}, Stale)
	st.ok(note)
	if waiting := slices.Collect(st.s.View().AwaitingFolders()); len(waiting) != 1 || waiting[0].Reason != "full" {
		t.Fatalf("got %+v, want one result with its reason", waiting)
	}
	note.GivesUp = true
	st.ok(note)
	st.refused(note, Stale)
	if st.storesVideo(50) || st.s.View().CountRuleFiles("r1", ConversionSkipped) != 1 {
		t.Error("want the file skipped, and its result dropped")
	}

	st = servedAndRuled(t)
	st.awaitFolder()
	st.ok(ChangeRule{ID: "r1", Owner: "u1", Paused: new(true), At: now})
	if st.storesVideo(50) {
		t.Error("got a result that waits, want none for a paused rule")
	}
}
