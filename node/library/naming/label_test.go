package naming

import "testing"

func TestWordingIgnoresTechnicalTags(t *testing.T) {
	for _, file := range []string{
		"Act (2020)", "Act (2020) (2)", "Act (2020) Bluray-1080p Proper", "Act.2020.720p.WEB.h264", "Act.2020.1080p.x264.AAC",
		"Act (2020) - 2160p DV HDR", "Act (2020) [WEBDL-1080p][EAC3 5.1][h264]", "Act.2020.1080p.WEB-DL.DDP5.1.H.264",
		"Act.2020.BluRay.DTS-HD.MA.7.1.x265", "Act.2020.720p.x264/Act.2020.720p.x264", "4K/Act (2020)/Act (2020)",
	} {
		if got, want := Wording("Films/"+file+".mkv"), "films/act 2020"; got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}

func TestWordingKeepsLabels(t *testing.T) {
	for _, file := range []string{
		"Act (2020) Bluray-1080p-censored", "Act (2020) Bluray-1080p-Grandma", "Act.2020.1080p.x264-UNRATED", "Act.2020.1080p.x264-FSK12",
		"Act (2020) 🔞", "Act (2020) [Bluray-1080p]-FamilyEdit", "Act (2020) - web", "Act (2020) x264 12", "Act (2020) 1080p uncensored",
		"Act (2020) - blurred/Act (2020)", "Act (2020) {edition-Family}/Act (2020)", "Private/Act (2020)",
	} {
		if got := Wording(file + ".mkv"); got == Wording("Act (2020).mkv") {
			t.Errorf("%s: got %q, want its label too", file, got)
		}
	}
}
