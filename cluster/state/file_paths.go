package state

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"malla/cluster/memdb"
)

// Sidecar is the content kind of sidecar files: covers, subtitles, lyrics, booklets and other files
// that are not media. They appear in folders and in the trash, and count against the quota. They do
// not appear in library lists, and this package does not interpret them.
const Sidecar = "file"

var sidecars = table[Media]{
	Table: memdb.Table[Media]{
		Name: "beside",
		Indexes: memdb.Indexes[Media]{
			"id":       memdb.Unique(func(m *Media) string { return key(string(m.ID)) }),
			"place":    memdb.Unique((*Media).placeKey),
			"caseless": memdb.Sorted((*Media).caselessKey),
			"modified": memdb.Sorted(func(m *Media) string { return key(string(m.Owner), m.Modified) }),
			"blob":     memdb.Sorted(func(m *Media) string { return key(m.Content.Blob.Ref) }),
			"source":   memdb.Sorted((*Media).sourceKey),
		},
		Sums: map[string]func(*Media) (string, int64){
			"bytes": (*Media).quotaUsage,
		},
		KeyPrefixes: map[string]func(*Media) memdb.KeyStart{"caseless": (*Media).caselessKeyPrefix},
		Strings:     (*Media).texts,
	},
	blobsOf:   (*Media).referencedBlobs,
	departure: (*Media).departure,
}

// Caseless returns the form of a file name in which it equals those that differ only in case, or in how
// their accents are written.
func Caseless(name string) string { return strings.ToLower(nfcName(name)) }

// childPrefix starts the keys of a folder's files in indexes that are never read for a whole library. The folder comes
// first, so that the bytes in a [slot] decide most comparisons.
func childPrefix(owner UserID, folder FolderID) string { return key(string(folder), string(owner)) }

func (m *Media) caselessKey() string {
	return childPrefix(m.Owner, m.Folder) + key(Caseless(m.FileName()))
}

func (m *Media) caselessKeyPrefix() memdb.KeyStart {
	return memdb.KeyStart{First: string(m.Folder), Rest: string(m.Owner)}
}

func (m *Media) videoKey() string {
	if m.Content.Kind != "video" {
		return ""
	}
	return m.caselessKey()
}

// FileName returns the name of the file in its folder.
func (m *Media) FileName() string { return cmp.Or(m.File, m.Name) }

// placeKey returns the file's key in the folder index. Files that are in no folder sort first.
func (m *Media) placeKey() string {
	if m.Within != nil {
		return "" // a cue track is not a file
	}
	if m.Folder == "" {
		return key("", string(m.Owner), string(m.ID))
	}
	return placeKey(m.Owner, m.Folder, m.FileName())
}

// tableOf returns the table for m: that of items or that of sidecar files.
func tableOf(m *Media) *table[Media] {
	if m.Content.Kind == Sidecar {
		return &sidecars
	}
	return &media
}

// File returns the item or sidecar file with the given ID.
func (v *View) File(id MediaID) (Media, bool) {
	if m, ok := v.Media(id); ok {
		return m, true
	}
	return deref(sidecars.Get(v.records, "id", key(string(id))))
}

// fileAt returns the item or sidecar file with the given name in a folder, or nil.
func (r *records) fileAt(owner UserID, folder FolderID, name string) *Media {
	k := placeKey(owner, folder, name)
	if m := media.Get(r, "place", k); m != nil {
		return m
	}
	return sidecars.Get(r, "place", k)
}

// FileAt returns the owner's file at path.
func (v *View) FileAt(owner UserID, path string) (Media, bool) {
	dir, name := cutPath(path)
	f, ok := v.FolderAt(owner, dir)
	if !ok {
		return Media{}, false
	}
	return deref(v.records.fileAt(owner, f.ID, name))
}

// PathOf returns the path of a file. For a file that is in no folder, it returns its last path. For
// a cue track, it returns the path of the parent file.
func (v *View) PathOf(m *Media) string {
	m = v.ParentOf(m)
	switch m.Folder {
	case "":
		return m.Path
	case Root:
		return m.FileName()
	}
	return v.PathOfFolder(m.Folder) + "/" + m.FileName()
}

// ItemsIn yields the items in a folder, sorted by file name.
func (v *View) ItemsIn(owner UserID, id FolderID) func(yield func(*Media) bool) {
	return media.Each(v.records, "place", placesIn(owner, id))
}

// MediaIn is like ItemsIn, but leaves out ladders.
func (v *View) MediaIn(owner UserID, id FolderID) func(yield func(*Media) bool) {
	return func(yield func(*Media) bool) {
		v.ItemsIn(owner, id)(func(m *Media) bool { return m.IsLadder() || yield(m) })
	}
}

// PathsChanged returns the index of the last log entry that may have changed a folder or a sidecar
// file.
func (v *View) PathsChanged() uint64 {
	return max(folders.Changed(v.records), sidecars.Changed(v.records))
}

// SidecarNamed returns the sidecar file with the given name in a folder.
func (v *View) SidecarNamed(owner UserID, id FolderID, name string) (Media, bool) {
	return deref(sidecars.Get(v.records, "place", placeKey(owner, id, name)))
}

// SidecarsWithPrefix yields the sidecar files in a folder whose names start with begin.
func (v *View) SidecarsWithPrefix(owner UserID, id FolderID, begin string) func(yield func(*Media) bool) {
	return sidecars.Each(v.records, "place", strings.TrimSuffix(placeKey(owner, id, begin), "\x00"))
}

// SidecarsLike is like SidecarsWithPrefix, but ignores case. begin must be [Caseless].
func (v *View) SidecarsLike(owner UserID, id FolderID, begin string) func(yield func(*Media) bool) {
	return sidecars.Each(v.records, "caseless", childPrefix(owner, id)+begin)
}

// VideosLike is like SidecarsLike for videos.
func (v *View) VideosLike(owner UserID, id FolderID, begin string) func(yield func(*Media) bool) {
	return media.Each(v.records, "video", childPrefix(owner, id)+begin)
}

// SidecarsIn yields the sidecar files in a folder, sorted by name.
func (v *View) SidecarsIn(owner UserID, id FolderID) func(yield func(*Media) bool) {
	return sidecars.Each(v.records, "place", placesIn(owner, id))
}

// Files yields all files of the owner, starting after the cursor after: items, then sidecar files,
// each grouped by folder, and finally the items that are in no folder.
func (v *View) Files(owner UserID, after string) iter.Seq[WithCursor[*Media]] {
	return func(yield func(WithCursor[*Media]) bool) {
		more := true
		for i, tb := range []*table[Media]{&media, &sidecars, &media} {
			prefix := placesOf(owner)
			if i == 2 {
				prefix = key("", string(owner))
			}
			mark := strconv.Itoa(i)
			from, here := strings.CutPrefix(after, mark)
			if !here && after > mark {
				continue
			}
			k := prefix
			if here && from != "" {
				k = memdb.PrefixEnd(prefix + from)
			}
			tb.Walk(v.records, memdb.Range[Media]{Index: "place", Prefix: prefix}, k, func(k string, m *Media) bool {
				more = yield(WithCursor[*Media]{mark + k[len(prefix):], m})
				return more
			})
			if !more {
				return
			}
		}
	}
}

// SidecarsSince yields the owner's sidecar files that changed after index.
func (v *View) SidecarsSince(owner UserID, index uint64) func(yield func(*Media) bool) {
	return sidecars.From(v.records, "modified", key(string(owner)), key(string(owner), index+1))
}

// Unplaced yields the items of all users that are in no folder: those from before PlaceLevel, and
// those added without a path.
func (v *View) Unplaced() func(yield func(*Media) bool) {
	return media.Each(v.records, "place", key(""))
}

// fileOf returns the owner's item or sidecar file with the given ID.
func (t *tx) fileOf(owner UserID, id MediaID) (*Media, error) {
	if m := sidecars.Get(t.records, "id", key(string(id))); m != nil && m.Owner == owner {
		return m, nil
	}
	return t.mediaOf(owner, id)
}

// place sets the folder and file name of m, without writing m to a table. If the name is taken, it
// adds a number if free is set, and otherwise fails with Conflict.
func (t *tx) place(m *Media, path string, free bool) error {
	dir, name := cutPath(path)
	folder, err := t.folder(m.Owner, dir)
	if err != nil {
		return err
	}
	unnumbered := name
	for n := 2; t.taken(m, folder, name); n++ {
		if !free {
			return Errorf(Conflict, "%q already exists: choose another name", truncateUTF8(name, MaxNameLen))
		}
		name = t.view().numbered(unnumbered, n)
	}
	m.Folder, m.File, m.Path = folder, name, ""
	if m.File == m.Name {
		m.File = ""
	}
	return nil
}

// taken reports whether a file other than m, or a folder, has the name in folder.
func (t *tx) taken(m *Media, folder FolderID, name string) bool {
	there := t.fileAt(m.Owner, folder, name)
	return there != nil && there.ID != m.ID || folders.Get(t.records, "name", placeKey(m.Owner, folder, name)) != nil
}

// pathNamed returns the path that m would have with another name.
func (t *tx) pathNamed(m *Media, name string) string {
	dir, _ := cutPath(t.view().PathOf(m))
	if dir == "" {
		return name
	}
	return dir + "/" + name
}

// detachFromFolder detaches m from its folder and saves its path in m.Path.
func (t *tx) detachFromFolder(m *Media) {
	if m.Folder != "" {
		m.Path = t.view().PathOf(m)
		m.Folder, m.File = "", ""
	}
}

// restoreFolder puts a transferred file at its old path in the new owner's library.
func (t *tx) restoreFolder(m, before *Media) error {
	if before.Folder == "" {
		return nil
	}
	return t.place(m, m.Path, true)
}

// nameAfterFile sets an item's name to its file name, adding a number if another item has that name.
func (t *tx) nameAfterFile(m *Media, name string) {
	if m.Content.Kind == Sidecar {
		m.Name = name
		return
	}
	name = truncateUTF8(name, MaxNameLen)
	t.assignName(m, name, func(n int) string { return t.view().numbered(name, n) })
}

// PlaceFiles moves or renames files, creating folders as needed. An item takes the name of its
// file.
type PlaceFiles struct {
	Owner UserID      `json:"owner"`
	Files []Placement `json:"files"`

	// Shelve is for items that are in no folder. It skips items that are gone or already in a
	// folder, adds a number to file names that are taken, and does not rename items.
	Shelve bool `json:"shelve,omitempty"`

	// Over overwrites existing files, which move to the trash for Keep.
	Over bool          `json:"over,omitempty"`
	Keep time.Duration `json:"keep,omitempty"`
	At   time.Time     `json:"at,omitzero"`
}

// A Placement is a file and its new location.
type Placement struct {
	ID      MediaID `json:"id"`
	Path    string  `json:"path"`              // empty means unchanged
	Written int64   `json:"written,omitempty"` // see [Media]; 0 means unchanged
	In      string  `json:"in,omitempty"`      // see [Media]; empty means unchanged; since ArrivalLevel
}

func (c PlaceFiles) level() int {
	if slices.ContainsFunc(c.Files, func(p Placement) bool { return p.In != "" }) {
		return ArrivalLevel
	}
	return PlaceLevel
}

func (c PlaceFiles) apply(t *tx) (string, error) {
	for _, to := range c.Files {
		old, err := t.fileOf(c.Owner, to.ID)
		if c.Shelve && (err != nil || old.Folder != "") {
			continue
		}
		if err != nil {
			return "", err
		}
		if old.Within != nil {
			return "", Errorf(Invalid, "%q is part of another file: move that file instead", old.Name)
		}
		t.releaseCueSheet(old)
		m := *old
		m.Modified, m.Written = t.index, cmp.Or(to.Written, m.Written)
		if to.In != "" {
			t.view().rememberNeighbours(&m) // the scan finds out only later which of them are missing
			m.In, m.Displaced = to.In, false
			t.dropFile(m.Source, m.In)
		}
		if to.Path != "" {
			if err := CheckPath(to.Path); err != nil {
				return "", err
			}
			if c.Over {
				t.adopt(old)
				t.vacate(&m, to.Path, c.Keep, c.At)
			}
			if _, name := cutPath(to.Path); !c.Shelve && name != m.FileName() {
				t.nameAfterFile(&m, name)
			}
			if err := t.place(&m, to.Path, c.Shelve); err != nil {
				return "", err
			}
			if m.Shelved = c.Shelve; m.Folder != old.Folder {
				t.leaveFolder(old, old.Folder, t.index+1)
			}
		}
		tableOf(&m).put(t, &m)
	}
	return "", nil
}

// vacate moves the file at path to the trash, unless it is m.
func (t *tx) vacate(m *Media, path string, keep time.Duration, at time.Time) {
	if there, ok := t.view().FileAt(m.Owner, path); ok && there.ID != m.ID {
		isConversion := t.view().MainVersion(m).ID == there.ID
		t.supersedeVideo(&there, m)
		t.overwriteVideo(&there, m)
		m.keepFormerVideos(&there)
		t.remove(&there, keep, at)
		if now := t.view().Item(m.ID); isConversion && now != nil { // see [tx.succeed]
			m.Edited, m.Derived = now.Edited, now.Derived
		}
	}
}

// validClientPath reports whether path can be stored in [Media.Path].
func validClientPath(path string) bool {
	return len(path) <= maxClientPathLen && utf8.ValidString(path)
}
