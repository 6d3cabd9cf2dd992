package organizer

import (
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// An albumShare is a link to an album, or a grant of one.
type albumShare struct {
	*state.Grant
	link    state.ShareID // empty for a grant
	created time.Time
}

// albumSharesOf returns the owner's links and grants of albums.
func albumSharesOf(v *state.View, owner state.UserID) (all []albumShare) {
	for g := range v.GrantsOf(owner) {
		if g.Scope == state.OneAlbum {
			all = append(all, albumShare{g, "", g.CreatedAt})
		}
	}
	for link := range v.SharesOf(owner) {
		if link.Scope == state.OneAlbum {
			all = append(all, albumShare{link.AsGrant(), link.ID, link.CreatedAt})
		}
	}
	return all
}

// add returns the command that adds songs to the share.
func (s albumShare) add(songs state.SharedAlbum) state.ShareSongs {
	return state.ShareSongs{Owner: s.Owner, Link: s.link, To: s.To, Ref: s.Ref, Add: songs}
}

// sharedAlbums finds the shares of albums in one view.
type sharedAlbums struct {
	view    *state.View
	byOwner map[state.UserID]map[string][]albumShare // then by the current key of the album
}

func (a *sharedAlbums) of(owner state.UserID, key string) []albumShare {
	if a.byOwner[owner] == nil {
		byKey := map[string][]albumShare{}
		for _, s := range albumSharesOf(a.view, owner) {
			if k, ok := a.view.SharedAlbumKey(s.Grant); ok && s.Album != nil {
				byKey[k.String()] = append(byKey[k.String()], s)
			}
		}
		if a.byOwner == nil {
			a.byOwner = map[state.UserID]map[string][]albumShare{}
		}
		a.byOwner[owner] = byKey
	}
	return a.byOwner[owner][key]
}

// additions returns the commands that bring the shares of an album up to date with its songs.
//
// A song joins a share only right after the owner has added, moved or retagged it, and only if that clearly meant the
// shared songs: it is in a folder with one of them or, if the share has the whole album, the owner has named the album
// without choosing a folder, or in an edit. A song that malla moves to the album never joins, and neither does one that
// was left out before.
func (a *sharedAlbums) additions(key string, songs []*state.Media) (all []state.ShareSongs) {
	if len(songs) == 0 {
		return nil
	}
	v := a.view
	for _, share := range a.of(songs[0].Owner, key) {
		isNew := func(m *state.Media) bool {
			return wasPut(v, m, share.Album.Since) && !wasOn(v, m, share.Ref) || continuesSharedFile(m, songs, share.Album)
		}
		private := privateFolders(v, share, songs, isNew)
		folders := sharedFolders(v, share, private)
		var add state.SharedAlbum
		var named []state.SharedSong
		hasSome, hasAll := false, true
		for _, m := range songs {
			now := v.SharedSongOf(m)
			listed, _ := share.Album.Song(m.ID)
			isPut := isNew(m) && !slices.ContainsFunc(songs, func(other *state.Media) bool { // the first file of another edition
				return m.IsOtherFormatOf(other) && share.Album.Lists(other)
			})
			hasAll = hasAll && !listed.AmongPrivate
			switch {
			case listed.Folder == now.Folder && listed.Basis == now.Basis:
				hasSome = true
			case share.Album.Lists(m):
				now.AmongPrivate = private[catalog.AlbumFolder(v, now.Folder)]
				hasSome, add.Songs = true, append(add.Songs, now)
			case isUnplaced(v, m):
			case isPut && (folders[catalog.AlbumFolder(v, now.Folder)] || hasReturned(v, m, share.Album)):
				add.Songs = append(add.Songs, now)
			case isPut && namesAlbum(m, now) && !mayBeOtherEdition(m, songs, share.Album):
				named = append(named, now)
			default:
				hasAll = hasAll && m.Guest
			}
		}
		if hasSome && hasAll {
			add.Songs = append(add.Songs, named...)
		}
		if len(add.Songs) > 0 {
			all = append(all, share.add(add))
		}
	}
	return all
}

// privateFolders returns the folders in which an album has songs that a share leaves out, or had when a shared song joined them.
func privateFolders(v *state.View, share albumShare, songs []*state.Media, isNew func(*state.Media) bool) map[state.FolderID]bool {
	folders := map[state.FolderID]bool{}
	for _, m := range songs {
		if listed, _ := share.Album.Song(m.ID); listed.AmongPrivate {
			folders[catalog.AlbumFolder(v, listed.Folder)] = true
		} else if !m.Guest && !share.Album.Lists(m) && !isNew(m) {
			folders[catalog.FolderOfAlbum(v, m)], folders[catalog.AlbumFolder(v, v.ChosenFolder(m))] = true, true
		}
	}
	return folders
}

// sharedFolders returns the folders whose new songs join a share: those that have or had shared songs, and are not
// private. There are none once the album is gone for good.
func sharedFolders(v *state.View, share albumShare, private map[state.FolderID]bool) map[state.FolderID]bool {
	if _, exists := v.Work(state.RefOfWork(share.Ref)); !exists {
		return nil
	}
	folders := map[state.FolderID]bool{}
	for _, s := range share.Album.Songs {
		if in := catalog.AlbumFolder(v, s.Folder); in != "" && !s.AmongPrivate && !private[in] {
			folders[in] = true
		}
	}
	return folders
}

// wasPut reports whether the owner has added, moved or retagged a song since it was last examined, and after a log index.
// Splitting a file that was examined before is not the owner's doing: a cue sheet matches whatever file is alone beside it.
func wasPut(v *state.View, m *state.Media, since uint64) bool {
	if m.Listing.Basis == 0 {
		m = v.ParentOf(m)
	}
	was := m.Listing.Basis
	return was != v.BasisOf(m) && was != state.InheritedBasis && (was != 0 || m.Created > since)
}

// continuesSharedFile reports whether a song is a new cue track of a file whose earlier tracks are all shared.
func continuesSharedFile(m *state.Media, album []*state.Media, shared *state.SharedAlbum) bool {
	if m.Within == nil || m.Listing.Basis != 0 {
		return false
	}
	listed, added := 0, 0
	for _, other := range album {
		switch {
		case other.Within == nil || other.Within.Media != m.Within.Media || other.Within.Number >= m.Within.Number:
		case shared.Lists(other):
			listed++
		case other.Listing.Basis == 0:
			added++
		}
	}
	return listed > 0 && listed+added == m.Within.Number-1
}

// namesAlbum reports whether the album of a song is all that the owner has said about where it belongs.
func namesAlbum(m *state.Media, s state.SharedSong) bool {
	return s.Folder == "" || m.Edited.Get("album")+m.Edited.Get("album_artist")+m.Edited.Get("artist") != ""
}

// mayBeOtherEdition reports whether a song has the number of a shared one from another year, or is an unedited file from
// a year that none of them has.
func mayBeOtherEdition(m *state.Media, album []*state.Media, shared *state.SharedAlbum) bool {
	s := m.Song()
	fits := s.Year == 0 || m.Edited != ""
	for _, other := range album {
		if !shared.Lists(other) {
			continue
		}
		o := other.Song()
		if s.Track > 0 && o.Track == s.Track && max(o.Disc, 1) == max(s.Disc, 1) && o.Year != s.Year {
			return true
		}
		fits = fits || o.Year == s.Year
	}
	return !fits
}

// hasReturned reports whether a song has the content and the path of a shared one in the trash.
func hasReturned(v *state.View, m *state.Media, shared *state.SharedAlbum) bool {
	return m.Within == nil && slices.ContainsFunc(shared.Songs, func(s state.SharedSong) bool {
		x, ok := v.Trashed(s.ID)
		return ok && x.Media.Content.Blob.SHA256 == m.Content.Blob.SHA256 && x.Media.Path == v.PathOf(m)
	})
}

// wasOn reports whether a song was on the album with the given ID when it was last examined.
func wasOn(v *state.View, m *state.Media, album string) bool {
	return m.Listing.Basis != 0 && v.MergedInto(m.Listing.Work) == v.MergedInto(state.RefOfWork(album))
}
