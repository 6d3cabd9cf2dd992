package sidecar

import (
	"maps"
	"reflect"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
)

func TestNFO(t *testing.T) {
	for text, want := range map[string]map[string]string{
		"\ufeff<?xml version=\"1.0\" encoding=\"windows-1252\"?>\n<movie><title>Amélie</title><set><title>No</title></set>" +
			"<year>2001</year></movie>\nhttps://example.invalid/tt0211915": {KindTag: MovieNFO, "title": "Amélie", "date": "2001"},
		"<episodedetails><title>One &amp; Two</title><season>1</season><episode>1</episode></episodedetails><episodedetails>" +
			"<title>Two</title></episodedetails>": {KindTag: EpisodeNFO, "title": "One & Two", "season_number": "1",
			"episode_sort": "1"},
		"<tvshow>\n <title>Dark<br></title>\n <premiered>2017-12-01</premiered>": {KindTag: SeriesNFO, DamagedTag: "1",
			"title": "Dark", "date": "2017-12-01"},
		"ÜÜ Release notes ÜÜ": {KindTag: NotesNFO},
		"":                    {KindTag: NotesNFO},
	} {
		if got := NFO([]byte(text)); !maps.Equal(got, want) {
			t.Errorf("%q has %v, want %v", text, got, want)
		}
	}
}

type nfoTags = map[string]string

func TestNFOFacts(t *testing.T) {
	for _, c := range []struct {
		writer, text string
		want         nfoTags
	}{
		{"Jellyfin", "<movie><mpaa>DE-12</mpaa>\n<imdbid>tt0113277</imdbid><tmdbid>949</tmdbid><set>Año</set>" +
			"<id>tt0113277</id><rating>7.9</rating></movie>",
			nfoTags{"imdb": "tt0113277", "tmdb": "949", "collection": "Año", "age_rating": "DE-12", "score": "7.9"}},
		{"Jellyfin, a series", "<tvshow><imdb_id>tt5753856</imdb_id><id>334824</id><mpaa>TV-MA</mpaa>" +
			"<customrating>12</customrating></tvshow>",
			nfoTags{"imdb": "tt5753856", "tvdb": "334824", "age_rating": "12"}},
		{"Kodi, with TMDB as its scraper", `<tvshow><id>70523</id>` +
			`<uniqueid type="tmdb" default="true">70523</uniqueid></tvshow>`, nfoTags{"tmdb": "70523"}},
		{"old Kodi", `<movie><uniqueid type="unknown">tt0113277</uniqueid><set/><rating>0.000000</rating></movie>`,
			nfoTags{"imdb": "tt0113277"}},
		{"Radarr", "<movie><id>949</id><set>\n<name>A &amp; B</name><overview/></set></movie>", nfoTags{"collection": "A & B"}},
		{"tinyMediaManager", `<movie><tmdbId> 949 </tmdbId><uniqueid type="tmdbSet">5</uniqueid><mpaa/>` +
			`<certification>ES:A</certification><actor><tvdbid>7</tvdbid></actor></movie>`,
			nfoTags{"tmdb": "949", "age_rating": "ES:A"}},
		{"somebody, with invalid IDs", `<movie><imdbid>https://example.invalid/tt0113277</imdbid><tmdbid>-1</tmdbid>` +
			`<tvdbid>1/../2</tvdbid><id moviedb="allocine">5</id></movie>`, nfoTags{}},
	} {
		c.want[KindTag] = c.text[1:strings.Index(c.text, ">")]
		wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(c.text)
		for _, text := range []string{c.text, wide, "\ufeff" + strings.ReplaceAll(c.text, "\n", "\r\n"),
			strings.ReplaceAll(c.text, "ñ", "\xf1")} {
			if got := NFO([]byte(text)); !maps.Equal(got, c.want) {
				t.Errorf("%s: %q has %v, want %v", c.writer, text, got, c.want)
			}
		}
	}
}

func TestDescribe(t *testing.T) {
	const kodi = `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<movie>
  <ratings>
    <rating name="metacritic" max="100"><value>76</value></rating>
    <rating name="imdb" max="10" default="true"><value>8,3</value><votes>12</votes></rating>
    <rating name="trakt"><value>0.0</value></rating>
    <rating name="broken"><value>NaN</value></rating>
  </ratings>
  <outline>Short.</outline>
  <plot><![CDATA[A [B]thief[/B] & a
     detective.<br>]]>Both <i>lose</i>.[CR]Año</plot>
  <tagline>A saga</tagline>
  <mpaa>DE:FSK 16 / DE:16</mpaa>
  <genre>Crime / Drama</genre><genre/><genre>Crime</genre>
  <set><name>Not a person</name></set>
  <credits>Ana</credits><writer>Ana</writer><director>Ana</director>
  <actor><name>Ben</name><role>Neil</role><thumb>http://example.invalid/ben.jpg</thumb></actor>
  <actor><role>Nobody</role></actor>
</movie>`
	want := Description{
		Plot: "A thief & a\ndetective.\nBoth lose.\nAño", Tagline: "A saga", Genres: []string{"Crime", "Drama"}, AgeRating: "FSK 16",
		Ratings: []Rating{{"imdb", 8.3}, {"metacritic", 7.6}}, People: []Person{{"Ana", "director", ""}, {"Ana", "writer",
			""}, {"Ben", "actor", "Neil"}},
	}
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(kodi)
	for how, text := range map[string]string{
		"clean": kodi, "on Windows": "\ufeff" + strings.ReplaceAll(kodi, "\n", "\r\n"), "in UTF-16": wide,
		"in Windows-1252": strings.ReplaceAll(kodi, "ñ", "\xf1"),
		"with an address": "\n" + kodi + "\nhttps://example.invalid/?a=1&b=2", "cut off": strings.TrimSuffix(kodi, "</movie>"),
	} {
		if got := Describe([]byte(text)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s (-want +got):\n%s", how, gocmp.Diff(want, got))
		}
	}
	if got := NFO([]byte(kodi))["genre"]; got != "Crime; Drama" {
		t.Errorf("lists get the genres %q, want \"Crime; Drama\"", got)
	}
	large := Describe([]byte("<movie><plot>" + strings.Repeat("é", maxPlot) + "</plot><director>" + strings.Repeat("<a>", 100_000)))
	if len(large.Plot) != maxPlot+len("…") || len(large.People) > 0 {
		t.Errorf("a large file has a plot of %d bytes, and %v, want %v Plot and no People", len(large.Plot), large.People, maxPlot+len("…"))
	}
}
