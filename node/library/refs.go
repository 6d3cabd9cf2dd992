package library

import (
	"fmt"
	"strings"
	"time"

	"malla/cluster/state"
)

// RefPath returns the normalized library path in a reference to a file, and whether the reference
// can only be a path. Names and ids have no slash, so a file at the top level is "/song.mp3".
func RefPath(ref string) (where string, isPath bool) {
	return state.NormalizePath(strings.TrimPrefix(strings.TrimPrefix(ref, "./"), "/")), strings.Contains(ref, "/")
}

// refFilter narrows passes, which may be nil, to the items that one of refs could mean: by path,
// name, file name, id or id prefix. Cue tracks also stand for their album file. Other users' items
// match only by id.
func (u User) refFilter(refs []string, passes func(*state.Media) bool) func(*state.Media) bool {
	v := u.View()
	names, ids := map[string]bool{}, map[state.MediaID]bool{}
	for _, ref := range refs {
		if where, isPath := RefPath(ref); !isPath {
			names[where], ids[state.MediaID(ref)] = true, true
		} else if m, ok := v.FileAt(u.ID, where); ok {
			ids[m.ID] = true
		}
		if len(ref) >= minIDPrefix {
			for m := range v.MediaWithIDPrefix(u.ID, ref) {
				ids[m.ID] = true
			}
		}
	}
	named := func(name string) bool { return len(names) > 0 && names[state.NormalizePath(name)] }
	return func(m *state.Media) bool {
		file := v.ParentOf(m)
		meant := ids[m.ID] || m.Owner == u.ID && (ids[file.ID] || named(m.Name) || file.FileName() != m.Name && named(file.FileName()))
		return meant && (passes == nil || passes(m))
	}
}

// InTrash returns the id of the file in the user's trash that has the given id, or had that path.
func (u User) InTrash(ref string) (state.MediaID, error) {
	where, isPath := RefPath(ref)
	if !isPath {
		return state.MediaID(ref), nil // the command checks it
	}
	if err := u.Renew(); err != nil { // another version may just have been deleted
		return "", err
	}
	var id state.MediaID
	var all []string
	for x := range u.View().TrashOf(u.ID) {
		if x.Media.Within != nil || state.NormalizePath(x.Media.Path) != where {
			continue
		}
		if id = x.Media.ID; len(all) == maxCandidates {
			all = append(all, "and more")
			break
		}
		all = append(all, fmt.Sprintf("%s (deleted %s)", id, x.At.UTC().Format(time.RFC3339)))
	}
	switch len(all) {
	case 0:
		return "", state.Errorf(state.NotFound, "there is no file with that path in the trash")
	case 1:
		return id, nil
	}
	return "", state.Errorf(state.Conflict, "several files in the trash had that path: use one of these ids: %s", strings.Join(all, ", "))
}
