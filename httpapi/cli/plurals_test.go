package cli

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// A format such as "%d files" prints "1 files". screen.Count chooses the form.
func TestCountsHaveNoFixedPlural(t *testing.T) {
	fixed := regexp.MustCompile(`%d (?:files|films|songs|items|folders|playlists|episodes|versions|segments|chunks|nodes|jobs|users|downloads|minutes|days)\b`)
	sources := os.DirFS(".")
	err := fs.WalkDir(sources, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(sources, name)
		for _, found := range fixed.FindAll(source, -1) {
			t.Errorf("%s: got %q, want screen.Count", name, found)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
