package metadata

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

const searchTimeout = 15 * time.Second

// Search returns films or series for the owner of s to choose from, the most likely first, and
// whether there is another page. typed is a title, which a year may follow; if it is empty, Search
// uses the title of s. Pages start at 1, and may repeat candidates of earlier pages. Errors are safe to
// show.
func (f *Fetcher) Search(ctx context.Context, s library.Subject, typed string, page int) ([]library.Candidate, bool, error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	queries := queriesFor(s, typed)
	all, more, err := f.search(ctx, f.cfg.State.View().Online(), queries, page)
	switch {
	case errors.Is(err, errRefused):
		return nil, false, state.Errorf(state.Conflict, "TMDB refuses the API key: ask an administrator to correct tmdb_key")
	case err != nil:
		f.cfg.Logger.Info("cannot search TMDB", "err", err)
		return nil, false, state.Errorf(state.Busy, "TMDB does not answer: try again later")
	}
	return exactTitlesFirst(all, queries), more, nil
}

// searchAround returns the candidates of the subject's year or, if there are none, of the years before
// and after. Any result of the right year rules those out, because it may be the same film under
// another title.
func (f *Fetcher) searchAround(ctx context.Context, j job) ([]library.Candidate, error) {
	queries := titleQuery{j.Kind, j.Title, j.Year}.nearYears()
	all, _, err := f.search(ctx, j.online, queries[:1], 1)
	if err == nil && len(all) == 0 {
		all, _, err = f.search(ctx, j.online, queries[1:], 1)
	}
	return all, err
}

// search returns one page of the results of each query, without duplicates, and whether any query has
// another page.
func (f *Fetcher) search(ctx context.Context, online state.Online, queries []titleQuery, page int) ([]library.Candidate, bool, error) {
	var all []library.Candidate
	more := false
	for _, q := range queries {
		var answer struct {
			Results []entry
			Pages   int `json:"total_pages"`
		}
		if err := f.askTMDB(ctx, online, "search/"+tmdbTypes[q.kind], q.values(page), &answer); err != nil && !errors.Is(err, errUnusable) {
			return nil, false, err
		}
		more = more || page < answer.Pages
		for _, e := range answer.Results {
			id := strconv.Itoa(e.ID)
			if e.ID > 0 && !slices.ContainsFunc(all, func(c library.Candidate) bool { return c.ID == id }) {
				all = append(all, library.Candidate{
					ID: id, Title: e.title(), OriginalTitle: e.originalTitle(), Year: yearOf(e.date()), Plot: e.Overview,
				})
			}
		}
	}
	return all, more, nil
}

// yearParameters maps the kind of a subject to the parameter that limits a search to one year.
var yearParameters = map[string]string{naming.Film: "year", catalog.OfSeries: "first_air_date_year"}

// values returns the parameters of the request for a page.
func (q titleQuery) values(page int) url.Values {
	values := url.Values{"query": {q.title}}
	if q.year != 0 {
		values.Set(yearParameters[q.kind], strconv.Itoa(q.year))
	}
	if page > 1 {
		values.Set("page", strconv.Itoa(page))
	}
	return values
}
