package organizer

import (
	"testing"

	"malla/cluster/state"
)

// guess gives a song the derived tags that an older version would.
func (f *fixture) guess(where string, tags map[string]string) {
	f.t.Helper()
	f.Must(f.t, state.GuessTags{Guesses: []state.DerivedTags{{ID: f.file(where).ID, Tags: state.TagsOf(tags)}}})
}

func TestMigrationKeepsWhatLinksShow(t *testing.T) {
	f := newFixtureAt(t, beforeCatalog)
	f.do("add In/1.mp3", "add In/2.mp3", "add In/3.mp3", "add In/memo.mp3 artist=Ana album=Soup")
	for _, where := range []string{"In/1.mp3", "In/2.mp3", "In/3.mp3"} {
		f.guess(where, map[string]string{"artist": "Old", "album": "Rule"})
	}
	link := f.mustShare("In/1.mp3")
	f.play("trash In/3.mp3")
	f.wantShared(link, "In/1.mp3 In/2.mp3")
	f.upgrade()
	f.catchUp()
	f.wantTag("In/1.mp3", "album", "Soup")
	f.wantShared(link, "In/1.mp3 In/2.mp3")
	f.play("restore In/3.mp3")
	f.wantShared(link, "In/1.mp3 In/2.mp3 In/3.mp3")
}

func TestMigrationRepairsEmptiedLinksIfCertain(t *testing.T) {
	for name, c := range map[string]struct {
		derived map[string]string
		want    string
	}{
		"it became a sampler":       {map[string]string{"album_artist": "Various Artists"}, "A/1.mp3"},
		"it may be another edition": {map[string]string{state.EditionTag: "2005"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixtureAt(t, beforeCatalog)
			f.do("add A/1.mp3 artist=Ana album=Soup", "add A/2.mp3 artist=Bob album=Soup")
			link := f.mustShare("A/1.mp3")
			f.guess("A/1.mp3", c.derived)
			f.guess("A/2.mp3", c.derived)
			f.wantShared(link, "")
			f.upgrade()
			f.catchUp()
			f.wantShared(link, c.want)
		})
	}
}

func TestMigrationDoesNotOpenASeriesWhoseFirstEpisodesAreAllowed(t *testing.T) {
	f := newFixtureAt(t, beforeCatalog)
	f.play("add Sea/tvshow.nfo age_rating=16; add Sea/Sea+S01E01.mkv; add Sea/Sea+S01E02.mkv")
	f.play("edit Sea/Sea+S01E01.mkv age_rating=6; edit Sea/Sea+S01E02.mkv age_rating=6")
	f.upgrade()
	f.catchUp()
	f.play("add Sea/Sea+S01E03.mkv")
	f.wantAge("Sea/Sea S01E03.mkv", "16")
}

func TestMigrationRecordsTheRatingOfAWholeSeries(t *testing.T) {
	f := newFixtureAt(t, beforeCatalog)
	f.play("add Sea/tvshow.nfo age_rating=6; add Sea/Sea+S01E01.mkv; add Sea/Sea+S01E02.mkv")
	f.play("edit Sea/Sea+S01E01.mkv age_rating=16; edit Sea/Sea+S01E02.mkv age_rating=16; add Sea/Sea+S01E03.mkv")
	f.upgrade()
	f.catchUp()
	f.play("add Sea/Sea+S01E04.mkv")
	f.wantAge("Sea/Sea S01E03.mkv", "16")
	f.wantAge("Sea/Sea S01E04.mkv", "16")
}

func TestMigrationKeepsAnAlbumOfConversions(t *testing.T) {
	f := newFixtureAt(t, beforeCatalog)
	f.do("add A/1.mp3 artist=Ana album=Soup", "add 1_converted.mp3 artist=Ana album=Soup")
	conversion := f.file("1_converted.mp3")
	conversion.From = "forgotten"
	if got, want := originalOf(f.View(), conversion), f.file("A/1.mp3").ID; got != want {
		t.Errorf("got the original %q, want %q", got, want)
	}
	f.do("edit A/1.mp3 album=Masters")
	if got := originalOf(f.View(), conversion); got != "" {
		t.Errorf("got the original %q from another album, want none", got)
	}
}
