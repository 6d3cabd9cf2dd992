package classify

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/library/naming"
)

const (
	maxParts = 4
	// featureLength is the duration from which a numbered file is a sequel rather than a part.
	featureLength = 80 * 60 // seconds
)

// endsInDigit matches a name without extension, and gives its title, separator, word for part and number.
var endsInDigit = regexp.MustCompile(`(?i)^(?:(.+?)([ ._-]+))??((?:part|pt|teil|parte|partie)[ ._-]*)?([1-9])$`)

// A partName is what the names of the parts of one film have in common.
type partName struct{ dir, title, separator, word, ending string }

// numberedParts recognizes films whose files differ only in a last digit: Film.1.avi and Film.2.avi. Other films may
// be in the same folder.
func (f Folder) numberedParts(all []naming.Title, tags []map[string]string) (found bool) {
	films := map[partName][]int{}
	numbers := make([]int, len(all))
	for i, one := range f.Files {
		dir, name := path.Split(one.In)
		m := endsInDigit.FindStringSubmatch(strings.TrimSuffix(name, path.Ext(name)))
		if m != nil && all[i].Kind == naming.Film && all[i].Part == 0 && tags[i][kindTag] == "" {
			key := partName{dir, m[1], m[2], m[3], path.Ext(name)}
			films[key] = append(films[key], i)
			numbers[i], _ = strconv.Atoi(m[4])
		}
	}
	for name, files := range films {
		if len(files) < 2 || slices.ContainsFunc(files, func(i int) bool { return numbers[i] > len(files) }) {
			continue
		}
		if t, ok := f.only(files).filmOfParts(name); ok {
			found = true
			for _, i := range files {
				setFilm(tags[i], t)
				tags[i][partTag] = strconv.Itoa(numbers[i])
			}
		}
	}
	return found
}

// filmOfParts returns the film that f's files make up. ok is false if they may as well be sequels or episodes.
func (f Folder) filmOfParts(name partName) (t naming.Title, ok bool) {
	films := f.isAmongFilms()
	if len(f.Files) > maxParts || len(f.Files) > 2 && !films && name.word == "" || amongSeries.MatchString(f.Path) && !films {
		return t, false
	}
	year, long := 0, false
	for _, one := range f.Files {
		file := *one.Item
		file.Guessed, file.Edited = "", ""
		if own := file.Song().Year; own > 0 {
			if year > 0 && own != year {
				return t, false
			}
			year = own
		}
		long = long || file.Content.Duration >= featureLength
	}
	if name.title == "" {
		t = f.title()
		return t, films && t.Year > 0 && !long
	}
	t = naming.Parse(path.Join(f.Path, name.dir, name.title+name.ending), f.Next)
	ownYear := naming.Parse(name.title+name.ending, f.Next).Year > 0
	return t, t.Kind == naming.Film && (ownYear || !long && (t.Year > 0 || name.separator == "." || name.word != ""))
}

// Patterns for a library of films or series, and the folders in it.
var (
	amongFilms  = regexp.MustCompile(`(?i)(?:^|/)(?:` + filmFolders + `)(?:/|$)`)
	amongSeries = regexp.MustCompile(`(?i)(?:^|/)(?:` + seriesFolders + `)(?:/|$)`)
)

// isAmongFilms reports whether the folder is in a library of films, and not in one of series below that.
func (f Folder) isAmongFilms() bool {
	at := amongFilms.FindStringIndex(f.Path)
	return at != nil && !amongSeries.MatchString(f.Path[at[1]:])
}
