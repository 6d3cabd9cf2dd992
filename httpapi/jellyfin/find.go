package jellyfin

import (
	"encoding/binary"
	"slices"
	"strconv"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// A folderName says which series or season a hashed ref stands for.
type folderName struct {
	series   string // its ID
	season   int
	isSeason bool
}

func (n folderName) ref() ref {
	if n.isSeason {
		return hashedRef(folderRef, n.series, strconv.Itoa(n.season))
	}
	return hashedRef(folderRef, n.series)
}

// newFolderNames returns a cache of the refs that were sent lately. It saves hashing the IDs of all series to find one.
func newFolderNames() *lru.Cache[ref, folderName] {
	const size = 8192
	cache, _ := lru.New[ref, folderName](size) // fails only for a size below 1
	return cache
}

// refOf returns the ref of an entry. That of a film, a series or a season comes from its permanent ID.
func (c *call) refOf(e *entry) ref {
	if e.ref.kind != 0 {
		return e.ref
	}
	if e.label != nil {
		e.ref = refOfLabel(e.label.Kind, e.name)
		return e.ref
	}
	switch e.itemType {
	case typeMovie:
		e.ref = refOfFile(videoRef, c.videos().IDWith(c.View(), e.of, e.video.File))
	case typeSeries, typeSeason:
		name := folderName{c.videos().IDWith(c.View(), e.of, e.video.File), e.video.Season, e.itemType == typeSeason}
		e.ref = name.ref()
		c.env.folders.Add(e.ref, name)
	default: // the oldest file, so that a better version does not change it
		first := slices.MinFunc(e.of.VersionsOf(e.of.Main()), func(a, b *catalog.Video) int { return a.Added().Compare(b.Added()) })
		e.ref = refOfFile(videoRef, string(first.ID))
		if _, recorded := c.View().Work(state.RefOfWork(e.ref.idPrefix())); recorded && c.videos().Film(c.View(), e.ref.idPrefix()) != nil {
			e.ref.kind = fileRef // the film that this file has left keeps its ID
		}
	}
	return e.ref
}

// idOf returns the ID of an entry for the caller's login.
func (c *call) idOf(e *entry) string { return c.login.id(c.refOf(e)) }

var errNoItem = state.Errorf(state.NotFound, "there is no such item")

// video returns the file that an ID stands for, if the caller may watch it. For a film or an episode, that is its main
// version.
func (c *call) video(id string) (state.Media, error) {
	r, ok := c.login.ref(id)
	if !ok || r.kind != videoRef && r.kind != fileRef {
		return state.Media{}, errNoItem
	}
	return retry(c, func() (state.Media, bool) { return c.file(r) })
}

func (c *call) file(r ref) (state.Media, bool) {
	if r.kind == videoRef {
		for version := range catalog.Of(c.View()).Film(c.View(), r.idPrefix()).AllVideos() {
			if m := c.Library().File(version); m != nil {
				return *m, true
			}
		}
	}
	m, ok := c.View().MediaByIDPrefix(r.idPrefix())
	if !ok || m.Content.Kind != "video" || !c.View().MayRead(c.UserID(), &m) {
		return state.Media{}, false
	}
	if r.kind == videoRef {
		m = *c.Library().Versions(&m)[0]
	}
	return m, true
}

// source is like video, but returns the version with the given ID of a media source, if that is one.
func (c *call) source(id, source string) (state.Media, error) {
	m, err := c.video(id)
	if r, ok := c.login.ref(source); err == nil && ok && r.kind == fileRef {
		for _, version := range c.Library().Versions(&m) {
			if refOfFile(fileRef, string(version.ID)) == r {
				return *version, nil
			}
		}
	}
	return m, err
}

// entry returns the entry with the given ID.
func (c *call) entry(id string) (*entry, error) {
	r, ok := c.login.ref(id)
	if !ok {
		return nil, errNoItem
	}
	return retry(c, func() (*entry, bool) {
		e := c.find(r)
		return e, e != nil
	})
}

// find returns the entry with the given ref in the call's view, or nil.
func (c *call) find(r ref) *entry {
	switch r.kind {
	case folderRef:
		return c.folder(r)
	case labelRef:
		return c.label(r)
	case videoRef, fileRef:
		if m, ok := c.file(r); ok {
			return c.entriesOf(&m)[0]
		}
	}
	return nil
}

// folder returns the library, series or season with the given ref, or nil.
func (c *call) folder(r ref) *entry {
	for _, s := range append([]section{collectionsSection}, sections...) {
		if hashedRef(folderRef, s.collectionType) == r {
			return c.library(s.itemType)
		}
	}
	name, ok := c.env.folders.Get(r)
	if !ok {
		if name, ok = c.searchFolder(r); !ok {
			return nil
		}
		c.env.folders.Add(r, name)
	}
	series := c.entryOf(c.videos().Series(name.series))
	if name.isSeason {
		return c.season(series, name.season)
	}
	return series
}

func (c *call) searchFolder(r ref) (folderName, bool) {
	// The ref of a series begins with that of its work, which may have merged into another.
	if w, ok := c.View().Work(state.WorkRef(binary.BigEndian.Uint64(r.key[:]))); ok && (folderName{series: w.ID}).ref() == r {
		return folderName{series: w.ID}, true
	}
	for series := range c.videos().All(catalog.Sort{}, catalog.Series) {
		name := folderName{series: c.videos().IDOf(c.View(), series)}
		if name.ref() == r {
			return name, true
		}
		for _, n := range seasonNumbers(series) {
			if season := (folderName{name.series, n, true}); season.ref() == r {
				return season, true
			}
		}
	}
	return folderName{}, false
}

// retry runs a lookup and, if it finds nothing, repeats it on the latest state.
func retry[T any](c *call, find func() (T, bool)) (none T, err error) {
	if found, ok := find(); ok {
		return found, nil
	}
	if err := c.Refresh(); err != nil {
		return none, err
	}
	c.tree = nil
	if found, ok := find(); ok {
		return found, nil
	}
	return none, errNoItem
}
