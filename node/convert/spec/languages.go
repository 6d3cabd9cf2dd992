package spec

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"malla/node/media"
)

// Special values in a list of languages.
const (
	NoTracks        = "none"
	UnknownLanguage = "und"
)

// BaseLanguage returns the shortest code of a language: "de" for de, ger, deu and de-AT.
func BaseLanguage(code string) (base string, ok bool) {
	tag, err := language.All.Parse(strings.TrimSpace(code))
	if err != nil {
		return UnknownLanguage, false
	}
	raw, _, _ := tag.Raw()
	if raw.String() == "nb" { // files use both codes for Norwegian
		return "no", true
	}
	return raw.String(), true
}

// parseLanguages returns the canonical form of a list such as "eng, ger".
func parseLanguages(list string) (string, bool) {
	if list == NoTracks {
		return list, true
	}
	var all []string
	for code := range strings.SplitSeq(list, ",") {
		base, ok := BaseLanguage(code)
		if !ok {
			return "", false
		}
		if !slices.Contains(all, base) {
			all = append(all, base)
		}
	}
	return strings.Join(all, ","), true
}

// InLanguages reports whether a canonical list selects a track. The empty list selects all.
func InLanguages(track media.Stream, list string) bool {
	if list == "" {
		return true
	}
	base, _ := BaseLanguage(track.Language)
	return slices.Contains(strings.Split(list, ","), base)
}

// BurnForced is the value of the option burn_subtitles for the forced track that goes with the audio.
const BurnForced = "forced"

// BurnFile is the value for the first subtitle file that comes with the request.
const BurnFile = "file"

var burnSyntax = syntaxOf("a language code such as en, the number of a subtitle track from 1, forced, or file",
	func(text string) (string, bool) {
		if n, err := strconv.Atoi(text); err == nil {
			return strconv.Itoa(n), n > 0
		}
		if text == BurnForced || text == BurnFile {
			return text, true
		}
		return BaseLanguage(text)
	})

// quickTimeLanguages maps codes of ISO 639-2 to their twins, which alone FFmpeg writes to MOV.
var quickTimeLanguages = map[string]string{
	"fre": "fra", "deu": "ger", "nld": "dut", "ell": "gre", "isl": "ice", "zho": "chi", "cze": "ces", "slo": "slk", "rum": "ron", "fas": "per",
}

// LanguageCode returns a track's language in a form that the format can store. MP4 has room for
// exactly three letters.
func (f Format) LanguageCode(code string) string {
	if f.Container != media.MOV {
		return code
	}
	if base, sure := language.Make(code).Base(); len(code) != 3 && sure == language.Exact {
		code = base.ISO3()
	}
	if f.Muxer == "mov" {
		return cmp.Or(quickTimeLanguages[code], code)
	}
	return code
}
