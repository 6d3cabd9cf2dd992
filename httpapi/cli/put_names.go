package cli

import (
	"cmp"
	"path/filepath"

	"malla/cluster/state"
)

// fileNames returns the media files of the library, and those that this run adds from folders. The
// latter have no ID yet, so they are found by file name only.
func (p *uploader) fileNames(local []localFile) fileSet {
	set := fileSet{}
	for _, sized := range p.index.bySize {
		for _, m := range sized {
			if m.Kind != state.Sidecar {
				set.add(knownFile{m.ID, m.Name, m.Path})
			}
		}
	}
	for _, f := range local {
		at := pathKey(f.libraryPath)
		if _, known := p.index.byPath[at]; at != "" && !known {
			set[lastName(at)] = append(set[lastName(at)], knownFile{path: at})
		}
	}
	return set
}

// refOf returns what to print so that other commands find exactly the file of a result.
func (p *uploader) refOf(f localFile, r result) string {
	unique := !f.sidecar && isPlainName(r.Name) && r.Name == cmp.Or(lastName(r.In), r.Name)
	for _, other := range p.names[pathKey(r.Name)] {
		unique = unique && (other.id == r.ID || pathKey(other.path) == pathKey(r.In))
	}
	if unique {
		return r.Name
	}
	return knownFile{id: r.ID, path: r.In}.exact()
}

// checkReplace refuses --replace for a single file if several files have its name.
func (p *uploader) checkReplace(f localFile) error {
	if found := p.names[pathKey(filepath.Base(f.path))]; p.replace && len(found) > 1 {
		return Usage(
			"--replace: this name is ambiguous, because %d files have it: put the file into a folder, and upload that with --as and the folder's path in the library",
			len(found))
	}
	return nil
}
