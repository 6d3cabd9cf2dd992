package classify

import (
	"fmt"
	"strings"
	"testing"

	"malla/cluster/state"
)

// testAlbums checks which files share an album. Files with the same letter after " => " must, and others must not.
func testAlbums(t *testing.T, common string, rules ...rule) {
	t.Helper()
	for _, r := range rules {
		t.Run(r.name, func(t *testing.T) {
			files := map[string]map[string]string{}
			for _, line := range r.files {
				file, _, _ := strings.Cut(line, " => ")
				where := audioPath.FindString(file)
				files[where] = tagsIn(common + file[len(where):])
			}
			all, letters := library(files), map[state.AlbumKey]string{}
			for _, line := range r.files {
				file, want, _ := strings.Cut(line, " => ")
				key := all[audioPath.FindString(file)].AlbumKey()
				if letters[key] == "" {
					letters[key] = fmt.Sprintf("%c", 'A'+len(letters))
				}
				if got := letters[key]; got != want {
					t.Errorf("%s: got album %s, want %s", file, got, want)
				}
			}
		})
	}
}

func TestAlbumsNamedLikeTheirBand(t *testing.T) {
	testAlbums(t, "album=Ida, artist=Ida",
		when("the years are in the tags", "Box/a.mp3, date=1970, track=1 => A", "Crate/b.mp3, date=1993, track=2 => B"),
		when("the years are in the folders", "Ida (1970)/a.mp3, track=1 => A", "1993 - Ida/b.mp3, track=2 => B"),
		when("one song has no year", "Box/a.mp3, date=1970 => A", "Crate/a.mp3 => B", "Crate/b.mp3, date=1993 => B"),
		when("one of them has two discs",
			"Box/a.mp3, date=1970 => A", "Crate/CD1/a.mp3, date=1993 => B", "Crate/CD2/a.mp3, date=1993 => B"),
		when("an older song without a year does not join them",
			"Attic/a.mp3 => A", "Box/a.mp3, date=1970 => A", "Crate/a.mp3, date=1993 => B"),
		when("an older song without a release ID does not join them",
			"Attic/a.mp3 => A", "Box/a.mp3, musicbrainz_albumid=x => A", "Crate/a.mp3, musicbrainz_albumid=y => B"),
		when("both are in one folder",
			"Ida/a.mp3, date=1970 => A", "Ida/b.mp3, date=1993 => B", "Ida/c.mp3, date=1970 => A", "Ida/d.mp3, date=1993 => B"),
		when("a collection has songs of two years",
			"Ida/a.mp3, date=1970, track=1 => A", "Ida/b.mp3, date=1993, track=2 => A", "Ida/c.mp3, date=1970, track=3 => A"),
		when("a single came out a year earlier", "Ida/a.mp3, date=1992 => A", "Ida/b.mp3, date=1993 => A"),
		when("the folders differ only in case", "Attic/a.mp3, track=1 => A", "BOX/a.mp3, track=1 => B", "Box/a.mp3, track=1 => C"),
		when("one is in the top folder", "Box/a.mp3, track=1 => A", "a.mp3, track=1 => B"),
	)
}

func TestAlbumDeluxeEdition(t *testing.T) {
	testAlbums(t, "album=Kelp, artist=Ida, date=1993",
		when("the tracks repeat", "Kelp/a.mp3, track=1 => A", "Kelp (Deluxe Edition)/a.mp3, track=1 => B"),
		when("the tracks do not repeat", "Kelp/a.mp3, track=1 => A", "Kelp (Deluxe Edition)/b.mp3, track=12 => B"),
		when("the songs have no numbers", "Kelp/a.mp3 => A", "Kelp [Expanded]/a.mp3 => B", "Kelp - Tour Edition/a.mp3 => C"),
		when("the tag names the edition", "Box/a.mp3 => A", "Box/b.mp3, album=Kelp (Deluxe) => B"),
		when("the tag names the edition in two folders",
			"Kelp (Deluxe)/a.mp3, album=Kelp (Deluxe) => A", "Box/b.mp3, album=Kelp (Deluxe) => A"),
		when("a subfolder belongs to its edition", "Kelp/a.mp3 => A", "Kelp (Deluxe)/a.mp3 => B", "Kelp (Deluxe)/Bonus/b.mp3 => B"),
		when("a bonus disc completes the album", "Kelp/a.mp3, disc=1 => A", "Kelp (Deluxe)/a.mp3, disc=2 => A"),
		when("one release ID wins over the folders",
			"Kelp/a.mp3, musicbrainz_albumid=x => A", "Kelp (Deluxe)/b.mp3, musicbrainz_albumid=x => A"),
	)
}

func TestAlbumDeluxeEditionWithTheSameFiles(t *testing.T) {
	song := func(id state.MediaID, track string) *state.Media {
		return &state.Media{ID: id, Content: state.Content{Kind: "audio", Tags: state.TagsOf(tagsIn("album=Kelp, track=" + track))}}
	}
	got := Editions(map[string][]*state.Media{"Kelp": {song("a", "1")}, "Kelp (Deluxe)": {song("b", "1"), song("c", "2")}})
	if got["a"] != "" || got["b"] == "" || got["c"] != got["b"] {
		t.Errorf("got %v, want an edition for b and c only", got)
	}
}

func TestAlbumGuestArtist(t *testing.T) {
	albumArtist := func(m *state.Media) []any { return []any{m.Song().By()} }
	for _, credit := range []string{
		"Ida feat. Tom", "Ida feat.Tom", "Ida [ft. Tom]", "Ida with Tom", "Ida (with Tom)", "Ida & Tom", "Ida and Tom", "Ida x Tom",
		"Ida vs. Tom", "Ida + Tom", "Ida; Tom", "Ida con Tom",
	} {
		testRules(t, albumArtist,
			when(credit+" as artist",
				"Box/a.mp3, album=Kelp, artist="+credit+" => Ida",
				"Box/b.mp3, album=Kelp, artist=Ida => Ida"),
			when(credit+" as album artist",
				"Box/a.mp3, album=Kelp, album_artist="+credit+" => Ida",
				"Box/b.mp3, album=Kelp, album_artist=Ida => Ida"))
	}
	testRules(t, albumArtist,
		when("a duo has a guest",
			"Box/a.mp3, album=Kelp, artist=Ida & Eve => Ida & Eve",
			"Box/b.mp3, album=Kelp, artist=Ida & Eve & Tom => Ida & Eve"),
		when("a longer name is no guest",
			"Box/a.mp3, album=Kelp, album_artist=Ida => Ida",
			"Box/b.mp3, album=Kelp, album_artist=Ida Withers => Ida Withers"),
		when("repeated tracks are two albums",
			"Box/a.mp3, album=Kelp, album_artist=Ida, track=1 => Ida",
			"Box/b.mp3, album=Kelp, album_artist=Ida & Tom, track=1 => Ida & Tom"),
		when("an untagged song follows the one with the guest",
			"Box/a.mp3, album=Kelp, artist=Ida feat. Tom => Ida",
			"Box/b.mp3, album=Kelp, artist=Ida => Ida",
			"Box/c.mp3 => Ida"),
		when("an untagged song joins a compilation",
			"Box/a.mp3, album=Kelp, artist=Ida, track=1 => Various Artists",
			"Box/b.mp3, album=Kelp, artist=Tom, track=2 => Various Artists",
			"Box/c.mp3, album=Kelp, artist=Eve, track=3 => Various Artists",
			"Box/d.mp3 => Various Artists"),
		when("the song with the guest is in another folder",
			"Box/a.mp3, album=Kelp, artist=Ida, track=1 => Ida",
			"Crate/b.mp3, album=Kelp, artist=Ida feat. Tom, track=2 => Ida"),
		when("the song with the guest is on a second disc",
			"Kelp CD1/a.mp3, album=Kelp, artist=Ida, track=1 => Ida",
			"Kelp CD2/a.mp3, album=Kelp, artist=Ida feat. Tom, track=1 => Ida"),
	)
}
