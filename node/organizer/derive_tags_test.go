package organizer

import (
	"bytes"
	"fmt"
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
		{"the first edition is deleted", twoEditions + "; delete Old/1.mp3", "New/1.mp3", edition, "New", ""},
		{"the first edition gets another title", twoEditions + "; edit Old/1.mp3 album=Stew", "New/1.mp3", edition, "New", ""},
		{"the first edition gets another track", twoEditions + "; edit Old/1.mp3 track=2", "New/1.mp3", edition, "New", ""},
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

func (f *fixture) wantTag(where, name, want string) {
	f.t.Helper()
	if got := f.file(where).Guessed.Map()[name]; got != want {
		f.t.Errorf("%s of %s: got %q, want %q", name, where, got, want)
	}
}

func TestChangedFoldersLeaveOutTheRest(t *testing.T) {
	for change, want := range map[string][]string{
		"add All/1/Soup/b.mp3":                   {"All/1/Soup"},
		"add All/1/Soup/cover.jpg":               {"All/1/Soup"},
		"add All/1/Soup/notes.txt":               nil,
		"add All/New/Soup/b.mp3":                 {"All/New", "All/New/Soup"},
		"trash All/1/Soup/a.mp3":                 {"All/1", "All/1/Soup"},
		"move All/1/Soup/a.mp3 All/2/Soup/b.mp3": {"All/1", "All/1/Soup", "All/2/Soup"},
		"move-folder All/1/Soup All/2/Stew":      {"All/1", "All/2/Stew"},
	} {
		f := newFixture(t)
		f.do("add top.mp3", "add All/loose.mp3")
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
