package organizer

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
)

const (
	clip    = "Photos/IMG_1.mov"
	picture = "Photos/IMG_1.jpg"
)

func TestDeriveTagsFollowsChanges(t *testing.T) {
	const (
		kind, edition = "video_kind", state.EditionTag
		song          = "Ana/Soup/1.mp3"
		onDisc        = "Soup/CD1/Bob_-_Rain.mp3"
		tagged        = " artist=Ana album=Soup track=1"
		livePhoto     = "add " + clip + "; add " + picture
		twoEditions   = "add Old/1.mp3" + tagged + "; add New/1.mp3" + tagged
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
		{"the first edition gets another track", twoEditions + "; edit Old/1.mp3 track=2", "Old/1.mp3", edition, "", "New"},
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
func TestDeriveTagsKeepsTheKeysOfOtherEditions(t *testing.T) {
	const soup = " artist=Ana album=Soup"
	for _, changes := range []string{
		"trash First/1.mp3",
		"trash First/1.mp3; restore First/1.mp3",
		"delete Second/1.mp3",
		"edit First/1.mp3 album=Stew",
		"move-folder Third Moved",
		"delete First/1.mp3; add Second/2.mp3" + soup + " track=2 date=2005",
		"move-folder Third Moved; add Third/1.mp3" + soup + " track=1 date=2005",
	} {
		t.Run(changes, func(t *testing.T) {
			f, keys := newFixture(t), map[state.MediaID]state.AlbumKey{}
			for _, e := range [][2]string{{"First/1.mp3", "1999"}, {"Second/1.mp3", "2005"}, {"Third/1.mp3", "2005"}} {
				f.do("add " + e[0] + soup + " track=1 date=" + e[1])
				f.catchUp()
				keys[f.file(e[0]).ID] = f.file(e[0]).AlbumKey()
			}
			for change := range strings.SplitSeq(changes, "; ") {
				f.do(change)
				f.catchUp()
			}
			firstSongs := map[state.AlbumKey]int{}
			for m := range f.View().Editions(state.AlbumKey{Owner: owner, Artist: "ana", Album: "soup"}) {
				if want, known := keys[m.ID]; known && m.AlbumKey() != want {
					t.Errorf("the key of %s: got %q, want %q", m.ID, m.AlbumKey().Album, want.Album)
				}
				if m.Song().Track == 1 {
					firstSongs[m.AlbumKey()]++
				}
			}
			if len(firstSongs) < 2 || slices.Max(slices.Collect(maps.Values(firstSongs))) > 1 {
				t.Errorf("got the first songs %+v, want several editions with one each", firstSongs)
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
		if got := changedFolders(f.View(), owner, since, left[owner]); !slices.Equal(got, want) {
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
