package naming

import (
	"fmt"
	"strings"
	"testing"
)

// names are as people and programs write them: path | kind | title | year | season | episode | version, part or time.
const names = `
The Matrix (1999).mkv | film | The Matrix | 1999 | | |
1917 (2019).mkv | film | 1917 | 2019 | | |
1917.2019.2160p.UHD.BluRay.x265-GRP.mkv | film | 1917 | 2019 | | | 2160p
2012.2009.1080p.mkv | film | 2012 | 2009 | | | 1080p
2012 (2009)/2012.mkv | film | 2012 | 2009 | | |
1984.mkv | film | 1984 | | | |
Films/1984.mkv | film | 1984 | | | |
2014 A Long Winter 1987.mkv | film | 2014 A Long Winter | 1987 | | |
Blade Runner 2049.mkv | film | Blade Runner 2049 | | | |
Blade.Runner.2049.2017.1080p.BluRay.mkv | film | Blade Runner 2049 | 2017 | | | 1080p
Blade Runner (1982) - The Final Cut.mkv | film | Blade Runner | 1982 | | | The Final Cut
Arrival (2016)/Arrival (2016) - 2160p.mkv | film | Arrival | 2016 | | | 2160p
Aliens (1986) {edition-Special Edition}.mkv | film | Aliens | 1986 | | | Special Edition
The.Two.Towers.2002.EXTENDED.1080p.mkv | film | The Two Towers | 2002 | | | EXTENDED, 1080p
Troy EXTENDED (2004) 2160p.mkv | film | Troy | 2004 | | | EXTENDED, 2160p
Amélie (2001) {tmdb-194}.mkv | film | Amélie | 2001 | | | tmdb-194
Parasite (2019) [imdbid-tt6751668].mkv | film | Parasite | 2019 | | | imdbid-tt6751668
(500) Days of Summer (2009).mkv | film | (500) Days of Summer | 2009 | | |
[REC] (2007).mkv | film | [REC] | 2007 | | |
E.T. the Extra-Terrestrial (1982).mkv | film | E.T. the Extra-Terrestrial | 1982 | | |
The_French_Dispatch.mkv | film | The French Dispatch | | | |
1993 - Jurassic Park.mkv | film | Jurassic Park | 1993 | | |
Kill Bill Vol. 1 (2003).mkv | film | Kill Bill Vol. 1 | 2003 | | |
Dune Part Two 2024 1080p WEB-DL.mkv | film | Dune Part Two | 2024 | | | 1080p
Gone with the Wind (1939) cd1.avi | film | Gone with the Wind | 1939 | | | part 1
Heat (1995)/title_t03.mkv | film | Heat | 1995 | | |
Arrival (2016)/Arrival (2016)-trailer.mp4 | extra | Arrival | 2016 | | |
Arrival (2016)/Featurettes/Making Of.mkv | extra | Arrival | 2016 | | |
Arrival.2016.1080p-sample.mkv | extra | Arrival | 2016 | | | 1080p
Birthday 2019.mp4 | film | Birthday | 2019 | | |
24 S01E01.mkv | episode | 24 | | 1 | 1 |
The 4400 S01E02.mkv | episode | The 4400 | | 1 | 2 |
The.100.S03E09.mkv | episode | The 100 | | 3 | 9 |
Babylon 5 - 1x02.mkv | episode | Babylon 5 | | 1 | 2 |
S.W.A.T.2017.S02E03.720p.HDTV.mkv | episode | S.W.A.T. | 2017 | 2 | 3 | 720p
1923 (2022)/Season 01/1923.S01E01.mkv | episode | 1923 | 2022 | 1 | 1 |
Hunter x Hunter S01E05.mkv | episode | Hunter x Hunter | | 1 | 5 |
House of Cards (US) - 1x03 - Chapter 3.avi | episode | House of Cards (US) | | 1 | 3 |
Monk - S02E05-E06 - Two Cases.mp4 | episode | Monk | | 2 | 5-6 |
Friends S10E17E18.mkv | episode | Friends | | 10 | 17-18 |
Bones - 5x04x05x06.avi | episode | Bones | | 5 | 4-6 |
firefly s01e05-1080p.mkv | episode | firefly | | 1 | 5 | 1080p
Chernobyl S01E01 1-23-45 [Bluray-1080p].mkv | episode | Chernobyl | | 1 | 1 | 1080p
MythBusters S2009E05.mkv | episode | MythBusters | | 2009 | 5 |
Dark (2017)/Season 1/S01E05.mkv | episode | Dark | 2017 | 1 | 5 |
Breaking Bad/Season 2/03 - Bit by a Dead Bee.mkv | episode | Breaking Bad | | 2 | 3 |
La casa de papel/Temporada 3/Episodio 4.mkv | episode | La casa de papel | | 3 | 4 |
Vis a vis - Temporada 4 [HDTV][Cap.408].avi | episode | Vis a vis | | 4 | 8 |
Chernobyl (2019)/Chernobyl.E03.1080p.mkv | episode | Chernobyl | 2019 | 1 | 3 | 1080p
Doctor Who (2005)/Season 00/Doctor Who (2005) - S00E01.mkv | episode | Doctor Who | 2005 | 0 | 1 |
Doctor Who (2005)/Specials/The Christmas Invasion.mkv | episode | Doctor Who | 2005 | 0 | |
Sherlock S02E01 part 1.mkv | episode | Sherlock | | 2 | 1 | part 1
The Daily Show - 2012-03-02.mkv | episode | The Daily Show | | | 2012-03-02 |
[Group] Title - 07 (1080p).mkv | episode | Title | | | 7 | 1080p
[SubsPlease] One Piece - 1071v2 (1080p) [A1B2C3D4].mkv | episode | One Piece | | | 1071 | 1080p
Naruto - 120-121.mkv | episode | Naruto | | | 120-121 |
VID_20260711_183011.mp4 | own | VID_20260711_183011 | | | | 2026-07-11 18:30:11
IMG_2034.MOV | own | IMG_2034 | | | |
PXL_20250102_101112345.mp4 | own | PXL_20250102_101112345 | | | | 2025-01-02 10:11:12
WhatsApp Video 2024-05-03 at 12.33.11.mp4 | own | WhatsApp Video 2024-05-03 at 12.33.11 | | | | 2024-05-03 12:33:11
VID-20240503-WA0012.mp4 | own | VID-20240503-WA0012 | | | | 2024-05-03
Alien 3 (1992).mkv | film | Alien 3 | 1992 | | |
The Italian Job (1969).mkv | film | The Italian Job | 1969 | | |
Se7en.1995.mkv | film | Se7en | 1995 | | |
Films/Alien/Alien.1979.mkv | film | Alien | 1979 | | |
Series/The Wire/Season 3/The Wire - S03E11 - Middle Ground.mkv | episode | The Wire | | 3 | 11 |
Rocky 2 1979 720p.mkv | film | Rocky 2 | 1979 | | | 720p
Ocean's Eleven (2001).mkv | film | Ocean's Eleven | 2001 | | |
`

func TestNames(t *testing.T) { testNames(t, names) }

func testNames(t *testing.T, names string) {
	t.Helper()
	for row := range strings.SplitSeq(strings.Trim(names, "\n"), "\n") {
		path, want, _ := strings.Cut(row, " | ")
		got := Parse(path, 2027)
		season, episode, year := "", got.Date, ""
		if got.Season != None {
			season = fmt.Sprint(got.Season)
		}
		if got.Episode != None {
			episode = fmt.Sprint(got.Episode)
		}
		if got.Last > got.Episode {
			episode += fmt.Sprint("-", got.Last)
		}
		if got.Year > 0 {
			year = fmt.Sprint(got.Year)
		}
		rest := append(got.IDs, got.Versions...)
		if got.Part > 0 {
			rest = append(rest, fmt.Sprint("part ", got.Part))
		}
		if got.Time != "" {
			rest = append(rest, got.Time)
		}
		text := strings.Join(strings.Fields(strings.Join([]string{got.Kind, got.Title, year, season, episode, strings.Join(rest, ", ")}, " | ")), " ")
		if want = strings.Join(strings.Fields(want), " "); strings.TrimSpace(text) != strings.TrimSpace(want) {
			t.Errorf("%s\n is   %s\n want %s", path, text, want)
		}
	}
}

func FuzzOf(f *testing.F) {
	for row := range strings.SplitSeq(strings.Trim(names, "\n"), "\n") {
		path, _, _ := strings.Cut(row, " | ")
		f.Add(path)
	}
	for _, path := range rulePaths() {
		f.Add(path)
	}
	f.Fuzz(func(t *testing.T, path string) {
		if got := Parse(path, 2027); got.Kind == "" || got.Title == "" && strings.Trim(path, `/\`) != "" || got.Last < got.Episode && got.Episode != None {
			t.Errorf("%q is %+v", path, got)
		}
	})
}

func TestEpisodesHaveNames(t *testing.T) {
	for path, want := range map[string]string{
		"Babylon 5 - 1x02 - Soul Hunter.mkv":                           "Babylon 5|Soul Hunter",
		"The.Office.S02E03.The.Fire.1080p.BluRay.mkv":                  "The Office|The Fire",
		"Dark/Staffel 1/01 - Geheimnisse.mkv":                          "Dark|Geheimnisse",
		"Dark/Staffel 1/Geheimnisse.mkv":                               "Dark|Geheimnisse",
		"Dark/Season 1/S01E02.mkv":                                     "Dark|",
		"Planet Earth (2006)/Planet Earth S01E01-E02 (2160p x265).mkv": "Planet Earth|",
		"S01E02.mkv": "S01E02|", // of which series, nobody knows
		"Dark.S01E02.Lies.FRENCH.HDTV.x264-ABC.mkv": "Dark|Lies",
		"Dark/Season 2/Dark S02E06 - Trailer.mkv":   "Dark|Trailer",
		"Dark/2x05 - Dark - Lost and Found.avi":     "Dark|Lost and Found",
		"TV/Planet Earth/Islands.mkv":               "Planet Earth|Islands",
		"Dark (2017)/Dark - 02 - Lies.mkv":          "Dark|Lies",
		"Monk - S02E02 - Pilot (14-01-2008).avi":    "Monk|Pilot",
	} {
		if got := Parse(path, 2027); got.Title+"|"+got.Name != want {
			t.Errorf("%s is %s|%s, want %s", path, got.Title, got.Name, want)
		}
	}
}
