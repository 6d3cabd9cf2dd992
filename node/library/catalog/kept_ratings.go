package catalog

import (
	"cmp"
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// A keptRating is a record with what its path says.
type keptRating struct {
	*state.KeptRating
	title naming.Title
}

// keptFor returns the owner's ratings of the videos that have left the folder of a video, and that it may bring back.
func (a *Ages) keptFor(m *state.Media) (ratings []string) {
	where := a.view.NamingPath(m)
	in := [2]string{string(m.Owner), path.Dir(where)}
	all, ok := a.kept[in]
	if !ok {
		for _, r := range a.view.RatingsKeptIn(m.Owner, in[1]) {
			all = append(all, keptRating{r, parse(r.Path)})
		}
		a.kept[in] = all
	}
	if len(all) == 0 || m.Folder == "" || m.HasOriginalPath() {
		return nil
	}
	own := parse(where)
	own.Year = cmp.Or(own.Year, TitleOf(a.view, m).Year)
	for _, r := range all {
		if r.AppliesTo(m) && (stemOf(r.Path) == stemOf(where) || mayOverlap(&r.title, &own)) {
			ratings = append(ratings, r.Ratings)
		}
	}
	return ratings
}

// mayOverlap reports whether two paths may name the same film, or have an episode in common. A name need not have the year.
func mayOverlap(a, b *naming.Title) bool {
	if a.Kind != b.Kind || a.Year != 0 && b.Year != 0 && max(a.Year-b.Year, b.Year-a.Year) > 1 {
		return false
	}
	common := a.Episode != naming.None && a.Season == b.Season && a.Episode <= max(b.Episode, b.Last) && b.Episode <= max(a.Episode, a.Last)
	return (a.Kind == naming.Film || a.Kind == naming.Episode && common) && sameTitle(a.Title, b.Title)
}

// ofNamedAlike returns the strictest of the owner's ratings of the videos that may be releases of m under another title.
func (a *Ages) ofNamedAlike(m *state.Media) age {
	strictest := age{years: noAge}
	for _, other := range a.view.NamedAlike(m) {
		if own, video := a.catalog.Video(m.ID), a.catalog.Video(other.ID); own != nil && video != nil && own.named == video.named {
			strictest = strictest.or(inheritedAge(other.LastingRatings()))
		}
	}
	return strictest
}

// inheritedAge returns the strictest of some ratings of other files, one per line.
func inheritedAge(ratings string) age {
	strictest := age{years: noAge}
	for rating := range strings.Lines(ratings) {
		strictest = strictest.or(age{years: ownersAge(strings.TrimSpace(rating)), problem: keptAge})
	}
	return strictest
}
