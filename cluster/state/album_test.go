package state

import "testing"

func TestAlbumKeysAreNoIDs(t *testing.T) {
	want := AlbumKey{Owner: "HYGY3G466J24LNPVTU5Q7ZKDNM", Artist: "tide", Album: "shore"}
	if got, ok := ParseAlbumKey(want.String()); !ok || got != want {
		t.Errorf("the key of an album came back as %q, %v, want %+v", got, ok, want)
	}
	if got, ok := ParseAlbumKey("RPKMJ6JHGABRN3R3AKJ4CZR7WL"); ok { // base64 of a text with two zeros
		t.Errorf("the id of a song is the key %q", got)
	}
}

// Uploads with the same bytes and different names are different songs, wherever malla puts them.
func TestAlbumCopiesNeedTwoFolders(t *testing.T) {
	st := agreed(t)
	add := func(c AddMedia, album string) {
		c.Content.Tags = TagsOf(map[string]string{"artist": "Tide", "album": album})
		st.ok(c)
	}
	count := func(when, album string, want int) {
		t.Helper()
		k := AlbumKey{Owner: "u1", Artist: "tide", Album: album}
		if a, _ := st.s.View().Album(k); a.Count != want || len(collect(st.s.View().Songs(k))) != want {
			t.Errorf("%s the album has %d songs, want %d", when, a.Count, want)
		}
	}
	add(song("m1", "one.mp3", "1"), "shore")
	add(song("m2", "two.mp3", "1"), "shore")
	st.ok(PlaceFiles{Owner: "u1", Shelve: true, Files: []Placement{{ID: "m1", Path: "Unknown/one.mp3"}}})
	count("with one upload in a folder", "shore", 2)
	st.ok(PlaceFiles{Owner: "u1", Shelve: true, Files: []Placement{{ID: "m2", Path: "Tide/Shore/two.mp3"}}})
	count("with both uploads in folders", "shore", 2)

	add(songAt("Music/Sea/01.mp3", "2"), "sea")
	add(songAt("Backup/Sea/01.mp3", "2"), "sea")
	count("with a backup of its folder", "sea", 1)
}
