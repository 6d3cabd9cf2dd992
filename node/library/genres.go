package library

import (
	"cmp"
	"maps"
	"slices"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// A Genre is a genre with its number of items.
type Genre struct {
	Name   string
	Count  int
	Albums int
}

// Genres returns the genres of the user's items, sorted by name. kind is "audio", "video", "film", or "" for all.
func (u User) Genres(kind string, whose state.Whose) ([]Genre, error) {
	l, err := Query{Whose: whose}.validate()
	if err != nil {
		return nil, err
	}
	switch kind {
	case "", "audio", "video":
	case naming.Film:
		return u.filmGenres(l.Whose), nil
	default:
		return nil, state.InvalidField("kind", "must be audio, video or film, or be left out")
	}
	all := map[string]Genre{} // by case-folded name
	add := func(text string, items, albums int) {
		for _, name := range state.SplitNames(text) {
			if one := all[state.Folded(name)]; items > 0 {
				all[state.Folded(name)] = Genre{cmp.Or(one.Name, name), one.Count + items, one.Albums + albums}
			}
		}
	}
	reach := u.View().Reach(state.Query{User: u.ID, Whose: l.Whose, Kind: kind})
	for _, owner := range reach.Libraries {
		for _, g := range catalog.Genres(u.View(), owner) {
			if kind != "video" {
				add(g.Text, g.Songs, g.Albums)
			}
			if kind != "audio" {
				add(g.Text, g.Videos, 0)
			}
		}
	}
	type albumGenre struct {
		album state.AlbumKey
		genre string
	}
	counts := map[albumGenre]int{}
	for _, m := range reach.Items {
		if m.Content.Kind == "audio" && !u.isOtherVersion(m) {
			counts[albumGenre{m.StoredAlbumKey(), m.Song().Genre}]++
		}
	}
	for _, of := range slices.SortedFunc(maps.Keys(counts), func(a, b albumGenre) int { return cmp.Compare(a.genre, b.genre) }) {
		add(of.genre, counts[of], 1)
	}
	if kind != "audio" {
		for e := range u.Videos(l.Whose).Partial().All(catalog.Sort{}, videoKinds...) {
			add(e.Main().Genres, 1, 0)
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b Genre) int {
		return cmp.Compare(state.NaturalKey(a.Name), state.NaturalKey(b.Name))
	}), nil
}

func (u User) filmGenres(whose state.Whose) (all []Genre) {
	for _, l := range u.Videos(whose).Labels(catalog.Genre, nil, naming.Film) {
		all = append(all, Genre{Name: l.Name, Count: len(l.Entries)})
	}
	return all
}

// genreText returns the genres of an item, given its parsed tags. Those of a video may come from its description.
func genreText(v *state.View, m *state.Media, tags state.Song) string {
	if m.Content.Kind == "video" {
		if video := catalog.Of(v).Video(m.ID); video != nil {
			return video.Genres
		}
	}
	return tags.Genre
}
