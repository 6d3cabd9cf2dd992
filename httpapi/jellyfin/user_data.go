package jellyfin

import (
	"cmp"
	"iter"
	"net/http"
	"strings"
	"time"

	"malla/cluster/state"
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
	data.Played, data.IsFavorite = unplayed == 0 && (e.label == nil || e.itemType == typeBoxSet), c.isFavourite(e)
	if !e.isVideo() {
		data.UnplayedItemCount = &unplayed
		return data
	}
	m := e.video.File
	seconds := u.Position(m.ID).Seconds
	data.PlaybackPositionTicks, data.PlayCount = ticks(seconds), u.RatingOf(m).Plays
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

// saveProgress saves the position that a player reports.
func (c *call) saveProgress() error {
	var report struct {
		ItemID        text `json:"ItemId"`
		SourceID      text `json:"MediaSourceId"`
		PositionTicks number
		Failed        flag
	}
	if err := c.readJSON(&report); err != nil {
		return err
	}
	m, err := c.source(string(report.ItemID), string(report.SourceID))
	if err != nil {
		return err
	}
	// Players report 0 before they have reached the resume position, and when they fail.
	if report.PositionTicks.value != 0 && !report.Failed.value {
		if err := c.savePosition(&m, report.PositionTicks); err != nil {
			return err
		}
	}
	if strings.EqualFold(c.params[0], "Stopped") {
		c.noteStopped(string(report.ItemID))
	}
	return noContent(c)
}

func (c *call) savePosition(m *state.Media, position number) error {
	seconds := min(max(position.value/ticksPerSecond, 0), cmp.Or(m.Content.Duration, state.MaxMaxDuration.Seconds()))
	return c.Library().SaveProgress(m, time.Duration(seconds*float64(time.Second)))
}

// A userDataChange holds the fields to change.
type userDataChange struct {
	Played, IsFavorite    flag
	PlaybackPositionTicks number
}

func (c *call) markPlayed() error {
	return c.apply(userDataChange{Played: flag{c.R().Method == http.MethodPost, true}})
}

func (c *call) markFavourite() error {
	return c.apply(userDataChange{IsFavorite: flag{c.R().Method == http.MethodPost, true}})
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
	// Jellyfin for Android TV ends on any error. The data in the response shows it what was saved.
	if err := c.change(e, change); err != nil && !strings.Contains(parseClient(c.R().Header).app, "Android TV") {
		return err
	}
	return c.SendJSON(c.userDataOf(e))
}

func (c *call) change(e *entry, change userDataChange) error {
	if change.IsFavorite.given {
		if err := c.setFavourite(e, change.IsFavorite.value); err != nil {
			return err
		}
	}
	if change.Played.given {
		for file := range c.filesIn(e) {
			if err := c.Library().SavePosition(string(file), nil, &change.Played.value); err != nil {
				return err
			}
		}
	}
	if change.PlaybackPositionTicks.given && e.isVideo() {
		return c.savePosition(e.video.File, change.PlaybackPositionTicks)
	}
	return nil
}
