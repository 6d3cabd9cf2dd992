package library

import (
	"cmp"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
)

// record returns the record of the series, or the zero value if it has none.
func (s *Series) record(v *state.View) state.Work {
	w, _ := v.Work(state.RefOfWork(s.ID))
	return w
}

// AgeRating returns the result of [User.RateSeries].
func (s *Series) AgeRating(v *state.View) string {
	if w := s.record(v); w.RatedIn != "" {
		return w.AgeRating
	}
	return ""
}

// RateSeries sets the age rating for the episodes that are added to one of the user's series. An empty rating removes it.
func (u User) RateSeries(id string, rating *string) (*Series, error) {
	if rating == nil {
		return nil, state.InvalidField("age_rating", `is missing: send a rating such as 12, or "" to remove it`)
	}
	if _, known := sidecar.Age(*rating); !known && !sidecar.IsUnrated(*rating) {
		return nil, state.InvalidField("age_rating", "is not understood: send a number of years, or a rating such as TV-MA")
	}
	s, err := retryOnLatest(u, func() (*Series, error) {
		if s := u.SeriesOf(u.Videos(state.Mine).Series(id)); s != nil {
			return s, nil
		}
		return nil, state.Errorf(state.NotFound, "there is no such series in your library")
	})
	if err != nil {
		return nil, err
	}

	newest := cmp.Or(u.File(s.Episodes[len(s.Episodes)-1].Main()), s.First)
	return s, u.saveSeriesRating(newest, *rating, catalog.FolderOfSeries(u.View(), newest))
}

// rateWholeSeries makes an age rating the minimum for the later episodes of each series that has all its episodes among items.
func (u User) rateWholeSeries(items []state.MediaID, rating *string) error {
	if u.View().Level() < state.CatalogLevel {
		return nil
	}
	c, edited := catalog.Of(u.View()), map[*catalog.Entry]map[*catalog.Entry]bool{}
	for _, id := range items {
		e := c.EntryOf(id)
		if e == nil || e.Series == nil || edited[e.Series][e] {
			continue
		}
		if edited[e.Series] == nil {
			edited[e.Series] = map[*catalog.Entry]bool{}
		}
		if edited[e.Series][e] = true; len(edited[e.Series]) < min(len(e.Series.Episodes), maxEdited) {
			continue
		}
		s, now := u.SeriesOf(e.Series), *cmp.Or(rating, new(""))
		if s == nil || s.record(u.View()).AgeRating == now {
			continue
		}
		if set := s.AgeRating(u.View()); set == "" || catalog.IsStricter(now, set) { // these may be just the last episodes left
			if err := u.saveSeriesRating(s.First, now, ""); err != nil {
				return err
			}
		}
	}
	return nil
}

// saveSeriesRating rates the series of an episode; see [state.RateSeries].
func (u User) saveSeriesRating(episode *state.Media, rating string, in state.FolderID) error {
	works, err := u.register(episode)
	if err != nil || len(works) == 0 { // there are none below the format level for records
		return err
	}
	rate := state.RateSeries{Owner: u.ID, AgeRating: rating, In: in}
	for _, w := range works {
		rate.Works = append(rate.Works, w.Ref())
	}
	_, err = u.Propose(rate)
	return err
}
