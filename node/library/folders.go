package library

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"malla/blobs/files"
	"malla/cluster/state"
)

// PathOf returns the library path for a file that was uploaded with a path such as
// Artist/Album/song.mp3. It returns "" if the path has no folder or contains "..". A leading slash
// means the top folder.
func PathOf(where string) string {
	var names []string
	for name := range strings.SplitSeq(FolderPath(where), "/") {
		name = strings.Map(func(r rune) rune {
			if unicode.IsControl(r) {
				return -1
			}
			return r
		}, files.ReadableName(name))
		switch name {
		case "", ".":
		case "..":
			return ""
		default:
			names = append(names, name)
		}
	}
	return strings.Join(names, "/")
}

// DefaultPath returns the path for an item that was uploaded without one, built from its artist and
// album.
func DefaultPath(m *state.Media) string {
	song := m.Song()
	names := []string{song.By(), song.Album, m.Name}
	if m.Content.Kind != "audio" {
		names = names[2:]
	}
	var parts []string
	for _, name := range names {
		if name = strings.Trim(fileText(name), " ."); name != "" {
			parts = append(parts, name)
		}
	}
	return cmp.Or(strings.Join(parts, "/"), string(m.ID))
}

// A Folder is one page of a folder's contents.
type Folder struct {
	Path    string
	Folders []state.Folder
	Files   []state.Media // items and sidecar files
	Next    string        // cursor for the next page; "" on the last
}

// folderOwner returns the owner of the folders that the query asks for.
func (u User) folderOwner(q Query) (state.UserID, error) {
	if q.Owner == "" {
		return u.ID, nil
	}
	other, ok := u.View().UserByName(q.Owner)
	if !ok || other.ID != u.ID && !slices.Contains(u.View().LibrariesSharedWith(u.ID), other.ID) {
		return "", state.Errorf(state.NotFound, "no library of %q is shared with you", state.Shorten(q.Owner))
	}
	return other.ID, nil
}

// Folder returns the contents of the folder at a path: subfolders, then files, each in natural sort
// order. It uses the query's Owner, OnlyItems, Limit and Cursor.
func (u User) Folder(where string, q Query) (Folder, error) {
	l, err := q.validate()
	if err != nil {
		return Folder{}, err
	}
	owner, err := u.folderOwner(q)
	if err != nil {
		return Folder{}, err
	}
	f, err := u.folder(owner, where)
	if err != nil {
		return Folder{}, err
	}
	type entry struct {
		at     string // sort key
		folder *state.Folder
		file   *state.Media
	}
	var all []entry
	for in := range u.View().FoldersIn(owner, f.ID) {
		all = append(all, entry{"0" + state.NaturalKey(in.Name) + "\x00" + in.Name, in, nil})
	}
	add := func(m *state.Media) bool {
		all = append(all, entry{"1" + state.NaturalKey(m.FileName()) + "\x00" + m.FileName(), nil, m})
		return true
	}
	if q.OnlyItems {
		u.View().MediaIn(owner, f.ID)(add)
	} else {
		u.View().ItemsIn(owner, f.ID)(add)
		u.View().SidecarsIn(owner, f.ID)(add)
	}
	slices.SortFunc(all, func(a, b entry) int { return cmp.Compare(a.at, b.at) })
	answer := Folder{Path: u.View().PathOfFolder(f.ID)}
	last := ""
	for _, e := range all {
		switch {
		case e.at <= l.after():
			continue
		case l.Limit > 0 && len(answer.Folders)+len(answer.Files) == l.Limit:
			answer.Next = CursorAt(last)
			return answer, nil
		case e.folder != nil:
			answer.Folders = append(answer.Folders, *e.folder)
		default:
			answer.Files = append(answer.Files, *e.file)
		}
		last = e.at
	}
	return answer, nil
}

// folder looks up a folder by path in the owner's library.
func (u User) folder(owner state.UserID, where string) (state.Folder, error) {
	return retryOnLatest(u, func() (state.Folder, error) {
		if f, ok := u.View().FolderAt(owner, strings.Trim(where, "/")); ok {
			return f, nil
		}
		return state.Folder{}, state.Errorf(state.NotFound, "there is no folder %q in the library", state.Shorten(where))
	})
}

// A PlacedFile is a file with its path. The path is "" if the file is not in a folder yet.
type PlacedFile struct {
	Path string
	File *state.Media
}

// Tree returns a page of all files below a folder, in no particular order. It uses the query's
// Owner, NoVersions, Limit and Cursor.
func (u User) Tree(where string, q Query) (files []PlacedFile, next string, err error) {
	l, err := q.validate()
	if err != nil {
		return nil, "", err
	}
	owner, err := u.folderOwner(q)
	if err != nil {
		return nil, "", err
	}
	top, err := u.folder(owner, where)
	if err != nil {
		return nil, "", err
	}
	prefix := u.View().PathOfFolder(top.ID)
	paths := map[state.FolderID]string{}
	last := ""
	for x := range u.View().Files(owner, l.after()) {
		if x.Thing.Folder == "" && prefix != "" {
			continue // not in any folder
		}
		dir, known := paths[x.Thing.Folder]
		if !known {
			dir = u.View().PathOfFolder(x.Thing.Folder)
			paths[x.Thing.Folder] = dir
		}
		if !state.Under(dir, prefix) || l.NoVersions && u.hasMainVersionIn(x.Thing, prefix) {
			continue
		}
		if l.Limit > 0 && len(files) == l.Limit {
			return files, CursorAt(last), nil
		}
		at := path.Join(dir, x.Thing.FileName())
		if x.Thing.Folder == "" {
			at = ""
		}
		files, last = append(files, PlacedFile{at, x.Thing}), x.At
	}
	return files, "", nil
}

// hasMainVersionIn reports whether m is another version of a file below the folder top. A later part of a film is not.
func (u User) hasMainVersionIn(m *state.Media, top string) bool {
	main := u.View().Item(u.ListedAs(m))
	if main == nil || main.ID == m.ID || main.Owner != m.Owner || !state.Under(u.View().PathOfFolder(main.Folder), top) {
		return false
	}
	return !slices.ContainsFunc(u.Parts(main), func(part *state.Media) bool { return part.ID == m.ID })
}

// MakeFolder creates a folder and its parents.
func (u User) MakeFolder(where string) (string, error) {
	where = strings.Trim(where, "/")
	_, err := u.Propose(state.MakeFolder{Owner: u.ID, Path: where})
	return where, err
}

// MoveFolder moves or renames a folder.
func (u User) MoveFolder(where, to string) (string, error) {
	f, err := u.folder(u.ID, where)
	if err != nil {
		return "", err
	}
	if f.ID == state.Root {
		return "", state.InvalidField("path", "is the whole library, which cannot be moved: choose a folder in it")
	}
	to = strings.Trim(to, "/")
	_, err = u.Propose(state.MoveFolder{Owner: u.ID, ID: f.ID, Path: to})
	return to, err
}

// SetFolderKind sets the kind of content in and below a folder to one of [state.FolderKinds].
func (u User) SetFolderKind(where, kind string) error {
	f, err := u.folder(u.ID, where)
	if err != nil {
		return err
	}
	if f.ID == state.Root {
		return state.InvalidField("path", "is the whole library: choose a folder in it")
	}
	_, err = u.Propose(state.SetFolderKind{Owner: u.ID, ID: f.ID, Kind: kind})
	return err
}

// RemoveFolder moves a folder and its contents to the trash, or deletes them permanently if keep is
// zero.
func (u User) RemoveFolder(where string, keep time.Duration) error {
	f, err := u.folder(u.ID, where)
	if err != nil {
		return err
	}
	return u.removeFolder(f.ID, keep)
}

func (u User) removeFolder(id state.FolderID, keep time.Duration) error {
	if id == state.Root {
		return state.InvalidField("path", "is the whole library: choose a folder in it")
	}
	for {
		done, err := u.Propose(state.RemoveFolder{Owner: u.ID, ID: id, Keep: keep, At: u.Now().UTC(), Limit: emptyBatch})
		if errors.Is(err, state.ErrNotFound) || err == nil && done.ID == "" {
			return nil // done, possibly by another request
		}
		if err != nil {
			return err
		}
	}
}

// Move sets the path of a file and its original modification time. An empty path or a zero time is
// left unchanged.
func (u User) Move(ref, where string, written time.Time) (state.Media, error) {
	m, err := u.Own(ref)
	if err != nil {
		return m, err
	}
	to := state.Placement{ID: m.ID, Path: strings.Trim(where, "/")}
	if !written.IsZero() {
		to.Written = written.UnixMilli()
	}
	if _, err := u.Propose(state.PlaceFiles{Owner: u.ID, Files: []state.Placement{to}}); err != nil {
		return m, err
	}
	m, _ = u.View().File(m.ID)
	return m, nil
}
