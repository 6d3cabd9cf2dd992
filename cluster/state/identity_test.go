package state

import (
	"testing"
	"time"

	"malla/blobs"
)

// versionOf marks c as the recording with the text old, with other tags.
func versionOf(old string, c AddMedia) AddMedia {
	c.Revises = song("", "", old).Content.Blob.SHA256
	return c
}

// linkPlays checks the content of the link l1. An empty text means that it does not work.
func (st *story) linkPlays(when, text string) {
	st.t.Helper()
	_, m, ok := st.s.View().Share("l1", now)
	if ok != (text != "") || ok && m.Content.Blob != song("", "", text).Content.Blob {
		st.t.Errorf("%s: the link plays %q (%v), want %q", when, m.ID, ok, text)
	}
}

func TestIdentityLinksStayWithTheirRecording(t *testing.T) {
	replace := func(c AddMedia) AddMedia { c.Replace, c.At = true, now; return c }
	older := versionOf("old", put("a.mp3", "new"))
	older.Written = 1
	for name, row := range map[string]struct {
		steps []Command
		plays string
	}{
		"overwritten":          {[]Command{put("a.mp3", "new")}, ""},
		"replaced by path":     {[]Command{replace(songAt("a.mp3", "new"))}, ""},
		"replaced by name":     {[]Command{replace(song("m2", "a.mp3", "new"))}, ""},
		"copied over":          {[]Command{song("m2", "b.mp3", "new"), CopyFiles{Owner: "u1", Files: []Copy{{From: "m2", ID: "m3", Path: "a.mp3"}}, Keep: week, At: now}}, ""},
		"emptied and replaced": {[]Command{put("a.mp3", ""), put("a.mp3", "new")}, ""},
		"emptied and retagged": {[]Command{put("a.mp3", ""), versionOf("old", put("a.mp3", "new"))}, "new"},
		"an older version":     {[]Command{older}, "new"},
	} {
		st, first := agreed(t), songAt("a.mp3", "old")
		first.Written = 1_000_000
		id := MediaID(st.ok(first))
		st.ok(AddShare{ID: "l1", Owner: "u1", Media: id, For: time.Hour, At: now})
		for _, c := range row.steps {
			st.ok(c)
		}
		if m, _ := st.s.View().FileAt("u1", "a.mp3"); m.Content.Blob != song("", "", "new").Content.Blob || m.Name != "a.mp3" {
			t.Errorf("%s: got %+v, want the new file", name, m)
		}
		st.trashHas(name, short("a.mp3", "old"))
		if st.linkPlays(name, row.plays); row.plays == "" {
			st.ok(RestoreMedia{ID: id, Owner: "u1"})
			st.linkPlays(name+" and restored", "old")
		}
	}
}

func TestIdentityFollowsThePathAtArrivalLevel(t *testing.T) {
	st := begin(t)
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: ArrivalLevel})
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/disk", Owner: "u1"}})
	want := st.ok(ofDisk("a.mp3", "one"))
	for _, c := range []AddMedia{ofDisk("a.mp3", "two"), put("Disk/a.mp3", "three")} {
		if got := st.ok(c); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestIdentityAScanRemovesNoUpload(t *testing.T) {
	for _, name := range []string{"a.mp3", "a.xml"} {
		st := twoSources(t, 0)
		id := st.addFrom("upload s1", name)
		next := put(name, "next card")
		next.Put, next.Source, next.In = nil, "s1", name
		st.ok(next)
		if m, _ := st.s.View().FileAt("u1", name); m.ID != id || m.Content.Blob == next.Content.Blob || m.MissingAt != 0 {
			t.Errorf("got %+v, want the upload", m)
		}
		st.trashHas("after the next card", "")
	}
}

func TestIdentityAnUploadStaysBesideANewerServedFile(t *testing.T) {
	st, served := withDisk(t, 1), ofDisk("a.mp3", "tagged")
	served.Written = 2_000_000
	st.ok(served)
	st.ok(revising("Disk/a.mp3", "tagged", "plain", 1_000_000))
	st.expect("after the upload", "Disk/a (2).mp3=a (2).mp3 Disk/a.mp3=a.mp3")
}

func TestUncopiedFilesAreNotExpected(t *testing.T) {
	st := withDisk(t, 1)
	id := MediaID(st.ok(ofDisk("a.mp3", "one")))
	uncopied := func(id MediaID, text string) {
		st.ok(MarkUncopied{Source: "s1", Files: []FileVersion{{id, song("", "", text).Content.Blob.SHA256}}, At: now})
	}
	uncopied(id, "one")
	st.keeps("without a copy", "one", blobs.Copies{}, false)
	st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}})
	st.keeps("when it is back", "one", blobs.Copies{N: 1, Home: "n1"}, true)
	uncopied(id, "one")
	st.ok(versionOf("one", ofDisk("a.mp3", "two")))
	uncopied(id, "one") // too late
	third := versionOf("two", ofDisk("a.mp3", "three"))
	st.ok(third)
	st.trashHas("after two changes", short("Disk/a.mp3", "two"))
	if used := st.s.View().UsedBy("u1", now).Bytes; used != 0 {
		t.Errorf("got %d bytes used, want 0", used)
	}
	uncopied(third.ID, "two")
	st.trashHas("once all nodes have answered", "")
	st.ok(songAt("Disk/a.mp3", "three"))
	uncopied(id, "three")
	st.keeps("after an upload", "three", blobs.Copies{}, true)
}

func TestRemoveSourceKeepsCopiesInTheTrash(t *testing.T) {
	for _, origins := range []string{"s1", "s1 s2", "s1 upload"} {
		st := twoSources(t, 1)
		id := st.addFrom(origins, "a.mp3")
		st.ok(CutMedia{Owner: "u1", ID: id, Cut: CueSheetResult{Blob: song("", "", "a.mp3").Content.Blob.Ref}, Songs: []CueSheetTrack{{Name: "1.mp3"}}})
		st.ok(RemoveMedia{ID: id, Owner: "u1", Keep: week, At: now})
		st.ok(RemoveSource{ID: "s1", Limit: 99, At: now})
		st.keeps(origins, "a.mp3", blobs.Copies{}, true)
		st.ok(RestoreMedia{ID: id, Owner: "u1"})
		for _, id := range []MediaID{id, cueTrackID(id, 1)} {
			if m, ok := st.s.View().Media(id); !ok || m.MissingAt != 0 || m.Source == "s1" || !m.storedInMesh() {
				t.Errorf("%s: got %+v, want a stored item", origins, m)
			}
		}
	}
}

func TestPutMovesLeavesNoCueTracks(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	move := put("Live.mp3", "all songs")
	move.Put.Moves = "album"
	st.ok(move)
	expectListed(t, st.s.View(), "Live.mp3")
}

func TestUncopiedVersionsAreRecognizedAfterAnUpgrade(t *testing.T) {
	st := begin(t)
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: ArrivalLevel})
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/disk", Owner: "u1", Copies: 1}})
	st.ok(RemoveMedia{ID: MediaID(st.ok(songAt("Disk/a.mp3", "deleted upload"))), Owner: "u1", Keep: week, At: now})
	one, two := ofDisk("a.mp3", "one"), ofDisk("a.mp3", "two")
	two.Written = 2_000_000
	st.ok(one)
	st.ok(two)
	st.ok(revising("Disk/a.mp3", "two", "older upload", 1))
	want := st.s.View().UsedBy("u1", now).Bytes - one.Content.Blob.Size
	st.ok(RaiseLevel{To: DurableLevel})
	if got := st.s.View().UsedBy("u1", now).Bytes; got != want {
		t.Errorf("got %d bytes used, want %d", got, want)
	}
	if got := st.s.View().OptionalBlobs(); len(got) != 1 || !got[one.Content.Blob.Ref] {
		t.Errorf("got the optional blobs %v, want only the old served version", got)
	}
	st.ok(RemoveMedia{ID: MediaID(st.ok(songAt("b.mp3", "one"))), Owner: "u1", Keep: week, At: now})
	if got := st.s.View().OptionalBlobs(); len(got) != 0 {
		t.Errorf("got the optional blobs %v after an upload, want none", got)
	}
}

func TestUncopiedFilesDoNotHoldTheirFolder(t *testing.T) {
	st := withDisk(t, 1)
	id := MediaID(st.ok(ofDisk("a.mp3", "one")))
	st.ok(ofDisk("a.mp3", "two"))
	st.ok(MarkUncopied{Source: "s1", Files: []FileVersion{{id, song("", "", "one").Content.Blob.SHA256}}, At: now})
	s, _ := st.s.View().Source("s1")
	if alone, kept := st.s.View().Needed(&s, allRunning); len(alone) != 0 || len(kept) != 1 {
		t.Errorf("got %d files that only the folder has and %d to copy, want 0 and 1", len(alone), len(kept))
	}
}
