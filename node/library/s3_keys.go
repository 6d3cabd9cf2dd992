package library

import (
	"iter"
	"strings"

	"malla/cluster/state"
)

// A Key is a file as seen by S3-style clients, which have no folders, only names with slashes. A
// folder is also a key if it is empty or such a client created it; its name then ends in a slash.
type Key struct {
	Entry
	At string // path within the requested folder, normalized by [state.NormalizePath]; keys are sorted by its bytes
}

// Mine looks up a path in the user's own library, using only the request's current view.
func (u User) Mine(where string) (Entry, bool) {
	s, ok := u.lookupPath(u.ID, where)
	s.Path = where
	return s, ok
}

// Keys yields the user's own files in and below a folder, starting at the path from, which has the
// form of [Key.At]. Earlier paths are not visited.
func (u User) Keys(s Entry, from string) iter.Seq[Key] {
	return func(yield func(Key) bool) {
		path := s.Path
		if path != "" {
			path += "/"
		}
		u.keys(s.Folder, path, "", from, yield)
	}
}

func (u User) keys(in state.FolderID, path, at, from string, yield func(Key) bool) bool {
	for x := range u.View().DirEntries(u.ID, in, from) {
		if m := x.Thing.File; m != nil {
			if !yield(Key{Entry{Path: path + m.FileName(), Owner: u.ID, File: m}, at + x.At}) {
				return false
			}
			continue
		}
		f := x.Thing.Folder
		inner, below := strings.CutPrefix(from, x.At)
		if !below {
			inner = ""
		}
		if inner == "" && (f.Marks != "" || u.View().IsEmptyFolder(u.ID, f.ID)) &&
			!yield(Key{Entry{Path: path + f.Name, Owner: u.ID, Folder: f.ID}, at + x.At}) {
			return false
		}
		if !u.keys(f.ID, path+f.Name+"/", at+x.At, inner, yield) {
			return false
		}
	}
	return true
}
