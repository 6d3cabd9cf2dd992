package catalog

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"hash/maphash"
	"math"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"
	"unique"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library/naming"
)

// A Video is what lists need to know about one video file.
type Video struct {
	ID    state.MediaID
	Owner state.UserID
	naming.Title
	Duration     float64
	Size         int64
	Genres       string // separated by semicolons
	SeriesGenres string // for an episode
	Collection   string // [state.Folded]
	Grades       Grades
	SeriesGrades Grades // for an episode
	Converted    bool   // it is a version of the video that it was converted from

	details, seriesDetails unique.Handle[Details] // the second only for an episode

	missing bool
	standIn bool // for its deleted original
	excerpt bool // or another conversion that is no version, although it has the name of its original
	atHome  bool // its folder is named after it
	guest   bool
	minAge  int8 // -1 if children cannot watch it because of their age limit
	height  int32
	called  uint32 // hash of the name that the path gives an episode
	named   uint32 // see [state.Listing]
	cut     uint32 // [state.Listing.Label]
	basis   uint32 // see [state.Listing]
	added   int64  // Unix nanoseconds
	created uint64 // log index
	format  uint64 // hash of the container, the codec and the frame size
	text    uint64 // hash of the search text
	content uint64 // start of the SHA-256

	recorded int64 // Unix seconds; see [Video.Recorded]

	family  string         // see [family]
	follows state.MediaID  // the video of which it is a conversion or a copy
	name    string         // of the file
	folder  state.FolderID // of the film, above any folder for a part
	siteID  string         // at IMDb or TMDB, with the site
}

var seed = maphash.MakeSeed()

// readVideo returns the Video for an item.
func readVideo(v *state.View, m *state.Media) *Video {
	video := &Video{
		ID: state.MediaID(strings.Clone(string(m.ID))), Owner: m.Owner, Duration: m.Content.Duration, Size: m.Size(),
		guest: m.Guest, missing: m.MissingAt != 0, minAge: -1, added: m.CreatedAt.UnixNano(), created: m.Created, name: strings.Clone(m.FileName()),
		text: maphash.String(seed, m.SearchText()), content: maphash.Comparable[blobs.Ref](seed, m.Content.Blob.SHA256),
	}
	if m.MinAge != nil && !m.Guest {
		video.minAge = int8(min(*m.MinAge, 100))
	}
	for s := range m.Content.Streams.All() {
		if s.Type == "video" {
			video.height, video.format = int32(s.Height), maphash.String(seed, fmt.Sprint(m.Content.Type, s.Codec, s.Width, s.Height))
			break
		}
	}
	main := v.MainVersion(m)
	s := describe(v, main)
	video.Title, video.basis, video.Converted = s.title, basisOf(v.NamingPath(main), s.parsed), main != m
	video.named, video.cut = cmp.Or(hashOfName(s.parsed), video.basis), hashOfLabel(v.NamingPath(main), s.parsed)
	if video.called = crc32.ChecksumIEEE([]byte(state.Folded(s.parsed.Name))); video.Converted {
		video.Versions = []string{strings.ToUpper(strings.TrimPrefix(path.Ext(video.name), "."))}
	}
	if video.Kind == naming.HomeVideo {
		video.recorded = recordedAt(main, v.NamingPath(main), s.title).Unix()
	}
	facts := s.Facts("")
	video.Genres, video.Collection, video.Grades = intern(facts.Genres), intern(state.Folded(facts.Collection)), facts.Grades()
	if video.details = facts.details(); video.Kind == naming.Episode {
		series := s.Facts(OfSeries)
		video.SeriesGenres, video.SeriesGrades, video.seriesDetails = intern(series.Genres), series.Grades(), series.details()
	} else if site := cmp.Or(siteID(s, "imdb"), siteID(s, "tmdb")); site != "" {
		video.siteID = site
	}
	folders := s.filmFolders()
	video.standIn = main.OriginalPath != nil
	video.folder = folders[len(folders)-1].ID
	video.atHome = sameTitle(seriesNamedBy(folders[len(folders)-1].Name), video.Title.Title)
	if video.excerpt = main.Original != "" && main.OriginalPath == nil; video.Kind == naming.Episode {
		folders = s.seriesFolders()
		video.Subject = otherName(seriesNamedBy(folders[len(folders)-1].Name), video.Title.Title)
	}
	named := s.title
	if named.Kind == naming.Film && named.Year == 0 {
		main, named = namedCopy(v, main, named)
	}
	if main != m {
		video.follows = state.MediaID(strings.Clone(string(main.ID)))
	}
	video.family = intern(familyKey(m.Owner, named.Kind, named.Title))
	if named.Kind != naming.Film && named.Kind != naming.Episode {
		video.family = familyKey(m.Owner, named.Kind, string(main.ID))
	}
	video.detach()
	return video
}

// otherName returns the name of a series' folder if that adds something to a word of its title, as in Office UK, or else "".
func otherName(folder, title string) string {
	words, known := strings.Fields(state.Folded(folder)), strings.Fields(state.Folded(title))
	added := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(known, word) })
	if len(added) == len(words) || sameTitle(folder, title) {
		return ""
	}
	return strings.Join(added, " ")
}

func siteID(s *Sidecars, site string) string {
	if id := s.LocalFacts("").IDs[site]; id != "" {
		return site + id
	}
	return ""
}

// namedCopy returns a copy of a film whose name has a year, with its title, or else the film. A file in a
// downloads folder often has a properly named copy among the films.
func namedCopy(v *state.View, m *state.Media, t naming.Title) (*state.Media, naming.Title) {
	for other := range sameContent(v, m) {
		if named := describe(v, other).title; named.Kind == naming.Film && named.Year != 0 && v.MainVersion(other) == other && other.Guest == m.Guest {
			return other, named
		}
	}
	return m, t
}

func intern(text string) string { return unique.Make(text).Value() }

// detach copies the strings of the title, which would otherwise keep whole paths and tags in memory.
func (v *Video) detach() {
	t := &v.Title
	t.Subject = intern(t.Subject)
	t.Kind, t.Title, t.Name, t.Date, t.Time = intern(t.Kind), intern(t.Title), strings.Clone(t.Name), strings.Clone(t.Date), strings.Clone(t.Time)
	for _, list := range [][]string{t.Versions, t.IDs} {
		for i := range list {
			list[i] = intern(list[i])
		}
	}
}

func (v *Video) equal(other *Video) bool { return reflect.DeepEqual(v, other) }

// Added returns when the file was added.
func (v *Video) Added() time.Time { return time.Unix(0, v.added).UTC() }

// FileName returns the name of the file in its folder.
func (v *Video) FileName() string { return v.name }

// label returns what distinguishes the video from other versions.
func (v *Video) label() string { return strings.Join(v.Versions, ", ") }

// isNumbered reports whether an episode can be recognized in another file.
func (v *Video) isNumbered() bool { return v.Episode != naming.None || v.Date != "" }

// slot returns [state.Listing.Slot].
func (v *Video) slot() uint32 {
	switch {
	case v.Kind == naming.Film:
		return uint32(1 + v.Part)
	case v.Kind == naming.Episode && v.isNumbered():
		return max(1, crc32.ChecksumIEEE(fmt.Append(nil, v.Season, v.Episode, v.Last, v.Part, v.Date)))
	}
	return 0
}

// Basis returns [state.Listing.Basis].
func (v *Video) Basis() uint32 { return v.basis }

// Named returns [state.Listing.Named].
func (v *Video) Named() uint32 { return v.named }

// basisOf returns [state.Listing.Basis] for a path and the title in it. It ignores parts and versions.
func basisOf(where string, t naming.Title) uint32 {
	text := stemOf(where)
	if t.Kind == naming.Film && t.Year != 0 || t.Kind == naming.Episode && t.Episode != naming.None {
		if t.Subject != "" && sameTitle(seriesNamedBy(path.Base(path.Dir(where))), t.Title) {
			t.Subject = "" // in the film's own folder, it may name a version
		}
		text = fmt.Sprintln(path.Dir(where), keyTitle(t.Title), t.Year, t.Subject, t.Season, t.Episode)
	}
	return max(1, crc32.ChecksumIEEE([]byte(text)))
}

// hashOfName returns [state.Listing.Named] for the title in a path, or 0 if many videos may have that title.
func hashOfName(t naming.Title) uint32 {
	switch {
	case t.Kind == naming.Film && t.Year != 0, t.Kind == naming.Episode && t.Episode != naming.None:
		t.Date = ""
	case t.Kind != naming.Episode || t.Date == "":
		return 0
	}
	return max(1, crc32.ChecksumIEEE(fmt.Appendln(nil, keyTitle(t.Title), t.Year, t.Season, t.Episode, t.Date)))
}

// hashOfLabel returns [state.Listing.Label] for a path and the title in it.
func hashOfLabel(where string, t naming.Title) uint32 {
	return crc32.ChecksumIEEE([]byte(t.Subject + naming.Wording(where)))
}

// belongsWith reports whether two videos with the same title and year, or the same episode number, are parts or
// versions of one. That takes more than the title, which many different clips may have.
func (v *Video) belongsWith(o *Video) bool {
	const speedUp = 0.05 // PAL copies of films are 4 % shorter
	identified := v.Year != 0 || v.Kind == naming.Episode
	switch {
	case v.guest != o.guest: // the owner has not accepted it yet
		return false
	case v.content == o.content:
		return true
	case v.siteID != "" && o.siteID != "" && v.siteID[:4] == o.siteID[:4] && v.siteID != o.siteID:
		return false
	case v.Part > 0 && o.Part > 0 && v.Part != o.Part:
		return v.folder == o.folder
	case v.excerpt || o.excerpt, v.hasOtherSubject(o):
		return false
	case (v.missing || o.missing) && v.basis == o.basis: // a program has replaced it with another release
		return true
	case v.Name != "" && o.Name != "" && !sameTitle(v.Name, o.Name), !identified && v.folder != o.folder:
		return false
	case v.Kind == naming.Film && v.folder != o.folder && !(v.atHome && o.atHome) && (v.siteID == "" || v.siteID != o.siteID):
		return v.isAsLong(o) // two people may have filmed one event
	case v.label() != o.label():
		return true
	case max(v.Duration-o.Duration, o.Duration-v.Duration) > speedUp*max(v.Duration, o.Duration):
		return false
	case !identified:
		return stemOf(v.name) == stemOf(o.name)
	}
	return v.format != o.format || v.folder != o.folder
}

// hasOtherSubject reports whether the words that two videos add to their title make them different videos.
func (v *Video) hasOtherSubject(o *Video) bool {
	return v.Subject != o.Subject && (v.Subject != "" && o.Subject != "" || !v.isAsLong(o))
}

// isAsLong reports whether two videos are so close in length that it can hardly be by chance.
func (v *Video) isAsLong(o *Video) bool { return math.Abs(v.Duration-o.Duration) <= 0.5 }

// compareVersions puts the version first that lists show: the best original that can be played.
func compareVersions(a, b *Video) int {
	last := func(condition bool) int {
		if condition {
			return 1
		}
		return 0
	}
	return cmp.Or(
		cmp.Compare(max(a.Part, 1), max(b.Part, 1)), cmp.Compare(last(a.missing), last(b.missing)),
		cmp.Compare(last(a.follows != ""), last(b.follows != "")), cmp.Compare(last(a.standIn), last(b.standIn)),
		cmp.Compare(b.height, a.height), compareAge(a, b),
	)
}

func compareAge(a, b *Video) int {
	return cmp.Or(cmp.Compare(a.created, b.created), cmp.Compare(a.ID, b.ID))
}
