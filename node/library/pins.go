package library

import (
	"crypto/rand"
	"iter"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// A PinTarget names what to keep a copy of. Exactly one of the first three fields is set.
type PinTarget struct {
	Folder        *string // path; "" is the whole library
	Album, Series string  // ids
	Owner         string  // name of the folder's owner; "": the user
}

// Reader returns a user's handle for looking up items in a view, outside of a request. It cannot
// make changes, and knows no playback positions.
func Reader(view *state.View, id state.UserID) User {
	return User{ID: id, Visit: fixedView{view: view}, Heard: noNotes{}}
}

// noNotes is a [Notes] without positions.
type noNotes struct{ Notes }

func (noNotes) Position(state.UserID, state.MediaID) (state.Position, bool) {
	return state.Position{}, false
}

// A fixedView is a [Visit] that only has a view.
type fixedView struct {
	Visit
	view *state.View
}

func (v fixedView) View() *state.View { return v.view }

// Pin asks for a copy of a folder, an album or a series in a zone, and returns the pin.
func (u User) Pin(home string, what PinTarget) (state.Pin, error) {
	p := state.Pin{ID: rand.Text(), User: u.ID, Home: home, At: u.Now().UTC()}
	switch {
	case what.Folder != nil && what.Album+what.Series == "":
		owner, err := u.folderOwner(Query{Owner: what.Owner})
		if err != nil {
			return p, err
		}
		f, err := u.folder(owner, *what.Folder)
		if err != nil {
			return p, err
		}
		p.Kind, p.Of, p.In = state.PinFolder, string(f.ID), owner
	case what.Folder == nil && what.Album != "" && what.Series == "":
		p.Kind, p.Of = state.PinAlbum, what.Album
	case what.Folder == nil && what.Album == "" && what.Series != "":
		p.Kind, p.Of = state.PinSeries, what.Series
	default:
		return p, state.InvalidField("folder", "or album or series is needed: send exactly one of them")
	}
	if _, there := u.PinName(&p); !there {
		return p, state.Errorf(state.NotFound, "there is no such %s", p.Kind)
	}
	if p.Kind != state.PinFolder {
		for m := range u.pinnedItems(&p) {
			if _, err := u.register(m); err != nil {
				return p, err
			}
			break
		}
	}
	done, err := u.Propose(state.AddPin{Pin: p})
	p.ID = done.ID
	return p, err
}

// PinName returns the path of a pin's folder or the title of its album or series, and false if the
// user cannot see that, or it no longer exists.
func (u User) PinName(p *state.Pin) (name string, there bool) {
	if p.Kind == state.PinFolder {
		_, there = u.View().Folder(state.FolderID(p.Of))
		_, err := u.folderOwner(Query{Owner: u.OtherUserName(p.In)})
		return u.View().PathOfFolder(state.FolderID(p.Of)), err == nil && (there || state.FolderID(p.Of) == state.Root)
	}
	for m := range u.pinnedItems(p) {
		if p.Kind == state.PinAlbum {
			return m.Song().Album, true
		}
		return catalog.TitleOf(u.View(), m).Title, true
	}
	return "", false
}

// pinnedItems yields the songs of a pinned album, or the episodes of a pinned series.
func (u User) pinnedItems(p *state.Pin) iter.Seq[*state.Media] {
	if k, err := u.AlbumKey(p.Of); p.Kind == state.PinAlbum && err == nil {
		return u.Songs(k)
	}
	return u.filesOf(u.Videos(state.All).Series(p.Of))
}

// PinnedFiles yields the files of a pin that the user may read. Albums and series include the
// subtitles, lyrics and artwork in their folders.
func (u User) PinnedFiles(p *state.Pin) iter.Seq[*state.Media] {
	v := u.View()
	return u.readable(func(yield func(*state.Media) bool) {
		if p.Kind == state.PinFolder {
			filesBelow(v, p.In, state.FolderID(p.Of), yield)
			return
		}
		seen := map[state.FolderID]bool{"": true}
		for m := range u.pinnedItems(p) {
			if !yield(m) {
				return
			}
			if !seen[m.Folder] {
				seen[m.Folder] = true
				for sidecar := range v.SidecarsIn(m.Owner, m.Folder) {
					if !yield(sidecar) {
						return
					}
				}
			}
		}
	})
}

func filesBelow(v *state.View, owner state.UserID, id state.FolderID, yield func(*state.Media) bool) bool {
	for _, files := range []iter.Seq[*state.Media]{v.ItemsIn(owner, id), v.SidecarsIn(owner, id)} {
		for m := range files {
			if !yield(m) {
				return false
			}
		}
	}
	for f := range v.FoldersIn(owner, id) {
		if !filesBelow(v, owner, f.ID, yield) {
			return false
		}
	}
	return true
}
