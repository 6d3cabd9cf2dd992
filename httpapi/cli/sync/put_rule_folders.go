package sync

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/screen"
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
	return localFolder{local.Key(guess), p.digests.folderID(local.Key(guess)), filefilter.FolderID(cmp.Or(onDisk, guess))}
}

// followRuleFolders renames the folders of rules in the library if they were renamed here. Otherwise their files would move one
// by one, and leave the rule to the next folder of the old name.
func (p *uploader) followRuleFolders(ctx context.Context, files []localFile) error {
	if len(p.tops) == 0 {
		return nil
	}
	rules, err := p.strongClient.Rules(ctx)
	if err != nil && !api.IsNotFound(err) && !api.IsDenied(err) { // an older mesh, or a token that may only upload
		return err
	}

	folders := map[string]localFolder{}
	var bare []uint64 // IDs of the empty ones
	for _, f := range files {
		dir, onDisk := path.Dir(fileref.PathKey(f.libraryPath)), filepath.Dir(f.path)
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
		if r.Folder == nil || r.Status == api.RuleOrphaned {
			continue
		}
		if dir := fileref.PathKey(*r.Folder); dir != "" && p.inFolders(dir) {
			ruled[dir] = append(ruled[dir], r)
		}
	}

	var unsettled []string
	allSettled := true
	for _, dir := range slices.Sorted(maps.Keys(ruled)) { // parents first
		from := cmp.Or(folders[dir], p.folderAt(dir, ""))
		to, isOther := p.findFolder(dir, from, folders, files)
		isEmptyElsewhere := from.was != 0 && from.was != from.is && slices.Contains(bare, from.was)
		isOther = isOther || isEmptyElsewhere
		settled, err := p.followFolder(ctx, ruled[dir], to, isOther)
		if err != nil {
			return err
		}

		_, why := p.unread.closest(dir)
		undecided := why != "" && to == "" && !isOther
		if from.is == 0 || undecided {
			from.is = from.was // for the next run
		}
		folders[dir], allSettled = from, allSettled && settled
		if !settled && slices.ContainsFunc(ruled[dir], func(r api.Rule) bool { return r.Replace }) {
			unsettled = append(unsettled, dir+"/")
		}
	}
	for i, f := range files {
		if slices.ContainsFunc(unsettled, func(dir string) bool { return strings.HasPrefix(fileref.PathKey(f.libraryPath), dir) }) {
			files[i].err = errRuleOfOtherFolder
		}
	}
	if !allSettled {
		p.digests.keepFolders()
		return nil
	}
	for dir, f := range folders {
		p.digests.noteFolder(f.key, local.Digest{Folder: f.is, As: dir})
	}
	return nil
}

var errRuleOfOtherFolder = errors.New("a rule for the earlier folder of this name would replace it: rename that folder in the library, or pause the rule")

// findFolder returns the library path to which a rule's folder was renamed. If there is none, isOther reports whether the folder
// has gone anyway, so that its name may stand for another one now.
func (p *uploader) findFolder(dir string, from localFolder, folders map[string]localFolder, files []localFile) (to string, isOther bool) {
	_, why := p.unread.closest(dir)
	unreadable := why != "" && why != filefilter.Bare
	stayed := from.was != 0 && from.is == from.was
	if unreadable || stayed {
		return "", false
	}
	total, found := p.whereFilesAre(dir, files)
	for _, at := range slices.Sorted(maps.Keys(found)) {
		hasMost := at != dir && 2*found[at] > total && found[at] > found[dir]
		sameID := from.was != 0 && folders[at].is == from.was
		sameFiles := from.was == 0 && from.is == 0 && hasMost
		if at != dir && (sameID || sameFiles) {
			return at, true
		}
		isOther = isOther || hasMost
	}
	for _, f := range folders { // without any of its files, the ID alone may be chance
		isOther = isOther || (from.was != 0 && f.is == from.was)
	}
	if before := p.digests.libraryFolderOf(from.is); before != "" && before != dir && 2*found[dir] <= total {
		for at := range p.index.byPath {
			isOther = isOther || strings.HasPrefix(at, before+"/")
		}
	}
	return "", isOther
}

// followFolder renames the folder of some rules, or else pauses them if it is another one now. It reports whether nothing is left to do.
func (p *uploader) followFolder(ctx context.Context, rules []api.Rule, to string, isOther bool) (settled bool, err error) {
	dir := *rules[0].Folder
	if p.offline {
		return !isOther, nil
	}
	if to != "" {
		err := p.client.MoveFolder(ctx, dir, to)
		if err == nil {
			p.printNotice("the folder %s has moved to %s, with its rules", screen.Printable(dir), screen.Printable(to))
			return true, p.loadLibrary(ctx)
		}
		p.printNotice("cannot move the folder %s to %s: %v", screen.Printable(dir), screen.Printable(to), err)
		if api.Transient(err) {
			return false, nil
		}
	}
	for _, r := range rules {
		if !isOther || r.Status == api.RulePaused {
			continue
		}
		if _, err := p.client.ChangeRule(ctx, r.ID, api.RuleChange{Paused: new(true)}); err != nil {
			p.printNotice("the rule %s cannot follow its folder %s: %v", r.ID, screen.Printable(dir), err)
			return false, nil
		}
		p.printNotice("the rule %s is paused, because it cannot follow its folder %s: resume it, or add another", r.ID, screen.Printable(dir))
	}
	return true, nil
}

// whereFilesAre counts the library files that came from a folder, and how many of them each local folder has, with their names,
// sizes and times.
func (p *uploader) whereFilesAre(dir string, files []localFile) (total int, found map[string]int) {
	bySize := map[int64][]localFile{}
	for _, f := range files {
		bySize[f.size] = append(bySize[f.size], f)
	}
	found = map[string]int{}
	for at, m := range p.index.byPath {
		if !strings.HasPrefix(at, dir+"/") || !p.history.had(m) {
			continue
		}
		total++
		for _, f := range slices.Concat(bySize[m.Size], bySize[m.ReplacedSize]) {
			to, ok := strings.CutSuffix(fileref.Stem(fileref.PathKey(f.libraryPath)), fileref.Stem(at[len(dir):]))
			if ok && sameTime(f, m) {
				found[to]++
			}
		}
	}
	return total, found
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

func (d *digestCache) noteFolder(key string, now local.Digest) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.used[key] = true
	if d.all[key] != now {
		d.all[key], d.changed = now, true
	}
}
