package catalog

import (
	"iter"
	"slices"

	"malla/cluster/state"
)

// A Set is some entries that a user may see, with the series of those that are episodes.
type Set struct {
	entries []*Entry
	videos  map[*Video]bool
	series  map[string]bool // by key
}

// SetOf returns the entries that have one of some files. It skips other IDs.
func (r *Reader) SetOf(files iter.Seq[state.MediaID]) *Set {
	s := &Set{videos: map[*Video]bool{}, series: map[string]bool{}}
	for id := range files {
		e := r.EntryOf(id)
		if e == nil || s.Has(e) {
			continue
		}
		s.entries = append(s.entries, e)
		for _, video := range e.Videos {
			s.videos[video] = true
		}
		if e.Series != nil && !s.Has(e.Series) {
			s.entries, s.series[e.Series.Key] = append(s.entries, r.SeriesOf(e)), true
		}
	}
	return s
}

// Has reports whether the set has an entry of the same reader.
func (s *Set) Has(e *Entry) bool {
	if e.Kind == Series {
		return s.series[e.Key]
	}
	return s.videos[e.Main()]
}

// All yields the entries in no particular order.
func (s *Set) All() iter.Seq[*Entry] { return slices.Values(s.entries) }

// Entries returns the entries in a new slice, in no particular order.
func (s *Set) Entries() []*Entry { return slices.Clone(s.entries) }
