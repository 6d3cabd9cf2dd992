package fileref

import (
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

func itemAt(id, name, path string) api.Media {
	return api.Media{ID: id, Name: name, Personal: api.Personal{Path: path}}
}

func TestRefsMeanOneFile(t *testing.T) {
	track := itemAt("TRACK", "02 Song.flac", "Album/image.flac")
	track.Within = &api.Within{ID: "IMAGE"}
	printed := map[string]api.Media{
		"only.wav":         itemAt("ONLYONE", "only.wav", "Music/only.wav"),
		"Private/01.wav":   itemAt("A", "01.wav", "Private/01.wav"),
		"/01.wav":          itemAt("B", "01 (2).wav", "01.wav"),
		"Copy/01 (2).wav":  itemAt("C", "01 (2) (2).wav", "Copy/01 (2).wav"),
		"Mac/e\u0301.wav":  itemAt("D", "e\u0301.wav", "Mac/e\u0301.wav"),
		"Linux/é.wav":      itemAt("E", "é (2).wav", "Linux/é.wav"),
		"/ONLYONE":         itemAt("F", "ONLYONE", "ONLYONE"),
		"/ONLYON":          itemAt("G", "ONLYON", "ONLYON"),
		"/-y.wav":          itemAt("H", "-y.wav", "-y.wav"),
		"a b.wav":          itemAt("I", "a b.wav", "a b.wav"),
		"NBSP":             itemAt("NBSP", "a\u00a0b.wav", "a\u00a0b.wav"),
		"unplaced.wav":     itemAt("J", "unplaced.wav", ""),
		"02 Song.flac":     track,
		"Other/image.flac": itemAt("K", "image.flac", "Other/image.flac"),
		"SHARED":           {ID: "SHARED", Name: "only.wav", Personal: api.Personal{Owner: "bob"}},
	}
	set := Set{}
	for _, m := range printed {
		set.AddItems([]api.Media{m})
	}
	for want, m := range printed {
		got := set.Ref(m.ID)
		if found := set.Find(screen.Printable(got)); got != want || len(found) != 1 || found[0].ID != m.ID {
			t.Errorf("%s: got %q, which means %v; want %q", m.ID, got, found, want)
		}
	}
	for ref, want := range map[string]int{"01.wav": 2, "01 (2).wav": 2, "é.wav": 2, "\xe9.wav": 2, "ONLYON": 2, "image.flac": 2, "ONLYONE": 1,
		"Album/image.flac": 1, "ONLY": 0, "/only.wav": 0, "": 0} {
		if found := set.Find(ref); len(found) != want {
			t.Errorf("%q means %v, want %d files", ref, found, want)
		}
	}
}
