package naming

import (
	"strconv"
	"strings"
)

// bareRules find an episode by a bare number. Such a number may also be part of a title, so the
// surrounding words and folders decide. The first rule that matches wins.
var bareRules = []func(*parser) (marker, bool){
	(*parser).onlyNumber, (*parser).dottedPair, (*parser).leadingPair, (*parser).leading, (*parser).afterDash,
	(*parser).inBrackets, (*parser).afterSeries, (*parser).trailing, (*parser).partOfSeries,
}

func (r *parser) bareNumber() (h marker, found bool) {
	if r.place.library == filmLibrary && !r.inSeason() && !r.grouped {
		return h, false
	}
	for _, rule := range bareRules {
		if h, found := rule(r); found {
			return h, true
		}
	}
	return h, false
}

// isNumber parses token i as a standalone number, with an optional version suffix: 07, 1071v2.
func (r *parser) isNumber(i int) (n int, ok bool) {
	if n, ok = r.number(i, 4); !ok || r.tokens[i].glued {
		return none, false
	}
	end := r.runEnd(i)
	switch r.word(i + 1) {
	case "v": // 07v2
		return n, end == i+1 || end == i+3
	case "a", "b", "c": // 07b
		return n, end <= i+2
	}
	return n, end == i+1
}

// isZeroPadded reports whether token i has a leading zero: 07.
func (r *parser) isZeroPadded(i int) bool { return r.digits(i) > 1 && r.word(i)[0] == '0' }

// numberAt interprets the number at token i as an episode.
func (r *parser) numberAt(i int) (marker, bool) {
	n, _ := r.isNumber(i)
	h := r.extendRange(marker{from: i, to: r.runEnd(i), season: r.place.season, episode: n})
	if again, ok := r.number(h.to, 2); ok && n > 100 && again == n%100 && r.tokens[h.to].bracket != none {
		h.season, h.episode, h.last, h.to = n/100, again, again, h.to+1 // 407 (07)
		return h, true
	}
	if season, episode, ok := splitSeasonEpisode(n, r.digits(i), r.place.season); ok && !r.grouped && h.last == n && (r.inSeason() || !r.dash(i)) {
		h.season, h.episode, h.last = season, episode, episode
	}
	return h, true
}

// splitSeasonEpisode interprets 208 as season 2, episode 8. known is the season from the folders, or none.
func splitSeasonEpisode(n, digits, known int) (season, episode int, ok bool) {
	season, episode = n/100, n%100
	return season, episode, digits >= 3 && season > 0 && episode > 0 && (known == none && episode < 40 || known == season)
}

// onlyNumber matches "Show/02".
func (r *parser) onlyNumber() (h marker, found bool) {
	n, ok := r.isNumber(r.from)
	if !ok || r.runEnd(r.from) < len(r.tokens) || r.digits(r.from) > 3 || r.place.title == "" || strconv.Itoa(n) == r.place.key {
		return h, false
	}
	_, _, parts := splitSeasonEpisode(n, r.digits(r.from), none)
	if r.inSeason() || r.isZeroPadded(r.from) || r.place.library == seriesLibrary || parts && r.place.year == 0 {
		return r.numberAt(r.from)
	}
	return h, false
}

// dottedPair matches "Show/1.05 Name".
func (r *parser) dottedPair() (h marker, found bool) {
	for i := r.from; i+1 < len(r.tokens) && r.year == none; i++ {
		season, ok := r.number(i, 2)
		episode, also := r.number(i+1, 2)
		if !ok || !also || r.tokens[i].glued || r.digits(i+1) != 2 || r.runEnd(i+1) != i+2 {
			continue
		}
		if r.tokens[i].bracket != none && r.bracketEnd(i) == i+2 && r.gap(i+1) == "." && r.name[r.tokens[i].bracket] == '[' {
			return marker{from: i, to: i + 2, season: season, episode: episode, last: episode}, true // Show [1.05]
		}
		if i+1 >= r.end {
			continue
		}
		first := i == r.from && r.place.title != "" && (!r.inSeason() || r.place.season == season) && strings.HasPrefix(r.raw, r.word(i)+"."+r.word(i+1))
		if first || r.gap(i+1) == "." && r.isZeroPadded(i+1) && i > r.from {
			return marker{from: i, to: i + 2, season: season, episode: episode, last: episode}, true
		}
	}
	return h, false
}

// leadingPair matches "TV/4-07 - Name".
func (r *parser) leadingPair() (h marker, found bool) {
	season, ok := r.number(r.from, 2)
	episode, also := r.number(r.from+1, 2)
	if !ok || !also || r.inSeason() || r.place.library != seriesLibrary || r.gap(r.from+1) != "-" ||
		r.digits(r.from+1) != 2 || r.from+2 < r.end && !r.dash(r.from+2) {
		return h, false
	}
	return marker{from: r.from, to: r.from + 2, season: season, episode: episode, last: episode}, true
}

// leading matches "02 - Name", "02. Name" and "02 Show".
func (r *parser) leading() (h marker, found bool) {
	i := r.from
	if _, ok := r.isNumber(i); !ok || i >= r.end || r.isYearAt(i) || r.word(i) == r.place.key {
		return h, false
	}
	next, long := r.runEnd(i), r.digits(i) > 1
	marked := next >= r.end || r.dash(next) || r.gap(next) == ". " || r.gap(next) == ") " || r.gap(next) == "-"
	switch {
	case r.inSeason():
		found = marked || r.isZeroPadded(i)
	case next >= r.end || !long:
	case r.grouped:
		_, later := r.afterDash()
		found = r.isZeroPadded(i) && !later
	case r.place.key != "" && keyOf(r.film(next, len(r.tokens)).Title) == r.place.key:
		found = true
	case marked:
		found = r.digits(i) == 3 && r.isZeroPadded(i) || r.place.title != "" && r.place.year == 0 && r.year == none
	}
	if !found {
		return h, false
	}
	return r.numberAt(i)
}

// afterDash matches "Show - 07" and "Show - 07 - Name".
func (r *parser) afterDash() (h marker, found bool) {
	unsure := none
	for i := r.from + 1; i < len(r.tokens); i++ {
		n, ok := r.isNumber(i)
		if !ok || !r.dash(i) || r.isYearAt(i) || i >= r.noise && (r.tokens[i].bracket != none || r.tokens[i-1].bracket == none || !r.isZeroPadded(i)) {
			continue
		}
		next := r.extendRange(marker{to: r.runEnd(i), episode: n}).to
		if r.year >= i && !r.grouped && r.place.library != seriesLibrary && r.digits(i) == 1 {
			break // Film - 2 (2013)
		}
		if next >= r.end || r.tokens[next].bracket != none || r.dash(next) && r.digits(i) > 1 {
			return r.numberAt(i)
		}
		if unsure == none && (r.inSeason() || r.grouped || r.isZeroPadded(i) || r.place.library == seriesLibrary && r.digits(i) > 1) {
			unsure = i
		}
	}
	if unsure == none {
		return h, false
	}
	return r.numberAt(unsure)
}

// inBrackets matches "[Group] Show [07]".
func (r *parser) inBrackets() (h marker, found bool) {
	for i := r.from + 1; i < len(r.tokens); i++ {
		in := r.tokens[i].bracket
		if _, ok := r.isNumber(i); !ok || in == none || r.name[in] != '[' && !r.grouped ||
			in == r.tokens[i-1].bracket || r.bracketEnd(i) != r.runEnd(i) || r.isYearAt(i) {
			continue
		}
		if r.grouped || r.inSeason() || r.isZeroPadded(i) {
			return r.numberAt(i)
		}
	}
	return h, false
}

// afterSeries matches "Show/Show 102 Name".
func (r *parser) afterSeries() (h marker, found bool) {
	for i := r.from + 1; i < r.end && r.place.key != "" && r.year == none; i++ {
		if _, ok := r.isNumber(i); ok && r.digits(i) > 1 && !r.isYearAt(i) && keyOf(r.between(r.from, i)) == r.place.key {
			return r.numberAt(i)
		}
	}
	return h, false
}

var movieWords = set(`movie film vol volume`)

// trailing matches "[Group] Show 07", "Season 1/Show 07" and "Show 208 HDTV".
func (r *parser) trailing() (h marker, found bool) {
	for i := r.end - 1; i > r.from; i-- {
		if _, ok := r.isNumber(i); ok && !r.isOfTitle(i) && (r.isLast(i) || r.isSeasonEpisode(i) ||
			r.digits(i) == 2 && r.isZeroPadded(i) && (r.inSeason() || r.grouped || r.year == none && r.isReleased(i))) {
			return r.numberAt(i)
		}
	}
	if _, ok := r.isNumber(r.from); ok && r.inSeason() && r.from < r.end && !r.isYearAt(r.from) {
		return r.numberAt(r.from)
	}
	return h, false
}

// isOfTitle reports whether the number at token i belongs to something else: 1995, Movie 2, Vol.3,
// or the second number of 05-06, 101 102 and 05.5.
func (r *parser) isOfTitle(i int) bool {
	if r.isYearAt(i) || r.tokens[i].bracket != none || r.gap(i) == "." || partWords[r.word(i-1)] ||
		movieWords[r.word(i-1)] && r.digits(i) < 3 && !r.isZeroPadded(i) {
		return true
	}
	before, ok := r.isNumber(i - 1)
	return ok && i-1 > r.from && (r.gap(i) == "-" || before == r.tokens[i].num-1 || r.digits(i) == 1 && strings.Contains(r.raw, r.word(i-1)+"."+r.word(i)))
}

// isReleased reports whether token i is followed by noise, or by more words in a name without
// spaces.
func (r *parser) isReleased(i int) bool {
	next := r.runEnd(i)
	return next < len(r.tokens) && (next == r.end || !strings.Contains(r.raw, " "))
}

// isLast reports whether the number at token i ends the title and its context makes it an episode.
func (r *parser) isLast(i int) bool {
	n := r.tokens[i].num
	all := r.extendRange(marker{to: r.runEnd(i), episode: n})
	if all.to < r.end {
		return false
	}
	_, _, parts := splitSeasonEpisode(n, r.digits(i), none)
	switch long := r.digits(i) > 1; {
	case r.grouped, parts && r.hasTV():
		return true
	case r.inSeason(), r.place.library == seriesLibrary:
		return long || keyOf(r.between(r.from, i)) == r.place.key
	case all.last > n: // Show 13-15 [720p]
		return r.noise < len(r.tokens) && r.anyYear() == none
	default:
		return long && r.end < len(r.tokens) && strings.HasPrefix(r.word(r.end), "vost")
	}
}

// isSeasonEpisode reports whether token i combines season and episode: 0208, 2005 208, show_208, or 208
// between words.
func (r *parser) isSeasonEpisode(i int) bool {
	n, next := r.tokens[i].num, r.runEnd(i)
	if _, _, ok := splitSeasonEpisode(n, r.digits(i), none); !ok {
		return false
	}
	if r.digits(i) == 4 && r.isZeroPadded(i) || i-1 > r.from && r.isYearAt(i-1) {
		return true
	}
	between := next < r.end && r.gap(next)[0] == ' ' || next == len(r.tokens) && !strings.Contains(r.raw, " ")
	return between && r.digits(i) == 3 && n%100 <= 30 && r.anyYear() == none && !articles[r.word(i-1)]
}

var (
	partWords = set(`part pt teil partie parte del deel часть`)
	written   = map[string]int{"one": 1, "two": 2, "three": 3, "four": 4, "five": 5, "six": 6, "seven": 7, "eight": 8,
		"first": 1, "second": 2, "third": 3, "fourth": 4, "fifth": 5}
)

// partOfSeries matches "Show Part 2 HDTV".
func (r *parser) partOfSeries() (h marker, found bool) {
	i := r.end - 1
	if i-1 <= r.from || !partWords[r.word(i-1)] || r.anyYear() != none || r.place.library != seriesLibrary && !r.hasTV() {
		return h, false
	}
	n, ok := r.number(i, 2)
	if !ok {
		n, ok = written[r.word(i)]
	}
	return marker{from: i - 1, to: i + 1, season: r.seasonOrFirst(), episode: n, last: n}, ok
}
