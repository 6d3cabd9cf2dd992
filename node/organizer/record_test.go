package organizer

import (
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
)

// idOf returns the ID of the album, film or series of a file.
func (f *fixture) idOf(where string) string {
	f.t.Helper()
	v, m := f.View(), f.file(where)
	if m.Content.Kind == "audio" {
		return v.AlbumIDOf(m)
	}
	return catalog.Of(v).IDOf(v, catalog.Of(v).EntryOf(m.ID))
}

// leadsTo reports whether an ID opens the album, film or series of a file.
func (f *fixture) leadsTo(id, where string) bool {
	v, m := f.View(), f.file(where)
	if m.Content.Kind == "audio" {
		k, ok := v.AlbumWithID(id)
		return ok && k == m.StoredAlbumKey()
	}
	videos := catalog.For(v, owner, state.Mine)
	e := videos.EntryOf(m.ID)
	return videos.Film(v, id) == e || e.Series != nil && videos.Series(id) == e.Series
}

func TestRecordsKeepTheirIDs(t *testing.T) {
	const (
		soup   = "add A/1.mp3 track=1 artist=Ana album=Soup; add A/2.mp3 track=2 artist=Ana album=Soup"
		stew   = "add B/3.mp3 track=3 artist=Ana album=Stew"
		film   = "Heat+(1995)/Heat+(1995).mkv"
		better = "Heat+(1995)/Heat+(1995)+-+2160p.mkv"
		series = "add Sea/Sea+S01E01.mkv; add Sea/Sea+S01E02.mkv"
	)
	for _, c := range []struct {
		name, before, after string
		keeps, leads, other string // files that afterwards have the first file's ID; only where it leads; neither
	}{
		{name: "an album is renamed", before: soup, after: "edit A/1.mp3 album=Stew & edit A/2.mp3 album=Stew", keeps: "A/1.mp3"},
		{name: "its folder is renamed", before: "add Ana/Soup/1.mp3", after: "move-folder Ana/Soup Ana/Stew", keeps: "Ana/Stew/1.mp3"},
		{name: "an album splits", before: soup, after: "edit A/1.mp3 album=Stew", keeps: "A/2.mp3", other: "A/1.mp3"},
		{name: "a smaller album joins", before: soup + "; " + stew, after: "edit B/3.mp3 album=Soup", keeps: "B/3.mp3"},
		{name: "it joins a larger album", before: stew + "; " + soup, after: "edit B/3.mp3 album=Soup", leads: "A/1.mp3"},
		{name: "a merge is undone", before: stew + "; " + soup, after: "edit B/3.mp3 album=Soup; edit B/3.mp3 album=Stew", keeps: "B/3.mp3", other: "A/1.mp3"},
		{
			name: "a new album takes its old name", before: soup, keeps: "A/1.mp3", other: "C/1.mp3",
			after: "edit A/1.mp3 album=Stew & edit A/2.mp3 album=Stew; add C/1.mp3 artist=Ana album=Soup",
		},
		{
			name: "its conversion replaces a renamed song", before: "add A/1.mp3 artist=Ana album=Soup", keeps: "B/1.mp3",
			after: "convert A/1.mp3 B/1.mp3; edit A/1.mp3 album=Stew; delete A/1.mp3",
		},
		{name: "a film is renamed", before: "add " + film, after: "move " + film + " Cold+(1996).mkv", keeps: "Cold+(1996).mkv"},
		{name: "a film gets a version", before: "add " + film, after: "add " + better, keeps: better},
		{name: "a version replaces a film", before: "add " + film, after: "add " + better + "; delete " + film, keeps: better},
		{name: "a remake arrives", before: "add " + film, after: "add Heat+(2025).mkv", keeps: film, other: "Heat+(2025).mkv"},
		{name: "a series gets a description", before: series, after: "add Sea/tvshow.nfo title=Ocean date=2001", keeps: "Sea/Sea+S01E02.mkv"},
		{name: "a series gets a remake", before: series + "; add Sea/tvshow.nfo date=2001", after: "add Sea+(2020)/Sea+(2020)+S01E01.mkv",
			keeps: "Sea/Sea+S01E02.mkv", other: "Sea+(2020)/Sea+(2020)+S01E01.mkv"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.before)
			id := f.idOf(strings.TrimSuffix(strings.Fields(c.before)[1], ";"))
			f.play(c.after)
			for where, want := range map[string][2]bool{c.keeps: {true, true}, c.leads: {false, true}, c.other: {false, false}} {
				if where == "" {
					continue
				}
				if got := [2]bool{f.idOf(where) == id, f.leadsTo(id, where)}; got != want {
					t.Errorf("%s has the ID, and the ID leads there: got %v, want %v", where, got, want)
				}
			}
		})
	}
}

// The page that has renamed an album asks for it again at once.
func TestRecordsFollowAnEditBeforeTheLeaderDoes(t *testing.T) {
	f := newFixture(t)
	f.do("add A/1.mp3 artist=Ana album=Soup")
	id := f.idOf("A/1.mp3")
	if _, err := f.user().EditAll([]string{string(f.file("A/1.mp3").ID)}, map[string]*string{"album": new("Stew")}); err != nil {
		t.Fatal(err)
	}
	if got := f.idOf("A/1.mp3"); got != id || !f.leadsTo(id, "A/1.mp3") {
		t.Errorf("got the ID %q, want %q and that it leads there", got, id)
	}
}

func TestRecordsKeepFavourites(t *testing.T) {
	f := newFixture(t)
	f.play("add Ana/Soup/1.mp3; add Heat+(1995).mkv")
	favourite := library.RatingChange{Favourite: new(true)}
	_, err := f.user().RateAlbum(f.idOf("Ana/Soup/1.mp3"), favourite)
	if err == nil {
		_, err = f.user().Rate(string(f.file("Heat (1995).mkv").ID), favourite)
	}
	if err != nil {
		t.Fatal(err)
	}
	f.play("move-folder Ana/Soup Ana/Stew; trash Heat+(1995).mkv; add Heat+(1995)+-+2160p.mkv")
	if f.user().RatingOfAlbum(f.file("Ana/Stew/1.mp3").AlbumKey()).FavouriteAt.IsZero() {
		t.Error("the renamed album is no favourite")
	}
	if f.user().RatingOf(f.file("Heat (1995) - 2160p.mkv")).FavouriteAt.IsZero() {
		t.Error("the file that replaces the film is no favourite")
	}
}

func TestRecordsPassFavouritesToAnotherVersion(t *testing.T) {
	const kept = "Heat+(1995)+-+2160p.mkv"
	for _, c := range []struct{ steps, marked, left string }{
		{"add Heat+(1995).mkv; add Haet+(1995).mkv; move Haet+(1995).mkv " + kept, "Heat+(1995).mkv", kept},
		{"add A/1.mp3; convert A/1.mp3 B/1.mp3", "A/1.mp3", "B/1.mp3"},
		{"add A/1.mp3; convert A/1.mp3 B/1.mp3", "B/1.mp3", "A/1.mp3"},
	} {
		f := newFixture(t)
		f.play(c.steps)
		if _, err := f.user().Rate(string(f.file(c.marked).ID), library.RatingChange{Favourite: new(true)}); err != nil {
			t.Fatal(err)
		}
		if f.play("delete " + c.marked); f.user().RatingOf(f.file(c.left)).FavouriteAt.IsZero() {
			t.Errorf("%s is no favourite after %s was deleted", c.left, c.marked)
		}
	}
}

func TestRecordsKeepVersionsTogetherWhenTheListedOneIsEdited(t *testing.T) {
	f := newFixture(t)
	f.play("add Sea/Sea+S01E01.mkv; add Sea/Sea+S01E01+720p.mkv")
	if _, err := f.user().Edit(string(f.file("Sea/Sea S01E01.mkv").ID), "", map[string]*string{"show": new("Ocean")}); err != nil {
		t.Fatal(err)
	}
	if got := f.user().Versions(f.file("Sea/Sea S01E01 720p.mkv")); len(got) != 2 {
		t.Errorf("got %d versions, want 2", len(got))
	}
}

func TestRecordsKeepTheFileOfAGuestApart(t *testing.T) {
	f := newFixture(t)
	f.play("add Heat+(1995).mkv")
	add := f.add("Heat (1995) - 2160p.mkv")
	add.Guest = true
	f.Must(t, add)
	if f.catchUp(); f.idOf("Heat (1995).mkv") == f.idOf(add.Place) {
		t.Error("got one film, want two until the owner accepts the file")
	}
}

func TestRecordsGoWithTheirLastFile(t *testing.T) {
	f := newFixture(t)
	files := []string{"Ana/Soup/1.mp3", "Heat.mkv", "Sea/Sea+S01E01.mkv"}
	for _, where := range files {
		f.play("add " + where)
		ref := state.RefOfWork(f.idOf(where))
		for _, step := range []struct {
			change string
			want   bool
		}{{"trash ", true}, {"restore ", true}, {"delete ", false}} {
			f.play(step.change + where)
			if _, got := f.View().Work(ref); got != step.want {
				t.Errorf("a record after %s: got %t, want %t", step.change+where, got, step.want)
			}
		}
	}
}
