package catalog

import (
	"strconv"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// ratedSeries are the records of the series that their owners have rated as a whole.
type ratedSeries struct {
	present  map[*Entry]state.Work         // the strictest of those that form a series
	latest   map[*Entry]state.Work         // the one of them that was rated last
	gone     map[string]state.Work         // those without episodes, by family
	byFolder map[state.FolderID]state.Work // by [state.Work.RatedIn]
}

func (a *Ages) findRatedSeries() ratedSeries {
	all := ratedSeries{map[*Entry]state.Work{}, map[*Entry]state.Work{}, map[string]state.Work{}, map[state.FolderID]state.Work{}}
	g := a.catalog.grouping(a.view, state.SeriesWork)
	for w := range a.view.RatedSeries() {
		if w.RatedIn != "" && IsStricter(w.AgeRating, all.byFolder[w.RatedIn].AgeRating) {
			all.byFolder[w.RatedIn] = *w
		}
		s := a.catalog.withKey(state.SeriesWork, g.Key(w.ID))
		if s == nil {
			_, title, _, _ := decodeKey(w.Key)
			all.gone[familyKey(w.Owner, naming.Episode, title)] = *w
		} else if all.latest[s] = *w; w.AgeRating != "" && !IsStricter(all.present[s].AgeRating, w.AgeRating) {
			all.present[s] = *w
		}
	}
	return all
}

// ownersRating returns the record with the owner's rating of an episode's series, or the zero value. overrides is true if
// that rating replaces the one in the files of the series. Otherwise it can only make it stricter: the episode may have joined
// the series through a change that the owner does not know about.
func (a *Ages) ownersRating(m *state.Media) (w state.Work, overrides bool) {
	if e := a.catalog.EntryOf(m.ID); e != nil {
		w = a.rated.present[e.Series]
	}
	return w, w.RatedIn != "" && m.Created > w.RatedAt && FolderOfSeries(a.view, m) == w.RatedIn
}

// ofFormerSeries returns the strictest rating that the owner gave a series that a video is not listed in, but was in, or
// may continue: one in its folder, or a deleted one with its title. A later rating of its present series ends those.
// It updates [state.Rated.Whole].
func (a *Ages) ofFormerSeries(m *state.Media, rated *state.Rated) age {
	candidates := []state.Work{{AgeRating: rated.Whole, RatedAt: rated.WholeAt}}
	var own, latest state.Work
	if e := a.catalog.EntryOf(m.ID); e != nil && e.Series != nil {
		own, latest = a.rated.present[e.Series], a.rated.latest[e.Series]
		candidates = append(candidates, a.ratingOfFolder(m))
		gone := a.rated.gone[e.main.family]
		_, _, text, _ := decodeKey(gone.Key)
		if year, _ := strconv.Atoi(text); e.Year == 0 || year == 0 || max(year-e.Year, e.Year-year) <= 2 { // otherwise it is a remake
			candidates = append(candidates, gone)
		}
	}
	strictest := own
	for _, w := range candidates {
		if w.RatedAt > latest.RatedAt && IsStricter(w.AgeRating, strictest.AgeRating) {
			strictest = w
		}
	}
	if rated.Whole, rated.WholeAt = strictest.AgeRating, strictest.RatedAt; strictest == own {
		return age{years: noAge}
	}
	return age{years: ownersAge(rated.Whole), problem: "Keeps the age rating that its series had before. To change that, use Edit."}
}

// ratingOfFolder returns the record of a series that was rated in the folder of an episode. The
// folder must be named after the episode's series, because others hold several.
func (a *Ages) ratingOfFolder(m *state.Media) state.Work {
	if len(a.rated.byFolder) > 0 {
		w, ok := a.rated.byFolder[FolderOfSeries(a.view, m)]
		if ok && sameTitle(seriesNamedBy(a.nameOf(w.RatedIn)), namedTitle(a.view, m).Title) {
			return w
		}
	}
	return state.Work{}
}

// RatedSeries returns the series that their owners have rated as a whole.
func (a *Ages) RatedSeries() (all []Group) {
	for s := range a.rated.latest {
		all = append(all, Group{state.SeriesWork, s.Key})
	}
	return all
}
