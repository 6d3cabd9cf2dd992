package catalog

import (
	"crypto/sha256"
	"encoding/base32"
	"iter"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// FilmIDLen is the length of a film's ID. That of a new film is the start of the ID of its first file.
const FilmIDLen = 16

// attemptMark separates a number from the year in the ID of a series whose first choice was taken.
const attemptMark = "\x02"

// withKey returns the film or series with the given key, or nil.
func (c *Catalog) withKey(kind state.WorkKind, key string) *Entry {
	owner, title, _, _ := decodeKey(key)
	of := naming.Film
	if kind == state.SeriesWork {
		of = naming.Episode
	}
	f, ok := c.families.Get(string(owner) + "\x00" + of + "\x00" + title)
	if !ok {
		return nil
	}
	entries := f.entries
	if kind == state.SeriesWork {
		entries = f.series
	}
	for _, e := range entries {
		if e.Key == key {
			return e
		}
	}
	return nil
}

// SeriesWithKey returns the series that has an [Entry.Key], or nil.
func (c *Catalog) SeriesWithKey(key string) *Entry { return c.withKey(state.SeriesWork, key) }

// workOf returns the film or series that an entry is or belongs to, or nil.
func (e *Entry) workOf() (*Entry, state.WorkKind) {
	switch {
	case e == nil:
	case e.Kind == naming.Film:
		return e, state.FilmWork
	case e.Kind == naming.Episode:
		return e.Series, state.SeriesWork
	case e.Kind == Series:
		return e, state.SeriesWork
	}
	return nil, ""
}

// AllVideos yields the videos of an entry, or of all episodes of a series.
func (e *Entry) AllVideos() iter.Seq[*Video] {
	return func(yield func(*Video) bool) {
		if e == nil {
			return
		}
		for _, v := range e.Videos {
			if !yield(v) {
				return
			}
		}
		for _, episode := range e.Episodes {
			for _, v := range episode.Videos {
				if !yield(v) {
					return
				}
			}
		}
	}
}

// grouping returns how videos form films or series.
func (c *Catalog) grouping(v *state.View, kind state.WorkKind) state.Grouping {
	keyOf := func(m *state.Media) string {
		if work, is := c.EntryOf(m.ID).workOf(); is == kind {
			return work.Key
		}
		return ""
	}
	g := state.Grouping{View: v, Kind: kind, KeyOf: keyOf, NewID: newSeriesID, KeyIn: keyInSeriesID}
	g.Items = func(key string) iter.Seq[*state.Media] {
		return func(yield func(*state.Media) bool) {
			for video := range c.withKey(kind, key).AllVideos() {
				if m := v.Item(video.ID); m != nil && !yield(m) {
					return
				}
			}
		}
	}
	if kind == state.FilmWork {
		g.NewID = c.newFilmID
		g.KeyIn = func(id string) string {
			if m, ok := v.MediaByIDPrefix(id); ok && id != "" {
				return keyOf(&m)
			}
			return ""
		}
	}
	return g
}

func newSeriesID(key string, attempt int) string {
	if attempt == 0 {
		return key
	}
	owner, title, year, _ := decodeKey(key)
	return encodeKey(owner, title, year+attemptMark+strconv.Itoa(attempt))
}

func keyInSeriesID(id string) string {
	owner, title, year, ok := decodeKey(id)
	if !ok {
		return ""
	}
	year, _, _ = strings.Cut(year, attemptMark)
	return encodeKey(owner, title, year)
}

func (c *Catalog) newFilmID(key string, attempt int) string {
	var oldest *Video
	for v := range c.withKey(state.FilmWork, key).AllVideos() {
		if oldest == nil || compareAge(v, oldest) < 0 {
			oldest = v
		}
	}
	if oldest != nil && attempt == 0 {
		return string(oldest.ID[:min(len(oldest.ID), FilmIDLen)])
	}
	sum := sha256.Sum256([]byte(key + " " + strconv.Itoa(attempt)))
	return base32.StdEncoding.EncodeToString(sum[:])[:FilmIDLen]
}

// IDOf returns the permanent ID of a film or a series, or of the series of an episode. It returns "" for other entries.
func (c *Catalog) IDOf(v *state.View, e *Entry) string {
	if e == nil {
		return ""
	}
	return c.IDWith(v, e, v.Item(e.main.ID))
}

// IDWith is like IDOf, but faster for a caller that has one of the entry's files. That may be nil.
func (c *Catalog) IDWith(v *state.View, e *Entry, file *state.Media) string {
	switch work, kind := e.workOf(); {
	case work == nil:
		return ""
	case file == nil:
		return c.grouping(v, kind).ID(work.Key)
	default:
		return c.grouping(v, kind).IDOf(file, work.Key)
	}
}

// SeasonID returns the permanent ID of a season, given that of its series.
func SeasonID(series string, season int) string { return series + "." + strconv.Itoa(season) }

// Film returns the film with the given ID, or nil.
func (c *Catalog) Film(v *state.View, id string) *Entry {
	return c.withKey(state.FilmWork, c.grouping(v, state.FilmWork).Key(id))
}

// IsSeriesID reports whether a text has the form of the ID of a series.
func IsSeriesID(id string) bool { return keyInSeriesID(id) != "" }

// Series returns the series with the given ID, or nil.
func (r *Reader) Series(id string) *Entry {
	if key := r.grouping(r.view, state.SeriesWork).Key(id); key != "" {
		if s := r.withKey(state.SeriesWork, key); s != nil {
			return r.Visible(s)
		}
	}
	if _, recorded := r.view.Work(state.RefOfWork(id)); recorded {
		return nil
	}
	return r.seriesCalled(id)
}

// seriesCalled finds a series for an ID without a record, as below [state.CatalogLevel], by the title in that ID.
// The year may have changed since, and so may the title if an .nfo file gives one.
func (r *Reader) seriesCalled(id string) (found *Entry) {
	owner, title, _, ok := decodeKey(id)
	series := r.shelves[shelfKey{owner, Series}]
	if !ok || series == nil {
		return nil
	}
	for s := range series.all(Sort{}) {
		if s = r.Visible(s); s == nil {
			continue
		}
		if keyTitle(s.main.Title.Title) == title {
			return s
		}
		if m := r.File(s.main); found == nil && m != nil && keyTitle(parse(r.view.PathOf(m)).Title) == title {
			found = s
		}
	}
	return found
}
