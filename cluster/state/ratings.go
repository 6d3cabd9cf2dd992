package state

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/memdb"
)

// A Rating holds a user's data for an item, album or artist: favourite, rating, play count and
// watchlist. Albums and artists have no play count of their own. Commands and snapshots call it
// "taste".
type Rating struct {
	User        UserID    `json:"user"`
	Of          string    `json:"of"` // item ID, or [View.AlbumID]
	FavouriteAt time.Time `json:"favourite_at,omitzero"`
	Rating      int       `json:"rating,omitempty"` // 1 to 100; 0 if unrated
	Plays       int       `json:"plays,omitempty"`
	Latest      []int64   `json:"latest,omitempty"` // start times of recent plays in Unix seconds, newest first

	// LaterAt is when the user added the item to the watchlist. Since [WatchlistLevel].
	LaterAt time.Time `json:"later_at,omitzero"`

	Set RatingTimes `json:"set,omitzero"` // since OfflineLevel
}

// RatingTimes records when the fields of a [Rating] were last set or cleared, in Unix nanoseconds.
// An offline change that is older loses.
type RatingTimes struct {
	Favourite int64 `json:"favourite,omitempty"`
	Rating    int64 `json:"rating,omitempty"`
	Later     int64 `json:"later,omitempty"`
}

func (s RatingTimes) latest() int64 { return max(s.Favourite, s.Rating, s.Later) }

// wins reports whether a change made at the given time applies to a field that was last set at
// *set, and updates that.
func (t *tx) wins(set *int64, at time.Time) bool {
	if t.view().Level() < OfflineLevel {
		return true
	}
	before := *set
	*set = max(before, at.UnixNano())
	return !t.merging || *set > before
}

// isEmpty reports whether the record only says when something was cleared.
func (x *Rating) isEmpty() bool {
	return x.FavouriteAt.IsZero() && x.Rating == 0 && x.Plays == 0 && x.LaterAt.IsZero()
}

const (
	// MaxRating is the highest rating.
	MaxRating = 100
	// maxLatest is how many plays are remembered for deduplication. A play older than all of them
	// is not counted, because it may have been counted before.
	maxLatest = 20
)

var ratings = table[Rating]{Table: memdb.Table[Rating]{
	Name: "tastes",
	Indexes: memdb.Indexes[Rating]{
		"id": memdb.Unique(func(x *Rating) string { return key(string(x.User), x.Of) }),
		"of": memdb.Sorted(func(x *Rating) string { return key(x.Of) }),
	},
	Counts: map[string]func(*Rating) string{
		"of": func(x *Rating) string { return x.Of },
	},
	Sums: map[string]func(*Rating) (string, int64){
		"stamps": (*Rating).playStamp,
	},
	KeyPrefixes: map[string]func(*Rating) memdb.KeyStart{
		"id": func(x *Rating) memdb.KeyStart { return memdb.KeyStart{First: string(x.User), Rest: x.Of} },
	},
}}

// AddPlays adds the plays of a song to those of its album.
func (x *Rating) AddPlays(song Rating) {
	x.Plays += song.Plays
	if song.PlayedAt().After(x.PlayedAt()) {
		x.Latest = song.Latest[:1]
	}
}

// PlayedAt returns when the last play began, or the zero time.
func (x Rating) PlayedAt() time.Time {
	if len(x.Latest) == 0 {
		return time.Time{}
	}
	return time.Unix(x.Latest[0], 0).UTC()
}

// latest returns the position of a play in x.Latest, and whether it is there.
func (x Rating) latest(at int64) (int, bool) {
	return slices.BinarySearchFunc(x.Latest, at, func(one, at int64) int { return cmp.Compare(at, one) })
}

// Counted reports whether a play that began at the given time is already counted or too old to
// count.
func (x Rating) Counted(at int64) bool {
	place, there := x.latest(at)
	return there || place == maxLatest
}

// SetTaste sets the favourite mark, rating or watchlist mark of an item, album or artist. An
// existing favourite keeps its original time.
type SetTaste struct {
	User      UserID    `json:"user"`
	Of        string    `json:"of"`
	Favourite *bool     `json:"favourite,omitempty"`
	Rating    *int      `json:"rating,omitempty"`
	Later     *bool     `json:"later,omitempty"` // whether it is on the watchlist
	At        time.Time `json:"at"`
}

func (c SetTaste) level() int {
	if c.Later != nil {
		return WatchlistLevel
	}
	return PlaceLevel
}

func (c SetTaste) apply(t *tx) (string, error) {
	if users.Get(t.records, "id", key(string(c.User))) == nil {
		return "", Errorf(NotFound, "no such user")
	}
	if media.Get(t.records, "id", key(c.Of)) == nil && t.workWithID(c.Of) == nil && !t.hasSongs(c.Of, "") {
		return "", Errorf(NotFound, "there is no such file, album or artist")
	}
	x := t.ratingOf(c.User, c.Of)
	switch {
	case c.Favourite == nil || !t.wins(&x.Set.Favourite, c.At):
	case !*c.Favourite:
		x.FavouriteAt = time.Time{}
	case x.FavouriteAt.IsZero() || t.merging:
		x.FavouriteAt = c.At
	}
	if c.Later != nil && t.wins(&x.Set.Later, c.At) {
		if x.LaterAt = (time.Time{}); *c.Later {
			x.LaterAt = c.At
		}
	}
	if c.Rating != nil {
		if *c.Rating < 0 || *c.Rating > MaxRating {
			return "", InvalidField("rating", "must be from 0 (no rating) to %d", MaxRating)
		}
		if t.wins(&x.Set.Rating, c.At) {
			x.Rating = *c.Rating
		}
	}
	t.saveRating(x)
	return "", nil
}

// A Play records that a user played an item. Plays that began in the same second count once, so it
// is safe to report a play again.
type Play struct {
	User  UserID  `json:"user"`
	Media MediaID `json:"media"`
	At    int64   `json:"at"`              // when it began, in Unix seconds
	Count int     `json:"count,omitempty"` // for imports: the total number of plays, of which At is the last
}

// AddPlays counts the plays that one node has collected, because a log entry for each would flood
// the log. It skips plays of deleted items.
type AddPlays struct {
	Plays []Play `json:"plays"`
}

func (AddPlays) level() int { return PlaceLevel }

func (c AddPlays) apply(t *tx) (string, error) {
	for _, p := range c.Plays {
		x := t.ratingOf(p.User, string(p.Media))
		place, counted := x.latest(p.At)
		if !t.merging { // an offline play is synced only once, however old it is
			counted = x.Counted(p.At)
		}
		if counted || media.Get(t.records, "id", key(string(p.Media))) == nil || users.Get(t.records, "id", key(string(p.User))) == nil {
			continue
		}
		x.Latest = slices.Insert(slices.Clone(x.Latest), place, p.At)
		x.Latest = x.Latest[:min(len(x.Latest), maxLatest)]
		x.Plays += max(p.Count, 1)
		t.saveRating(x)
	}
	return "", nil
}

// ratingOf returns a modifiable copy of the user's data for of, or a new record.
func (t *tx) ratingOf(user UserID, of string) *Rating {
	if old := ratings.Get(t.records, "id", key(string(user), of)); old != nil {
		x := *old
		return &x
	}
	return &Rating{User: user, Of: of}
}

func (t *tx) saveRating(x *Rating) {
	switch {
	case !x.isEmpty() || x.Set != RatingTimes{}:
		ratings.put(t, x)
	case ratings.Get(t.records, "id", key(string(x.User), x.Of)) != nil:
		ratings.drop(t, x)
	}
}

// hasSongs reports whether an album or artist has a song other than the given one.
func (t *tx) hasSongs(of string, beside MediaID) bool {
	k, ok := ParseAlbumKey(of)
	if !ok {
		return false
	}
	for m := range t.view().songsAndVersions(k) {
		if m.ID != beside {
			return true
		}
	}
	return false
}

// albumAndArtistKeys returns the keys of a song's album and artists, as user data refers to them.
func (m *Media) albumAndArtistKeys() []string {
	if m.Content.Kind != "audio" {
		return nil
	}
	k := m.AlbumKey()
	all := []string{k.String(), k.ArtistKey().String()}
	if names := SplitNames(k.Artist); len(names) > 1 {
		for _, name := range names {
			all = append(all, AlbumKey{Owner: k.Owner, Artist: name}.String())
		}
	}
	return all
}

// dropRatings removes all user data for a deleted item, and for its album and artists if it was
// their last song. That of an album with a [Work] lasts as long as the work.
func (t *tx) dropRatings(m *Media) {
	t.dropRatingsOf(string(m.ID))
	for _, of := range m.albumAndArtistKeys() {
		if ratings.Get(t.records, "of", key(of)) != nil && t.workWithID(of) == nil && !t.hasSongs(of, m.ID) {
			t.dropRatingsOf(of)
		}
	}
}

func (t *tx) dropRatingsOf(of string) {
	for _, x := range collect(ratings.Each(t.records, "of", key(of))) {
		ratings.drop(t, x)
	}
}

// moveRatings moves the user data of an album or artist to the new key when its last song is retagged.
// An album with a [Work] keeps its ID instead.
func (t *tx) moveRatings(old, m *Media) {
	before, now := old.albumAndArtistKeys(), m.albumAndArtistKeys()
	for i, of := range before[:min(len(before), len(now), 2)] {
		if of == now[i] || ratings.Get(t.records, "of", key(of)) == nil || t.workWithID(of) != nil || t.hasSongs(of, "") {
			continue
		}
		for _, x := range collect(ratings.Each(t.records, "of", key(of))) {
			ratings.drop(t, x)
			if there := ratings.Get(t.records, "id", key(string(x.User), now[i])); there == nil || there.isEmpty() {
				moved := *x
				moved.Of = now[i]
				ratings.put(t, &moved)
			}
		}
	}
}

// Rating returns the user's data for the ID of an item, an album or an artist.
func (v *View) Rating(user UserID, of string) Rating {
	if ratings.Count(v.records, "of", of) == 0 { // as for most songs, and several times faster than a lookup
		return Rating{}
	}
	if x := ratings.Get(v.records, "id", key(string(user), of)); x != nil && !x.isEmpty() {
		return *x
	}
	return Rating{}
}

// Ratings yields all of a user's favourites, ratings and play counts.
func (v *View) Ratings(user UserID) func(yield func(*Rating) bool) {
	return withoutEmpty(ratings.Each(v.records, "id", key(string(user))), (*Rating).isEmpty)
}

// withoutEmpty skips the records that exist only so that older offline changes lose against them.
func withoutEmpty[T any](all func(func(*T) bool), empty func(*T) bool) func(yield func(*T) bool) {
	return func(yield func(*T) bool) {
		for rec := range all {
			if !empty(rec) && !yield(rec) {
				return
			}
		}
	}
}
