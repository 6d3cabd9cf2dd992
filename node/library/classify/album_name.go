package classify

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"malla/cluster/state"
)

// albumName is the parsed name of an album folder.
type albumName struct {
	title, artist string
	year          int
	sequel        bool // a numbered book of a series, which the parent folder holds
	released      bool // named like a shop or scene release, with the artist first
}

var (
	notes   = regexp.MustCompile(`\s*[\[{(]([^\[\]{}()]*)[\])}]`)
	quality = regexp.MustCompile(
		`(?i)\b(?:flac|mp3|aac|alac|ogg|opus|wav|dsd|lossless|web|cd-?rip|vinyl|24[ -]?bit|16[ -]?bit|\d{2,3} ?k(?:bps)?|v0|320|256|192|128|\d{2,3} ?khz)\b`)
	leading       = regexp.MustCompile(`^[(\[]?((?:19|20)\d\d)[)\]]?\s*[-–.]\s*(.+)$`)
	trailing      = regexp.MustCompile(`^(.+\s[-–]\s.+?)\s+[-–]\s+((?:19|20)\d\d)$`)
	scene         = regexp.MustCompile(`^([^-]+)-+([^-]+)(?:-[^-]+)*?-((?:19|20)\d\d)(?:-[^-]+)*$`)                     // Artist-Album-WEB-2016-GROUP
	genre         = regexp.MustCompile(`^(?:\([^()]*\)|\[[^\[\]]*\])\s*(\S.*\s[-–]\s.+\s[-–]\s(?:19|20)\d\d)(?:,.*)?$`) // (Rock) Artist - Album - 2016, FLAC
	format        = regexp.MustCompile(`(?i)[\s,@-]+(?:flac|mp3|alac|lossless|\d{2,3} ?k(?:bps)?|v0|320|(?:16|24)[ -]?bits?)$`)
	dateNote      = regexp.MustCompile(`^((?:19|20)\d\d)(?:-\d\d-\d\d$|[ ,]+\D)`)
	shopID        = regexp.MustCompile(`^B0[0-9A-Z]{8}$`) // Audible ID
	between       = regexp.MustCompile(`^(.+?)\s+[-–]\s+[(\[]?((?:19|20)\d\d)[)\]]?\s+[-–]\s+(.+)$`)
	numbered      = regexp.MustCompile(`(?i)^(?:vol(?:ume)?|book|band|buch|libro|tome|teil|part)\.? *\d+(?:\.\d+)?\s*[-–:.]\s*(.+)$`)
	dashSeparated = regexp.MustCompile(`^(.+?)\s+[-–]\s+(.+)$`)
)

// parseAlbumName parses the folder name of an untagged album. above is the artist named by the parent
// folder, if any. Text before the title is taken as the artist if above is empty or the same, or if
// name is a release name.
func parseAlbumName(name, above string) (a albumName) {
	if m := numbered.FindStringSubmatch(name); m != nil {
		name, a.sequel = m[1], true
	}
	plain := a.withoutNotes(name)
	if plain == "" {
		return albumName{title: name}
	}
	a.title = plain
	artist, title := "", ""
	if m := scene.FindStringSubmatch(plain); m != nil && !strings.Contains(plain, " - ") && strings.Count(plain, "-") > 2 && a.takeYear(m[3]) {
		artist, title, a.released = m[1], m[2], true
	} else if m := between.FindStringSubmatch(plain); m != nil && a.takeYear(m[2]) {
		artist, title, a.title = m[1], m[3], m[3]
	} else if m := dashSeparated.FindStringSubmatch(plain); m != nil && !a.sequel {
		artist, title = m[1], m[2]
	}
	artist = strings.TrimSpace(artist)
	if artist != "" && (above == "" || a.released || same(artist, above)) {
		if a.artist, a.title = artist, strings.TrimSpace(title); various.MatchString(artist) {
			a.artist = state.VariousArtists
		}
	}
	return a
}

var various = regexp.MustCompile(`(?i)^(?:v\.?a\.?|various(?: artists)?)$`)

// takeYear reports whether text is a year, and records it unless one is already known.
func (a *albumName) takeYear(text string) bool {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || n < 1900 || n > 2100 {
		return false
	}
	a.year = cmp.Or(a.year, n)
	return true
}

// withoutNotes strips years, formats and narrators from name.
func (a *albumName) withoutNotes(name string) string {
	if !strings.Contains(name, " ") {
		name = strings.ReplaceAll(name, "_", " ")
	}
	if m := genre.FindStringSubmatch(name); m != nil {
		name, a.released = m[1], true
	}
	if m := leading.FindStringSubmatch(name); m != nil && !dated.MatchString(name) && a.takeYear(m[1]) {
		name = m[2]
	}
	name = strings.TrimSpace(notes.ReplaceAllStringFunc(name, func(note string) string {
		text := notes.FindStringSubmatch(note)[1]
		m := dateNote.FindStringSubmatch(text)
		switch isFormat := quality.MatchString(text); {
		case m != nil && (isFormat || text[4] == '-') && a.takeYear(m[1]), isFormat:
			a.released = a.released || isFormat
		case !a.takeYear(text) && !strings.Contains(note, "{") && !shopID.MatchString(text):
			return note
		}
		return ""
	}))
	formatted := false
	for strings.Contains(name, " - ") && format.MatchString(name) {
		name, formatted = format.ReplaceAllString(name, ""), true
	}
	a.released = a.released || formatted
	if m := trailing.FindStringSubmatch(name); m != nil && a.takeYear(m[2]) {
		return m[1]
	}
	// A trailing number is the year only if a format followed it: "Artist - Album 2016 FLAC", but
	// not "Artist - Live 1999".
	if at := strings.LastIndexByte(name, ' '); formatted && at > 0 && name[at-1] != '-' && a.takeYear(name[at:]) {
		return name[:at]
	}
	return name
}
