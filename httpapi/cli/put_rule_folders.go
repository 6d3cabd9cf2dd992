package cli

import (
	"cmp"
	"errors"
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
	var bare []uint64 // IDs of the empty ones
	for _, f := range local {
		dir, onDisk := path.Dir(pathKey(f.libraryPath)), filepath.Dir(f.path)
		for ; dir != "." && p.inFolders(dir) && folders[dir].key == ""; dir, onDisk = path.Dir(dir), filepath.Dir(onDisk) {
			folders[dir] = p.folderAt(dir, onDisk)
		}
	}
	for dir, why := range p.unread {
		if why == filefilter.Bare && !filepath.IsAbs(dir) && p.inFolders(dir) {
			if f := p.folderAt(dir, ""); f.was != f.is {
				bare = append(bare, f.is)
			}
		}
	}
	ruled := map[string][]api.Rule{}
	for _, r := range rules {
		if r.Folder != nil && r.Status != api.RuleOrphaned && pathKey(*r.Folder) != "" && p.inFolders(*r.Folder) {
			ruled[pathKey(*r.Folder)] = append(ruled[pathKey(*r.Folder)], r)
		}
	}
	var unsettled []string
	allSettled := true
	for _, dir := range slices.Sorted(maps.Keys(ruled)) { // parents first
		from := cmp.Or(folders[dir], p.folderAt(dir, ""))
		to, isOther := p.findFolder(dir, from, folders, local)
		isOther = isOther || from.was != 0 && from.was != from.is && slices.Contains(bare, from.was)
		settled, err := p.followFolder(ruled[dir], to, isOther)
		if err != nil {
			return err
		}
		if _, why := p.unread.closest(dir); from.is == 0 || why != "" && to == "" && !isOther {
			from.is = from.was // for the next run
		}
		if folders[dir], allSettled = from, allSettled && settled; !settled && slices.ContainsFunc(ruled[dir], func(r api.Rule) bool { return r.Replace }) {
			unsettled = append(unsettled, dir+"/")
		}
	}
	for i, f := range local {
		if slices.ContainsFunc(unsettled, func(dir string) bool { return strings.HasPrefix(pathKey(f.libraryPath), dir) }) {
			local[i].err = errRuleOfOtherFolder
		}
	}
	if !allSettled {
		p.digests.keepFolders()
		return nil
	}
	for dir, f := range folders {
		p.digests.noteFolder(f.key, digest{Folder: f.is, As: dir})
	}
	return nil
}

var errRuleOfOtherFolder = errors.New("a rule for the earlier folder of this name would replace it: rename that folder in the library, or pause the rule")

// findFolder returns the library path to which a rule's folder was renamed. If there is none, isOther reports whether the folder
// has gone anyway, so that its name may stand for another one now.
func (p *uploader) findFolder(dir string, from localFolder, folders map[string]localFolder, local []localFile) (to string, isOther bool) {
	if _, why := p.unread.closest(dir); why != "" && why != filefilter.Bare || from.was != 0 && from.is == from.was {
		return "", false
	}
	files, found := p.whereFilesAre(dir, local)
	for _, at := range slices.Sorted(maps.Keys(found)) {
		hasMost := at != dir && 2*found[at] > files && found[at] > found[dir]
		if at != dir && (from.was != 0 && folders[at].is == from.was || from.was == 0 && from.is == 0 && hasMost) {
			return at, true
		}
		isOther = isOther || hasMost
	}
	for _, f := range folders { // without any of its files, the ID alone may be chance
		isOther = isOther || from.was != 0 && f.is == from.was
	}
	if before := p.digests.libraryFolderOf(from.is); before != "" && before != dir && 2*found[dir] <= files {
		for at := range p.index.byPath {
			isOther = isOther || strings.HasPrefix(at, before+"/")
		}
	}
	return "", isOther
}

// followFolder renames the folder of some rules, or else pauses them if it is another one now. It reports whether nothing is left to do.
func (p *uploader) followFolder(rules []api.Rule, to string, isOther bool) (settled bool, err error) {
	dir := *rules[0].Folder
	if p.session.offline {
		return !isOther, nil
	}
	if to != "" {
		if err = p.session.MoveFolder(p.env.ctx, dir, to); err == nil {
			p.printNotice("the folder %s has moved to %s, with its rules", sanitize(dir), sanitize(to))
			p.index, err = p.session.library(p.env.ctx)
			return true, err
		}
		p.printNotice("cannot move the folder %s to %s: %v", sanitize(dir), sanitize(to), err)
		if api.Transient(err) {
			return false, nil
		}
	}
	for _, r := range rules {
		if !isOther || r.Status == api.RulePaused {
			continue
		}
		if _, err := p.session.ChangeRule(p.env.ctx, r.ID, api.RuleChange{Paused: new(true)}); err != nil {
			p.printNotice("the rule %s cannot follow its folder %s: %v", r.ID, sanitize(dir), err)
			return false, nil
		}
		p.printNotice("the rule %s is paused, because it cannot follow its folder %s: resume it, or add another", r.ID, sanitize(dir))
	}
	return true, nil
}

// whereFilesAre counts the library files that came from a folder, and how many of them each local folder has, with their names,
// sizes and times.
func (p *uploader) whereFilesAre(dir string, local []localFile) (files int, found map[string]int) {
	bySize := map[int64][]localFile{}
	for _, f := range local {
		bySize[f.size] = append(bySize[f.size], f)
	}
	found = map[string]int{}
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
	return files, found
}

// libraryFolderOf returns the library path to which an earlier run has uploaded a folder, or "".
func (d *digestCache) libraryFolderOf(id uint64) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, known := range d.all {
		if id != 0 && known.Folder == id {
			return known.As
		}
	}
	return ""
}

// keepFolders lets the next run see the folders as the last one has.
func (d *digestCache) keepFolders() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for key, known := range d.all {
		d.used[key] = d.used[key] || known.Folder != 0
	}
}

func (d *digestCache) folderID(key string) uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.all[key].Folder
}

func (d *digestCache) noteFolder(key string, now digest) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.used[key] = true; d.all[key] != now {
		d.all[key], d.changed = now, true
	}
}
