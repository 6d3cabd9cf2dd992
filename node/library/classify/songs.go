package classify

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
)

// A song holds a file's own tags and the tags derived for it.
type song struct {
	state.Song
	in   string
	tags map[string]string
}

// songs returns the derived tags for audio files.
func (f Folder) songs() []map[string]string {
	all := make([]song, len(f.Files))
	tags := make([]map[string]string, len(f.Files))
	for i, one := range f.Files {
		m := *one.Item
		m.Guessed, m.Edited = "", ""
		tags[i] = map[string]string{}
		all[i] = song{m.Song(), one.In, tags[i]}
	}
	f.discs(all)
	albums := byAlbum(all)
	for _, album := range albums {
		dropGuests(album)
		deriveAlbumArtist(album, len(album) == len(all))
		f.splitCollaboration(album)
	}
	loose := f.Path == "" || isGenericFolder(f.Path)
	switch {
	case loose:
	case f.Mixed: // its discs still form an album, for example next to a Bonus folder
		onDiscs := slices.DeleteFunc(slices.Clone(all), func(s song) bool { return !strings.Contains(s.in, "/") })
		f.untagged(onDiscs, byAlbum(onDiscs))
	default:
		f.untagged(all, albums)
	}
	tagsFromFileNames(all, f.Mixed || loose)
	for i, one := range f.Files { // an item's name gets a number if it is taken in another folder: Chapter 1 (16).mp3
		name := path.Base(one.In)
		stem := strings.TrimSuffix(name, path.Ext(name))
		if all[i].Title == "" && tags[i]["title"] == "" && strings.HasPrefix(one.Item.Name, stem+" (") {
			tags[i]["title"] = stem
		}
	}
	return tags
}

// discs derives disc numbers from folder names, and from a suffix of the folder name or album tag:
// One (CD 2).
func (f Folder) discs(all []song) {
	for i := range all {
		s := &all[i]
		name := path.Base(path.Dir(path.Join(f.Path, s.in)))
		number, _ := partOf(name)
		if m := discInName.FindStringSubmatch(name); number == "" && m != nil {
			number = m[1]
		}
		if m := discAtEnd.FindStringSubmatch(s.Album); m != nil {
			if s.Album, s.tags["album"], number = m[1], m[1], m[2]; s.Disc == 1 { // each disc was tagged as an album
				s.Disc = 0
			}
		}
		if s.Disc == 0 {
			s.tags["disc"] = number
		}
	}
}

var (
	discInName = regexp.MustCompile(`(?i)[^\pL](?:cd|disc|disk|disque|disco)[ _.-]*0*(\d{1,2})(?:\D|$)`)
	discAtEnd  = regexp.MustCompile(`(?i)^(.*?[^\s,_(\[-])[\s,_(\[-]+(?:cd|disc|disk|disque)[ _.-]*0*([1-9]\d?)(?: ?(?:of|/) ?\d+)?[)\]]?$`)
)

// byAlbum groups songs by their album tag.
func byAlbum(all []song) map[string][]song {
	albums := map[string][]song{}
	for _, s := range all {
		if s.Album != "" {
			title := state.Folded(s.Album)
			albums[title] = append(albums[title], s)
		}
	}
	return albums
}

// untagged assigns an album to songs that have none: that of the other songs if they agree,
// otherwise the folder's.
func (f Folder) untagged(all []song, albums map[string][]song) {
	a := albumAt(f.Path)
	artist := a.artist
	if len(albums) == 1 {
		for _, album := range albums {
			a.title, artist = album[0].Album, cmp.Or(album[0].tags["album_artist"], album[0].By(), artist)
		}
	}
	var bare []song
	for _, s := range all {
		if s.Album != "" {
			continue
		}
		bare = append(bare, s)
		s.tags["album"] = a.title
		if s.Year == 0 && a.year > 0 {
			s.tags["date"] = strconv.Itoa(a.year)
		}
		if s.Artist == "" && artist != state.VariousArtists {
			s.tags["artist"] = artist
		}
	}
	if artist == "" {
		deriveAlbumArtist(bare, true)
		return
	}
	for _, s := range bare {
		if s.AlbumArtist == "" {
			s.tags["album_artist"] = artist
		}
	}
}

// albumAt derives album and artist from a folder's name and those of its parents.
func albumAt(folder string) albumName {
	name, above := path.Base(folder), path.Dir(folder)
	nameOf := func(folder string) string {
		if folder == "." || isGenericFolder(folder) {
			return ""
		}
		return path.Base(folder)
	}
	if m := discAtEnd.FindStringSubmatch(name); m != nil {
		if name = m[1]; nameOf(above) != "" && same(parseAlbumName(name, "").title, parseAlbumName(nameOf(above), "").title) && !strings.Contains(name, " - ") {
			return albumAt(above) // One/One CD2
		}
	}
	book := belowBooks.FindStringSubmatch(folder)
	inSeries := book != nil && strings.Count(book[1], "/") == 2 // Audiobooks/Author/Series/Title
	if m := numberedTitle.FindStringSubmatch(name); m != nil && inSeries {
		name = m[1]
	}
	a := parseAlbumName(name, nameOf(above))
	if (a.sequel || inSeries) && nameOf(above) != "" && nameOf(path.Dir(above)) != "" { // Author/Series/Book 2 - Title
		above = path.Dir(above)
	}
	if a.artist = cmp.Or(a.artist, firstNameFirst(nameOf(above))); book != nil {
		a.artist = authors(a.artist)
	}
	return a
}

var numberedTitle = regexp.MustCompile(`^\d{1,3}(?:\.\d)?\s*[-–.]\s+(.+)$`)

// splitCollaboration lists an album under each of its artists if all songs credit the same collaboration.
// If the start of the album is not in this folder, its other songs may lack the guest, so the guest is dropped.
func (f Folder) splitCollaboration(album []song) {
	by := album[0].Artist
	if slices.ContainsFunc(album, func(s song) bool { return s.Artist != by || s.AlbumArtist != "" }) {
		return
	}
	each := together.ReplaceAllString(by, "; ")
	if !slices.ContainsFunc(album, song.mayBeFirst) {
		each = together.ReplaceAllString(cmp.Or(guests.ReplaceAllString(by, ""), by), "; ")
	}
	if belowBooks.MatchString(f.Path+"/") || belowBooks.MatchString(album[0].Genre+"/") {
		each = authors(each)
	}
	for _, s := range album {
		if each != by {
			s.tags["album_artist"] = each
		}
	}
}

// mayBeFirst reports whether s may be the first song of its album.
func (s song) mayBeFirst() bool {
	disc, _ := strconv.Atoi(s.tags["disc"])
	return s.Track <= 1 && max(s.Disc, disc) <= 1
}

// dropGuests gives the songs of an album one album artist if theirs differ only in guests. Repeated track numbers
// mean two albums.
func dropGuests(album []song) {
	var credits []string
	seen := map[[2]int]bool{}
	for _, s := range album {
		at := [2]int{s.Disc, s.Track}
		if disc, err := strconv.Atoi(s.tags["disc"]); err == nil {
			at[0] = disc
		}
		if s.Track > 0 && seen[at] {
			return
		}
		if seen[at] = true; s.AlbumArtist != "" {
			credits = append(credits, s.AlbumArtist)
		}
	}
	if !slices.ContainsFunc(credits, func(credit string) bool { return !same(credit, credits[0]) }) {
		return
	}
	lead := leadArtist(credits)
	for i, s := range album {
		if lead != "" && s.AlbumArtist != "" && !same(s.AlbumArtist, lead) {
			album[i].AlbumArtist, s.tags["album_artist"] = lead, lead
		}
	}
}

// joined matches the start of what a credit adds to its first artist.
var joined = regexp.MustCompile(`^(?:$|\s*[;,&/+]|\s+[(\[]?(?:with|and|x|vs|versus|meets|con|y|mit|und|avec|et)\.?\s)`)

// leadArtist returns the shortest credit without its guests if all others only add artists to it, or else "".
func leadArtist(credits []string) string {
	names := make([]string, len(credits))
	for i, credit := range credits {
		names[i] = guests.ReplaceAllString(credit, "")
	}
	lead := slices.MinFunc(names, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	for _, name := range names {
		if rest, ok := strings.CutPrefix(state.Folded(name), state.Folded(lead)); !ok || !joined.MatchString(rest) {
			return ""
		}
	}
	return lead
}

// authors separates the authors of a book with semicolons, if each has a first and a last name. It
// is not used for music, where such a text may be the name of one band.
func authors(text string) string {
	names := andAlso.Split(text, -1)
	if slices.ContainsFunc(names, func(name string) bool { return !strings.Contains(name, " ") }) {
		return text
	}
	return strings.Join(names, "; ")
}

var (
	together = regexp.MustCompile(`(?i) (?:feat\.?|ft\.?|featuring|/) `)
	andAlso  = regexp.MustCompile(`,? (?:&|and) |, `)
)

// firstNameFirst turns a sort name such as "Smith, John" into "John Smith".
func firstNameFirst(name string) string {
	if m := sortName.FindStringSubmatch(name); m != nil {
		return m[2] + " " + m[1]
	}
	return name
}

var sortName = regexp.MustCompile(`^(\pL{2,}), (\pL+(?:\.?(?: ?\pL\.)+)?)$`)

// deriveAlbumArtist derives the album artist for songs that lack one: the artist that the songs have in
// common, or Various Artists.
func deriveAlbumArtist(album []song, whole bool) {
	var by []string // artists of the songs without an album artist
	said := ""
	for _, s := range album {
		if s.AlbumArtist != "" {
			if said != "" && !same(said, s.AlbumArtist) {
				return
			}
			said = s.AlbumArtist
		} else if s.Artist != "" {
			by = append(by, s.Artist)
		}
	}
	if len(by) == 0 {
		return
	}
	if said == "" {
		if said = commonArtist(by); said == "" && (whole || hasDistinctTracks(album)) && len(by) > 1 {
			said = state.VariousArtists
		}
	}
	for _, s := range album {
		if said != "" && s.AlbumArtist == "" && !same(s.Artist, said) {
			s.tags["album_artist"] = said
		}
	}
}

func same(a, b string) bool { return state.Folded(a) == state.Folded(b) }

var (
	guests = regexp.MustCompile(`(?i)\s*[(\[]?\b(?:feat|ft|featuring)[.\s].*$`)
	people = regexp.MustCompile(`\s*(?:;|,|&|/)\s*`)
)

// commonArtist returns the artist of at least two thirds of the songs, ignoring guests, or else the one
// artist or group credited on all of them. It returns "" if there is none.
func commonArtist(by []string) string {
	count := map[string]int{}
	spelled := map[string]string{}
	note := func(name string) {
		if name == "" {
			return
		}
		count[state.Folded(name)]++
		spelled[state.Folded(name)] = cmp.Or(spelled[state.Folded(name)], name)
	}
	most := func(least int) string {
		for name, n := range count {
			if n >= least && 2*n > len(by) {
				return spelled[name]
			}
		}
		return ""
	}
	for _, name := range by {
		note(guests.ReplaceAllString(name, ""))
	}
	if name := most((2*len(by) + 2) / 3); name != "" {
		return name
	}
	clear(count)
	for _, name := range by {
		seen := []string{}
		for _, one := range people.Split(guests.ReplaceAllString(name, ""), -1) {
			if folded := state.Folded(one); !slices.Contains(seen, folded) {
				seen = append(seen, folded)
				note(one)
			}
		}
	}
	var all []string
	for name, n := range count {
		if n == len(by) {
			all = append(all, spelled[name])
		}
	}
	if len(all) != 1 {
		return leadArtist(by)
	}
	return all[0]
}

// hasDistinctTracks reports whether the track numbers suggest one album: there are at least three songs, all
// numbered, and no number repeats.
func hasDistinctTracks(album []song) bool {
	seen := map[[2]int]bool{}
	for _, s := range album {
		at := [2]int{s.Disc, s.Track}
		if s.Track == 0 || seen[at] {
			return false
		}
		seen[at] = true
	}
	return len(album) > 2
}

var (
	track            = regexp.MustCompile(`^(?:(\d{1,2})-)?(\d{1,3})(?:\s*[-._)]+\s*|\s+)(\S.*)$`)
	taped            = regexp.MustCompile(`(?i)d(\d{1,2})t(\d{2,3})$`)
	onlyNo           = regexp.MustCompile(`^\d{1,3}$`)
	artistAlbumTrack = regexp.MustCompile(`^(.+?) - (?:.+ - )?(\d{1,3}) - (.+)$`) // Artist - Album - 03 - Song
)

// tagsFromFileNames derives tags from the file names of untitled songs: "03 - Artist - Song", "2-03 Song",
// and "203 Song" if all names include the disc that way. In a mixed folder, a name may start with
// the artist.
func tagsFromFileNames(all []song, mixed bool) {
	var bare []song
	var names [][]string
	hundreds, numbered := true, true
	for _, s := range all {
		if s.Title != "" {
			continue
		}
		name := path.Base(s.in)
		name = strings.TrimSpace(strings.ReplaceAll(strings.TrimSuffix(name, path.Ext(name)), "_", " "))
		m := track.FindStringSubmatch(name)
		if onlyNo.MatchString(name) {
			m = []string{name, "", name, ""}
		} else if at := taped.FindStringSubmatch(name); at != nil {
			m = []string{name, at[1], at[2], name}
		} else if at := artistAlbumTrack.FindStringSubmatch(name); at != nil && m == nil {
			m = []string{name, "", at[2], at[1] + " - " + at[3]}
		}
		if m == nil {
			m, numbered = []string{name, "", "", name}, false
		}
		n, _ := strconv.Atoi(m[2])
		hundreds = hundreds && m[1] == "" && n > 100 && n%100 > 0 && n%100 < 50
		bare, names = append(bare, s), append(names, m)
	}
	if len(bare) == 1 && !strings.HasPrefix(names[0][0], "0") && !strings.ContainsAny(strings.TrimLeft(names[0][0], "0123456789 ")+"x", "-._)") {
		numbered = false // 99 Balloons
	}
	credited := len(bare) > 1 && !slices.ContainsFunc(names, func(m []string) bool { return !dashSeparated.MatchString(m[3]) })
	for i, s := range bare {
		disc, number, title := names[i][1], names[i][2], names[i][3]
		if !numbered {
			disc, number, title = "", "", names[i][0]
		}
		if n, _ := strconv.Atoi(number); hundreds && numbered {
			disc, number = strconv.Itoa(n/100), strconv.Itoa(n%100)
		}
		by := cmp.Or(s.Artist, s.tags["artist"])
		if m := dashSeparated.FindStringSubmatch(title); m != nil && (same(m[1], by) || (mixed || credited && numbered) && by == "") {
			s.tags["artist"], title = m[1], m[2]
			bare[i].Artist, bare[i].AlbumArtist = m[1], cmp.Or(s.tags["album_artist"], s.AlbumArtist)
		}
		if title != names[i][0] {
			s.tags["title"] = title
		}
		if s.Track == 0 {
			s.tags["track"] = strings.TrimLeft(number, "0")
		}
		if s.Disc == 0 && disc != "" {
			s.tags["disc"] = strings.TrimLeft(disc, "0")
		}
	}
	if credited && !mixed {
		deriveAlbumArtist(bare, true)
	}
}
