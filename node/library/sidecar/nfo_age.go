package sidecar

import (
	"cmp"
	"slices"
	"strings"
)

// ratingFields are the elements with an age rating. Each overrides those behind it.
var ratingFields = []string{"customrating", "mpaa", "certification"}

func isRatingField(name string) bool { return slices.Contains(ratingFields, name) }

// ageRating returns all age ratings that count, as a list for [Age].
func (f *nfoFile) ageRating() string {
	if len(f.records) == 0 {
		return ""
	}
	var all []string
	handled := map[*element]bool{}
	for _, record := range f.records {
		overridden := false
		for _, name := range ratingFields {
			rated := false
			for _, e := range record.children {
				if e.name != name {
					continue
				}
				if handled[e] = true; !overridden {
					text := e.ratingText()
					all, rated = append(all, text), rated || !IsUnrated(text)
				}
			}
			// In a damaged file, the override may belong to another episode.
			overridden = overridden || rated && !f.damaged
		}
	}
	return joinRatings(append(all, f.top.ratingsExcept(handled)...))
}

// ratingsExcept returns the age ratings of all other descendants of e. Broken markup can put them anywhere.
func (e *element) ratingsExcept(handled map[*element]bool) (all []string) {
	for _, c := range e.children {
		if isRatingField(c.name) && !handled[c] {
			all = append(all, c.ratingText())
		}
		all = append(all, c.ratingsExcept(handled)...)
	}
	return all
}

// ratingText returns the text of an age rating. If it cannot be read in full, the result is not understood.
func (e *element) ratingText() string {
	text := oneLine(e.text.String())
	if len(text) >= maxValue || len(e.children) > 0 || !e.closed {
		return unknownRating(text)
	}
	return text
}

// unknownRating returns a short text for which both [Age] and [IsUnrated] report false.
func unknownRating(text string) string { return strings.TrimSpace("? " + truncate(text)) }

// joinRatings returns a list that is shorter than [maxValue]. [Age] gives the strictest of the ratings for it,
// and understands it only if it understands each of them.
func joinRatings(ratings []string) string {
	var distinct []string
	var unrated, unknown, strictest string
	seen, highest := map[string]bool{}, -1
	for _, text := range ratings {
		if seen[text] {
			continue
		}
		seen[text] = true
		switch years, ok := Age(text); {
		case !ok && IsUnrated(text):
			unrated = cmp.Or(unrated, text)
			continue
		case !ok:
			unknown = cmp.Or(unknown, text)
		case years > highest:
			strictest, highest = text, years
		}
		distinct = append(distinct, text)
	}
	list := cmp.Or(strings.Join(distinct, " / "), unrated)
	if len(list) >= maxValue {
		return cmp.Or(unknown, strictest)
	}
	if _, ok := Age(list); ok && unknown != "" { // Age took it for another spelling of the rating of another element
		return unknown
	}
	return list
}
