package library

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// SavePosition records the user's playback position in an item, whether they have finished it, or both.
// All nodes know within a few seconds.
func (u User) SavePosition(ref string, seconds *float64, seen *bool) error {
	m, err := u.Playable(ref)
	if err != nil {
		return err
	}
	if seconds == nil && seen == nil {
		return state.InvalidField("seconds", "is missing: send the position to resume from, or seen")
	}
	pos := u.Position(m.ID)
	pos.User, pos.Media, pos.At, pos.Dismissed = u.ID, m.ID, u.Now().UTC(), false
	if seen != nil {
		pos.Seen, pos.Seconds = *seen, 0
	}
	if seconds != nil {
		if s := *seconds; math.IsNaN(s) || s < 0 || m.Content.Duration > 0 && s > m.Content.Duration+1 {
			return state.InvalidField("seconds", "must be between 0 and the length of the file, %.0f", m.Content.Duration)
		}
		pos.Seconds = math.Round(*seconds*10) / 10
	}
	u.Heard.SetPosition(pos)
	return nil
}

// Dismiss hides an item from the user's resume list until they play it again, or puts it back. The
// position is kept.
func (u User) Dismiss(ref string, dismissed bool) error {
	m, err := u.Playable(ref)
	if err != nil {
		return err
	}
	pos := u.Position(m.ID)
	pos.User, pos.Media, pos.Dismissed = u.ID, m.ID, dismissed
	if pos.Seconds == 0 && !pos.Seen { // a next episode; other items keep their time, which the history shows
		pos.At = u.Now().UTC()
	}
	pos.At = pos.At.Add(time.Nanosecond) // overrides positions with the same time that nodes have not committed yet
	_, err = u.Propose(state.SetPositions{Positions: []state.Position{pos}})
	return err
}

// Position returns the user's position in an item, including what this node has not committed yet. The versions
// of a video share it.
func (u User) Position(id state.MediaID) state.Position {
	c := catalog.Of(u.View())
	if e := c.EntryOf(id); e != nil {
		return u.positionIn(e, c.Video(id))
	}
	return u.filePosition(id)
}

// PositionOfItem is like Position, but faster for a song.
func (u User) PositionOfItem(m *state.Media) state.Position {
	if m.Content.Kind != "video" {
		return u.filePosition(m.ID)
	}
	return u.Position(m.ID)
}

// PositionOf is like Position for the main version of a film or an episode.
func (u User) PositionOf(e *catalog.Entry) state.Position { return u.positionIn(e, e.Main()) }

// positionIn is like Position for one of an entry's videos. Its Media is the version that was played last.
func (u User) positionIn(e *catalog.Entry, video *catalog.Video) (last state.Position) {
	for _, version := range e.VersionsOf(video) {
		if p := u.filePosition(version.ID); p.At.After(last.At) {
			if last = p; !state.SameLength(version.Duration, video.Duration) {
				last.Seconds = 0 // another cut
			}
		}
	}
	return last
}

// filePosition is like Position, but ignores other versions.
func (u User) filePosition(id state.MediaID) state.Position {
	agreed, _ := u.View().Position(u.ID, id)
	if heard, ok := u.Heard.Position(u.ID, id); ok && !heard.At.Before(agreed.At) {
		return heard
	}
	return agreed
}

// minResumable is the length above which audio is resumed instead of restarted.
const minResumable = 10 * time.Minute

// IsResumable reports whether playback of an item resumes where it stopped. That is so for videos,
// long recordings and audiobooks.
func IsResumable(v *state.View, m *state.Media) bool {
	return m.Content.Kind == "video" || m.Content.Duration > minResumable.Seconds() || catalog.IsBook(v, m)
}

// maxNextUpAge is how long the next episode of a series, or part of a book, stays in the resume list.
const maxNextUpAge = 90 * 24 * time.Hour

// resumeList yields the user's resume list, latest first: unfinished items, the next episode of each
// series, and the next part of each audiobook.
func (u User) resumeList() iter.Seq[*state.Media] {
	since := u.Now().Add(-maxNextUpAge)
	var all, heard []state.Position
	videos, series := u.Videos(state.All), map[*catalog.Entry]bool{nil: true}
	for _, p := range u.positionsSince(since) {
		if p.Seconds > 0 {
			all = append(all, p)
		}
		e := videos.Catalog.EntryOf(p.Media)
		if e == nil && p.Seen && p.Seconds == 0 {
			heard = append(heard, p)
		}
		if e == nil || series[e.Series] {
			continue
		}
		series[e.Series] = true
		if s := u.SeriesOf(videos.SeriesOf(e)); s != nil && s.Next != nil && !s.Last.IsZero() && u.Position(s.Next.ID).Seconds == 0 {
			all = append(all, state.Position{Media: s.Next.ID, At: s.Last})
		}
	}
	all = append(all, u.nextInBooks(heard)...)
	return u.latestFirst(slices.DeleteFunc(all, func(p state.Position) bool {
		own := u.Position(p.Media)
		return p.Seconds == 0 && p.At.Before(since) || own.Dismissed && !own.At.Before(p.At)
	}))
}

// positionsSince returns the user's positions since a time, and all those from which they can resume, including
// those that this node has not committed yet. Of the versions of a video, it has the one that was played last.
func (u User) positionsSince(since time.Time) (all []state.Position) {
	seen := map[state.MediaID]bool{}
	add := func(id state.MediaID) {
		if !seen[id] {
			if p := u.Position(id); p.Media == id {
				all = append(all, p)
			}
		}
		seen[id] = true
	}
	for p := range u.View().LatestPositions(u.ID) {
		if p.At.Before(since) {
			break
		}
		add(p.Media)
	}
	for p := range u.View().InProgress(u.ID) {
		add(p.Media)
	}
	for _, p := range u.Heard.Positions(u.ID) {
		add(p.Media)
	}
	return all
}

// Used yields the IDs of the items that the user has played, marked or rated, some of them twice, and those of some albums.
func (u User) Used() iter.Seq[state.MediaID] {
	return func(yield func(state.MediaID) bool) {
		for p := range u.View().LatestPositions(u.ID) {
			if !yield(p.Media) {
				return
			}
		}
		for _, p := range u.Heard.Positions(u.ID) {
			if !yield(p.Media) {
				return
			}
		}
		for x := range u.View().Ratings(u.ID) {
			if !yield(state.MediaID(x.Of)) {
				return
			}
		}
	}
}

// history yields the items that the user has started or finished, latest first.
func (u User) history() iter.Seq[*state.Media] {
	return u.latestFirst(slices.DeleteFunc(u.positionsSince(time.Time{}), func(p state.Position) bool { return p.Seconds == 0 && !p.Seen }))
}

// savedForLater yields the items that the user saved for later and has not finished since, latest first.
func (u User) savedForLater() iter.Seq[*state.Media] {
	var all []state.Position
	for x := range u.View().Ratings(u.ID) {
		if at := u.LaterAt(*x); !at.IsZero() {
			all = append(all, state.Position{Media: state.MediaID(x.Of), At: at})
		}
	}
	return u.latestFirst(all)
}

// LaterAt returns when the user saved an item for later. It is zero if they did not, or have
// finished the item since, even if that is not committed yet.
func (u User) LaterAt(x state.Rating) time.Time {
	if x.LaterAt.IsZero() {
		return x.LaterAt
	}
	if p := u.Position(state.MediaID(x.Of)); p.Seen && p.Seconds == 0 && p.At.After(x.LaterAt) {
		return time.Time{}
	}
	return x.LaterAt
}

// latestFirst yields the items of the positions, latest first.
func (u User) latestFirst(all []state.Position) iter.Seq[*state.Media] {
	slices.SortFunc(all, func(a, b state.Position) int { return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.Media, b.Media)) })
	return func(yield func(*state.Media) bool) {
		listed := map[state.MediaID]bool{} // through another version
		for _, p := range all {
			m := u.View().Item(p.Media)
			if m != nil && m.Superseded != nil {
				m = u.View().Item(u.ListedAs(m))
			}
			if m == nil || listed[m.ID] {
				continue
			}
			for _, id := range u.otherVideos(m) {
				listed[id] = listed[id] || u.View().MayRead(u.ID, m)
			}
			if !yield(m) {
				return
			}
		}
	}
}
