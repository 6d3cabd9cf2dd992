package sidecar

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// MaxNFO is the maximum size of an .nfo file, in bytes.
const MaxNFO = 1 << 20

const (
	maxValue   = 1000 // bytes
	maxPlot    = 8000 // bytes
	maxPlots   = 8    // of the episodes in one file
	maxPeople  = 30
	maxName    = 100 // bytes, in [PeopleTag]
	maxGenres  = 12
	maxRatings = 6
)

// PeopleTag names the tag that lists directors, writers and actors, separated by semicolons.
const PeopleTag = "people"

// ListedName returns a person's name as it is in [PeopleTag].
func ListedName(name string) string {
	return strings.TrimSpace(strings.ToValidUTF8(strings.ReplaceAll(name[:min(len(name), maxName)], ";", ","), ""))
}

// NFO returns, as tags, the few fields of an .nfo file that listings need. They have FFmpeg's names where it
// has one. Of a damaged file, it returns the fields that it can read.
//
//   - [KindTag] is always set, and [DamagedTag] if an age rating may have been lost.
//   - age_rating lists the ratings of all episodes in the file, for [Age]. A rating that cannot be read
//     becomes a text that Age does not understand.
//   - episode_sort is the first episode, and episode_last the last if there are several.
//   - date is a year or a day such as 2009-12-17.
//   - The IDs of the [Sites] may come from URLs outside of the XML, which are never opened.
func NFO(data []byte) map[string]string {
	f := parseNFO(data)
	root := f.main()
	tags := map[string]string{
		KindTag: f.kind, "title": root.first("title").value(), "show": root.first("showtitle").value(), "date": root.date(),
		"collection": root.collection(), "age_rating": f.ageRating(),
	}
	if f.damaged {
		tags[DamagedTag] = "1"
	}
	if genres := strings.Join(root.genres(), "; "); genres != "" && len(genres) <= maxValue {
		tags["genre"] = genres
	}
	var names []string
	for _, p := range root.people() {
		if name := ListedName(p.Name); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	tags[PeopleTag] = strings.Join(names, ";")
	maps.Copy(tags, f.numbers())
	maps.Copy(tags, f.idsInURLs())
	maps.Copy(tags, root.ids())
	if ratings := root.ratings(); len(ratings) > 0 {
		tags["score"] = strconv.FormatFloat(ratings[0].Value, 'f', -1, 64)
	}
	maps.DeleteFunc(tags, func(_, value string) bool { return value == "" })
	return tags
}

// A Description is what an .nfo file says about a film, series, album or artist.
type Description struct {
	Plot, Tagline string
	Genres        []string
	AgeRating     string // as written in the file: PG-13, FSK 12
	Ratings       []Rating
	People        []Person
}

// A Rating is a site's score, from 0 to 10.
type Rating struct {
	Source string // imdb, themoviedb; may be empty
	Value  float64
}

// A Person is a director, writer or actor.
type Person struct {
	Name, Job string
	Role      string // only for actors
}

// Describe parses an .nfo file as written by Kodi, Jellyfin and their tools. It ignores URLs in the
// file. Of several episodes it describes the first, with the plots and the strictest age rating of all.
func Describe(data []byte) Description {
	f := parseNFO(data)
	root := f.main()
	d := Description{Tagline: root.first("tagline").value(), Genres: root.genres(), Ratings: root.ratings()}
	var plots []string
	for _, record := range f.records[:min(len(f.records), maxPlots)] {
		text := ""
		for _, name := range []string{"plot", "review", "biography", "outline"} {
			text = cmp.Or(text, plot(record.first(name).text.String()))
		}
		if text != "" && !slices.Contains(plots, text) && (record == root || f.kind == EpisodeNFO) {
			plots = append(plots, text)
		}
	}
	d.Plot = strings.Join(plots, "\n\n")
	d.AgeRating = AgeLabel(f.ageRating())
	d.People = root.people()
	return d
}

func (e *element) people() (all []Person) {
	add := func(p Person) {
		if p.Name != "" && len(all) < maxPeople && !slices.Contains(all, p) {
			all = append(all, p)
		}
	}
	for _, job := range [][2]string{{"director", "director"}, {"credits", "writer"}, {"writer", "writer"}} {
		for _, name := range e.values(job[0], maxPeople) {
			add(Person{Name: name, Job: job[1]})
		}
	}
	for _, child := range e.children {
		if child.name == "actor" {
			add(Person{child.first("name").value(), "actor", child.first("role").value()})
		}
	}
	return all
}

var (
	kodiMarkup = regexp.MustCompile(`(?i)\[/?(?:B|I|UPPERCASE|LOWERCASE|COLOR[^\]]*)\]|</?(?:b|i|em|strong|p)>`)
	kodiBreaks = regexp.MustCompile(`(?i)\[CR\]|<br ?/?>`)
)

// plot strips markup from a long text and truncates it for display.
func plot(text string) string {
	if len(text) > maxPlot {
		text = strings.ToValidUTF8(text[:maxPlot], "") + "…"
	}
	var lines []string
	for line := range strings.Lines(kodiBreaks.ReplaceAllString(kodiMarkup.ReplaceAllString(text, ""), "\n")) {
		if line = oneLine(line); line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func (e *element) genres() []string { return e.values("genre", maxGenres) }

// ratings returns the entries of <ratings>, the default first, or else the older single <rating>.
func (e *element) ratings() (all []Rating) {
	for _, r := range e.first("ratings").children {
		value, ok := outOfTen(r.first("value").value(), r.attr("max"))
		if !ok || len(all) == maxRatings {
			continue
		}
		at := len(all)
		if r.attr("default") == "true" {
			at = 0
		}
		all = slices.Insert(all, at, Rating{r.attr("name"), value})
	}
	if old := e.first("rating"); len(all) == 0 {
		if value, ok := outOfTen(old.value(), old.attr("max")); ok {
			return []Rating{{Value: value}}
		}
	}
	return all
}

// Score parses the tag score. It returns 0 unless that is a number up to 10.
func Score(text string) float64 {
	if n, ok := outOfTen(text, ""); ok {
		return n
	}
	return 0
}

// outOfTen parses a rating, accepting a decimal comma, and scales it to 10. It rejects 0, which
// tools write for no rating.
func outOfTen(value, most string) (float64, bool) {
	n, err := strconv.ParseFloat(strings.Replace(value, ",", ".", 1), 64)
	top, _ := strconv.ParseFloat(most, 64)
	n = math.Round(n/cmp.Or(top, 10)*100) / 10
	return n, err == nil && n > 0 && n <= 10
}
