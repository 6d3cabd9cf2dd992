package metadata

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"malla/cluster/state"
	"malla/node/library"
)

// certainMatch returns the id of the only candidate that has the title and the year, or "". If none
// has that year, it may be off by one, because films open in different years in different countries.
func certainMatch(title string, year int, all []library.Candidate) string {
	all = only(all, func(c library.Candidate) bool { return hasTitle(c, title) })
	if year != 0 {
		near := only(all, func(c library.Candidate) bool { return c.Year >= year-1 && c.Year <= year+1 })
		all = prefer(near, func(c library.Candidate) bool { return c.Year == year })
	}
	if len(all) != 1 {
		return ""
	}
	return all[0].ID
}

func hasTitle(c library.Candidate, title string) bool {
	return sameTitle(title, c.Title) || sameTitle(title, c.OriginalTitle)
}

// A titleQuery is one search at TMDB.
type titleQuery struct {
	kind, title string
	year        int // 0 for any
}

// nearYears returns q and, if it has a year, the queries for the years before and after.
func (q titleQuery) nearYears() []titleQuery {
	if q.year == 0 {
		return []titleQuery{q}
	}
	return []titleQuery{q, {q.kind, q.title, q.year - 1}, {q.kind, q.title, q.year + 1}}
}

// titleAndYear matches "Home 2008" and "Home (2008)".
var titleAndYear = regexp.MustCompile(`^(.*?\S)(?:\s+((?:1[89]|20)\d\d)|\s*\(((?:1[89]|20)\d\d)\))$`)

// queriesFor returns the searches for what the owner of s has typed, the most promising first. A
// typed year replaces that of s.
func queriesFor(s library.Subject, typed string) []titleQuery {
	typed = cmp.Or(typed, s.Title)
	anyYear := titleQuery{s.Kind, typed, 0}
	switch parts := titleAndYear.FindStringSubmatch(typed); {
	case parts == nil || typed == s.Title:
		return slices.Compact(append(titleQuery{s.Kind, typed, s.Year}.nearYears(), anyYear))
	case parts[3] != "":
		return titleQuery{s.Kind, parts[1], yearOf(parts[3])}.nearYears()
	default: // the number may be a part of the title, as in "Blade Runner 2049"
		return append([]titleQuery{anyYear}, titleQuery{s.Kind, parts[1], yearOf(parts[2])}.nearYears()...)
	}
}

// exactTitlesFirst moves the candidates with the very title of a query to the front.
func exactTitlesFirst(all []library.Candidate, queries []titleQuery) []library.Candidate {
	var exact, others []library.Candidate
	for _, c := range all {
		if slices.ContainsFunc(queries, func(q titleQuery) bool { return hasTitle(c, q.title) }) {
			exact = append(exact, c)
		} else {
			others = append(others, c)
		}
	}
	return append(exact, others...)
}

func only[T any](all []T, fits func(T) bool) (some []T) {
	for _, one := range all {
		if fits(one) {
			some = append(some, one)
		}
	}
	return some
}

// prefer returns the elements that fit, or all if none does.
func prefer[T any](all []T, fits func(T) bool) []T {
	if some := only(all, fits); len(some) > 0 {
		return some
	}
	return all
}

// sameTitle ignores case, accents, spaces and punctuation, which file names often lack.
func sameTitle(a, b string) bool {
	plain := func(title string) string {
		return strings.Map(func(r rune) rune {
			if unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) {
				return r
			}
			return -1
		}, strings.ReplaceAll(state.Folded(title), "&", "and"))
	}
	return a == b || plain(a) != "" && plain(a) == plain(b)
}

var yearInDate = regexp.MustCompile(`\b(1[89]|2\d)\d\d\b`)

// yearOf returns the year of a date in any format, or 0.
func yearOf(date string) int {
	year, _ := strconv.Atoi(yearInDate.FindString(date))
	return year
}
