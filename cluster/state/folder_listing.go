package state

import (
	"iter"
	"strings"

	"malla/cluster/memdb"
)

// A DirEntry is an entry of a folder: either a file or a folder. The other field is nil.
type DirEntry struct {
	File   *Media
	Folder *Folder
}

// NormalizePath normalizes a path to NFC, for comparison with other paths.
func NormalizePath(path string) string {
	names := strings.Split(path, "/")
	for i, name := range names {
		names[i] = nfcName(name)
	}
	return strings.Join(names, "/")
}

// DirEntries yields the entries of a folder in the byte order of their paths, as object stores list
// keys: a folder name sorts with a trailing slash, so "a b" comes before the contents of "a". It
// starts at the first entry that is at or after from, or that contains such a path. The cursors are
// NFC-normalized names.
func (v *View) DirEntries(owner UserID, in FolderID, from string) iter.Seq[WithCursor[DirEntry]] {
	files := func(tb *table[Media]) iter.Seq[WithCursor[DirEntry]] {
		return func(yield func(WithCursor[DirEntry]) bool) {
			prefix := placesIn(owner, in)
			tb.Walk(v.records, memdb.Range[Media]{Index: "place", Prefix: prefix}, prefix+from, func(k string, m *Media) bool {
				return yield(WithCursor[DirEntry]{k[len(prefix) : len(k)-1], DirEntry{File: m}})
			})
		}
	}
	return merge(false, []iter.Seq[WithCursor[DirEntry]]{files(&media), files(&sidecars), v.foldersBytewise(owner, in, from)})
}

func (v *View) foldersBytewise(owner UserID, in FolderID, from string) iter.Seq[WithCursor[DirEntry]] {
	return func(yield func(WithCursor[DirEntry]) bool) {
		prefix := placesIn(owner, in)
		// A stack of folders whose names are prefixes of each other, longest last. The trailing
		// slash can sort a folder after others that follow it by name.
		var held []WithCursor[DirEntry]
		hold := func(name string) {
			if f := folders.Get(v.records, "name", prefix+key(name)); f != nil {
				held = append(held, WithCursor[DirEntry]{name + "/", DirEntry{Folder: f}})
			}
		}
		until := func(at string) bool {
			for len(held) > 0 && (at == "" || held[len(held)-1].At < at) {
				last := held[len(held)-1]
				if held = held[:len(held)-1]; !yield(last) {
					return false
				}
			}
			return true
		}
		begin, _, inside := strings.Cut(from, "/")
		for i := range len(begin) {
			if i > 0 && begin[i] < '/' {
				hold(begin[:i])
			}
		}
		if inside {
			hold(begin)
			begin += "/"
		}
		more := true
		folders.Walk(v.records, memdb.Range[Folder]{Index: "name", Prefix: prefix}, prefix+begin, func(k string, f *Folder) bool {
			at := k[len(prefix):len(k)-1] + "/"
			if more = until(at); more {
				held = append(held, WithCursor[DirEntry]{at, DirEntry{Folder: f}})
			}
			return more
		})
		if more {
			until("")
		}
	}
}

// IsEmptyFolder reports whether a folder is empty.
func (v *View) IsEmptyFolder(owner UserID, in FolderID) bool {
	for range v.FoldersIn(owner, in) {
		return false
	}
	for range v.ItemsIn(owner, in) {
		return false
	}
	for range v.SidecarsIn(owner, in) {
		return false
	}
	return true
}
