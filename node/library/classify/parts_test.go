package classify

import (
	"path"
	"strconv"
	"strings"
	"testing"

	"malla/cluster/state"
)

// testVideos compares the derived tags of videos in one folder. Each is written as
// "name, minutes=n, tag=value => title | date | part | show | episode". The default length is 50 minutes.
func testVideos(t *testing.T, rules ...rule) {
	t.Helper()
	for _, r := range rules {
		t.Run(r.name, func(t *testing.T) {
			f := Folder{Next: 2027}
			for _, line := range r.files {
				file, _, _ := strings.Cut(line, " => ")
				where, _, _ := strings.Cut(file, ", ")
				tags := tagsIn("minutes=50, " + file)
				minutes, _ := strconv.ParseFloat(tags["minutes"], 64)
				dir, name := path.Split(where)
				f.Path = strings.TrimSuffix(dir, "/")
				f.Files = append(f.Files, File{name, &state.Media{
					Name: name, Content: state.Content{Kind: "video", Duration: 60 * minutes, Tags: state.TagsOf(tags)},
				}})
			}
			for i, tags := range f.Tags() {
				values := []any{tags["title"], tags["date"], tags[partTag], tags[seriesTag], tags[episodeTag]}
				got := strings.TrimRight(columns(values), " |-")
				if file, want, _ := strings.Cut(r.files[i], " => "); got != want {
					t.Errorf("%s: got %q, want %q", file, got, want)
				}
			}
		})
	}
}

func TestFilmParts(t *testing.T) {
	testVideos(t,
		when("a dot precedes the number", "Films/Film.1.avi => Film | - | 1", "Films/Film.2.avi => Film | - | 2"),
		when("they are in the top folder", "Tin.Owl.1.avi => Tin Owl | - | 1", "Tin.Owl.2.avi => Tin Owl | - | 2"),
		when("other films are beside them", "Box/Owl.1.avi => Owl | - | 1", "Box/Owl.2.avi => Owl | - | 2", "Box/Heron.2.avi"),
		when("a word precedes the number", "Box/Owl part1.avi => Owl | - | 1", "Box/Owl part2.avi => Owl | - | 2"),
		when("a year precedes the number",
			"Box/Owl (1987) 1.avi, minutes=100 => Owl | 1987 | 1", "Box/Owl (1987) 2.avi, minutes=100 => Owl | 1987 | 2"),
		when("the folder has title and year", "Owl (1987)/Owl 1.avi => Owl | 1987 | 1", "Owl (1987)/Owl 2.avi => Owl | 1987 | 2"),
		when("among films there may be three",
			"Films/Owl.1.avi => Owl | - | 1", "Films/Owl.2.avi => Owl | - | 2", "Films/Owl.3.avi => Owl | - | 3"),
		when("among films the number may be the whole name",
			"Films/Owl (1987)/1.avi => Owl | 1987 | 1", "Films/Owl (1987)/2.avi => Owl | 1987 | 2"),
		when("sequels have years in their names", "Films/Owl.1.1987.avi", "Films/Owl.2.1993.avi"),
		when("sequels have years in their tags", "Films/Owl.1.avi, date=1987", "Films/Owl.2.avi, date=1993"),
		when("sequels are as long as films", "Films/Owl.1.avi, minutes=100", "Films/Owl.2.avi, minutes=100"),
		when("a sequel is in the folder of the first film", "Owl (1987)/Owl 1.avi, minutes=100", "Owl (1987)/Owl 2.avi, minutes=100"),
		when("sequels are no series", "Films/Owl/Owl 1.avi", "Films/Owl/Owl 2.avi", "Films/Owl/Owl 3.avi"),
		when("a part is missing", "Films/Owl.1.avi", "Films/Owl.3.avi"),
		when("the formats differ", "Films/Owl.1.avi", "Films/Owl.2.mkv"),
		when("episodes are no parts", "TV/Owl.1.avi", "TV/Owl.2.avi"),
		when("home videos are no parts", "Home Videos/Owl.1.avi", "Home Videos/Owl.2.avi"),
		when("three files elsewhere are a series",
			"Owl/Owl.1.avi => - | - | - | Owl | 1", "Owl/Owl.2.avi => - | - | - | Owl | 2", "Owl/Owl.3.avi => - | - | - | Owl | 3"),
	)
}

func TestSeriesOfNumbers(t *testing.T) {
	testVideos(t,
		when("some numbers have a leading zero",
			"Owl/1.mkv => - | - | - | Owl | 1", "Owl/02.mkv => - | - | - | Owl | 2", "Owl/10.mkv => - | - | - | Owl | 10"),
		when("an extra is beside them",
			"Owl/1.mkv => - | - | - | Owl | 1", "Owl/2.mkv => - | - | - | Owl | 2", "Owl/10.mkv => - | - | - | Owl | 10", "Owl/theme.mkv"),
		when("the folder has dots", "Tin.Owl/1.mkv => - | - | - | Tin Owl | 1", "Tin.Owl/2.mkv => - | - | - | Tin Owl | 2",
			"Tin.Owl/10.mkv => - | - | - | Tin Owl | 10"),
		when("among series the names suffice", "TV/Owl/1.mkv", "TV/Owl/2.mkv", "TV/Owl/10.mkv"),
		when("in a season the names suffice", "Owl/Season 2/1.mkv", "Owl/Season 2/2.mkv", "Owl/Season 2/10.mkv"),
	)
}

func TestFilmAloneInARelease(t *testing.T) {
	testVideos(t,
		when("the folder names it", "Tin.Owl.1987.1080p-MOSS/qoxuve.mkv => Tin Owl | 1987", "Tin.Owl.1987.1080p-MOSS/sample.mkv"),
		when("the folder has an ID", "Tin Owl (1987) {tmdb-7}/abc.mkv => Tin Owl | 1987"),
		when("its own year wins", "Tin.Owl.1987.1080p/Heron (1993).mkv"),
		when("two films keep their names", "Owls.1987.1080p/Heron.mkv", "Owls.1987.1080p/Crane.mkv"),
		when("a year alone makes no release", "Holiday (1987)/Kites.mkv"),
	)
}
