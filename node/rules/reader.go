package rules

import (
	"time"

	"malla/cluster/state"
	"malla/node/library"
)

// userOf returns a user's library for reading. It has only the positions that are committed.
func userOf(v *state.View, id state.UserID, now time.Time) library.User {
	return library.User{ID: id, Visit: reader{view: v, now: now}, Heard: reader{}}
}

// A reader implements the reading methods of [library.Visit] and [library.Notes].
type reader struct {
	library.Visit
	library.Notes
	view *state.View
	now  time.Time
}

func (r reader) View() *state.View                     { return r.view }
func (r reader) Now() time.Time                        { return r.now }
func (reader) Positions(state.UserID) []state.Position { return nil }

func (reader) Position(state.UserID, state.MediaID) (state.Position, bool) {
	return state.Position{}, false
}
