package cli

import (
	"maps"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/node/filefilter"
)

// followRuleFolders renames the folders of rules in the library if they were renamed here. Otherwise their files would move one
// by one, and leave the rule to the next folder of the old name.
func (p *uploader) followRuleFolders(local []localFile) error {
	if len(p.tops) == 0 || p.session.offline {
		return nil
	}
	rules, err := p.strongClient.Rules(p.env.ctx)
	if isNotFound(err) || isDenied(err) { // an older mesh, or a token that may only upload
		return nil
	} else if err != nil {
		return err
	}
	ruled := map[string]bool{}
	for _, r := range rules {
		if r.Folder != nil && r.Status != api.RuleOrphaned && p.inFolders(*r.Folder) {
			ruled[pathKey(*r.Folder)] = true
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(ruled)) { // parents first
		to := p.renamedTo(dir, local)
		if to == "" {
			continue
		}
		if err := p.session.MoveFolder(p.env.ctx, dir, to); api.Transient(err) {
			return err
		} else if err != nil {
			p.printNotice("the rule for %s cannot follow it to %s: %v", sanitize(dir), sanitize(to), err)
			continue
		}
		if p.index, err = p.session.library(p.env.ctx); err != nil {
			return err
		}
	}
	return nil
}

// renamedTo returns the new library path of a folder, or "". Most of the files that came from it must be there, with their names,
// sizes and times. If the old path exists, they must also have their change times, which moving a single file would have set.
func (p *uploader) renamedTo(dir string, local []localFile) string {
	_, why := p.unread.closest(dir)
	exists, bySize := why != "", map[int64][]localFile{}
	if exists && why != filefilter.Bare {
		return ""
	}
	for _, f := range local {
		exists = exists || strings.HasPrefix(pathKey(f.libraryPath), dir+"/")
		bySize[f.size] = append(bySize[f.size], f)
	}
	files, found := 0, map[string]int{}
	for at, m := range p.index.byPath {
		if !strings.HasPrefix(at, dir+"/") || !p.history.had(m) {
			continue
		}
		files++
		for _, f := range slices.Concat(bySize[m.Size], bySize[m.ReplacedSize]) {
			to, ok := strings.CutSuffix(stemOf(pathKey(f.libraryPath)), stemOf(at[len(dir):]))
			switch {
			case !ok || !sameTime(f, m) || exists && p.history.wasTouched(m, f):
			case to == dir:
				return ""
			default:
				found[to]++
			}
		}
	}
	for _, to := range slices.Sorted(maps.Keys(found)) {
		if 2*found[to] > files {
			return to
		}
	}
	return ""
}
