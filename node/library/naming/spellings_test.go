package naming

import "testing"

// spellings are the ways in which people and programs write one name; the columns are those of
// [names].
var spellings = map[string]string{
	"films": `
[Group] Show Name - Movie 1 [BD 720p].mkv | film | Show Name - Movie 1 | | | | 720p
[Group] Show Name Movie (2014) [1080p].mkv | film | Show Name Movie | 2014 | | | 1080p
Film.Name.2010.1080p.BluRay.x264.DTS-GRP.mkv | film | Film Name | 2010 | | | 1080p
Film Name (2010) [1080p] [BluRay] [YTS.MX].mp4 | film | Film Name | 2010 | | | 1080p
Film.Name.2010.1080p.BluRay.x264-[YTS.AM].mp4 | film | Film Name | 2010 | | | 1080p
Film Name [2010].mkv | film | Film Name | 2010 | | |
Film Name 2010.mkv | film | Film Name | 2010 | | |
Film.Name.(2010).mkv | film | Film Name | 2010 | | |
Film Name (2010) (1080p BluRay x265 HEVC 10bit AAC 5.1 GRP).mkv | film | Film Name | 2010 | | | 1080p
Film_Name_2010_German_DL_1080p.mkv | film | Film Name | 2010 | | | 1080p
Film.Name.German.2010.AC3.BDRip.x264-GRP.mkv | film | Film Name | 2010 | | |
Film.Name.German.AC3D.5.1.DVDRip.XviD.avi | film | Film Name | | | |
Film.Name.Part.2.2010.720p.mkv | film | Film Name Part 2 | 2010 | | | 720p
Film Name 2 - The Return (2010).mkv | film | Film Name 2 - The Return | 2010 | | |
Film Name - The Return.mkv | film | Film Name - The Return | | | |
www.example.com - Film.Name.2010.BRRip.x264.mkv | film | Film Name | 2010 | | |
[www.site.org] Film Name 2010 HDRip.mkv | film | Film Name | 2010 | | |
Film.Name.2010.DVDRip.XviD.CD1-GRP.avi | film | Film Name | 2010 | | | part 1
Film Name/CD1/film.avi | film | Film Name | | | |
Film.Name.1080p.mkv | film | Film Name | | | | 1080p
Film.Name.3D.HSBS.1080p.mkv | film | Film Name | | | | 1080p
2010 - Film Name.mkv | film | Film Name | 2010 | | |
(2010) Film Name.mkv | film | Film Name | 2010 | | |
[2010] Film Name.mkv | film | Film Name | 2010 | | |
Films/Collection/01 - Film Name (2010).mkv | film | Film Name | 2010 | | |
Star Wars Episode IV A New Hope (1977).mkv | film | Star Wars Episode IV A New Hope | 1977 | | |
Star Wars Episode 4 A New Hope (1977).mkv | film | Star Wars Episode 4 A New Hope | 1977 | | |
Star.Wars.Episode.4.A.New.Hope.1977.1080p.BluRay.mkv | film | Star Wars Episode 4 A New Hope | 1977 | | | 1080p
Ocean's 11.mkv | film | Ocean's 11 | | | |
'71 (2014).mkv | film | '71 | 2014 | | |
#Alive (2020).mkv | film | #Alive | 2020 | | |
¡Three Amigos! (1986).mkv | film | ¡Three Amigos! | 1986 | | |
mpeg2.ts | film | mpeg2 | | | |
Apollo 13 (1995).mkv | film | Apollo 13 | 1995 | | |
District 9.mkv | film | District 9 | | | |
Room 237.mkv | film | Room 237 | | | |
Films/Room 237/Room 237.mkv | film | Room 237 | | | |
21 Jump Street (2012).mkv | film | 21 Jump Street | 2012 | | |
12 Monkeys (1995).mkv | film | 12 Monkeys | 1995 | | |
12 Angry Men/12 Angry Men.mkv | film | 12 Angry Men | | | |
127.Hours.2010.720p.mkv | film | 127 Hours | 2010 | | | 720p
3-10 to Yuma (2007).mkv | film | 3-10 to Yuma | 2007 | | |
50-50.2011.mkv | film | 50-50 | 2011 | | |
10,000 BC (2008).mkv | film | 10,000 BC | 2008 | | |
2 Fast 2 Furious (2003).mkv | film | 2 Fast 2 Furious | 2003 | | |
Se7en/Se7en.mkv | film | Se7en | | | |
The.Italian.Job.2003.mkv | film | The Italian Job | 2003 | | |
The.French.Connection.1971.1080p.mkv | film | The French Connection | 1971 | | | 1080p
The Darjeeling Limited (2007).mkv | film | The Darjeeling Limited | 2007 | | |
The Darjeeling Limited 2007 1080p.mkv | film | The Darjeeling Limited | 2007 | | | 1080p
Lost.In.Translation.2003.mkv | film | Lost In Translation | 2003 | | |
Dual (2022).mkv | film | Dual | 2022 | | |
Uncut Gems (2019).mkv | film | Uncut Gems | 2019 | | |
Uncut.Gems.2019.1080p.mkv | film | Uncut Gems | 2019 | | | 1080p
[REC] 2007 1080p.mkv | film | [REC] | 2007 | | | 1080p
Films/9/9.mkv | film | 9 | | | |
Show Name Movies/Show Name Movie 1.mkv | film | Show Name Movie 1 | | | |
Kids Movies/Up (2009).mkv | film | Up | 2009 | | |
2012-05-14 Show Name.mkv | own | 2012-05-14 Show Name | | | | 2012-05-14
2019-12-24 Weihnachten.mp4 | own | 2019-12-24 Weihnachten | | | | 2019-12-24
Urlaub 2019/2019-08-03 Strand.mp4 | own | 2019-08-03 Strand | | | | 2019-08-03
Films/Film City (BluRay) (2005)/Film.City.2005.BDRip.mkv | film | Film City | 2005 | | |
Film Name-French-DvdRip-2008.avi | film | Film Name | 2008 | | |
Film Name - Part 2 - (2011).mkv | film | Film Name - Part 2 | 2011 | | |
Film Name (1080p) 2010.mkv | film | Film Name | 2010 | | | 1080p
Film.Name.UNRATED.DC.2010.720p.mkv | film | Film Name | 2010 | | | UNRATED, 720p
Film Name {2010}.mkv | film | Film Name | 2010 | | |
[ www.example.net ] -Film.Name.2010.720p.mkv | film | Film Name | 2010 | | | 720p
[ www.example.net ] - Film.Name.2010.720p.mkv | film | Film Name | 2010 | | | 720p
FILM.NAME.2010.MULTi.1080p.mkv | film | FILM NAME | 2010 | | | 1080p
Film_Name(2010)DVDRip.avi | film | Film Name | 2010 | | |
Film.Name.iTALiAN.LD.TELESYNC.XviD.avi | film | Film Name | | | |
Film.Name.Criterion.Edition.(1985).CD2.avi | film | Film Name | 1985 | | | Criterion Edition, part 2
Film Name (Special Edition) (1985).mkv | film | Film Name | 1985 | | | Special Edition
Film Name Special Edition (1985).mkv | film | Film Name | 1985 | | | Special Edition
Film.Name.(Other.Title).(2000).(Special.Edition).CD1of2.DVDRip.avi | film | Film Name | 2000 | | | Special Edition, part 1
Film Name - Other Title (2000).mkv | film | Film Name - Other Title | 2000 | | |
Film, The (2000).mkv | film | The Film | 2000 | | |
Film Name, The.mkv | film | The Film Name | | | |
Le.Film.VF.DVDRip.avi | film | Le Film | | | |
Film Name II (2000).mkv | film | Film Name II | 2000 | | |
Film.Name.III.2000.avi | film | Film Name III | 2000 | | |
Film Name 2000 AD (1999).mkv | film | Film Name 2000 AD | 1999 | | |
Film Name vs Other (2000) BDRip.mkv | film | Film Name vs Other | 2000 | | |
Film.Name.VHSRip.avi | film | Film Name | | | |
Film Name [imdbid-tt1234567] - 1080p.mkv | film | Film Name | | | | imdbid-tt1234567, 1080p
Film Name (2000) [tmdbid-123]/Film Name (2000) [tmdbid-123] - [1080p].mkv | film | Film Name | 2000 | | | tmdbid-123, 1080p
Film Name (2000)/Film Name (2000) - 4K HDR.mkv | film | Film Name | 2000 | | | 4K
Film Name (2000)/Film Name (2000) - part1.mkv | film | Film Name | 2000 | | | part 1
Film Name (2000)/Film Name (2000)-cd1.mkv | film | Film Name | 2000 | | | part 1
Film Name (2000)/VIDEO_TS/VTS_01_1.VOB | film | Film Name | 2000 | | |
Film Name (2000)/BDMV/STREAM/00001.m2ts | film | Film Name | 2000 | | |
Show Name Collection/Film Name (2000)/Film Name.mkv | film | Film Name | 2000 | | |
`,
	"episodes": `
Show Name - s02e04-e06 - Title.mkv | episode | Show Name | | 2 | 4-6 |
Show.Name.S01.E05.Title.720p.mkv | episode | Show Name | | 1 | 5 | 720p
Show Name 1x02 1x03 Title.avi | episode | Show Name | | 1 | 2-3 |
Show Name/Season 1/Show Name.1x02.avi | episode | Show Name | | 1 | 2 |
Show.Name.2x02.Title.HDTV.XviD.avi | episode | Show Name | | 2 | 2 |
Show Name - [02x04] - Title.avi | episode | Show Name | | 2 | 4 |
Show_Name.102.Title.avi | episode | Show Name | | 1 | 2 |
Show.Name.E02.Title.mkv | episode | Show Name | | 1 | 2 |
Show Name - S2011E02 - Title.mkv | episode | Show Name | | 2011 | 2 |
Show Name (2011) S02E03.mkv | episode | Show Name | 2011 | 2 | 3 |
Show.Name.2011.S02E03.mkv | episode | Show Name | 2011 | 2 | 3 |
Show Name 2011-11-23.mkv | episode | Show Name | | | 2011-11-23 |
Show.Name.2011.11.23.Guest.Name.HDTV.x264-GRP.mkv | episode | Show Name | | | 2011-11-23 |
Show Name 23.11.2011.mkv | episode | Show Name | | | 2011-11-23 |
Show Name 11-23-2011.mkv | episode | Show Name | | | 2011-11-23 |
Show Name - Season 2 - Episode 5 - Title.mkv | episode | Show Name | | 2 | 5 |
[Group] Show Name - 12v2 [BD 1080p] [ABCD1234].mkv | episode | Show Name | | | 12 | 1080p
[Group]_Show_Name_12_[720p].mkv | episode | Show Name | | | 12 | 720p
[Group] Show Name S2 - 05 [1080p].mkv | episode | Show Name | | 2 | 5 | 1080p
[Group] Show Name S02E05 [1080p].mkv | episode | Show Name | | 2 | 5 | 1080p
[Group] Show Name 2nd Season - 05 [1080p].mkv | episode | Show Name | | 2 | 5 | 1080p
[Group] Show Name Season 2 - 05 (1080p).mkv | episode | Show Name | | 2 | 5 | 1080p
Show Name - 1x01-02 - Title.mkv | episode | Show Name | | 1 | 1-2 |
Show Name S01E01E02E03.mkv | episode | Show Name | | 1 | 1-3 |
Show Name S01E01-03.mkv | episode | Show Name | | 1 | 1-3 |
Show.Name.S01E01-E03.720p.mkv | episode | Show Name | | 1 | 1-3 | 720p
Show.Name.S03.COMPLETE.720p/Show.Name.S03E02.mkv | episode | Show Name | | 3 | 2 |
Star Wars/Star Wars Episode 5 The Empire Strikes Back.mkv | episode | Star Wars | | 1 | 5 |
Show Name/Season 01/01.mkv | episode | Show Name | | 1 | 1 |
Show Name/Season 01/01 Title.mkv | episode | Show Name | | 1 | 1 |
Show Name/Season 01/1. Title.mkv | episode | Show Name | | 1 | 1 |
Show Name/Season 01/E01.mkv | episode | Show Name | | 1 | 1 |
Show Name/Season 01/101.mkv | episode | Show Name | | 1 | 1 |
Show Name/Season 01/Show Name 101 - Title.mkv | episode | Show Name | | 1 | 1 |
Show Name/S01/Show Name - 01.mkv | episode | Show Name | | 1 | 1 |
Show Name/Specials/S00E01 - Title.mkv | episode | Show Name | | 0 | 1 |
Show Name/Season 1/Show Name S01E01 (1).mkv | episode | Show Name | | 1 | 1 |
Show Name/1. Staffel/02 - Folge.mkv | episode | Show Name | | 1 | 2 |
Show Name/Show Name - Season 1/02 - Title.mkv | episode | Show Name | | 1 | 2 |
Show Name Season 1/02 - Title.mkv | episode | Show Name | | 1 | 2 |
Show Name S01/02 - Title.mkv | episode | Show Name | | 1 | 2 |
Show Name (2010) S01 1080p BluRay/Show Name S01E02.mkv | episode | Show Name | 2010 | 1 | 2 |
TV Shows/Show Name/Show Name - 02.mkv | episode | Show Name | | | 2 |
TV Shows/Show Name/02.mkv | episode | Show Name | | | 2 |
TV Shows/Show Name/Show Name 2x02.mkv | episode | Show Name | | 2 | 2 |
TV Shows/Show Name/Title of Episode.mkv | episode | Show Name | | | |
TV Shows/Planet Earth II/Islands.mkv | episode | Planet Earth II | | | |
Show.Name.Part.1.HDTV.mkv | episode | Show Name | | 1 | 1 |
Show Name Part 1 of 3.mkv | episode | Show Name | | 1 | 1 |
Show Name 1of6 Title.avi | episode | Show Name | | 1 | 1 |
Show Name (1 of 6) Title.avi | episode | Show Name | | 1 | 1 |
Show.Name.2of6.Title.PDTV.avi | episode | Show Name | | 1 | 2 |
Show Name #12 Title.mkv | episode | Show Name | | 1 | 12 |
Show Name - Ep01 - Title.mkv | episode | Show Name | | 1 | 1 |
Show Name Ep.01-02.mkv | episode | Show Name | | 1 | 1-2 |
Show Name Episode 01 Title.mkv | episode | Show Name | | 1 | 1 |
Show Name - Episode 01 - Title.mkv | episode | Show Name | | 1 | 1 |
Show Name e01.mkv | episode | Show Name | | 1 | 1 |
Show Name S1E1.mkv | episode | Show Name | | 1 | 1 |
Show Name S1 Ep1 Title.mkv | episode | Show Name | | 1 | 1 |
Show Name S1.E1.mkv | episode | Show Name | | 1 | 1 |
Show Name s1-e1.mkv | episode | Show Name | | 1 | 1 |
Show Name S01-E01.mkv | episode | Show Name | | 1 | 1 |
Show Name Temporada 1 Capitulo 2.avi | episode | Show Name | | 1 | 2 |
Show Name T1E02.avi | episode | Show Name | | 1 | 2 |
Show Name T01xE02.avi | episode | Show Name | | 1 | 2 |
Show Name Cap 102.avi | episode | Show Name | | 1 | 2 |
Show Name [HDTV][Cap.102][Castellano].avi | episode | Show Name | | 1 | 2 |
Show Name - Temporada 1 [HDTV][Cap.102_103].avi | episode | Show Name | | 1 | 2 |
Series/Show.Name.S1E2.mp4 | episode | Show Name | | 1 | 2 |
Series/Show/1/02.avi | episode | Show | | 1 | 2 |
Series/Show/1/Show 02.avi | episode | Show | | 1 | 2 |
Downloads/Show.Name.S01E01.mkv | episode | Show Name | | 1 | 1 |
[Group] Show Name [01][1080p][CHS].mkv | episode | Show Name | | | 1 | 1080p
【Group】Show Name [01][1080p].mkv | episode | Show Name | | | 1 | 1080p
[Group&Other][Show_Name_2nd_Season][12][BIG5][1080P].mp4 | episode | Show Name | | 2 | 12 | 1080P
[Group] Show Name (TV) - 05 [DVD].mkv | episode | Show Name | | | 5 |
[Group] Show Name - 05-06 [1080p].mkv | episode | Show Name | | | 5-6 | 1080p
[Group] Show Name - Episode 05 [1080p].mkv | episode | Show Name | | 1 | 5 | 1080p
[Group] Show Name Ep05 [1080p].mkv | episode | Show Name | | 1 | 5 | 1080p
[Group] 11eyes - 01 [1080p].mkv | episode | 11eyes | | | 1 | 1080p
[Group] 86 - 05 [1080p].mkv | episode | 86 | | | 5 | 1080p
Show Name 05 VOSTFR.mkv | episode | Show Name | | | 5 |
Show.Name.05.VOSTFR.720p.mkv | episode | Show Name | | | 5 | 720p
Show Name - 1x05 - VO.mkv | episode | Show Name | | 1 | 5 |
Show.Name.S01E05.Part.1.mkv | episode | Show Name | | 1 | 5 | part 1
Show.Name.S01.Part.1.E05.mkv | episode | Show Name | | 1 | 5 |
Show Name [1x05] Title.mkv | episode | Show Name | | 1 | 5 |
Show Name.5x05.Title.HDTV.XviD-GRP.[site.org].avi | episode | Show Name | | 5 | 5 |
Series/Show/Show.05.Title.[site.org].avi | episode | Show | | | 5 |
Series/Show Name/Season 2/Show.Name.2x05.Title.HDTV.[site.org].avi | episode | Show Name | | 2 | 5 |
Show.Name.(2009).S06E05.mkv | episode | Show Name | 2009 | 6 | 5 |
Show Name - s01e05 - 1080p.mkv | episode | Show Name | | 1 | 5 | 1080p
Show.Name.2015.05.12.S02E13.mkv | episode | Show Name | | 2 | 13 |
Show.Name.Saison.2.Episode.5.FRENCH.mkv | episode | Show Name | | 2 | 5 |
Show.Name.S02.Ep.05.mkv | episode | Show Name | | 2 | 5 |
Show Name - Folge 5 - Titel.mkv | episode | Show Name | | 1 | 5 |
Show Name.S02E05.Title.(1080p).[Group].mkv | episode | Show Name | | 2 | 5 | 1080p
Show Name - S02 - E05 - Title.mkv | episode | Show Name | | 2 | 5 |
Show Name - S02.E05 - Title.mkv | episode | Show Name | | 2 | 5 |
Show Name/Volume 2/Show Name - 05.mkv | episode | Show Name | | | 5 |
Show Name 14.05.2012.mkv | episode | Show Name | | | 2012-05-14 |
Show Name (14 May 2012).mkv | episode | Show Name | | | 2012-05-14 |
Show Name - 20120514 - Title.mkv | episode | Show Name | | | 2012-05-14 |
Show.Name.20120514.mkv | episode | Show Name | | | 2012-05-14 |
Show.Name.2x05.Title.WS.PDTV.XviD.avi | episode | Show Name | | 2 | 5 |
Show Name - 1x02 - Title (HDTV) (LOL).avi | episode | Show Name | | 1 | 2 |
Show.Name.1x02-03.Title.avi | episode | Show Name | | 1 | 2-3 |
Show Name 1 x 02 Title.avi | episode | Show Name | | 1 | 2 |
Show Name (1x02) Title.avi | episode | Show Name | | 1 | 2 |
Show Name s1 e2.avi | episode | Show Name | | 1 | 2 |
Show.Name.Series.1.Episode.2.avi | episode | Show Name | | 1 | 2 |
Show Name - Series 1 - 02 - Title.avi | episode | Show Name | | 1 | 2 |
Show.Name.S01E02+E03.avi | episode | Show Name | | 1 | 2-3 |
Show.Name.S01E02.S01E03.Title.avi | episode | Show Name | | 1 | 2-3 |
Show.Name.S01E01-S01E21.mkv | episode | Show Name | | 1 | 1-21 |
Show.Name.Ep.1.of.6.Title.avi | episode | Show Name | | 1 | 1 |
Show Name S01E02 (2012) [720p].mkv | episode | Show Name | 2012 | 1 | 2 | 720p
Show.Name.2012.S01.E02.mkv | episode | Show Name | 2012 | 1 | 2 |
Show.Name.S01E02.Title.2012.720p.mkv | episode | Show Name | | 1 | 2 | 720p
Show Name/S1/E2.mkv | episode | Show Name | | 1 | 2 |
Show Name/S1E2.mkv | episode | Show Name | | 1 | 2 |
Show Name/Season 1/1.mkv | episode | Show Name | | 1 | 1 |
Show Name/Season 1/Ep 2.mkv | episode | Show Name | | 1 | 2 |
Show Name/Season 1/Show_Name_s01e02.mkv | episode | Show Name | | 1 | 2 |
Show Name/Season 1 (2012)/02.mkv | episode | Show Name | | 1 | 2 |
Show Name/Season 1 - Subtitle/02.mkv | episode | Show Name | | 1 | 2 |
Show Name/Season 1/Extras/Blooper.mkv | extra | Show Name | | | |
Show Name/Season 1/Featurettes/S01E02.mkv | extra | Show Name | | | |
Show Name - 2.mkv | episode | Show Name | | | 2 |
Show Name - 12 - Title.mkv | episode | Show Name | | | 12 |
Show.Name.Title.S01E02.VOSTFR.HDTV.avi | episode | Show Name Title | | 1 | 2 |
Show Name - Saison 1 Episode 2 VF.avi | episode | Show Name | | 1 | 2 |
Show.Name.S01E02.1080i.HDTV.mkv | episode | Show Name | | 1 | 2 | 1080i
Show.Name.720p.S01E02.mkv | episode | Show Name | | 1 | 2 |
Show.Name.1080p.HDTV.S01E02.mkv | episode | Show Name | | 1 | 2 |
Show.Name.HDTV.1x02.avi | episode | Show Name | | 1 | 2 |
Serie - Temporada 1 Completa/Serie 1x01.avi | episode | Serie | | 1 | 1 |
Serie 1x01 [DVDRip][Spanish].avi | episode | Serie | | 1 | 1 |
Serie - 1x01.Titulo.del.capitulo.avi | episode | Serie | | 1 | 1 |
Serie.Capitulo.12.avi | episode | Serie | | 1 | 12 |
Show.Name.S00E01.Special.mkv | episode | Show Name | | 0 | 1 |
Show.Name.S01.Special.Title.HDTV.mkv | episode | Show Name | | 1 | |
TV/Show Name (2012)/Show Name 2012-05-14.mkv | episode | Show Name | 2012 | | 2012-05-14 |
TV/Show Name/2012/Show Name - 2012-05-14.mkv | episode | Show Name | | | 2012-05-14 |
Show Name S01E100.mkv | episode | Show Name | | 1 | 100 |
24.S08E01.mkv | episode | 24 | | 8 | 1 |
24 - 8x01.mkv | episode | 24 | | 8 | 1 |
The 100/Season 1/The 100 101 Pilot.mkv | episode | The 100 | | 1 | 1 |
1600 Penn S01E01.mkv | episode | 1600 Penn | | 1 | 1 |
666 Park Avenue - 1x01.mkv | episode | 666 Park Avenue | | 1 | 1 |
Show Name/1x01.mkv | episode | Show Name | | 1 | 1 |
Show Name/101.mkv | episode | Show Name | | 1 | 1 |
Show Name/101 - Title.mkv | episode | Show Name | | 1 | 1 |
Show Name/1.01 Title.mkv | episode | Show Name | | 1 | 1 |
Show Name/1.05.mkv | episode | Show Name | | 1 | 5 |
Show Name 1.05 Title.mkv | episode | Show Name | | 1 | 5 |
Series/Spaced/1.05 - Title.mkv | episode | Spaced | | 1 | 5 |
`,
}

func TestSpellings(t *testing.T) {
	for name, rows := range spellings {
		t.Run(name, func(t *testing.T) { testNames(t, rows) })
	}
}
