package naming

import "strings"

// start returns the first token of the title, skipping the release group and the download site.
// grouped reports whether there was a group.
func (t *text) start() (from int, grouped bool) {
	from = t.afterSite()
	for from < len(t.tokens) && t.tokens[from].bracket != none && t.name[t.tokens[from].bracket] == '[' {
		next := t.bracketEnd(from)
		if next == len(t.tokens) {
			break
		}
		if n, ok := t.number(next-1, 4); ok && n > 1900 && t.tokens[next-1].to-t.tokens[next-1].from == 4 && !t.tokens[next-1].glued {
			break // [2010] Film, [Film 2010]
		}
		if _, ok := t.number(next, 4); !grouped && ok && t.isLastOfTitle(next) {
			break // [REC] 2, [REC] (2007), [Title][01]
		}
		if grouped && !t.isNoise(from) && !t.isFlag(from) && !t.hasPlain(next) {
			break // [Group][Title][01]
		}
		from, grouped = next, true
	}
	for i := from; i < len(t.tokens); i = t.runEnd(i) {
		if !t.isNoise(i) {
			if t.tokens[i].num == none {
				from = i
			}
			break
		}
	}
	if languagePrefixes[t.word(from)] && from+1 < len(t.tokens) && t.dash(from+1) {
		from++ // EN - Heat (1995)
	}
	for i := from + 1; i+2 < len(t.tokens); i++ {
		if t.word(i) == "f" && t.gap(i) == "-" && t.tokens[i+1].glued && t.digits(i+1) == 2 && t.gap(i+2) == "-" {
			return i + 2, grouped // the fourth film of a franchise: Night Birds-f04-Tin Owl
		}
	}
	return from, grouped
}

var languagePrefixes = set(`en fr de es nl pl pt ru tr ar vo vf`)

// afterSite returns the first token after a leading site name, as in "www.site.org - Heat", or 0.
func (t *text) afterSite() int {
	for i := range min(3, len(t.tokens)) {
		if t.word(i) != "www" || i > 0 && t.tokens[i].bracket == none {
			continue
		}
		for j := i + 1; j < len(t.tokens); j++ {
			if t.tokens[j].bracket != t.tokens[i].bracket || t.dash(j) {
				return j
			}
		}
	}
	return 0
}

// isLastOfTitle reports whether the number at token i ends a bracketed title, as in "[REC] 2
// (2009)" and "[REC] 3 Genesis", but not in "[Group] 3 Idiots - 05 [720p]".
func (t *text) isLastOfTitle(i int) bool {
	next := t.runEnd(i)
	return next == len(t.tokens) || t.tokens[next].bracket != none || t.isNoise(next) || t.digits(i) == 1 && !strings.Contains(t.name[t.tokens[i].from:], "[")
}

// hasPlain reports whether there is an ordinary word outside brackets at or after token from.
func (t *text) hasPlain(from int) bool {
	for i := from; i < len(t.tokens); i++ {
		if t.tokens[i].bracket == none && t.tokens[i].num == none && !t.tokens[i].glued && !t.isNoise(i) && !t.isFlag(i) {
			return true
		}
	}
	return false
}

// hasChecksum reports whether the name has a CRC such as [7C83D206], which fansub groups add.
func (t *text) hasChecksum() bool {
	for i := len(t.tokens) - 1; i >= 0; i-- {
		if in := t.tokens[i].bracket; in != none && in == t.tokens[i].from-1 && t.runEnd(i) == t.bracketEnd(i) && isChecksum(t.run(i)) {
			return true
		}
	}
	return false
}

func isChecksum(run string) bool {
	return len(run) == 8 && strings.Trim(run, "0123456789abcdef") == "" && strings.Trim(run, "0123456789") != ""
}
