package classify

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
)

// A rule is one rule of the package, with invented files that show it. Each file is written as
// "path, tag=value, tag=value => result".
type rule struct {
	name  string
	files []string
}

func when(name string, files ...string) rule { return rule{name, files} }

// testRules puts the files of each rule in a library, and compares what describe says of each with its result.
func testRules(t *testing.T, describe func(*state.Media) []any, rules ...rule) {
	t.Helper()
	for _, r := range rules {
		t.Run(r.name, func(t *testing.T) {
			files, want := map[string]map[string]string{}, map[string]string{}
			for _, line := range r.files {
				file, result, _ := strings.Cut(line, " => ")
				where := audioPath.FindString(file)
				files[where], want[where] = tagsIn(file[len(where):]), result
			}
			all := library(files)
			for _, where := range slices.Sorted(maps.Keys(files)) {
				if got := columns(describe(all[where])); got != want[where] {
					t.Errorf("%s: got %q, want %q", where, got, want[where])
				}
			}
		})
	}
}

var audioPath = regexp.MustCompile(`^.*\.(?:mp3|flac)`)

// columns joins values with bars. It writes a dash for an empty text or zero.
func columns(values []any) string {
	var all []string
	for _, value := range values {
		text := fmt.Sprint(value)
		if text == "" || value == 0 {
			text = "-"
		}
		all = append(all, text)
	}
	return strings.Join(all, " | ")
}

func albumArtistYear(m *state.Media) []any {
	s := m.Song()
	return []any{s.Album, s.By(), s.Year}
}

func TestAlbumFolderNames(t *testing.T) {
	testRules(t, albumArtistYear,
		when("the folder is the album and its parent the artist", "Ida Moss/Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a generic parent is no artist", "Reggae/Kelp/a.mp3 => Kelp | - | -"),
		when("a generic folder is no album", "Ida Moss/Downloads/a.mp3 => - | - | -"),
		when("a file without a folder has no album", "a.mp3 => - | - | -"),
		when("a folder with albums below it is no album",
			"Ida Moss/a.mp3 => - | - | -",
			"Ida Moss/Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a sort name is reversed", "Moss, Ida/Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a sort name may have initials", "Moss, Ida K./Kelp/a.mp3 => Kelp | Ida K. Moss | -"),
		when("a longer name with a comma stays", "Moss, Fern and Reed/Kelp/a.mp3 => Kelp | Moss, Fern and Reed | -"),
		when("the artist may precede the title", "Ida Moss - Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("the dash may be long", "Ida Moss – Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("the artist of the parent is dropped from the title", "Ida Moss/IDA MOSS - Kelp/a.mp3 => Kelp | IDA MOSS | -"),
		when("other text before a dash belongs to the title", "Ida Moss/Kelp - Demos/a.mp3 => Kelp - Demos | Ida Moss | -"),
		when("a release names its artist under any parent", "Attic/Ida Moss - Kelp [ALAC]/a.mp3 => Kelp | Ida Moss | -"),
		when("V.A. stands for Various Artists", "V.A. - Kelp/a.mp3 => Kelp | Various Artists | -"),
		when("underscores separate words", "Ida_Moss_-_Low_Tide/a.mp3 => Low Tide | Ida Moss | -"),
		when("a year may precede the title", "Ida Moss/1993 - Kelp/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a leading year may have brackets", "Ida Moss/[2013] - Kelp/a.mp3 => Kelp | Ida Moss | 2013"),
		when("a leading year may end with a dot", "Ida Moss/1993. Kelp/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a leading date belongs to the title", "Ida Moss/1993-04-09 Pier/a.mp3 => 1993-04-09 Pier | Ida Moss | -"),
		when("a year alone is a title", "Ida Moss/1993/a.mp3 => 1993 | Ida Moss | -"),
		when("a year may stand between artist and title", "Ida Moss - 1993 - Kelp/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a year may follow artist and title", "Ida Moss - Kelp - 1993/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a year may stand in brackets", "Ida Moss/Kelp [1993]/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a date in brackets gives the year", "Ida Moss/Kelp (1993-04-09)/a.mp3 => Kelp | Ida Moss | 1993"),
		when("the first of two years counts", "Ida Moss/1993 - Kelp (2013)/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a number below 1900 is no year", "Ida Moss/Kelp (1899)/a.mp3 => Kelp (1899) | Ida Moss | -"),
		when("a number above 2100 is no year", "Ida Moss/Kelp (2101)/a.mp3 => Kelp (2101) | Ida Moss | -"),
		when("a format in brackets is dropped", "Ida Moss/Kelp (96 kHz)/a.mp3 => Kelp | Ida Moss | -"),
		when("a format at the end is dropped", "Attic/Ida Moss - Kelp @ 192k/a.mp3 => Kelp | Ida Moss | -"),
		when("a format without an artist belongs to the title", "Ida Moss/Almost Lossless/a.mp3 => Almost Lossless | Ida Moss | -"),
		when("a narrator in curly brackets is dropped", "Ida Moss/Kelp {Tom Reed}/a.mp3 => Kelp | Ida Moss | -"),
		when("other notes belong to the title", "Ida Moss/Kelp (Demos)/a.mp3 => Kelp (Demos) | Ida Moss | -"),
		when("a name that is only a note stays", "Ida Moss/(1993)/a.mp3 => (1993) | Ida Moss | -"),
		when("a scene release has artist, title and year", "Attic/Ida_Moss-Kelp-EP-1993-FERN/a.mp3 => Kelp | Ida Moss | 1993"),
		when("two hyphens are no scene release", "Ida Moss/Ebb-Flow-1993/a.mp3 => Ebb-Flow-1993 | Ida Moss | -"),
		when("a genre before a release is dropped", "Attic/[Dub] Ida Moss - Kelp - 1993/a.mp3 => Kelp | Ida Moss | 1993"),
	)
}

func TestAlbumTagsOverrideFolders(t *testing.T) {
	testRules(t, albumArtistYear,
		when("an album tag wins over the folder", "Ida Moss/Kelp (1993)/a.mp3, album=Dunes, artist=Tom Reed => Dunes | Tom Reed | -"),
		when("a date tag wins over the folder", "Ida Moss/Kelp (1993)/a.mp3, date=2013 => Kelp | Ida Moss | 2013"),
		when("an album artist tag wins over the folder", "Ida Moss/Kelp/a.mp3, album_artist=Tom Reed => Kelp | Tom Reed | -"),
		when("an untagged song joins the only album of its folder",
			"Attic/Box/a.mp3, album=Kelp, artist=Ida Moss => Kelp | Ida Moss | -",
			"Attic/Box/b.mp3 => Kelp | Ida Moss | -"),
		when("an untagged song joins neither of two albums",
			"Box/a.mp3, album=Kelp, artist=Ida Moss => Kelp | Ida Moss | -",
			"Box/b.mp3, album=Dunes, artist=Tom Reed => Dunes | Tom Reed | -",
			"Box/c.mp3 => Box | - | -"),
		when("an untagged song in a generic folder joins no album",
			"Music/a.mp3, album=Kelp, artist=Ida Moss => Kelp | Ida Moss | -",
			"Music/b.mp3 => - | - | -"),
	)
}

func TestAudiobookFolders(t *testing.T) {
	testRules(t, albumArtistYear,
		when("the folder above a numbered book is its series", "Ida Moss/Coasts/Book 3 - Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a book's number may have a fraction", "Ida Moss/Coasts/Vol. 3.5: Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a numbered book may be directly below its author", "Ida Moss/Band 3 - Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a numbered book may have a year", "Ida Moss/Coasts/Tome 3 - 1993 - Kelp/a.mp3 => Kelp | Ida Moss | 1993"),
		when("a dash in a numbered book's title names no author", "Book 3 - Kelp - A Novel/a.mp3 => Kelp - A Novel | - | -"),
		when("the middle of three folders of audiobooks is a series", "Hörbücher/Ida Moss/Coasts/Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a bare number in a series is dropped", "Audiolibros/Ida Moss/Coasts/3. Kelp/a.mp3 => Kelp | Ida Moss | -"),
		when("a bare number outside a series stays", "Audiobooks/Ida Moss/3 - Kelp/a.mp3 => 3 - Kelp | Ida Moss | -"),
		when("authors in a folder's name are separated", "Audiobooks/Ida Moss, Tom Reed/Kelp/a.mp3 => Kelp | Ida Moss; Tom Reed | -"),
		when("authors who share a last name stay together", "Audiobooks/Ida & Tom Reed/Kelp/a.mp3 => Kelp | Ida & Tom Reed | -"),
		when("authors in a tag are separated among audiobooks",
			"Audiobooks/a.mp3, album=Kelp, artist=Ida Moss & Tom Reed => Kelp | Ida Moss; Tom Reed | -"),
		when("authors in a tag are separated by the genre",
			"Box/a.mp3, album=Kelp, artist=Ida Moss & Tom Reed, genre=Hörbuch => Kelp | Ida Moss; Tom Reed | -"),
		when("the names in a band's folder stay together", "Ida Moss & Tom Reed/Kelp/a.mp3 => Kelp | Ida Moss & Tom Reed | -"),
	)
}

func TestAlbumDiscs(t *testing.T) {
	albumDisc := func(m *state.Media) []any { return []any{m.Song().Album, m.Song().Disc} }
	testRules(t, albumDisc,
		when("disc folders belong to the album above them", "Kelp/Disk 3/a.mp3 => Kelp | 3", "Kelp/disk_04/a.mp3 => Kelp | 4"),
		when("a disc may be named in another language", "Kelp/Disque 3/a.mp3 => Kelp | 3", "Kelp/Диск 4/a.mp3 => Kelp | 4"),
		when("a disc may be named after its medium",
			"Kelp/SACD 1/a.mp3 => Kelp | 1",
			"Kelp/Vinyl 2/a.mp3 => Kelp | 2",
			`Kelp/7" Vinyl 3/a.mp3 => Kelp | 3`,
			"Kelp/LP4/a.mp3 => Kelp | 4",
			"Kelp/Cassette 5/a.mp3 => Kelp | 5",
			"Kelp/Digital Media 6/a.mp3 => Kelp | 6"),
		when("a disc may have a title after a dash", "Kelp/Disco 3 - Demos/a.mp3 => Kelp | 3"),
		when("a disc may have a title in brackets", "Kelp/LP 3 (Demos)/a.mp3 => Kelp | 3"),
		when("a CD may have a title without a dash", "Kelp/CD3 Demos/a.mp3 => Kelp | 3"),
		when("another medium before words is an album", "Ida Moss/Cassette 3 Demos/a.mp3 => Cassette 3 Demos | -"),
		when("a disc needs a number", "Ida Moss/Disco Kelp/a.mp3 => Disco Kelp | -"),
		when("an untitled part is a disc",
			"Kelp/Vol. 1/a.mp3 => Kelp | 1",
			"Kelp/Volume 2/a.mp3 => Kelp | 2",
			"Kelp/Part 3/a.mp3 => Kelp | 3",
			"Kelp/Tape 4/a.mp3 => Kelp | 4",
			"Kelp/Act 5/a.mp3 => Kelp | 5"),
		when("a titled volume is an album", "Ida Moss/Vol. 3 - Kelp/a.mp3 => Kelp | -"),
		when("a disc below a generic folder is an album", "Music/Volume 3/a.mp3, disc=1 => Volume 3 | 1"),
		when("a disc without a parent is an album", "Volume 3/a.mp3, disc=1 => Volume 3 | 1"),
		when("discs form an album beside another album",
			"Kelp/CD3/a.mp3 => Kelp | 3",
			"Kelp/a.mp3 => - | -",
			"Kelp/Demos/a.mp3 => Demos | -"),
		when("a disc may end the folder's name", "Ida Moss/Kelp [Disk 3]/a.mp3 => Kelp | 3"),
		when("a disc may stand inside the folder's name", "Kelp (CD 3) Demos/a.mp3, album=Kelp => Kelp | 3"),
		when("a disc inside a word is none", "Abcd 3/a.mp3 => Abcd 3 | -"),
		when("a disc may end the album tag", "Box/a.mp3, album=Kelp - Disc 3 of 4 => Kelp | 3"),
		when("the album tag's disc wins over disc 1", "Box/a.mp3, album=Kelp CD3, disc=1 => Kelp | 3"),
		when("a disc tag wins over the folder", "Kelp/CD3/a.mp3, disc=4 => Kelp | 4"),
	)
}

func TestAlbumArtists(t *testing.T) {
	albumArtist := func(m *state.Media) []any { return []any{m.Song().By()} }
	testRules(t, albumArtist,
		when("several artists make a compilation",
			"Box/a.mp3, album=Kelp, artist=Ida => Various Artists",
			"Box/b.mp3, album=Kelp, artist=Tom => Various Artists"),
		when("several artists make a compilation without an album tag",
			"Box/a.mp3, artist=Ida => Various Artists",
			"Box/b.mp3, artist=Tom => Various Artists"),
		when("album tags are compared without case",
			"Box/a.mp3, album=Kelp, artist=Ida => Various Artists",
			"Box/b.mp3, album=KELP, artist=Tom => Various Artists"),
		when("one title in two folders is no compilation",
			"Box/a.mp3, album=Kelp, artist=Ida => Ida",
			"Crate/b.mp3, album=Kelp, artist=Tom => Tom"),
		when("the artist of two thirds of the songs has the album",
			"Box/a.mp3, album=Kelp, artist=Ida => Ida",
			"Box/b.mp3, album=Kelp, artist=Ida => Ida",
			"Box/c.mp3, album=Kelp, artist=Tom => Ida"),
		when("three of five songs are too few",
			"Box/a.mp3, album=Kelp, artist=Ida => Various Artists",
			"Box/b.mp3, album=Kelp, artist=Ida => Various Artists",
			"Box/c.mp3, album=Kelp, artist=Ida => Various Artists",
			"Box/d.mp3, album=Kelp, artist=Tom => Various Artists",
			"Box/e.mp3, album=Kelp, artist=Eve => Various Artists"),
		when("guests do not count",
			"Box/a.mp3, album=Kelp, artist=Ida feat. Tom => Ida",
			"Box/b.mp3, album=Kelp, artist=Ida (ft Eve) => Ida"),
		when("the one artist on every song has the album",
			"Box/a.mp3, album=Kelp, artist=Ida & Tom => Ida",
			"Box/b.mp3, album=Kelp, artist=Eve; Ida => Ida",
			"Box/c.mp3, album=Kelp, artist=Ida/Bob => Ida",
			"Box/d.mp3, album=Kelp, artist=Ana,Ida => Ida"),
		when("an artist named twice on a song counts once",
			"Box/a.mp3, album=Kelp, artist=Ida & Ida => Various Artists",
			"Box/b.mp3, album=Kelp, artist=Tom => Various Artists"),
		when("a song without an artist joins the others",
			"Box/a.mp3, album=Kelp, artist=Ida => Ida",
			"Box/b.mp3, album=Kelp => Ida"),
		when("one song's album artist applies to the others",
			"Box/a.mp3, album=Kelp, artist=Ida, album_artist=Eve => Eve",
			"Box/b.mp3, album=Kelp, artist=Tom => Eve"),
		when("two album artists apply to no other song",
			"Box/a.mp3, album=Kelp, album_artist=Ida => Ida",
			"Box/b.mp3, album=Kelp, album_artist=Eve => Eve",
			"Box/c.mp3, album=Kelp, artist=Tom => Tom"),
		when("three distinct tracks beside another album are a compilation",
			"Box/a.mp3, album=Kelp, artist=Ida, track=1 => Various Artists",
			"Box/b.mp3, album=Kelp, artist=Tom, track=2 => Various Artists",
			"Box/c.mp3, album=Kelp, artist=Eve, track=3 => Various Artists",
			"Box/d.mp3, album=Dunes, artist=Bob => Bob"),
		when("two tracks beside another album are no compilation",
			"Box/a.mp3, album=Kelp, artist=Ida, track=1 => Ida",
			"Box/b.mp3, album=Kelp, artist=Tom, track=2 => Tom",
			"Box/d.mp3, album=Dunes, artist=Bob => Bob"),
		when("repeated tracks beside another album are no compilation",
			"Box/a.mp3, album=Kelp, artist=Ida, track=1 => Ida",
			"Box/b.mp3, album=Kelp, artist=Tom, track=2 => Tom",
			"Box/c.mp3, album=Kelp, artist=Eve, track=2 => Eve",
			"Box/d.mp3, album=Dunes, artist=Bob => Bob"),
		when("unnumbered songs beside another album are no compilation",
			"Box/a.mp3, album=Kelp, artist=Ida, track=1 => Ida",
			"Box/b.mp3, album=Kelp, artist=Tom, track=2 => Tom",
			"Box/c.mp3, album=Kelp, artist=Eve => Eve",
			"Box/d.mp3, album=Dunes, artist=Bob => Bob"),
		when("a guest on every song shares the album",
			"Box/a.mp3, album=Kelp, artist=Ida featuring Tom => Ida; Tom",
			"Box/b.mp3, album=Kelp, artist=Ida featuring Tom => Ida; Tom"),
		when("feat. separates artists", "Box/a.mp3, album=Kelp, artist=Ida feat. Tom => Ida; Tom"),
		when("ft separates artists", "Box/a.mp3, album=Kelp, artist=Ida ft Tom => Ida; Tom"),
		when("a slash between spaces separates artists", "Box/a.mp3, album=Kelp, artist=Ida / Tom => Ida; Tom"),
		when("a slash without spaces belongs to the name", "Box/a.mp3, album=Kelp, artist=Ebb/Flow => Ebb/Flow"),
		when("an album artist tag is not split", "Box/a.mp3, album=Kelp, artist=Ida / Tom, album_artist=Ida / Tom => Ida / Tom"),
	)
}

func TestSongFileNames(t *testing.T) {
	discTrackArtistTitle := func(m *state.Media) []any {
		s := m.Song()
		return []any{s.Disc, s.Track, s.Artist, s.Title}
	}
	testRules(t, discTrackArtistTitle,
		when("a leading number is the track", "Kelp/07 Fog.mp3 => - | 7 | - | Fog", "Kelp/8) Ebb.mp3 => - | 8 | - | Ebb"),
		when("underscores separate words", "Kelp/07_Low_Tide.mp3 => - | 7 | - | Low Tide"),
		when("a number alone is the track", "Kelp/7.mp3 => - | 7 | - | -", "Kelp/8.mp3 => - | 8 | - | -"),
		when("a disc may precede the track", "Kelp/03-07 Fog.mp3 => 3 | 7 | - | Fog"),
		when("hundreds are discs", "Kelp/107 Fog.mp3 => 1 | 7 | - | Fog", "Kelp/301 Ebb.mp3 => 3 | 1 | - | Ebb"),
		when("hundreds are tracks beside a lower number", "Kelp/007 Fog.mp3 => - | 7 | - | Fog", "Kelp/301 Ebb.mp3 => - | 301 | - | Ebb"),
		when("hundreds are tracks if one is round", "Kelp/300 Fog.mp3 => - | 300 | - | Fog", "Kelp/301 Ebb.mp3 => - | 301 | - | Ebb"),
		when("a disc has fewer than 50 tracks", "Kelp/349 Fog.mp3 => - | 349 | - | Fog", "Kelp/350 Ebb.mp3 => - | 350 | - | Ebb"),
		when("a concert tape ends with disc and track", "Kelp/pier-d3t07.mp3 => 3 | 7 | - | -", "Kelp/pier-d3t08.mp3 => 3 | 8 | - | -"),
		when("the number of a single song belongs to its title", "Kelp/17 Gulls.mp3 => - | - | - | -"),
		when("the number of a single song is its track before a dash", "Kelp/17 - Gulls.mp3 => - | 17 | - | Gulls"),
		when("numbers are no tracks unless all songs have one", "Kelp/17 Gulls.mp3 => - | - | - | -", "Kelp/Fog.mp3 => - | - | - | -"),
		when("the folder's artist is dropped from the title", "Ida/Kelp/07 - Ida - Fog.mp3 => - | 7 | Ida | Fog"),
		when("other text before a dash belongs to the title", "Ida/Kelp/07 - Fog - Demo.mp3 => - | 7 | Ida | Fog - Demo"),
		when("numbered songs may each name an artist",
			"Kelp/07 Ida - Fog.mp3 => - | 7 | Ida | Fog",
			"Kelp/08 Tom - Ebb.mp3 => - | 8 | Tom | Ebb"),
		when("a dash in only some names gives no artist",
			"Kelp/07 Fog - Demo.mp3 => - | 7 | - | Fog - Demo",
			"Kelp/08 Ebb.mp3 => - | 8 | - | Ebb"),
		when("a song outside an album may start with its artist", "Music/Ida - Fog.mp3 => - | - | Ida | Fog"),
		when("a title tag turns the file name off", "Kelp/07 Fog.mp3, title=Ebb => - | - | - | Ebb"),
		when("track and disc tags win over the file name", "Kelp/3-07 Fog.mp3, track=9, disc=2 => 2 | 9 | - | Fog"),
		when("Various Artists is no artist of a song", "VA - Kelp/07 Fog.mp3 => - | 7 | - | Fog"),
	)
}

func TestEditionNames(t *testing.T) {
	edition := func(m *state.Media) []any { return []any{m.Guessed.Map()[state.EditionTag]} }
	testRules(t, edition,
		when("a later edition is named after its year",
			"Box/a.mp3, album=Kelp, date=1993 => -",
			"Crate/a.mp3, album=Kelp, date=2013 => 2013"),
		when("an edition of the same year is named after its folder",
			"Box/a.mp3, album=Kelp, date=1993, track=1 => -",
			"Crate/a.mp3, album=Kelp, date=1993, track=1 => Crate"),
		when("other tracks in another folder complete the album",
			"Box/a.mp3, album=Kelp, track=1 => -",
			"Crate/a.mp3, album=Kelp, track=2 => -"),
		when("songs of the same year complete the album",
			"Box/a.mp3, album=Kelp, date=1993 => -",
			"Crate/a.mp3, album=Kelp, date=1993 => -"),
		when("the same track on another disc completes the album",
			"Box/a.mp3, album=Kelp, track=1, disc=1 => -",
			"Crate/a.mp3, album=Kelp, track=1, disc=2 => -"),
		when("two release IDs are two editions",
			"Box/a.mp3, album=Kelp, track=1, musicbrainz_albumid=x => -",
			"Crate/a.mp3, album=Kelp, track=2, musicbrainz_albumid=y => Crate"),
		when("one release ID wins over two years",
			"Box/a.mp3, album=Kelp, date=1993, musicbrainz_albumid=x => -",
			"Crate/a.mp3, album=Kelp, date=2013, musicbrainz_albumid=x => -"),
		when("songs without a year complete the album",
			"Box/a.mp3, album=Kelp, date=1993 => -",
			"Crate/a.mp3, album=Kelp => -"),
		when("a repeated track alone does not split a folder",
			"Box/a.mp3, album=Kelp, track=1 => -",
			"Box/b.mp3, album=Kelp, track=1 => -"),
		when("four years do not split a folder",
			"Box/a.mp3, album=Kelp, track=1, date=1993 => -",
			"Box/b.mp3, album=Kelp, track=1, date=1994 => -",
			"Box/c.mp3, album=Kelp, track=1, date=1995 => -",
			"Box/d.mp3, album=Kelp, track=1, date=1996 => -"),
	)
}
