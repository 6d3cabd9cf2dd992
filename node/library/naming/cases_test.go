package naming

import "testing"

// TestPartsOfNames: names are cut off anywhere, and none may stop the node.
func TestPartsOfNames(t *testing.T) {
	for _, whole := range rulePaths() {
		for i := range whole {
			for _, path := range []string{whole[:i], whole[i:]} {
				if got := Parse(path, 2027); got.Kind == "" {
					t.Fatalf("%q: got %+v, want a kind", path, got)
				}
			}
		}
	}
}

func TestSeasonFolders(t *testing.T) {
	for folder, want := range map[string]bool{
		"Season 1": true, "season_02": true, "S01": true, "Staffel 3 (2019)": true, "第2季": true, "1 сезон": true, "2nd Season": true, "Specials": true,
		"Stagione 4 Italiano": true, "Season 2014": true, "S1m0ne (2002)": false, "Series 7 The Contenders (2001)": false,
		"Heat": false, "Extras": false, "": false,
	} {
		if got := IsSeason(folder); got != want {
			t.Errorf("%q is a season: %v, want %v", folder, got, want)
		}
	}
}

// TestOwnVideos: what programs name by the second is no episode, but for recorders of television.
func TestOwnVideos(t *testing.T) {
	testNames(t, `
screen-20240503-101010.mp4 | own | screen-20240503-101010 | | | | 2024-05-03 10:10:10
Replay 2023-07-01 18-30-11.mkv | own | Replay 2023-07-01 18-30-11 | | | | 2023-07-01 18:30:11
Desktop 2023.07.01 - 18.30.11.02.mp4 | own | Desktop 2023.07.01 - 18.30.11.02 | | | | 2023-07-01 18:30:11
WhatsApp Video 2024-05-03 at 1.33.11 PM.mp4 | own | WhatsApp Video 2024-05-03 at 1.33.11 PM | | | | 2024-05-03 13:33:11
IMG_2034 2.MOV | own | IMG_2034 2 | | | |
3F2504E0-4F89-11D3-9A0C-0305E82C3301.MOV | own | 3F2504E0-4F89-11D3-9A0C-0305E82C3301 | | | |
AVCHD/BDMV/STREAM/00012.MTS | own | 00012 | | | |
Heat (1995)/BDMV/STREAM/00800.m2ts | film | Heat | 1995 | | |
Late Show - 2012-03-02 20 15 00 - Guest.ts | episode | Late Show | | | 2012-03-02 |
Emma/2019-06-05.mp4 | episode | Emma | | | 2019-06-05 |
Family/Video 12.mp4 | film | Video 12 | | | |
`)
}

func BenchmarkOf(b *testing.B) {
	paths := rulePaths()
	b.ReportAllocs()
	for b.Loop() {
		for _, path := range paths {
			Parse(path, 2027)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(paths)), "ns/path")
}

func TestRarerSpellings(t *testing.T) {
	testNames(t, `
庆余年/庆余年.第二季.第05集.mp4 | episode | 庆余年 | | 2 | 5 |
庆余年/第二季/第二十一集.mp4 | episode | 庆余年 | | 2 | 21 |
しろくま シーズン2 第０５話.mp4 | episode | しろくま | | 2 | 5 |
사랑 시즌2 5화.mp4 | episode | 사랑 | | 2 | 5 |
Night Bus 2×05.avi | episode | Night Bus | | 2 | 5 |
Night Bus s02.05.avi | episode | Night Bus | | 2 | 5 |
Night Bus Season Two Episode Five.avi | episode | Night Bus | | 2 | 5 |
Night Bus Saison VII Episode 3.avi | episode | Night Bus | | 7 | 3 |
Night Bus/Season II/03 - Rain.avi | episode | Night Bus | | 2 | 3 |
Night Bus November 23, 2010.avi | episode | Night Bus | | | 2010-11-23 |
[Grp] Night Bus - OVA 2.mkv | episode | Night Bus | | 0 | 2 |
[Grp] Night Bus - SP01.mkv | episode | Night Bus | | 0 | 1 |
The Season I Left.mkv | film | The Season I Left | | | |
Star Fights Episode IV.mkv | film | Star Fights Episode IV | | | |
Films/Open Season 2 (2008).mkv | film | Open Season 2 | 2008 | | |
Born on May 4 (1989).mkv | film | Born on May 4 | 1989 | | |
Tower.2011.CD1of2.avi | film | Tower | 2011 | | | part 1
Tower.PAL.DVD9.mkv | film | Tower | | | |
My.Best.Pal.DVDRip.avi | film | My Best Pal | | | |
Tower Unrated Directors Cut 2011 BDRip.mkv | film | Tower | 2011 | | | Unrated, Directors Cut
Films/Tower (2011)/trailer.mp4 | extra | Tower | 2011 | | |
Films/Tower (2011)/Tower (2011) - Trailer 2.mp4 | extra | Tower | 2011 | | |
Films/Tower (2011)/MPEGAV/AVSEQ01.DAT | film | Tower | 2011 | | |
M2U00012.MPG | own | M2U00012 | | | |
MOV001.MOD | own | MOV001 | | | |
A001C003_200101AB.mxf | own | A001C003_200101AB | | | |
MAH01234 - Copy.MP4 | own | MAH01234 - Copy | | | |
received_1234567890123456.mp4 | own | received_1234567890123456 | | | |
video-1577873472.mp4 | own | video-1577873472 | | | | 2020-01-01 10:11:12
ScreenRecording_01-02-2024 10-11-12_1.mp4 | own | ScreenRecording_01-02-2024 10-11-12_1 | | | |
Bildschirmaufnahme 2020-01-01 um 10.11.12.mov | own | Bildschirmaufnahme 2020-01-01 um 10.11.12 | | | | 2020-01-01 10:11:12
`)
}
