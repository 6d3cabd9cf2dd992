package cli

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/node/filefilter"
)

// A localFolder is a folder below one that is being uploaded.
type localFolder struct {
	key     string // in the digest cache
	was, is uint64 // its [filefilter.FolderID] at the last run, and now; 0: unknown or gone
}

// folderAt returns the local folder for a library path in p.tops. onDisk is its path, if a file was found in it.
func (p *uploader) folderAt(dir, onDisk string) localFolder {
	i := slices.IndexFunc(p.tops, func(top string) bool { return top == "" || strings.HasPrefix(dir, top+"/") })
	guess := filepath.Join(p.roots[i], strings.TrimPrefix(dir, p.tops[i]))
	return localFolder{cacheKey(guess), p.digests.folderID(cacheKey(guess)), filefilter.FolderID(cmp.Or(onDisk, guess))}
}

// followRuleFolders renames the folders of rules in the library if they were renamed here. Otherwise their files would move one
// by one, and leave the rule to the next folder of the old name.
func (p *uploader) followRuleFolders(local []localFile) error {
	if len(p.tops) == 0 {
		return nil
	}
	rules, err := p.strongClient.Rules(p.env.ctx)
	if err != nil && !isNotFound(err) && !isDenied(err) { // an older mesh, or a token that may only upload
		return err
	}
	folders := map[string]localFolder{}
	for _, f := range local {
		dir, onDisk := path.Dir(pathKey(f.libraryPath)), filepath.Dir(f.path)
		for ; dir != "." && p.inFolders(dir) && folders[dir].key == ""; dir, onDisk = path.Dir(dir), filepath.Dir(onDisk) {
			folders[dir] = p.folderAt(dir, onDisk)
		}
	}
	ruled := map[string][]api.Rule{}
	for _, r := range rules {
		if r.Folder != nil && r.Status != api.RuleOrphaned && pathKey(*r.Folder) != "" && p.inFolders(*r.Folder) {
			ruled[pathKey(*r.Folder)] = append(ruled[pathKey(*r.Folder)], r)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(ruled)) { // parents first
		from := cmp.Or(folders[dir], p.folderAt(dir, ""))
		if to := p.movedTo(dir, local); to != "" {
			if err := p.followFolder(ruled[dir], to, from, folders[to].is); err != nil {
				return err
			}
		}
	}
	for _, f := range folders {
		p.digests.noteFolder(f.key, f.is)
	}
	return nil
}

// followFolder handles the rules of a folder whose files are now in another, which has the given ID. If it cannot tell what has
// happened, or cannot rename the folder, it pauses them.
func (p *uploader) followFolder(rules []api.Rule, to string, from localFolder, id uint64) (err error) {
	dir := *rules[0].Folder
	switch {
	case from.was != 0 && id == from.was, from.was == 0 && from.is == 0:
		if err = p.session.MoveFolder(p.env.ctx, dir, to); err == nil {
			p.printNotice("the folder %s has moved to %s, with its rules", sanitize(dir), sanitize(to))
			p.index, err = p.session.library(p.env.ctx)
			return err
		} else if api.Transient(err) {
			return err
		}
	case from.is == from.was: // the folder has stayed
		return nil
	}
	for _, r := range rules {
		if _, err := p.session.ChangeRule(p.env.ctx, r.ID, api.RuleChange{Paused: new(true)}); err != nil {
			return fmt.Errorf("the files of %s have moved, but its rule cannot be paused: %w", sanitize(dir), err)
		}
		p.printNotice("the rule %s is paused, because it cannot follow its files from %s to %s: resume it, or add another", r.ID, sanitize(dir), sanitize(to))
	}
	return nil
}

// movedTo returns the library path of the other local folder that has most of the files that came from a folder, with their
// names, sizes and times. It is empty if there is none.
func (p *uploader) movedTo(dir string, local []localFile) string {
	if _, why := p.unread.closest(dir); why != "" && why != filefilter.Bare {
		return ""
	}
	bySize := map[int64][]localFile{}
	for _, f := range local {
		bySize[f.size] = append(bySize[f.size], f)
	}
	files, found := 0, map[string]int{}
	for at, m := range p.index.byPath {
		if !strings.HasPrefix(at, dir+"/") || !p.history.had(m) {
			continue
		}
		files++
		for _, f := range slices.Concat(bySize[m.Size], bySize[m.ReplacedSize]) {
			if to, ok := strings.CutSuffix(stemOf(pathKey(f.libraryPath)), stemOf(at[len(dir):])); ok && sameTime(f, m) {
				found[to]++
			}
		}
	}
	for _, to := range slices.Sorted(maps.Keys(found)) {
		if to != dir && 2*found[to] > files && found[to] >= found[dir] {
			return to
		}
	}
	return ""
}

func (d *digestCache) folderID(key string) uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.all[key].Folder
}

func (d *digestCache) noteFolder(key string, id uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.used[key] = true; d.all[key].Folder != id {
		d.all[key], d.changed = digest{Folder: id}, true
	}
}
