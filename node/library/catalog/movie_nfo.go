package catalog

import (
	"cmp"
	"path"
	"slices"

	"malla/cluster/state"
	"malla/node/library/classify"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
)

// doubtsMovieNFO returns [state.Rated.Crowded], and whether the movie.nfo beside a film may be about another. A film must not get the
// rating of one that has left its folder. The same goes for the other [state.FolderNFONames].
func (s *Sidecars) doubtsMovieNFO(was state.FolderID) (crowded state.FolderID, doubtful bool) {
	if s.title.Kind == naming.Episode {
		return "", false
	}
	for _, in := range s.filmFolders() {
		for nfo := range s.open(in.ID).named(state.FolderNFONames(in.Name)) {
			isOwn := slices.Contains(s.stems(), stemOf(state.Caseless(nfo.FileName())))
			if isOwn || !IsNFO(nfo.FileName()) {
				continue
			}
			if nfo.Content.Tags.Get(sidecar.KindTag) == sidecar.NotesNFO { // it may be empty while it is being saved
				if was == s.item.Folder {
					crowded = was
				}
				continue
			}
			others, clips := s.otherFilmsOf(nfo)
			if s.isNamedBy(nfo) { // perhaps only by a folder that was renamed for it
				own, _, stated := s.namesFor(nfo)
				doubtful = doubtful || stated.Title != "" && !sameTitle(own.Title, stated.Title) &&
					slices.ContainsFunc(others, func(f formerFilm) bool { return f.described || !f.asLong })
				continue
			}
			wasCrowded := was == s.item.Folder && (len(others) > 0 || clips == 0)
			if wasCrowded || !s.ownsFolder() || slices.ContainsFunc(others, func(f formerFilm) bool { return !f.asLong }) {
				return s.item.Folder, true
			}
			doubtful = doubtful || s.isUnrelatedTo(nfo, others)
		}
	}
	return crowded, doubtful
}

// A formerFilm compares a film that was beside a movie.nfo with the present one.
type formerFilm struct {
	asLong    bool
	described bool // its name has the title in the movie.nfo, and that of the present one does not
}

// longestClip is the length in seconds below which a file beside a much longer one is a sample or an advertisement.
const longestClip = 3 * 60

// otherFilmsOf returns the films of other names that a movie.nfo has been beside, and the number of those that were only clips.
func (s *Sidecars) otherFilmsOf(nfo *state.Media) (all []formerFilm, clips int) {
	for _, gone := range nfo.FormerVideos() {
		inPart := path.Join("Title", gone.Below)
		if m := s.view.Item(gone.ID); gone.ID == s.item.ID || classify.WholeFolder(inPart) != "Title" || m != nil && s.isPartOfFilm(m) {
			continue
		}
		own, _, stated := s.namesFor(nfo)
		if t := parse(gone.Path); t.Kind == naming.Film && (t.Year != own.Year || !sameTitle(t.Title, own.Title)) {
			described := sameTitle(t.Title, stated.Title) && !sameTitle(own.Title, stated.Title)
			if !described && gone.Seconds < min(longestClip, s.item.Content.Duration/3) {
				clips++
			} else {
				all = append(all, formerFilm{gone.IsAsLongAs(s.item), described})
			}
		}
	}
	return all, clips
}

// isPartOfFilm reports whether a file is in the folder of the video's film, or in one for a part of that.
func (s *Sidecars) isPartOfFilm(m *state.Media) bool {
	own, other := s.filmFolders(), filmFolders(s.view, m.Folder)
	return own[len(own)-1].ID == other[len(other)-1].ID
}

// namesFor returns what the path of a film, the name of its folder and a movie.nfo say about its title and year.
func (s *Sidecars) namesFor(nfo *state.Media) (own, folder, stated naming.Title) {
	folders := s.filmFolders()
	stated.Title = nfo.Content.Tags.Get("title")
	if year, ok := numberIn(nfo.Content.Tags.Get("date"), yearDigits); ok {
		stated.Year = year
	}
	return parse(s.view.PathOf(s.item)), parse(folders[len(folders)-1].Name + ".mkv"), stated
}

// isNamedBy reports whether the name of a film agrees with a movie.nfo, or with the folder that has it.
func (s *Sidecars) isNamedBy(nfo *state.Media) bool {
	own, folder, stated := s.namesFor(nfo)
	year, tolerance := cmp.Or(stated.Year, folder.Year), 0
	if own.Year == folder.Year { // sources differ about the year of a release
		tolerance = 1
	}
	if yearsApart(year, own.Year) > tolerance {
		return false
	}
	return sameTitle(own.Title, stated.Title) || sameTitle(own.Title, seriesNamedBy(s.filmFolders()[0].Name))
}

// isUnrelatedTo reports whether a film is of another year than a movie.nfo, or neither its name nor its folder connects them.
func (s *Sidecars) isUnrelatedTo(nfo *state.Media, others []formerFilm) bool {
	own, folder, stated := s.namesFor(nfo)
	switch {
	case yearsApart(own.Year, cmp.Or(stated.Year, folder.Year)) > 1:
		return true
	case stated.Title == "", sameTitle(own.Title, stated.Title), sameTitle(own.Title, folder.Title):
		return false
	case own.Year != 0 && (len(others) > 0 || own.Year != cmp.Or(stated.Year, folder.Year) && own.Year != folder.Year):
		return true // otherwise it is more likely the original title, or another spelling, than another film of that very year
	}
	return !sameTitle(folder.Title, stated.Title) && (folder.Year == 0 || folder.Year != stated.Year) // the title may be translated
}

// yearsApart returns 0 if either year is unknown.
func yearsApart(a, b int) int {
	if a == 0 || b == 0 {
		return 0
	}
	return max(a-b, b-a)
}
