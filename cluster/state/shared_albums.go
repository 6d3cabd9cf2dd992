package state

import (
	"cmp"
	"hash/crc32"
	"iter"
	"slices"
	"strings"
	"sync"
)

// A SharedAlbum lists the songs that the owner has put into the grant or link of an album. Only they can be
// read through it, however malla groups songs later: see [View.sharesSong]. A grant or link without such a
// list, from before [CatalogLevel], shares the songs that have its Ref as their key.
type SharedAlbum struct {
	Title string       `json:"title,omitempty"` // when it was shared; for songs that no longer form an album
	Since uint64       `json:"since,omitempty"` // log index up to which unlisted songs were not part of it
	Songs []SharedSong `json:"songs,omitempty"` // sorted by ID
}

// A SharedSong is a song of a [SharedAlbum], as it was when it was last seen on that album.
type SharedSong struct {
	ID     MediaID  `json:"id"`
	Folder FolderID `json:"folder,omitempty"` // empty unless the owner has chosen one
	Basis  uint32   `json:"basis"`
	// AmongPrivate means that it has joined songs in its folder that are left out. It does not open that folder to
	// the share, even when those are gone.
	AmongPrivate bool `json:"among_private,omitempty"`
}

// ChosenFolder returns the folder that the owner has put an item in, or "" if they have left that to malla.
func (v *View) ChosenFolder(m *Media) FolderID {
	if m = v.ParentOf(m); m.Shelved {
		return ""
	}
	return m.Folder
}

// BasisOf returns a hash of what the owner has said about the album of a song: its folder, and the album
// and artist in its file and edits. Derived tags do not count. It is never 0.
func (v *View) BasisOf(song *Media) uint32 {
	own := Media{Content: song.Content, Edited: song.Edited}
	k := own.AlbumKey()
	sum := crc32.Checksum([]byte(key(string(v.ChosenFolder(song)), k.Artist, k.Album)), castagnoli)
	return min(max(1, sum), InheritedBasis-1)
}

// SharedSongOf returns the entry for a song in a [SharedAlbum].
func (v *View) SharedSongOf(song *Media) SharedSong {
	s := SharedSong{ID: song.ID, Basis: v.BasisOf(song)}
	if !song.Guest {
		s.Folder = v.ChosenFolder(song)
	}
	return s
}

// Song returns the entry for a song.
func (a *SharedAlbum) Song(id MediaID) (SharedSong, bool) {
	i, ok := slices.BinarySearchFunc(a.Songs, id, func(s SharedSong, id MediaID) int { return cmp.Compare(s.ID, id) })
	if !ok {
		return SharedSong{}, false
	}
	return a.Songs[i], true
}

// Lists reports whether a has an entry for a song, or for the file or a track of which it is another form.
func (a *SharedAlbum) Lists(m *Media) bool {
	has := func(id MediaID) bool { _, ok := a.Song(id); return ok }
	return has(m.ID) || m.Within != nil && has(m.Within.Media) || m.Cut != nil && m.Cut.Last > 0 && has(cueTrackID(m.ID, 1))
}

// sharesSong reports whether the grant of an album includes a song of its owner. A listed song stays until
// the owner moves or retags it, and that takes it off the album.
func (v *View) sharesSong(g *Grant, m *Media) bool {
	switch {
	case m.Content.Kind != "audio" || m.Guest:
		return false
	case g.Album == nil:
		return g.Ref == m.AlbumKey().String()
	case !g.Album.Lists(m) && !m.isArriving(g.Album.Since):
		return false
	case !g.Album.Lists(m):
		k, ok := v.AlbumWithID(g.Ref)
		return ok && k == m.StoredAlbumKey() && v.openingOf(g, k).admits(m)
	case m.HasCueTracks():
		tracks := v.records.cueTracksOf(m)
		return len(tracks) == m.Cut.Songs && !slices.ContainsFunc(tracks, func(track *Media) bool { return !v.sharesSong(g, track) })
	}
	if main := v.MainVersion(m); main != m && g.Album.Lists(main) { // it was listed while its original was in the trash
		return v.sharesSong(g, main)
	}
	if s, ok := g.Album.Song(m.ID); ok && s.Basis == v.BasisOf(m) {
		return true
	} else if !ok && m.Within != nil && m.Edited == "" {
		if s, _ := g.Album.Song(m.Within.Media); s.Basis == v.BasisOf(v.ParentOf(m)) {
			return true // the file was split after it was shared
		}
	}
	k, ok := v.AlbumWithID(g.Ref)
	return ok && k == m.StoredAlbumKey()
}

// sharedSongs yields the songs that the grant of an album includes, by disc and track.
func (v *View) sharedSongs(g *Grant) iter.Seq[*Media] {
	if g.Album == nil {
		return func(yield func(*Media) bool) {
			if k, ok := ParseAlbumKey(g.Ref); ok && k.Owner == g.Owner {
				withoutDuplicates(v.songsAndVersions(k))(func(m *Media) bool { return m.Guest || yield(m) })
			}
		}
	}
	var all []WithCursor[*Media]
	seen := map[MediaID]bool{}
	include := func(m *Media) {
		_, place, _ := strings.Cut(m.albumSortKey, "\x00")
		_, place, _ = strings.Cut(place, "\x00")
		all = append(all, WithCursor[*Media]{place + key(naturalSortKey(m.Name), string(m.ID)), m})
	}
	add := func(m *Media) {
		main := v.MainVersion(m)
		if !seen[m.ID] && m.Owner == g.Owner && !m.HasCueTracks() && v.sharesSong(g, m) && (main == m || !v.sharesSong(g, main)) {
			include(m)
		}
		seen[m.ID] = true
	}
	for _, s := range g.Album.Songs {
		if m := media.Get(v.records, "id", key(string(s.ID))); m != nil {
			add(m)
			for _, track := range v.records.cueTracksOf(m) {
				add(track)
			}
		}
	}
	if k, ok := v.SharedAlbumKey(g); ok {
		open := sync.OnceValue(func() opening { return v.openingOf(g, k) })
		for m := range v.songs(k) {
			if g.Album.Lists(m) { // perhaps through the tracks of a cue sheet that is gone
				add(m)
			} else if m.isArriving(g.Album.Since) && open().admits(m) {
				include(m)
			}
		}
	}
	slices.SortFunc(all, func(a, b WithCursor[*Media]) int { return cmp.Compare(a.At, b.At) })
	return withoutDuplicates(func(yield func(*Media) bool) {
		for _, x := range all {
			if !yield(x.Thing) {
				return
			}
		}
	})
}

// SharedAlbumKey returns the current key of the album that a grant is for.
func (v *View) SharedAlbumKey(g *Grant) (k AlbumKey, ok bool) {
	switch {
	case g.Scope != OneAlbum:
	case g.Album == nil:
		k, ok = ParseAlbumKey(g.Ref)
	default:
		k = oncePerView(v, g.Ref, func() AlbumKey { found, _ := v.AlbumWithID(g.Ref); return found })
		ok = k.Owner != ""
	}
	return k, ok && k.Owner == g.Owner
}

// AsGrant returns a grant that shares the same album or playlist as the link.
func (s *Share) AsGrant() *Grant {
	return &Grant{Owner: s.Owner, Scope: s.Scope, Ref: s.Ref, Album: s.Album}
}

// albumListLevel returns the format level that a grant or link with this list requires, or else otherwise.
func albumListLevel(a *SharedAlbum, otherwise int) int {
	if a != nil {
		return CatalogLevel
	}
	return otherwise
}

// ShareSongs adds songs to the link or grant of an album, or updates their entries. It creates the list if
// there is none. It does nothing if the link or grant is gone.
type ShareSongs struct {
	Owner UserID      `json:"owner"`
	Link  ShareID     `json:"link,omitempty"`
	To    UserID      `json:"to,omitempty"` // of the grant, if there is no Link
	Ref   string      `json:"ref"`
	Add   SharedAlbum `json:"add"`
	// Album replaces Ref in a grant or link that has no list yet, if the album has another ID.
	Album string `json:"album,omitempty"`
}

func (ShareSongs) level() int { return CatalogLevel }

func (c ShareSongs) apply(t *tx) (string, error) {
	ref := func(old *SharedAlbum) string {
		if old == nil {
			return cmp.Or(c.Album, c.Ref)
		}
		return c.Ref
	}
	if c.Link != "" {
		if s, ok := deref(shares.Get(t.records, "id", key(string(c.Link)))); ok && s.Owner == c.Owner && s.Scope == OneAlbum && s.Ref == c.Ref {
			s.Ref, s.Album = ref(s.Album), t.withSongs(s.Album, c.Add)
			shares.put(t, &s)
		}
		return "", nil
	}
	old := grants.Get(t.records, "id", (&Grant{Owner: c.Owner, To: c.To, Scope: OneAlbum, Ref: c.Ref}).ID())
	if old == nil {
		return "", nil
	}
	g := *old
	g.Ref, g.Album = ref(g.Album), t.withSongs(g.Album, c.Add)
	grants.drop(t, old)
	if there := grants.Get(t.records, "id", g.ID()); there != nil && there.Album != nil {
		g.Album = t.withSongs(there.Album, *g.Album)
	}
	grants.put(t, &g)
	return "", nil
}

// shareInstead adds a conversion to the album links and grants that have the song that it replaces.
func (t *tx) shareInstead(conversion, song *Media) {
	v := t.view()
	add := SharedAlbum{Songs: []SharedSong{{ID: conversion.ID, Basis: conversion.Listing.Basis}}}
	for _, g := range collect(v.GrantsOf(song.Owner)) {
		if now := *g; g.Album != nil && g.Album.Lists(song) && v.sharesSong(g, song) {
			now.Album = t.withSongs(g.Album, add)
			grants.put(t, &now)
		}
	}
	for _, s := range collect(v.SharesOf(song.Owner)) {
		if now := *s; s.Album != nil && s.Album.Lists(song) && v.sharesSong(s.AsGrant(), song) {
			now.Album = t.withSongs(s.Album, add)
			shares.put(t, &now)
		}
	}
}

// albumsFor returns the keys of the albums that an owner shares with a user, and of their artists.
func (v *View) albumsFor(user, owner UserID) map[AlbumKey]bool {
	return oncePerView(v, [2]UserID{user, owner}, func() map[AlbumKey]bool {
		all := map[AlbumKey]bool{}
		for g := range v.grantsFor(user, owner) {
			if k, ok := v.SharedAlbumKey(g); ok {
				for _, one := range append(k.artists(), k) {
					all[one] = true
				}
			}
		}
		return all
	})
}

// oncePerView returns the result of compute, which it keeps under a key for as long as the view lasts.
func oncePerView[T any](v *View, k any, compute func() T) T {
	if v.sharedAlbums == nil {
		return compute()
	}
	known, ok := v.sharedAlbums.Load(k)
	if !ok {
		known = compute()
		v.sharedAlbums.Store(k, known)
	}
	return known.(T)
}

// withSongs returns old, which may be nil, with the songs of add. Of the songs that no longer exist, it keeps
// one for each folder that has no other, because new songs in that folder are shared too.
func (t *tx) withSongs(old *SharedAlbum, add SharedAlbum) *SharedAlbum {
	now, songs := add, slices.Clone(add.Songs)
	if old != nil {
		now.Title, now.Since, songs = cmp.Or(add.Title, old.Title), old.Since, append(songs, old.Songs...)
	}
	slices.SortStableFunc(songs, func(a, b SharedSong) int { return cmp.Compare(a.ID, b.ID) })
	songs = slices.CompactFunc(songs, func(a, b SharedSong) bool { return a.ID == b.ID })
	exists, inUse := map[MediaID]bool{}, map[FolderID]bool{}
	for _, s := range songs {
		if id := key(string(s.ID)); media.Get(t.records, "id", id) != nil || trash.Get(t.records, "id", id) != nil {
			exists[s.ID], inUse[s.Folder] = true, true
		}
	}
	now.Songs = slices.DeleteFunc(songs, func(s SharedSong) bool {
		unneeded := !exists[s.ID] && inUse[s.Folder]
		inUse[s.Folder] = true
		return unneeded
	})
	return &now
}
