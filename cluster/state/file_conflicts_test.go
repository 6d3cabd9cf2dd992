package state

import (
	"testing"
	"time"
)

// revising is songAt of another version of the recording that has the text old.
func revising(path, old, text string, written int64) AddMedia {
	c := songAt(path, text)
	c.Revises, c.Written = song("", "", old).Content.Blob.SHA256, written
	return c
}

// ofDisk is a song of source s1, which lies there at that path.
func ofDisk(in, text string) AddMedia {
	c := songAt("Disk/"+in, text)
	c.Source, c.In = "s1", in
	return c
}

func (st *story) trashHas(when, want string) {
	st.t.Helper()
	if got := st.trashed(); got != want {
		st.t.Errorf("%s the trash has %q, want %q", when, got, want)
	}
}

// short is a text as trashed tells it.
func short(path, text string) string {
	return path + "=" + song("", "", text).Content.Blob.SHA256.Short()
}

func withDisk(t *testing.T, copies int) *story {
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/disk", Owner: "u1", Copies: copies, AddedAt: now}})
	return st
}

// The next memory card has the same names.
func TestAnotherRecordingGetsItsOwnName(t *testing.T) {
	st := agreed(t)
	first := st.ok(songAt("STEREO/ZOOM0001.WAV", "interview"))
	second := st.ok(songAt("STEREO/ZOOM0001.WAV", "concert"))
	st.ok(songAt("STEREO/ZOOM0001.WAV", "lecture"))
	st.expect("after three cards", "STEREO/ZOOM0001 (2).WAV=ZOOM0001 (2).WAV STEREO/ZOOM0001 (3).WAV=ZOOM0001 (3).WAV STEREO/ZOOM0001.WAV=ZOOM0001.WAV")
	if again := st.ok(songAt("STEREO/ZOOM0001.WAV", "concert")); again != second {
		t.Errorf("the second card again makes %s, not %s", again, second)
	}
	if again := st.ok(songAt("STEREO/ZOOM0001.WAV", "interview")); again != first {
		t.Errorf("the first card again makes %s, not %s", again, first)
	}
	st.trashHas("then", "")
}

func TestOfTwoVersionsTheNewerOneStays(t *testing.T) {
	st := agreed(t)
	first := songAt("A/1.mp3", "plain")
	first.Written = 1_000_000
	id := st.ok(first)
	if got := st.ok(revising("A/1.mp3", "plain", "tagged", 2_000_000)); got != id {
		t.Errorf("a new version is %s, not %s", got, id)
	}
	st.expect("with other tags", "A/1.mp3=1.mp3")
	st.trashHas("with other tags", short("A/1.mp3", "plain"))

	// An old laptop has the song as it was before that.
	if got := st.ok(revising("A/1.mp3", "tagged", "older", 500_000)); got != id {
		t.Errorf("an old version is %s, not %s", got, id)
	}
	st.expect("after an old version", "A/1.mp3=1.mp3")
	if m, _ := st.s.View().FileAt("u1", "A/1.mp3"); m.Content.Blob != song("", "", "tagged").Content.Blob {
		t.Error("the old version took the place of the new one")
	}
	if x, ok := st.s.View().Trashed(MediaID("id of A/1.mp3older")); !ok || x.Media.Path != "A/1.mp3" || x.Goes.Before(now.Add(MinReplacedRetention)) {
		t.Errorf("the old version in the trash: %+v, %v", x, ok)
	}

	// Somebody was faster: it is a version of what is there no more.
	st.ok(revising("A/1.mp3", "plain", "late", 3_000_000))
	st.expect("after a late one", "A/1 (2).mp3=1 (2).mp3 A/1.mp3=1.mp3")
}

func TestConflictReplacedByNameGoesToTheTrash(t *testing.T) {
	st := agreed(t)
	id := st.ok(song("m1", "x.mp3", "one"))
	other := versionOf("one", song("m2", "x.mp3", "two"))
	other.Replace, other.At = true, now
	if got := st.ok(other); got != id {
		t.Errorf("it is %s, not %s", got, id)
	}
	if x, ok := st.s.View().Trashed("m2"); !ok || x.Media.Content.Blob != song("", "", "one").Content.Blob || x.Goes != now.Add(MinReplacedRetention) {
		t.Errorf("in the trash: %+v, %v", x, ok)
	}
}

// What people upload is in the mesh, also where a folder of a node has it.
func TestConflictUploadOfAServedFileIsKept(t *testing.T) {
	for name, upload := range map[string]AddMedia{"by its path": songAt("Disk/a.mp3", "a"), "by its name": song("m9", "a.mp3", "a")} {
		st := withDisk(t, 0)
		id := MediaID(st.ok(ofDisk("a.mp3", "a")))
		if !st.s.View().InPlace(song("", "", "a").Content.Blob.Ref) {
			t.Error("a file of a folder is copied")
		}
		if got := MediaID(st.ok(upload)); got != id {
			t.Errorf("%s: it is %s, not %s", name, got, id)
		}
		if st.s.View().InPlace(song("", "", "a").Content.Blob.Ref) {
			t.Errorf("%s: nobody keeps it", name)
		}
		st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now})
		if m, _ := st.s.View().Media(id); m.MissingAt == 0 || st.s.View().CheckAvailable(&m) != nil {
			t.Errorf("%s: gone from the folder it is %+v, %v, want MissingAt other than 0", name, m, st.s.View().CheckAvailable(&m))
		}
		st.ok(RemoveSource{ID: "s1", Limit: 99, At: now})
		if m, ok := st.s.View().Media(id); !ok || m.Source != "" || m.MissingAt != 0 || m.Stored {
			t.Errorf("%s: without the folder it is %+v, %v, want Source empty and MissingAt 0 and Stored false", name, m, ok)
		}
	}
}

func TestConflictServedFolderChangesOnlyItsOwnItems(t *testing.T) {
	st := withDisk(t, 0)
	mine := st.ok(songAt("Disk/live.mp3", "my recording"))
	same := st.ok(songAt("Disk/same.mp3", "same"))
	theirs := st.ok(ofDisk("live.mp3", "theirs"))
	if got := st.ok(ofDisk("same.mp3", "same")); got != same {
		t.Errorf("the same file is %s, not %s", got, same)
	}
	st.expect("with the folder", "Disk/live (2).mp3=live (2).mp3 Disk/live.mp3=live.mp3 Disk/same.mp3=same.mp3")

	if got := st.ok(versionOf("theirs", ofDisk("live.mp3", "theirs, with tags"))); got != theirs {
		t.Errorf("a file that changed there is %s, not %s", got, theirs)
	}
	st.trashHas("after a change there", "") // nobody but the folder had it
	if m, _ := st.s.View().FileAt("u1", "Disk/live.mp3"); string(m.ID) != mine || m.Content.Blob != song("", "", "my recording").Content.Blob {
		t.Errorf("the upload is %+v", m)
	}
	if got := st.ok(versionOf("same", ofDisk("same.mp3", "same, with tags"))); got != same {
		t.Errorf("a file that was uploaded, too, is %s, not %s", got, same)
	}
	st.trashHas("after a change of an upload there", short("Disk/same.mp3", "same"))
	if st.s.View().InPlace(song("", "", "same, with tags").Content.Blob.Ref) {
		t.Error("nobody keeps the new version of what was uploaded")
	}

	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: MediaID(theirs), Path: "Best/live.mp3"}}})
	if got := st.ok(versionOf("theirs, with tags", ofDisk("live.mp3", "theirs, again"))); got != theirs {
		t.Errorf("after a move it is %s, not %s", got, theirs)
	}
	st.expect("after a move", "Best/live.mp3=live (2).mp3 Disk/live.mp3=live.mp3 Disk/same.mp3=same.mp3")
}

// Items from before ArrivalLevel do not say what their files are called in the folder.
func TestConflictServedFolderKnowsItsEarlierItems(t *testing.T) {
	st := withDisk(t, 0)
	old := ofDisk("a.mp3", "a")
	old.In = ""
	id := st.ok(old)
	if got := st.ok(versionOf("a", ofDisk("a.mp3", "changed"))); got != id {
		t.Errorf("it is %s, not %s", got, id)
	}
	old = ofDisk("b.mp3", "b")
	old.In = ""
	id = st.ok(old)
	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: MediaID(id), In: "b.mp3"}}})
	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: MediaID(id), Path: "Best/b.mp3"}}})
	if got := st.ok(versionOf("b", ofDisk("b.mp3", "changed, too"))); got != id {
		t.Errorf("after a move it is %s, not %s", got, id)
	}
}

// Copies of a folder's files are the last ones once the file there is gone.
func TestConflictWriteOverAServedCopyKeepsIt(t *testing.T) {
	st := withDisk(t, 1)
	id := MediaID(st.ok(ofDisk("letter.mp3", "old")))
	st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now})
	id = MediaID(st.ok(put("Disk/letter.mp3", "new")))
	st.trashHas("after a write", short("Disk/letter.mp3", "old"))
	if m, _ := st.s.View().Media(id); m.Source != "" || m.MissingAt != 0 {
		t.Errorf("what was written is %+v, want Source empty and MissingAt 0", m)
	}
}

func TestConflictMoveTakesOnlyTheMovedFile(t *testing.T) {
	for _, c := range []struct{ now, want string }{{"song", "A/x.mp3=x.mp3"}, {"newer", "A/x.mp3=x.mp3 A/x.tmp"}} {
		st := agreed(t)
		id := MediaID(st.ok(put("A/x.tmp", "song")))
		st.ok(put("A/x.tmp", c.now))
		move := put("A/x.mp3", "song")
		move.Put.Moves = id
		st.ok(move)
		st.expect("after a move of what is "+c.now+" now", c.want)
	}
}

// A program writes a file under another name and renames it once it is whole.
func TestConflictMovedFileCountsOnce(t *testing.T) {
	st := agreed(t)
	st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: AtMost(1000)}})
	sized := func(path, text string, size int64) AddMedia {
		c := put(path, text)
		c.Content.Blob.Size = size
		return c
	}
	move := sized("A/x.mp3", "song", 600)
	move.Put.Moves = MediaID(st.ok(sized("A/x.tmp", "song", 600)))
	st.ok(move)
	if used := st.s.View().UsedBy("u1", now).Bytes; used != 600 {
		t.Errorf("%d bytes are used, want 600", used)
	}

	// The file that was there takes room as long as the trash has it.
	move = sized("A/x.mp3", "more", 400)
	move.Put.Moves = MediaID(st.ok(sized("A/y.tmp", "more", 400)))
	st.ok(move)
	if used := st.s.View().UsedBy("u1", now).Bytes; used != 1000 {
		t.Errorf("%d bytes are used with the trash, want 1000", used)
	}
	other := sized("A/z.mp3", "other", 600)
	other.Put.Moves = move.Put.Moves // which is gone
	st.refused(other, Full)
}

func TestConflictReplacedFileCountsWhileInTheTrash(t *testing.T) {
	st := agreed(t)
	st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: AtMost(2500)}})
	one, two := songAt("A/1.mp3", "one"), songAt("A/1.mp3", "two")
	one.Content.Blob.Size, two.Content.Blob.Size, two.Replace = 2000, 1000, true
	st.ok(one)
	st.refused(two, Full)
	two.Content.Blob.Size = 500
	st.ok(two)
	if used := st.s.View().UsedBy("u1", now.Add(time.Hour)).Bytes; used != 2500 {
		t.Errorf("%d bytes are used, want 2500", used)
	}
	st.ok(two) // the same again takes no room

	st = withDisk(t, 0)
	st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: AtMost(100)}})
	st.ok(ofDisk("a.mp3", "a"))
	upload := songAt("Disk/a.mp3", "a")
	upload.Content.Blob.Size = 101
	st.refused(upload, Full)
}
