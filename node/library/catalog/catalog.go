// Package catalog turns the files of all libraries into films, series and albums, and indexes them.
//
// The replicated state has the files, and the permanent IDs ([state.Work]). Everything in this package is
// computed from it, on each node. [Of] brings the indexes up to date with the changes since its last call,
// so a reader sees its own writes, and pays for the changes and not for the library. The result always
// equals that of starting from nothing.
//
// # Concurrency
//
// Everything is safe for concurrent use, except [Sidecars]. Results must not be modified.
package catalog

import (
	"maps"
	"sync"

	"malla/cluster/state"
)

// A Catalog holds the videos of all users at one log index. It never changes.
type Catalog struct {
	videos   sortedMap[state.MediaID, placed]
	families sortedMap[string, *family]
	shelves  map[shelfKey]*shelf
	version  uint64 // log index of the last change
}

// placed is a video with its entry.
type placed struct {
	video  *Video
	entry  *Entry
	extent // of the video, so that a scan need not read it
}

// An index is what a node keeps for its state.
type index struct {
	mu      sync.Mutex // guards the fields below
	upTo    uint64     // log index
	year    int        // see nextYear
	current *Catalog
	words   map[state.UserID]*library
}

// Of returns a catalog that is at least as new as v.
func Of(v *state.View) *Catalog {
	x := lock(v)
	defer x.mu.Unlock()
	return x.current
}

// lock returns the index of v's state, locked and up to date.
func lock(v *state.View) *index {
	x := state.Local[index](v)
	x.mu.Lock()
	if x.current != nil && v.Index() <= x.upTo {
		return x
	}
	if year := nextYear(); year != x.year || x.needsCompaction() {
		x.upTo, x.year = 0, year
	}
	changes := v.ChangesSince(x.upTo)
	if changes.All {
		x.current, x.words = newCatalog(), map[state.UserID]*library{}
	}
	if x.upTo = v.Index(); !changes.Empty() {
		items, gone := Affected(v, changes)
		x.updateVideos(v, items, gone)
		x.updateSongs(v, items, gone)
	}
	return x
}

func newCatalog() *Catalog {
	return &Catalog{
		videos: newSortedMap[state.MediaID, placed](), families: newSortedMap[string, *family](), shelves: map[shelfKey]*shelf{},
	}
}

// Version returns a number that changes whenever a video, an entry or a series does.
func (c *Catalog) Version() uint64 { return c.version }

// Video returns the video with the given ID, or nil.
func (c *Catalog) Video(id state.MediaID) *Video {
	p, _ := c.videos.Get(id)
	return p.video
}

// EntryOf returns the entry that has the video with the given ID, or nil.
func (c *Catalog) EntryOf(id state.MediaID) *Entry {
	p, _ := c.videos.Get(id)
	return p.entry
}

// Versions returns the versions of a video, including it, or nil if it has no others.
func (c *Catalog) Versions(id state.MediaID) []*Video {
	if p, ok := c.videos.Get(id); ok && len(p.entry.Videos) > 1 {
		return p.entry.VersionsOf(p.video)
	}
	return nil
}

// updateVideos publishes a catalog in which the given items are read again.
func (x *index) updateVideos(v *state.View, items []*state.Media, gone []state.Departure) {
	old := x.current
	now := map[state.MediaID]*Video{} // nil: no longer a video
	var read func(id state.MediaID, m *state.Media)
	read = func(id state.MediaID, m *state.Media) {
		was := old.videos.Len() > 0 && old.Video(id) != nil
		if _, done := now[id]; done || !was && (m == nil || m.Content.Kind != "video") {
			return
		}
		if now[id] = nil; m != nil && m.Content.Kind == "video" {
			now[id] = readVideo(v, m)
		}
		if !was {
			return
		}
		for _, other := range old.EntryOf(id).Videos {
			if other.follows == id {
				read(other.ID, v.Item(other.ID))
			}
		}
	}
	for _, m := range items {
		read(m.ID, m)
	}
	for _, d := range gone {
		read(d.File, v.Item(d.File))
	}
	members := map[string][]*Video{} // family key -> its new videos
	for id, video := range now {
		was := old.Video(id)
		if was.equal(video) {
			delete(now, id)
			continue
		}
		if was != nil {
			members[was.family] = members[was.family][:len(members[was.family])]
		}
		if video != nil {
			members[video.family] = append(members[video.family], video)
		}
	}
	if len(members) == 0 {
		return
	}
	next := &update{
		Catalog: &Catalog{videos: copyMap(old.videos), families: copyMap(old.families), shelves: maps.Clone(old.shelves), version: v.Index()},
		copied:  map[shelfKey]bool{},
	}
	var built []*family
	for key, videos := range members {
		if f, ok := old.families.Get(key); ok {
			next.remove(f)
			for _, e := range f.entries {
				for _, video := range e.Videos {
					if _, changed := now[video.ID]; !changed {
						videos = append(videos, video)
					}
				}
			}
		}
		built = append(built, newFamily(key, videos))
	}
	for _, f := range built {
		next.add(f)
	}
	x.current = next.Catalog
	x.indexFamilies(v, old, built)
}

// An update is a catalog that is not published yet.
type update struct {
	*Catalog
	copied map[shelfKey]bool // the shelves that it does not share with the previous one
}

func (u *update) shelf(owner state.UserID, kind string) *shelf {
	k := shelfKey{owner, kind}
	if !u.copied[k] {
		u.shelves[k], u.copied[k] = u.shelves[k].copy(), true
	}
	return u.shelves[k]
}

func (u *update) remove(f *family) {
	u.families.Delete(f.key)
	for e := range f.listed() {
		u.shelf(e.Owner, e.Kind).remove(e)
		for _, video := range e.Videos {
			u.videos.Delete(video.ID)
		}
	}
}

func (u *update) add(f *family) {
	if len(f.entries) > 0 {
		u.families.Set(f.key, f)
	}
	for e := range f.listed() {
		u.shelf(e.Owner, e.Kind).add(e)
		for _, video := range e.Videos {
			u.videos.Set(video.ID, placed{video, e, extentOf(video.Size, video.Duration)})
		}
	}
}
