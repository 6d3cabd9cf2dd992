// Package fileref finds the library files that an argument could mean, and prints arguments that mean exactly one.
package fileref

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"malla/blobs/files"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	"malla/node/library"
)

// MinIDPrefix is the minimum length of an ID prefix, as in the library.
const MinIDPrefix = 6

// A File has everything by which a user can refer to a file.
type File struct {
	ID   string
	Name string // unique in the library, so it may have a number that the file name lacks
	Path string // empty for a cue track, and for a file that is in no folder yet
}

// Of returns the ways to refer to m. Another user's file only has its ID.
func Of(m api.Media) File {
	switch {
	case m.Owner != "":
		return File{ID: m.ID}
	case m.Within != nil:
		return File{ID: m.ID, Name: m.Name}
	}
	return File{m.ID, m.Name, m.Path}
}

// Exact returns the path of the file as an argument for commands, or else its ID.
func (f File) Exact() string {
	if f.Path == "" || !printable(f.Path) {
		return f.ID
	}
	return PathArgument(f.Path)
}

// PathArgument returns a path in a form that cannot be taken for a name or a flag.
func PathArgument(path string) string {
	if !strings.Contains(path, "/") || strings.HasPrefix(path, "-") {
		return "/" + path
	}
	return path
}

// printable reports whether text still names the same file after [screen.Printable].
func printable(text string) bool { return screen.Printable(text) == state.NormalizePath(text) }

// IsPlainName reports whether a printed name cannot be taken for an ID, a flag or another name.
func IsPlainName(name string) bool {
	return strings.Contains(name, ".") && !strings.HasPrefix(name, "-") && printable(name)
}

// A Set finds the files that an argument could mean. Its keys are names, paths with a leading
// slash, and the first characters of IDs after a zero byte.
type Set map[string][]File

func idKey(id string) string { return "\x00" + id[:min(len(id), MinIDPrefix)] }

// Add adds a file, unless the set has its ID.
func (set Set) Add(f File) {
	if _, there := set.ByID(f.ID); there {
		return
	}
	path := state.NormalizePath(f.Path)
	for _, key := range slices.Compact([]string{idKey(f.ID), "/" + path, LastName(path), state.NormalizePath(f.Name)}) {
		if key != "" && key != "/" {
			set[key] = append(set[key], f)
		}
	}
}

// AddItems adds items of the library, and the album files of cue tracks, which lists leave out.
func (set Set) AddItems(items []api.Media) {
	for _, m := range items {
		set.Add(Of(m))
		if m.Within != nil {
			set.Add(File{ID: m.Within.ID, Path: m.Path})
		}
	}
}

// ByID returns the file with a full ID.
func (set Set) ByID(id string) (File, bool) {
	for _, f := range set[idKey(id)] {
		if f.ID == id {
			return f, true
		}
	}
	return File{}, false
}

// Find returns the files that ref could mean. A full ID always means one file.
func (set Set) Find(ref string) []File {
	if f, ok := set.ByID(ref); ok {
		return []File{f}
	}
	where, isPath := library.RefPath(files.ReadableName(ref))
	if isPath {
		return set["/"+where]
	}
	found := slices.Clone(set[where])
	for _, f := range set[idKey(ref)] {
		own := cmp.Or(f.Name, f.Path) != ""
		if own && strings.HasPrefix(f.ID, ref) && !slices.Contains(found, f) {
			found = append(found, f)
		}
	}
	return found
}

// Ref returns what to print so that commands find exactly this file: its file name if no other file
// has that, or else its path, or else its ID. The set must have all files with that name.
func (set Set) Ref(id string) string {
	f, _ := set.ByID(id)
	name := cmp.Or(LastName(f.Path), f.Name)
	switch {
	case IsPlainName(name) && name == f.Name && len(set.Find(name)) == 1:
		return name
	case len(set.Find(f.Exact())) == 1: // in the trash, several files can have one path
		return f.Exact()
	}
	return id
}

// Label is like [Set.Ref] for tables, where an ID is followed by the file's name.
func (set Set) Label(id, name string) string { return Label(set.Ref(id), id, name) }

// Label returns ref, followed by the name if it is only the ID.
func Label(ref, id, name string) string {
	if ref == id {
		return fmt.Sprintf("%s (%s)", id, name)
	}
	return ref
}

// PathKey normalizes a library path for comparison, using Unicode NFC.
func PathKey(path string) string {
	return norm.NFC.String(strings.Trim(files.ReadableName(path), "/"))
}

// LastName returns what follows the last slash of a library path.
func LastName(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }

// Exact returns the path of m if that means only m, or else its ID.
func (set Set) Exact(m api.Media) string {
	if ref := Of(m).Exact(); len(set.Find(ref)) == 1 {
		return ref
	}
	return m.ID
}

// WaitingPath returns the library path of a waiting upload, or its name if it has none.
func WaitingPath(u api.OfflineUpload) string { return PathKey(cmp.Or(u.Path, u.Name)) }

// Stem returns a path without its extension.
func Stem(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }
