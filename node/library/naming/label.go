package naming

import (
	"regexp"
	"strings"
)

var copyNumber = regexp.MustCompile(` \(\d{1,3}\)$`)

// Wording returns the words of a file name without its extension that are not known to be technical. Releases of one cut have the
// same wording. Any other word may mark a version for another audience.
func Wording(stem string) string {
	var t text
	t.tokenize(copyNumber.ReplaceAllString(stem, ""))
	var words []string
	tags, last := 0, none // last is the start of the previous word, if that was technical
	for i := 0; i < len(t.tokens); i = t.runEnd(i) {
		switch {
		case t.isNoise(i):
			tags++
		case last != none && (set(pairs[t.word(last)])[t.run(i)] || numberedNoise[t.word(last)] && t.tokens[i].num != none):
			// the rest of WEB-DL or H.264
		case last != none && tags > 1 && t.gap(i) == "-" && t.runEnd(i) == len(t.tokens):
			// the release group
		default:
			words, last = append(words, t.run(i)), none
			continue
		}
		last = i
	}
	return strings.Join(words, " ")
}
