package organizer

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/nodetest/suite"
)

const (
	oldFilm, newFilm = "Heat/Heat+(1995)+-+720p.mkv", "Heat/Heat+(1995)+-+1080p.mkv"
	raisedFilm       = "add Heat/movie.nfo age_rating=6; add " + oldFilm + "; edit " + oldFilm + " age_rating=16; "
	retitledFilm     = raisedFilm + "edit " + oldFilm + " title=Fuego; "

	flatFilm, labelled = "Flat/Heat+(1995).mkv", "Flat/Heat+(1995)+-+iPad.mkv"
	retitledFlatFilm   = "add Flat/Heat+(1995)+-+iPad.nfo age_rating=6; add " + flatFilm + "; edit " + flatFilm + " title=Fuego; " +
		"edit " + flatFilm + " age_rating=16; "
)

func TestReplacedVideoKeepsTheOwnersRating(t *testing.T) {
	suite.Slow(t)
	for _, c := range []struct{ name, steps, file, want string }{
		{"it had another title", retitledFilm + "trash " + oldFilm + "; add " + newFilm, newFilm, "16"},
		{"the new one has a label", retitledFilm + "trash " + oldFilm + "; add Heat/Heat+(1995)+-+iPad.mkv", "Heat/Heat+(1995)+-+iPad.mkv", "16"},
		{"it is still there", retitledFilm + "add " + newFilm, newFilm, "16"},
		{"it is overwritten", retitledFilm + "add " + oldFilm, oldFilm, "16"},
		{"it is overwritten for good", raisedFilm + "replace " + oldFilm, oldFilm, "16"},
		{"a file is moved over it", raisedFilm + "add In/x.mkv; move-over In/x.mkv " + oldFilm, oldFilm, "16"},
		{"a file is moved in", raisedFilm + "trash " + oldFilm + "; add In/x.mkv; move In/x.mkv " + newFilm, newFilm, "16"},
		{"another release has the same format", raisedFilm + "add Heat/Heat.1995.720p-B.mkv", "Heat/Heat.1995.720p-B.mkv", "16"},
		{
			"its translated title comes late", raisedFilm + "add Heat/movie.nfo title=Fuego; remove-folder Heat; add " + newFilm +
				"; add Heat/movie.nfo title=Fuego age_rating=6", newFilm, "16",
		},
		{
			"it had parts", "add Heat/movie.nfo age_rating=6; add Heat/CD1/Heat+(1995).mkv; add Heat/CD2/Heat+(1995).mkv; " +
				"edit Heat/CD1/Heat+(1995).mkv age_rating=16; remove-folder Heat/CD1; remove-folder Heat/CD2; add " + newFilm, newFilm, "16",
		},
		{
			"an episode had another name", "add Sea/tvshow.nfo age_rating=6; add Sea/Sea+S01E01+TBA.mkv; add Sea/Sea+S01E01+Storm.mkv; " +
				"edit Sea/Sea+S01E01+TBA.mkv age_rating=16", "Sea/Sea+S01E01+Storm.mkv", "16",
		},
		{
			"it was listed separately", "add-short In/Heat+(1995)+-+iPad.mkv; edit In/Heat+(1995)+-+iPad.mkv age_rating=16; " +
				"add Heat/movie.nfo age_rating=6; add " + newFilm + "; remove-folder In", newFilm, "16",
		},
		{
			"a daily episode gets a name", "add News/tvshow.nfo age_rating=6; add News/News+2024-03-02.mkv; edit News/News+2024-03-02.mkv age_rating=16; " +
				"trash News/News+2024-03-02.mkv; add News/News+2024-03-02+War.mkv", "News/News+2024-03-02+War.mkv", "16",
		},
		{
			"its conversion is moved over it", "add " + oldFilm + "; edit " + oldFilm + " age_rating=6; convert " + oldFilm + " x.mkv; move-over x.mkv " + oldFilm,
			oldFilm, "6",
		},
		{
			"another short is no replacement", "add T+(1949)+-+Cat.nfo title=Cat age_rating=16; add T+(1949)+-+Cat.mkv; " +
				"add T+(1949)+-+Dog.nfo title=Dog age_rating=6; add T+(1949)+-+Dog.mkv", "T+(1949)+-+Dog.mkv", "6",
		},
		{"it was deleted for good", raisedFilm + "delete " + oldFilm + "; add " + newFilm, newFilm, "16"},
		{"it has left the trash", retitledFilm + "trash " + oldFilm + "; empty trash; add " + newFilm, newFilm, "16"},
		{
			"only its edits named it", "add x.mkv; edit x.mkv title=Heat & edit x.mkv date=1995 & edit x.mkv age_rating=16; delete x.mkv; " +
				"add Heat/movie.nfo age_rating=6; add " + newFilm, newFilm, "16",
		},
		{
			"another episode was deleted", "add Sea/tvshow.nfo age_rating=6; add Sea/Sea+S01E01.mkv; edit Sea/Sea+S01E01.mkv age_rating=16; " +
				"delete Sea/Sea+S01E01.mkv; add Sea/Sea+S01E02.mkv", "Sea/Sea+S01E02.mkv", "6",
		},
		{
			"only a file had rated it", "add Heat/movie.nfo age_rating=16; add " + oldFilm + "; delete " + oldFilm +
				"; add Heat/movie.nfo age_rating=6; add " + newFilm, newFilm, "6",
		},
		{"the owner decides again", raisedFilm + "delete " + oldFilm + "; add " + newFilm + "; edit " + newFilm + " age_rating=12", newFilm, "12"},
		{"a labelled file follows it", retitledFlatFilm + "trash " + flatFilm + "; add " + labelled, labelled, "16"},
		{"a labelled file joins it", retitledFlatFilm + "add " + labelled, labelled, "16"},
		{"a labelled file outlasts it", "add " + labelled + "; " + retitledFlatFilm + "delete " + flatFilm, labelled, "16"},
		{"it was in another folder", retitledFlatFilm + "trash " + flatFilm + "; add Heat/movie.nfo age_rating=6; add " + newFilm, newFilm, "16"},
		{"the owner has set NR", raisedFilm + "add " + newFilm + "; edit " + oldFilm + " age_rating=NR", newFilm, "none"},
		{"the owner had set NR", raisedFilm + "edit " + oldFilm + " age_rating=NR; delete " + oldFilm + "; add " + newFilm, newFilm, "none"},
		{"the owner had erased the rating", raisedFilm + "edit " + oldFilm + " age_rating=; replace " + oldFilm, oldFilm, "none"},
		{"it is rated later", "add " + labelled + "; " + retitledFlatFilm + "add x.txt", labelled, "16"},
		{
			"the owner had corrected it", raisedFilm + "delete " + oldFilm + "; add " + newFilm + "; edit " + newFilm + " age_rating=12; replace " + newFilm,
			newFilm, "12",
		},
		{
			"the owner has rated another cut", raisedFilm + "delete " + oldFilm + "; add Heat/Heat+(1995)+-+TV.mkv; " +
				"edit Heat/Heat+(1995)+-+TV.mkv age_rating=6; add " + oldFilm, oldFilm, "16",
		},
		{
			"the owner has corrected another version", raisedFilm + "add " + newFilm + "; delete " + oldFilm + "; edit " + newFilm +
				" age_rating=6; add " + oldFilm, oldFilm, "6",
		},
		{"a namesake has another year", raisedFilm + "add Heat/Heat.nfo date=2013 age_rating=0; add Heat/Heat.mkv; trash " + oldFilm, "Heat/Heat.mkv", "6"},
		{"a remake is no replacement", raisedFilm + "trash " + oldFilm + "; add Heat/Heat+(2025).mkv", "Heat/Heat+(2025).mkv", "none"},
		{
			"a remake has its own rating", raisedFilm + "trash " + oldFilm + "; add Heat/Heat+(2025).mkv; add Heat/Heat+(2025).nfo age_rating=6",
			"Heat/Heat+(2025).mkv", "6",
		},
		{"a mild rating is not passed on", "add " + oldFilm + "; edit " + oldFilm + " age_rating=6; add " + oldFilm, oldFilm, "none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.steps)
			f.wantAge(c.file, c.want)
		})
	}
}

func (f *fixture) wantEdit(where, name, want string) {
	f.t.Helper()
	if got := f.file(where).Edited.Get(name); got != want {
		f.t.Errorf("the edited %s of %s: got %q, want %q", name, where, got, want)
	}
}

func TestReplacedVideoKeepsEditsAndFavourites(t *testing.T) {
	for steps, file := range map[string]string{
		"replace " + oldFilm:                    oldFilm,
		"trash " + oldFilm + "; add " + newFilm: newFilm,
	} {
		f := newFixture(t)
		f.play(retitledFilm + "edit " + oldFilm + " genre=Xmas")
		if _, err := f.user().Rate(string(f.file(oldFilm).ID), library.RatingChange{Favourite: new(true)}); err != nil {
			t.Fatal(err)
		}
		f.play(steps)
		f.wantEdit(file, "title", "Fuego")
		f.wantEdit(file, "genre", "Xmas")
		if f.user().RatingOf(f.file(file)).FavouriteAt.IsZero() {
			t.Errorf("%s: got no favourite, want one", steps)
		}
		f.Must(t, state.EditMedia{Owner: owner, ID: f.file(file).ID, Tags: map[string]*string{"title": nil}})
		f.catchUp()
		f.wantEdit(file, "title", "")
	}
}

func TestReplacedFilmPassesItsRatingAndEditsToAnEdition(t *testing.T) {
	for _, edition := range []string{"Criterion", "Criterion+Collection", "25th+Anniversary", "Criterion+German", "Criterion+REPACK"} {
		const old = "Flat/Heat+(1995).mkv"
		f, stem := newFixture(t), "Flat/Heat+(1995)+"+edition+"+1080p"
		f.play("add " + old + "; edit " + old + " title=Fuego; edit " + old + " age_rating=16; edit " + old + " genre=Xmas; trash " + old)
		f.play("add " + stem + ".nfo age_rating=6; add " + stem + ".mkv")
		f.wantAge(stem+".mkv", "16")
		f.wantEdit(stem+".mkv", "genre", "Xmas")
	}
}

func TestReplacedVideoGivesNoEditsToAnotherVideo(t *testing.T) {
	for _, steps := range []string{
		"add In/video.mkv; edit In/video.mkv genre=Own; trash In/video.mkv; add-short In/video.mkv",
		"add In/video.mkv; edit In/video.mkv genre=Own; add-short In/video.mkv",
		"add Italy/Italy+2019.mkv; edit Italy/Italy+2019.mkv genre=Own; add-short Italy/Italy+2019+-+Rome.mkv",
		"add Us+(2019)+-+Special+Day.mkv; edit Us+(2019)+-+Special+Day.mkv genre=Own; add Us+(2019)+-+Anniversary+Night.mkv",
		"add Us+(2019)+-+25th+Anniversary.mkv; edit Us+(2019)+-+25th+Anniversary.mkv genre=Own; add Us+(2019)+-+50th+Anniversary.mkv",
		"add Rio+(2011).mkv; edit Rio+(2011).mkv genre=Own; add-short Rio+(2011)+-+The+Special.mkv",
		"add Gala+2017+(1).mkv; edit Gala+2017+(1).mkv genre=Own; edit Gala+2017+(1).mkv title=Toast; add Gala+2017+(2).mkv",
		"add Sea+S01E01+Ebb.mkv; edit Sea+S01E01+Ebb.mkv genre=Own; add Sea+S01E01+Flood.mkv",
		"add Sea+S01E01.mkv; edit Sea+S01E01.mkv genre=Own; add Sea+S01E02.mkv; move Sea+S01E02.mkv Sea.S01E01.mkv",
	} {
		for _, level := range []int{beforeCatalog, state.Level} {
			f := newFixtureAt(t, level)
			if level == beforeCatalog && strings.Contains(steps, "add-short") {
				continue // an overwritten file keeps its record there
			}
			f.play(steps)
			f.upgrade()
			f.catchUp()
			f.wantEdit(steps[strings.LastIndex(steps, " ")+1:], "genre", "")
		}
	}
}

func TestReplacedEpisodeHasASuccessor(t *testing.T) {
	const old = "Sea+S01E01+Ebb+720p.mkv"
	for _, c := range []struct{ steps, want string }{
		{"edit " + old + " title=Low; trash " + old + "; add Sea+S01E01+Ebb+1080p.mkv", "Sea S01E01 Ebb 1080p.mkv"},
		{"add Sea+S01E01+1080p.mkv; trash " + old, "Sea S01E01 1080p.mkv"},
		{"add Sea+S01E01+Flood.mkv; trash " + old, ""},
		{"add Sea+S01E01+Ebb+4K.mkv; trash Sea+S01E01+Ebb+4K.mkv; trash " + old + "; restore Sea+S01E01+Ebb+4K.mkv", "Sea S01E01 Ebb 4K.mkv"},
		{"add Sea+S01E01+1080p.mkv; trash " + old + "; trash Sea+S01E01+1080p.mkv; add Sea+S01E01+2160p.mkv", "Sea S01E01 2160p.mkv"},
		{"add Sea+S01E01+Ebb+1080p.mkv; trash " + old + "; add Sea+S01E01+Ebb+2160p.mkv; delete Sea+S01E01+Ebb+1080p.mkv", "Sea S01E01 Ebb 2160p.mkv"},
	} {
		f := newFixture(t)
		f.play("add " + old)
		was := f.file(old).ID
		f.play(c.steps)
		if got := cmp.Or(f.View().ItemOrSuccessor(was), &state.Media{}).Name; got != c.want {
			t.Errorf("%s: got %q, want %q", c.steps, got, c.want)
		}
	}
}

func TestVersionsShareTheirDescription(t *testing.T) {
	for _, c := range []struct {
		level int
		steps string
	}{
		{state.Level, "add " + oldFilm + "; edit " + oldFilm + " genre=Xmas; add " + newFilm},
		{beforeCatalog, "add " + newFilm + "; add " + oldFilm + "; edit " + oldFilm + " genre=Xmas"},
		{state.Level, "add " + oldFilm + "; add " + newFilm + "; edit " + oldFilm + " genre=Xmas; delete " + oldFilm},
	} {
		f := newFixtureAt(t, c.level)
		if f.play(c.steps); c.level == beforeCatalog {
			f.upgrade()
			f.catchUp()
		}
		f.wantEdit(newFilm, "genre", "Xmas")
	}
}

func TestReplacedEpisodeStaysInItsSeriesAsAConversion(t *testing.T) {
	const episode = "TV/Dark/Season+1/02+-+Lies.mkv"
	f := newFixture(t)
	f.play("add " + episode + "; add TV/Dark/Season+1/01+-+Secrets.mkv")
	series, add := f.idOf(episode), f.add("02 - Lies_converted.mkv")
	add.Place, add.Put = "", nil
	f.Must(t, add)
	f.Must(t, state.SetOriginals{Items: []state.Converted{{ID: add.ID, From: f.file(episode).ID}}})
	f.organizer().PlaceItems(t.Context())
	f.play("delete " + episode)
	m := f.View().Item(add.ID)
	if got := catalog.TitleOf(f.View(), m); got.Episode != 2 || f.idOf(f.View().PathOf(m)) != series {
		t.Errorf("got %+v, want the second episode of Dark", got)
	}
}

func TestReplacedAlbumKeepsItsLinkAndFavourite(t *testing.T) {
	const songs = "add Soup/1.mp3 title=A track=1 artist=Ana album=Soup; add Soup/2.mp3 title=B track=2 artist=Ana album=Soup; " +
		"add Soup/3.mp3 title=C track=3 artist=Ana album=Soup"
	f := newFixture(t)
	f.play(songs)
	link := f.mustShare("Soup/1.mp3")
	if _, err := f.user().RateAlbum(f.idOf("Soup/1.mp3"), library.RatingChange{Favourite: new(true)}); err != nil {
		t.Fatal(err)
	}
	f.play(strings.ReplaceAll(songs, ".mp3", ".flac"))
	f.wantShared(link, "Soup/1.mp3 Soup/2.mp3 Soup/3.mp3")
	f.play("trash Soup/1.mp3; trash Soup/2.mp3; trash Soup/3.mp3")
	f.wantShared(link, "")
	shared, _ := f.View().Link(link, now)
	if _, err := f.user().Share(state.OneAlbum, shared.Ref, "bob"); err != nil || f.user().CompleteLink(&shared) != nil {
		t.Fatal("cannot add the songs that are left out", err)
	}
	f.wantShared(link, "Soup/1.flac Soup/2.flac Soup/3.flac")
	if f.user().RatingOfAlbum(f.file("Soup/1.flac").AlbumKey()).FavouriteAt.IsZero() {
		t.Error("got no favourite album, want one")
	}

	again := f.add("Soup/1.flac")
	again.Content = f.file("Soup/1.flac").Content
	f.play("remove-folder Soup")
	f.Must(t, again)
	f.catchUp()
	f.wantShared(link, "Soup/1.flac")
}

func TestReplacedOriginalLeavesItsSidecarFilesToItsConversion(t *testing.T) {
	const replaced = "add Heat/v.nfo title=Fuego age_rating=6; add Heat/poster.jpg; add Heat/v.en.srt; add Heat/v.mkv; " +
		"convert-away Heat/v.mkv Out/c.mkv; delete Heat/v.mkv"
	for _, c := range []struct {
		steps, title, age  string
		posters, subtitles int
	}{
		{"", "Fuego", "6", 1, 1},
		{"; move-folder Heat Films/Hot", "Fuego", "6", 1, 1},
		{"; convert-away Out/c.mkv Out/d.mkv; delete Out/d.mkv", "Fuego", "6", 1, 1},
		{"; add Heat/v.jpg; add Heat/v.de.srt", "Fuego", "6", 1, 1},
		{"; add Heat/Alien+(1979).mkv", "Fuego", "6", 0, 1},
		{"; add-short Heat/v.mkv", "v", "none", 0, 0},
		{"; add Out/c-poster.jpg; add Out/c.nfo title=Hot age_rating=18", "Hot", "18", 2, 1},
		{"; delete Heat/v.nfo; add Heat/v.nfo title=Other age_rating=18", "v", "none", 1, 1},
		{"; add Heat/movie.nfo age_rating=18", "Fuego", "18", 1, 1},
		{"; add Heat/v.mkv; convert-away Heat/v.mkv Out/d.mkv; delete Heat/v.mkv", "v", "none", 0, 0},
		{"; remove-folder Heat", "v", "none", 0, 0},
	} {
		t.Run(c.steps, func(t *testing.T) {
			f := newFixture(t)
			f.play(replaced + c.steps)
			v, m := f.View(), f.file("Out/c.mkv")
			f.wantAge("Out/c.mkv", c.age)
			title, subtitles := catalog.TitleOf(v, m).Title, len(library.Subtitles(v, m))
			posters := len(slices.Collect(catalog.SidecarsOf(v, m).Assign("", catalog.Poster)))
			if title != c.title || posters != c.posters || subtitles != c.subtitles {
				t.Errorf("got %q with %d posters and %d subtitles, want %+v", title, posters, subtitles, c)
			}
		})
	}
}

func TestReplacedHomeVideoStaysOneAsAConversion(t *testing.T) {
	f := newFixture(t)
	f.play("add Us/Italy+2019.mkv; set-kind Us " + state.VideoFolder + "; convert-away Us/Italy+2019.mkv Out/c.mkv; delete Us/Italy+2019.mkv")
	if got := catalog.TitleOf(f.View(), f.file("Out/c.mkv")).Kind; got != naming.HomeVideo {
		t.Errorf("got the kind %s, want a home video", got)
	}
}

func TestVersionsJoinAFilmThatHasAnEditedTitle(t *testing.T) {
	const split = "add " + oldFilm + "; add " + newFilm + "; edit " + oldFilm + " title=Fuego"
	for _, c := range []struct {
		level       int
		steps, want string
	}{
		{state.Level, retitledFilm + "add " + newFilm, "Fuego"},
		{state.Level, retitledFilm + "add Heat/Heat+(1995)+-+4K.mkv & add " + newFilm, "Fuego"},
		{state.Level, retitledFilm + "add-short " + newFilm, ""},
		{state.Level, split + "; move-folder Heat Hot; move-folder Hot Heat", ""},
		{beforeCatalog, retitledFilm + "add " + newFilm, ""},
	} {
		f := newFixtureAt(t, c.level)
		if f.play(c.steps); c.level == beforeCatalog {
			f.upgrade()
			f.catchUp()
		}
		f.wantEdit(newFilm, "title", c.want)
		if got := f.idOf(oldFilm) == f.idOf(newFilm); got != (c.want != "") {
			t.Errorf("one film after %s: got %t, want %v", c.steps, got, (c.want != ""))
		}
	}
}

func TestReplacedVideoKeepsTheOwnersRatingUnderASimilarName(t *testing.T) {
	for old, next := range map[string]string{
		"Sea/Sea.S01E01":            "Sea/Sea.2004.S01E01",
		"Sea/Sea.S01E02":            "Sea/Sea.S01E01-E02",
		"Sea/Sea.S01E03-E04":        "Sea/Sea.S01E04",
		"Films/Heat":                "Films/Heat+(1995)",
		"Heat+(1995)":               "Heat",
		"Us/VID_20260711_183011":    "Us/VID_20260711_183011",
		"Heat+(1995)/Extras/Stunts": "Heat+(1995)/Extras/Stunts",
	} {
		for _, level := range []int{beforeCatalog, state.Level} {
			f := newFixtureAt(t, level)
			f.play("add " + old + ".mkv; edit " + old + ".mkv age_rating=16; trash " + old + ".mkv")
			f.upgrade()
			f.play("empty trash; add " + next + ".nfo age_rating=6; add " + next + ".mkv")
			f.wantAge(next+".mkv", "16")
		}
	}
}

func TestReplacedOriginalsShareNoDescriptionOfTheirFolder(t *testing.T) {
	f := newFixture(t)
	f.play("add F/Fish.mkv; add F/Gore.mkv; add F/movie.nfo title=Fish age_rating=0; convert-away F/Fish.mkv Out/a.mkv; delete F/Fish.mkv")
	f.wantAge("F/Gore.mkv", "none")
	f.play("convert-away F/Gore.mkv Out/b.mkv; delete F/Gore.mkv")
	f.wantAge("Out/b.mkv", "none")
	f.play("move Out/a.mkv Kids/a.mkv")
	f.wantAge("Out/b.mkv", "none")
}

func TestReplacedFilmGetsLaterFilesInItsOwnFolder(t *testing.T) {
	f := newFixture(t)
	f.play("add " + oldFilm + "; convert-away " + oldFilm + " Out/c.mkv; delete " + oldFilm + "; add Heat/movie.nfo title=Fuego age_rating=6")
	f.wantAge("Out/c.mkv", "6")
	f.play("add " + oldFilm)
	f.wantAge("Out/c.mkv", "6")
}

func TestReplacedOriginalKeepsItsDescriptionWithAnHeir(t *testing.T) {
	f := newFixture(t)
	f.play("add Heat/v.nfo title=Fuego; add Heat/v.mkv; convert-away Heat/v.mkv Out/c.mkv; delete Heat/v.mkv")
	id := f.file("Out/c.mkv").ID
	f.Must(t, state.GiveLibrary{From: owner, To: friend, Limit: 100})
	if f.catchUp(); catalog.TitleOf(f.View(), f.View().Item(id)).Title != "Fuego" {
		t.Error("the conversion has lost its title")
	}
}
