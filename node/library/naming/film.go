package naming

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// isYearAt reports whether token i is a plausible release year.
func (r *parser) isYearAt(i int) bool {
	n, ok := r.number(i, 4)
	return ok && n >= 1888 && n <= r.nextYear && !r.tokens[i].glued && r.runEnd(i) == i+1
}

// yearIn returns the index of the year among the tokens [from, to), or none. It prefers a year in
// brackets, otherwise the last one. An unbracketed year at the start is part of the title.
func (r *parser) yearIn(from, to int) (at int) {
	at = none
	for i := from; i < to; i++ {
		if !r.isYearAt(i) {
			continue
		}
		if in := r.tokens[i].bracket; in != none {
			if in == r.tokens[i].from-1 {
				return i
			}
			continue
		}
		if i == from {
			continue
		}
		at = i
		if i+1 < to && (r.dash(i+1) || r.gap(i+1) == "-" && r.isYearAt(i+1)) {
			return at // Film 1997 - Group 2019, Show 1993-2004
		}
	}
	return at
}

// film parses a title, its year and the versions that follow.
func (r *parser) film(from, to int) Title {
	read := Title{Kind: Film, Season: None, Episode: None, Last: None}
	if from >= len(r.tokens) {
		read.Title = r.name
		return read
	}
	noise := max(r.runEnd(from), r.noiseFrom(from)) // if the name is all noise, its first word is the title
	end, whole := min(to, noise), to == len(r.tokens) || r.part > 0 && to == r.partAt
	if from+1 < end {
		first, dashed := r.tokens[from], r.dash(from+1)
		if r.isYearAt(from) && (dashed || first.bracket == first.from-1 && first.bracket != none) { // 1995 - Heat, (1995) Heat
			read = r.film(from+1, to)
			read.Year = first.num
			return read
		}
		if r.digits(from) == 2 && r.isZeroPadded(from) && first.num > 0 && (dashed || r.gap(from+1) == ". ") {
			return r.film(from+1, to) // 01 - Heat
		}
	}
	year, stop := r.yearIn(from, end), end
	if year != none {
		read.Year, stop = r.tokens[year].num, year
	} else if whole {
		if late := r.yearIn(end, to); late != none && r.tokens[late].bracket == none {
			read.Year = r.tokens[late].num // Heat 480p 1995
		}
	}
	for i := from + 1; i < stop; i++ {
		if r.isTag(from, i, stop) || whole && stop < len(r.tokens) && r.isOtherTitle(from, i, stop) {
			stop = i
		}
	}
	if stop == noise {
		stop = max(r.runEnd(from), r.withoutFlags(from, stop))
	} else if year != none {
		stop = r.withoutCut(from, stop)
		for released := noise < len(r.tokens) && !strings.Contains(r.raw, " "); released &&
			stop > from+1 && languages[r.word(stop-1)] && r.word(stop-1) != "english"; {
			stop-- // Heat.German.1995.BDRip
		}
	}
	read.Title = articleFirst(r.between(from, stop))
	if r.tokens[from].from > 1 && strings.HasPrefix(read.Title, "[") && strings.HasSuffix(read.Title, "]") {
		read.Title = read.Title[1 : len(read.Title)-1] // [Group][Title][01]
	}
	read.Versions = r.versions(stop, to, year)
	if year != none {
		read.Subject = r.subject(year+1, end, r.nextYear-read.Year)
	}
	return read
}

// subject returns [Title.Subject] for the tokens [from, to) of a film that is at most age years old.
func (t *text) subject(from, to, age int) string {
	var words []string
	for i := from; i < to; i++ {
		switch word := t.word(i); {
		case cuts[word], cutSuffixes[word], word == "redux", strings.HasSuffix(word, "fassung"):
			return ""
		case t.tokens[i].bracket == none && !t.tokens[i].glued && !t.isFlag(i) && !languages[word]:
			words = append(words, t.run(i))
		}
	}
	if isEdition(words, age) {
		return ""
	}
	return strings.Join(words, " ")
}

// isEdition reports whether words name only an edition, such as Criterion Collection or 25th Anniversary, but not Special Day.
// An anniversary that the film has not reached is somebody else's.
func isEdition(words []string, age int) (named bool) {
	for _, word := range words {
		suffix := strings.TrimLeft(word, "0123456789")
		years, _ := strconv.Atoi(strings.TrimSuffix(word, suffix))
		switch {
		case cutPrefixes[word]:
			named = true
		case word == "collection", word == "the" && len(words) > 2, ordinals[suffix] && years <= age:
		default:
			return false
		}
	}
	return named
}

// isOtherTitle reports whether token i starts an alternative title: Die Blecheule (Tin Owl)
// (1987).
func (t *text) isOtherTitle(from, i, end int) bool {
	in := t.tokens[i].bracket
	return in != none && in != t.tokens[from].bracket && t.name[in] == '(' && t.bracketEnd(i) > i+1 && t.bracketEnd(i) >= end
}

// versions returns the cuts and resolutions named after the title.
func (t *text) versions(from, to, year int) (all []string) {
	for i := from; i < to; i++ {
		if year != none && i == year+1 && t.dash(i) && !t.isNoise(i) {
			return append(all, t.between(i, to))
		}
		if t.tokens[i].glued {
			continue
		}
		run := t.name[t.tokens[i].from:t.tokens[t.runEnd(i)-1].to]
		unit := t.word(i + 1)
		_, height := t.number(i, 4)
		switch {
		case cutPrefixes[t.word(i)] && cutSuffixes[t.word(i+1)]:
			run = strings.Trim(t.between(i, i+2), "()[]{}")
		case cuts[t.run(i)], t.run(i) == "4k":
		case height && t.runEnd(i) == i+2 && t.digits(i) >= 3 && (unit == "p" || unit == "i"):
		default:
			continue
		}
		if !slices.Contains(all, run) {
			all = append(all, run)
		}
	}
	return all
}

var articles = set(`the a an le la les l' der die das el los las il lo i gli de het`)

// articleFirst moves a trailing article to the front: "Matrix, The" becomes "The Matrix".
func articleFirst(title string) string {
	comma := strings.LastIndexByte(title, ',')
	if comma < 1 {
		return title
	}
	if article := strings.TrimSpace(title[comma+1:]); articles[strings.ToLower(article)] {
		return article + " " + title[:comma]
	}
	return title
}

// keyOf returns title without case, accents and punctuation, for comparison.
func keyOf(title string) string {
	for i := range len(title) {
		if title[i] >= 0x80 {
			title = norm.NFD.String(title)
			break
		}
	}
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return none
	}, title)
}
