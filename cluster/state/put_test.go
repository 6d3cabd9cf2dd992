package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
)

var puts int

// put is songAt by a program that knows nothing but paths.
func put(path, text string) AddMedia {
	c := songAt(path, text)
	puts++
	c.ID = MediaID(fmt.Sprint("put", puts))
	c.At, c.Put = time.Unix(1_800_000_000, 0).UTC(), &Put{Keep: time.Hour}
	if !strings.HasSuffix(path, ".mp3") || text == "" {
		c.Content.Kind = Sidecar
	}
	if text == "" {
		c.Content.Blob.Size = 0
	}
	return c
}

func (st *story) trashed() string {
	var all []string
	for x := range st.s.View().TrashOf("u1") {
		all = append(all, x.Media.Path+"="+x.Media.Content.Blob.SHA256.Short())
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestPutTakesThePlaceOfWhateverIsThere(t *testing.T) {
	st := agreed(t)
	first := st.ok(put("A/1.mp3", ""))
	if m, _ := st.s.View().File(MediaID(first)); m.Content.Kind != Sidecar {
		t.Errorf("an empty file is %+v, want Content.Kind %q", m, Sidecar)
	}
	if id := st.ok(put("A/1.mp3", "sound")); id != first || st.trashed() != "" {
		t.Errorf("what fills it is %s, not %s, and in the trash is %q", id, first, st.trashed())
	}
	st.expect("when it is filled", "A/1.mp3=1.mp3")
	old, _ := st.s.View().File(MediaID(first))
	if id := st.ok(put("A/1.mp3", "")); id == first {
		t.Error("the empty file has the ID of the recording")
	}
	if want := "A/1.mp3=" + old.Content.Blob.SHA256.Short(); st.trashed() != want {
		t.Errorf("the trash has %q, want %q", st.trashed(), want)
	}
	if _, there := st.s.View().Media(MediaID(first)); there {
		t.Error("an empty file is an item")
	}
	if id := st.ok(put("A/1.mp3", "sound")); id != first {
		t.Errorf("filled again it is %s, not %s", id, first)
	}
	st.ok(put("B/1.mp3", "sound"))
	st.expect("after the same bytes elsewhere", "A/1.mp3=1.mp3 B/1.mp3=1 (2).mp3")
	st.refused(put("A", "sound"), Conflict)
}

func TestPutStaysWhereNothingWasChosen(t *testing.T) {
	st := agreed(t)
	id := st.ok(song("loose", "x.mp3", "x"))
	st.ok(PlaceFiles{Owner: "u1", Shelve: true, Files: []Placement{{ID: MediaID(id), Path: "By tags/x.mp3"}}})
	st.ok(put("Mine/x.mp3", "x"))
	st.expect("after a program wrote the same", "By tags/x.mp3=x.mp3 Mine/x.mp3=x (2).mp3")
}

func TestPutOverWhatWasSeen(t *testing.T) {
	st := agreed(t)
	over := func(text string, seen blobs.Ref) AddMedia {
		c := put("A/1.mp3", text)
		c.Put.Over = &seen
		return c
	}
	first := over("one", blobs.Ref{})
	st.ok(first)
	st.refused(over("two", blobs.Ref{}), Conflict)
	st.ok(over("two", first.Content.Blob.SHA256))
	st.refused(over("three", first.Content.Blob.SHA256), Conflict)
}

func TestCopyFiles(t *testing.T) {
	st := agreed(t)
	id := MediaID(st.ok(put("A/1.mp3", "one")))
	note := MediaID(st.ok(put("A/note.txt", "note")))
	st.ok(put("B/1.mp3", "other"))
	st.ok(MarkFile{Owner: "u1", File: id, Marks: TagsOf(map[string]string{"color": "red"})})
	at := time.Unix(1_800_000_000, 0).UTC()
	st.ok(CopyFiles{Owner: "u1", Keep: time.Hour, At: at, Files: []Copy{{From: id, ID: "c1", Path: "B/1.mp3"}, {From: note, ID: "c2", Path: "B/note.txt"}}})
	st.expect("after a copy", "A/1.mp3=1.mp3 A/note.txt B/1.mp3=1 (2).mp3 B/note.txt")
	if m, _ := st.s.View().FileAt("u1", "B/1.mp3"); m.Marks.Map()["color"] != "red" || !strings.Contains(st.trashed(), "B/1.mp3=") {
		t.Errorf("the copy is %+v, in the trash is %s, want the color red, and B/1.mp3 in the trash", m, st.trashed())
	}
	st.refused(CopyFiles{Owner: "u2", At: at, Files: []Copy{{From: id, ID: "c3", Path: "x.mp3"}}}, NotFound)
	st.refused(MarkFile{Owner: "u2", File: id}, NotFound)
	st.refused(MarkFile{Owner: "u1", File: id, Marks: TagsOf(map[string]string{"x": strings.Repeat("x", maxMarks)})}, Full)
	folder := st.folderAt("A")
	st.ok(MarkFile{Owner: "u1", Folder: folder, Marks: TagsOf(map[string]string{"color": "red"})})
	if f, _ := st.s.View().Folder(folder); f.Marks.Map()["color"] != "red" {
		t.Errorf("the folder is %+v, want the color red", f)
	}
}

func TestMoveOverAFileTrashesIt(t *testing.T) {
	st := agreed(t)
	id := MediaID(st.ok(put("A/new.mp3", "new")))
	st.ok(put("A/old.mp3", "old"))
	move := PlaceFiles{Owner: "u1", Files: []Placement{{ID: id, Path: "A/old.mp3"}}}
	st.refused(move, Conflict)
	move.Over, move.Keep, move.At = true, time.Hour, time.Unix(1_800_000_000, 0).UTC()
	st.ok(move)
	st.expect("after the move", "A/old.mp3=old.mp3")
	if want := "A/old.mp3="; !strings.HasPrefix(st.trashed(), want) {
		t.Errorf("the trash has %q, want the prefix %q", st.trashed(), want)
	}
}

func TestRemoveFilesKeepsFoldersThatAreInUse(t *testing.T) {
	for _, other := range []string{"A/B/song.mp3", "A/B/notes.txt", "A/B/E/notes.txt"} {
		st := agreed(t)
		st.ok(put(other, "stays"))
		want := st.paths()
		st.ok(RemoveFiles{Owner: "u1", Files: []MediaID{MediaID(st.ok(put("A/B/C/D/1.txt", "goes")))}, At: now})
		st.ok(RemoveFiles{Owner: "u1", Folders: []FolderID{st.folderAt("A/B")}, At: now})
		st.ok(RemoveFiles{Owner: "u2", Folders: []FolderID{st.folderAt("A/B")}, At: now})
		st.expect("after the removal", want)
		if _, there := st.s.View().FolderAt("u1", "A/B/C"); there {
			t.Error("got the empty parent A/B/C, want it removed")
		}
	}
}

func TestMoveOntoItselfDeletesNothing(t *testing.T) {
	st := agreed(t)
	id := MediaID(st.ok(put("A/1.txt", "one")))
	st.ok(PlaceFiles{Owner: "u1", Files: []Placement{{ID: id, Path: "A/1.txt"}}, Over: true, Keep: week, At: now})
	again := put("A/1.txt", "one")
	again.Put.Moves = id
	st.ok(again)
	st.expect("after the moves", "A/1.txt")
	if got := st.trashed(); got != "" {
		t.Errorf("got %s in the trash, want nothing", got)
	}
}

// A client that moves by copying deletes the original next.
func TestCopyFilesFailsUnlessTheCopyIsStored(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1"}})
	served := MediaID(st.ok(inFolder("a.mp3", "a")))
	for from, path := range map[MediaID]string{served: "b.mp3", cueTrackID("album", 1): "b.flac", "sheet": "Music"} {
		st.refused(CopyFiles{Owner: "u1", Files: []Copy{{From: from, ID: "copy", Path: path}}, At: now}, Conflict)
	}
}
