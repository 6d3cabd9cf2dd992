package state

import "strings"

// A Departure says where a file or folder was before it was removed, moved or renamed, or became
// something else: a file of another type, a song on another album, or a folder of another kind. Records
// only say where things are now, but data that is derived from the old place must change too.
type Departure struct {
	Owner    UserID
	Folder   FolderID // that contained it, and may be gone; empty if it was in none
	Kind     string   // of the file's content; empty for a folder
	File     MediaID  // empty for a folder
	Left     FolderID // the folder itself; empty for a file
	Name     string   // that it had in that folder
	Album    AlbumKey // of a song
	Original MediaID  // see [Derived]
	Former   FolderID // see [FormerPlace]
}

// keepDepartures is how many of the latest departures a node keeps at least. It keeps at most twice
// as many.
const keepDepartures = 4096

// A departureLog holds the latest departures, in memory only: commands must not read it, because it
// differs between nodes. Versions of the records share its entries, which never change.
type departureLog struct {
	recent, older *departureEntry // newest first; older is dropped when recent is full
	length        int             // of recent
	lostUpTo      uint64          // log index up to which departures may be missing
}

type departureEntry struct {
	Departure
	index uint64 // of the log entry
	next  *departureEntry
}

func (l *departureLog) add(d Departure, index uint64) {

	if l.length == keepDepartures {
		if l.older != nil {
			l.lostUpTo = l.older.index
		}
		l.recent, l.older, l.length = nil, l.recent, 0
	}
	l.recent = &departureEntry{d, index, l.recent}
	l.length++
}

// departuresSince returns the departures of all users after a log index, newest first. ok is false if
// this node does not know all of them, because there were too many or it has restored a snapshot since,
// and always for index 0. The caller must then check everything.
func (v *View) departuresSince(index uint64) (all []Departure, ok bool) {
	l := v.records.departures
	if index == 0 || index < l.lostUpTo || index > v.index {
		return nil, false
	}
	for _, e := range []*departureEntry{l.recent, l.older} {
		for ; e != nil && e.index > index; e = e.next {
			all = append(all, e.Departure)
		}
	}
	return all, true
}

// departure returns where m was, and whether it is no longer there in its next version, which is nil
// if m was removed.
func (m *Media) departure(next *Media) (Departure, bool) {
	if next != nil && next.Owner == m.Owner && next.Folder == m.Folder && next.FileName() == m.FileName() &&
		next.Content.Kind == m.Content.Kind && next.Content.Type == m.Content.Type && next.albumPrefix() == m.albumPrefix() &&
		(m.formerKey() == "" || next.formerKey() == m.formerKey()) {
		return Departure{}, false
	}
	// The clones keep the log from holding on to all strings of the record.
	d := Departure{Owner: m.Owner, Folder: m.Folder, Kind: m.Content.Kind, Original: m.Original}
	d.File, d.Name = MediaID(strings.Clone(string(m.ID))), strings.Clone(m.FileName())
	if m.Former != nil {
		d.Former = m.Former.Folder
	}
	if m.Content.Kind == "audio" {
		k := m.StoredAlbumKey()
		d.Album = AlbumKey{k.Owner, strings.Clone(k.Artist), strings.Clone(k.Album)}
	}
	return d, true
}

// albumPrefix returns the part of a song's sort key that names its album.
func (m *Media) albumPrefix() string { return m.albumSortKey[:max(0, len(m.albumSortKey)-2*8)] }

// departure is like [Media.departure].
func (f *Folder) departure(next *Folder) (Departure, bool) {
	moves := next == nil || next.Parent != f.Parent || next.Name != f.Name || next.Kind != f.Kind
	return Departure{Owner: f.Owner, Folder: f.Parent, Left: f.ID, Name: f.Name}, moves
}
