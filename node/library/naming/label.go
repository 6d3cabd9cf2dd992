package naming

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	copyNumber = regexp.MustCompile(` \(\d{1,3}\)$`)

	// technicalFlags are technical only in a row of release tags. Unlike other flags, none says anything about the content.
	technicalFlags = set(`web aac dts opus hd ma dv sdr proper nf hmax atvp`)
)

// Wording returns the words in the path of a video that are not known to be technical. Releases of one cut have the same
// wording. Any other word, also in the name of a folder, may mark a version for another audience. That includes a release
// group, which cannot be told from a label such as -FamilyEdit.
func Wording(file string) string {
	var all []string
	for name := range strings.SplitSeq(copyNumber.ReplaceAllString(strings.TrimSuffix(file, path.Ext(file)), ""), "/") {
		if words := wordingOfName(name); words != "" {
			all = append(all, words)
		}
	}
	return strings.Join(slices.Compact(all), "/")
}

func wordingOfName(name string) string {
	var t text
	t.tokenize(name)
	var words []string
	last := none // the start of the previous word, if that was technical
	for i := 0; i < len(t.tokens); i = t.runEnd(i) {
		if t.isNoise(i) || last != none && (technicalFlags[t.run(i)] || t.continuesTag(last, i)) {
			last = i
		} else {
			words, last = append(words, t.run(i)), none
		}
	}
	for _, r := range name {
		if unicode.Is(unicode.So, r) {
			words = append(words, string(r))
		}
	}
	return strings.Join(words, " ")
}

// continuesTag reports whether the word at i is the rest of WEB-DL or H.264, or a part of a number of channels such as 5.1.
func (t *text) continuesTag(tag, i int) bool {
	isChannels := func(at int) bool {
		return slices.Contains([]string{"1 0", "2 0", "5 1", "6 1", "7 1"}, t.word(at)+" "+t.word(at+1))
	}
	isCodec := (t.word(tag) == "h" || t.word(tag) == "x") && i == tag+1
	return set(pairs[t.word(tag)])[t.run(i)] || t.runEnd(i) == i+1 && (isCodec || isChannels(i) || isChannels(i-1))
}
