package spec

import (
	"strings"
	"testing"
)

func TestLanguagesHaveOneSpelling(t *testing.T) {
	for list, want := range map[string]string{
		"en, eng,en-us": "en", "ger,deu,de": "de", "fre,chi,dut,cze,gre": "fr,zh,nl,cs,el", "nob,nor": "no", "und,spa": "und,es", "none": "none",
		"english": "", "en,": "", "en,none": "", "zz": "",
	} {
		if got, ok := parseLanguages(list); got != want || ok != (want != "") {
			t.Errorf("%q: got %q, %v, want %q", list, got, ok, want)
		}
	}
}

// Workers parse the stored form again.
func FuzzTextOptionsAreCanonical(f *testing.F) {
	for _, seed := range []string{"en,GER", "none", "sh,tl,iw,mo", "02", "2:4:0:0"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, row := range optionTable {
			if v, err := row.read(text); row.Type == "text" && err == nil {
				if again, err := row.read(v.word); err != nil || again != v || strings.Trim(v.word, "abcdefghijklmnopqrstuvwxyz0123456789,:") != "" {
					t.Errorf("%s: %q became %q, then %q, %v", row.Name, text, v.word, again.word, err)
				}
			}
		}
	})
}
