package catalog

import (
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
)

// maxListed is the number of sidecar files up to which listing a folder is faster than searching it for each name.
const maxListed = 64

// A directory finds the sidecar files of a folder by name.
type directory struct {
	view   *state.View
	owner  state.UserID
	folder state.FolderID
	large  bool // files is not used
	files  []namedFile
	listed bool             // large and files are set
	below  *[]*state.Folder // see [Sidecars.subfolders]
}

type namedFile struct {
	stem string
	*state.Media
}

// open returns the directory of a folder, which may be "" for none.
func (s *Sidecars) open(folder state.FolderID) *directory {
	if i := slices.IndexFunc(s.opened, func(d *directory) bool { return d.folder == folder }); i >= 0 {
		return s.opened[i]
	}
	d := &directory{view: s.view, owner: s.item.Owner, folder: folder}
	s.opened = append(s.opened, d)
	return d
}

// list reads the files, unless that has been done.
func (d *directory) list() {
	if d.listed || d.folder == "" {
		return
	}
	d.listed = true
	for f := range d.view.SidecarsLike(d.owner, d.folder, "") {
		if d.large = len(d.files) == maxListed; d.large {
			return
		}
		d.files = append(d.files, namedFile{Media: f})
	}
	for i, f := range d.files {
		d.files[i].stem = stemOf(state.Caseless(f.FileName()))
	}
}

// maxSubfolders is the number of subfolders that are examined for artwork or for parts of a film.
const maxSubfolders = 30

// subfolders returns the folders in a folder. ok is false if it is a folder of albums or films, and not of one.
func (s *Sidecars) subfolders(in state.FolderID) (all []*state.Folder, ok bool) {
	d := s.open(in)
	if d.below == nil {
		d.below = new([]*state.Folder)
		for f := range s.view.FoldersIn(d.owner, in) {
			if *d.below = append(*d.below, f); len(*d.below) > maxSubfolders {
				break
			}
		}
	}
	if n := len(*d.below); n > maxSubfolders || n > 0 && in == state.Root {
		return nil, false
	}
	return *d.below, true
}

// ageAmongFolders returns the strictest age in the .nfo files that would describe a film if its folder had no subfolders.
// Guests can add those, and must not make a rating milder that way.
func (s *Sidecars) ageAmongFolders() age {
	found, all := age{years: noAge}, *s
	if s.owns == nil || *s.owns { // no file depends on that
		return found
	}
	all.among, all.owns = true, nil
	for f := range all.Assign("", NFO) {
		if !f.Guest {
			found = found.or(ageInFile(f))
		}
	}
	return found
}

func (d *directory) isEmpty() bool {
	d.list()
	return len(d.files) == 0
}

// named yields the files whose names without extension are among stems, in that order.
func (d *directory) named(stems []string) iter.Seq[*state.Media] {
	return func(yield func(*state.Media) bool) {
		d.list()
		for _, stem := range stems {
			if !d.large {
				for _, f := range d.files {
					if f.stem == stem && !yield(f.Media) {
						return
					}
				}
				continue
			}
			if strings.ContainsRune(stem, 0) {
				continue // it comes from a tag, and would end the key
			}
			for f := range d.view.SidecarsLike(d.owner, d.folder, stem+".") {
				if stemOf(state.Caseless(f.FileName())) == stem && !yield(f) {
					return
				}
			}
		}
	}
}
