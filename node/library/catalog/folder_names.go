package catalog

import (
	"slices"
	"strings"
	"time"
	"unicode"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/cluster/state"
	"malla/node/library/classify"
	"malla/node/library/naming"
)

// nextYear returns the latest year that a name can mean as a release year.
func nextYear() int { return time.Now().Year() + 1 }

func parse(path string) naming.Title {
	t := parsePath(datedPath{path, nextYear()})
	t.Versions, t.IDs = slices.Clone(t.Versions), slices.Clone(t.IDs)
	return t
}

type datedPath struct {
	path     string
	nextYear int
}

// parsePath is cached because lists compare the path of each film with its .nfo file.
var parsePath = cached(func(p datedPath) naming.Title { return naming.Parse(p.path, p.nextYear) })

// What the names of folders say. Every file in a folder asks the same.
var (
	isSeason = cached(naming.IsSeason)
	isDisc   = cached(classify.IsDisc)

	isPart = cached(func(name string) bool { return classify.WholeFolder("Title/"+name) == "Title" })
	// seasonNamedBy returns the number of a season folder, or [naming.None].
	seasonNamedBy = cached(func(name string) int {
		if !naming.IsSeason(name) {
			return naming.None
		}
		return parse("Title/" + name + "/Episode 1.mkv").Season
	})
	// seriesNamedBy returns the series that a folder is named after, or "" for a name such as TV or Downloads.
	seriesNamedBy = cached(func(name string) string {
		const episode = "S01E01"
		if t := parse(name + "/" + episode + ".mkv"); t.Title != episode {
			return t.Title
		}
		return ""
	})
)

// IsPart reports whether a folder with this name can be a part of its parent, such as a disc.
func IsPart(folder string) bool { return isPart(folder) }

// cached returns a version of a pure function that remembers its latest results.
func cached[K comparable, T any](of func(K) T) func(K) T {
	const size = 1024
	cache, _ := lru.New[K, T](size) // fails only for a size below 1
	return func(name K) T {
		result, ok := cache.Get(name)
		if !ok {
			result = of(name)
			cache.Add(name, result)
		}
		return result
	}
}

// sameTitle reports whether two titles differ only in case, accents, spaces and punctuation.
func sameTitle(a, b string) bool {
	plain := func(title string) string {
		return strings.Map(func(r rune) rune {
			if unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) {
				return r
			}
			return -1
		}, state.Folded(title))
	}
	return a == b || plain(a) != "" && plain(a) == plain(b)
}
