package organizer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/nodetest/suite"
)

// shareAlbumOf gives the album of a song a public link, and shares it with the friend.
func (f *fixture) shareAlbumOf(song *state.Media) (state.ShareID, error) {
	f.files++
	link, album := state.Share{ID: state.ShareID(fmt.Sprint("link", f.files)), Owner: owner, CreatedAt: now}, f.View().AlbumIDOf(song)
	if err := f.user().Link(&link, library.LinkTarget{Album: album}); err != nil {
		return "", err
	}
	f.Must(f.t, state.OpenLink{Share: link})
	_, err := f.user().Share(state.OneAlbum, album, "bob")
	return link.ID, err
}

func (f *fixture) mustShare(song string) state.ShareID {
	f.t.Helper()
	id, err := f.shareAlbumOf(f.file(song))
	if err != nil {
		f.t.Fatal(err)
	}
	return id
}

// wantShared checks the paths of the songs that the link lists and gives, and that the friend finds and may read.
func (f *fixture) wantShared(id state.ShareID, want string) {
	f.t.Helper()
	v := f.View()
	link, _ := v.Link(id, now)
	got := map[string][]string{"the link lists": nil, "the link gives": nil, "the friend finds": nil, "the friend reads": nil}
	note := func(how string, m *state.Media) { got[how] = append(got[how], v.PathOf(m)) }
	for m := range v.LinkedItems(&link) {
		note("the link lists", m)
	}
	for _, x := range v.SharedIndividually(friend) {
		note("the friend finds", x.Thing)
	}
	for m := range v.MediaOf(owner) {
		if _, ok := v.LinkedItem(&link, m.ID); ok {
			note("the link gives", m)
		}
		if v.MayRead(friend, m) {
			note("the friend reads", m)
		}
	}
	for how, paths := range got {
		if slices.Sort(paths); strings.Join(paths, " ") != want {
			f.t.Errorf("%s %q, want %q", how, paths, want)
		}
	}
}

func TestSharedAlbumHasNewSongsAtOnceButNoOtherEdition(t *testing.T) {
	for _, c := range []struct{ name, folder, tags, atOnce, later string }{
		{"beside it", "Old/", "track=2 date=1999", "Old/1.mp3 Old/2.mp3", "Old/1.mp3 Old/2.mp3"},
		{"of another year", "Old/", "track=2 date=2000", "Old/1.mp3", "Old/1.mp3 Old/2.mp3"},
		{"elsewhere", "New/", "track=2 date=1999", "Old/1.mp3", "Old/1.mp3"},
		{"without a folder", "", "track=2 date=1999", " Old/1.mp3", "Ana/Soup/2.mp3 Old/1.mp3"},
		{"a bonus track of another edition", "", "track=2 date=2005", "Old/1.mp3", "Old/1.mp3"},
		{"another edition without a folder", "", "track=1 date=2005", "Old/1.mp3", "Old/1.mp3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play("add Old/1.mp3 track=1 date=1999 artist=Ana album=Soup")
			link, add := f.mustShare("Old/1.mp3"), f.add(c.folder+"2.mp3", strings.Fields(c.tags+" artist=Ana album=Soup")...)
			if c.folder == "" {
				add.Place, add.Put = "", nil
			}
			f.Must(t, add)
			f.wantShared(link, c.atOnce)
			f.catchUp()
			f.organizer().PlaceItems(t.Context())
			f.catchUp()
			f.wantShared(link, c.later)
		})
	}
}

func TestSharedAlbumDoesNotGetInheritedSongs(t *testing.T) {
	f := newFixture(t)
	f.play("add Demos/1.mp3 track=1 artist=Ana album=Soup")
	link, add := f.mustShare("Demos/1.mp3"), f.add("Demos/2.mp3", "track=2", "artist=Ana", "album=Soup")
	add.Owner = "u1"
	f.Must(t, add)
	f.catchUp()
	f.Must(t, state.GiveLibrary{From: "u1", To: owner, Limit: 100})
	f.catchUp()
	f.file("Demos/2.mp3")
	f.wantShared(link, "Demos/1.mp3")
}

func TestSharedAlbumFollowsItsCueSheet(t *testing.T) {
	f := newFixture(t)
	f.play("add Live/all.mp3 artist=Ana album=Soup")
	whole := f.file("Live/all.mp3")
	cut := func(tracks int) {
		cmd := state.CutMedia{Owner: owner, ID: whole.ID, Cut: state.CueSheetResult{Blob: whole.Content.Blob.Ref, By: whole.ID}}
		cmd.Content = state.Content{Kind: "audio", Type: "audio/flac"}
		for n := range tracks {
			tags := state.TagsOf(map[string]string{"artist": "Ana", "album": "Soup", "track": fmt.Sprint(n + 1)})
			cmd.Songs = append(cmd.Songs, state.CueSheetTrack{Name: fmt.Sprint(n, ".flac"), From: int64(100 * n), To: int64(100*n + 100), Tags: tags})
		}
		f.Must(t, cmd)
		f.catchUp()
	}
	cut(2)
	id, err := f.shareAlbumOf(slices.Collect(f.View().Songs(whole.AlbumKey()))[0])
	if err != nil {
		t.Fatal(err)
	}
	cut(4)
	link, _ := f.View().Link(id, now)
	tracks := slices.Collect(f.View().LinkedItems(&link))
	if _, ok := f.View().LinkedItem(&link, whole.ID); len(tracks) != 4 || !ok {
		t.Fatalf("got %d tracks and the whole file: %t, want 4 and true", len(tracks), ok)
	}
	f.Must(t, state.RemoveMedia{Owner: owner, ID: tracks[1].ID})
	if _, ok := f.View().LinkedItem(&link, whole.ID); ok {
		t.Error("the link gives the whole file, with a deleted track")
	}
}

func TestSharedAlbumHasOneGrantAfterAMerge(t *testing.T) {
	f := newFixture(t)
	f.play("add A/1.mp3 track=1 artist=Ana album=Stew; add B/2.mp3 track=2 artist=Ana album=Soup; add B/3.mp3 track=3 artist=Ana album=Soup")
	f.mustShare("A/1.mp3")
	f.play("edit A/1.mp3 album=Soup")
	f.mustShare("A/1.mp3")
	v := f.View()
	all := slices.Collect(v.GrantsOf(owner))
	if len(all) != 1 || library.SharedRef(v, all[0]) != f.idOf("B/2.mp3") || len(library.LeftOut(v, all[0])) > 0 {
		t.Errorf("got %d grants, the first for %q, want one for all of %q", len(all), library.SharedRef(v, all[0]), f.idOf("B/2.mp3"))
	}
}

func TestSharedAlbumKeepsItsMeaning(t *testing.T) {
	suite.Slow(t)
	const (
		soup     = " artist=Ana album=Soup"
		untagged = "add Ana/Soup/1.mp3; add Ana/Soup/2.mp3"
		old      = "add Old/1.mp3 track=1 date=1999" + soup + "; add Old/2.mp3 track=2 date=1999" + soup
		edition  = "add New/1.mp3 track=1 date=2005" + soup + "; add New/2.mp3 track=2 date=2005" + soup
		both     = "Old/1.mp3 Old/2.mp3"
	)
	for _, c := range []struct{ name, before, after, want string }{
		{"its folder is renamed", untagged, "move-folder Ana/Soup Ana/Stew", "Ana/Stew/1.mp3 Ana/Stew/2.mp3"},
		{"its folder gets a subfolder", untagged, "add Ana/Soup/Drafts/A/3.mp3", "Ana/Soup/1.mp3 Ana/Soup/2.mp3"},
		{"it is renamed", old, "edit Old/1.mp3 album=Stew & edit Old/2.mp3 album=Stew", both},
		{"a song is added", untagged, "add Ana/Soup/3.mp3", "Ana/Soup/1.mp3 Ana/Soup/2.mp3 Ana/Soup/3.mp3"},
		{"a guest's song is added", old, "add Old/3.mp3 track=3 artist=Bob album=Soup", both + " Old/3.mp3"},
		{"another album is added to its folder", old, "add Old/3.mp3 artist=Bob album=Stew", both},
		{"a song is moved to another album", old, "edit Old/2.mp3 album=Stew", "Old/1.mp3"},
		{"a song is trashed and restored", old, "trash Old/2.mp3; restore Old/2.mp3", both},
		{"another edition arrives", old, edition, both},
		{"an older edition arrives", old, "add First/1.mp3 track=1 date=1980" + soup, both},
		{"it is deleted beside another edition", old + "; " + edition, "remove-folder Old; edit New/1.mp3 genre=Rock", ""},
		{"it is restored beside another edition", old + "; " + edition, "trash Old/1.mp3; trash Old/2.mp3; restore Old/1.mp3", "Old/1.mp3"},
		{"it is replaced by an album of that name", old, "delete Old/1.mp3; delete Old/2.mp3; " + edition, ""},
		{"a memo beside it gets its tags", "add In/a.mp3" + soup + "; add In/b.mp3 artist=Bob album=Stew; add In/memo.mp3", "trash In/b.mp3", "In/a.mp3"},
		{"a subfolder beside a memo goes", "add In/a.mp3" + soup + "; add In/memo.mp3; add In/Bonus/b.mp3", "trash In/Bonus/b.mp3", "In/a.mp3"},
		{
			"it is renamed with a song that is left out", old,
			"add Own/9.mp3 track=9 date=1999" + soup + "; edit Old/1.mp3 album=Stew & edit Old/2.mp3 album=Stew & edit Own/9.mp3 album=Stew", both,
		},
		{
			"it moves into a private album that grows", "add A/1.mp3 track=1 artist=Ana album=Stew; add Own/2.mp3 track=2" + soup,
			"move A/1.mp3 Own/1.mp3 & edit Own/1.mp3 album=Soup; add Own/3.mp3 track=3" + soup, "Own/1.mp3",
		},
		{
			"it moves into a private album whose song is replaced", "add A/1.mp3 track=1 artist=Ana album=Stew; add Own/2.mp3 track=2" + soup,
			"move A/1.mp3 Own/1.mp3; edit Own/1.mp3 album=Soup; delete Own/2.mp3; add Own/2.mp3 track=2" + soup, "Own/1.mp3",
		},
		{"its folder is filled again", old, "trash Old/1.mp3; trash Old/2.mp3; add Old/3.mp3" + soup, "Old/3.mp3"},
		{"its folder gets a new album of that name", old, "delete Old/1.mp3; delete Old/2.mp3; add Old/3.mp3" + soup + "; add Old/4.mp3" + soup, ""},
		{"a song is converted", old, "convert Old/1.mp3 Out/1.mp3", both},
		{"a conversion replaces a song", old, "convert Old/1.mp3 Out/1.mp3; delete Old/1.mp3", "Old/2.mp3 Out/1.mp3"},
		{
			"a converted song is restored and made private", old, "convert Old/1.mp3 Out/1.mp3; trash Old/1.mp3; restore Old/1.mp3; " +
				"move Old/1.mp3 Own/1.mp3 & edit Own/1.mp3 artist=Eva", "Old/2.mp3",
		},
		{"it is renamed like a private album", "add A/1.mp3 track=1 artist=Ana album=Stew; add Old/2.mp3 track=2" + soup, "edit A/1.mp3 album=Soup", "A/1.mp3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.before)
			link := f.mustShare(strings.TrimSuffix(strings.Fields(c.before)[1], ";"))
			f.play(c.after)
			f.wantShared(link, c.want)
		})
	}
}

func TestSharedRecordingShowsNoPrivatePicture(t *testing.T) {
	for steps, want := range map[string]bool{
		"add Insurance/call.mp3; add Insurance/Insurance.jpg":             false,
		"add Papers/01+memo.mp3; add Papers/Scans/front.jpg":              false,
		"add Passport/VID_20260711_183011.mkv; add Passport/Passport.jpg": false,
		"add Docs/interview.mkv; add Docs/Scans/cover.jpg":                false,
		"add Soup/01+A.mp3; add Soup/02+B.mp3; add Soup/Scans/front.jpg":  true,
		"add Soup/a.mp3 album=Soup; add Soup/Soup.jpg":                    true,
		"add Heat/Heat.mkv; add Heat/Artwork/poster.jpg":                  true,
	} {
		f := newFixture(t)
		f.play(steps)
		m := f.file(strings.TrimSuffix(strings.Fields(steps)[1], ";"))
		if got := len(slices.Collect(catalog.SidecarsOf(f.View(), m).Assign("", catalog.Poster))) > 0; got != want {
			t.Errorf("a cover after %s: got %t, want %t", steps, got, want)
		}
	}
}

func TestSharedAlbumGrowsInAPrivateFolderOnlyAfterTheOwnerCompletesIt(t *testing.T) {
	const soup = " artist=Ana album=Soup"
	f := newFixture(t)
	f.play("add A/1.mp3 track=1 artist=Ana album=Stew; add Own/2.mp3 track=2" + soup)
	id := f.mustShare("A/1.mp3")
	f.play("move A/1.mp3 Own/1.mp3 & edit Own/1.mp3 album=Soup; trash Own/2.mp3")
	f.do("add Own/3.mp3 track=3" + soup)
	f.wantShared(id, "Own/1.mp3")
	f.catchUp()
	f.wantShared(id, "Own/1.mp3")

	link, _ := f.View().Link(id, now)
	if _, err := f.user().Share(state.OneAlbum, link.Ref, "bob"); err != nil || f.user().CompleteLink(&link) != nil {
		t.Fatal("cannot add the song that is left out", err)
	}
	f.play("add Own/4.mp3 track=4" + soup)
	f.wantShared(id, "Own/1.mp3 Own/3.mp3 Own/4.mp3")
}
