package catalog

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// A LabelKind is a way to group videos across folders.
type LabelKind string

// The kinds of labels.
const (
	Genre      LabelKind = "genre"
	Person     LabelKind = "person"
	Collection LabelKind = "collection"
	Year       LabelKind = "year"
	AgeRating  LabelKind = "age rating"
)

// A Label is a genre, a person, a collection, a year or an age rating.
type Label struct {
	Kind    LabelKind
	Name    string   // as the oldest of its entries spells it
	Key     string   // see [LabelKey]
	Entries []*Entry // by year
}

// Details are the facts of a video or a series that only some lists select by.
type Details struct {
	People     string // separated by semicolons
	Collection string // as written
	AgeRating  string // see [sidecar.AgeLabel]
	Released   string // such as 2009-12-17; empty if the day is unknown
}

// Details returns the details of an entry's main version, or of a series.
func (e *Entry) Details() Details {
	if e.Kind == Series {
		return e.Main().seriesDetails.Value()
	}
	return e.Main().details.Value()
}

// LabelText returns an entry's labels of one kind. See [LabelNames].
func (e *Entry) LabelText(kind LabelKind) string {
	switch {
	case kind == Genre && e.Kind == Series:
		return e.Main().SeriesGenres
	case kind == Genre && e.Series == nil:
		return e.Main().Genres
	case kind == Person:
		return e.Details().People
	case kind == AgeRating:
		return e.Details().AgeRating
	case kind == Collection && e.Kind != Series && e.Series == nil:
		return e.Details().Collection
	case kind == Year && e.Year != 0:
		return strconv.Itoa(e.Year)
	}
	return ""
}

// LabelNames yields the names in a result of [Entry.LabelText].
func LabelNames(kind LabelKind, text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for text != "" {
			name, rest, _ := strings.Cut(text, ";")
			if kind != Genre && kind != Person {
				name, rest = text, ""
			}
			if name = strings.TrimSpace(name); name != "" && !yield(name) {
				return
			}
			text = rest
		}
	}
}

// LabelKey returns the text that all spellings of a label's name share.
func LabelKey(name string) string { return cmp.Or(state.Folded(name), name) }

// Labels returns the labels of one kind that the entries of the given kinds have, sorted by key. If wanted is not nil, it selects
// them by key.
func (r *Reader) Labels(kind LabelKind, wanted func(key string) bool, kinds ...string) (all []*Label) {
	byName, byKey := map[string]*Label{}, map[string]*Label{}
	for e := range r.All(Sort{Order: ByYear}, kinds...) {
		for name := range LabelNames(kind, e.LabelText(kind)) {
			l, known := byName[name]
			if !known {
				key := LabelKey(name)
				if l = byKey[key]; l == nil && (wanted == nil || wanted(key)) {
					l = &Label{Kind: kind, Name: name, Key: key}
					all, byKey[key] = append(all, l), l
				}
				byName[name] = l
			}
			if l != nil && (len(l.Entries) == 0 || l.Entries[len(l.Entries)-1] != e) {
				l.Entries = append(l.Entries, e)
			}
		}
	}
	slices.SortFunc(all, func(a, b *Label) int { return cmp.Compare(a.Key, b.Key) })
	return all
}

// HasCollections reports whether a film is in a collection.
func (r *Reader) HasCollections() bool {
	for e := range r.All(Sort{}, naming.Film) {
		if e.Main().Collection != "" {
			return true
		}
	}
	return false
}
