package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// at makes a command that brings a song to a path, with other bytes for each text.
func songAt(path, text string) AddMedia {
	_, name := cutPath(path)
	c := song("id of "+path+text, name, text)
	c.Place = path
	return c
}

// paths are those of all files of u1, in order; of items with what they are called.
func (st *story) paths() string {
	v := st.s.View()
	var all []string
	for m := range v.MediaOf("u1") {
		all = append(all, v.PathOf(m)+"="+m.Name)
	}
	var walk func(FolderID)
	walk = func(id FolderID) {
		for m := range v.SidecarsIn("u1", id) {
			all = append(all, v.PathOf(m))
		}
		for f := range v.FoldersIn("u1", id) {
			walk(f.ID)
		}
	}
	walk(Root)
	slices.Sort(all)
	return strings.Join(all, " ")
}

func (st *story) expect(when, want string) {
	st.t.Helper()
	if got := st.paths(); got != want {
		st.t.Errorf("%s there are %s, want %s", when, got, want)
	}
}

func (st *story) folderAt(path string) FolderID {
	st.t.Helper()
	f, ok := st.s.View().FolderAt("u1", path)
	if !ok {
		st.t.Fatalf("there is no folder %s", path)
	}
	return f.ID
}

func TestFilesStandWhereTheyCame(t *testing.T) {
	st := agreed(t)
	one := st.ok(songAt("A/1.mp3", "a"))
	st.ok(songAt("B/1.mp3", "b"))
	st.ok(songAt("B/same.mp3", "a"))
	cover := songAt("A/cover.jpg", "c")
	cover.Content.Kind = Sidecar
	st.ok(cover)
	st.expect("at first", "A/1.mp3=1.mp3 A/cover.jpg B/1.mp3=1 (2).mp3 B/same.mp3=same.mp3")

	if again := st.ok(songAt("A/1.mp3", "a")); again != one {
		t.Errorf("the same file again is %s, not %s", again, one)
	}
	st.ok(songAt("A/1.mp3", "other"))
	st.expect("after other bytes", "A/1 (2).mp3=1 (3).mp3 A/1.mp3=1.mp3 A/cover.jpg B/1.mp3=1 (2).mp3 B/same.mp3=same.mp3")
	corrected := versionOf("a", songAt("A/1.mp3", "corrected"))
	corrected.Replace = true
	if id := st.ok(corrected); id != one {
		t.Errorf("the corrected file is %s, not %s", id, one)
	}
	st.refused(songAt("A/1.mp3/x.mp3", "x"), Conflict)
	for _, path := range []string{"", "/a", "a//b", "../a", "a/./b", "a\nb", strings.Repeat("a/", 200) + "b", strings.Repeat("a", 1001)} {
		c := songAt("x", "x")
		if c.Place = path; path != "" { // then it came without one
			st.refused(c, Invalid)
		}
	}
}

func TestFoldersMoveWithAllThatIsInThem(t *testing.T) {
	st := agreed(t)
	st.ok(songAt("A/B/C/1.mp3", "a"))
	st.ok(songAt("A/2.mp3", "b"))
	before := st.s.View()
	st.ok(MoveFolder{Owner: "u1", ID: st.folderAt("A/B"), Path: "New/Place"})
	st.expect("after the move", "A/2.mp3=2.mp3 New/Place/C/1.mp3=1.mp3")
	if _, ok := before.FileAt("u1", "A/B/C/1.mp3"); !ok {
		t.Error("an older view has moved, too")
	}
	st.ok(MoveFolder{Owner: "u1", ID: st.folderAt("New"), Path: "new"})
	st.refused(MoveFolder{Owner: "u1", ID: st.folderAt("new"), Path: "new/Place/C/D"}, Invalid)
	st.refused(MoveFolder{Owner: "u1", ID: st.folderAt("new"), Path: "A"}, Conflict)
	st.refused(MoveFolder{Owner: "u1", ID: st.folderAt("new"), Path: "A/2.mp3"}, Conflict)
	st.refused(MoveFolder{Owner: "u2", ID: st.folderAt("new"), Path: "B"}, NotFound)
	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: "id of A/2.mpb" /* of no file */}}, Shelve: true})
	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: "id of A/2.mp3b", Path: "new/first.mp3", Written: 5}}})
	st.expect("after a file moved", "new/Place/C/1.mp3=1.mp3 new/first.mp3=first.mp3")
	st.refused(PlaceFiles{Owner: "u1", Files: []Placement{{ID: "id of A/2.mp3b", Path: "new/Place/C/1.mp3"}}}, Conflict)
	st.ok(EditMedia{ID: "id of A/2.mp3b", Owner: "u1", Name: "x.mp3"})
	st.expect("after it was renamed", "new/Place/C/1.mp3=1.mp3 new/x.mp3=x.mp3")
}

func TestFolderIsRestoredFromTheTrash(t *testing.T) {
	st := agreed(t)
	for n := range 5 {
		st.ok(songAt(fmt.Sprintf("A/%d/x.mp3", n), fmt.Sprint(n)))
	}
	cover := songAt("A/3/cover.jpg", "c")
	cover.Content.Kind = Sidecar
	st.ok(cover)
	whole := st.paths()
	for st.ok(RemoveFolder{Owner: "u1", ID: st.folderAt("A"), Keep: time.Hour, At: now, Limit: 3}) != "" {
	}
	st.expect("after that", "")
	if _, ok := st.s.View().FolderAt("u1", "A"); ok {
		t.Error("the folder is still there")
	}
	for _, x := range collect(st.s.View().TrashOf("u1")) {
		st.ok(RestoreMedia{ID: x.Media.ID, Owner: "u1"})
	}
	st.expect("when all is restored", whole)
}

// What came without a path gets one of its tags; a folder that brings the same bytes has
// it in its own place.
func TestItemsWithoutAPlace(t *testing.T) {
	st := agreed(t)
	st.ok(song("m1", "one.mp3", "1"))
	st.ok(song("m2", "two.mp3", "2"))
	var unplaced []Placement
	for m := range st.s.View().Unplaced() {
		unplaced = append(unplaced, Placement{ID: m.ID, Path: "Artist/x.mp3"})
	}
	st.ok(PlaceFiles{Owner: "u1", Files: unplaced, Shelve: true})
	st.expect("when they have one", "Artist/x (2).mp3=two.mp3 Artist/x.mp3=one.mp3")
	if id, want := st.ok(songAt("Music/01.mp3", "1")), "m1"; id != want {
		t.Errorf("the same song is there twice: %s, want %q", id, want)
	}
	st.ok(songAt("Copy/01.mp3", "1"))
	st.expect("when their folder came", "Artist/x (2).mp3=two.mp3 Copy/01.mp3=01.mp3 Music/01.mp3=one.mp3")
}

func TestFoldersMoveWithTheirLibrary(t *testing.T) {
	st := agreed(t)
	st.ok(songAt("A/1.mp3", "a"))
	cover := songAt("A/cover.jpg", "c")
	cover.Content.Kind = Sidecar
	st.ok(cover)
	mine := songAt("A/1.mp3", "b")
	mine.Owner, mine.ID = "u2", "other"
	st.ok(mine)
	for st.ok(GiveLibrary{From: "u2", To: "u1", Limit: 1}) != "" {
	}
	st.expect("then", "A/1 (2).mp3=1 (2).mp3 A/1.mp3=1.mp3 A/cover.jpg")
	if left := collect(st.s.View().FoldersIn("u2", Root)); len(left) > 0 {
		t.Errorf("%s is still there: got length %d, want 0", left[0].Name, len(left))
	}
}

func TestRemoveFolderTrashesAllItsFilesInBatchesOfAnySize(t *testing.T) {
	inside := []string{"A/B/1.mp3", "A/B/2.mp3", "A/B/3.txt", "A/B/4.txt", "A/B/C/5.mp3", "A/B/C/6.txt", "A/B/C/D/7.txt", "A/B/E/8.mp3"}
	for limit := 1; limit <= 13; limit++ {
		st := agreed(t)
		for _, path := range append(inside, "A/9.txt", "A/BB/10.txt") {
			st.ok(put(path, path))
		}
		st.refused(RemoveFolder{Owner: "u2", ID: st.folderAt("A/B"), Limit: limit}, NotFound)
		st.repeatUntilDone(RemoveFolder{Owner: "u1", ID: st.folderAt("A/B"), Keep: week, At: now, Limit: limit})
		st.expect("outside the folder", "A/9.txt A/BB/10.txt")
		var got []string
		for x := range st.s.View().TrashOf("u1") {
			got = append(got, x.Media.Path)
		}
		if slices.Sort(got); !slices.Equal(got, inside) {
			t.Errorf("limit %d: got %q in the trash, want %q", limit, got, inside)
		}
		if got := len(collect(st.s.View().FoldersChanged("u1", 0))); got != 2 {
			t.Errorf("limit %d: got %d folders, want 2", limit, got)
		}
	}
}
