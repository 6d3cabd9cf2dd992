package library

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
)

func TestSimilarFilmsAreSortedByGenresYearAndTitle(t *testing.T) {
	n := newNeighbourhood(t)
	add := func(owner state.UserID, id, title string, year int, genres string) {
		n.commit(n.file(owner, state.MediaID(id), fmt.Sprintf("Films/%s (%d).mkv", title, year), map[string]string{"genre": genres}))
	}
	add("ana", "own", "Heat", 1950, "Crime; Drama")
	add("ana", "comedy", "Airplane", 1950, "Comedy")
	add("eva", "copy", "Heat", 1950, "Crime; Drama")
	add("eva", "both", "Casino", 2001, "Drama; Crime")
	add("bob", "shared", "Alien", 1949, "Drama")
	add("bob", "hidden", "Brazil", 1950, "Crime; Drama")
	var later []string
	for year := 1951; year < 2000; year++ {
		later = append(later, fmt.Sprint("y", year))
		add("ana", fmt.Sprint("y", year), "Storm", year, "Drama")
	}
	expect := func(first string) {
		t.Helper()
		got := itemIDs(slices.Values(n.user("ana").Similar(n.View().Item("own"), []string{"Crime", "Drama"})))
		if want := append(strings.Fields(first), later...)[:maxCards]; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	expect("")
	n.must(errorOnly(n.user("eva").Share(state.WholeLibrary, "", "ana")))
	n.must(errorOnly(n.user("bob").Share(state.OneItem, "shared", "ana")))
	n.commit(state.EditMedia{Owner: "ana", ID: "y1999", Tags: map[string]*string{"date": new("1950")}})
	expect("both y1999 shared")
}
