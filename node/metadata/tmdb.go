package metadata

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
)

const english = "en-US"

// tmdbTypes maps the kind of a subject to its name in TMDB's paths.
var tmdbTypes = map[string]string{naming.Film: "movie", catalog.OfSeries: "tv"}

// askTMDB calls version 3 of TMDB's API. The query may override the language.
func (f *Fetcher) askTMDB(ctx context.Context, online state.Online, path string, query url.Values, answer any) error {
	r := request{path: "/3/" + path, query: url.Values{"language": {cmp.Or(online.TMDBLanguage, english)}}, agent: f.agent()}
	maps.Copy(r.query, query)
	if strings.Contains(online.TMDBKey, ".") { // a read access token, which is a JWT
		r.bearer = online.TMDBKey
	} else {
		r.query.Set("api_key", online.TMDBKey)
	}
	return f.tmdb.getJSON(ctx, r, answer)
}

func (f *Fetcher) agent() string { return "malla/" + f.cfg.Version }

// identify finds the subject's id at TMDB. It searches by title only if no known id leads there.
func (f *Fetcher) identify(ctx context.Context, j job) (id string, uncertain bool, err error) {
	if id := cmp.Or(j.whole.ID, j.IDs["tmdb"]); id != "" {
		return id, false, nil
	}
	for _, database := range []string{"imdb", "tvdb"} {
		if j.IDs[database] == "" {
			continue
		}
		var found struct {
			Films  []entry `json:"movie_results"`
			Series []entry `json:"tv_results"`
		}
		if err := f.askTMDB(ctx, j.online, "find/"+j.IDs[database], url.Values{"external_source": {database + "_id"}}, &found); err != nil &&
			!errors.Is(err, errUnusable) {
			return "", false, err
		}
		if all := map[string][]entry{naming.Film: found.Films, catalog.OfSeries: found.Series}[j.Kind]; len(all) == 1 && all[0].ID > 0 {
			return strconv.Itoa(all[0].ID), false, nil
		}
	}
	all, err := f.searchAround(ctx, j)
	id = certainMatch(j.Title, j.Year, all)
	return id, id == "" && len(all) > 0, err
}

// details returns a film, a series or a season, with English plots where there is no translation.
func (f *Fetcher) details(ctx context.Context, online state.Online, path string, query url.Values) (e entry, err error) {
	if err := f.askTMDB(ctx, online, path, query, &e); err != nil {
		return e, err
	}
	untranslated := e.Overview == "" || slices.ContainsFunc(e.Episodes, func(e entry) bool { return e.Overview == "" })
	if !untranslated || strings.HasPrefix(cmp.Or(online.TMDBLanguage, english), "en") {
		return e, nil
	}
	var original entry
	err = f.askTMDB(ctx, online, path, url.Values{"language": {english}}, &original)
	e.Overview = cmp.Or(e.Overview, original.Overview)
	for i, one := range e.Episodes {
		e.Episodes[i].Overview = cmp.Or(one.Overview, original.episode(one.Number).Overview)
	}
	return e, err
}

// fetchVideo looks up a film, a series, or episodes of a series.
func (f *Fetcher) fetchVideo(ctx context.Context, j job) (found []state.Lookup, err error) {
	if len(j.episodes) > 0 {
		return f.fetchSeason(ctx, j)
	}
	l := state.Lookup{Language: j.online.TMDBLanguage}
	if l.ID, l.Uncertain, err = f.identify(ctx, j); err != nil || l.ID == "" {
		return []state.Lookup{l}, err
	}
	root, more := "movie", "credits,release_dates"
	if j.Kind == catalog.OfSeries {
		root, more = "tvshow", "credits,content_ratings,external_ids"
	}
	e, err := f.details(ctx, j.online, tmdbTypes[j.Kind]+"/"+l.ID, url.Values{"append_to_response": {more}})
	if errors.Is(err, errUnusable) {
		if j.whole.Chosen == 0 {
			l.ID = "" // it was deleted, so search next time
		}
		return []state.Lookup{l}, nil
	}
	if err != nil {
		return nil, err
	}
	if l.Poster, err = f.fetchTMDBImage(ctx, "w500", e.Poster, ""); err != nil {
		return nil, err
	}
	if l.Backdrop, err = f.fetchTMDBImage(ctx, "w1280", e.Backdrop, library.WidePart); err != nil {
		return nil, err
	}
	err = f.storeNFO(ctx, &l, e.nfo(root, j.online.TMDBLanguage))
	return []state.Lookup{l}, err
}

// fetchSeason looks up a season and the job's episodes in it. Those that TMDB lacks get an empty
// lookup, so that they are not requested again at once.
func (f *Fetcher) fetchSeason(ctx context.Context, j job) (found []state.Lookup, err error) {
	number, _, _ := numbersOf(j.episodes[0])
	season, err := f.details(ctx, j.online, fmt.Sprintf("tv/%s/season/%d", j.whole.ID, number), nil)
	if err != nil && !errors.Is(err, errUnusable) {
		return nil, err
	}
	for _, part := range append([]string{strconv.Itoa(number)}, j.episodes...) {
		l, e, root := state.Lookup{Part: part, Language: j.online.TMDBLanguage}, season, "season"
		if _, episode, ok := numbersOf(part); ok {
			e, root = season.episode(episode), "episodedetails"
		}
		if e.title() != "" || e.Overview != "" {
			if err := f.storeNFO(ctx, &l, e.nfo(root, j.online.TMDBLanguage)); err != nil {
				return nil, err
			}
		}
		found = append(found, l)
	}
	return found, nil
}

// numbersOf parses the part of an episode's lookup. It returns false if a number is unknown.
func numbersOf(part string) (season, episode int, ok bool) {
	_, err := fmt.Sscanf(part, "%d/%d", &season, &episode)
	return season, episode, err == nil && season != naming.None && episode != naming.None
}

var imagePath = regexp.MustCompile(`^/[\w-]+\.\w+$`)

func (f *Fetcher) fetchTMDBImage(ctx context.Context, size, path, large string) (state.Previews, error) {
	if !imagePath.MatchString(path) {
		return state.Previews{}, nil
	}
	return f.fetchImage(ctx, f.tmdbImages, request{path: "/t/p/" + size + path, agent: f.agent()}, large)
}

func (f *Fetcher) storeNFO(ctx context.Context, l *state.Lookup, nfo []byte) (err error) {
	l.Tags = state.TagsOf(sidecar.NFO(nfo))
	l.NFO, err = f.store(ctx, nfo)
	return err
}
