package catalog

import (
	"cmp"
	"path"
	"slices"
	"time"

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
			if isOwn || !IsNFO(nfo.FileName()) || !s.heeds(nfo) {
				continue
			}
			if nfo.Content.Tags.Get(sidecar.KindTag) == sidecar.NotesNFO { // it may be empty while it is being saved
				if was == s.item.Folder {
					crowded = was
				}
				continue
			}
			others, ruledOut := s.otherFilmsOf(nfo)
			if s.isNamedBy(nfo) {
				doubtful = doubtful || slices.ContainsFunc(others, func(f formerFilm) bool { return s.mayBeAbout(nfo, f) })
				continue
			}
			if len(others) > 0 || was == s.item.Folder && ruledOut == 0 || !s.ownsFolder() {
				return s.item.Folder, true
			}
			doubtful = doubtful || s.isUnrelatedTo(nfo)
		}
	}
	return crowded, doubtful
}

// A formerFilm is a video that was beside a movie.nfo, and has another name than the present one.
type formerFilm struct {
	state.FormerVideo
	own, folder naming.Title // what its path and the name of its folder said
}

// longestClip is the length in seconds below which a file beside a much longer one is a sample or an advertisement.
const longestClip = 3 * 60

// otherFilmsOf returns the former films that a movie.nfo may be about, and the number of those that its year rules out.
// A similar length does not make one of them the present film: most films take about 100 minutes.
func (s *Sidecars) otherFilmsOf(nfo *state.Media) (all []formerFilm, ruledOut int) {
	for _, gone := range nfo.FormerVideos() {
		m, inPart := s.view.Item(gone.ID), path.Join("Title", gone.Below)
		if gone.ID == s.item.ID || classify.WholeFolder(inPart) != "Title" || m != nil && !s.succeeds(m) && s.isPartOfFilm(m) {
			continue
		}
		own, _, stated := s.namesFor(nfo)
		t := parse(gone.Path)
		isSameYear := t.Year == own.Year || yearsApart(t.Year, own.Year) == 1 && gone.IsAsLongAs(s.item) // sources differ about it
		if t.Kind == naming.Extra || t.Kind == own.Kind && isSameYear && alike(t.Title, own.Title) {
			continue
		}
		isClip := t.Year == 0 && gone.Seconds < min(longestClip, s.item.Content.Duration/3)
		isEarlier := yearsApart(t.Year, own.Year) > 1 && hasMainTitle(own, stated) // the file was corrected
		if own.Year != 0 && own.Year == stated.Year && !alike(t.Title, stated.Title) && (isClip || isEarlier) {
			ruledOut++
			continue
		}
		all = append(all, formerFilm{gone, t, parse(path.Base(classify.WholeFolder(path.Dir(gone.Path))) + ".mkv")})
	}
	return all, ruledOut
}

// mayBeAbout reports whether a movie.nfo may be about a former film, although [Sidecars.isNamedBy] is true of the present one.
func (s *Sidecars) mayBeAbout(nfo *state.Media, f formerFilm) bool {
	own, folder, stated := s.namesFor(nfo)
	switch {
	case stated.Year == 0 && alike(f.own.Title, own.Title): // a remake
		return yearsApart(f.own.Year, own.Year) > 0 && f.folder.Year != own.Year
	case alike(own.Title, stated.Title):
		return false
	case own.Year != 0 && own.Year == stated.Year && hasMainTitle(own, stated):
		return alike(f.own.Title, stated.Title)
	case !alike(f.folder.Title, folder.Title): // the folder was renamed for the present film
		return true
	}
	return stated.Title != "" && (hasMainTitle(f.own, stated) || !f.IsAsLongAs(s.item)) // or before that film left
}

// longestOverlap is how long a scan may take from listing a new file to noticing that an old one is missing.
const longestOverlap = 5 * time.Minute

// succeeds reports whether the video came when or after another file went missing from its served folder. A missing file that
// was its neighbour still is: it may come back, and a link must not get the pictures of their folder meanwhile.
func (s *Sidecars) succeeds(other *state.Media) bool {
	if other.MissingAt == 0 || s.item.MissingAt != 0 || s.view.Level() < state.CatalogLevel {
		return false
	}
	return time.UnixMilli(other.MissingAt).Sub(s.item.CreatedAt) <= min(longestOverlap, s.item.CreatedAt.Sub(other.CreatedAt))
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
	return alike(own.Title, stated.Title) || alike(own.Title, seriesNamedBy(s.filmFolders()[0].Name))
}

// isUnrelatedTo reports whether a film is of another year than a movie.nfo, or neither its name nor its folder connects them.
func (s *Sidecars) isUnrelatedTo(nfo *state.Media) bool {
	own, folder, stated := s.namesFor(nfo)
	switch {
	case yearsApart(own.Year, cmp.Or(stated.Year, folder.Year)) > 1:
		return true
	case stated.Title == "", alike(own.Title, stated.Title), alike(own.Title, folder.Title):
		return false
	case own.Year != 0 && own.Year == stated.Year && hasMainTitle(own, stated):
		return false
	case own.Year != 0 && own.Year != cmp.Or(stated.Year, folder.Year) && own.Year != folder.Year:
		return true // otherwise it is more likely the original title, or another spelling, than another film of that very year
	}
	return !alike(folder.Title, stated.Title) && (folder.Year == 0 || folder.Year != stated.Year) // the title may be translated
}

// yearsApart returns 0 if either year is unknown.
func yearsApart(a, b int) int {
	if a == 0 || b == 0 {
		return 0
	}
	return max(a-b, b-a)
}
