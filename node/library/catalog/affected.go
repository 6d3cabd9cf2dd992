package catalog

import (
	"iter"
	"slices"
	"strings"

	"malla/cluster/state"
)

// Affected returns the items whose title, sidecar files or main version may differ after the changes, and the
// departures of items.
func Affected(v *state.View, c state.Changes) (items []*state.Media, gone []state.Departure) {
	if c.All {
		return slices.DeleteFunc(slices.Clone(c.Files), func(m *state.Media) bool { return m.Content.Kind == state.Sidecar }), nil
	}
	a := affected{view: v, seen: map[state.MediaID]bool{}, done: map[visit]bool{}}
	for _, m := range c.Files {
		if m.Content.Kind == state.Sidecar {
			a.sidecar(m.Owner, m.Folder, m.FileName())
			continue
		}
		a.add(m)
		a.neighbours(m.Owner, m.Folder)
		a.formerlyNamed(m.Owner, m.Folder, m.FileName())
	}
	for _, d := range c.Left {
		switch d.Kind {
		case state.Sidecar:
			a.sidecar(d.Owner, d.Folder, d.Name)
		case "":
			a.neighbours(d.Owner, d.Folder)
			a.besideSeason(d.Owner, d.Folder, d.Name)
			a.formerly(d.Owner, d.Left, "")
		default:
			gone = append(gone, d)
			a.conversions(d.File)
			a.conversions(d.Original)
			a.formerlyNamed(d.Owner, d.Folder, d.Name)
			if d.Former != "" {
				a.formerly(d.Owner, d.Former, "")
				a.neighbours(d.Owner, d.Former)
			}
			a.neighbours(d.Owner, d.Folder)
		}
	}
	for _, f := range c.Folders {
		a.below(f.Owner, f.ID, allLevels)
		a.neighbours(f.Owner, f.Parent)
		a.besideSeason(f.Owner, f.Parent, f.Name)
	}
	return a.items, gone
}

// allLevels is more than the depth of any folder.
const allLevels = 1000

// affected collects the result of [Affected].
type affected struct {
	view  *state.View
	items []*state.Media
	seen  map[state.MediaID]bool
	done  map[visit]bool
}

// A visit is a folder whose items were added down to some level, or whose neighbours (level -1) or parts (-2) were.
type visit struct {
	owner  state.UserID
	folder state.FolderID
	levels int
}

func (a *affected) first(at visit) bool {
	done := a.done[at]
	a.done[at] = true
	return !done && at.folder != ""
}

func (a *affected) add(m *state.Media) {
	if a.seen[m.ID] {
		return
	}
	a.seen[m.ID], a.items = true, append(a.items, m)
	a.conversions(m.ID)
	a.conversions(m.Original)
	if m.Former != nil {
		a.neighbours(m.Owner, m.Former.Folder)
	}
	if m.Content.Kind == "video" {
		for other := range sameContent(a.view, m) {
			a.add(other)
		}
	}
}

func (a *affected) conversions(of state.MediaID) {
	if of == "" || !a.first(visit{folder: state.FolderID(of)}) {
		return
	}
	for m := range a.view.ConversionsOf(of) {
		a.add(m)
		a.neighbours(m.Owner, m.Folder)
	}
}

func (a *affected) below(owner state.UserID, folder state.FolderID, levels int) {
	if !a.first(visit{owner, folder, levels}) {
		return
	}
	for m := range a.view.MediaIn(owner, folder) {
		a.add(m)
	}
	a.formerly(owner, folder, "")
	if levels > 0 && folder != state.Root {
		for f := range a.view.FoldersIn(owner, folder) {
			a.below(owner, f.ID, levels-1)
		}
	}
}

// formerly adds the conversions that have replaced the videos of a folder whose names have some beginning.
func (a *affected) formerly(owner state.UserID, folder state.FolderID, begin string) {
	for m := range a.view.VideosFormerlyLike(owner, folder, begin) {
		a.add(m)
	}
}

func (a *affected) formerlyNamed(owner state.UserID, folder state.FolderID, name string) {
	a.formerly(owner, folder, stemOf(state.Caseless(name))+".")
}

// besideSeason adds the items of a folder if its subfolder with the given name is that of a season.
func (a *affected) besideSeason(owner state.UserID, folder state.FolderID, subfolder string) {
	if isSeason(subfolder) {
		a.below(owner, folder, 0)
	}
}

// neighbours adds the items of a film's folder if it has an .nfo file that counts only while the film is alone.
func (a *affected) neighbours(owner state.UserID, folder state.FolderID) {
	if !a.first(visit{owner, folder, -1}) {
		return
	}
	folders := filmFolders(a.view, folder)
	if top := folders[len(folders)-1]; len(folders) > 1 || a.hasSharedNFO(owner, top) {
		a.film(owner, top.ID)
	}
}

func (a *affected) hasSharedNFO(owner state.UserID, f state.Folder) bool {
	for _, stem := range []string{"movie", "video_ts", "index", state.Caseless(f.Name)} {
		for range a.view.SidecarsLike(owner, f.ID, stem+".nfo") {
			return true
		}
	}
	return a.hasParts(owner, f.ID)
}

// film adds the videos in the folder of a film and in its parts.
func (a *affected) film(owner state.UserID, folder state.FolderID) {
	for m := range a.view.VideosLike(owner, folder, "") {
		a.add(m)
	}
	a.formerly(owner, folder, "")
	a.inParts(owner, folder)
}

// inParts adds the videos in the subfolders that may be parts of a film, such as CD1. It looks at all: see ageAmongFolders.
func (a *affected) inParts(owner state.UserID, folder state.FolderID) {
	if !a.first(visit{owner, folder, -2}) {
		return
	}
	for f := range a.view.FoldersIn(owner, folder) {
		if IsPart(f.Name) {
			a.film(owner, f.ID)
		}
	}
}

// hasParts reports whether one of the first subfolders may be a part of a film.
func (a *affected) hasParts(owner state.UserID, folder state.FolderID) bool {
	looked := 0
	for f := range a.view.FoldersIn(owner, folder) {
		if looked++; looked > 2*maxSubfolders || folder == state.Root {
			break
		}
		if IsPart(f.Name) {
			return true
		}
	}
	return false
}

// sidecar adds the videos that an .nfo file with this name may describe.
func (a *affected) sidecar(owner state.UserID, folder state.FolderID, name string) {
	if !IsNFO(name) || folder == "" {
		return
	}
	stem := stemOf(state.Caseless(name))
	if stem == "tvshow" || strings.HasPrefix(stem, "season") {
		a.below(owner, folder, maxSeriesDepth+1)
		if f, ok := a.view.Folder(folder); ok {
			a.besideSeason(owner, f.Parent, f.Name)
		}
		return
	}
	if found := partSuffix.FindStringSubmatch(stem); found != nil {
		stem = found[1]
	}
	f, _ := a.view.Folder(folder)
	if slices.Contains([]string{"movie", "video_ts", "index"}, stem) || strings.HasPrefix(state.Caseless(f.Name), stem) {
		a.film(owner, folder)
		return
	}
	for m := range a.view.VideosLike(owner, folder, stem) {
		a.add(m)
	}
	a.formerly(owner, folder, stem)
	a.inParts(owner, folder)
}

// maxCopies is the number of items with the same content that are compared.
const maxCopies = 20

// sameContent yields the other items of a video's owner that have the same content.
func sameContent(v *state.View, m *state.Media) iter.Seq[*state.Media] {
	return func(yield func(*state.Media) bool) {
		var all []*state.Media
		for other := range v.ItemsWithContent(m.Content.Blob.Ref) {
			if len(all) == maxCopies {
				return
			}
			all = append(all, other)
		}
		for _, other := range all {
			if other.ID != m.ID && other.Owner == m.Owner && other.Content.Kind == "video" && !yield(other) {
				return
			}
		}
	}
}
