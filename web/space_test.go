package web

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestReasonsOfSaveSpaceAreTranslatedAndDocumented(t *testing.T) {
	source, err := os.ReadFile("../httpapi/api/space.go")
	if err != nil {
		t.Fatal(err)
	}
	for prefix, codes := range map[string][]string{
		"reason": references(string(source), `SpaceReason = "(\w+)"`),
		"state":  append([]string{"all"}, references(string(source), `SpaceState = "(\w+)"`)...),
	} {
		for _, language := range []string{"en", "es"} {
			got := references(sources(t, ".js")["assets/js/i18n/"+language+"-space.js"], `'space\.`+prefix+`\.(\w+)':`)
			if len(codes) < 2 || !slices.Equal(got, codes) {
				t.Errorf("%s, %s: got %v, want %v", language, prefix, got, codes)
			}
		}
	}

	manual, err := os.ReadFile("../docs/reference/space.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range references(string(source), `SpaceReason = "(\w+)"`) {
		if !strings.Contains(string(manual), "`"+code+"`") {
			t.Errorf("the manual lacks the reason %s", code)
		}
	}
}
