package library

import (
	"iter"
	"slices"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// checkLetter validates Query.Letter. alphabetical are the values of Sort that it works with.
func (l *listing) checkLetter(alphabetical ...string) error {
	switch {
	case l.Letter == "":
		return nil
	case len(l.Letter) != 1 || l.Letter[0] < 'a' || l.Letter[0] > 'z':
		return state.InvalidField("letter", "must be one letter from a to z")
	case len(alphabetical) == 0:
		return state.InvalidField("letter", "does not work with this list: leave it out")
	case !slices.Contains(alphabetical, l.Sort):
		return state.InvalidField("letter", "needs an alphabetical order: set sort to %s", alphabetical[0])
	}
	return nil
}

// startAtLetter is like checkLetter, and lets a list whose cursors are sort keys start at that letter.
func (l *listing) startAtLetter(alphabetical ...string) error {
	err := l.checkLetter(alphabetical...)
	if err == nil && l.Letter != "" && l.cursor == nil {
		l.cursor, l.counted = &cursor{At: []byte{l.Letter[0] - 1, 0xff}}, false // after all keys with the previous letter
	}
	return err
}

// fromLetter yields the entries, which are sorted by title, from Query.Letter on.
func (l *listing) fromLetter(entries iter.Seq[*catalog.Entry]) iter.Seq[*catalog.Entry] {
	if l.Letter == "" {
		return entries
	}
	l.counted = false
	return func(yield func(*catalog.Entry) bool) {
		entries(func(e *catalog.Entry) bool { return e.SortKey() < l.Letter || yield(e) })
	}
}
