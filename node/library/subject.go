package library

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// A Subject is the film, series or album that an item belongs to, as an online service is asked
// for it. Nothing else about the item is sent.
type Subject struct {
	Link   state.LookupLink // its key is empty if there is nothing to look up
	Kind   string           // [naming.Film], [catalog.OfSeries] or [catalog.OfAlbum]
	Title  string
	Artist string
	Year   int               // 0 if unknown
	IDs    map[string]string // tmdb, imdb, tvdb or musicbrainz -> a well-formed id
}

// SubjectOf returns the subject of an item. Home videos, extras, audiobooks, albums with a cover
// and files that the owner has not accepted have none.
func SubjectOf(v *state.View, m *state.Media) Subject {
	var s Subject
	identity := ""
	switch {
	case m.Guest, v.MainVersion(m) != m:
	case m.Content.Kind == "video":
		s = videoSubject(v, m)
		identity = fmt.Sprint(state.Folded(s.Title), "\x00", s.Year, s.IDs)
	case lacksCover(v, m):
		song := m.Song()
		s = Subject{Kind: catalog.OfAlbum, Title: song.Album, Artist: song.By(), Year: song.Year, IDs: map[string]string{}}
		s.addID("musicbrainz", m.Tags()["musicbrainz_albumid"])
		identity = m.StoredAlbumKey().String()
	}
	if s.Link.Item = m.ID; s.Kind != "" {
		sum := sha256.Sum256([]byte(string(m.Owner) + "\x00" + s.Kind + "\x00" + identity))
		s.Link.Key = base64.RawURLEncoding.EncodeToString(sum[:15])
	}
	return s
}

func videoSubject(v *state.View, m *state.Media) Subject {
	t := catalog.TitleOf(v, m)
	s := Subject{Kind: t.Kind, Title: t.Title, Year: t.Year, IDs: map[string]string{}}
	of, in := "", m.Folder
	switch t.Kind {
	case naming.Film:
	case naming.Episode:
		s.Kind, s.Link.Part = catalog.OfSeries, fmt.Sprintf("%d/%d", t.Season, t.Episode)
		of, in = catalog.OfSeries, catalog.FolderOfSeries(v, m)
	default:
		return Subject{}
	}
	for site, id := range catalog.SidecarsOf(v, m).LocalFacts(of).IDs {
		s.addID(site, id)
	}
	folder, _ := v.Folder(in)
	for site, id := range catalog.IDsInName(naming.Parse(folder.Name+".mkv", 0)) {
		s.addID(site, id)
	}
	return s
}

var (
	numericID = regexp.MustCompile(`^[1-9]\d{0,9}$`)
	idFormats = map[string]*regexp.Regexp{
		"tmdb": numericID, "tvdb": numericID, "imdb": regexp.MustCompile(`^tt\d{1,10}$`),
		"musicbrainz": regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`),
	}
)

// addID adds an id if it is well-formed and the first of its database.
func (s *Subject) addID(database, id string) {
	if format := idFormats[database]; format != nil && format.MatchString(id) && s.IDs[database] == "" {
		s.IDs[database] = id
	}
}

// lacksCover reports whether m is a song on an album that has no local cover, and will not get one
// when its previews are generated.
func lacksCover(v *state.View, m *state.Media) bool {
	if m.Content.Kind != "audio" || m.HasCueTracks() || IsPortrait(v.ParentOf(m)) || ImagesOf(v, m).localPoster().Looks.Has(state.Poster) {
		return false
	}
	if k := m.StoredAlbumKey(); k.Album == "" || k.Artist == "" || catalog.IsBook(v, m) {
		return false
	}
	for f := range catalog.SidecarsOf(v, m).Assign("", catalog.Poster) {
		if f.Looks.Wanted() {
			return false
		}
	}
	return true
}
