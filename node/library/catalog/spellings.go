package catalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

var (
	subtitle      = regexp.MustCompile(`( [-–]|:) .*`)
	titleOfDisc   = regexp.MustCompile(`[ _]t\d\d(-\d+)?$`) // as MakeMKV and HandBrake add it
	umlauts       = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u")
	romanNumerals = []string{"ii", "iii", "iv", "v", "vi", "vii", "viii", "ix"}
	conjunctions  = []string{"and", "und", "et", "y"} // an ampersand does not count either
)

// alike is like [sameTitle], but also accepts the spellings that the names of releases and rips have.
func alike(a, b string) bool { return sameTitle(a, b) || sameTitle(respelled(a), respelled(b)) }

func respelled(title string) string {
	words := strings.Fields(state.Folded(titleOfDisc.ReplaceAllString(strings.ToLower(title), "")))
	words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(conjunctions, word) })
	for i, word := range words {
		if n := slices.Index(romanNumerals, strings.TrimSuffix(word, ":")); n >= 0 {
			words[i] = strconv.Itoa(n + 2)
		}
	}
	if len(words) == 0 {
		return title
	}
	return umlauts.Replace(strings.Join(words, " "))
}

// hasMainTitle reports whether a name has the stated title, with or without its subtitle.
func hasMainTitle(name, stated naming.Title) bool {
	return alike(name.Title, stated.Title) || alike(name.Title, subtitle.ReplaceAllString(stated.Title, ""))
}
