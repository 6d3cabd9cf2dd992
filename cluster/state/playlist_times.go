package state

import (
	"maps"
	"slices"
)

// PlaylistTimes records when the parts of a playlist were last set, in Unix nanoseconds. It covers
// the edits that are not in the [PlaylistHistory]. An offline change that is older loses.
type PlaylistTimes struct {
	Name  int64            `json:"name,omitempty"`
	Rules int64            `json:"rules,omitempty"`
	Moved map[uint64]int64 `json:"moved,omitempty"` // entry number -> its last move
}

func (s PlaylistTimes) latest() int64 {
	latest := max(s.Name, s.Rules)
	for _, at := range s.Moved {
		latest = max(latest, at)
	}
	return latest
}

// recordTimes adds applied edits to p.Set, and forgets the entries that are gone.
func (p *Playlist) recordTimes(edits ...MergePlaylist) {
	moved := map[uint64]int64{}
	maps.Copy(moved, p.Set.Moved)
	for _, c := range edits {
		at := c.At.UnixNano()
		if c.Name != nil {
			p.Set.Name = max(p.Set.Name, at)
		}
		if c.Rules != nil {
			p.Set.Rules = max(p.Set.Rules, at)
		}
		for _, e := range c.Place {
			if c.moves(e) {
				moved[e.N] = max(moved[e.N], at)
			}
		}
	}
	if len(moved) > 0 {
		there := numbersOf(p.Entries)
		maps.DeleteFunc(moved, func(n uint64, _ int64) bool { return !there[n] })
	}
	if len(moved) == 0 {
		moved = nil // as after a restore
	}
	p.Set.Moved = moved
}

// withoutOutdated returns an offline edit without the parts that a later edit has set.
func (s PlaylistTimes) withoutOutdated(c MergePlaylist) MergePlaylist {
	outdated := func(set int64) bool { return set > max(c.At.UnixNano(), 0) }
	if outdated(s.Name) {
		c.Name = nil
	}
	if outdated(s.Rules) {
		c.Rules = nil
	}
	placed := numbersOf(c.Place)
	stays := func(n uint64) bool { return placed[n] && outdated(s.Moved[n]) }
	c.Remove = slices.DeleteFunc(slices.Clone(c.Remove), stays) // an edit that clears also removes what it moves
	c.Place = slices.DeleteFunc(slices.Clone(c.Place), func(e Entry) bool { return stays(e.N) })
	return c
}
