package catalog

import (
	"cmp"
	"encoding/base64"
	"hash/crc32"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// Series is the [Entry.Kind] of a series.
const Series = "series"

// An Entry is what lists show once: a film, an episode, a home video or an extra with all its files, or a series.
type Entry struct {
	Owner  state.UserID
	Kind   string   // a kind of [naming.Title], or [Series]
	Key    string   // of a film or a series; see [state.Grouping]
	Videos []*Video // its parts and versions, the main one first; none for a series

	Episodes []*Entry // of a series, in viewing order
	Series   *Entry   // of an episode; see [Reader.SeriesOf]

	Year    int
	added   int64  // of the oldest file or, for a series, of the newest episode
	sortKey string // of the title
	main    *Video // the main version for all users; for a series, that of its first episode
	number  int32  // of an episode in the viewing order
	variant uint32 // see [state.Listing]
}

// Main returns the version that stands for the entry. For a series, it is that of its first episode.
func (e *Entry) Main() *Video {
	if e.Kind == Series {
		return e.Episodes[0].Main()
	}
	return e.Videos[0]
}

// Added returns when the entry's first file was added. For a series, it is that of its newest episode.
func (e *Entry) Added() time.Time { return time.Unix(0, e.added).UTC() }

// SortKey returns a text that sorts entries by title.
func (e *Entry) SortKey() string { return e.sortKey }

// Number returns the position of an episode in the viewing order of its series.
func (e *Entry) Number() int { return int(e.number) }

// Seasons returns the season numbers of a series, without specials, which are season 0.
func (e *Entry) Seasons() (all []int) {
	for _, episode := range e.Episodes {
		if n := episode.Main().Season; n > 0 && (len(all) == 0 || all[len(all)-1] != n) {
			all = append(all, n)
		}
	}
	return all
}

// VersionsOf returns the videos that can be played instead of one of the entry's, including that one.
func (e *Entry) VersionsOf(video *Video) []*Video {
	if len(e.Videos) == 1 {
		return e.Videos
	}
	return slices.DeleteFunc(slices.Clone(e.Videos), func(o *Video) bool { return max(o.Part, 1) != max(video.Part, 1) })
}

// PartsAfter returns the parts that follow one of the entry's videos, in order, and of the same version if there is one.
func (e *Entry) PartsAfter(video *Video) (parts []*Video) {
	if video.Part == 0 {
		return nil
	}
	fit := func(o *Video) (n int) {
		if o.label() == video.label() {
			n += 2
		}
		if o.folder == video.folder {
			n++
		}
		return n
	}
	for _, o := range e.Videos {
		switch last := len(parts) - 1; {
		case o.Part <= video.Part:
		case last < 0 || parts[last].Part != o.Part:
			parts = append(parts, o)
		case fit(o) > fit(parts[last]):
			parts[last] = o
		}
	}
	return parts
}

// A family is the unit in which the catalog is updated: the films or the episodes of one owner that have the same
// title, or one other video with its conversions. No entry has files from two families.
type family struct {
	key     string
	entries []*Entry // that have videos
	series  []*Entry
}

func familyKey(owner state.UserID, kind, title string) string {
	return string(owner) + "\x00" + kind + "\x00" + keyTitle(title)
}

func keyTitle(title string) string { return strings.ReplaceAll(state.Folded(title), "\x00", " ") }

// encodeKey returns the key of a film or a series. The year only matters if an owner has two with the same title,
// because not all file names include it.
func encodeKey(owner state.UserID, title, year string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(string(owner) + "\x00" + title + "\x00" + year))
}

func decodeKey(key string) (owner state.UserID, title, year string, ok bool) {
	raw, err := base64.RawURLEncoding.DecodeString(key)
	parts := strings.Split(string(raw), "\x00")
	if err != nil || len(parts) != 3 {
		return "", "", "", false
	}
	return state.UserID(parts[0]), parts[1], parts[2], true
}

// listed yields the entries and series of the family.
func (f *family) listed() iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		for _, some := range [][]*Entry{f.entries, f.series} {
			for _, e := range some {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// newFamily groups videos. It reorders the slice.
func newFamily(key string, videos []*Video) *family {
	f := &family{key: key}
	if len(videos) == 0 {
		return f
	}
	slices.SortFunc(videos, compareAge)
	years := seriesYears(videos)
	f.entries = group(videos, years)
	taken := map[int]bool{}
	for _, e := range f.entries {
		oldest := e.Videos[0]
		slices.SortFunc(e.Videos, compareVersions)
		e.Owner, e.Kind, e.main = oldest.Owner, oldest.Kind, e.Videos[0]
		e.added = slices.MinFunc(e.Videos, func(a, b *Video) int { return cmp.Compare(a.added, b.added) }).added
		e.sortKey = intern(state.NaturalKey(oldest.Title.Title))
		if e.Kind == naming.Film {
			year := strconv.Itoa(e.Year)
			if taken[e.Year] {
				year += " " + string(oldest.ID)
			}
			e.Key, taken[e.Year] = encodeKey(e.Owner, keyTitle(oldest.Title.Title), year), true
		}
	}
	if f.entries[0].Kind == naming.Episode {
		f.series = seriesOf(f.entries)
	}
	return f
}

// seriesYears returns the function that gives the year of a video's film or series. Episodes without a year belong
// to the series of that title if there is only one.
func seriesYears(videos []*Video) func(*Video) int {
	only := 0
	for _, v := range videos {
		if v.Kind != naming.Episode || v.Year != 0 && only != 0 && v.Year != only {
			return func(v *Video) int { return v.Year }
		}
		only = max(only, v.Year)
	}
	return func(*Video) int { return only }
}

// maxCompared is the number of entries, and of videos of each, that a video is compared with. It bounds the work for
// thousands of clips with one title.
const maxCompared = 16

// group puts videos into entries. The first video of each is its oldest original.
func group(videos []*Video, yearOf func(*Video) int) (all []*Entry) {
	type position struct {
		year, season, episode, last int
		date                        string
		alone                       state.MediaID
	}
	candidates, entryOf := map[position][]*Entry{}, make(map[state.MediaID]*Entry, len(videos))
	place := func(v *Video) {
		at := position{yearOf(v), v.Season, v.Episode, v.Last, v.Date, ""}
		if v.Kind == naming.Episode && !v.isNumbered() {
			at.alone = v.ID
		}
		near := candidates[at]
		for _, e := range near[max(0, len(near)-maxCompared):] {
			if slices.ContainsFunc(e.Videos[:min(len(e.Videos), maxCompared)], v.belongsWith) {
				e.Videos, entryOf[v.ID] = append(e.Videos, v), e
				return
			}
		}
		e := &Entry{Videos: []*Video{v}, Year: at.year}
		e.variant = crc32.Update(v.called, crc32.IEEETable, []byte(strconv.Itoa(len(near))+v.Subject))
		all, candidates[at], entryOf[v.ID] = append(all, e), append(near, e), e
	}
	for _, v := range videos {
		if v.follows == "" {
			place(v)
		}
	}
	for _, v := range videos {
		if e := entryOf[v.follows]; e != nil {
			e.Videos = append(e.Videos, v)
		} else if v.follows != "" {
			place(v)
		}
	}
	return all
}

// seriesOf groups episodes by the year of their series.
func seriesOf(episodes []*Entry) (all []*Entry) {
	byYear := map[int]*Entry{}
	for _, e := range episodes {
		s := byYear[e.Year]
		if s == nil {
			s = &Entry{Owner: e.Owner, Kind: Series, Year: e.Year, sortKey: e.sortKey}
			s.Key = encodeKey(e.Owner, keyTitle(e.main.Title.Title), strconv.Itoa(e.Year))
			byYear[e.Year], all = s, append(all, s)
		}
		e.Series, s.Episodes, s.added = s, append(s.Episodes, e), max(s.added, e.added)
	}
	for _, s := range all {
		slices.SortFunc(s.Episodes, func(a, b *Entry) int { return viewingOrder(a.main, b.main) })
		for i, e := range s.Episodes {
			e.number = int32(i)
		}
		s.main = s.Episodes[0].main
	}
	return all
}

func viewingOrder(a, b *Video) int {
	season := func(v *Video) int {
		return cmp.Or(v.Season, 1<<20) // specials come last
	}
	if n := cmp.Or(cmp.Compare(season(a), season(b)), cmp.Compare(a.Episode, b.Episode), cmp.Compare(a.Date, b.Date)); n != 0 {
		return n
	}
	return cmp.Or(cmp.Compare(state.NaturalKey(a.name), state.NaturalKey(b.name)), cmp.Compare(a.ID, b.ID))
}
