package sidecar

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"malla/node/nodetest/suite"
)

func TestNFOAgeRatings(t *testing.T) {
	film := func(fields string) string { return "<movie>" + fields + "</movie>" }
	mild, strict := episodeXML(1, "<mpaa>TV-PG</mpaa>"), episodeXML(2, "<mpaa>TV-MA</mpaa>")
	var many string
	for i := range 200 {
		many += episodeXML(i, fmt.Sprintf("<mpaa>Rated PG for reason %d</mpaa>", i))
	}
	for _, c := range []struct {
		name, text string
		want       int
	}{
		{"the second episode is stricter", mild + strict, 17},
		{"each episode has a declaration", `<?xml version="1.0"?>` + mild + `<?xml version="1.0"?>` + strict, 17},
		{"the episodes are wrapped", "<xbmcmultiepisode>" + mild + strict + "</xbmcmultiepisode>", 17},
		{"the plot has a heart", episodeXML(1, "<plot>We <3 boats.</plot><mpaa>TV-MA</mpaa>"), 17},
		{"a rating of Australia", episodeXML(1, "<mpaa>MA15+</mpaa>"), 15},
		{"a rating of Canada", episodeXML(1, "<mpaa>CA:18A</mpaa>"), 18},
		{"the element is repeated", film("<mpaa>G</mpaa><mpaa/><MPAA>R</MPAA><mpaa>NR</mpaa>"), 17},
		{"a custom rating overrides", film("<mpaa>R</mpaa><customrating>6</customrating>"), 6},
		{"it overrides only its episode", episodeXML(1, "<customrating>6</customrating>") + strict, 17},
		{"NR does not override", film("<customrating>NR</customrating><mpaa>R</mpaa>"), 17},
		{"certification stands in for NR", film("<mpaa>NR</mpaa><certification>DE:16</certification>"), 16},
		{"mpaa overrides certification", film("<mpaa>PG</mpaa><certification>US:PG / MY:P13x</certification>"), 10},
		{"a rating is commented out", film("<!-- <mpaa>R</mpaa> --><mpaa>G</mpaa>"), 0},
		{"a rating is nested", film("<mpaa>G</mpaa><info><mpaa>R</mpaa></info>"), 17},
		{"a rating is behind the end", film("<mpaa>G</mpaa>") + "<mpaa>R</mpaa>", 17},
		{"the list would be too long", many + strict, 17},
		{"one of many is unknown", many + episodeXML(1, "<mpaa>gory</mpaa>"), notUnderstood},
		{"one episode is unknown", mild + episodeXML(2, "<mpaa>gory</mpaa>"), notUnderstood},
		{"it is unknown in the same country", episodeXML(1, "<mpaa>DE:6</mpaa>") + episodeXML(2, "<mpaa>DE:gory</mpaa>"), notUnderstood},
		{"a rating is too long", film("<mpaa>G for " + strings.Repeat("a", 2000) + "</mpaa>"), notUnderstood},
		{"a rating has elements", film("<mpaa><us>R</us></mpaa>"), notUnderstood},
	} {
		tags := NFO([]byte(c.text))
		rating := tags["age_rating"]
		if got := ageOrNot(rating); got != c.want || IsUnrated(rating) || len(rating) >= maxValue || tags[DamagedTag] != "" {
			t.Errorf("%s: got %d from %v, want %d from a short rating, and no damage", c.name, got, tags, c.want)
		}
	}
	if got := Describe([]byte(mild + strict)).AgeRating; got != "TV-MA" {
		t.Errorf("label of two episodes: got %q, want TV-MA", got)
	}
}

func TestNFODamaged(t *testing.T) {
	const start = "<movie><title>A</title>"
	noise := make([]byte, 4096)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise) // cannot fail
	for text, want := range map[string]nfoTags{
		start:                     {"title": "A"},
		start + "<tmdbid>94":      {"title": "A", "tmdb": ""},
		start + "<mpaa>1":         {"age_rating": "? 1"},
		start + "<mpaa R</mpaa>":  {"title": "A"},
		episodeXML(1, "") + "<ep": {KindTag: EpisodeNFO},

		start + "mpaa>R</mpaa></movie>":                                        {"title": "A"},
		start + "<mpaa>G<year>2001</year></movie>":                             {"age_rating": "? G"},
		start + "<plot>B<year>2001</year><mpaa>R</mpaa></movie>":               {"date": "2001", "age_rating": "R"},
		start + "<plot><!-- B</plot><mpaa>R</mpaa></movie>":                    {"age_rating": "R"},
		start + "<plot><![CDATA[B</plot><mpaa>R</mpaa></movie>":                {"age_rating": "R"},
		start + "<plot><!--</plot><mpaa>R</mpaa><plot>--></plot></movie>":      {"title": "A"},
		start + "<plot><![CDATA[</plot><mpaa>R</mpaa><plot>]]></plot></movie>": {"title": "A"},
		start + strings.Repeat("\x00", 512) + "</movie>":                       {"title": "A"},
		episodeXML(1, "") + strings.Repeat("\x00", 512):                        {KindTag: EpisodeNFO},
		"<xbmcmultiepisode>" + episodeXML(1, ""):                               {"episode_sort": "1"},

		`<?xml version="1.0"?>`:          {KindTag: NotesNFO},
		"<title>A</title><mpaa>R</mpaa>": {KindTag: NotesNFO},
		strings.Repeat("\x00", 4096):     {KindTag: NotesNFO},
		strings.Repeat("\xff", 4096):     {KindTag: NotesNFO},
		string(noise):                    {KindTag: NotesNFO},
	} {
		want[DamagedTag] = "1"
		checkTags(t, text, want)
	}
}

// strictFiles have an age rating of 18, and a place for a plot.
var strictFiles = []string{
	"<movie><mpaa>G</mpaa><plot>%s</plot><mpaa>FSK 18</mpaa><!-- end --><outline><![CDATA[B]]></outline></movie>",
	`<?xml version="1.0" encoding="UTF-8" standalone="yes"?>` + "\n<tvshow>\n <plot>%s</plot>\n <mpaa>18</mpaa>\n</tvshow>",
	"<!-- by a tool -->\n<xbmcmultiepisode>" + episodeXML(1, "<mpaa>G</mpaa><plot>%[1]s</plot>") +
		episodeXML(2, "<plot>%[1]s</plot><mpaa>18</mpaa>") + "</xbmcmultiepisode>",
	`<video xmlns:a="urn:a" b='c'><mpaa>18</mpaa><plot>%s</plot></video>`,
}

// endsPlot matches a text that is more than a plot. It can make a complete file with other ratings.
var endsPlot = regexp.MustCompile(`(?is)<.*/.*plot\s*/?>`)

// checkStrict checks that a file with an age rating of 18 does not pass for a milder or an unrated one.
func checkStrict(t *testing.T, text string) {
	t.Helper()
	tags := NFO([]byte(text))
	rating := tags["age_rating"]
	if years, ok := Age(rating); tags[DamagedTag] == "" && (IsUnrated(rating) || ok && years < 18) {
		t.Errorf("%q: got %v, want the age 18 or damage", text, tags)
	}
}

var awkwardPlots = []string{
	"Plain.", "We <3 it", "<!--", "--> <!--", "<![CDATA[", "]]> <![CDATA[", "<?php", `<a href="`, "</movie>",
	"</tvshow>", "<actor>", "&#",
	"<customrating>G</customrating>", "</episodedetails></xbmcmultiepisode>", "<movie>", "<mpaa>", "\x00\xff", "<plot>", "<mediainfo>",
}

func TestNFOKeepsStrictRatingWhereverCut(t *testing.T) {
	suite.Slow(t)
	wide := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder()
	for _, file := range strictFiles {
		for _, plot := range awkwardPlots {
			text := fmt.Sprintf(file, plot)
			for n := range len(text) {
				checkStrict(t, text[:n+1])
			}
		}
		text, _ := wide.String(fmt.Sprintf(file, "Plain."))
		for n := len("\xff\xfe"); n < len(text); n++ {
			checkStrict(t, text[:n+1])
		}
	}
}

func FuzzNFOKeepsStrictRating(f *testing.F) {
	for i, plot := range awkwardPlots {
		f.Add(plot, uint(i), uint(i*7))
	}
	f.Fuzz(func(t *testing.T, plot string, file, cut uint) {
		text := fmt.Sprintf(strictFiles[file%uint(len(strictFiles))], plot)
		ends := endsPlot.MatchString(printable(plot))
		if !ends || !strings.Contains(strings.ToLower(printable(plot)), "customrating") {
			checkStrict(t, text)
		}
		if !ends {
			checkStrict(t, text[:1+cut%uint(len(text))])
		}
	})
}

func FuzzNFO(f *testing.F) {
	f.Add([]byte("<movie><title>x</title>"))
	f.Add([]byte(`<?xml version="1.0" encoding="gbk"?>` + episodeXML(1, "<aired>1.2.2003</aired><mpaa>DE:6 / R</mpaa>") +
		"imdb.com/title/tt0000001"))
	date := regexp.MustCompile(`^(?:(?:18|19|20)\d\d(?:-\d\d-\d\d)?)?$`)
	f.Fuzz(func(t *testing.T, data []byte) {
		Describe(data)
		if tags := NFO(data); tags[KindTag] == "" || len(tags["age_rating"]) >= maxValue || !date.MatchString(tags["date"]) {
			t.Errorf("%q: got %v, want a kind, a short age rating and a plausible date", data, tags)
		}
	})
}

// repetitions are the pieces of large files that would make a careless parser quadratic.
var repetitions = []string{
	"<", "<!--", "<![CDATA[", "<a ", "<x>", "</x>", "<x/>", `<x y="`, "&", "&#1;", "<plot>", "<mpaa>R</mpaa>",
	"<mpaa>a,b/c for d</mpaa>",
	"</movie><movie><mpaa>R</mpaa>", "<id a=b/>", "http://",
}

func largeNFO(piece string, size int) []byte {
	return []byte("<movie>" + strings.Repeat(piece, size/len(piece)-len("<movie>")))
}

func TestNFOMemoryIsLinear(t *testing.T) {
	allocated := func(data []byte) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		NFO(data)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	const small, factor, slack = 8 << 10, 8, 1 << 20
	for _, piece := range repetitions {
		most := 3*factor*allocated(largeNFO(piece, small)) + slack
		if got := allocated(largeNFO(piece, factor*small)); got > most {
			t.Errorf("%q: got %d bytes, want at most %d", piece, got, most)
		}
	}
}

func BenchmarkNFOLargest(b *testing.B) {
	for _, piece := range repetitions {
		data := largeNFO(piece, MaxNFO)
		b.Run(piece, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				NFO(data)
			}
		})
	}
}
