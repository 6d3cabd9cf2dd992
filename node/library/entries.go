package library

import (
	"cmp"
	"iter"
	"path"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library/classify"
)

// An Entry is a file or folder as seen by path-based clients, such as file managers and sync and
// backup tools. They see the user's own folders, plus a read-only folder named @user for each user
// who shares something with them.
//
// Any file can be stored there. Media files become items. Other files are stored unchanged, like
// covers and subtitles, and count towards the owner's quota.
type Entry struct {
	Path   string // relative to the user's root; "" is the root itself
	Owner  state.UserID
	File   *state.Media   // nil for a folder
	Folder state.FolderID // "" for a file, and for the virtual folder of individually shared items
}

// Name returns the last element of the path.
func (s Entry) Name() string { return path.Base("/" + s.Path) }

// ModTime returns the modification time of a file, as far as it is known. It is zero for folders.
func (s Entry) ModTime() time.Time {
	switch {
	case s.File == nil:
		return time.Time{}
	case s.File.Written != 0:
		return time.UnixMilli(s.File.Written)
	}
	return s.File.CreatedAt
}

// sharedPrefix is the prefix of another user's name at the start of a path.
const sharedPrefix = "@"

// At looks up a path.
func (u User) At(where string) (Entry, error) {
	where = strings.Trim(where, "/")
	if where != "" {
		if err := state.CheckPath(where); err != nil {
			return Entry{}, err
		}
	}
	return retryOnLatest(u, func() (Entry, error) {
		if s, ok := u.lookupPath(u.ID, where); ok {
			s.Path = where
			return s, nil
		}
		first, rest, _ := strings.Cut(where, "/")
		for top := range u.sharedFolders() {
			if !strings.HasPrefix(first, sharedPrefix) {
				break
			}
			if top.Path != first {
				continue
			}
			s, ok := top, true
			switch {
			case rest == "":
			case top.Folder == "":
				s, ok = ofPath(u.ListEntries(top), where)
			default:
				s, ok = u.lookupPath(top.Owner, rest)
			}
			if s.Path = where; ok {
				return s, nil
			}
		}
		return Entry{}, state.Errorf(state.NotFound, "there is no file or folder %q", state.Shorten(where))
	})
}

// ofPath returns the entry with the given path.
func ofPath(all iter.Seq[Entry], where string) (Entry, bool) {
	for s := range all {
		if s.Path == where {
			return s, true
		}
	}
	return Entry{}, false
}

// lookupPath looks up a path in the owner's library.
func (u User) lookupPath(owner state.UserID, where string) (Entry, bool) {
	if f, ok := u.View().FolderAt(owner, where); ok {
		return Entry{Owner: owner, Folder: f.ID}, true
	}
	m, ok := u.fileAt(owner, where)
	return Entry{Owner: owner, File: &m}, ok
}

// sharedFolders yields the @user folders with what others share with this user. A file or folder of the
// user's with the same name hides it.
func (u User) sharedFolders() iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		one := func(owner state.UserID, folder state.FolderID) bool {
			name := sharedPrefix + u.OtherUserName(owner)
			if _, taken := u.lookupPath(u.ID, name); taken {
				return true
			}
			return yield(Entry{Path: name, Owner: owner, Folder: folder})
		}
		for _, id := range u.View().LibrariesSharedWith(u.ID) {
			if !one(id, state.Root) {
				return
			}
		}
		var seen []state.UserID
		for _, x := range u.View().SharedIndividually(u.ID) {
			if slices.Contains(seen, x.Thing.Owner) {
				continue
			}
			if seen = append(seen, x.Thing.Owner); !one(x.Thing.Owner, "") {
				return
			}
		}
	}
}

// ListEntries yields the contents of a folder in no particular order. It opens no files.
func (u User) ListEntries(s Entry) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		below := func(name string) string { return strings.TrimPrefix(s.Path+"/"+name, "/") }
		if s.Folder == "" {
			names := FileNames{}
			for _, x := range u.View().SharedIndividually(u.ID) {
				if x.Thing.Owner != s.Owner {
					continue
				}
				if name, there := names.Of(x.Thing); !there && !yield(Entry{Path: below(name), Owner: s.Owner, File: x.Thing}) {
					return
				}
			}
			return
		}
		for f := range u.View().FoldersIn(s.Owner, s.Folder) {
			if !yield(Entry{Path: below(f.Name), Owner: s.Owner, Folder: f.ID}) {
				return
			}
		}
		for _, in := range []func(func(*state.Media) bool){u.View().ItemsIn(s.Owner, s.Folder), u.View().SidecarsIn(s.Owner, s.Folder)} {
			for m := range in {
				if !yield(Entry{Path: below(m.FileName()), Owner: s.Owner, File: m}) {
					return
				}
			}
		}
		if s.Path == "" {
			u.sharedFolders()(yield)
		}
	}
}

// Arrival describes a file that a path-based client uploads; see [state.Put]. A file without a
// media name is not probed.
func (u User) Arrival(where string, put state.Put) state.Arrival {
	where = strings.Trim(where, "/")
	name := path.Base(where)
	return state.Arrival{
		Owner:  u.ID,
		Name:   cmp.Or(CleanName(name), "_"),
		Path:   where,
		Album:  where,
		Beside: u.Extension(name) == "" && !classify.IsVideoCD(where),
		Put:    &put,
	}
}

// BecomesMedia reports whether a move gives a non-media file a media name, as when a client writes under
// a temporary name first. Such a file must be imported again.
func (u User) BecomesMedia(s Entry, to string) bool {
	return s.File != nil && s.File.Content.Kind == state.Sidecar && s.File.Content.Blob.Size > 0 &&
		u.Extension(s.Name()) == "" && u.Extension(path.Base(to)) != ""
}

// MoveEntry moves a file or folder. An existing file at the destination goes to the trash for the
// duration keep. An existing folder is a Conflict.
func (u User) MoveEntry(s Entry, to string, keep time.Duration) error {
	to = strings.Trim(to, "/")
	if s.File == nil {
		_, err := u.Propose(state.MoveFolder{Owner: u.ID, ID: s.Folder, Path: to})
		return err
	}
	_, err := u.Propose(state.PlaceFiles{Owner: u.ID, Files: []state.Placement{{ID: s.File.ID, Path: to}}, Over: true, Keep: keep, At: u.Now().UTC()})
	return err
}

// RemoveEntry moves a file, or a folder with its contents, to the trash for the duration keep. An
// empty file is not kept.
func (u User) RemoveEntry(s Entry, keep time.Duration) error {
	if s.File == nil {
		return u.removeFolder(s.Folder, keep)
	}
	if s.File.Content.Blob.Size == 0 && u.View().Level() < state.ArrivalLevel { // from that format level on, it may have been filled meanwhile
		keep = 0
	}
	_, err := u.Propose(state.RemoveMedia{ID: s.File.ID, Owner: u.ID, Keep: keep, At: u.Now().UTC()})
	return err
}

// copyBatch is the number of files copied per log entry.
const copyBatch = 200

// CopyEntry copies a file or a folder; the folder's contents are only copied if deep is set. No data
// is transferred. Existing files at the destination go to the trash for the duration keep. newID
// generates the ids.
func (u User) CopyEntry(s Entry, to string, deep bool, keep time.Duration, newID func() state.MediaID) error {
	to = strings.Trim(to, "/")
	var files []state.Copy
	flush := func() error {
		if len(files) == 0 {
			return nil
		}
		_, err := u.Propose(state.CopyFiles{Owner: u.ID, Files: files, Keep: keep, At: u.Now().UTC()})
		files = nil
		return err
	}
	var walk func(s Entry, to string) error
	walk = func(s Entry, to string) error {
		if s.File != nil {
			if files = append(files, state.Copy{From: s.File.ID, ID: newID(), Path: to}); len(files) < copyBatch {
				return nil
			}
			return flush()
		}
		if _, err := u.Propose(state.MakeFolder{Owner: u.ID, Path: to}); err != nil || !deep {
			return err
		}
		for _, in := range slices.Collect(u.ListEntries(s)) { // list it before copies are added to it
			if err := walk(in, to+"/"+in.Name()); err != nil {
				return err
			}
		}
		return nil
	}
	if err := walk(s, to); err != nil {
		return err
	}
	return flush()
}

// Marks returns the metadata that clients store with a file or folder; see [state.MarkFile].
func (u User) Marks(s Entry) map[string]string {
	if s.File != nil {
		return s.File.Marks.Map()
	}
	f, _ := u.View().Folder(s.Folder)
	return f.Marks.Map()
}

// Mark replaces all client metadata of a file or folder.
func (u User) Mark(s Entry, marks map[string]string) error {
	cmd := state.MarkFile{Owner: u.ID, Folder: s.Folder, Marks: state.TagsOf(marks)}
	if s.File != nil {
		cmd.File = s.File.ID
	}
	_, err := u.Propose(cmd)
	return err
}

// StorageUsage returns the bytes that the user's files take, and the bytes left in their quota, or -1 if
// there is no quota.
func (u User) StorageUsage() (used, left int64) {
	used = u.View().UsedBy(u.ID, u.Now()).Bytes
	if most, limited := u.View().LimitsOf(u.ID).Bytes.Max(); limited {
		return used, max(0, most-used)
	}
	return used, -1
}
