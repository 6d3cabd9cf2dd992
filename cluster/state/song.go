package state

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Song holds the tags of a recording, normalized across tagging programs.
type Song struct {
	Title, Artist, AlbumArtist, Album, Genre string
	Track, Disc, Year                        int // 0 if unknown

	side int    // side of a vinyl record, 1 for A, if tracks are numbered that way
	by   string // album artist, as written in the tags

	edition string // distinguishes albums with the same title and artist; empty for the first
}

// tagNames maps the [plainName] of a tag to its canonical name, which is also FFmpeg's.
var tagNames = map[string]string{
	"title": "title", "name": "title", "tracktitle": "title",
	"artist": "artist", "artists": "artist", "performer": "artist", "author": "artist",
	"albumartist": "album_artist", "albumartists": "album_artist", "band": "album_artist", "ensemble": "album_artist", "wmalbumartist": "album_artist",
	"album": "album", "albumtitle": "album", "wmalbumtitle": "album", "product": "album",
	"track": "track", "tracknumber": "track", "tracknum": "track", "partnumber": "track", "wmtracknumber": "track",
	"disc": "disc", "disk": "disc", "discnumber": "disc", "disknumber": "disc", "partofset": "disc", "wmpartofset": "disc",
	"date": "date", "year": "date", "releasedate": "date", "datereleased": "date", "wmyear": "date",
	"genre": "genre", "wmgenre": "genre",
	"compilation": "compilation", "itunescompilation": "compilation", "wmiscompilation": "compilation",
}

// plainName returns a tag name in lower case and without separators.
func plainName(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" _-/.", r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// commonName returns the canonical name of a tag in tagNames, or "".
func commonName(name string) string {
	if one := tagNames[name]; one != "" {
		return one
	}
	if name == "album_artist" { // nearly all songs have it
		return name
	}
	return tagNames[plainName(name)]
}

// TagName returns the canonical name of a tag that has many spellings, such as album_artist. Other
// names are returned in lower case.
func TagName(name string) string {
	return cmp.Or(commonName(name), strings.ToLower(strings.TrimSpace(name)))
}

// Tags returns the effective tags of the item. Derived tags override those of the file, and the
// owner's edits override both.
func (m *Media) Tags() map[string]string { return m.Changes().override(m.Content.Tags.Map()) }

// tagList is like Tags, but returns a list sorted by name. It uses room as the buffer if it is
// large enough.
func (m *Media) tagList(room []tag) []tag {
	if m.Guessed == "" && m.Edited == "" {
		return m.Content.Tags.list(room)
	}
	return listOf(m.Tags())
}

// Changes returns the derived and edited tags, which override those of the file.
func (m *Media) Changes() Tags {
	if m.Guessed == "" || m.Edited == "" {
		return cmp.Or(m.Edited, m.Guessed)
	}
	tags := m.Guessed.Map()
	maps.Copy(tags, m.Edited.Map())
	return TagsOf(tags)
}

// override applies t as overrides to tags, which it modifies. An empty value removes the tag.
func (t Tags) override(tags map[string]string) map[string]string {
	edited := t.Map()
	if len(edited) == 0 {
		return tags
	}
	maps.DeleteFunc(tags, func(name, _ string) bool { _, over := edited[TagName(name)]; return over })
	if tags == nil {
		tags = map[string]string{}
	}
	for name, value := range edited {
		if value != "" {
			tags[name] = value
		}
	}
	return tags
}

// Retag returns the tags that a conversion must override, as of when the job was created. An empty
// value means that the file's tag is omitted.
func (in Input) Retag() map[string]string {
	tags := in.Edited.Map()
	if len(tags) == 0 {
		return nil
	}
	for name := range in.Content.Tags.Map() {
		if _, over := tags[TagName(name)]; over && !strings.EqualFold(name, TagName(name)) {
			tags[name] = ""
		}
	}
	return tags
}

// CreatedTag holds the time at which a video file was written, according to its container. It is internal, like [EditionTag].
const CreatedTag = "malla_created"

// EditionTag distinguishes albums with the same title and artist. It is internal and not shown to
// users: see [GuessTags].
const EditionTag = "malla_edition"

// VariousArtists is the album artist of a compilation whose tags name none.
const VariousArtists = "Various Artists"

// Song parses the item's tags, and falls back to its name for what they lack. A reissue has the
// year of the original release, unless the owner edited the date.
func (m *Media) Song() Song {
	tags := m.tagList(make([]tag, 0, usualTags))
	s := songFrom(tags).withFileName(m.Name)
	if first := year(valueOf(tags, "original_date")); first > 0 && !strings.Contains(string(m.Edited), `"date":`) {
		s.Year = first
	}
	return s
}

// SplitNames splits a semicolon-separated list of names and removes duplicates.
func SplitNames(text string) []string {
	var names []string
	for name := range strings.SplitSeq(text, ";") {
		if name = strings.TrimSpace(name); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// formatNames formats a semicolon-separated list for display.
func formatNames(text string) string {
	if !strings.Contains(text, ";") {
		return text
	}
	return strings.Join(SplitNames(text), "; ")
}

func songOf(tags map[string]string) Song { return songFrom(listOf(tags)) }

// songFrom parses tags, which must be sorted so that all nodes choose the same of two spellings of
// a tag.
func songFrom(tags []tag) Song {
	common := make([]tag, 0, usualTags)
	for _, t := range tags {
		if one := commonName(t.name); one != "" {
			if value := strings.TrimSpace(strings.ReplaceAll(t.value, "\x00", " ")); value != "" {
				common = append(common, tag{one, value})
			}
		}
	}
	known := func(name string) string { return valueOf(common, name) }
	artist, albumArtist := known("artist"), known("album_artist")
	s := Song{
		Title: known("title"), Artist: formatNames(artist), AlbumArtist: formatNames(albumArtist), Album: known("album"),
		Genre: formatNames(known("genre")), Disc: number(known("disc"), 1), Year: year(known("date")),
		by: cmp.Or(albumArtist, artist), edition: valueOf(tags, EditionTag),
	}
	s.parseTrack(known("track"))
	if s.AlbumArtist == "" && number(known("compilation"), 1) > 0 {
		s.AlbumArtist, s.by = VariousArtists, VariousArtists
	}
	return s
}

var (
	// sideTrack matches vinyl track numbers: A1, B 2.
	sideTrack = regexp.MustCompile(`^([A-Ha-h])[ .-]?(\d{1,2})$`)
	// discTrack matches a disc and a track number: 2-05.
	discTrack = regexp.MustCompile(`^0*(\d{1,2})-(\d{1,3})$`)
	// discName matches a disc number in a file name: "2-05 Song", "CD 2 - 05 Song".
	discName = regexp.MustCompile(`^0*(\d{1,2})-(\d{2,3})\D|(?i:\b(?:cd|disc|disk)[ _.-]?0*(\d{1,2})(?:\D|$))`)
)

// parseTrack parses a track number in its common notations.
func (s *Song) parseTrack(track string) {
	if s.Track = number(track, 1); strings.Trim(track, "0123456789/") == "" { // as for most songs, and faster
		return
	}
	if side := sideTrack.FindStringSubmatch(track); side != nil {
		s.side = int(side[1][0]|0x20-'a') + 1
	} else if disc := discTrack.FindStringSubmatch(track); disc != nil && number(disc[2], 1) > 0 {
		s.Track = number(disc[2], 1)
		if s.Disc == 0 {
			s.Disc = number(disc[1], 1)
		}
	}
}

// withFileName takes the disc number from the file name if the tags have an album but no disc.
func (s Song) withFileName(name string) Song {
	if s.Disc > 0 || s.Album == "" || !mayNameDisc(name) {
		return s
	}
	switch disc := discName.FindStringSubmatch(name); {
	case disc == nil:
	case disc[3] != "":
		s.Disc = number(disc[3], 1)
	case s.Track == 0 || s.Track == number(disc[2], 1):
		s.Disc = number(disc[1], 1)
	}
	return s
}

// mayNameDisc is a fast check that rules out most names that discName does not match.
func mayNameDisc(name string) bool {
	if strings.HasPrefix(strings.TrimLeft(name, "0123456789"), "-") {
		return true
	}
	lower := strings.ToLower(name)
	return strings.Contains(lower, "cd") || strings.Contains(lower, "di") // "s" and "k" have additional case variants in Unicode
}

// year returns the first year in a text such as 2019-03-14, 14.3.2019, 20190314 or (P) 2019.
func year(text string) int {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r < '0' || r > '9' }) {
		if len(word) < 4 {
			continue
		}
		if len(word) == 8 && word[4:6] > "12" { // not a month, as in 14032019
			word = word[4:]
		}
		if n, _ := strconv.Atoi(word[:4]); n >= 1000 && n < 3000 {
			return n
		}
	}
	return 0
}

// number returns the first number in text with at least the given number of digits, or 0. For
// "03/12" it returns 3.
func number(text string, digits int) int {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r < '0' || r > '9' }) {
		if n, err := strconv.Atoi(word); err == nil && len(word) >= digits && n <= 9999 {
			return n
		}
	}
	return 0
}

// By returns the album artist, or the artist if there is none.
func (s Song) By() string { return cmp.Or(s.AlbumArtist, s.Artist) }

// setSortKeys computes the item's sort keys for the title and album indexes.
func (m *Media) setSortKeys(tags map[string]string) {
	s := songOf(tags).withFileName(m.Name)
	m.titleSortKey = naturalSortKey(albumKeyPart(cmp.Or(s.Title, m.Name)))
	if k := s.key(""); m.Content.Kind == "audio" {
		const most = 10_000 // tracks
		m.albumSortKey = key(k.Artist, k.Album, uint64(s.Disc), uint64(s.side*most+s.Track))
	}
}

// NaturalKey returns a key for natural sorting: it ignores case and accents, and sorts "2" before
// "10".
func NaturalKey(text string) string { return naturalSortKey(Folded(text)) }

// naturalSortKey prefixes each number in text with its number of digits, so that "2" sorts before "10".
func naturalSortKey(text string) string {
	if !strings.ContainsAny(text, "0123456789") {
		return text
	}
	out := make([]byte, 0, 128)
	for i := 0; i < len(text); {
		end := i
		for end < len(text) && text[end] >= '0' && text[end] <= '9' {
			end++
		}
		if end == i {
			out = append(out, text[i])
			i++
			continue
		}
		digits := strings.TrimLeft(text[i:end], "0")
		out = append(append(out, '0'+byte(min(len(digits), 9))), digits...)
		i = end
	}
	return string(out)
}

// albumIndexKey returns a song's key in the album index, or "" for other items.
func (m *Media) albumIndexKey() string {
	if m.albumSortKey == "" {
		return ""
	}
	return m.listPrefix() + m.albumSortKey + key(naturalSortKey(m.Name))
}

// collaborationKey returns the counter key for a song whose album has several artists, or "".
func (m *Media) collaborationKey() string {
	if m.Content.Kind != "audio" || m.HasCueTracks() {
		return ""
	}
	k := m.AlbumKey()
	if len(SplitNames(k.Artist)) < 2 {
		return ""
	}
	return key(string(k.Owner), k.Artist)
}

// albumByTitle returns the counter key that lists the owner's albums by title, or "" if the song
// has no album.
func (m *Media) albumByTitle() string {
	if m.Content.Kind != "audio" || m.HasCueTracks() {
		return ""
	}
	k := m.AlbumKey()
	if k.Album == "" {
		return ""
	}
	return key(string(k.Owner), k.Album, k.Artist)
}
