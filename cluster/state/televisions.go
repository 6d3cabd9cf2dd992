package state

import "slices"

// Televisions selects what TVs on the nodes' local networks can see: the household libraries, one
// user's library, or a playlist. TVs do not sign in, so they see nothing unless an administrator
// chooses something.
type Televisions struct {
	House    bool       `json:"house,omitempty"`
	User     UserID     `json:"user,omitempty"`
	Playlist PlaylistID `json:"playlist,omitempty"`
}

// level returns the format level that settings with this value require.
func (c Televisions) level() int {
	if c == (Televisions{}) {
		return SettingsLevel
	}
	return PlaceLevel
}

// checkTelevisions returns an error if the selection is invalid.
func (t *tx) checkTelevisions(c Televisions) error {
	if c.User != "" && users.Get(t.records, "id", key(string(c.User))) == nil {
		return InvalidField("televisions", "names a user who does not exist")
	}
	if c.Playlist == "" {
		return nil
	}
	p := playlists.Get(t.records, "id", key(string(c.Playlist)))
	switch {
	case p == nil:
		return InvalidField("televisions", "names a playlist that does not exist")
	case p.Rules != nil:
		return InvalidField("televisions", "names a playlist with rules, which cannot be shared: add its songs to another playlist and choose that")
	}
	return nil
}

// Televised is the content that TVs can see.
type Televised struct {
	Owners   []UserID  // whose libraries are visible
	Playlist *Playlist // the only visible playlist, or nil
	view     *View
}

// Televised returns what TVs can currently see. It omits deleted users and playlists.
func (v *View) Televised() Televised {
	s, _ := v.Settings()
	all := Televised{view: v}
	switch c := s.Televisions; {
	case c.House:
		for g := range grants.Each(v.records, "to", key("")) {
			if g.House && !v.isDeleted(g.Owner) && !slices.Contains(all.Owners, g.Owner) {
				all.Owners = append(all.Owners, g.Owner)
			}
		}
	case c.User != "" && !v.isDeleted(c.User):
		all.Owners = []UserID{c.User}
	case c.Playlist != "":
		if p := playlists.Get(v.records, "id", key(string(c.Playlist))); p != nil && p.Rules == nil && !v.isDeleted(p.Owner) {
			all.Playlist = p
		}
	}
	return all
}

// Empty reports whether there is nothing to show.
func (t Televised) Empty() bool { return len(t.Owners) == 0 && t.Playlist == nil }

// Has reports whether TVs can see the item. In a playlist, only items of its owner or of a
// household library are visible.
func (t Televised) Has(m *Media) bool {
	if m.IsLadder() {
		return false
	}
	if t.Playlist != nil {
		return t.Playlist.has(m.ID) && (m.Owner == t.Playlist.Owner && !t.view.isDeleted(m.Owner) || t.view.IsHousehold(m.Owner))
	}
	return slices.Contains(t.Owners, m.Owner)
}
