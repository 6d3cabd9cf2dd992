package organizer

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/classify"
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
		{"a song arrives that names the album", "add " + song + "; add Ana/Soup/2.mp3 album=Stew", song, "album", "Soup", "Stew"},
		{"a song arrives in a subfolder", "add " + song + "; add Ana/Soup/A/B/2.mp3", song, "album", "Soup", ""},
		{"a film arrives in a subfolder", "add " + song + "; add Ana/Soup/A/Heat.mkv", song, "album", "Soup", ""},
		{"the film in the subfolder is trashed and restored", "add Ana/Soup/A/Heat.mkv; trash Ana/Soup/A/Heat.mkv; add " + song + "; restore Ana/Soup/A/Heat.mkv", song, "album", "Soup", ""},
		{"a film moves into a subfolder", "add " + song + "; add Heat.mkv; move Heat.mkv Ana/Soup/A/Heat.mkv", song, "album", "Soup", ""},
		{"the folder gets a kind", "add Music/1.mp3; set-kind Music album", "Music/1.mp3", "album", "", "Music"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, steps := newFixture(t), strings.Split(c.steps, "; ")
			for _, step := range steps[:len(steps)-1] {
				f.do(step)
				f.catchUp()
			}
			f.wantTag(c.file, c.tag, c.before)
			f.do(steps[len(steps)-1])
			f.settle()
			f.wantTag(c.file, c.tag, c.after)
		})
	}
}

// beforeCatalog is the level at which links, shares and ratings refer to an album by its key.
const beforeCatalog = state.CatalogLevel - 1

// They would pass to an album that took over another one's key.
func TestDeriveTagsKeepsEditionsWhileSongsAreInTheTrash(t *testing.T) {
	const soup = " artist=Ana album=Soup"
	for name, songs := range map[string][]string{
		"the oldest edition":        {"Old/1.mp3 track=1 date=1999", "New/1.mp3 track=1 date=2005"},
		"the song that both have":   {"Old/1.mp3 track=1", "Old/2.mp3 track=2", "New/1.mp3 track=1"},
		"the oldest song":           {"Old/1.mp3 track=1 date=1999", "New/1.mp3 track=1 date=2005", "Old/2.mp3 track=2 date=1999"},
		"an edition in same folder": {"Old/1.mp3 track=1 date=1999", "Old/1b.mp3 track=1 date=2005"},
	} {
		t.Run(name, func(t *testing.T) {
			f, keys := newFixtureAt(t, beforeCatalog), map[state.MediaID]state.AlbumKey{}
			f.settle()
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

// An album's key includes derived tags, so a change would show other songs to those who have a share.
func TestDeriveTagsLeavesOtherFilesAloneWhileOneIsInTheTrash(t *testing.T) {
	const (
		soup     = " artist=Ana album=Soup"
		editions = "Old/1.mp3 track=1 date=1999" + soup + "; New/1.mp3 track=1 date=2005" + soup
	)
	for name, c := range map[string]struct{ files, trashed string }{
		"a memo beside two albums":  {"In/a.mp3" + soup + "; In/b.mp3 artist=Bob album=Stew; In/memo.mp3", "In/b.mp3"},
		"a memo above a subfolder":  {"In/a.mp3" + soup + "; In/memo.mp3; In/Bonus/b.mp3", "In/Bonus/b.mp3"},
		"a sampler":                 {"Mix/1.mp3" + soup + "; Mix/2.mp3 artist=Bob album=Soup", "Mix/2.mp3"},
		"an album with a guest":     {"A/1.mp3" + soup + "; A/2.mp3" + soup + "; A/3.mp3 artist=Bob album=Soup", "A/1.mp3"},
		"an edition in a subfolder": {"F/Old/1.mp3 track=1 date=1999" + soup + "; F/1.mp3 track=1 date=2005" + soup + "; F/2.mp3", "F/Old/1.mp3"},
		"a Live Photo in an album":  {editions + "; New/IMG_1.mov; New/IMG_1.jpg", "Old/1.mp3 New/IMG_1.jpg"},
		"a Live Photo below one":    {editions + "; New/Tour/IMG_1.mov; New/Tour/IMG_1.jpg", "Old/1.mp3 New/Tour/IMG_1.jpg"},
		"a Live Photo beside a rated film": {
			editions + "; New/DVD/Heat.mkv; New/DVD/movie.nfo age_rating=6; New/DVD/IMG_1.mov; New/DVD/IMG_1.jpg", "Old/1.mp3 New/DVD/IMG_1.jpg",
		},
		"Live Photos beside a film": {"A/Heat.mkv; A/IMG_1.mov; A/IMG_1.jpg; A/IMG_2.mov; A/IMG_2.jpg", "A/IMG_1.jpg A/IMG_2.jpg"},
		"many Live Photos beside a film": {
			"A/Heat.mkv; A/IMG_1.jpg; A/IMG_1.mov; A/IMG_2.jpg; A/IMG_2.mov; A/IMG_3.jpg; A/IMG_3.mov; A/IMG_4.jpg; A/IMG_4.mov",
			"A/IMG_1.jpg A/IMG_2.jpg A/IMG_3.jpg A/IMG_4.jpg",
		},
		"a Live Photo among episodes":  {"Sea/1.mkv; Sea/2.mkv; Sea/3.mkv; Sea/4.jpg; Sea/4.mov", "Sea/4.jpg Sea/1.mkv"},
		"a cover":                      {editions + "; New/cover.jpg", "Old/1.mp3 New/cover.jpg"},
		"notes beside a short episode": {"Sea/1.mkv; Sea/2.mkv; Sea/3.mkv; Sea/4.mov; Sea/notes.txt", "Sea/1.mkv Sea/notes.txt"},
		"a first episode":              {"Sea/1.mkv; Sea/2.mkv; Sea/3.mkv; Sea/2.jpg", "Sea/1.mkv Sea/2.jpg"},
		"videos that are no series":    {"Sea/Heat.mkv; Sea/1.mkv; Sea/2.mkv; Sea/3.mkv", "Sea/Heat.mkv"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixtureAt(t, beforeCatalog)
			f.settle()
			for file := range strings.SplitSeq(c.files, "; ") {
				f.do("add " + file)
				f.catchUp()
			}
			before := f.View()
			for _, change := range []string{"trash ", "restore "} {
				for file := range strings.FieldsSeq(c.trashed) {
					f.do(change + file)
					f.settle()
					for m := range f.View().MediaSince(owner, 0) {
						if was, _ := before.Media(m.ID); m.Guessed != was.Guessed && !classify.MayBeLivePhoto(m) {
							t.Errorf("%s after %q: got %v, want %v", m.FileName(), change+file, m.Guessed.Map(), was.Guessed.Map())
						}
					}
				}
			}
		})
	}
}

// As episodes, they would get the age rating of the series.
func TestDeriveTagsGivesHomeVideosNoAgeRatingWhenPictureReturns(t *testing.T) {
	for _, level := range []int{beforeCatalog, state.Level} {
		f := newFixtureAt(t, level)
		f.do("add Sea/tvshow.nfo age_rating=6", "add Sea/1.mkv", "add Sea/2.mkv", "add Sea/3.mkv", "add Sea/4.jpg", "add Sea/4.mov")
		fromCamera := func(change string) {
			for i := range 5 {
				f.do(fmt.Sprintf("%s Sea/VID_000%d.mkv", change, i))
			}
		}
		fromCamera("add")
		f.catchUp()
		fromCamera("trash")
		for _, change := range []string{"trash", "restore"} {
			f.do(change + " Sea/4.jpg")
			f.settle()
			f.wantAge("Sea/2.mkv", "none")
		}
	}
}

// Children see only videos that have an age rating.
func TestDeriveTagsGivesClipNoAgeRatingWhenPictureLeaves(t *testing.T) {
	for _, stem := range []string{"Sea/4", "Sea/Season1/bath"} {
		f := newFixture(t)
		f.do("add Sea/tvshow.nfo age_rating=6", "add Sea/Heat.mkv", "add Sea/1.mkv", "add Sea/2.mkv", "add Sea/3.mkv")
		f.do("add "+stem+".jpg", "add "+stem+".mov")
		f.catchUp()
		f.do("trash Sea/Heat.mkv", "trash "+stem+".jpg")
		f.settle()
		if age := f.file(stem + ".mov").MinAge; age != nil {
			t.Errorf("%s.mov: got the age rating %d, want none", stem, *age)
		}
	}
}

func TestDeriveTagsGivesClipNoAgeRatingThatArrivesLater(t *testing.T) {
	f := newFixture(t)
	f.do("add Sea/Season1/bath.jpg", "add Sea/Season1/bath.mov")
	f.catchUp()
	for _, change := range []string{"trash Sea/Season1/bath.jpg", "add Sea/tvshow.nfo age_rating=6"} {
		f.do(change)
		f.settle()
	}
	if age := f.file("Sea/Season1/bath.mov").MinAge; age != nil {
		t.Errorf("got the age rating %d, want none", *age)
	}
}

func (f *fixture) wantTag(where, name, want string) {
	f.t.Helper()
	if got := f.file(where).Guessed.Map()[name]; got != want {
		f.t.Errorf("%s of %s: got %q, want %q", name, where, got, want)
	}
}

func TestDeriveTagsLeavesOutUnchangedFolders(t *testing.T) {
	for change, want := range map[string][]string{
		"add All/1/Soup/b.mp3":                   {"All", "All/1/Soup"},
		"add All/1/Soup/cover.jpg":               nil,
		"add All/2/Soup/clip.jpg":                {"All/2/Soup"},
		"add All/1/Soup/notes.txt":               nil,
		"add All/New/Soup/b.mp3":                 {"All", "All/New/Soup"},
		"trash All/1/Soup/a.mp3":                 {"All", "All/1/Soup"},
		"move All/1/Soup/a.mp3 All/2/Soup/b.mp3": {"All", "All/1/Soup", "All/2/Soup"},
		"move-folder All/1/Soup All/2/Stew":      {"All", "All/1", "All/2/Stew"},
	} {
		f := newFixture(t)
		f.do("add top.mp3", "add All/loose.mp3", "add All/2/Soup/clip.mov")
		for n := range 10 {
			f.do(fmt.Sprintf("add All/%d/Soup/a.mp3", n))
		}
		f.catchUp()
		f.do(change)
		v, s := f.View(), f.leader.stages[0].(*sorter)
		changes := f.leader.feeds[0].Next(v)
		items, _ := catalog.Affected(v, changes)
		s.noteFolders(v, changes, items)
		if got := slices.Sorted(maps.Keys(s.wholeFolders(v)[owner])); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", change, got, want)
		}
	}
}

func TestDeriveTagsNamesAnEditionAfterItsFirstTrack(t *testing.T) {
	f := newFixture(t)
	for _, song := range []string{"Old/1.mp3 track=1 date=1990", "New/2.mp3 track=2 date=2006", "New/1.mp3 track=1 date=2005"} {
		f.do("add " + song + " artist=Ana album=Soup")
		f.catchUp()
	}
	f.wantTag("New/2.mp3", state.EditionTag, "2005")
}

// New tags make other loops change a clip too, for example its age or its online metadata.
func TestDeriveTagsLeavesSongsAloneWhenClipChangesAgain(t *testing.T) {
	f := newFixtureAt(t, beforeCatalog)
	f.settle()
	f.do("add Ana/Soup/1.mp3", "add Ana/Soup/2.mp3 album=Stew", "add Ana/Soup/IMG_1.mov")
	f.catchUp()
	for _, change := range []string{"trash Ana/Soup/2.mp3", "add Ana/Soup/IMG_1.jpg", "edit Ana/Soup/IMG_1.mov title=Beach"} {
		f.do(change)
		f.settle()
		f.wantTag("Ana/Soup/1.mp3", "album", "Stew")
	}
}

func TestDeriveTagsGivesClipBesideMovieNFONoAgeRatingWhenDiscChanges(t *testing.T) {
	f := newFixture(t)
	f.do("add "+clip, "add "+picture, "add Photos/movie.nfo age_rating=6", "add Photos/CD2/IMG_2.mov")
	f.catchUp()
	f.do("trash "+picture, "add Photos/CD2/IMG_2.jpg")
	f.settle()
	f.wantTag("Photos/CD2/IMG_2.mov", "video_kind", "extra")
	f.wantAge(clip, "none")
}

func TestDeriveTagsFollowsClipThatMovesDuringRound(t *testing.T) {
	f := newFixture(t)
	f.do("add "+clip, "add Other/Heat.mkv")
	f.catchUp()
	f.do("add " + picture)
	f.meanwhile = "move " + clip + " Other/IMG_1.mov"
	f.settle()
	f.wantTag("Other/IMG_1.mov", "video_kind", "")
}

func TestDeriveTagsRetriesFailedProposal(t *testing.T) {
	f := newFixture(t)
	f.do("add "+clip, "add "+picture)
	f.catchUp()
	f.do("delete " + picture)
	f.offline = true
	f.round()
	f.offline = false
	f.catchUp()
	f.wantTag(clip, "video_kind", "")
}

// After a snapshot, as after a very large removal, the departures are unknown.
func TestDeriveTagsFindsRemovalInSnapshot(t *testing.T) {
	f := newFixture(t)
	f.do("add "+clip, "add "+picture, "add Ana/Soup/1.mp3", "add Ana/Soup/2.mp3 album=Stew")
	f.catchUp()
	f.do("delete "+picture, "trash Ana/Soup/2.mp3")
	f.restart()
	f.settle()
	f.wantTag(clip, "video_kind", "")
	f.wantTag("Ana/Soup/1.mp3", "album", "Soup")
}

func TestDeriveTagsSettlesWithSongsOutsideFolders(t *testing.T) {
	suite.Slow(t)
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
