package sync

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
)

// A putHistory says which library files earlier runs found in the local folders. Other library files
// came from another computer or disk, so their absence here means nothing.
type putHistory struct {
	items map[string]bool     // by ID
	last  map[string]bool     // the items that the last run found
	paths map[string][]string // SHA-256 of a library file -> local paths
}

// history returns what earlier runs found in the folders. It goes by content only if the ID is not in
// the library, because another computer may have uploaded the same content elsewhere.
func (d *digestCache) history(folders []string, library *libraryIndex) putHistory {
	d.mu.Lock()
	defer d.mu.Unlock()
	h := putHistory{map[string]bool{}, map[string]bool{}, map[string][]string{}}
	for _, dir := range folders {
		prefix := strings.TrimSuffix(local.Key(dir), string(filepath.Separator)) + string(filepath.Separator)
		for at, known := range d.all {
			switch {
			case !strings.HasPrefix(strings.TrimPrefix(at, `"`), prefix):
			case library.ids[known.Item]:
				h.items[known.Item], h.last[known.Item] = true, h.last[known.Item] || !known.Gone
			default:
				h.paths[known.Put] = append(h.paths[known.Put], at)
			}
		}
	}
	return h
}

// had reports whether the local folders had the library file, or a file with its content that is gone.
func (h putHistory) had(m api.PlacedFile) bool {
	isGone := func(at string) bool {
		_, err := os.Lstat(at)
		return errors.Is(err, fs.ErrNotExist)
	}
	return h.items[m.ID] || (m.SHA256 != "" && slices.ContainsFunc(h.paths[m.SHA256], isGone))
}

// noteItem records the item of a local file, even if its hash is not cached.
func (d *digestCache) noteItem(r Result) {
	d.mu.Lock()
	defer d.mu.Unlock()
	at := local.Key(r.Path)
	d.used[at] = true
	if known := d.all[at]; r.ID != "" && (known.Item != r.ID || known.Gone) {
		known.Item, known.Gone = r.ID, false
		d.all[at], d.changed = known, true
	}
}

// reusedFolders returns the library folders whose local files seem to be from another memory card,
// because a recording got a number. A changed text file there is no correction of the earlier one.
// A card has its index files above its recordings, so a new recording counts for those folders too.
func reusedFolders(files []localFile, results []Result) map[string]bool {
	all := map[string]bool{}
	for i, r := range results {
		if !r.numbered {
			continue
		}
		dir := path.Dir(fileref.PathKey(files[i].libraryPath))
		all[dir] = true
		for !r.Skipped && dir != "." {
			dir = path.Dir(dir)
			all[dir] = true
		}
	}
	return all
}

// swappedFolders returns the library folders that have local recordings, but none of those that the
// last run found there. That reveals another memory card even if no name is taken.
func (p *uploader) swappedFolders(files []localFile, results []Result) map[string]bool {
	before, now, kept := map[string]bool{}, map[string]bool{}, map[string]bool{}
	markAbove := func(set map[string]bool, at string) {
		for dir := path.Dir(at); !set[dir]; dir = path.Dir(dir) {
			set[dir] = true
		}
	}
	for at, m := range p.index.byPath {
		if m.Kind != state.Sidecar && p.history.last[m.ID] {
			markAbove(before, at)
		}
	}
	for i, f := range files {
		if f.sidecar || f.libraryPath == "" {
			continue
		}
		at, id := fileref.PathKey(f.libraryPath), results[i].ID
		if id == "" || results[i].Waiting {
			id = p.index.byPath[at].ID
		}
		markAbove(now, at)
		if p.history.last[id] {
			markAbove(kept, at)
		}
	}
	maps.DeleteFunc(now, func(dir string, _ bool) bool { return !before[dir] || kept[dir] })
	return now
}
