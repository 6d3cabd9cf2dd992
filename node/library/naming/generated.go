package naming

import (
	"slices"
	"strconv"
	"strings"
)

// isNamedBy reports whether the folders name the same series or film as the file name does, and at
// least as well.
func (r *parser) isNamedBy(p folderInfo, read Title) bool {
	title, key := read.Title, keyOf(read.Title)
	if read.Kind == Film && p.key != "" && keyOf(r.between(r.from, r.end)) == p.key {
		return true // Class of 1984 (1982)/Class of 1984
	}
	if key == p.key || p.key == "" {
		return key == p.key && key != ""
	}
	if r.inSeason() {
		if r.grouped && p.folder.Season == None { // anime groups use the Japanese title
			return true
		}
		begins := strings.HasPrefix(key, p.key) && strings.HasPrefix(keyOf(title[:min(len(title), len(p.title)+1)]), p.key)
		if begins || key == p.key+strconv.Itoa(p.season) {
			return true
		}
	}
	if read.Year == 0 && (p.year != 0 || p.library == seriesLibrary) {
		for part := range strings.SplitSeq(title, " - ") {
			if keyOf(part) == p.key {
				return true
			}
		}
	}
	if title != lower(title) {
		return false
	}
	if group, rest, ok := strings.Cut(title, "-"); ok && !strings.Contains(group, " ") { // grp-heat
		rest = strings.TrimRight(keyOf(rest), "0123456789")
		return rest == strings.TrimRight(p.key, "0123456789") || p.release && abbreviates(rest, p.key)
	}
	return p.release && read.Year == 0 && !strings.Contains(title, " ") &&
		(abbreviates(key, p.key) || strings.HasPrefix(r.raw, title+"-") && strings.Contains(keyOf(r.raw), p.key))
}

// abbreviates reports whether name abbreviates long, that is, whether it is a subsequence of it:
// tnwl for Tin Owl.
func abbreviates(name, long string) bool {
	for _, c := range name {
		i := strings.IndexRune(long, c)
		if i < 0 {
			return false
		}
		long = long[i+len(string(c)):]
	}
	return name != ""
}

// isGenerated reports whether a program generated the name: title_t03, 00800, random letters.
func (t *text) isGenerated(p folderInfo) bool {
	key := strings.NewReplacer(" ", "", "-", "").Replace(t.low)
	digits := strings.Trim(key, "0123456789") == "" && !strings.ContainsAny(t.raw, " -")
	switch {
	case key == "":
		return true
	case digits:
		return len(key) > 4 || p.season == none && len(key) == 4 && key[0] == '0'
	case strings.Trim(key, "0123456789abcdef") == "":
		return len(key) >= 16
	}
	switch strings.TrimRight(key, "0123456789") {
	case "titlet", "title", "track":
		return p.season == none
	case "vts", "avseq":
		return true
	case "film", "movie", "video", "main":
		return strings.TrimRight(key, "0123456789") == key
	}
	if !p.release && p.year == 0 || len(t.tokens) == 0 {
		return false
	}
	needsNumber := p.season != none && p.folder.Episode == None
	return t.runEnd(0) == len(t.tokens) && isRandom(t.name) || !needsNumber && t.isScrambled() && !strings.Contains(key, p.key)
}

// isScrambled reports whether the name has random characters, and nothing that people would write: no
// space, bracket, year, episode or release tag.
func (t *text) isScrambled() bool {
	const longestWord = 20 // letters
	if strings.ContainsAny(t.raw, " [(") || t.noiseFrom(0) < len(t.tokens) {
		return false
	}
	mixed := 0 // characters in runs that change between letters and digits more than once
	for i := 0; i < len(t.tokens); i = t.runEnd(i) {
		end := t.runEnd(i)
		run := t.name[t.tokens[i].from:t.tokens[end-1].to]
		switch n := t.tokens[i].num; {
		case end == i+1 && n >= 1888 && n <= 2100:
			return false
		case end > i+2:
			mixed += len(run)
		case len(t.tokens) == 1 && len(run) >= longestWord && strings.Trim(t.run(i), "abcdefghijklmnopqrstuvwxyz") == "":
			return run == t.run(i) || run == strings.ToUpper(run)
		}
	}
	if _, found := t.findSeasonEpisode(); found {
		return false
	}
	return mixed >= 8 && 2*mixed >= len(keyOf(t.name))
}

// isRandom reports whether name looks like random letters and digits.
func isRandom(name string) bool {
	switches, consonants, most := 0, 0, 0
	class := func(c byte) int {
		switch {
		case c >= '0' && c <= '9':
			return 1
		case c >= 'A' && c <= 'Z':
			return 2
		}
		return 3
	}
	for i := range len(name) {
		if name[i] >= 0x80 {
			return false
		}
		if i > 0 && class(name[i]) != class(name[i-1]) && !(class(name[i-1]) == 2 && class(name[i]) == 3) {
			switches++
		}
		if class(name[i]) == 1 || strings.IndexByte("aeiouyAEIOUY", name[i]) >= 0 {
			consonants = 0
		} else {
			consonants++
		}
		most = max(most, consonants)
	}
	return len(name) >= 8 && (switches*3 > len(name) || most > 5)
}

func reversed(name string) string {
	all := []rune(name)
	slices.Reverse(all)
	return string(all)
}
