package state

import (
	"slices"
	"testing"
	"time"

	"malla/blobs"
)

func allRunning(NodeID) bool { return true }

func TestSourceFilesThatAreNeeded(t *testing.T) {
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", AddedAt: now}})
	a, b := MediaID(st.ok(inFolder("a.mp3", "a"))), MediaID(st.ok(inFolder("b.mp3", "b")))
	needs := func(when string, wantAlone, wantKept []MediaID) {
		t.Helper()
		s, _ := st.s.View().Source("s1")
		alone, kept := st.s.View().Needed(&s, allRunning)
		ids := func(all []*Media) (ids []MediaID) {
			for _, m := range all {
				ids = append(ids, m.ID)
			}
			slices.Sort(ids)
			return ids
		}
		slices.Sort(wantAlone)
		slices.Sort(wantKept)
		if !slices.Equal(ids(alone), wantAlone) || !slices.Equal(ids(kept), wantKept) {
			t.Errorf("%s: alone %v, kept %v; want %v and %v", when, ids(alone), ids(kept), wantAlone, wantKept)
		}
	}
	needs("without copies", []MediaID{a, b}, nil)
	st.ok(songAt("mine/b.mp3", "b"))
	needs("when somebody uploaded one too", []MediaID{a}, []MediaID{b})
	st.ok(ChangeSource{ID: "s1", Copies: new(1)})
	needs("with copies", nil, []MediaID{a, b})
	st.ok(RemoveMedia{ID: a, Owner: "u1", At: now, Keep: MissingFor})
	needs("with one in the trash", nil, []MediaID{a, b})
	st.ok(MarkMissing{Source: "s1", Files: []MediaID{b}, At: now})
	needs("when one is gone from there", nil, []MediaID{a})
}

// Two nodes have the same file, at the same place in the library.
func TestSourceFileInTwoSources(t *testing.T) {
	st := withDisk(t, 0)
	st.ok(AddSource{Source{ID: "s2", Node: "n2", Dir: "/disk", Owner: "u1", AddedAt: now}})
	other := ofDisk("a.mp3", "a")
	other.Source = "s2"
	id := MediaID(st.ok(ofDisk("a.mp3", "a")))
	if got := MediaID(st.ok(other)); got != id {
		t.Errorf("the same file is %s, not %s", got, id)
	}
	is := func(when string, source SourceID, missing bool) {
		t.Helper()
		m, ok := st.s.View().File(id)
		if x, trashed := st.s.View().Trashed(id); trashed {
			m, ok = x.Media, true
		}
		if !ok || m.Source != source || (m.MissingAt != 0) != missing {
			t.Errorf("%s it is %+v, %v", when, m, ok)
		}
	}
	one, _ := st.s.View().Source("s1")
	if alone, kept := st.s.View().Needed(&one, allRunning); len(alone)+len(kept) > 0 {
		t.Errorf("of the first source %d and %d files are needed: got length %d, want 0", len(alone), len(kept), len(alone)+len(kept))
	}
	st.keeps("without copies", "a", blobs.Copies{}, false)
	st.ok(ChangeSource{ID: "s2", Copies: new(1)})
	st.keeps("with copies of one source", "a", blobs.Copies{N: 1, Home: "n2"}, true)
	st.ok(ChangeSource{ID: "s2", Copies: new(0)})
	st.ok(NoteSource{ID: "s1", AwayAt: now})
	if m, _ := st.s.View().File(id); st.s.View().CheckAvailable(&m) != nil {
		t.Error("it cannot be read because one of two disks is away")
	}

	st.ok(RemoveMedia{ID: id, Owner: "u1", Keep: time.Hour, At: now})
	if got := MediaID(st.ok(other)); got != id {
		t.Errorf("a deleted file comes back as %s, want %q", got, id)
	}
	st.ok(RemoveSource{ID: "s1", Limit: 99, At: now})
	is("in the trash, without one source,", "s2", false)
	st.ok(RestoreMedia{ID: id, Owner: "u1"})
	is("restored", "s2", false)
	for f := range st.s.View().SourceFilesOf("s2") {
		t.Errorf("%+v is still noted", f)
	}

	st.ok(RemoveMedia{ID: id, Owner: "u1", Keep: time.Hour, At: now})
	changed := ofDisk("a.mp3", "changed")
	changed.Source = "s2"
	if got := MediaID(st.ok(changed)); got == id {
		t.Error("the new version of a deleted file is the deleted item")
	}
	st.ok(RestoreMedia{ID: id, Owner: "u1"})
	is("restored after its file has changed,", "s2", true)
}

func TestAnotherNodeReadsASource(t *testing.T) {
	st := withDisk(t, 0)
	st.refused(ChangeSource{ID: "s1", Node: "n9"}, NotFound)
	if again, want := st.ok(AddSource{Source{ID: "s2", Node: "n1", Dir: "/disk", Owner: "u1", AddedAt: now}}), "s1"; again != want {
		t.Errorf("the same source again is %s, want %q", again, want)
	}
	st.refused(AddSource{Source{ID: "s2", Node: "n1", Dir: "/disk", Owner: "u1", As: "another", AddedAt: now}}, Conflict)
	st.ok(AddSource{Source{ID: "s2", Node: "n2", Dir: "/disk/in it", Owner: "u1", AddedAt: now}})
	st.refused(ChangeSource{ID: "s1", Node: "n2"}, Conflict)
	st.ok(RemoveSource{ID: "s2", Limit: 99, At: now})
	st.ok(ChangeSource{ID: "s1", Node: "n2"})
	for s := range st.s.View().SourcesOf("n2") {
		if s.ID != "s1" {
			t.Errorf("it reads %+v, want ID \"s1\"", s)
		}
	}
}

// The item belongs to the first of two folders with its file, and the second one is removed.
func TestSourceWithAFileOfAnotherIsRemoved(t *testing.T) {
	for _, c := range []struct {
		name          string
		away, trashed bool
		copies        int
		alone, kept   int
	}{
		{name: "no copies"},
		{name: "copies", copies: 1, kept: 1},
		{name: "no copies, the first is disconnected", away: true, alone: 1},
		{name: "copies, the first is disconnected", away: true, copies: 1, kept: 1},
		{name: "copies, in the trash", away: true, trashed: true, copies: 1, kept: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			st := withDisk(t, 0)
			st.ok(AddSource{Source{ID: "s2", Node: "n1", Dir: "/other", Owner: "u1", Copies: c.copies, AddedAt: now}})
			id, other := MediaID(st.ok(ofDisk("a.mp3", "a"))), ofDisk("a.mp3", "a")
			other.Source = "s2"
			st.ok(other)
			if c.away {
				st.ok(NoteSource{ID: "s1", AwayAt: now})
			}
			if c.trashed {
				st.ok(RemoveMedia{ID: id, Owner: "u1", Keep: time.Hour, At: now})
			}
			s, _ := st.s.View().Source("s2")
			if alone, kept := st.s.View().Needed(&s, allRunning); len(alone) != c.alone || len(kept) != c.kept {
				t.Errorf("%d files are only there and %d need copies, want %d and %d", len(alone), len(kept), c.alone, c.kept)
			}
			st.repeatUntilDone(RemoveSource{ID: "s2", Limit: 1, At: now})
			if c.trashed {
				st.ok(RestoreMedia{ID: id, Owner: "u1"})
			}
			st.keeps("after the removal", "a", blobs.Copies{}, c.copies > 0)
			if m, _ := st.s.View().File(id); m.Source != "s1" || c.copies > 0 && st.s.View().CheckAvailable(&m) != nil {
				t.Errorf("the item is %+v", m)
			}
		})
	}
}

func TestSourceCannotRelyOnTheFolderOfADeadNode(t *testing.T) {
	st := withDisk(t, 0)
	st.ok(AddSource{Source{ID: "s2", Node: "n2", Dir: "/disk", Owner: "u1", AddedAt: now}})
	other := ofDisk("a.mp3", "a")
	other.Source = "s2"
	st.ok(ofDisk("a.mp3", "a"))
	st.ok(other)
	for _, id := range []SourceID{"s1", "s2"} {
		s, _ := st.s.View().Source(id)
		if alone, kept := st.s.View().Needed(&s, func(n NodeID) bool { return n == s.Node }); len(alone) != 1 || len(kept) != 0 {
			t.Errorf("%s without copies: %d files are only there and %d need copies, want 1 and 0", id, len(alone), len(kept))
		}
		st.ok(ChangeSource{ID: id, Copies: new(1)})
		s, _ = st.s.View().Source(id)
		if alone, kept := st.s.View().Needed(&s, allRunning); len(alone) != 0 || len(kept) != 1 { // the death may not be known yet
			t.Errorf("%s with copies: %d files are only there and %d need copies, want 0 and 1", id, len(alone), len(kept))
		}
		st.ok(ChangeSource{ID: id, Copies: new(0)})
	}
}
