package endpoint

import (
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library"
)

func FuzzFileNames(f *testing.F) {
	for _, name := range []string{"a.mp3", "../../x", `C:\x`, "\xff", "", ".", strings.Repeat("ñ", 300)} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		clean := library.CleanName(name)
		if err := state.CheckMediaName(clean); err != nil && clean != "" && clean != "." && clean != ".." {
			t.Errorf("%q became %q: %v", name, clean, err)
		}
		if strings.ContainsAny(ContentDisposition("inline", clean), "\r\n") {
			t.Errorf("%q breaks a header", clean)
		}
	})
}
