package library

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
)

// ruleFilter returns a filter for the rules, or nil if they accept everything.
func (u User) ruleFilter(r state.Rules) func(*state.Media) bool {
	genre, artist := state.Folded(strings.TrimSpace(r.Genre)), state.Folded(strings.TrimSpace(r.Artist))
	words := strings.Fields(genre + " " + artist)
	bySong := len(words) > 0 || r.FromYear > 0 || r.ToYear > 0
	byTaste := needsUserData(r) || r.UnplayedDays > 0 || r.MaxPlays != nil
	if !bySong && !byTaste && r.AddedDays == 0 {
		return nil
	}
	view, since := u.View(), func(days int) time.Time { return u.Now().AddDate(0, 0, -days) }
	added, unplayed := since(r.AddedDays), since(r.UnplayedDays)
	return func(m *state.Media) bool {
		if r.AddedDays > 0 && m.CreatedAt.Before(added) || m.Content.Kind != "video" && !m.Matches(words) { // cheaper than parsing the tags
			return false
		}
		if bySong {
			s := m.Song()
			if genre != "" && !hasOne(genre, genreText(view, m, s)) || artist != "" && !hasOne(artist, s.Artist, s.AlbumArtist) ||
				r.FromYear > 0 && s.Year < r.FromYear || r.ToYear > 0 && (s.Year == 0 || s.Year > r.ToYear) {
				return false
			}
		}
		if !byTaste {
			return true
		}
		x := view.Rating(u.ID, string(m.ID))
		return hasUserData(r, &x) && (r.MaxPlays == nil || x.Plays <= *r.MaxPlays) && (r.UnplayedDays == 0 || x.PlayedAt().Before(unplayed))
	}
}

// needsUserData reports whether the rules select only items that the user has marked, rated or played.
func needsUserData(r state.Rules) bool { return r.Favourite || r.MinRating > 0 || r.MinPlays > 0 }

// hasUserData reports whether x meets the rules for which [needsUserData] is true.
func hasUserData(r state.Rules, x *state.Rating) bool {
	return (!r.Favourite || !x.FavouriteAt.IsZero()) && x.Rating >= r.MinRating && x.Plays >= r.MinPlays
}

// checkOrder validates the sort order of the rules.
func checkOrder(r *state.Rules) error {
	_, err := Query{Sort: r.Sort}.validate(mediaOrders...)
	return err
}

// smartPlaylistItems yields the items that a smart playlist selects from its owner's library. It uses the
// favourites, ratings and plays of the calling user, because the owner's are private.
func (u User) smartPlaylistItems(p *state.Playlist) iter.Seq2[uint64, *state.Media] {
	r := *p.Rules
	return func(yield func(uint64, *state.Media) bool) {
		l, err := Query{
			Kind:       r.Kind,
			Sort:       r.Sort,
			Limit:      cmp.Or(r.Limit, state.MaxPlaylist),
			Rules:      r,
			NoVersions: true,
			NoTotal:    true,
		}.validate(mediaOrders...)
		if err != nil {
			return // the rules were validated when they were saved
		}
		l.library = p.Owner
		l.passes = u.withoutVersions(&l, u.ruleFilter(r))
		for i, m := range u.sorted(&l).Items {
			if u.View().MayRead(u.ID, m) && !yield(uint64(i+1), m) {
				return
			}
		}
	}
}

// hasOne reports whether any of the texts, which may list several values each, contains name. The
// name must be [state.Folded].
func hasOne(name string, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool {
		return slices.ContainsFunc(state.SplitNames(text), func(one string) bool { return state.Folded(one) == name })
	})
}
