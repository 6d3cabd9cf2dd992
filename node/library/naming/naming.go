// Package naming parses the file and folder names of films, episodes and home videos. It does no
// I/O and uses only the path.
package naming

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Kinds of videos.
const (
	Film      = "film"
	Episode   = "episode"
	Extra     = "extra" // a trailer, an interview or the like
	HomeVideo = "own"   // a home video
)

// None is the value of an unknown season or episode number.
const None = -1

// A Title is the information that a path gives about a video.
type Title struct {
	Kind     string
	Title    string // for an episode, the title of the series
	Name     string // the episode's own title, if any
	Year     int    // 0 if unknown
	Season   int    // 0 for specials
	Episode  int    // the first episode in the file
	Last     int    // the last episode in the file
	Date     string // air date of an episode: 2012-03-02
	Part     int    // part number of a film split into several files, or 0
	Versions []string
	Subject  string   // the words after the year of a film that name no cut or format, in lower case: "rome" in Italy 2019 - Rome
	IDs      []string // external IDs: tmdb-194
	Time     string   // recording time of a home video: 2026-07-11 18:30:11, or just the date
}

// Parse parses a slash-separated path. next is next year, the latest that is accepted as a release
// year.
func Parse(path string, next int) Title {
	if strings.IndexByte(path, '/') < 0 {
		path = strings.ReplaceAll(path, `\`, "/") // a Windows path
	}
	names := strings.Split(strings.Trim(path, "/"), "/")
	file, ending := names[len(names)-1], ""
	file = strings.TrimSuffix(file, ".dvr-ms") // longer than any other extension
	if dot := strings.LastIndexByte(file, '.'); dot > 0 && len(file)-dot <= 6 && !strings.Contains(file[dot:], " ") {
		file, ending = file[:dot], lower(file[dot+1:])
	}
	folders := names[:len(names)-1]
	r := parser{text: &text{}, nextYear: next, place: parseFolders(folders, next)}
	if t, own := parseCameraName(file, ending, r.place); own && !(r.inSeason() && r.startsWithEpisode(file)) {
		return t
	}
	t := r.file(file)
	if at := dateFolder(folders, t); at >= 0 {
		if above := parseFolders(folders[:at], next); above.library != seriesLibrary || above.title != "" {
			r.place, r.place.byDate = above, true
			t = r.file(file)
		}
	}
	t.Title = cmp.Or(t.Title, file) // for example, an episode that does not name its series
	return t
}

// startsWithEpisode reports whether name starts with a season and an episode.
func (t *text) startsWithEpisode(name string) bool {
	t.tokenize(name)
	h, found := t.findSeasonEpisode()
	return found && h.from == 0
}

// dateFolder returns the index of the folder that is named after the year or month of t's date, or -1. Such
// a folder is neither a series nor a season.
func dateFolder(folders []string, t Title) int {
	if t.Date == "" || t.Episode != None {
		return -1
	}
	return slices.IndexFunc(folders, func(name string) bool { return name == t.Date[:len("2006")] || name == t.Date[:len("2006-01")] })
}

var (
	ids           = regexp.MustCompile(`(?i)\s*[\[{(]((?:imdb|tmdb|tvdb)(?:id)?[-=]\w+)[\])}]`)
	editions      = regexp.MustCompile(`(?i)\s*\{edition-([^}]+)\}`)
	extraSuffixes = []string{"trailer", "sample", "deleted", "featurette", "interview", "scene", "short", "behindthescenes", "clip", "other", "extra"}
)

// cutExtraSuffix strips a suffix that marks an extra, as in Arrival-trailer, and reports whether there
// was one.
func cutExtraSuffix(name string) (rest string, ok bool) {
	low := strings.TrimRight(lower(name), "0123456789 ")
	for i, ending := range extraSuffixes {
		before, ok := strings.CutSuffix(low, ending)
		if !ok || before == "" {
			continue
		}
		rest := strings.TrimRight(before, " ")
		if strings.HasSuffix(rest, "-") || i < 2 && strings.ContainsAny(before[len(before)-1:], "._ ") {
			rest = strings.TrimRight(rest, "-._ ")
			return name[:len(rest)], rest != ""
		}
	}
	return name, false
}

// file parses a file name without its extension.
func (r *parser) file(name string) Title {
	take := func(re *regexp.Regexp) (all []string) {
		for _, m := range re.FindAllStringSubmatch(name, -1) {
			all = append(all, m[1])
		}
		name = re.ReplaceAllString(name, "")
		return all
	}
	var known, versions []string
	if strings.ContainsAny(name, "[{(") && strings.ContainsAny(name, "-=") {
		known, versions = take(ids), take(editions)
	}
	main, extra := cutExtraSuffix(name)
	if extra {
		r.tokenize(main)
		if _, found := r.findSeasonEpisode(); found {
			extra = false // S01E02 - Trailer
		} else {
			name = main
		}
	}
	// Some Usenet names are reversed. They are recognized by a reversed 1080p or 720p.
	if low := lower(name); strings.Contains(low, "p0801") || strings.Contains(low, "p027") {
		name = reversed(name)
	}
	r.tokenize(name)
	if r.place.year != 0 && r.place.season == none && strings.TrimRight(r.low, "0123456789 ") == "trailer" && r.place.key != "trailer" {
		r.place.extra = true
		return r.place.video()
	}
	if r.place.title != "" && !r.place.home && r.isGenerated(r.place) {
		return r.place.video()
	}
	r.begin()
	h, found := r.find()
	if r.place.home && !extra && !r.place.extra && !h.explicit && !r.inSeason() && !r.place.release && r.noise == len(r.tokens) {
		date, _ := r.findDate()
		return Title{Kind: HomeVideo, Title: r.raw, Season: None, Episode: None, Last: None, Time: date.date}
	}
	var read Title
	switch {
	case r.place.extra && !(found && extras[r.place.key]) || extra && !found:
		read = r.film(r.from, r.partAt)
		read.Kind = Extra
		if r.place.extra && r.place.title != "" {
			read.Title, read.Year = r.place.title, r.place.year
		}
	case found && r.isDatedHomeVideo(h):
		return Title{Kind: HomeVideo, Title: r.raw, Season: None, Episode: None, Last: None, Time: h.date}
	case found:
		read = r.episodeOf(h)
	default:
		read = r.film(r.from, r.partAt)
		read.Part = r.part
		if r.isNamedBy(r.place, read) {
			if keyOf(read.Title) != r.place.key {
				read.Year = 0
			}
			read.Title, read.Year = r.place.title, cmp.Or(read.Year, r.place.year)
		}
	}
	read.IDs = known
	read.Versions = append(versions, read.Versions...)
	return read
}

// isDatedHomeVideo reports whether the name is that of a home video and starts with its date: 2019-12-24
// Christmas.
func (r *parser) isDatedHomeVideo(h marker) bool {
	p := r.place
	return h.date != "" && h.episode == none && h.from == r.from && r.noise == len(r.tokens) && !r.inSeason() && p.library != seriesLibrary &&
		(p.title == "" || p.byDate || h.date[:4] == strconv.Itoa(p.year))
}

// episodeOf builds the Title of an episode from the text around its marker.
func (r *parser) episodeOf(h marker) Title {
	read, p := Title{}, r.place
	if n, ok := r.isNumber(h.from - 1); ok && n == h.episode && h.from-1 > r.from && r.dash(h.from-1) {
		h.from-- // Show - 05 - S01E05
	}
	if h.from > r.from {
		read = r.film(r.from, min(h.from, max(r.end, r.from+1)))
		if r.tokens[r.from].bracket == 0 && strings.HasSuffix(read.Title, "]") {
			read.Title = strings.Trim(read.Title, "[]") // [Title][01]
		}
	}
	read.Kind, read.Season, read.Episode, read.Last, read.Date, read.Part = Episode, h.season, h.episode, h.last, h.date, r.part
	read.Name = r.nameOf(h.to)
	if h.to < len(r.tokens) && r.isYearAt(h.to) && (r.tokens[h.to].bracket != none || h.to+1 == r.noise) {
		read.Year = r.tokens[h.to].num // S01E02 (2012)
		read.Name = r.nameOf(h.to + 1)
	}
	read.Versions = r.versions(h.to, len(r.tokens), none)
	switch {
	case read.Title != "" && !r.isNamedBy(p, read):
	case p.title != "":
		read.Title, read.Year = p.title, cmp.Or(read.Year, p.year)
		if first, rest, ok := strings.Cut(read.Name, " - "); ok && keyOf(first) == p.key {
			read.Name = rest // 2x05 - Show - Name
		}
	case !h.explicit && read.Name != "": // 06 Show
		read.Title, read.Name, _ = strings.Cut(read.Name, " - ")
	}
	return read
}

// nameOf returns the episode title that starts at token from, after the episode number.
func (r *parser) nameOf(from int) string {
	for from < r.nameEnd && r.tokens[from].glued && len(r.word(from)) == 1 {
		from++ // S01E05a, S01E05v2
	}
	if n, ok := r.number(from+1, 3); ok && n > 0 && r.word(from) == "of" {
		from += 2 // E01 of 12
	}
	if from >= r.nameEnd {
		return ""
	}
	end := r.titleEnd(from, r.nameEnd)
	if end <= from || from+1 == end && languages[r.word(from)] || r.tokens[from].bracket != none && (r.isFlag(from) || r.tokens[from].num != none) {
		return ""
	}
	return r.between(from, end)
}
