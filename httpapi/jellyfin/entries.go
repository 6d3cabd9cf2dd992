package jellyfin

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// Jellyfin's item types.
const (
	typeLibrary = "CollectionFolder"
	typeSeries  = "Series"
	typeSeason  = "Season"
	typeEpisode = "Episode"
	typeMovie   = "Movie"
	typeVideo   = "Video"
	typeBoxSet  = "BoxSet"
	typePerson  = "Person"
)

// kindsOfTypes maps item types to the kinds of entries in the catalog.
var kindsOfTypes = map[string]string{
	typeMovie: naming.Film, typeSeries: catalog.Series, typeEpisode: naming.Episode, typeVideo: naming.HomeVideo,
}

// A section is one of Jellyfin's libraries.
type section struct{ name, collectionType, itemType string }

var sections = []section{{"Films", "movies", typeMovie}, {"Series", "tvshows", typeSeries}, {"Home videos", "homevideos", typeVideo}}

// collectionsSection lists films again, by their collection.
var collectionsSection = section{"Collections", "boxsets", typeBoxSet}

// An entry is a node in the tree that apps browse. Entries are made from the catalog for one request, as needed.
type entry struct {
	itemType      string
	section       section // for a library
	name, sortKey string
	year          int
	added         time.Time      // for a folder, when its newest video was added
	video         video          // for a series or a season, its first episode; zero for a library
	of            *catalog.Entry // for a season, its series; nil if the entry is not in the tree
	label         *catalog.Label // for a collection, a genre, a year or a person
	parent        *entry
	ref           ref             // see [call.refOf]
	images        *library.Images // see [call.imageOf]
	isSketch      bool            // see [sketches]
}

// A video is a file with its title.
type video struct {
	File *state.Media
	naming.Title
}

func (e *entry) isVideo() bool {
	return e.itemType == typeMovie || e.itemType == typeEpisode || e.itemType == typeVideo
}

// ancestor returns the entry of the given type that is or contains e, or nil.
func (e *entry) ancestor(itemType string) *entry {
	for e != nil && e.itemType != itemType {
		e = e.parent
	}
	return e
}

// episodes returns the episodes of a series or a season.
func (e *entry) episodes() []*catalog.Entry {
	all := e.of.Episodes
	if e.itemType != typeSeason {
		return all
	}
	inSeason := func(episode *catalog.Entry) bool { return episode.Main().Season == e.video.Season }
	all = all[max(0, slices.IndexFunc(all, inSeason)):]
	if end := slices.IndexFunc(all, func(episode *catalog.Entry) bool { return !inSeason(episode) }); end >= 0 {
		return all[:end]
	}
	return all
}

// A tree holds what one request has found of the tree.
type tree struct {
	*catalog.Reader
	libraries map[string]*entry         // by the type of their items
	series    map[*catalog.Entry]*entry // by their entry for all users
	seasons   map[seasonOf]*entry
	used      *catalog.Set // see [call.used]
}

type seasonOf struct {
	series *entry
	number int
}

// videos returns what the caller may watch.
func (c *call) videos() *tree {
	if c.tree == nil {
		c.tree = &tree{c.Library().Videos(state.All), map[string]*entry{}, map[*catalog.Entry]*entry{}, map[seasonOf]*entry{}, nil}
	}
	return c.tree
}

// libraries returns the top of the tree.
func (c *call) libraries() (all []*entry) {
	for _, s := range sections {
		if s.itemType != typeVideo || c.videos().Has(naming.HomeVideo) {
			all = append(all, c.library(s.itemType))
		}
	}
	if c.videos().HasCollections() {
		all = append(all, c.library(typeBoxSet))
	}
	return all
}

// library returns the library that holds the items of a type.
func (c *call) library(itemType string) *entry {
	t := c.videos()
	if t.libraries[itemType] == nil {
		s := collectionsSection
		if i := slices.IndexFunc(sections, func(s section) bool { return s.itemType == itemType }); i >= 0 {
			s = sections[i]
		}
		e := &entry{ref: hashedRef(folderRef, s.collectionType), itemType: typeLibrary, section: s, name: s.name, sortKey: state.NaturalKey(s.name)}
		t.libraries[itemType] = e
	}
	return t.libraries[itemType]
}

// addedTo returns when the newest video below an entry was added.
func (c *call) addedTo(e *entry) time.Time {
	if e.isSketch {
		return e.of.Added()
	}
	if e.itemType == typeLibrary {
		for newest := range c.videos().All(catalog.Sort{Order: catalog.ByAdded, Backward: true}, kindsOfTypes[e.section.itemType]) {
			return newest.Added()
		}
	}
	return e.added
}

// entryOf returns the entry for one of the catalog's, or nil if the request's view does not have it or it is an extra.
func (c *call) entryOf(of *catalog.Entry) *entry {
	if of == nil || of.Kind == naming.Extra {
		return nil
	}
	main := of.Main()
	e := &entry{
		name: main.Title.Title, sortKey: of.SortKey(), year: of.Year, added: of.Added(),
		video: video{c.Library().File(main), main.Title}, of: of,
	}
	if e.video.File == nil {
		return nil
	}
	switch of.Kind {
	case naming.Film:
		e.itemType, e.parent = typeMovie, c.library(typeMovie)
	case naming.HomeVideo:
		e.itemType, e.parent = typeVideo, c.library(typeVideo)
	case catalog.Series:
		e.itemType, e.parent = typeSeries, c.library(typeSeries)
	default:
		t := c.videos()
		if t.series[of.Series] == nil {
			t.series[of.Series] = c.entryOf(t.SeriesOf(of))
		}
		e.itemType, e.name, e.sortKey = typeEpisode, episodeName(main), viewingKey(of)
		if e.parent = c.season(t.series[of.Series], main.Season); e.parent == nil {
			return nil
		}
	}
	return e
}

func viewingKey(episode *catalog.Entry) string {
	return fmt.Sprintf("%s\x00%04d%08d", episode.SortKey(), episode.Year, episode.Number())
}

// season returns a season of a series, or nil if there is none or series is nil.
func (c *call) season(series *entry, number int) *entry {
	t, key := c.videos(), seasonOf{series, number}
	if known, ok := t.seasons[key]; ok || series == nil {
		return known
	}
	e := &entry{itemType: typeSeason, name: seasonName(number), of: series.of, parent: series}
	e.video.Season = number
	for _, episode := range e.episodes() {
		if e.video.File == nil && episode.Main().Season == number {
			e.video, e.sortKey = video{c.Library().File(episode.Main()), episode.Main().Title}, viewingKey(episode)
		}
		if episode.Added().After(e.added) {
			e.added = episode.Added()
		}
	}
	if e.video.File == nil {
		e = nil
	}
	t.seasons[key] = e
	return e
}

// entriesFor returns the entries for those of the catalog.
func (c *call) entriesFor(some iter.Seq[*catalog.Entry]) (all []*entry) {
	for of := range some {
		if e := c.entryOf(of); e != nil {
			all = append(all, e)
		}
	}
	return all
}

// seasonNumbers returns the numbers of all seasons of a series, in viewing order.
func seasonNumbers(series *catalog.Entry) (all []int) {
	for _, episode := range series.Episodes {
		if n := episode.Main().Season; len(all) == 0 || all[len(all)-1] != n {
			all = append(all, n)
		}
	}
	return all
}

func (c *call) childrenOf(e *entry) (all []*entry) {
	if e.label != nil {
		return c.entriesFor(slices.Values(e.label.Entries))
	}
	switch e.itemType {
	case typeLibrary:
		if e.section == collectionsSection {
			return c.collections()
		}
		return c.entriesFor(c.videos().All(catalog.Sort{}, kindsOfTypes[e.section.itemType]))
	case typeSeason:
		return c.entriesFor(slices.Values(e.episodes()))
	case typeSeries:
		for _, n := range seasonNumbers(e.of) {
			if season := c.season(e, n); season != nil {
				all = append(all, season)
			}
		}
	}
	return all
}

// childCount is like the length of childrenOf, but faster.
func (c *call) childCount(e *entry) int {
	if e.label != nil {
		return len(e.label.Entries)
	}
	switch e.itemType {
	case typeLibrary:
		if e.section == collectionsSection {
			return len(c.collections())
		}
		return c.videos().Count(kindsOfTypes[e.section.itemType])
	case typeSeries:
		return len(seasonNumbers(e.of))
	case typeSeason:
		return len(e.episodes())
	}
	return 0
}

// appendTree appends the entries and all their descendants to all.
func (c *call) appendTree(all, entries []*entry) []*entry {
	for _, e := range entries {
		all = c.appendTree(append(all, e), c.childrenOf(e))
	}
	return all
}

// videosIn returns the videos among the entries and their descendants.
func (c *call) videosIn(entries ...*entry) []*entry {
	return slices.DeleteFunc(c.appendTree(nil, entries), func(e *entry) bool { return !e.isVideo() })
}

// filesIn yields the IDs of the main versions of the videos in or below an entry.
func (c *call) filesIn(e *entry) iter.Seq[state.MediaID] {
	return func(yield func(state.MediaID) bool) {
		var below iter.Seq[*catalog.Entry]
		switch {
		case e.isVideo():
			yield(e.video.File.ID)
			return
		case e.itemType == typeBoxSet:
			below = slices.Values(e.label.Entries)
		case e.label != nil:
			return
		case e.itemType != typeLibrary:
			below = slices.Values(e.episodes())
		case e.section.itemType == typeSeries:
			below = c.videos().All(catalog.Sort{}, naming.Episode)
		default:
			below = c.videos().All(catalog.Sort{}, kindsOfTypes[e.section.itemType])
		}
		for one := range below {
			if !yield(one.Main().ID) {
				return
			}
		}
	}
}

func seasonName(n int) string {
	switch n {
	case naming.None:
		return "Episodes"
	case 0:
		return "Specials"
	}
	return fmt.Sprint("Season ", n)
}

func episodeName(v *catalog.Video) string {
	if v.Name == "" && v.Episode != naming.None {
		return fmt.Sprint("Episode ", v.Episode)
	}
	return cmp.Or(v.Name, v.Date, v.FileName())
}

// entriesOf returns the entries of videos. Those that are not in the tree, such as the second part of a film, have no
// parent.
func (c *call) entriesOf(videos ...*state.Media) (all []*entry) {
	for _, m := range videos {
		t := catalog.TitleOf(c.View(), m)
		e := c.entryOf(c.videos().EntryOf(m.ID))
		if e == nil || max(t.Part, 1) != max(e.video.Part, 1) {
			e = &entry{
				ref: refOfFile(fileRef, string(m.ID)), itemType: typeVideo, name: t.Title, sortKey: state.NaturalKey(t.Title),
				year: t.Year, added: m.CreatedAt, video: video{m, t},
			}
		}
		all = append(all, e)
	}
	return all
}
