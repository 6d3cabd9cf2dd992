package library

import (
	"errors"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

func TestFilmAddressLeadsToAReadableVersion(t *testing.T) {
	id := func(letter string) state.MediaID { return state.MediaID(strings.Repeat(letter, 26)) }
	first, second, third := id("A"), id("B"), id("C")
	film := first[:catalog.FilmIDLen]
	for _, c := range []struct {
		name             string
		user             state.UserID
		trashed, deleted state.MediaID
		file, film, want state.MediaID
	}{
		{"a version that exists", "ana", "", "", second, film, second},
		{"a deleted version", "ana", "", second, second, film, first},
		{"only the id of the film", "ana", "", first, film, film, second},
		{"only the id of its deleted first file", "ana", "", first, first, first, second},
		{"only the id of a version in the trash", "ana", second, "", second, second, first},
		{"no film is asked for", "ana", first, "", first, "", ""},
		{"a friend gets the shared version", "bob", first, "", first, film, third},
		{"a friend gets no other version", "bob", third, "", third, film, ""},
		{"a stranger gets nothing", "eva", first, "", first, film, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newNeighbourhood(t)
			for i, size := range []string{"2160p", "1080p", "720p"} {
				n.commit(n.file("ana", []state.MediaID{first, second, third}[i], "Up (2009) - "+size+".mkv", nil))
			}
			n.must(errorOnly(n.user("ana").register(n.View().Item(first))))
			n.must(errorOnly(n.user("ana").Share(state.OneItem, string(third), "bob")))
			if c.trashed != "" {
				n.commit(state.RemoveMedia{Owner: "ana", ID: c.trashed, At: n.user("ana").Now(), Keep: time.Hour})
			}
			if c.deleted != "" {
				n.commit(state.RemoveMedia{Owner: "ana", ID: c.deleted})
			}
			got, err := n.user(c.user).ItemOrVersion(string(c.file), string(c.film))
			if got.ID != c.want || errors.Is(err, state.ErrNotFound) != (c.want == "") {
				t.Errorf("got %q, %v, want %q", got.ID, err, c.want)
			}
		})
	}
}
