package sidecar

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const highestAge = 21 // years; also the age of banned films

// Age returns the minimum age in years that a rating such as FSK 12, DE:12 or PG-13 stands for. Of a
// list, such as "DE:12 / US:R", the strictest counts, and parts that are [IsUnrated] are ignored.
//
// ok is false if there is no rating, or if any part is not understood. The one exception is a part that
// may be another spelling of an understood rating of the same country.
func Age(rating string) (years int, ok bool) {
	part := decidingPart(rating)
	return part.years, part.understood
}

// IsUnrated reports whether a text is empty or only says that there is no rating: NR, N/A, US:Not Rated.
// A text that is neither unrated nor understood by [Age] may stand for any age.
func IsUnrated(rating string) bool {
	return !slices.ContainsFunc(ratingParts(rating), func(p ratingPart) bool { return !p.unrated })
}

// AgeLabel returns a rating in the short form that is shown to users: R for Rated R. Of a list, it takes
// the part that [Age] uses, or the one that Age does not understand.
func AgeLabel(rating string) string { return decidingPart(rating).label }

// A ratingPart is one rating of a list.
type ratingPart struct {
	label      string
	country    string // ISO 3166 code; empty if the part names none
	name       string // the rating without its country
	years      int
	understood bool
	unrated    bool
}

// decidingPart returns the first part of a list that is not understood, or else the strictest.
func decidingPart(list string) (deciding ratingPart) {
	parts := ratingParts(list)
	ages := map[string]int{} // country -> its strictest understood rating
	for i, p := range parts {
		if i == 0 || p.understood && (!deciding.understood || p.years > deciding.years) {
			deciding = p
		}
		if p.understood && p.country != "" {
			ages[p.country] = max(ages[p.country], p.years)
		}
	}
	for _, p := range parts {
		if years, rated := ages[p.country]; !p.understood && !p.unrated && (!rated || p.looksStricterThan(years)) {
			return p
		}
	}
	return deciding
}

var digitRuns = regexp.MustCompile(`\d+`)

// looksStricterThan reports whether a part that is not understood has a higher number in it, or is a
// stricter rating of any country. Such a part is not just another spelling.
func (p ratingPart) looksStricterThan(years int) bool {
	for _, digits := range digitRuns.FindAllString(p.name, -1) {
		if n, err := strconv.Atoi(digits); err != nil || n > years {
			return true
		}
	}
	_, highest, _ := agesAnywhere(ratingKey(p.name))
	return highest > years
}

var (
	listSeparator = regexp.MustCompile(` /|/ |\|`)
	// Commas and slashes also occur inside ratings (M/12), in reasons and in scores (7,5).
	weakSeparators = []string{";", ",", "/"}
	onlyNumbers    = regexp.MustCompile(`^[\d.,/]+$`)
	ratingReasons  = regexp.MustCompile(`(?i) for `)
)

func ratingParts(list string) (parts []ratingPart) {
	for _, text := range listSeparator.Split(oneLine(list), -1) {
		parts = append(parts, splitRating(text, "", weakSeparators)...)
	}
	return parts
}

// splitRating reads text as one rating if it can, and else as a list with the first of the separators
// that it has. country is that of the part before.
func splitRating(text, country string, separators []string) (parts []ratingPart) {
	whole := readRating(text, country)
	if whole.understood || whole.unrated || onlyNumbers.MatchString(whole.name) {
		return []ratingPart{whole}
	}
	if at := ratingReasons.FindStringIndex(text); at != nil {
		if first := readRating(text[:at[0]], country); first.understood {
			return append([]ratingPart{first}, ratingsInReasons(text[at[1]:])...)
		}
	}
	i := slices.IndexFunc(separators, func(s string) bool { return strings.Contains(text, s) })
	if i < 0 {
		return []ratingPart{whole}
	}
	for piece := range strings.SplitSeq(text, separators[i]) {
		parts = append(parts, splitRating(piece, country, separators[i+1:])...)
		if last := parts[len(parts)-1]; last.country != "" {
			country = last.country
		}
	}
	return parts
}

// ratingsInReasons returns the ratings that follow the reasons of another: "peril, language; US:R".
func ratingsInReasons(reasons string) (parts []ratingPart) {
	for piece := range strings.FieldsFuncSeq(reasons, func(r rune) bool { return slices.Contains(weakSeparators, string(r)) }) {
		if p := readRating(ratingReasons.Split(piece, 2)[0], ""); p.understood || p.country != "" {
			parts = append(parts, p)
		}
	}
	return parts
}

var (
	ratedPrefix = regexp.MustCompile(`(?i)^rated(?: ?: ?| |$)`)
	// ratingRemark matches the remarks that IMDb adds and that do not change the age.
	ratingRemark = regexp.MustCompile(`(?i) ?\((?:(?:certificate|no\.|pca) [^()]*|(?:original|video|dvd|tv|re-?) ?rat(?:ing|ed)|` +
		`(?:un)?cut|(?:19|20)\d\d|alberta|british columbia|manitoba|nova scotia|ontario|qu[eé]bec)\)`)
)

// readRating reads a single rating. If it names no country, it may be of the country before.
func readRating(text, countryBefore string) ratingPart {
	text = strings.TrimSpace(text)
	p := ratingPart{name: ratedPrefix.ReplaceAllString(ratingRemark.ReplaceAllString(text, ""), "")}
	p.label = p.name
	if at := strings.IndexAny(p.name, ":-"); at > 0 {
		if p.country = countryOf(p.name[:at]); p.country != "" {
			hasColon := p.name[at] == ':'
			p.name = ratedPrefix.ReplaceAllString(strings.TrimSpace(p.name[at+1:]), "")
			if hasColon {
				p.label = p.name
			}
		}
	}
	if p.unrated = slices.Contains(unratedKeys, ratingKey(p.name)); p.unrated {
		return p
	}
	p.years, p.understood = ageIn(p.country, p.name)
	if p.country == "" && countryBefore != "" {
		if years, ok := ageIn(countryBefore, p.name); ok {
			p.years, p.understood = max(p.years, years), true
		}
	}
	if !p.understood {
		p.label = text
	}
	return p
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
