package m3u

import (
	"cmp"
	"iter"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/classify"
)

// paths returns the paths that a line may mean, because some players percent-encode paths and
// others do not. The characters # and ? end the path only in a web URL.
func (l line) paths() []string {
	scheme, _, address := strings.Cut(l.path, "://")
	if address && !strings.EqualFold(scheme, "file") {
		if u, err := url.Parse(l.path); err == nil {
			return []string{u.Path}
		}
	}
	plain, err := url.PathUnescape(l.path)
	switch {
	case err != nil || plain == l.path:
		return []string{l.path}
	case address:
		return []string{plain, l.path}
	}
	return []string{l.path, plain}
}

// pathKeys returns the elements of path, last first, normalized for comparison. Programs replace
// characters that file systems forbid, so those all compare equal.
func pathKeys(path string) []string {
	parts := strings.FieldsFunc(path, func(r rune) bool { return r == '/' || r == '\\' })
	slices.Reverse(parts)
	for i := range parts {
		parts[i] = nameKey(parts[i])
	}
	return parts
}

func nameKey(name string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) || unicode.IsControl(r) {
			return '_'
		}
		return r
	}, state.Folded(name)), " .")
}

// lineTitle normalizes a title for comparison, since players format titles differently.
func lineTitle(title string) string {
	return state.Folded(oneLine(strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, title)))
}

var (
	// duplicateSuffix matches the suffix that is added to a duplicate name in the library.
	duplicateSuffix = regexp.MustCompile(` \(\d+\)$`)
	// genericName matches generic names that many songs share, without extension.
	genericName = regexp.MustCompile(`^[\d\s._-]*(?:(?:audio ?)?track|titel|piste|pista|traccia|faixa|unknown|untitled)?[\d\s._-]*$`)
)

// A matcher finds the library items that a playlist refers to.
type matcher struct {
	names  map[string][]*state.Media        // file name, with or without extension -> candidates
	titles map[string][]*state.Media        // normalized title -> candidates
	tracks map[state.MediaID][]*state.Media // file -> its cue tracks
}

// match resolves lines to items: by path, then by artist and title, then by file name alone if that
// is unique. Unknown and ambiguous lines are returned as missing. A line that names a file with cue
// tracks resolves to one of them if it can, otherwise to the file.
func match(lines []line, items iter.Seq[*state.Media]) (found []state.MediaID, missing []string) {
	m := matcher{map[string][]*state.Media{}, map[string][]*state.Media{}, map[state.MediaID][]*state.Media{}}
	for _, line := range lines {
		m.titles[lineTitle(line.title)] = nil
		for _, path := range line.paths() {
			if keys := pathKeys(path); len(keys) > 0 {
				m.names[keys[0]], m.names[stemOf(keys[0])] = nil, nil
			}
		}
	}
	for item := range items {
		m.add(item)
	}
	named := make([]*state.Media, len(lines))
	for i, line := range lines {
		named[i] = m.find(line)
	}
	for i, end := 0, 0; i < len(lines); i = end {
		if end = i + 1; named[i] == nil {
			missing = append(missing, cmp.Or(lines[i].fileName(), lines[i].title))
			continue
		}
		for end < len(lines) && named[end] == named[i] {
			end++
		}
		found = append(found, m.songsIn(named[i], lines[i:end])...)
	}
	return found, missing
}

// songsIn returns an item for each of some adjacent lines that name the same file: the cue track with the line's
// title, or else the file. If titles do not tell and there is a line for each cue track, the lines are those tracks.
func (x *matcher) songsIn(file *state.Media, lines []line) []state.MediaID {
	tracks := x.tracks[file.ID]
	slices.SortFunc(tracks, func(a, b *state.Media) int { return cmp.Compare(a.Within.Number, b.Within.Number) })
	titled := map[string][]state.MediaID{}
	for _, track := range tracks {
		for _, title := range append(titlesOf(track), lineTitle(track.Song().Title)) {
			if title != "" && !slices.Contains(titled[title], track.ID) {
				titled[title] = append(titled[title], track.ID)
			}
		}
	}
	ids := make([]state.MediaID, len(lines))
	for i, line := range lines {
		switch same := titled[lineTitle(line.title)]; {
		case len(same) != 1 && len(lines) == len(tracks):
			ids[i] = tracks[i].ID
		case len(same) > 0:
			ids[i] = same[0]
		default:
			ids[i] = file.ID
		}
	}
	return ids
}

// titlesOf returns the normalized titles that a line may have for m. Apple's players put the artist last.
func titlesOf(m *state.Media) []string {
	titles := []string{lineTitle(songTitle(m))}
	if song := m.Song(); song.Artist != "" && song.Title != "" {
		titles = append(titles, lineTitle(song.Title+" - "+song.Artist))
	}
	return titles
}

// add records m as a candidate for the lines that may refer to it.
func (x *matcher) add(m *state.Media) {
	note := func(all map[string][]*state.Media, key string) {
		if there, wanted := all[key]; wanted && key != "" && !slices.Contains(there, m) {
			all[key] = append(there, m)
		}
	}
	stem := stemOf(m.Name)
	names := []string{
		m.Name, duplicateSuffix.ReplaceAllString(stem, "") + m.Name[len(stem):], m.Path[strings.LastIndexByte(m.Path, '/')+1:],
		library.FileName(m.Name, m.Content.Type),
	} // the last is the name that Export writes
	for _, name := range names {
		note(x.names, nameKey(name))
		note(x.names, stemOf(nameKey(name)))
	}
	for _, title := range titlesOf(m) {
		note(x.titles, title)
	}
	if m.Within != nil {
		x.tracks[m.Within.Media] = append(x.tracks[m.Within.Media], m)
	}
}

// find returns the item that line refers to, or nil.
func (x *matcher) find(line line) *state.Media {
	var named []*state.Media
	var folders []string
	for _, path := range line.paths() {
		keys := pathKeys(path)
		if len(keys) == 0 {
			continue
		}
		if named = x.names[keys[0]]; len(named) == 0 {
			named = x.names[stemOf(keys[0])] // the file may have been converted to another format
		}
		if folders = keys[1:]; len(named) > 0 {
			break
		}
	}
	most, near := 0, named
	for _, m := range named {
		switch n := sameFolders(m, folders); {
		case n > most:
			most, near = n, []*state.Media{m}
		case n == most && n > 0:
			near = append(near, m)
		}
	}
	if most > 0 && len(near) == 1 {
		return near[0]
	}
	title := lineTitle(line.title)
	titled := x.titles[title]
	if both := slices.DeleteFunc(slices.Clone(near), func(m *state.Media) bool { return !slices.Contains(titled, m) }); len(both) == 1 {
		return both[0]
	}
	switch {
	case len(titled) == 1:
		return titled[0]
	case len(named) != 1:
		return nil
	}
	// A generic name may just as well belong to a track of another album.
	one := named[0]
	if genericName.MatchString(nameKey(stemOf(line.fileName()))) &&
		(title != "" && one.Song().Title != "" || len(folders) > 0 && (one.Path != "" || one.Song().Album != "")) {
		return nil
	}
	return one
}

// sameFolders returns how many of a line's folders, nearest first, match those of m. If none do, a
// match with its album counts as one.
func sameFolders(m *state.Media, folders []string) (n int) {
	if own := pathKeys(m.Path); len(own) > 1 {
		for n < len(folders) && n+1 < len(own) && folders[n] == own[n+1] {
			n++
		}
	}
	if n > 0 || len(folders) == 0 {
		return n
	}
	at := 0
	if classify.IsDisc(folders[0]) && len(folders) > 1 {
		at = 1
	}
	const least = 3 // an album name of up to this many bytes may be a substring by chance
	album := nameKey(m.Song().Album)
	if album != "" && (folders[at] == album || len(album) > least && strings.Contains(folders[at], album)) {
		return 1
	}
	return 0
}
