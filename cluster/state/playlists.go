package state

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"malla/cluster/memdb"
)

// PlaylistID identifies a playlist.
type PlaylistID string

// A Playlist is an ordered list of items. It may contain an item more than once, and also deleted
// items, which readers skip. A smart playlist has no entries, but Rules that select the items each
// time it is opened. A playlist cannot change from one kind to the other.
type Playlist struct {
	ID        PlaylistID `json:"id"`
	Owner     UserID     `json:"owner"`
	Name      string     `json:"name"`
	Entries   []Entry    `json:"entries,omitempty"`
	Last      uint64     `json:"last,omitempty"` // highest entry number ever used
	CreatedAt time.Time  `json:"created_at"`
	ChangedAt time.Time  `json:"changed_at"`
	Rules     *Rules     `json:"rules,omitempty"`

	History *PlaylistHistory `json:"history,omitempty"` // nil unless the last edit was made offline; since OfflineLevel
	Set     PlaylistTimes    `json:"set,omitzero"`      // since DurableLevel
}

// An Entry is an element of a playlist. It keeps its number when it moves, so concurrent edits
// refer to the entries that each user saw.
type Entry struct {
	N     uint64  `json:"n"`
	Media MediaID `json:"m"`
}

const (
	MaxPlaylist  = 10_000 // entries per playlist
	MaxPlaylists = 1_000  // per user

	playlistLevel = 4
)

var playlists = table[Playlist]{Table: memdb.Table[Playlist]{
	Name: "playlists",
	Indexes: memdb.Indexes[Playlist]{
		"id":    memdb.Unique(func(p *Playlist) string { return key(string(p.ID)) }),
		"owner": memdb.Sorted(func(p *Playlist) string { return key(string(p.Owner), p.Name) }),
	},
	Counts: map[string]func(*Playlist) string{
		"owner": func(p *Playlist) string { return key(string(p.Owner)) },
	},
}}

// AddPlaylist creates a playlist. Names need not be unique.
type AddPlaylist struct {
	ID    PlaylistID `json:"id"`
	Owner UserID     `json:"owner"`
	Name  string     `json:"name"`
	Media []MediaID  `json:"media,omitempty"`
	Rules *Rules     `json:"rules,omitempty"`
	At    time.Time  `json:"at"`
}

func (c AddPlaylist) level() int { return rulesLevel(c.Rules) }

func rulesLevel(r *Rules) int {
	if r != nil {
		return PlaceLevel
	}
	return playlistLevel
}

func (c AddPlaylist) apply(t *tx) (string, error) {
	if users.Get(t.records, "id", key(string(c.Owner))) == nil {
		return "", Errorf(NotFound, "no such user")
	}
	if playlists.Count(t.records, "owner", key(string(c.Owner))) >= MaxPlaylists {
		return "", Errorf(Full, "there are %d playlists already: delete one", MaxPlaylists)
	}
	p := Playlist{ID: c.ID, Owner: c.Owner, CreatedAt: c.At, Rules: c.Rules}
	return p.applyEdit(t, EditPlaylist{Name: &c.Name, Add: c.Media, Rules: c.Rules, At: c.At})
}

// EditPlaylist changes the name and the contents of a playlist. It skips entries that no longer
// exist.
type EditPlaylist struct {
	ID     PlaylistID `json:"id"`
	Owner  UserID     `json:"owner"`
	Name   *string    `json:"name,omitempty"`
	Clear  bool       `json:"clear,omitempty"`  // before anything is added
	Remove []uint64   `json:"remove,omitempty"` // entry numbers
	Move   []uint64   `json:"move,omitempty"`   // entry numbers, in their new order
	Add    []MediaID  `json:"add,omitempty"`
	Rules  *Rules     `json:"rules,omitempty"` // replaces the current rules

	// After is the entry after which moved and added entries are inserted. 0 means the start. Nil
	// or an unknown entry means the end.
	After *uint64   `json:"after,omitempty"`
	At    time.Time `json:"at"`
}

func (c EditPlaylist) level() int { return rulesLevel(c.Rules) }

func (c EditPlaylist) apply(t *tx) (string, error) {
	p, err := t.playlistOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	next := *p
	return next.applyEdit(t, c)
}

// applyEdit applies an edit to p, which must be a private copy, and stores it.
func (p *Playlist) applyEdit(t *tx, c EditPlaylist) (string, error) {
	if c.Name != nil {
		if err := CheckPlaylistName(*c.Name); err != nil {
			return "", err
		}
		p.Name = *c.Name
	}
	if err := p.applyRules(c); err != nil {
		return "", err
	}
	for _, id := range c.Add {
		if media.Get(t.records, "id", key(string(id))) == nil {
			return "", Errorf(NotFound, "one of the files no longer exists: reload the library")
		}
	}
	before, durable := len(p.Entries), t.view().Level() >= DurableLevel
	if c.Clear && !(durable && t.view().OfflineMode()) {
		p.Entries = nil // only offline edits need the entries that stay to keep their numbers
	}
	edit := p.numberEntries(c, p.Last)
	p.place(edit)
	if durable {
		if p.History != nil {
			p.recordTimes(p.History.Edits...)
		}
		p.recordTimes(edit)
	}
	p.History = nil
	if len(p.Entries) > max(MaxPlaylist, before) { // offline edits may have taken it beyond the limit
		return "", InvalidField("media", "would exceed %d items in one playlist: create another playlist", MaxPlaylist)
	}
	p.ChangedAt = c.At
	playlists.put(t, p)
	return string(p.ID), nil
}

// moved returns the entries with the numbers in move, in that order, unless they are removed.
func (p Playlist) moved(move, remove []uint64) (placed []Entry) {
	left := map[uint64]Entry{}
	for _, e := range p.Entries {
		left[e.N] = e
	}
	for _, n := range remove {
		delete(left, n)
	}
	for _, n := range move {
		if e, there := left[n]; there {
			placed = append(placed, e)
			delete(left, n)
		}
	}
	return placed
}

// arrange returns the entries without the removed ones, and with the placed ones after the given
// entry; see [EditPlaylist].
func arrange(entries []Entry, remove []uint64, placed []Entry, after *uint64) []Entry {
	gone := map[uint64]bool{}
	for _, n := range remove {
		gone[n] = true
	}
	for _, e := range placed {
		gone[e.N] = true
	}
	stay, at := make([]Entry, 0, len(entries)+len(placed)), -1
	if after != nil && *after == 0 {
		at = 0
	}
	for _, e := range entries {
		if !gone[e.N] {
			stay = append(stay, e)
		}
		if after != nil && e.N == *after {
			at = len(stay) // even if that entry is moved or removed
		}
	}
	if at < 0 {
		at = len(stay)
	}
	return slices.Insert(stay, at, placed...)
}

// applyRules validates an edit against the kind of playlist, and replaces the rules of a smart playlist.
func (p *Playlist) applyRules(c EditPlaylist) error {
	switch {
	case p.Rules == nil && c.Rules == nil:
		return nil
	case p.Rules == nil:
		return InvalidField("rules", "are only for playlists that were created with rules: create a new smart playlist")
	case c.Clear || len(c.Add)+len(c.Remove)+len(c.Move) > 0:
		return InvalidField("media", "is chosen by the rules of this playlist: change the rules, or create another playlist")
	case c.Rules == nil:
		return nil
	}
	p.Rules = c.Rules
	return c.Rules.Check()
}

// shareablePlaylist is like playlistOf, but rejects smart playlists, which cannot be shared: their
// contents depend on the owner's plays and ratings, and could later include any of the owner's
// items.
func (t *tx) shareablePlaylist(owner UserID, id PlaylistID) (*Playlist, error) {
	p, err := t.playlistOf(owner, id)
	if err == nil && p.Rules != nil {
		return nil, InvalidField("playlist", "has rules, so it cannot be shared: add its songs to another playlist and share that")
	}
	return p, err
}

// RemovePlaylist deletes a playlist with its grants and links. Its items stay in the library.
type RemovePlaylist struct {
	ID    PlaylistID `json:"id"`
	Owner UserID     `json:"owner"`
}

func (RemovePlaylist) level() int { return playlistLevel }

func (c RemovePlaylist) apply(t *tx) (string, error) {
	p, err := t.playlistOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	playlists.drop(t, p)
	t.dropGrants(OnePlaylist, string(p.ID))
	for _, s := range collect(shares.Each(t.records, "owner", key(string(p.Owner)))) {
		if s.Scope == OnePlaylist && s.Ref == string(p.ID) {
			shares.drop(t, s)
		}
	}
	return string(p.ID), nil
}

func (t *tx) playlistOf(owner UserID, id PlaylistID) (*Playlist, error) {
	p := playlists.Get(t.records, "id", key(string(id)))
	if p == nil || p.Owner != owner {
		return nil, Errorf(NotFound, "no such playlist")
	}
	return p, nil
}

// CheckPlaylistName returns an error if name is not valid for a playlist.
func CheckPlaylistName(name string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return InvalidField("name", "must not be empty")
	case len(name) > MaxNameLen:
		return InvalidField("name", "is %d bytes long: at most %d are allowed", len(name), MaxNameLen)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return InvalidField("name", "must be text without control characters")
	}
	return nil
}

// Playlist returns the playlist with the given ID. The caller must not modify it.
func (v *View) Playlist(id PlaylistID) (Playlist, bool) {
	return deref(playlists.Get(v.records, "id", key(string(id))))
}

func (p *Playlist) has(id MediaID) bool {
	return slices.ContainsFunc(p.Entries, func(e Entry) bool { return e.Media == id })
}

// PlaylistsOf yields the owner's playlists by name.
func (v *View) PlaylistsOf(owner UserID) func(yield func(*Playlist) bool) {
	return playlists.Each(v.records, "owner", key(string(owner)))
}
