package state

import (
	"iter"
	"slices"
	"time"

	"malla/cluster/memdb"
)

// A Position is a user's playback position in an item.
type Position struct {
	User    UserID    `json:"user"`
	Media   MediaID   `json:"media"`
	Seconds float64   `json:"seconds,omitempty"` // where to resume; 0 means the start
	Seen    bool      `json:"seen,omitempty"`    // played to the end at least once
	At      time.Time `json:"at"`

	// Dismissed means that the user removed the item from the "continue" list. Since
	// [WatchlistLevel].
	Dismissed bool `json:"dismissed,omitempty"`
}

var positions = table[Position]{Table: memdb.Table[Position]{
	Name: "positions",
	Indexes: memdb.Indexes[Position]{
		"id":     memdb.Unique(func(p *Position) string { return key(string(p.User), string(p.Media)) }),
		"media":  memdb.Sorted(func(p *Position) string { return key(string(p.Media)) }),
		"latest": memdb.Sorted(func(p *Position) string { return key(numberOf(p.User), uint64(p.At.UnixNano())) }),
		"begun": memdb.Sorted(func(p *Position) string {
			if p.Seconds == 0 {
				return ""
			}
			return key(string(p.User), uint64(p.At.UnixNano()))
		}),
	},
	Counts: map[string]func(*Position) string{
		"media": func(p *Position) string { return string(p.Media) },
	},
	KeyPrefixes: map[string]func(*Position) memdb.KeyStart{
		"id": func(p *Position) memdb.KeyStart { return memdb.KeyStart{First: string(p.User), Rest: string(p.Media)} },
	},
}}

// SetPositions saves the playback positions that one node has collected, because a log entry for
// each would flood the log. It skips positions that are older than the stored one or whose item is
// gone.
type SetPositions struct {
	Positions []Position `json:"positions"`
}

func (c SetPositions) level() int {
	if slices.ContainsFunc(c.Positions, func(p Position) bool { return p.Dismissed }) {
		return WatchlistLevel
	}
	return PositionLevel
}

// WatchlistLevel is the first format level at which users can save items for later and remove items
// from the "continue" list.
const WatchlistLevel = 8

// PositionLevel is the first format level with playback positions.
const PositionLevel = 4

func (c SetPositions) apply(t *tx) (string, error) {
	for _, p := range c.Positions {
		old := positions.Get(t.records, "id", key(string(p.User), string(p.Media)))
		if media.Get(t.records, "id", key(string(p.Media))) == nil || users.Get(t.records, "id", key(string(p.User))) == nil {
			continue
		}
		outdated := old != nil && old.At.After(p.At)
		switch {
		case outdated:
		case !p.isEmpty() || t.view().Level() >= DurableLevel || t.view().Level() >= OfflineLevel && (old != nil || t.merging):
			positions.put(t, &p)
		case old != nil:
			positions.drop(t, old)
		}
		x := t.ratingOf(p.User, string(p.Media))
		if p.Seen && p.Seconds == 0 && (t.merging || !outdated && !x.LaterAt.IsZero()) && p.At.After(x.LaterAt) && t.wins(&x.Set.Later, p.At) {
			x.LaterAt = time.Time{} // watched, so remove it from the watchlist
			t.saveRating(x)
		}
	}
	return "", nil
}

// isEmpty reports whether the position only says when it was cleared.
func (p *Position) isEmpty() bool { return p.Seconds <= 0 && !p.Seen && !p.Dismissed }

// dropPositions removes all users' positions for a deleted item.
func (t *tx) dropPositions(id MediaID) {
	for _, p := range collect(positions.Each(t.records, "media", key(string(id)))) {
		positions.drop(t, p)
	}
}

// Position returns the user's playback position in an item.
func (v *View) Position(user UserID, id MediaID) (Position, bool) {
	if positions.Count(v.records, "media", string(id)) == 0 { // see [View.Rating]
		return Position{}, false
	}
	if p := positions.Get(v.records, "id", key(string(user), string(id))); p != nil && !p.isEmpty() {
		return *p, true
	}
	return Position{}, false
}

// Positions yields all playback positions of a user.
func (v *View) Positions(user UserID) func(yield func(*Position) bool) {
	return withoutEmpty(positions.Each(v.records, "id", key(string(user))), (*Position).isEmpty)
}

// LatestPositions is like Positions, but yields the most recent first.
func (v *View) LatestPositions(user UserID) func(yield func(*Position) bool) {
	return withoutEmpty(positions.EachBackward(v.records, "latest", key(numberOf(user))), (*Position).isEmpty)
}

// InProgress yields the positions of the items that the user has started but not finished, most recent
// first.
func (v *View) InProgress(user UserID) func(yield func(*Position) bool) {
	return positions.EachBackward(v.records, "begun", key(string(user)))
}

// PositionsIn yields the positions of all users in an item.
func (v *View) PositionsIn(id MediaID) iter.Seq[*Position] {
	return positions.Each(v.records, "media", key(string(id)))
}
