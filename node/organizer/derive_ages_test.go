package organizer

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/nodetest/suite"
)

func TestAgesFollowChanges(t *testing.T) {
	const (
		film, episode = "Heat/Heat.mkv", "Sea/Season_1/Sea.S01E01.mkv"
		ratedFilm     = "add " + film + "; add Heat/movie.nfo age_rating=12"
		ratedSeries   = "add " + episode + "; add Sea/tvshow.nfo age_rating=12"
	)
	for _, c := range []struct {
		name       string
		steps      string // the organizer catches up after each
		file, want string
	}{
		{"the .nfo file arrives after its film", ratedFilm, film, "12"},
		{"the rating is raised", ratedFilm + "; add Heat/Heat.nfo age_rating=16", film, "16"},
		{"the rating is lowered", ratedFilm + "; edit " + film + " age_rating=6", film, "6"},
		{"the .nfo file is deleted", ratedFilm + "; delete Heat/movie.nfo", film, "none"},
		{"the .nfo file is renamed", ratedFilm + "; move Heat/movie.nfo Heat/movie.txt", film, "none"},
		{"another film arrives", ratedFilm + "; add Heat/Cold.mkv", film, "none"},
		{"another film leaves", ratedFilm + "; add Heat/Cold.mkv; move Heat/Cold.mkv Cold.mkv", film, "12"},
		{"a song leaves", "add Heat/Rain.mp3; " + ratedFilm + "; trash Heat/Rain.mp3", film, "12"},
		{"the .nfo file arrives after its series", ratedSeries, episode, "12"},
		{"the .nfo file of the series moves away", ratedSeries + "; move Sea/tvshow.nfo Other/tvshow.nfo", episode, "none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.steps)
			f.wantAge(c.file, c.want)
		})
	}
}

func (f *fixture) wantAge(where, want string) {
	f.t.Helper()
	got := "none"
	if age := f.file(where).MinAge; age != nil {
		got = fmt.Sprint(*age)
	}
	if got != want {
		f.t.Errorf("the age of %s: got %s, want %s", where, got, want)
	}
}

func TestAgesFailClosed(t *testing.T) {
	suite.Slow(t)
	const (
		episode = "Sea/Season+1/Sea+S01E01.mkv"
		own     = "Sea/Season+1/Sea+S01E01.nfo"
		mild    = "add Sea/tvshow.nfo age_rating=PG; add " + episode + "; "
		better  = "Sea/Season+1/Sea+S01E01+2160p.mkv"
		renamed = "Sea/Season+1/Sea+S01E01+Storm.mkv"
	)
	for _, c := range []struct {
		name, steps, file, want string
		problem                 string // a part of the message for the owner
	}{
		{"Australia", mild + "add " + own + " age_rating=MA15+", episode, "15", ""},
		{"France", mild + "add " + own + " age_rating=FR-16", episode, "16", ""},
		{"the season", mild + "add Sea/Season+1/season.nfo age_rating=TV-MA", episode, "17", ""},
		{"another season", mild + "add Sea/Season+2/season.nfo age_rating=TV-MA", episode, "10", ""},
		{"not rated", mild + "add " + own + " age_rating=NR", episode, "10", ""},
		{"an unknown rating", mild + "add " + own + " age_rating=Grim", episode, "none", `"Grim" in Sea S01E01.nfo`},
		{"a damaged file", mild + "add " + own + " nfo_damaged=1", episode, "none", "Sea S01E01.nfo cannot be read"},
		{"a file that is not read yet", mild + "add " + own + " nfo_kind=", episode, "none", "has been read"},
		{"a corrected file", mild + "add " + own + " age_rating=Grim; add " + own + " age_rating=12", episode, "12", ""},
		{"an edit over an unknown rating", mild + "add " + own + " age_rating=Grim; edit " + episode + " age_rating=6", episode, "6", ""},
		{"a rename leaves the file behind", mild + "add " + own + " age_rating=16; move " + episode + " " + renamed, renamed, "16", ""},
		{"the file was left behind before", "add Sea/tvshow.nfo age_rating=PG; add " + own + " age_rating=16; add " + renamed, renamed, "16", ""},
		{
			"only a soundtrack has its name",
			"add Sea/tvshow.nfo age_rating=PG; add " + own + " age_rating=16; add Sea/Season+1/Sea+S01E01.mp3; add " + renamed, renamed, "16", "",
		},
		{"the file is deleted", mild + "add " + own + " age_rating=16; delete " + own, episode, "16", "is gone"},
		{"the season in another folder", mild + "add Sea/Season+1/season.nfo age_rating=16; add Sea/Sea+S01E02.mkv", "Sea/Sea+S01E02.mkv", "16", ""},
		{"the folder of the season is empty", "add Sea/tvshow.nfo age_rating=6; add Sea/Sea+S01E02.mkv; add Sea/Season+1/season.nfo age_rating=16",
			"Sea/Sea+S01E02.mkv", "16", ""},
		{"the series on another disk", mild + "add B/Sea/Sea+S02E01.mkv; add B/Sea/tvshow.nfo age_rating=16", episode, "16", ""},
		{"the other disk goes", mild + "add B/Sea/Sea+S02E01.mkv; add B/Sea/tvshow.nfo age_rating=16; remove-folder B", episode, "10", ""},
		{"an edited version is deleted", mild + "edit " + episode + " age_rating=18; add " + better + "; delete " + episode, better, "18", "is gone"},
		{"it is deleted at once", mild + "add " + better + "; edit " + episode + " age_rating=18 & delete " + episode, better, "18", "is gone"},
		{"its rating was unknown", mild + "add " + better + "; edit " + episode + " age_rating=Grim; delete " + episode, better, "none", "is gone"},
		{"its file was unknown", mild + "add " + better + "; add " + own + " age_rating=Grim; delete " + episode + " & delete " + own, better, "none", "is gone"},
		{
			"its folder was rated", "add A/Heat+(1995).mkv; add A/movie.nfo age_rating=16; add B/Heat+(1995)+-+720p.mkv; add B/movie.nfo age_rating=6; " +
				"remove-folder A", "B/Heat+(1995)+-+720p.mkv", "16", "is gone",
		},
		{
			"the original of a conversion returns", mild + "edit " + episode + " age_rating=6; convert " + episode + " Out/1.mkv; trash " + episode +
				"; restore " + episode + "; edit " + episode + " age_rating=18", "Out/1.mkv", "18", "",
		},
		{"an edited version is replaced", mild + "edit " + episode + " age_rating=18; trash " + episode + "; add " + better, better, "18", "is gone"},
		{"an unrated cut", "add Ted+(2012).nfo age_rating=6; add Ted+(2012)+-+Unrated.mkv", "Ted+(2012)+-+Unrated.mkv", "none", "unrated cut"},
		{
			"a cut whose file says so", "add T/movie.nfo age_rating=6; add T/Ted+(2012)+-+Long.nfo age_rating=NR; add T/Ted+(2012)+-+Long.mkv",
			"T/Ted+(2012)+-+Long.mkv", "none", "unrated cut",
		},
		{"a cut with a rating", "add Ted+(2012)+-+Uncut.nfo age_rating=12; add Ted+(2012)+-+Uncut.mkv", "Ted+(2012)+-+Uncut.mkv", "12", ""},
		{"another version", mild + "add " + own + " age_rating=16; add Sea/Season+1/Sea+S01E01+720p.mkv", "Sea/Season+1/Sea+S01E01+720p.mkv", "16", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.steps)
			f.wantAge(c.file, c.want)
			if got := f.file(c.file).AgeProblem(); !strings.Contains(got, c.problem) || c.problem == "" && got != "" {
				t.Errorf("got the problem %q, want %q", got, c.problem)
			}
		})
	}
}

func TestAgesIgnoreTheFilesOfGuests(t *testing.T) {
	const (
		mild, storm = "add Sea/tvshow.nfo age_rating=6; ", "Sea/Sea+S01E01+Storm.mkv"
		stray       = mild + "add Sea/Sea+S01E01.nfo age_rating=16; add " + storm + "; "
		film, arc   = "Heat/Heat.mkv", "Sea/Arc/Sea+S01E01.mkv"
	)
	for _, c := range []struct{ name, steps, file, want string }{
		{"a video has the name of an .nfo file", stray + "guest Sea/Sea+S01E01.mkv", storm, "16"},
		{"a song beside a film", "add Heat/Heat.nfo age_rating=6; add " + film + "; guest Heat/a.mp3; add Heat/movie.nfo age_rating=16", film, "16"},
		{"another series", "add Sea/tvshow.nfo age_rating=16; guest Sea/Arc/tvshow.nfo; add Sea/Arc/Sea+S01E01.nfo age_rating=6; add " + arc, arc, "16"},
		{
			"another film", "add H/Heat+(1995).nfo age_rating=6; add H/Heat+(1995).mkv; guest H/index.nfo date=1950; add H/movie.nfo age_rating=16; " +
				"delete H/movie.nfo", "H/Heat+(1995).mkv", "16",
		},
		{"another number", stray + "guest Sea/Sea+S01E01+Storm.nfo season_number=1 episode_sort=5", storm, "16"},
		{"a video is called an episode", mild + "add Sea/Party.mkv; guest Sea/Party.nfo show=Sea season_number=1 episode_sort=5", "Sea/Party.mkv", "none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.steps)
			f.wantAge(c.file, c.want)
		})
	}
}

func TestAgesIgnoreTheFoldersOfGuests(t *testing.T) {
	for _, c := range []struct{ name, steps, nfo, file, want string }{
		{"a film", "add Heat/Heat.nfo age_rating=6; add Heat/Heat.mkv", "Heat/movie.nfo", "Heat/Heat.mkv", "16"},
		{"a part", "add Heat/CD1/a.nfo age_rating=6; add Heat/CD1/a.mkv", "Heat/movie.nfo", "Heat/CD1/a.mkv", "16"},
		{"the name of a part", "add Heat/CD1/a.nfo age_rating=6; add Heat/CD1/a.mkv", "Heat/a.nfo", "Heat/CD1/a.mkv", "16"},
		{"a conversion", "add H/a.nfo age_rating=6; add H/a.mkv; convert-away H/a.mkv Out/b.mkv; delete H/a.mkv", "H/movie.nfo", "Out/b.mkv", "16"},
		{"no folder", "add Heat.nfo age_rating=6; add Heat.mkv", "movie.nfo", "Heat.mkv", "16"},
		{"no rating of its own", "add Heat/Heat.mkv", "Heat/movie.nfo", "Heat/Heat.mkv", "none"},
		{"another film", "add Heat/Heat.nfo age_rating=6; add Heat/Heat.mkv; add Heat/Up.mkv", "Heat/movie.nfo", "Heat/Heat.mkv", "6"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			in, _ := path.Split(c.nfo)
			var songs []string
			for artist := range 70 {
				songs = append(songs, fmt.Sprintf("guest %sA%d/a.mp3", in, artist))
			}
			f.play(c.steps + "; " + strings.Join(songs, " & ") + "; add " + c.nfo + " age_rating=16")
			f.wantAge(c.file, c.want)
		})
	}
}

func TestAgesRiseForAllVersionsWithTheListedOne(t *testing.T) {
	f := newFixture(t)
	f.play("add Heat+(1995).mkv; add Heat+(1995)+-+720p.mkv; edit Heat+(1995)+-+720p.mkv age_rating=12")
	for _, step := range [][2]string{{"6", "12"}, {"18", "18"}} {
		if _, err := f.user().Edit(string(f.file("Heat (1995).mkv").ID), "", map[string]*string{state.AgeRatingTag: &step[0]}); err != nil {
			t.Fatal(err)
		}
		f.catchUp()
		f.wantAge("Heat (1995) - 720p.mkv", step[1])
	}
}

func TestAgesOfRatedSeriesAreLowerOnlyWhereTheOwnerMeantIt(t *testing.T) {
	f := newFixture(t)
	f.play("add Kids/Sea/tvshow.nfo age_rating=16; add Kids/Sea/Sea+S01E01.mkv")
	if _, err := f.user().EditAll([]string{string(f.file("Kids/Sea/Sea S01E01.mkv").ID)}, map[string]*string{state.AgeRatingTag: new("6")}); err != nil {
		t.Fatal(err)
	}
	f.play("add Kids/Sea/Sea+S01E02.mkv")
	f.wantAge("Kids/Sea/Sea S01E02.mkv", "16")

	rate := func(rating string) {
		t.Helper()
		if _, err := f.user().RateSeries(f.idOf("Kids/Sea/Sea S01E01.mkv"), &rating); err != nil {
			t.Fatal(err)
		}
	}
	rate("6")
	f.play("add Kids/Sea/Sea+S01E03.mkv; add Adults/Sea+(2024)/Sea+S01E04.mkv")
	f.wantAge("Kids/Sea/Sea S01E03.mkv", "6")
	f.wantAge("Adults/Sea (2024)/Sea S01E04.mkv", "none")
	rate("")
	f.catchUp()
	f.wantAge("Kids/Sea/Sea S01E03.mkv", "16")
}

func TestAgesOfEditedSeriesApplyToLaterEpisodes(t *testing.T) {
	f := newFixture(t)
	f.play("add Sea/tvshow.nfo age_rating=6; add Sea/Sea+S01E01.mkv; add Sea/Sea+S01E02.mkv")
	rate := func(rating *string, files ...string) {
		t.Helper()
		var ids []string
		for _, where := range files {
			ids = append(ids, string(f.file(where).ID))
		}
		if _, err := f.user().EditAll(ids, map[string]*string{state.AgeRatingTag: rating}); err != nil {
			t.Fatal(err)
		}
	}
	rate(new("12"), "Sea/Sea S01E01.mkv")
	f.play("add Sea/Sea+S01E03.mkv")
	f.wantAge("Sea/Sea S01E03.mkv", "6")

	rate(new("16"), "Sea/Sea S01E01.mkv", "Sea/Sea S01E02.mkv", "Sea/Sea S01E03.mkv")
	f.play("add Sea/Season+2/Sea+S02E01.mkv; add Sea/Season+2/Sea+S02E02.nfo age_rating=18; add Sea/Season+2/Sea+S02E02.mkv")
	f.wantAge("Sea/Season 2/Sea S02E01.mkv", "16")
	f.wantAge("Sea/Season 2/Sea S02E02.mkv", "18")

	f.play("add Sea/tvshow.nfo age_rating=6 title=Ocean; add Sea/Season+2/Sea+S02E03.mkv")
	f.wantAge("Sea/Season 2/Sea S02E03.mkv", "16")
}

func TestAgesOfRatedSeriesOutlastItsEpisodes(t *testing.T) {
	const first, next = "TV/Sea/Sea+S01E01.mkv", "TV/Sea/Sea+S01E02.mkv"
	for _, c := range []struct{ name, steps, file, want string }{
		{"all are deleted", "delete " + first + "; add " + next, next, "16"},
		{"they had another title", "edit " + first + " show=Mar; delete " + first + "; add " + next, next, "16"},
		{"one is moved in", "edit " + first + " show=Mar; add In/Sea+S01E02.mkv; move In/Sea+S01E02.mkv " + next, next, "16"},
		{"one gets another title", "add " + next + "; edit " + next + " show=Mar; move " + next + " TV/Sea/Mar+S01E01.mkv", "TV/Sea/Mar+S01E01.mkv", "16"},
		{
			"it returns with a year", "remove-folder TV/Sea; add Sea+(2020)/tvshow.nfo age_rating=6; add Sea+(2020)/Sea+(2020)+S01E02.mkv",
			"Sea+(2020)/Sea+(2020)+S01E02.mkv", "16",
		},
		{
			"a remake stays", "edit " + first + " date=2024; add Old/tvshow.nfo age_rating=6 date=2005; add Old/Sea+S01E01.mkv; remove-folder TV",
			"Old/Sea+S01E01.mkv", "6",
		},
		{
			"its year was corrected", "edit " + first + " date=2004; remove-folder TV; add Sea/tvshow.nfo age_rating=6 date=2003; add Sea/Sea+S01E02.mkv",
			"Sea/Sea+S01E02.mkv", "16",
		},
		{"another series is in its folder", "add TV/Sea/Pig+S01E01.mkv", "TV/Sea/Pig+S01E01.mkv", "6"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			rate := func(episode, rating string) {
				t.Helper()
				if _, err := f.user().RateSeries(f.idOf(episode), &rating); err != nil {
					t.Fatal(err)
				}
				f.catchUp()
			}
			f.play("add TV/Sea/tvshow.nfo age_rating=6; add " + first)
			rate(first, "16")
			if _, err := f.user().EditAll([]string{string(f.file(first).ID)}, map[string]*string{state.AgeRatingTag: new("0")}); err != nil {
				t.Fatal(err)
			}
			f.play(c.steps)
			f.wantAge(c.file, c.want)
			rate(c.file, "")
			f.wantAge(c.file, "6")
		})
	}
}

func TestAgesOfSeriesMarkedAsUnratedHideLaterEpisodes(t *testing.T) {
	f := newFixture(t)
	f.play("add Sea/tvshow.nfo age_rating=6; add Sea/Sea+S01E01.mkv")
	if _, err := f.user().RateSeries(f.idOf("Sea/Sea S01E01.mkv"), new("NR")); err != nil {
		t.Fatal(err)
	}
	f.play("add Sea/Sea+S01E02.nfo age_rating=6; add Sea/Sea+S01E02.mkv")
	f.wantAge("Sea/Sea S01E02.mkv", "none")
}

func TestAgesOfDeletedVideosGoToAnHeir(t *testing.T) {
	f := newFixture(t)
	add := f.add("Heat (1995).mkv")
	add.Owner = friend
	f.Must(t, add)
	f.catchUp()
	f.Must(t, state.EditMedia{Owner: friend, ID: add.ID, Tags: map[string]*string{state.AgeRatingTag: new("16")}})
	f.Must(t, state.RemoveMedia{Owner: friend, ID: add.ID})
	f.play("add Heat/movie.nfo age_rating=6; add " + oldFilm)
	f.wantAge(oldFilm, "6")
	f.Must(t, state.GiveLibrary{From: friend, To: owner, Limit: 100})
	f.restart()
	f.play("delete " + oldFilm + "; add " + newFilm)
	f.wantAge(newFilm, "16")
}

func TestAgesOfAFilmThatLeftDoNotOpenItsNeighbour(t *testing.T) {
	for _, c := range []struct{ gone, left, want string }{{"Fish", "Gore", "none"}, {"Gore", "Fish", "0"}} {
		f := newFixture(t)
		f.play("add F/Fish.mkv; add F/Gore.mkv; add F/movie.nfo title=Fish age_rating=0; delete F/" + c.gone + ".mkv")
		f.wantAge("F/"+c.left+".mkv", c.want)
	}
}

func TestAgesOfAFolderApplyOnlyToTheFilmThatItNames(t *testing.T) {
	for _, c := range []struct{ dir, left, want string }{
		{"F", "Ice+(2010)", "none"}, {"Ice", "Ice+(2010)", "none"}, {"Ice+(2013)", "title_t00", "0"}, {"Ice+(2013)", "Gore+(1987)", "none"},
	} {
		f, left := newFixture(t), c.dir+"/"+c.left+".mkv"
		f.play("add " + left + "; add " + c.dir + "/Sun+(1999).mkv; add " + c.dir + "/movie.nfo title=Ice date=2013 age_rating=0")
		f.play("delete " + c.dir + "/Sun+(1999).mkv")
		if f.wantAge(left, c.want); c.left == "Ice+(2010)" && f.file(left).AgeProblem() == "" {
			t.Errorf("%s: got no reason why it is hidden, want one", left)
		}
	}
}

func TestAgesOfAFilmThatLeftDoNotOpenItsNamesake(t *testing.T) {
	for _, c := range []struct{ dir, date, left string }{{"Ice+(2013)", "", "Ice+(2010)"}, {"Ice", " date=2013", "Ice+(2012)"}} {
		f, left := newFixture(t), c.dir+"/"+c.left+".mkv"
		f.play("add " + left + "; add " + c.dir + "/Ice+(2013).mkv; add " + c.dir + "/movie.nfo title=Ice age_rating=0" + c.date)
		f.play("delete " + c.dir + "/Ice+(2013).mkv")
		f.wantAge(left, "none")
	}
}

func TestAgesOfAFilmThatLeftDoNotOpenALaterOne(t *testing.T) {
	for later, want := range map[string]string{
		"Gore": "none", "Gore+(2013)": "none", "Gore+(2014)": "none", "Ice+(2010)": "none", "Ice+(2014)": "0", "Ice.1080p": "0",
	} {
		f := newFixture(t)
		f.play("add My/Ice+(2013).mkv; add My/movie.nfo title=Ice date=2013 age_rating=0; delete My/Ice+(2013).mkv; add My/" + later + ".mkv")
		f.wantAge("My/"+later+".mkv", want)
	}
}

func TestAgesOfANumberedCutDoNotCorrectAnother(t *testing.T) {
	const strict, mild = "Ice/Ice+(2013)+(18).mkv", "Ice/Ice+(2013)+(6).mkv"
	f := newFixture(t)
	f.play("add Ice/movie.nfo title=Ice age_rating=0; add " + strict + "; edit " + strict + " age_rating=18; delete " + strict)
	f.play("add " + mild + "; edit " + mild + " age_rating=6; delete " + mild + "; add " + strict)
	f.wantAge(strict, "18")
}

func TestAgesOfADoubtfulDescriptionCountOnceItIsCorrected(t *testing.T) {
	const film, nfo = "Ice+(2013)/Copy.mkv", "Ice+(2013)/movie.nfo"
	f := newFixture(t)
	f.play("add " + film + "; add " + nfo + " title=Hielo age_rating=6")
	f.wantAge(film, "none")
	f.play("delete " + nfo + "; add " + nfo + " title=Hielo date=2013 age_rating=6")
	f.wantAge(film, "6")
}

func TestAgesOfAFilmThatIsGoneForGoodDoNotOpenAnother(t *testing.T) {
	const gone, later = "Ice+(2013)/Ice+(2013).mkv", "Ice+(2013)/Gore.mkv"
	for _, name := range []string{"movie.nfo", "Ice+(2013).nfo", "VIDEO_TS.NFO"} {
		for _, leave := range []string{"delete " + gone, "trash " + gone + "; empty trash", "move " + gone + " Seen/Ice+(2013).mkv"} {
			f, nfo := newFixture(t), "Ice+(2013)/"+name
			describe := "add " + nfo + " title=Ice date=2013 age_rating=0"
			f.play("add " + gone + "; " + describe + "; " + leave + "; add-short " + later)
			if f.wantAge(later, "none"); f.file(later).AgeProblem() == "" {
				t.Errorf("%s, %s: got no reason why it is hidden, want one", name, leave)
			}
			f.play("delete " + nfo + "; " + describe) // the owner says that it is this film
			f.wantAge(later, "0")
		}
	}
}

func TestAgesFollowAFilmThatMovesBeforeItsDescription(t *testing.T) {
	f := newFixture(t)
	f.play("add Old/a+cd1.mkv; add-short Old/a+cd2.mkv; add Old/movie.nfo title=Ice date=2013 age_rating=6")
	f.play("move Old/a+cd1.mkv Ice/b+cd1.mkv; move Old/a+cd2.mkv Ice/b+cd2.mkv; move Old/movie.nfo Ice/movie.nfo")
	f.wantAge("Ice/b+cd1.mkv", "6")
	f.wantAge("Ice/b+cd2.mkv", "6")
}

func TestAgesOfAFilmThatLeftStayDoubtful(t *testing.T) {
	const (
		film, nfo, later = "Ice+(2013)/Ice+(2013).mkv", "Ice+(2013)/movie.nfo", "Ice+(2013)/Gore.mkv"
		tags             = " title=Ice date=2013 age_rating=0"
		begin, leave     = "add " + film + "; add " + nfo + tags, "; delete " + film
		arrive           = "; add-short " + later
	)
	for name, c := range map[string]struct{ story, hidden string }{
		"moved file by file":         {begin + leave + arrive + "; move " + later + " B/" + later + "; move " + nfo + " B/" + nfo, "B/" + later},
		"saved again":                {begin + leave + "; add " + nfo + tags + " genre=Musical" + arrive, later},
		"saved by a rename":          {begin + leave + "; add Ice+(2013)/new.nfo" + tags + "; move-over Ice+(2013)/new.nfo " + nfo + arrive, later},
		"emptied first":              {begin + leave + arrive + "; add " + nfo + " nfo_kind=notes; add " + nfo + tags, later},
		"translated":                 {begin + leave + "; add " + nfo + tags + " title=Hielo" + arrive, later},
		"restored":                   {begin + "; trash " + nfo + leave + "; restore " + nfo + arrive, later},
		"in a part's folder":         {"add Ice+(2013)/CD1/a.mkv; add " + nfo + tags + "; remove-folder Ice+(2013)/CD1" + arrive, later},
		"folder renamed, translated": {begin + leave + "; add " + nfo + tags + " title=Hielo; move-folder Ice+(2013) Gore; add-short Gore/Gore.mkv", "Gore/Gore.mkv"},
		"folder renamed, as long":    {begin + leave + "; move-folder Ice+(2013) Gore; add Gore/Gore.mkv", "Gore/Gore.mkv"},
		"moved over another": {begin + leave + "; add B/Ice+(2013)/movie.nfo" + tags + "; add-short B/Ice+(2013)/Sun.mkv; delete B/Ice+(2013)/Sun.mkv" +
			"; move-over " + nfo + " B/" + nfo + "; add-short B/" + later, "B/" + later},
		"folder renamed first": {
			"add Ice+(2013)/x-ice.mkv; add " + nfo + tags + "; move-folder Ice+(2013) Gore+(2013); delete Gore+(2013)/x-ice.mkv; " +
				"add-short Gore+(2013)/Gore+(2013).mkv", "Gore+(2013)/Gore+(2013).mkv",
		},
		"folder renamed": {begin + leave + "; move-folder Ice+(2013) Gore; add-short Gore/Gore.mkv", "Gore/Gore.mkv"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.play(c.story)
			f.wantAge(c.hidden, "none")
		})
	}
}

// addServed adds a file of a served folder, and returns the command that marks it as missing.
func (f *fixture) addServed(where string, tags ...string) state.MarkMissing {
	f.t.Helper()
	if _, ok := f.View().Source("s1"); !ok {
		f.Must(f.t, state.AddSource{Source: state.Source{ID: "s1", Node: "n1", Dir: "/disk", Owner: owner, AddedAt: now}})
	}
	file := f.add(where, tags...)
	file.Source, file.In, file.Put = "s1", file.Place, nil
	f.Must(f.t, file)
	return state.MarkMissing{Source: "s1", Files: []state.MediaID{file.ID}, At: now}
}

// addMissingFilm leaves a movie.nfo beside a film that is missing from a served folder. The story happens before it goes missing.
func (f *fixture) addMissingFilm(story string) state.MediaID {
	f.t.Helper()
	leave := f.addServed("Ice (2013)/Ice (2013).mkv")
	f.play("add Ice+(2013)/movie.nfo title=Ice date=2013 age_rating=0" + story)
	f.Must(f.t, leave)
	f.catchUp()
	return leave.Files[0]
}

func TestAgesDoNotWaitForAMissingDescription(t *testing.T) {
	const film = "Up+(2009)/Up+(2009)+-+1080p.mkv"
	for rating, want := range map[string]string{"0": "6", "12": "12"} {
		f := newFixture(t)
		f.Must(t, f.addServed("Up (2009)/Up (2009) - 720p.mkv"))
		f.Must(t, f.addServed("Up (2009)/Up (2009) - 720p.nfo", "nfo_kind=", "age_rating="+rating)) // as release 9fdd3fb has read it
		f.play("add " + film + "; add Up+(2009)/Up+(2009)+-+1080p.nfo age_rating=6")
		f.wantAge(film, want)
	}
}

func TestAgesStayWhileANeighbourIsMissing(t *testing.T) {
	const mild = "Films/Pig+(1995).mkv"
	f := newFixture(t)
	f.play("add " + mild + "; add Films/Pig+(1995).nfo age_rating=0; add Films/movie.nfo title=Heat date=1995 age_rating=17; add Films/cover.jpg")
	leave := f.addServed("Films/Heat (1995).mkv")
	f.catchUp()
	f.wantAge(mild, "0")
	leave.At = now.Add(time.Second)
	f.Must(t, leave)
	f.catchUp()
	f.wantAge(mild, "0")
	f.wantNoPoster(mild)
}

func TestAgesApplyToAnotherSpellingOnceTheOldFileIsMissing(t *testing.T) {
	const better = "T/Tom.and.Ann.2013.1080p.mkv"
	f := newFixture(t)
	leave := f.addServed("T/Tom & Ann (2013).mkv")
	f.play("add T/movie.nfo title=Tom+&+Ann date=2013 age_rating=6; add " + better)
	leave.At = now.Add(time.Hour)
	f.Must(t, leave)
	f.catchUp()
	f.wantAge(better, "6")
}

func TestPosterOfAMissingClipIsNotThatOfTheNextOne(t *testing.T) {
	for _, next := range []string{"Trip/beach.mkv", "Trip/Beach+2019.mkv", "Trip/Trip.mkv"} {
		f := newFixture(t)
		f.Must(t, f.addServed("Trip/private.mkv"))
		f.play("add Trip/cover.jpg; add " + next)
		f.wantNoPoster(next)
	}
}

func TestAgesAndPosterStayWhileAnotherTitleOfADiscIsMissing(t *testing.T) {
	const second = "Trip/Double_t01.mkv"
	f := newFixture(t)
	leave := f.addServed("Trip/Double_t00.mkv")
	f.play("add Trip/cover.jpg; add Trip/movie.nfo age_rating=0; add " + second)
	leave.At = now.Add(time.Hour)
	f.Must(t, leave)
	f.catchUp()
	f.wantNoPoster(second)
	f.wantAge(second, "none")
}

func TestAgesOfAFilmWithASubtitleDoNotOpenItsNamesake(t *testing.T) {
	const gone, later = "Ogre+(2003)/Ogre+-+A+Puppet+Tale+(2003).mkv", "Ogre+(2003)/Ogre+(2003).mkv"
	f := newFixture(t)
	f.play("add-short " + gone + "; add Ogre+(2003)/movie.nfo title=Ogre:+A+Puppet+Tale date=2003 age_rating=0; delete " + gone + "; add " + later)
	f.wantAge(later, "none")
}

func (f *fixture) wantNoPoster(where string) {
	f.t.Helper()
	for image := range catalog.SidecarsOf(f.View(), f.file(where)).Assign("", catalog.Poster) {
		f.t.Errorf("got the poster %s, which a link would show, want none", image.FileName())
	}
}

func TestAgesApplyAfterAFolderIsTidied(t *testing.T) {
	for _, c := range []struct{ title, gone, stays string }{
		{"Tom+&+Ann", "Tom+&+Ann+(2013)", "Tom.and.Ann.2013.1080p"},
		{"Der+König", "Der+König+(2013)", "Der.Koenig.2013.1080p"},
		{"Ice+II", "Ice.II.2013.720p", "Ice.2.2013.1080p"},
		{"Ice", "Ice_t01", "Ice_t00"},
		{"Ice", "ICE_t00", "Ice+T00-1"},
	} {
		f, dir := newFixture(t), c.title+"+(2013)/"
		f.play("add-short " + dir + c.gone + ".mkv; add " + dir + "movie.nfo date=2013 age_rating=6 title=" + c.title)
		f.play("add " + dir + c.stays + ".mkv; delete " + dir + c.gone + ".mkv")
		f.wantAge(dir+c.stays+".mkv", "6")
	}
	f := newFixture(t)
	f.play("add Ice+(2013)/Ice+(2013).mkv; add-short Ice+(2013)/Bonus+Of+Snow.mkv; add Ice+(2013)/movie.nfo title=Ice:+Part+IV date=2013 age_rating=6")
	f.play("delete Ice+(2013)/Bonus+Of+Snow.mkv")
	f.wantAge("Ice+(2013)/Ice+(2013).mkv", "6")
}

func TestAgesOfAMissingFilmDoNotOpenAnother(t *testing.T) {
	const later = "Ice+(2013)/Gore.mkv"
	t.Run("in another folder", func(t *testing.T) {
		f := newFixture(t)
		f.addMissingFilm("")
		f.play("move Ice+(2013)/movie.nfo B/Ice+(2013)/movie.nfo; add-short B/" + later)
		f.wantAge("B/"+later, "none")
	})
	for name, level := range map[string]int{"in its folder": state.CatalogLevel, "after the upgrade": state.CatalogLevel - 1} {
		t.Run(name, func(t *testing.T) {
			f := newFixtureAt(t, level)
			if f.addMissingFilm(""); level < state.CatalogLevel {
				f.upgrade()
			}
			f.play("add " + later)
			if f.wantAge(later, "none"); f.file(later).AgeProblem() == "" {
				t.Error("got no reason why it is hidden, want one")
			}
		})
	}
}

func TestAgesApplyToTheSuccessorOfAMissingFilm(t *testing.T) {
	const successor, story = "Ice+(2013)/Sun+(2008).mkv", "add Ice+(2013)/Sun+(2008).mkv; add Ice+(2013)/movie.nfo title=Sun date=2008 age_rating=6"
	f := newFixture(t)
	f.addMissingFilm("")
	f.play(story)
	f.wantAge(successor, "6")

	f = newFixture(t)
	film := f.addMissingFilm("; " + story) // a scan adds files first
	f.wantAge(successor, "6")
	f.Must(t, state.MarkMissing{Source: "s1", Files: []state.MediaID{film}})
	f.catchUp()
	f.wantAge(successor, "none")
}

func TestAgesApplyOnceTheDescriptionHasTheYearOfTheNewFilm(t *testing.T) {
	const later = "Ice+(2013)/Sun+(2008).mkv"
	f := newFixture(t)
	f.play("add Ice+(2013)/Ice+(2013).mkv; add Ice+(2013)/movie.nfo title=Ice date=2013 age_rating=0; delete Ice+(2013)/Ice+(2013).mkv; add-short " + later)
	f.wantAge(later, "none")
	f.play("add Ice+(2013)/movie.nfo title=Sun+-+El+Sol date=2008 age_rating=6")
	f.wantAge(later, "6")
}

func TestAgesOfAShortFilmDoNotOpenAnother(t *testing.T) {
	for _, c := range []struct{ short, later string }{{"Lamp Junior (1986)", "Gore"}, {"Lamp", "Gore"}, {"Lamp Junior (1986)", "Gore+(1986)"}} {
		f, later := newFixture(t), "Lamp+Jr+(1986)/"+c.later+".mkv"
		short := f.add("Lamp Jr (1986)/" + c.short + ".mkv")
		short.Content.Duration = 130
		f.Must(t, short)
		f.play("add Lamp+Jr+(1986)/movie.nfo title=Lamp+Jr date=1986 age_rating=0")
		f.Must(t, state.RemoveMedia{Owner: owner, ID: short.ID})
		f.play("add " + later)
		f.wantAge(later, "none")
	}
}

func TestAgesStayDoubtfulWhenAnAdvertisementLeaves(t *testing.T) {
	const other = "Ice+(2013)/Gore.mkv"
	f := newFixture(t)
	clip := f.add("Ice (2013)/Advert.mkv")
	clip.Content.Duration = 30
	f.Must(t, clip)
	f.play("add Ice+(2013)/Ice+(2013).mkv; add " + other + "; add Ice+(2013)/movie.nfo title=Ice date=2013 age_rating=0")
	f.play("delete Ice+(2013)/Advert.mkv; move Ice+(2013)/Ice+(2013).mkv Ice+(2013)/Ice-featurette.mkv")
	f.wantAge(other, "none")
}

func TestAgesOfADescriptionWithoutYearOrTitleStayWithTheirFilm(t *testing.T) {
	for _, c := range []struct{ story, later string }{
		{"add Ice/Ice+(2013).mkv; add Ice/movie.nfo title=Ice age_rating=0; delete Ice/Ice+(2013).mkv", "Ice/Ice+(2010).mkv"},
		{"add Ice/Ice.mkv; add Ice/movie.nfo age_rating=0; delete Ice/Ice.mkv; move-folder Ice Gore", "Gore/Gore.mkv"},
		{"add Ice/Hielo.mkv; add Ice/movie.nfo title=Ice age_rating=0; delete Ice/Hielo.mkv; move-folder Ice Gore", "Gore/Gore.mkv"},
	} {
		f := newFixture(t)
		f.play(c.story + "; add " + c.later)
		f.wantAge(c.later, "none")
	}
}

// A scan moves the files of a renamed folder before it marks the others as missing.
func TestAgesOfAFilmThatIsMissingFromARenamedFolderDoNotOpenAnother(t *testing.T) {
	for _, film := range []string{"Ice+(2013).mkv", "CD1/a.mkv", "BDMV/STREAM/00001.mkv"} {
		f := newFixture(t)
		f.play("add Ice+(2013)/" + film + "; add Ice+(2013)/movie.nfo title=Ice date=2013 age_rating=0")
		moved := state.Placement{ID: f.file("Ice+(2013)/movie.nfo").ID, Path: "Gore/movie.nfo", In: "Gore/movie.nfo"}
		f.Must(t, state.PlaceFiles{Owner: owner, Files: []state.Placement{moved}})
		f.play("add-short Gore/Gore.mkv")
		f.wantAge("Gore/Gore.mkv", "none")
	}
}

func TestAgesApplyToAReleaseOfThatYearUnderAnotherTitle(t *testing.T) {
	const old, better = "Hielo+(2013)/Ice.2013.720p.mkv", "Hielo+(2013)/Ice.2013.1080p.mkv"
	f := newFixture(t)
	f.play("add " + old + "; add Hielo+(2013)/movie.nfo title=Hielo date=2013 age_rating=6")
	f.wantAge(old, "6")
	clip := f.add("Hielo (2013)/Advert.mkv")
	clip.Content.Duration = 30
	f.Must(t, clip)
	f.catchUp()
	f.play("delete Hielo+(2013)/Advert.mkv; add-short Hielo+(2013)/Extras/Making+Of.mkv; remove-folder Hielo+(2013)/Extras; delete " + old + "; add " + better)
	f.wantAge(better, "6")
}

func TestAgesOfAFilmInTheTrashBeforeTheUpgradeDoNotOpenAnother(t *testing.T) {
	f := newFixtureAt(t, state.CatalogLevel-1)
	f.play("add Ice/Ice.mkv; add Ice/movie.nfo title=Ice age_rating=0; trash Ice/Ice.mkv")
	f.upgrade()
	f.play("add-short Ice/Gore.mkv")
	f.wantAge("Ice/Gore.mkv", "none")
}

func TestAgesOfAFilmInTheTrashDoNotOpenAnother(t *testing.T) {
	for _, c := range []struct{ dir, gone, add, later, want string }{
		{"Ice", "Ice+(2013)", "add-short", "Ice+(2012)", "none"},
		{"Ice+(2013)", "Ice+(2013)", "add-short", "Gore", "none"},
		{"Ice+(2013)", "Ice+(2013)", "add", "Gore", "none"},
		{"Ice+(2013)", "Ice+2020-12-24+20-15", "add-short", "Gore", "none"},
		{"Ice+(2013)", "Hielo+(2013)", "add", "Gore+(2013)", "none"},
		{"Ice+(2013)", "Hielo+(2013)", "add", "Ice", "0"},
		{"Ice+(2013)", "Ice+Sing-Along+(2015)", "add", "Gore+(2013)", "none"},
		{"Ice+(2013)", "Ice+(2013)", "add", "Gore+(2013)", "none"},
		{"Gore+(2014)", "Ice+(2013)", "add", "Copy", "none"},
		{"Ice+(2013)", "Ice+(2013)", "add-short", "Ice+(2013)+-+Theatrical", "0"},
		{"Ice+(2013)", "Ice-trailer", "add-short", "Copy", "0"},
	} {
		f, gone, later := newFixture(t), c.dir+"/"+c.gone+".mkv", c.dir+"/"+c.later+".mkv"
		f.play("add " + gone + "; add " + c.dir + "/movie.nfo title=Ice date=2013 age_rating=0; trash " + gone + "; " + c.add + " " + later)
		f.wantAge(later, c.want)
	}
}
