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
	// audiences are labels that must not be taken for the name of a release group.
	audiences = set(`censored uncensored blurred unblurred clean explicit edit edited cut dc tv raw private public kids family fsk pg nsfw sfw`)
)

// Wording returns the words in the path of a video that are not known to be technical. Releases of one cut have the same
// wording. Any other word, also in the name of a folder, may mark a version for another audience.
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
	tags, last := 0, none // last is the start of the previous word, if that was technical
	for i := 0; i < len(t.tokens); i = t.runEnd(i) {
		switch {
		case t.isNoise(i), last != none && technicalFlags[t.run(i)]:
			tags++
		case last != none && (t.continuesTag(last, i) || tags > 1 && t.isReleaseGroup(i)):
		default:
			words, last = append(words, t.run(i)), none
			continue
		}
		last = i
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

// isReleaseGroup reports whether the word at i ends the name and is written like a group: -FOO or -NTb, but not -Foo.
func (t *text) isReleaseGroup(i int) bool {
	if strings.TrimPrefix(t.gap(i), "]") != "-" || t.runEnd(i) != len(t.tokens) || cuts[t.word(i)] || audiences[t.word(i)] {
		return false
	}
	return strings.ContainsFunc(t.name[t.tokens[i].from+1:], unicode.IsUpper)
}
