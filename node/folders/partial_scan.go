package folders

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"malla/node/filefilter"
)

// A part is a set of subfolders of the served folder, including everything below them. Nil means
// the whole folder.
type part map[string]bool

const maxParts = 100 // with more subfolders than this, a full scan is just as fast

// has reports whether a path is in one of the subfolders.
func (p part) has(in string) bool {
	for ; p != nil && !p[in]; in = path.Dir(in) {
		if in == "." {
			return false
		}
	}
	return true
}

// affected returns the smallest set of subfolders that covers the changed folders and those due for
// a retry. It returns nil unless a partial scan would find the same as a full one.
func (r *scanner) affected(changed map[string]bool) part {
	p := part{}
	for dir := range r.retry {
		p[dir] = true
	}
	for dir := range changed {
		if in, err := filepath.Rel(r.source.Dir, dir); err == nil && filepath.IsLocal(in) {
			p[filepath.ToSlash(in)] = true
		}
	}
	if len(p) > maxParts {
		return nil
	}
	all := part{}
	for in := range p {
		for in != "." && !(r.dirs[in] && isDir(r.at(in))) {
			in = path.Dir(in) // only a scan of the parent shows whether it is excluded
		}
		if in == "." || !r.standsAlone(in) {
			return nil
		}
		all[in] = true
	}
	for in := range all {
		if all.has(path.Dir(in)) {
			delete(all, in)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all
}

func isDir(at string) bool {
	info, err := os.Lstat(at)
	return err == nil && info.IsDir()
}

// standsAlone reports whether a subfolder can be scanned on its own: it is not reached through a
// link, and its parents have no files such as .ignore.
func (r *scanner) standsAlone(in string) bool {
	if path.Base(in) == "theme-music" { // package filefilter checks for this name
		return false
	}
	for in != "." {
		in = path.Dir(in)
		entries, err := os.ReadDir(r.at(in))
		if err != nil || in != "." && !isDir(r.at(in)) || slices.ContainsFunc(entries, func(e os.DirEntry) bool {
			return e.Name() == ".nomedia" || strings.HasPrefix(e.Name(), ".") && strings.HasSuffix(e.Name(), "ignore")
		}) {
			return false
		}
	}
	return true
}

// find lists the files in the scanned part. It returns false if a partial scan meets a link that
// leads elsewhere: only a full scan can tell whether the target is already covered.
func (l *scan) find() (alone bool) {
	alone = true
	dirs := []string{"."}
	if l.part != nil {
		dirs = nil
		dirs = slices.AppendSeq(dirs, maps.Keys(l.part))
		slices.Sort(dirs)
	}
	for _, dir := range dirs {
		below := func(in string) string {
			if dir == "." {
				return in
			}
			return path.Join(dir, in)
		}
		passed := filefilter.Walk(l.at(dir), l.cfg.Extensions, func(to string) bool {
			alone = l.part == nil
			return alone && !l.private(to)
		}, func(f filefilter.File) { f.In = below(f.In); l.found(f) })
		for _, in := range passed[filefilter.Linked] {
			l.unread = append(l.unread, below(in))
		}
		for _, in := range passed[filefilter.Bare] {
			l.bare = append(l.bare, below(in))
		}
		l.recordSkipped(passed, below)
	}
	return alone
}

// recordSkipped records the skipped files that users should hear about.
func (l *scan) recordSkipped(passed filefilter.Skipped, below func(in string) string) {
	for _, why := range slices.Sorted(maps.Keys(passed)) {
		for _, in := range passed[why] {
			if filefilter.IsReported(why) {
				l.refuseFile(below(in), why)
			}
		}
	}
}

// remember saves what this scan found, so that the next one can be partial.
func (l *scan) remember() {
	if l.part == nil || l.dirs == nil {
		l.scanner.dirs, l.retry = map[string]bool{".": true}, map[string]bool{}
		for in := range l.cache.Files {
			l.addDir(path.Dir(in))
		}
	}
	for _, known := range []map[string]bool{l.dirs, l.retry} {
		maps.DeleteFunc(known, func(dir string, _ bool) bool { return l.part != nil && l.part.has(dir) })
	}
	for in := range l.files {
		l.addDir(path.Dir(in))
	}
	for _, in := range l.bare {
		l.addDir(in)
	}
	if l.part != nil {
		for _, x := range l.scanner.refused {
			if !l.part.has(x.in) {
				l.refused = append(l.refused, x)
			}
		}
	}
}

// addDir marks a folder and its parents as part of the library.
func (l *scan) addDir(dir string) {
	for ; !l.dirs[dir]; dir = path.Dir(dir) {
		l.dirs[dir] = true
	}
}
