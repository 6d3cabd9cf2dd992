package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"malla/blobs/files"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// minIDPrefix is the minimum length of an ID prefix, as in the library.
const minIDPrefix = 6

// A knownFile has everything by which a user can refer to a file.
type knownFile struct {
	id   string
	name string // unique in the library, so it may have a number that the file name lacks
	path string // empty for a cue track, and for a file that is in no folder yet
}

// knownAs returns the ways to refer to m. Another user's file only has its ID.
func knownAs(m api.Media) knownFile {
	switch {
	case m.Owner != "":
		return knownFile{id: m.ID}
	case m.Within != nil:
		return knownFile{id: m.ID, name: m.Name}
	}
	return knownFile{m.ID, m.Name, m.Path}
}

// exact returns the path of the file as an argument for commands, or else its ID.
func (f knownFile) exact() string {
	if f.path == "" || !printable(f.path) {
		return f.id
	}
	return pathArgument(f.path)
}

// pathArgument returns a path in a form that cannot be taken for a name or a flag.
func pathArgument(path string) string {
	if !strings.Contains(path, "/") || strings.HasPrefix(path, "-") {
		return "/" + path
	}
	return path
}

// printable reports whether text still names the same file after [sanitize].
func printable(text string) bool { return sanitize(text) == state.NormalizePath(text) }

// isPlainName reports whether a printed name cannot be taken for an ID, a flag or another name.
func isPlainName(name string) bool {
	return strings.Contains(name, ".") && !strings.HasPrefix(name, "-") && printable(name)
}

// A fileSet finds the files that an argument could mean. Its keys are names, paths with a leading
// slash, and the first characters of IDs after a zero byte.
type fileSet map[string][]knownFile

func idKey(id string) string { return "\x00" + id[:min(len(id), minIDPrefix)] }

func (set fileSet) add(f knownFile) {
	if _, there := set.byID(f.id); there {
		return
	}
	path := state.NormalizePath(f.path)
	for _, key := range slices.Compact([]string{idKey(f.id), "/" + path, lastName(path), state.NormalizePath(f.name)}) {
		if key != "" && key != "/" {
			set[key] = append(set[key], f)
		}
	}
}

// addItems adds items of the library, and the album files of cue tracks, which lists leave out.
func (set fileSet) addItems(items []api.Media) {
	for _, m := range items {
		set.add(knownAs(m))
		if m.Within != nil {
			set.add(knownFile{id: m.Within.ID, path: m.Path})
		}
	}
}

func (set fileSet) byID(id string) (knownFile, bool) {
	for _, f := range set[idKey(id)] {
		if f.id == id {
			return f, true
		}
	}
	return knownFile{}, false
}

// find returns the files that ref could mean. A full ID always means one file.
func (set fileSet) find(ref string) []knownFile {
	if f, ok := set.byID(ref); ok {
		return []knownFile{f}
	}
	where, isPath := library.RefPath(files.ReadableName(ref))
	if isPath {
		return set["/"+where]
	}
	found := slices.Clone(set[where])
	for _, f := range set[idKey(ref)] {
		if own := cmp.Or(f.name, f.path) != ""; own && strings.HasPrefix(f.id, ref) && !slices.Contains(found, f) {
			found = append(found, f)
		}
	}
	return found
}

// ref returns what to print so that commands find exactly this file: its file name if no other file
// has that, or else its path, or else its ID. The set must have all files with that name.
func (set fileSet) ref(id string) string {
	f, _ := set.byID(id)
	name := cmp.Or(lastName(f.path), f.name)
	switch {
	case isPlainName(name) && name == f.name && len(set.find(name)) == 1:
		return name
	case len(set.find(f.exact())) == 1: // in the trash, several files can have one path
		return f.exact()
	}
	return id
}

// label is like ref for tables, where an ID is followed by the file's name.
func (set fileSet) label(id, name string) string { return labelOf(set.ref(id), id, name) }

func labelOf(ref, id, name string) string {
	if ref == id {
		return fmt.Sprintf("%s (%s)", id, name)
	}
	return ref
}
