package organizer

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

const (
	clip    = "Photos/IMG_1.mov"
	picture = "Photos/IMG_1.jpg"
)

func TestDeriveTagsFollowsChanges(t *testing.T) {
	const (
		kind      = "video_kind"
		song      = "Ana/Soup/1.mp3"
		onDisc    = "Soup/CD1/Bob_-_Rain.mp3"
		livePhoto = "add " + clip + "; add " + picture
	)
	for _, c := range []struct {
		name          string
		steps         string // the organizer catches up after each
		file, tag     string
		before, after string // the last step
	}{
		{"the picture arrives after its clip", livePhoto, clip, kind, "", "extra"},
		{"the picture is trashed", livePhoto + "; trash " + picture, clip, kind, "extra", ""},
		{"the picture is deleted", livePhoto + "; delete " + picture, clip, kind, "extra", ""},
		{"the picture is restored", livePhoto + "; trash " + picture + "; restore " + picture, clip, kind, "", "extra"},
		{"the picture is renamed", livePhoto + "; move " + picture + " Photos/IMG_2.jpg", clip, kind, "extra", ""},
		{"the picture moves away", livePhoto + "; move " + picture + " Other/IMG_1.jpg", clip, kind, "extra", ""},
		{"text replaces the picture", livePhoto + "; overwrite " + picture + " a.txt", clip, kind, "extra", ""},
		{
			"the song that named the album moves away", "add " + song + "; add Ana/Soup/2.mp3 album=Stew; move Ana/Soup/2.mp3 Other/2.mp3",
			song, "album", "Stew", "Soup",
		},
		{
			"the disc that named the album moves away",
			"add " + song + "; add Ana/Soup/CD2/2.mp3 album=Stew; move-folder Ana/Soup/CD2 Other",
			song, "album", "Stew", "Soup",
		},
		{
			"the disc that named the album gets a kind", "add " + song + "; add Ana/Soup/CD2/2.mp3 album=Stew; set-kind Ana/Soup/CD2 album",
			song, "album", "Stew", "",
		},
		{"the only subfolder is emptied", "add " + song + "; add Ana/Soup/A/B/2.mp3; trash Ana/Soup/A/B/2.mp3", song, "album", "", "Soup"},
		{"the only subfolder is removed", "add " + song + "; add Ana/Soup/A/B/2.mp3; remove-folder Ana/Soup/A", song, "album", "", "Soup"},
		{"a folder with media moves in", "add " + song + "; add A/2.mp3; move-folder A Ana/Soup/B/A", song, "album", "Soup", ""},
		{"a subfolder appears beside a disc", "add " + onDisc + "; add Soup/Bonus/2.mp3", onDisc, "artist", "", "Bob"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, steps := newFixture(t), strings.Split(c.steps, "; ")
			for _, step := range steps[:len(steps)-1] {
				f.do(step)
				f.catchUp()
			}
			f.wantTag(c.file, c.tag, c.before)
			f.do(steps[len(steps)-1])
			f.catchUp()
			f.wantTag(c.file, c.tag, c.after)
		})
	}
}

// Links, shares and ratings refer to an album by its key, so they would pass to an album that took over another one's key.
func TestDeriveTagsKeepsEditionsWhileSongsAreInTheTrash(t *testing.T) {
	const soup = " artist=Ana album=Soup"
	for name, songs := range map[string][]string{
		"the oldest edition":        {"Old/1.mp3 track=1 date=1999", "New/1.mp3 track=1 date=2005"},
		"the song that both have":   {"Old/1.mp3 track=1", "Old/2.mp3 track=2", "New/1.mp3 track=1"},
		"the oldest song":           {"Old/1.mp3 track=1 date=1999", "New/1.mp3 track=1 date=2005", "Old/2.mp3 track=2 date=1999"},
		"an edition in same folder": {"Old/1.mp3 track=1 date=1999", "Old/1b.mp3 track=1 date=2005"},
	} {
		t.Run(name, func(t *testing.T) {
			f, keys := newFixture(t), map[state.MediaID]state.AlbumKey{}
			for _, song := range songs {
				f.do("add " + song + soup)
				f.catchUp()
			}
			editions := map[state.AlbumKey]bool{}
			for m := range f.View().MediaSince(owner, 0) {
				keys[m.ID], editions[m.AlbumKey()] = m.AlbumKey(), true
			}
			if len(editions) != 2 {
				t.Fatalf("got the editions %v, want two", editions)
			}
			for _, change := range []string{"trash Old/1.mp3", "restore Old/1.mp3"} {
				f.do(change)
				f.settle()
				for m := range f.View().MediaSince(owner, 0) {
					if got, want := m.AlbumKey(), keys[m.ID]; got != want {
						t.Errorf("the key of %s after %q: got %q, want %q", m.ID, change, got.Album, want.Album)
					}
				}
			}
		})
	}
}

func (f *fixture) wantTag(where, name, want string) {
	f.t.Helper()
	if got := f.file(where).Guessed.Map()[name]; got != want {
		f.t.Errorf("%s of %s: got %q, want %q", name, where, got, want)
	}
}

func TestChangedFoldersLeaveOutTheRest(t *testing.T) {
	for change, want := range map[string][]string{
		"add All/1/Soup/b.mp3":                   {"All/1/Soup"},
		"add All/1/Soup/cover.jpg":               nil,
		"add All/2/Soup/clip.jpg":                {"All/2/Soup"},
		"add All/1/Soup/notes.txt":               nil,
		"add All/New/Soup/b.mp3":                 {"All/New", "All/New/Soup"},
		"trash All/1/Soup/a.mp3":                 {"All/1", "All/1/Soup"},
		"move All/1/Soup/a.mp3 All/2/Soup/b.mp3": {"All/1", "All/1/Soup", "All/2/Soup"},
		"move-folder All/1/Soup All/2/Stew":      {"All/1", "All/2/Stew"},
	} {
		f := newFixture(t)
		f.do("add top.mp3", "add All/loose.mp3", "add All/2/Soup/clip.mov")
		for n := range 10 {
			f.do(fmt.Sprintf("add All/%d/Soup/a.mp3", n))
		}
		f.catchUp()
		f.do(change)
		since, left := departures(f.View(), f.organizer.derivedUpTo)
		if got := slices.Sorted(maps.Keys(changedFolders(f.View(), owner, since, left[owner]))); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", change, got, want)
		}
	}
}

func TestDeriveTagsRetriesFailedProposal(t *testing.T) {
	f := newFixture(t)
	f.do("add "+clip, "add "+picture)
	f.catchUp()
	f.do("delete " + picture)
	f.offline = true
	f.round(f.organizer, f.ages)
	f.offline = false
	f.catchUp()
	f.wantTag(clip, "video_kind", "")
}

func TestDeriveTagsFindsRemovalInSnapshot(t *testing.T) {
	f := newFixture(t)
	f.do("add "+clip, "add "+picture)
	f.catchUp()
	f.do("delete " + picture)
	f.restart()
	f.catchUp()
	f.wantTag(clip, "video_kind", "")
}

// restart replaces the state with one that is read from its snapshot. The organizer stays.
func (f *fixture) restart() {
	f.t.Helper()
	var snapshot bytes.Buffer
	if err := f.Snapshot().Write(&snapshot); err != nil {
		f.t.Fatal(err)
	}
	f.State = state.New()
	if err := f.Restore(&snapshot); err != nil {
		f.t.Fatal(err)
	}
}

func TestDeriveTagsSettlesWithSongsOutsideFolders(t *testing.T) {
	r := suite.Rand(t)
	for range 40 {
		f := newFixture(t)
		for n := range 8 {
			add := f.add(fmt.Sprintf("%s%d.mp3", pick(r, "A/", "", ""), n),
				"artist=Ana", "album=Soup", fmt.Sprint("track=", 1+r.IntN(3)), pick(r, "date=1999", "date=2005", "genre=Pop"))
			if r.IntN(3) == 0 {
				add.Place, add.Put = "", nil
			}
			f.Must(t, add)
			f.catchUp()
		}
	}
}
