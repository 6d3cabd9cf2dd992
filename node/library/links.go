package library

import (
	"cmp"
	"iter"
	"strings"

	"malla/cluster/state"
	"malla/node/media"
)

// LinkTarget is the target of a public link. Exactly one field must be set.
type LinkTarget struct {
	Media    []string // names or ids
	Album    string   // id
	Playlist string   // id
	Inbox    bool     // an upload link for the library
}

// Link sets the target of a new public link.
func (u User) Link(s *state.Share, to LinkTarget) error {
	asked := 0
	for _, one := range []bool{len(to.Media) > 0, to.Album != "", to.Playlist != "", to.Inbox} {
		if one {
			asked++
		}
	}
	if asked != 1 {
		return state.InvalidField("media", "give exactly one of media, album, playlist and inbox as the target of the link")
	}
	switch {
	case to.Inbox:
		s.Scope = state.Inbox
	case to.Album != "":
		var err error
		if s.Ref, s.Album, err = u.albumToShare(to.Album); err != nil {
			return err
		}
		s.Scope = state.OneAlbum
	case to.Playlist != "":
		s.Scope, s.Ref = state.OnePlaylist, to.Playlist
	default:
		if m, err := u.Item(to.Media[0]); err == nil && m.IsLadder() && len(to.Media) == 1 { // it needs a link of its own
			s.Media = m.ID
			return nil
		}
		ids, err := u.ItemsOf("media", to.Media)
		if err != nil {
			return err
		}
		if s.Media = ids[0]; len(ids) > 1 {
			s.Scope, s.Media, s.Items = state.SomeItems, "", ids
		}
	}
	return nil
}

// Links yields the user's active public links, and those that wait for another version of their video.
func (u User) Links() iter.Seq[*state.Share] {
	now := u.Now()
	return func(yield func(*state.Share) bool) {
		for s := range u.View().SharesOf(u.ID) {
			_, there := u.View().LinkedItem(s, s.Media)
			if (there || s.AnyVersion || s.Scope != "") && (s.ExpiresAt.IsZero() || now.Before(s.ExpiresAt)) && !yield(s) {
				return
			}
		}
	}
}

// LinkTitle returns the title that the owner gave a link, or else the title of its target.
func (u User) LinkTitle(link *state.Share) string {
	switch {
	case link.Title != "":
		return link.Title
	case link.Scope == state.OnePlaylist:
		p, _ := u.View().Playlist(state.PlaylistID(link.Ref))
		return p.Name
	case link.Scope == state.OneAlbum:
		return u.SharedAlbumTitle(link.AsGrant())
	}
	for m := range u.View().LinkedItems(link) {

		return u.Title(m)
	}
	return ""
}

// Title returns the display title of an item: its title tag, or else its name without the
// extension.
func (u User) Title(m *state.Media) string {
	if m.IsLadder() { // it stands for its film
		return cmp.Or(m.Song().Title, strings.TrimSuffix(strings.TrimSuffix(m.Name, "."+media.LadderExtension), "_converted"), m.Name)
	}
	return cmp.Or(m.Song().Title, strings.TrimSuffix(m.Name, u.Extension(m.Name)))
}
