package state

import (
	"cmp"
	"slices"
	"time"
)

// MergePlaylist is the creation or an edit of a playlist that was made offline. If the playlist has
// been deleted meanwhile, it is created again with what was added, if anything.
type MergePlaylist struct {
	ID    PlaylistID `json:"id"`
	Owner UserID     `json:"owner"`
	Title string     `json:"title"` // the name, in case the playlist does not exist
	At    time.Time  `json:"at"`

	Name   *string  `json:"name,omitempty"`
	Rules  *Rules   `json:"rules,omitempty"`
	Remove []uint64 `json:"remove,omitempty"`
	Place  []Entry  `json:"place,omitempty"` // moved or new entries; new numbers are unique in the mesh
	After  *uint64  `json:"after,omitempty"` // see [EditPlaylist]

	// Seen is the highest entry number before the edit: placed entries up to it are moved, not
	// added. It is nil when the playlist is created. Since DurableLevel.
	Seen *uint64 `json:"seen,omitempty"`
}

// moves reports whether a placed entry was in the playlist before the edit.
func (c MergePlaylist) moves(e Entry) bool { return c.Seen != nil && e.N <= *c.Seen }

// adds reports whether the edit creates the playlist or an entry.
func (c MergePlaylist) adds() bool {
	return c.Seen == nil || slices.ContainsFunc(c.Place, func(e Entry) bool { return !c.moves(e) })
}

// Additions returns the edit without everything but its new entries.
func (c MergePlaylist) Additions() MergePlaylist {
	c.Name, c.Rules, c.Remove, c.Place = nil, nil, nil, slices.DeleteFunc(slices.Clone(c.Place), c.moves)
	return c
}

// PlaylistHistory holds the offline edits of a playlist since its last ordinary one, so that an
// edit that arrives late can take its place among them.
type PlaylistHistory struct {
	Name    string          `json:"name,omitempty"` // before the first edit, like the next two
	Rules   *Rules          `json:"rules,omitempty"`
	Entries []Entry         `json:"entries,omitempty"`
	Edits   []MergePlaylist `json:"edits"` // oldest first
}

// maxHistory limits the number of edits in a history. An edit that is older than all of them is
// applied as if it had been made after the ones that were dropped.
const maxHistory = 200

// mergeable converts an offline edit of p. New entries get the numbers after last.
func (v *View) mergeable(p Playlist, c EditPlaylist, last uint64) MergePlaylist {
	m := p.numberEntries(c, last)
	for _, seen := range []time.Time{p.ChangedAt, time.Unix(0, p.Set.latest()).UTC()} {
		if !m.At.After(seen) { // this node's clock is behind
			m.At = seen.Add(time.Nanosecond)
		}
	}
	if v.Level() < DurableLevel {
		m.Seen = nil
	}
	return m
}

// numberEntries expresses an edit of p in entries. New ones get the numbers after last. Clearing
// the playlist removes only the entries that the user saw.
func (p Playlist) numberEntries(c EditPlaylist, last uint64) MergePlaylist {
	m := MergePlaylist{ID: p.ID, Owner: p.Owner, Title: p.Name, At: c.At, Name: c.Name, Rules: c.Rules, Remove: c.Remove, After: c.After, Seen: new(p.Last)}
	unused := map[MediaID][]Entry{} // cleared entries, which keep their number if their item is added again
	if c.Clear {
		m.Remove = nil
		for _, e := range p.Entries {
			m.Remove, unused[e.Media] = append(m.Remove, e.N), append(unused[e.Media], e)
		}
	} else {
		m.Place = p.moved(c.Move, c.Remove)
	}
	for _, id := range c.Add {
		if old := unused[id]; len(old) > 0 {
			m.Place, unused[id] = append(m.Place, old[0]), old[1:]
		} else {
			last++
			m.Place = append(m.Place, Entry{last, id})
		}
	}
	return m
}

func (c MergePlaylist) level() int {
	if c.Seen != nil {
		return DurableLevel
	}
	return OfflineLevel
}

func (c MergePlaylist) apply(t *tx) (string, error) {
	p, there := t.view().Playlist(c.ID)
	if users.Get(t.records, "id", key(string(c.Owner))) == nil || there && p.Owner != c.Owner {
		return "", Errorf(NotFound, "no such user")
	}
	durable := t.view().Level() >= DurableLevel
	if durable {
		c = p.Set.withoutOutdated(c)
	} else {
		c.Seen = nil // as on a node that does not know the field
	}
	if !there {
		if !c.adds() {
			return string(c.ID), nil
		}
		p = Playlist{ID: c.ID, Owner: c.Owner, CreatedAt: c.At}
	}
	if durable && t.view().isPlaylistShared(c.Owner, c.ID) {
		var err error
		if c, err = t.divertAdditions(c, p); err != nil {
			return "", err
		}
	}
	h := *cmp.Or(p.History, &PlaylistHistory{Name: p.Name, Rules: p.Rules, Entries: p.Entries})
	at, _ := slices.BinarySearchFunc(h.Edits, c.At, func(e MergePlaylist, at time.Time) int { return e.At.Compare(at) })
	h.Edits = slices.Insert(slices.Clone(h.Edits), at, c)
	replay := h.Edits[at:]
	if at < len(h.Edits)-1 {
		p.Name, p.Rules, p.Entries, replay = h.Name, h.Rules, h.Entries, h.Edits
	}
	for _, edit := range replay {
		p.replay(edit)
	}
	if len(h.Edits) > maxHistory {
		before := Playlist{Name: h.Name, Rules: h.Rules, Entries: h.Entries}
		before.replay(h.Edits[0])
		if durable {
			p.recordTimes(h.Edits[0])
		}
		h = PlaylistHistory{before.Name, before.Rules, before.Entries, h.Edits[1:]}
	}
	p.History = &h
	playlists.put(t, &p)
	return string(p.ID), nil
}

// divertAdditions puts what an edit adds to the shared playlist p into a private one, and returns the
// rest of the edit. Its user did not know that others would get access.
func (t *tx) divertAdditions(c MergePlaylist, p Playlist) (MergePlaylist, error) {
	const suffix = " (added offline)"
	private := MergePlaylist{ID: "OFFLINE" + c.ID, Owner: c.Owner, Title: truncateUTF8(p.Name, MaxNameLen-len(suffix)) + suffix, At: c.At}
	placed, there := c.Place, numbersOf(p.Entries)
	c.Place, c.Rules = nil, nil // a shared playlist cannot have rules
	for _, e := range placed {
		if c.moves(e) || there[e.N] {
			c.Place = append(c.Place, e)
		} else {
			private.Place = append(private.Place, e)
		}
	}
	if len(private.Place) == 0 {
		return c, nil
	}
	_, err := private.apply(t)
	return c, err
}

func (p *Playlist) replay(c MergePlaylist) {
	p.Name, p.Rules = cmp.Or(p.Name, c.Title), cmp.Or(c.Rules, p.Rules)
	if c.Name != nil {
		p.Name = *c.Name
	}
	p.place(c)
	if c.At.Before(p.CreatedAt) {
		p.CreatedAt = c.At
	}
	if c.At.After(p.ChangedAt) {
		p.ChangedAt = c.At
	}
}

// place removes, moves and adds the entries of an edit. A move does not bring back a removed entry.
func (p *Playlist) place(c MergePlaylist) {
	placed := c.Place
	if slices.ContainsFunc(placed, c.moves) {
		there := numbersOf(p.Entries)
		placed = slices.DeleteFunc(slices.Clone(placed), func(e Entry) bool { return c.moves(e) && !there[e.N] })
	}
	p.Entries = arrange(p.Entries, c.Remove, placed, c.After)
	for _, e := range c.Place {
		p.Last = max(p.Last, e.N)
	}
}

func numbersOf(entries []Entry) map[uint64]bool {
	all := make(map[uint64]bool, len(entries))
	for _, e := range entries {
		all[e.N] = true
	}
	return all
}
