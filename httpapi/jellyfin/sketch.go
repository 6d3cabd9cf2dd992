package jellyfin

import (
	"iter"
	"slices"

	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// typesOfKinds is the inverse of kindsOfTypes.
var typesOfKinds = map[string]string{
	naming.Film: typeMovie, catalog.Series: typeSeries, naming.Episode: typeEpisode, naming.HomeVideo: typeVideo,
}

// sketches yields entries that have only what filters and sort orders read, which takes no lookup. Each is valid until the next.
func sketches(some iter.Seq[*catalog.Entry]) iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		e := &entry{isSketch: true}
		for of := range some {
			e.itemType, e.year, e.of = typesOfKinds[of.Kind], of.Year, of
			if !yield(e) {
				return
			}
		}
	}
}

// title returns the name of an entry, even of a sketch.
func (e *entry) title() string {
	switch {
	case !e.isSketch:
		return e.name
	case e.itemType == typeEpisode:
		return episodeName(e.of.Main())
	}
	return e.of.Main().Title.Title
}

// described returns the title of an entry's video, even for a sketch.
func (e *entry) described() *naming.Title {
	if e.isSketch {
		return &e.of.Main().Title
	}
	return &e.video.Title
}

// withUserData returns the whole entry for a sketch, or nil if the caller has never played or marked it.
func (c *call) withUserData(e *entry) *entry {
	switch {
	case !e.isSketch:
		return e
	case c.used().Has(e.of):
		return c.entryOf(e.of)
	}
	return nil
}

// used returns what the caller has played or marked.
func (c *call) used() *catalog.Set {
	t := c.videos()
	if t.used == nil {
		files := slices.Collect(c.Library().Used())
		for _, series := range c.Library().FavouriteSeries(t.Reader) {
			files = append(files, series.Main().ID)
		}
		t.used = t.SetOf(slices.Values(files))
	}
	return t.used
}
