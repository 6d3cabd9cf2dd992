package catalog

import (
	"path"
	"regexp"
	"strings"
	"sync"

	"malla/cluster/state"
)

// bookPattern matches the genres and folder names that mark audiobooks.
var bookPattern = regexp.MustCompile(`(?i)audio ?books?\b|h(?:ö|oe)rb(?:uch|ücher|uecher)|audiolibros?\b`)

// IsBook reports whether m is an audiobook or a part of one.
func IsBook(v *state.View, m *state.Media) bool {
	return isBookFile(m) || m.Content.Kind == "audio" && namesBooks(v.PathOfFolder(m.Folder))
}

// isBookFile is like IsBook, but ignores the folders.
func isBookFile(m *state.Media) bool {
	mayHaveGenre := m.Matches([]string{"audio"}) || m.Matches([]string{"rbu"}) // faster than parsing the tags
	return m.Content.Kind == "audio" && (strings.EqualFold(path.Ext(m.FileName()), ".m4b") || mayHaveGenre && namesBooks(m.Song().Genre))
}

func namesBooks(text string) bool {
	lower := strings.ToLower(text)
	return (strings.Contains(lower, "audio") || strings.Contains(lower, "rb")) && bookPattern.MatchString(text)
}

// BookFinder returns a version of [IsBook] that checks each folder only once. It is safe for
// concurrent use.
func BookFinder(v *state.View) func(*state.Media) bool {
	var folders sync.Map // id -> whether it has books
	return func(m *state.Media) bool {
		has, known := folders.Load(m.Folder)
		if !known {
			has = namesBooks(v.PathOfFolder(m.Folder))
			folders.Store(m.Folder, has)
		}
		return has == true && m.Content.Kind == "audio" || isBookFile(m)
	}
}
