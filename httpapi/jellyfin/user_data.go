package jellyfin

import (
	"cmp"
	"iter"
	"net/http"
	"time"

	"malla/cluster/state"
	"malla/node/library"
)

// userData is Jellyfin's UserItemDataDto.
type userData struct {
	ItemID                string `json:"ItemId"`
	Key                   string
	PlaybackPositionTicks int64
	PlayedPercentage      float64 `json:",omitempty"`
	PlayCount             int
	IsFavorite, Played    bool
	UnplayedItemCount     *int   `json:",omitempty"`
	LastPlayedDate        string `json:",omitempty"`

	lastPlayed time.Time
}

func (c *call) userDataOf(e *entry) userData {
	id, u := c.idOf(e), c.Library()
	data, unplayed := userData{ItemID: id, Key: id}, 0
	for p := range c.positionsIn(e) {
		if !p.Seen {
			unplayed++
		}
		if (p.Seen || p.Seconds > 0) && p.At.After(data.lastPlayed) {
			data.lastPlayed, data.LastPlayedDate = p.At, dateOf(p.At)
		}
	}
	if data.Played = unplayed == 0; !e.isVideo() {
		data.UnplayedItemCount = &unplayed
		return data
	}
	m := e.video.File
	seconds := u.Position(m.ID).Seconds
	data.PlaybackPositionTicks, data.PlayCount, data.IsFavorite = ticks(seconds), u.RatingOf(m).Plays, c.isFavourite(e)
	if data.Played {
		data.PlayCount = max(data.PlayCount, 1) // Kodi takes the count as the watched state
	}
	if m.Content.Duration > 0 {
		data.PlayedPercentage = 100 * seconds / m.Content.Duration
	}
	return data
}

// positionsIn yields the user's position in each of [call.filesIn].
func (c *call) positionsIn(e *entry) iter.Seq[state.Position] {
	return func(yield func(state.Position) bool) {
		u := c.Library()
		if e.itemType == typeSeries || e.itemType == typeSeason {
			for _, episode := range e.episodes() {
				if !yield(u.PositionOf(episode)) {
					return
				}
			}
			return
		}
		for file := range c.filesIn(e) {
			if !yield(u.Position(file)) {
				return
			}
		}
	}
}

// progressOf is like userDataOf, but takes a sketch too. Only what says how much was watched is certain to be set.
func (c *call) progressOf(e *entry) userData {
	if e = c.withUserData(e); e == nil {
		return userData{}
	}
	return c.userDataOf(e)
}

func (c *call) isPlayed(e *entry) bool { return c.progressOf(e).Played }

func (c *call) isStarted(e *entry) bool {
	e = c.withUserData(e)
	return e != nil && e.isVideo() && c.Library().Position(e.video.File.ID).Seconds > 0
}

func (c *call) isFavourite(e *entry) bool {
	e = c.withUserData(e)
	return e != nil && e.isVideo() && !c.Library().RatingOf(e.video.File).FavouriteAt.IsZero()
}

// saveProgress saves the position that a player reports.
func (c *call) saveProgress() error {
	var report struct {
		ItemID        string `json:"ItemId"`
		SourceID      string `json:"MediaSourceId"`
		PositionTicks *number
		Failed        bool
	}
	if err := c.readJSON(&report); err != nil {
		return err
	}
	m, err := c.source(report.ItemID, report.SourceID)
	if err != nil {
		return err
	}
	// Players report 0 before they have reached the resume position, and when they fail.
	if report.PositionTicks != nil && *report.PositionTicks != 0 && !report.Failed {
		if err := c.savePosition(&m, *report.PositionTicks); err != nil {
			return err
		}
	}
	return noContent(c)
}

func (c *call) savePosition(m *state.Media, position number) error {
	seconds := min(max(float64(position)/ticksPerSecond, 0), cmp.Or(m.Content.Duration, state.MaxMaxDuration.Seconds()))
	return c.Library().SaveProgress(m, time.Duration(seconds*float64(time.Second)))
}

// A userDataChange holds the fields to change.
type userDataChange struct {
	Played, IsFavorite    *bool
	PlaybackPositionTicks *number
}

func (c *call) markPlayed() error {
	return c.apply(userDataChange{Played: new(c.R().Method == http.MethodPost)})
}

func (c *call) markFavourite() error {
	return c.apply(userDataChange{IsFavorite: new(c.R().Method == http.MethodPost)})
}

func (c *call) showUserData() error { return c.apply(userDataChange{}) }

func (c *call) changeUserData() error {
	var change userDataChange
	if err := c.readJSON(&change); err != nil {
		return err
	}
	return c.apply(change)
}

// apply changes the user data of the item in the path, and sends the result. Marking a season or a
// series as played marks all its episodes.
func (c *call) apply(change userDataChange) error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	switch {
	case change.IsFavorite == nil:
	case e.isVideo():
		if _, err := c.Library().Rate(string(e.video.File.ID), library.RatingChange{Favourite: change.IsFavorite}); err != nil {
			return err
		}
	case *change.IsFavorite:
		return state.Errorf(state.Invalid, "a series or season cannot be a favourite: choose a film or an episode")
	}
	if change.Played != nil {
		for file := range c.filesIn(e) {
			if err := c.Library().SavePosition(string(file), nil, change.Played); err != nil {
				return err
			}
		}
	}
	if change.PlaybackPositionTicks != nil && e.isVideo() {
		if err := c.savePosition(e.video.File, *change.PlaybackPositionTicks); err != nil {
			return err
		}
	}
	return c.SendJSON(c.userDataOf(e))
}
