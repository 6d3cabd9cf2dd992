package organizer

import (
	"fmt"
	"strings"
	"testing"
)

func TestAgesFollowChanges(t *testing.T) {
	const (
		film, episode = "Heat/Heat.mkv", "Sea/Season_1/Sea.S01E01.mkv"
		ratedFilm     = "add " + film + "; add Heat/movie.nfo age_rating=12"
		ratedSeries   = "add " + episode + "; add Sea/tvshow.nfo age_rating=12"
	)
	for _, c := range []struct {
		name       string
		steps      string // the organizer catches up after each
		file, want string
	}{
		{"the .nfo file arrives after its film", ratedFilm, film, "12"},
		{"the rating is raised", ratedFilm + "; add Heat/Heat.nfo age_rating=16", film, "16"},
		{"the rating is lowered", ratedFilm + "; edit " + film + " age_rating=6", film, "6"},
		{"the .nfo file is deleted", ratedFilm + "; delete Heat/movie.nfo", film, "none"},
		{"the .nfo file is renamed", ratedFilm + "; move Heat/movie.nfo Heat/movie.txt", film, "none"},
		{"another film arrives", ratedFilm + "; add Heat/Cold.mkv", film, "none"},
		{"another film leaves", ratedFilm + "; add Heat/Cold.mkv; move Heat/Cold.mkv Cold.mkv", film, "12"},
		{"a song leaves", "add Heat/Rain.mp3; " + ratedFilm + "; trash Heat/Rain.mp3", film, "12"},
		{"the .nfo file arrives after its series", ratedSeries, episode, "12"},
		{"the .nfo file of the series moves away", ratedSeries + "; move Sea/tvshow.nfo Other/tvshow.nfo", episode, "none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			for step := range strings.SplitSeq(c.steps, "; ") {
				f.do(step)
				f.settle()
			}
			got := "none"
			if age := f.file(c.file).MinAge; age != nil {
				got = fmt.Sprint(*age)
			}
			if got != c.want {
				t.Errorf("got age %s, want %s", got, c.want)
			}
		})
	}
}
