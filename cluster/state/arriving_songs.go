package state

// An opening says which new songs a shared album includes before the leader has examined them, so that whoever uploads
// one finds it there at once. It is stricter than the leader: a song that could be another edition has to wait.
type opening struct {
	view    *View
	since   uint64
	key     AlbumKey
	folders map[FolderID]bool // of the shared songs; "" too if the share has the whole album
	years   map[int]bool
	taken   map[[2]int]bool // disc and track
}

// isArriving reports whether a song is an upload after a log index that the leader has not examined.
func (m *Media) isArriving(since uint64) bool {
	return m.Listing.Basis == 0 && m.Created > since && m.From == "" && m.Within == nil && !m.HasCueTracks()
}

// openingOf returns the opening of the grant of an album that has a list and the given key.
func (v *View) openingOf(g *Grant, k AlbumKey) opening {
	o := opening{v, g.Album.Since, k, map[FolderID]bool{}, map[int]bool{}, map[[2]int]bool{}}
	var mixed []FolderID // that have songs which are left out
	for m := range v.songs(k) {
		if m.Guest || !g.Album.Lists(m) {
			if !m.Guest && !m.isArriving(o.since) {
				mixed = append(mixed, "", v.ChosenFolder(m))
			}
			continue
		}
		if listed, _ := g.Album.Song(m.ID); listed.AmongPrivate {
			mixed = append(mixed, "", v.ChosenFolder(m))
		}
		s := m.Song()
		o.folders[v.ChosenFolder(m)], o.years[s.Year], o.taken[[2]int{max(s.Disc, 1), s.Track}] = true, true, s.Track > 0
	}
	o.folders[""] = true
	for _, id := range mixed {
		o.folders[id] = false
	}
	return o
}

// admits reports whether the album includes a song that it does not list.
func (o opening) admits(m *Media) bool {
	if m.Guest || !m.isArriving(o.since) || m.StoredAlbumKey() != o.key || m.Content.Tags.Get("album")+m.Edited.Get("album") == "" {
		return false
	}
	s := m.Song()
	return o.folders[o.view.ChosenFolder(m)] && o.years[s.Year] && !o.taken[[2]int{max(s.Disc, 1), s.Track}]
}
