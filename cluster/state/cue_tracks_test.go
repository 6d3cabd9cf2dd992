package state

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// cutAlbum puts an album into one file, with its sheet, and cuts it into songs.
func cutAlbum(t *testing.T, titles ...string) (*story, CutMedia) {
	t.Helper()
	st := agreed(t)
	album := song("album", "Live.flac", "all songs")
	album.Place, album.Content.Duration = "Music/Live/Live.flac", 600
	album.Content.Tags = TagsOf(map[string]string{"album": "Live", "title": "Live", "comment": "ripped"})
	st.ok(album)
	sheet := song("sheet", "Live.cue", "cue")
	sheet.Place, sheet.Content.Kind = "Music/Live/Live.cue", Sidecar
	st.ok(sheet)
	c := CutMedia{Owner: "u1", ID: "album", Cut: CueSheetResult{Blob: album.Content.Blob.Ref, By: "sheet", Sheet: sheet.Content.Blob.Ref}, Content: Content{Type: "audio/flac"}}
	for i, title := range titles {
		s := CueSheetTrack{Name: fmt.Sprintf("%02d %s.flac", i+1, title), From: int64(i) * 100 * FramesPerSecond, Tags: TagsOf(map[string]string{"title": title, "album": "Live", "track": fmt.Sprint(i + 1)})}
		if i < len(titles)-1 {
			s.To = s.From + 100*FramesPerSecond
		}
		c.Songs = append(c.Songs, s)
	}
	st.ok(c)
	return st, c
}

func listedNames(v *View) (names []string) {
	for x := range v.Query(Query{User: "u1", Whose: Mine, By: ByName}) {
		names = append(names, x.Thing.Name)
	}
	return names
}

func expectListed(t *testing.T, v *View, want ...string) {
	t.Helper()
	if got := listedNames(v); !slices.Equal(got, want) {
		t.Errorf("lists have %q, want %q", got, want)
	}
	if n := v.CountMedia("u1", "audio"); n != len(want) {
		t.Errorf("%d items are counted, want %d", n, len(want))
	}
}

func TestCueTracksReplaceTheirFile(t *testing.T) {
	st, c := cutAlbum(t, "One", "Two", "Three")
	v := st.s.View()
	expectListed(t, v, "01 One.flac", "02 Two.flac", "03 Three.flac")
	if used, want := v.UsedBy("u1", now).Bytes, int64(len("all songs")+len("cue")); used != want {
		t.Errorf("%d bytes are used, want %d: those of the file count once", used, want)
	}
	if m, ok := v.MediaByName("u1", "Live.flac"); !ok || m.ID != "album" {
		t.Error("the file is not found by its name")
	}
	two, _ := v.MediaByName("u1", "02 Two.flac")
	if from, to := two.Within.Seconds(); from != 100 || to != 200 || two.Content.Duration != 100 {
		t.Errorf("the second song is from %v to %v, %v s long, want from 100 and to 200 and two.Content.Duration 100", from, to, two.Content.Duration)
	}
	three, _ := v.MediaByName("u1", "03 Three.flac")
	if three.Content.Duration != 400 {
		t.Errorf("the last song is %v s long, and not to the end of the file, want 400", three.Content.Duration)
	}
	file := two.AsFile()
	if tags := file.Edited.Map(); tags["title"] != "Two" || tags["comment"] != "" || file.Content.Duration != 600 {
		t.Errorf("as a file it is %+v", file)
	}
	in := 0
	for range v.MediaIn("u1", two.Folder) {
		in++
	}
	if f, _ := v.FolderAt("u1", "Music/Live"); in != 0 || len(collect(v.MediaIn("u1", f.ID))) != 1 {
		t.Error("a folder has songs that are no files")
	}
	st.refused(PlaceFiles{Owner: "u1", Files: []Placement{{ID: two.ID, Path: "Two.flac"}}}, Invalid)

	// A corrected sheet: the songs stay the same items, also with what their owner changed.
	title := "Zwei"
	st.ok(EditMedia{ID: two.ID, Owner: "u1", Name: "Second.flac", Tags: map[string]*string{"title": &title}})
	c.Songs = slices.Clone(c.Songs[:2])
	c.Songs[1].To = 0
	st.ok(c)
	expectListed(t, st.s.View(), "01 One.flac", "Second.flac")
	if m, _ := st.s.View().Media(two.ID); m.Song().Title != "Zwei" || m.Content.Duration != 500 {
		t.Errorf("the edited song became %+v, want the title Zwei and a duration of 500", m)
	}

	// Without a sheet it is one song again.
	c.Songs, c.Cut.By = nil, ""
	st.ok(c)
	expectListed(t, st.s.View(), "Live.flac")
	other := c
	other.Cut.Blob = two.Looks.Pack.Ref
	st.refused(other, Stale)
}

func TestCueTrackIsDeletedByItself(t *testing.T) {
	st, c := cutAlbum(t, "One", "Two")
	one, _ := st.s.View().MediaByName("u1", "01 One.flac")
	two, _ := st.s.View().MediaByName("u1", "02 Two.flac")
	st.ok(RemoveMedia{ID: one.ID, Owner: "u1", Keep: week, At: now})
	st.ok(c) // the same sheet is looked at again
	expectListed(t, st.s.View(), "02 Two.flac")
	st.ok(RemoveMedia{ID: two.ID, Owner: "u1", Keep: week, At: now})
	expectListed(t, st.s.View())
	if _, there := st.s.View().Media("album"); there {
		t.Error("the file stays where nothing shows it")
	}
	st.ok(RestoreMedia{ID: two.ID, Owner: "u1"})
	expectListed(t, st.s.View(), "02 Two.flac")
	if m, there := st.s.View().FileAt("u1", "Music/Live/Live.flac"); !there || m.ID != "album" {
		t.Error("the file of a song that was restored is not at its place")
	}

	// The file takes its songs along, and brings them back.
	st.ok(trashIt("album"))
	expectListed(t, st.s.View())
	st.ok(RestoreMedia{ID: "album", Owner: "u1"})
	expectListed(t, st.s.View(), "01 One.flac", "02 Two.flac")
	st.ok(trashIt("album"))
	st.ok(PurgeMedia{ID: "album", Owner: "u1"})
	if names := trashNames(st.s.View(), "u1"); len(names) != 0 {
		t.Errorf("the trash still has %q, want none", names)
	}
	st.refused(RestoreMedia{ID: one.ID, Owner: "u1"}, NotFound)
	if used := st.s.View().UsedBy("u1", now).Bytes; used != int64(len("cue")) {
		t.Errorf("%d bytes are still used, want %v", used, int64(len("cue")))
	}
}

// A program that knows only paths may put something else in the place of the file.
func TestSongsGoWithTheirFile(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	text := song("text", "Live.flac", "no sound")
	text.Place, text.Content.Kind, text.Put = "Music/Live/Live.flac", Sidecar, &Put{Keep: week}
	st.ok(text)
	expectListed(t, st.s.View())
	if m, ok := st.s.View().File("text"); !ok || m.HasCueTracks() {
		t.Errorf("the file became %+v", m)
	}
	st.ok(RestoreMedia{ID: "album", Owner: "u1"})
	expectListed(t, st.s.View(), "01 One.flac", "02 Two.flac")
}

func TestCueTracksAreSharedWithTheirFile(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	st.ok(AddGrant{Grant: Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: "album"}})
	v := st.s.View()
	var names []string
	for x := range v.Query(Query{User: "u2", Whose: Shared, By: ByName}) {
		if !v.MayRead("u2", x.Thing) {
			t.Errorf("%s is listed and not open", x.Thing.Name)
		}
		names = append(names, x.Thing.Name)
	}
	if got, want := strings.Join(names, ", "), "01 One.flac, 02 Two.flac"; got != want {
		t.Errorf("open are %s, want %q", got, want)
	}
	if files := v.SharedIndividually("u2"); len(files) != 1 || files[0].Thing.ID != "album" {
		t.Errorf("as files there are %+v, want length 1 and files[0].Thing.ID \"album\"", files)
	}
}

func TestSongsWithinAFileSurviveASnapshot(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	st.ok(GiveLibrary{From: "u1", To: "u2", Limit: 100})
	var snap bytes.Buffer
	if err := st.s.Snapshot().Write(&snap); err != nil {
		t.Fatal(err)
	}
	again := New()
	if err := again.Restore(&snap); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(dump(t, st.s), dump(t, again)) {
		t.Error("another state came out of the snapshot")
	}
	if n := again.View().CountMedia("u2", ""); n != 2 {
		t.Errorf("the new owner has %d items, want both songs", n)
	}
	if m, ok := again.View().MediaByName("u2", "Live.flac"); !ok || !m.HasCueTracks() {
		t.Error("the new owner lacks the file")
	}
}
