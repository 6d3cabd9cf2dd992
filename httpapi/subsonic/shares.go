package subsonic

import (
	"slices"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/node/library"
)

// An Address is the URL and ID of a public link. The mesh does not store link URLs, but it can
// derive those of links created by apps.
type Address struct {
	ID  state.ShareID
	URL string
}

// mayShare returns an error for accounts that may only watch and listen.
func (c *Call) mayShare() error {
	if c.Role.PlaybackOnly() {
		return &Error{NotAllowed, "your account can only watch and listen: ask an administrator if you want to do more"}
	}
	return nil
}

// share returns the element for a link, or nil if its URL cannot be derived.
func (c *Call) share(s *state.Share) *Element {
	known := c.Addresses(s.CreatedAt)
	i := slices.IndexFunc(known, func(a Address) bool { return a.ID == s.ID })
	if i < 0 {
		return nil
	}
	entries := list{}
	for m := range c.User.View().LinkedItems(s) {
		entries = append(entries, c.song("entry", m))
	}
	return el("share", "id", string(s.ID), "url", known[i].URL, "description", c.User.LinkTitle(s), "username", c.Name, "created", s.CreatedAt,
		"expires", omitZeroTime(s.ExpiresAt), "lastVisited", omitZeroTime(s.UsedAt), "visitCount", s.Used, "entry", entries)
}

func (c *Call) getShares() (*Element, error) {
	all := list{}
	for s := range c.User.Links() {
		if node := c.share(s); node != nil {
			all = append(all, node)
		}
	}
	return el("shares", "share", all), nil
}

func (c *Call) createShare() (*Element, error) {
	if _, err := c.required("id"); err != nil {
		return nil, err
	}
	if err := c.mayShare(); err != nil {
		return nil, err
	}
	now := c.User.Now().UTC()
	s := state.Share{Owner: c.User.ID, CreatedAt: now, ExpiresAt: now.Add(state.MaxShareTime)}
	if err := c.applyShareOptions(&s); err != nil {
		return nil, err
	}
	if err := c.User.Link(&s, c.linkTarget(c.Args["id"])); err != nil {
		return nil, err
	}
	s.ID = c.Addresses(now)[0].ID
	if _, err := c.User.Propose(state.OpenLink{Share: s}); err != nil {
		return nil, err
	}
	return el("shares", "share", list{c.share(&s)}), nil
}

// linkTarget returns the target of a link to ids: one album or playlist, including later changes, or
// else a fixed list of songs.
func (c *Call) linkTarget(ids []string) library.LinkTarget {
	if _, err := c.User.Playlist(ids[0]); err == nil && len(ids) == 1 {
		return library.LinkTarget{Playlist: ids[0]}
	}
	var songs []string
	for _, id := range ids {
		k, ok := state.ParseAlbumKey(id)
		switch {
		case !ok:
			songs = append(songs, id)
		case len(ids) == 1 && k.Album != "":
			return library.LinkTarget{Album: id}
		default:
			k, _ = c.User.AlbumKey(id)
			for m := range c.User.Songs(k) {
				songs = append(songs, string(m.ID))
			}
		}
	}
	return library.LinkTarget{Media: songs}
}

// applyShareOptions sets the title and expiry of s from the parameters.
func (c *Call) applyShareOptions(s *state.Share) error {
	if c.Args.Has("description") {
		s.Title = c.Args.Get("description")
	}
	if !c.Args.Has("expires") {
		return nil
	}
	ms, err := strconv.ParseInt(c.Args.Get("expires"), 10, 64)
	if err != nil || ms < 0 {
		return &Error{Generic, "expires must be a time in milliseconds since 1970, or 0 for never"}
	}
	if s.ExpiresAt = (time.Time{}); ms > 0 {
		s.ExpiresAt = time.UnixMilli(ms).UTC()
	}
	return nil
}

func (c *Call) updateShare() (*Element, error) {
	id, err := c.required("id")
	if err != nil {
		return nil, err
	}
	if err := c.mayShare(); err != nil {
		return nil, err
	}
	for s := range c.User.Links() {
		if string(s.ID) != id {
			continue
		}
		changed := *s
		if err := c.applyShareOptions(&changed); err != nil {
			return nil, err
		}
		_, err := c.User.Propose(state.ChangeLink{ID: s.ID, Owner: s.Owner, Terms: changed.Terms, ExpiresAt: changed.ExpiresAt, At: c.User.Now().UTC()})
		return nil, err
	}
	return nil, state.Errorf(state.NotFound, "no such share")
}

func (c *Call) deleteShare() (*Element, error) {
	id, err := c.required("id")
	if err != nil {
		return nil, err
	}
	if err := c.mayShare(); err != nil {
		return nil, err
	}
	_, err = c.User.Propose(state.RemoveShare{ID: state.ShareID(id), Owner: c.User.ID})
	return nil, err
}
