package folders

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/filefilter"
)

// followRuleFolders renames the folders of rules in the library if they were renamed on disk. Otherwise their files would move one
// by one, and leave the rule behind.
func (l *scan) followRuleFolders(ctx context.Context, todo []*candidate) error {
	ruled := map[string]state.FolderID{} // by path in the served folder
	for r := range l.view.RulesOf(l.source.Owner) {
		if id := l.view.RuleFolder(r); id != "" && id != state.Root {
			if dir, ok := strings.CutPrefix(l.view.PathOfFolder(id), strings.TrimPrefix(l.source.As+"/", "/")); ok {
				ruled[dir] = id
			}
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(ruled)) { // parents first
		to := l.renamedTo(dir, todo)
		if to == "" {
			continue
		}
		_, err := l.cfg.Proposer.Propose(ctx, state.MoveFolder{Owner: l.source.Owner, ID: ruled[dir], Path: path.Join(l.source.As, to)})
		if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrInvalid) || errors.Is(err, state.ErrNotFound) {
			l.log.Warn("a rule cannot follow its renamed folder, so it is paused", "err", err)
			err = l.pauseRules(ctx, ruled[dir])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *scan) pauseRules(ctx context.Context, folder state.FolderID) error {
	for r := range l.view.RulesOf(l.source.Owner) {
		if r.Folder != folder || r.Paused || r.Removed {
			continue
		}
		_, err := l.cfg.Proposer.Propose(ctx, state.ChangeRule{ID: r.ID, Owner: r.Owner, Paused: new(true), At: l.cfg.Now().UTC()})
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			return err
		}
	}
	return nil
}

// noteFolderIDs remembers which folders this scan has seen at their paths.
func (l *scan) noteFolderIDs() {
	if l.folderIDs == nil {
		l.folderIDs = map[string]uint64{}
	}
	maps.DeleteFunc(l.folderIDs, func(dir string, _ uint64) bool { return !l.dirs[dir] })
	for dir := range l.dirs {
		if _, known := l.folderIDs[dir]; !known || l.part.has(dir) {
			l.folderIDs[dir] = filefilter.FolderID(l.at(dir))
		}
	}
}

// renamedTo returns the new path of a folder, or "". Most of its files must be there, with their names, sizes and times. If the old
// path exists, they must also have their change times, which moving a single file would have set. And it must be the
// same folder as at the last scan, if there was one.
func (l *scan) renamedTo(dir string, todo []*candidate) string {
	_, err := os.Lstat(l.at(dir))
	vanished := errors.Is(err, fs.ErrNotExist)
	bySize := map[int64][]*candidate{}
	for _, c := range todo {
		bySize[c.Size] = append(bySize[c.Size], c)
	}
	was, files, found, direct := l.folderIDs[dir], 0, map[string]int{}, map[string]bool{}
	for in, k := range l.cache.Files {
		if !strings.HasPrefix(in, dir+"/") {
			continue
		}
		if f, there := l.files[in]; l.hidden(in) || there && k.Written.Equal(f.Info.ModTime()) {
			return ""
		}
		files++
		for _, c := range bySize[k.Size] {
			if to, ok := strings.CutSuffix(c.In, in[len(dir):]); ok && k.Written.Equal(c.Info.ModTime()) && (vanished || k.Same(inplace.StampOf(c.Info))) {
				found[to]++
				direct[to] = direct[to] || path.Dir(in) == dir // moving a subfolder sets no change time of its files
			}
		}
	}
	for _, to := range slices.Sorted(maps.Keys(found)) {
		if 2*found[to] > files && (was == 0 && (vanished || direct[to]) || was != 0 && was == filefilter.FolderID(l.at(to))) {
			return to
		}
	}
	return ""
}
