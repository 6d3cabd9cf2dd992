package sidecar

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Sites lists the databases whose IDs malla knows. Each name is also the tag that holds the ID.
var Sites = []string{"imdb", "tmdb", "tvdb"}

var (
	imdbID    = regexp.MustCompile(`^tt\d{7,10}$`)
	numericID = regexp.MustCompile(`^[1-9]\d{0,9}$`)
)

// IsID reports whether id is well-formed for one of the [Sites], and so is safe in a URL.
func IsID(site, id string) bool {
	if site == "imdb" {
		return imdbID.MatchString(id)
	}
	return slices.Contains(Sites, site) && numericID.MatchString(id)
}

// idElements maps the elements that preceded <uniqueid> to sites.
var idElements = map[string]string{"imdbid": "imdb", "imdb_id": "imdb", "tmdbid": "tmdb", "tvdbid": "tvdb"}

// ids returns the external IDs by site.
func (e *element) ids() map[string]string {
	ids, labelled := map[string]string{}, map[string]bool{}
	add := func(site, id string) {
		if ids[site] == "" && IsID(site, id) {
			ids[site] = id
		}
	}
	for _, c := range e.children {
		if site := strings.ToLower(c.attr("type")); c.name == "uniqueid" && site != "" {
			add(site, c.value())
			labelled[c.value()] = true
		}
	}
	for _, c := range e.children {
		if site := idElements[c.name]; site != "" {
			add(site, c.value())
			labelled[c.value()] = true
		}
	}
	for _, c := range e.children {
		if c.name == "id" || c.name == "uniqueid" {
			add("imdb", c.value())
		}
		if c.name == "id" {
			add(strings.Replace(strings.ToLower(c.attr("moviedb")), "themoviedb", "tmdb", 1), c.value())
			for _, site := range Sites {
				add(site, c.attr(site))
			}
		}
	}
	// Kodi repeats the ID of its current scraper in <id>, whichever site that is, and has it in a <uniqueid> too.
	// Without that, the number of a series or an episode is from TVDB, as Sonarr and Jellyfin write it.
	if id, kind := e.first("id"), nfoKinds[e.name]; !labelled[id.value()] && id.attrs == "" && (kind == SeriesNFO || kind == EpisodeNFO) {
		add("tvdb", id.value())
	}
	return ids
}

var anyURL = regexp.MustCompile(`(?i)https?://\S*`)

// idURLs lists the pages whose URLs contain an ID, and the kinds of files in which that is the ID of what they describe.
var idURLs = []struct {
	site    string
	marker  string // is part of every match, and much faster to search for
	pattern *regexp.Regexp
	kinds   []string
}{
	{"imdb", "imdb.", sitePage(`imdb\.(?:com|de|es|fr|it|pt)/(?:[a-z-]{2,5}/)?title/(tt\d+)`), []string{MovieNFO, SeriesNFO, EpisodeNFO}},
	{"imdb", "tt", regexp.MustCompile(`(?m)^[ \t]*(tt\d+)[ \t]*$`), []string{MovieNFO, SeriesNFO, EpisodeNFO}},
	{"tmdb", "db.org/", sitePage(`(?:themoviedb|tmdb)\.org/movie/(\d+)\b`), []string{MovieNFO}},
	{"tmdb", "db.org/", sitePage(`(?:themoviedb|tmdb)\.org/tv/(\d+)\b`), []string{SeriesNFO}},
	{"tvdb", "thetvdb", sitePage(`thetvdb\.com/(?:index\.php)?\?tab=series&(?:amp;)?id=(\d+)`), []string{SeriesNFO}},
	{"tvdb", "thetvdb", sitePage(`thetvdb\.com/(?:index\.php)?\?id=(\d+)&(?:amp;)?tab=series\b`), []string{SeriesNFO}},
	// The number in thetvdb.com/series/1899 is a title, not an ID.
	{"tvdb", "thetvdb", sitePage(`thetvdb\.com/dereferrer/series/(\d+)`), []string{SeriesNFO}},
}

// sitePage compiles a pattern that begins with a domain, so that it does not match the end of another domain.
func sitePage(pattern string) *regexp.Regexp { return regexp.MustCompile(`(?:^|[^\w-])` + pattern) }

// idsInURLs returns the first ID of each site in the text outside of the descriptions. URLs inside of them
// may be about other films.
func (f *nfoFile) idsInURLs() map[string]string {
	ids, lower := map[string]string{}, strings.ToLower(f.around)
	for _, u := range idURLs {
		if ids[u.site] != "" || f.kind != NotesNFO && !slices.Contains(u.kinds, f.kind) || !strings.Contains(lower, u.marker) {
			continue
		}
		if found := u.pattern.FindStringSubmatch(lower); found != nil && IsID(u.site, found[1]) {
			ids[u.site] = found[1]
		}
	}
	return ids
}

// collection returns the name of a film's collection: <set><name>…</name></set>, or the older <set>…</set>.
func (e *element) collection() string {
	set := e.first("set")
	return cmp.Or(set.first("name").value(), set.value())
}
