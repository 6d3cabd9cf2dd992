package state

import (
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"malla/cluster/memdb"
)

// PlaceLevel is the first format level at which files are in folders.
const PlaceLevel = 7

// FolderID identifies a folder.
type FolderID string

// Root is the top folder of each library. It has no record.
const Root FolderID = "root"

// Limits of a path.
const (
	maxPathLen    = 4096 // bytes
	maxFolderName = 1000 // bytes; the 255 characters that file systems allow can take three bytes each
	maxDepth      = 100  // folders
)

// A Folder holds files and other folders of one library. Its contents refer to it by ID, not by
// path, so moving it changes a single record.
type Folder struct {
	ID       FolderID `json:"id"`
	Owner    UserID   `json:"owner"`
	Parent   FolderID `json:"parent"`
	Name     string   `json:"name"`
	Modified uint64   `json:"modified"` // log index
	Marks    Tags     `json:"marks,omitempty"`
	Kind     string   `json:"kind,omitempty"` // one of FolderKinds, chosen by the owner; since ArrivalLevel
}

var folders = table[Folder]{
	Table: memdb.Table[Folder]{
		Name: "folders",
		Indexes: memdb.Indexes[Folder]{
			"id":       memdb.Unique(func(f *Folder) string { return key(string(f.ID)) }),
			"name":     memdb.Unique(func(f *Folder) string { return placeKey(f.Owner, f.Parent, f.Name) }),
			"modified": memdb.Sorted(func(f *Folder) string { return key(string(f.Owner), f.Modified) }),
		},
		Counts: map[string]func(*Folder) string{
			"parent": func(f *Folder) string { return string(f.Parent) },
		},
	},
	departure: (*Folder).departure,
}

// placeKey returns the index key of a name in a folder. The name is NFC-normalized.
func placeKey(owner UserID, folder FolderID, name string) string {
	return key(numberOf(owner), string(folder), nfcName(name))
}

// placesIn returns the prefix of each [placeKey] in a folder.
func placesIn(owner UserID, folder FolderID) string { return key(numberOf(owner), string(folder)) }

// placesOf returns the prefix of each [placeKey] in a library.
func placesOf(owner UserID) string { return key(numberOf(owner)) }

// CheckPath returns an error if path is not valid for a file or folder.
func CheckPath(path string) error {
	names := strings.Split(path, "/")
	switch {
	case len(path) > maxPathLen:
		return InvalidField("path", "is %d bytes long: at most %d are allowed", len(path), maxPathLen)
	case len(names) > maxDepth:
		return InvalidField("path", "has %d folders: at most %d are allowed", len(names)-1, maxDepth-1)
	case !utf8.ValidString(path):
		return InvalidField("path", "must be UTF-8 text")
	case strings.ContainsFunc(path, unicode.IsControl):
		return InvalidField("path", "must not contain control characters")
	}
	for _, name := range names {
		switch {
		case name == "" || name == "." || name == "..":
			return InvalidField("path", "must be names with a slash between them, such as Films/Heat/Heat.mkv")
		case len(name) > maxFolderName:
			return InvalidField("path", "has a name of %d bytes: at most %d are allowed", len(name), maxFolderName)
		}
	}
	return nil
}

// cutPath splits a path into its directory and its last element.
func cutPath(path string) (dir, name string) {
	at := strings.LastIndexByte(path, '/')
	return path[:max(at, 0)], path[at+1:]
}

// FolderAt returns the owner's folder at path. The empty path is [Root].
func (v *View) FolderAt(owner UserID, path string) (Folder, bool) {
	at := Folder{ID: Root, Owner: owner}
	if path == "" {
		return at, true
	}
	for name := range strings.SplitSeq(path, "/") {
		next := folders.Get(v.records, "name", placeKey(owner, at.ID, name))
		if next == nil {
			return Folder{}, false
		}
		at = *next
	}
	return at, true
}

// Folder returns the folder with the given ID. It does not find [Root].
func (v *View) Folder(id FolderID) (Folder, bool) {
	return deref(folders.Get(v.records, "id", key(string(id))))
}

// PathOfFolder returns the path of a folder, or "" for [Root].
func (v *View) PathOfFolder(id FolderID) string {
	var names []string
	for id != Root {
		f := folders.Get(v.records, "id", key(string(id)))
		if f == nil || len(names) > maxDepth {
			break
		}
		names, id = append(names, f.Name), f.Parent
	}
	var path strings.Builder
	for i := len(names) - 1; i >= 0; i-- {
		path.WriteString(names[i])
		if i > 0 {
			path.WriteByte('/')
		}
	}
	return path.String()
}

// FoldersIn yields the subfolders of a folder, sorted by name.
func (v *View) FoldersIn(owner UserID, id FolderID) func(yield func(*Folder) bool) {
	if folders.Count(v.records, "parent", string(id)) == 0 { // as for most folders, and faster than a search
		return func(func(*Folder) bool) {}
	}
	return folders.Each(v.records, "name", placesIn(owner, id))
}

// FoldersChanged yields the owner's folders that changed after the log index.
func (v *View) FoldersChanged(owner UserID, index uint64) func(yield func(*Folder) bool) {
	return folders.From(v.records, "modified", key(string(owner)), key(string(owner), index+1))
}

// FoldersSince reports whether any of the owner's folders or sidecar files changed after the log
// index.
func (v *View) FoldersSince(owner UserID, index uint64) bool {
	for range v.FoldersChanged(owner, index) {
		return true
	}
	for range sidecars.From(v.records, "modified", key(string(owner)), key(string(owner), index+1)) {
		return true
	}
	return false
}

// folder returns the owner's folder at path, creating it and its parents as needed.
func (t *tx) folder(owner UserID, path string) (FolderID, error) {
	at := Root
	if path == "" {
		return at, nil
	}
	for name := range strings.SplitSeq(path, "/") {
		next := folders.Get(t.records, "name", placeKey(owner, at, name))
		if next == nil {
			if t.fileAt(owner, at, name) != nil {
				return "", Errorf(Conflict, "cannot create the folder %q because a file has that name: rename one of them", truncateUTF8(name, MaxNameLen))
			}
			next = &Folder{ID: t.folderID(), Owner: owner, Parent: at, Name: name, Modified: t.index}
			folders.put(t, next)
		}
		at = next.ID
	}
	return at, nil
}

// folderID returns a new, unique folder ID.
func (t *tx) folderID() FolderID {
	for n := 0; ; n++ {
		id := strconv.FormatUint(t.index, 36) + "-" + strconv.Itoa(n)
		if folders.Get(t.records, "id", key(id)) == nil {
			return FolderID(id)
		}
	}
}

// MakeFolder creates a folder and any missing parents.
type MakeFolder struct {
	Owner UserID `json:"owner"`
	Path  string `json:"path"`
}

func (MakeFolder) level() int { return PlaceLevel }

func (c MakeFolder) apply(t *tx) (string, error) {
	if err := CheckPath(c.Path); err != nil {
		return "", err
	}
	if users.Get(t.records, "id", key(string(c.Owner))) == nil {
		return "", Errorf(NotFound, "no such user")
	}
	id, err := t.folder(c.Owner, c.Path)
	return string(id), err
}

// MoveFolder moves a folder with its contents. It fails with Conflict if the new path is taken.
type MoveFolder struct {
	Owner UserID   `json:"owner"`
	ID    FolderID `json:"id"`
	Path  string   `json:"path"`
}

func (MoveFolder) level() int { return PlaceLevel }

func (c MoveFolder) apply(t *tx) (string, error) {
	f := folders.Get(t.records, "id", key(string(c.ID)))
	if f == nil || f.Owner != c.Owner {
		return "", Errorf(NotFound, "no such folder")
	}
	if err := CheckPath(c.Path); err != nil {
		return "", err
	}
	dir, name := cutPath(c.Path)
	parent, err := t.folder(c.Owner, dir)
	if err != nil {
		return "", err
	}
	for above := parent; above != Root; above = folders.Get(t.records, "id", key(string(above))).Parent {
		if above == f.ID {
			return "", InvalidField("path", "would move the folder into itself")
		}
	}
	there := folders.Get(t.records, "name", placeKey(c.Owner, parent, name))
	if there != nil && there.ID != f.ID || t.fileAt(c.Owner, parent, name) != nil {
		return "", Errorf(Conflict, "%q already exists: choose another name", truncateUTF8(name, MaxNameLen))
	}
	moved := *f
	moved.Parent, moved.Name, moved.Modified = parent, name, t.index
	folders.put(t, &moved)
	return string(f.ID), nil
}

// RemoveFolder moves at most Limit files of a folder to the trash, and removes the folder once it
// is empty. Its result is empty when the folder is gone.
type RemoveFolder struct {
	Owner UserID        `json:"owner"`
	ID    FolderID      `json:"id"`
	Keep  time.Duration `json:"keep,omitempty"`
	At    time.Time     `json:"at"`
	Limit int           `json:"limit"`
}

func (RemoveFolder) level() int { return PlaceLevel }

func (c RemoveFolder) apply(t *tx) (string, error) {
	f := folders.Get(t.records, "id", key(string(c.ID)))
	if f == nil || f.Owner != c.Owner {
		return "", Errorf(NotFound, "no such folder")
	}
	t.clearFolder(f, c, c.Limit)
	if folders.Get(t.records, "id", key(string(c.ID))) != nil {
		return "more", nil
	}
	return "", nil
}

// clearFolder removes at most limit files and folders, and returns the unused rest of limit.
func (t *tx) clearFolder(f *Folder, c RemoveFolder, limit int) int {
	for _, in := range collect(folders.Each(t.records, "name", placesIn(f.Owner, f.ID))) {
		if limit = t.clearFolder(in, c, limit); limit <= 0 {
			return 0
		}
	}
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for _, m := range first(limit, tb.Each(t.records, "place", placesIn(f.Owner, f.ID)), always[Media]) {
			t.remove(m, c.Keep, c.At)
			limit--
		}
	}
	if limit > 0 {
		folders.drop(t, f)
		limit--
	}
	return limit
}
