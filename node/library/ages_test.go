package library

import (
	"fmt"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

func TestMinAgeComesOnlyFromTrustedRatings(t *testing.T) {
	const film, nfo, movie = "Up (2009)/Up (2009).mkv", "Up (2009)/Up (2009).nfo", "Up (2009)/movie.nfo"
	const episode, own, series = "Show/Show S01E01.mkv", "Show/Show S01E01.nfo", "Show/tvshow.nfo"
	for _, row := range []struct {
		name, video string
		beside      map[string]string // path -> age rating
		edit, want  string
	}{
		{"the film's own file counts", film, map[string]string{nfo: "6"}, "", "6"},
		{"a guest's file does not count", film, map[string]string{nfo: "6 by a guest"}, "", ""},
		{"the owner's edit wins", film, map[string]string{nfo: "6"}, "16", "16"},
		{"movie.nfo counts for a single film", film, map[string]string{movie: "6"}, "", "6"},
		{"movie.nfo may be about another film", film, map[string]string{movie: "6", "Up (2009)/Heat (1995).mkv": ""}, "", ""},
		{"a stricter series wins", episode, map[string]string{series: "12", own: "6"}, "", "12"},
		{"a stricter episode wins", episode, map[string]string{series: "12", own: "16"}, "", "16"},
		{"an episode counts alone", episode, map[string]string{own: "6"}, "", "6"},
		{"an unknown rating of the series wins", episode, map[string]string{series: "odd", own: "6"}, "", ""},
	} {
		n := newNeighbourhood(t)
		n.commit(n.file("ana", "video", row.video, nil))
		for place, rating := range row.beside {
			rating, guest := strings.CutSuffix(rating, " by a guest")
			c := n.file("ana", state.MediaID(place), place, map[string]string{state.AgeRatingTag: rating})
			c.Guest = guest
			n.commit(c)
		}
		if row.edit != "" {
			n.commit(state.EditMedia{ID: "video", Owner: "ana", Tags: map[string]*string{state.AgeRatingTag: &row.edit}})
		}
		m, _ := n.View().Media("video")
		got := ""
		if age := catalog.AgesIn(n.View()).Of(&m).Age; age != nil {
			got = fmt.Sprint(*age)
		}
		if got != row.want {
			t.Errorf("%s: got age %q, want %q", row.name, got, row.want)
		}
	}
}
