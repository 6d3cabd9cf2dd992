package naming

import (
	"strings"
	"testing"
)

// TestWordLists puts each word of a list in the place of the asterisk. The words are repeated here,
// so that a test fails if the parser loses one.
func TestWordLists(t *testing.T) {
	for _, test := range []struct {
		rule
		words string
	}{
		{rule{"a source ends the title", "Tin Owl * attic.mkv", film("Tin Owl", 0)},
			"BluRay BDRip BRRip DVDRip DVDScr DVD HDRip WEBRip WEB-DL HDTV PDTV TVRip HDCAM Telesync Screener"},
		{rule{"a codec ends the title", "Tin Owl * attic.mkv", film("Tin Owl", 0)},
			"XviD DivX AVC AV1 VP9 MPEG2 AC3 EAC3 TrueHD Atmos FLAC AAC2.0 DTS5.1"},
		{rule{"a note on the release ends the title", "Tin Owl * attic.mkv", film("Tin Owl", 0)}, "Repack Rerip UHD HDR HDR10 TrueFrench"},
		{rule{"a flag before a tag is dropped", "Tin Owl * Remux.mkv", film("Tin Owl", 0)},
			"HD SD HFR SDR Multi Dual Subbed Retail Uncensored NTSC OVA OAV OAD ONA LIMITED INTERNAL"},
		{rule{"a language code before a dash is dropped", "* - Tin Owl.mkv", film("Tin Owl", 0)}, "EN FR DE ES NL PL PT RU TR AR VO VF"},
		{rule{"a suffix after a dash marks an extra", "Tin Owl-*.mkv", extra("Tin Owl", 0)},
			"trailer sample deleted featurette interview scene short behindthescenes clip other extra"},
		{rule{"a folder holds extras", "Tin Owl (1987)/*/Wings.mkv", extra("Tin Owl", 1987)},
			"Trailers Featurettes Interviews Scenes Extras Bonus Other Samples Clips Deleted_Scenes Making_Of Special_Features"},
		{rule{"a folder holds specials", "Salt Road/*/07.mkv", episode("Salt Road", 0, 7)},
			"Special Specials Especiales Sonderfolgen Speciali Spéciaux Specjalne Спецвыпуски 特典 OVA OVAs Minisodes Webisodes"},
		{rule{"a folder holds series", "*/Salt Road 17.mkv", episode("Salt Road", None, 17)},
			"TV Television Shows Series Serien Séries Seriale Сериалы 电视剧 ドラマ Diziler Cartoons Sitcoms TVShows"},
		{rule{"a folder holds films", "*/Tin Owl - 17.mkv", film("Tin Owl - 17", 0)},
			"Movies Films Filme Películas Cine Kino Cinema Filmy Фильмы 映画 电影 Shorts Documentaries"},
		{rule{"a word precedes the season", "Salt Road/* 4/07.mkv", episode("Salt Road", 4, 7)},
			"Season Series Staffel Saison Temporada Stagione Sezon Sezóna Сезон Seizoen Säsong Sæson Sesong Kausi Évad シーズン 시즌"},
		{rule{"a word precedes the episode", "Salt Road * 7.mkv", episode("Salt Road", 1, 7)},
			"Ep Episode Épisode Episodio Episódio Folge Capítulo Odcinek Серия Эпизод Avsnitt Aflevering Jakso Epizoda Díl Bölüm"},
		{rule{"a numbered OVA of a group is a special", "[Moss] Salt Road - * 3.mkv", episode("Salt Road", 0, 3)}, "OVA OAV OAD ONA SP"},
	} {
		var rules []rule
		for word := range strings.FieldsSeq(test.words) {
			rules = append(rules, rule{word, strings.Replace(test.path, "*", word, 1), test.want})
		}
		t.Run(test.name, func(t *testing.T) { testRules(t, rules) })
	}
}

func TestCutsOfTwoWords(t *testing.T) {
	var rules []rule
	for _, cut := range []string{
		"Director Cut", "Directors Cut", "Director’s Cut", "Collectors Edition", "Collector's Edition", "Anniversary Edition",
		"Extended Version", "Theatrical Cut",
	} {
		rules = append(rules, rule{cut + " is a version", "Tin Owl " + cut + " 1987.mkv", film("Tin Owl", 1987).in(cut)})
	}
	testRules(t, rules)
}
