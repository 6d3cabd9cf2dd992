package sidecar

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

// checkTags compares the named tags of a file. An empty value means that the tag is absent.
func checkTags(t *testing.T, text string, want nfoTags) {
	t.Helper()
	got := NFO([]byte(text))
	for name, value := range want {
		if got[name] != value {
			t.Errorf("%s of %.300q: got %q, want %q", name, text, got[name], value)
		}
	}
}

func episodeXML(number int, fields string) string {
	return fmt.Sprintf("<episodedetails><season>1</season><episode>%d</episode>%s</episodedetails>\n", number, fields)
}

func TestNFOKinds(t *testing.T) {
	for want, texts := range map[string][]string{
		MovieNFO: {
			"<movie/>", "<MOVIE></MOVIE>", "<musicvideo><artist>A</artist></musicvideo>", "<x><mpaa>R</mpaa></x>",
			"<movie/>\x00\x00\x00",
			"<videodb><movie><title>A</title></movie></videodb>", "<ABC> presents\n<movie><title>A</title></movie>",
			`<!DOCTYPE movie><movie xmlns="urn:x"><title>A</title></movie>` + "\nGreetings <3 to <ALL>\x1a",
		},
		SeriesNFO:  {"<?xml version='1.0'?>\n<!-- by a tool -->\n<tvshow><title>A</title></tvshow>"},
		SeasonNFO:  {"<season><seasonnumber>1</seasonnumber></season>"},
		EpisodeNFO: {episodeXML(1, ""), "<xbmcmultiepisode>" + episodeXML(1, "") + "</xbmcmultiepisode>"},
		MusicNFO:   {"<album><artist>A</artist></album>", "<artist><name>A</name></artist>"},
		NotesNFO: {
			"", " \r\n", "\ufeff", "  ABC presents\n  Video: x264", "<<<--- ABC --->>>\n Video: x264", "<ABC>\n presents\n<3",
			"<ABC presents a film\nEnjoy",
			"<!------ ABC ------!>\n Video: x264", "Named <artist> - <album> - <title>.", "https://www.imdb.com/title/tt0000101/",
			"\xdb\xdb\xb2\xb1\xb0 ABC \xb0\xb1\xb2\xdb\r\n\x1b[0m\x1aSAUCE00" + strings.Repeat("\x00", 100),
			`<?xml version="1.0"?><MediaInfo><media><track type="General"><Title>A</Title><Movie>A</Movie></track></media></MediaInfo>`,
			"<Mediainfo><File><track><Title>A", "<html><head><title>Not found</title></head><body><p>Sorry",
		},
	} {
		for _, text := range texts {
			checkTags(t, text, nfoTags{KindTag: want, DamagedTag: ""})
			if got := NFO([]byte(text))["title"]; want == NotesNFO && got != "" {
				t.Errorf("title of %q: got %q, want none", text, got)
			}
		}
	}
}

func TestNFOSloppyText(t *testing.T) {
	for written, want := range map[string]string{
		"Salt & pepper.":                             "Salt & pepper.",
		"3 &times; 4 &rarr; 12 &copyright;":          "3 × 4 → 12 &copyright;",
		"See https://example.org/?a=1&b=2&copy=3.":   "See https://example.org/?a=1&b=2&copy=3.",
		"We <3 boats, and 2 < 3.":                    "We <3 boats, and 2 < 3.",
		"A pasted\x0b line\x1b.":                     "A pasted line.",
		"A pasted&#x1B; line &#55357;&#56832;&#146;": "A pasted line 😀’",
		"<![CDATA[Salt & <b>pepper</b>.]]>":          "Salt & pepper.",
		`A <a href="x">link</a> to <Nobody>.`:        "A link to <Nobody>.",
		`If a<b and <c d="e`:                         `If a<b and <c d="e`,
		"One<!-- remark --> ]]> <?":                  "One ]]> <?",
	} {
		for _, version := range []string{"1.0", "1.1"} {
			text := `<?xml version="` + version + `" encoding="UTF-8"?><movie><plot>` + written +
				" The end.</plot><genre>Drama</genre><mpaa>R</mpaa></movie>"
			checkTags(t, text, nfoTags{"age_rating": "R", DamagedTag: ""})
			if got := Describe([]byte(text)); got.Plot != want+" The end." || !slices.Equal(got.Genres,
				[]string{"Drama"}) || got.AgeRating != "R" {
				t.Errorf("%q: got %+v, want the plot %q, Drama and R", written, got, want+" The end.")
			}
		}
	}
}

func TestNFODates(t *testing.T) {
	for fields, want := range map[string]string{
		"<year>0</year><premiered>2009-12-17</premiered>":                             "2009-12-17",
		"<premiered>0001-01-01</premiered><year>2009</year>":                          "2009",
		"<aired>1969-12-31</aired><year>2009</year>":                                  "2009",
		"<premiered>17.12.2009</premiered><year>2009</year>":                          "2009",
		"<premiered>12/17/2009</premiered>":                                           "2009",
		"<premiered>2009-12-17</premiered><year>2009</year><aired>1969-12-31</aired>": "2009-12-17",
		"<aired>2009-12-17T20:15:00Z</aired>":                                         "2009-12-17",
		"<aired>20091217</aired>":                                                     "2009",
		"<aired>2009-00-00</aired>":                                                   "2009",
		"<releasedate>2010-01-02</releasedate><year>2009</year>":                      "2009",
		"<releasedate>17 December 2009</releasedate>":                                 "2009",
		"<premiered>1970-01-01</premiered><year>1970</year>":                          "1970",
		"<aired>1970-01-15</aired>":                                                   "1970-01-15",
		"<aired>31.12.1969</aired><premiered>1601-01-01</premiered><year>9999</year>": "",
		"<year>-1</year><year>12009</year><aired>17.12.09</aired>":                    "",
	} {
		checkTags(t, "<movie>"+fields+"</movie>", nfoTags{"date": want})
	}
}

func TestNFOIDs(t *testing.T) {
	const film, imdb = "<movie><title>Read</title></movie>", "https://www.imdb.com/title/tt0000101/"
	for _, c := range []struct {
		text string
		want nfoTags
	}{
		{imdb, nfoTags{"imdb": "tt0000101"}},
		{"tt0000101\r\n", nfoTags{"imdb": "tt0000101"}},
		{"| IMDb....: <http://m.IMDb.com/de/title/tt0000101> |", nfoTags{"imdb": "tt0000101"}},
		{"https://www.themoviedb.org/movie/102-a-film\n" + imdb, nfoTags{"tmdb": "102", "imdb": "tt0000101"}},
		{film + "\n" + imdb, nfoTags{"title": "Read", "imdb": "tt0000101"}},
		{imdb + "\n" + film, nfoTags{"title": "Read", "imdb": "tt0000101"}},
		{"https://www.thetvdb.com/?tab=series&id=105", nfoTags{"tvdb": "105"}},
		{"<tvshow/>https://thetvdb.com/dereferrer/series/105 https://www.themoviedb.org/tv/7", nfoTags{"tvdb": "105", "tmdb": "7"}},
		{"<movie><imdbid>tt0000007</imdbid></movie>" + imdb, nfoTags{"imdb": "tt0000007"}},
		{`<movie><id TMDB="5" IMDB="tt0000007"/></movie>`, nfoTags{"tmdb": "5", "imdb": "tt0000007"}},
		{`<movie><id moviedb="themoviedb">5</id></movie>`, nfoTags{"tmdb": "5"}},
		{"https://thetvdb.com/series/1899 https://notimdb.com/title/tt0000101", nfoTags{}},
		{"<movie><plot>A remake of " + imdb + "</plot></movie> https://www.themoviedb.org/tv/7", nfoTags{}},
		{"<movie><id>4321</id></movie>", nfoTags{}},
		{`<movie><id>4321</id><uniqueid type="unknown" default="true">4321</uniqueid></movie>`, nfoTags{}},
		{`<tvshow><id>4321</id><uniqueid type="unknown" default="true">4321</uniqueid></tvshow>`, nfoTags{}},
	} {
		got := NFO([]byte(c.text))
		if delete(got, KindTag); !maps.Equal(got, c.want) {
			t.Errorf("%q: got %v, want %v", c.text, got, c.want)
		}
	}
}

func TestNFONumbers(t *testing.T) {
	for text, want := range map[string][3]string{
		episodeXML(20240131, ""):                                {"1", "20240131", ""},
		episodeXML(123456789, ""):                               {"1", "", ""},
		episodeXML(3, "<episodenumberend>5</episodenumberend>"): {"1", "3", "5"},
		episodeXML(3, "<episodenumberend>0</episodenumberend>"): {"1", "3", ""},
		episodeXML(1, "") + episodeXML(2, ""):                   {"1", "1", "2"},

		"<xbmcmultiepisode>" + episodeXML(2, "") + episodeXML(1, "") + "</xbmcmultiepisode>":          {"1", "1", "2"},
		episodeXML(9, "") + "<episodedetails><season>2</season><episode>1</episode></episodedetails>": {"1", "9", ""},
		"<episodedetails><season>00</season><episode>07</episode></episodedetails>":                   {"0", "7", ""},
		"<episodedetails><season>-1</season><episode>-1</episode></episodedetails>":                   {},
		"<season><seasonnumber>2</seasonnumber></season>":                                             {"2", "", ""},
		"<tvshow><season>3</season><episode>30</episode></tvshow>":                                    {},
	} {
		checkTags(t, text, nfoTags{"season_number": want[0], "episode_sort": want[1], "episode_last": want[2], DamagedTag: ""})
	}
}

func TestNFOCharsets(t *testing.T) {
	for _, c := range []struct {
		declared string
		written  encoding.Encoding
		title    string
	}{
		{"windows-1251", charmap.Windows1251, "Я"},
		{"ISO-8859-2", charmap.ISO8859_2, "Łódź"},
		{"iso-8859-15", charmap.ISO8859_15, "5 €"},
		{"ISO-8859-1", charmap.Windows1252, "It’s"},
		{"IBM850", charmap.CodePage850, "Año"},
		{"Shift_JIS", japanese.ShiftJIS, "乱"},
		{"GB2312", simplifiedchinese.GBK, "谢谢"},
		{"GB2312", unicode.UTF8, "卧虎藏龙"},
		{"ISO-8859-1", unicode.UTF8, "Amélie"},
		{"windows-1251", unicode.UTF8BOM, "Amélie"},
		{"UTF-8", charmap.Windows1252, "Amélie"},
		{"UTF-16", unicode.UTF8, "Amélie"},
		{"unicode", charmap.Windows1252, "Amélie"},
		{"no-such", unicode.UTF8, "Amélie"},
		{"UTF-8", unicode.UTF16(unicode.BigEndian, unicode.UseBOM), "乱"},
		{"UTF-16", unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "乱"},
	} {
		text := `<?xml version="1.0" encoding="` + c.declared + `"?><movie><title>` + c.title + "</title></movie>"
		text, err := c.written.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		checkTags(t, text, nfoTags{"title": c.title, DamagedTag: ""})
	}
}

func TestNFOHasThePlotsOfAllEpisodes(t *testing.T) {
	text := episodeXML(1, "<plot>One.</plot>") + episodeXML(2, "<outline>Two.</outline>") + episodeXML(3, "<plot>Two.</plot>")
	if got, want := Describe([]byte(text)).Plot, "One.\n\nTwo."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
