package cli

import (
	"path"
	"slices"

	"malla/httpapi/api"
)

// skipReplaced handles a file that a rule has replaced with a smaller one, and reports whether it is one. A further copy at
// another path is none: it may be meant to keep the original.
func (p *uploader) skipReplaced(f localFile, now digest) (result, bool) {
	r, at := result{Path: f.path, Replaced: true}, pathKey(f.libraryPath)
	smaller := slices.DeleteFunc(slices.Clone(p.index.replacing[f.size]), func(m api.PlacedFile) bool {
		return m.ReplacedSHA256 != now.SHA256 || !isStored(m)
	})
	for _, m := range smaller {
		if at == "" || stemOf(pathKey(m.Path)) == stemOf(at) {
			return p.skip(r, f, m, now), true
		}
	}
	for _, m := range smaller {
		if _, taken := p.index.byPath[at]; taken || p.localPaths[stemOf(pathKey(m.Path))+path.Ext(at)] || !p.mayMove(m, f) {
			continue
		}
		if moved, err := p.session.Edit(p.env.ctx, m.ID, api.MediaChange{Path: stemOf(at) + path.Ext(m.Path)}); err == nil {
			r.Moved, m.Name, m.Path = true, moved.Name, moved.Path
		} else {
			p.printNotice("cannot move %s: %v", sanitize(m.Path), err)
		}
		return p.skip(r, f, m, now), true
	}
	return r, false
}
