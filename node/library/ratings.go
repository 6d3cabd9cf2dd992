package library

import (
	"cmp"
	"errors"
	"hash/maphash"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// Thresholds at which an item counts as played.
const (
	audioPlayFraction = 0.5             // fraction of a song
	audioPlayTime     = 4 * time.Minute // for a long song
	videoPlayFraction = 0.95            // fraction of a video; the rest is credits
)

// IsPlay reports whether playing that much of an item counts as a play. As in other music apps, a
// song needs half its length or four minutes. A video must be watched almost to the end.
func IsPlay(m *state.Media, heard time.Duration) bool {
	length := time.Duration(m.Content.Duration * float64(time.Second))
	if m.Content.Kind == "video" {
		return heard >= time.Duration(videoPlayFraction*float64(length))
	}
	return heard >= min(audioPlayTime, time.Duration(audioPlayFraction*float64(length)))
}

// maxImportedPlays is the maximum play count that can be imported from another program.
const maxImportedPlays = 1_000_000

// maxClockSkew is how far the clocks of other machines may be ahead.
const maxClockSkew = 24 * time.Hour

// Play records a play that began at the given time, or now if that is zero. Repeating the call with
// the same time counts once, so clients can retry safely.
//
// heard is how much was played, which may be too little to count; nil means that it counts. count
// is a play count imported from another program, of which this play is the latest, or 0.
func (u User) Play(ref string, at time.Time, heard *time.Duration, count int) (state.Media, error) {
	m, err := u.Playable(ref)
	if err != nil {
		return m, err
	}
	if count < 0 || count > maxImportedPlays {
		return m, state.InvalidField("count", "must be from 1 to %d", maxImportedPlays)
	}
	if at.IsZero() {
		at = u.Now()
	}
	if at.After(u.Now().Add(maxClockSkew)) {
		return m, state.InvalidField("at", "is in the future: check the clock of your device")
	}
	if heard != nil && !IsPlay(&m, *heard) || u.RatingOf(&m).Counted(at.Unix()) {
		return m, nil
	}
	return m, u.Heard.AddPlay(state.Play{User: u.ID, Media: m.ID, At: at.Unix(), Count: count})
}

// RatingOf returns the user's favourite mark, rating and play count for an item. The versions of a video
// share them.
func (u User) RatingOf(m *state.Media) state.Rating {
	x := u.View().Rating(u.ID, string(m.ID))
	for _, id := range u.otherVideos(m) {
		x = x.With(u.View().Rating(u.ID, string(id)))
	}
	return x
}

// RatingOfAlbum is like [User.RatingOf] for an album or an artist. The play count is the sum over its
// songs.
func (u User) RatingOfAlbum(k state.AlbumKey) state.Rating {
	return u.RatingOfSummary(&state.Album{ID: u.View().AlbumID(k), Key: k})
}

// RatingOfSummary is like [User.RatingOfAlbum], but need not look up the ID.
func (u User) RatingOfSummary(a *state.Album) state.Rating {
	all := u.View().Rating(u.ID, a.ID)
	all.AddPlays(u.View().PlaysOf(u.ID, a.Key))
	return all
}

// A RatingChange is a change to a user's favourite mark, rating or saved-for-later mark. Nil fields are
// left unchanged.
type RatingChange struct {
	Favourite *bool
	Rating    *int      // 1 to 100; 0 removes the rating
	Later     *bool     // whether the item is saved for later
	At        time.Time // when it became a favourite; zero: now
}

// Rate updates the user's favourite mark, rating or saved-for-later mark for an item.
func (u User) Rate(ref string, v RatingChange) (state.Rating, error) {
	m, err := u.Playable(ref)
	if err != nil {
		return state.Rating{}, err
	}
	if err := u.rate(string(m.ID), v); err != nil {
		return state.Rating{}, err
	}
	for _, id := range u.otherVideos(&m) {
		if u.View().Rating(u.ID, string(id)).User == "" {
			continue
		}
		if err := u.rate(string(id), v); err != nil && !errors.Is(err, state.ErrNotFound) { // or its marks would return
			return state.Rating{}, err
		}
	}
	return u.RatingOf(&m), nil
}

// RateAlbum is like [User.Rate] for an album or an artist.
func (u User) RateAlbum(id string, v RatingChange) (state.Rating, error) {
	if v.Later != nil {
		return state.Rating{}, state.InvalidField("later", "is only for files")
	}
	k, err := retryOnLatest(u, func() (state.AlbumKey, error) {
		k, err := u.AlbumKey(id)
		if err != nil {
			return k, err
		}
		if _, there := u.View().AlbumFor(u.ID, k); !there || !u.View().MayReadAlbum(u.ID, k) {
			return k, state.Errorf(state.NotFound, "there is no such album or artist")
		}
		return k, nil
	})
	if err != nil {
		return state.Rating{}, err
	}
	if err := u.rate(u.View().AlbumID(k), v); err != nil {
		return state.Rating{}, err
	}
	return u.RatingOfAlbum(k), nil
}

// MarkSeries is like [User.Rate] for a series.
func (u User) MarkSeries(id string, v RatingChange) (state.Rating, error) {
	if v.Later != nil {
		return state.Rating{}, state.InvalidField("later", "is only for files")
	}
	s, err := retryOnLatest(u, func() (*Series, error) {
		if s := u.SeriesOf(u.Videos(state.All).Series(id)); s != nil {
			return s, nil
		}
		return nil, state.Errorf(state.NotFound, "there is no such series")
	})
	if err != nil {
		return state.Rating{}, err
	}
	if u.View().Level() < state.CatalogLevel {
		return state.Rating{}, state.Errorf(state.Conflict, "series can be favourites once all nodes are upgraded")
	}
	if s.record(u.View()).ID == "" {
		if _, err := u.register(s.First); err != nil {
			return state.Rating{}, err
		}
		s.ID = catalog.Of(u.View()).IDOf(u.View(), s.Entry)
	}
	if err := u.rate(s.ID, v); err != nil {
		return state.Rating{}, err
	}
	return u.View().Rating(u.ID, s.ID), nil
}

// FavouriteSeries returns the user's favourites among some series, in no particular order.
func (u User) FavouriteSeries(videos *catalog.Reader) (all []*catalog.Entry) {
	v := u.View()
	for x := range v.Ratings(u.ID) {
		if x.FavouriteAt.IsZero() {
			continue
		}
		if w, _ := v.Work(state.RefOfWork(x.Of)); w.Kind == state.SeriesWork {
			if s := videos.Series(x.Of); s != nil && videos.IDOf(v, s) == x.Of {
				all = append(all, s)
			}
		}
	}
	return all
}

func (u User) rate(of string, v RatingChange) error {
	if v.Favourite == nil && v.Rating == nil && v.Later == nil {
		return state.InvalidField("favourite", "is missing: send true or false, or a rating")
	}
	if v.At.IsZero() {
		v.At = u.Now()
	}
	_, err := u.Propose(state.SetTaste{User: u.ID, Of: of, Favourite: v.Favourite, Rating: v.Rating, Later: v.Later, At: v.At.UTC()})
	return err
}

// ratingOrders maps values of Sort to comparisons of user data.
var ratingOrders = map[string]func(a, b *state.Rating) int{
	"plays":     func(a, b *state.Rating) int { return cmp.Compare(a.Plays, b.Plays) },
	"played":    func(a, b *state.Rating) int { return a.PlayedAt().Compare(b.PlayedAt()) },
	"rating":    func(a, b *state.Rating) int { return cmp.Compare(a.Rating, b.Rating) },
	"favourite": func(a, b *state.Rating) int { return a.FavouriteAt.Compare(b.FavouriteAt) },
}

// random is the value of Sort that shuffles the items.
const random = "random"

// order returns the comparison for a sort order, or nil if the state has an index for it.
func (u User) order(name string) func(a, b *state.Media) int {
	if name == random {
		seed := maphash.MakeSeed()
		return func(a, b *state.Media) int {
			return cmp.Compare(maphash.String(seed, string(a.ID)), maphash.String(seed, string(b.ID)))
		}
	}
	by := ratingOrders[name]
	if by == nil {
		return unindexedOrders[name]
	}
	all, none := map[state.MediaID]*state.Rating{}, &state.Rating{}
	for x := range u.View().Ratings(u.ID) {
		all[state.MediaID(x.Of)] = x
	}
	return func(a, b *state.Media) int { return by(cmp.Or(all[a.ID], none), cmp.Or(all[b.ID], none)) }
}

// ratedAlbums yields albums selected by user data: the favourites, or those that have a value for
// the sort field.
func (u User) ratedAlbums(l *listing) iter.Seq[state.AlbumKey] {
	all := catalog.PlaysByAlbum(u.View(), u.ID, u.libraries())
	for x := range u.View().Ratings(u.ID) {
		if k, is := u.View().AlbumWithID(x.Of); is && u.View().AlbumID(k) == x.Of {
			all[k] = cmp.Or(all[k], &state.Rating{})
			all[k].FavouriteAt, all[k].Rating = x.FavouriteAt, x.Rating
		}
	}
	by, none := ratingOrders[strings.TrimPrefix(l.Sort, "-")], &state.Rating{}
	maps.DeleteFunc(all, func(k state.AlbumKey, x *state.Rating) bool {
		return k.Album == "" || l.Whose == state.Mine && k.Owner != u.ID || l.Whose == state.Shared && k.Owner == u.ID ||
			l.Rules.Favourite && x.FavouriteAt.IsZero() || by != nil && by(x, none) == 0
	})
	place := state.ByArtist
	if l.Sort == "name" {
		place = state.ByTitle
	}
	keys := slices.SortedFunc(maps.Keys(all), func(a, b state.AlbumKey) int {
		if by != nil && by(all[a], all[b]) != 0 {
			return by(all[b], all[a])
		}
		return cmp.Or(cmp.Compare(a.SortKey(place), b.SortKey(place)), cmp.Compare(a.Owner, b.Owner))
	})
	return func(yield func(state.AlbumKey) bool) {
		slices.Values(keys)(func(k state.AlbumKey) bool { return !u.hasSong(k, l) || yield(k) })
	}
}
