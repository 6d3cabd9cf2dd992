// Package library implements one user's access to the media library: searching, listing, reading,
// editing and sharing. The rules are defined here once for all protocols. A protocol handler only
// translates its requests into calls to this package, and has no rules of its own.
package library

import (
	"errors"
	"time"

	"malla/cluster/state"
)

// A Visit gives one request access to the replicated state.
type Visit interface {
	// View returns the state that the response is based on.
	View() *state.View
	// Renew updates View to include every change that was acknowledged to any client. It does
	// nothing if the request accepts stale reads.
	Renew() error
	// Propose commits a command. Afterwards, View includes it.
	Propose(cmd state.Command) (state.Result, error)
	// ProposeAll is like Propose for several commands, which it batches into few log entries.
	ProposeAll(cmds []state.Command) []error
	// Now returns the time used for expiry.
	Now() time.Time
}

// Notes buffers playback positions and plays on this node. Positions are committed a few seconds
// later.
type Notes interface {
	SetPosition(pos state.Position)
	Position(user state.UserID, item state.MediaID) (state.Position, bool)
	Positions(user state.UserID) []state.Position
	AddPlay(state.Play) error // returns once the play is committed
}

// A User is one user's handle on the library, for one request.
type User struct {
	ID state.UserID
	Visit
	Heard     Notes
	Extension func(name string) string // returns the media extension of a name with its dot, or ""

	// LabelUnstored is for path-based clients that take a listed file as proof that its original can
	// be deleted. They see external and damaged files under another name, and so send the original.
	LabelUnstored bool
}

// retryOnLatest runs a lookup and, if it finds nothing, repeats it on the latest state of the mesh.
func retryOnLatest[T any](v Visit, look func() (T, error)) (T, error) {
	found, err := look()
	if !errors.Is(err, state.ErrNotFound) {
		return found, err
	}
	if err := v.Renew(); err != nil {
		return found, err // it may exist on another node
	}
	return look()
}

// Own returns the user's item with the given id, name, path or unique id prefix. Other users' items
// are reported as not found.
func (u User) Own(ref string) (state.Media, error) {
	return retryOnLatest(u, func() (state.Media, error) { return u.own(ref) })
}

// own is like Own, but only uses the current view.
func (u User) own(ref string) (state.Media, error) {
	switch m, ok := u.View().File(state.MediaID(ref)); { // first, so that no name can capture an id
	case ok && m.Owner == u.ID:
		return m, nil
	case ok && u.View().MayRead(u.ID, &m):
		return state.Media{}, errNoFile()
	}
	if m, ok := u.View().MediaByName(u.ID, ref); ok {
		return m, nil
	}
	if where, isPath := RefPath(ref); isPath && state.CheckPath(where) == nil {
		if m, ok := u.View().FileAt(u.ID, where); ok {
			return m, nil
		}
	}
	if len(ref) >= minIDPrefix {
		m, err := uniqueByPrefix(ref, u.View().MediaWithIDPrefix(u.ID, ref), describeMedia)
		switch {
		case err != nil:
			return state.Media{}, err
		case m != nil:
			return *m, nil
		}
	}
	return state.Media{}, errNoFile()
}

func errNoFile() error {
	return state.Errorf(state.NotFound, "there is no file of that name, path or id in your library")
}

// Item is like Own for read access: it also finds items shared with the user, by their ids.
func (u User) Item(ref string) (state.Media, error) {
	return retryOnLatest(u, func() (state.Media, error) {
		own, err := u.own(ref)
		if err == nil {
			return own, nil
		}
		if m, ok := u.View().File(state.MediaID(ref)); ok && u.View().MayRead(u.ID, &m) {
			return m, nil
		}
		return state.Media{}, err
	})
}

// Playable is like Item, but refuses a ladder.
func (u User) Playable(ref string) (state.Media, error) {
	m, err := u.Item(ref)
	if err != nil {
		return m, err
	}
	return m, m.CheckPlayable("ref")
}

// ItemsOf resolves the names, paths or ids of items that are to be played. Errors refer to the given request field.
func (u User) ItemsOf(field string, refs []string) ([]state.MediaID, error) {
	if len(refs) > state.MaxPlaylist {
		return nil, state.InvalidField(field, "has %d items: at most %d are allowed per request", len(refs), state.MaxPlaylist)
	}
	var ids []state.MediaID
	for _, ref := range refs {
		m, err := u.Item(ref)
		switch {
		case err != nil && !errors.Is(err, state.ErrNotFound):
			return nil, err // this node may lag behind the mesh
		case err != nil:
			return nil, state.InvalidField(field, "contains %q, but there is no file of that name, path or id", state.Shorten(ref))
		}
		if err := m.CheckPlayable(field); err != nil {
			return nil, err
		}
		ids = append(ids, m.ID)
	}
	return ids, nil
}

// OtherUserName returns the name of the user with the given id, or "" if that is u.
func (u User) OtherUserName(id state.UserID) string {
	if id == u.ID {
		return ""
	}
	other, _ := u.View().User(id)
	return other.Name
}
