package library

import (
	"time"

	"malla/cluster/state"
)

// minStarted is how much of a video must be played before it can be resumed.
const minStarted = 5 * time.Second

// SaveProgress records how far a player is in a video, by the same rules as the web page: the first
// seconds do not count, and the credits count as the end.
func (u User) SaveProgress(m *state.Media, at time.Duration) error {
	switch {
	case m.Content.Duration > 0 && IsPlay(m, at):
		if p := u.Position(m.ID); p.Seen && p.Seconds == 0 {
			return nil // players keep reporting during the credits
		}
		if err := u.SavePosition(string(m.ID), nil, new(true)); err != nil {
			return err
		}
		_, err := u.Play(string(m.ID), time.Time{}, nil, 0)
		return err
	case at < minStarted:
		at = 0
	}
	return u.SavePosition(string(m.ID), new(at.Seconds()), nil)
}
