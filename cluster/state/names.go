package state

import (
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

// nfcNamesLevel is the first format level at which names that are equal in Unicode NFC collide.
const nfcNamesLevel = 3

// stableRunes is the set of characters that every build of malla normalizes in the same way. Unicode
// guarantees this for assigned characters. Some nodes may not know newer ones, and all nodes must
// agree on which names are equal.
var stableRunes = rangetable.Assigned("15.0.0")

// nfcName returns name in Unicode NFC: an "é" may be one character or two (macOS writes two).
// Names with characters outside of [stableRunes] are returned unchanged.
func nfcName(name string) string {
	same := norm.NFC.String(name)
	if same == name || strings.ContainsFunc(name, func(r rune) bool { return !unicode.Is(stableRunes, r) }) {
		return name
	}
	return same
}

// spelling returns the item's key in the index of names that are not in NFC, or "". Few items have
// one.
func (m *Media) spelling() string {
	if same := nfcName(m.Name); same != m.Name {
		return m.listPrefix() + key(same)
	}
	return ""
}

// findByName returns the owner's item with exactly that name, or else one whose name is equal in
// NFC.
func (r *records) findByName(owner UserID, name string) *Media {
	same := nfcName(name)
	for _, all := range []string{key(string(owner)), unlistedPrefix(owner)} {
		if m := media.Get(r, "name", all+key(name)); m != nil {
			return m
		}
		if same != name {
			if m := media.Get(r, "name", all+key(same)); m != nil {
				return m
			}
		}
		if m := media.Get(r, "spelling", all+key(same)); m != nil {
			return m
		}
	}
	return nil
}

// itemNamed returns the owner's item that already uses name, or nil.
func (t *tx) itemNamed(owner UserID, name string) *Media {
	if t.view().Level() < nfcNamesLevel {
		return media.Get(t.records, "name", key(string(owner), name))
	}
	return t.findByName(owner, name)
}

// lowNumbers is the limit up to which a name always gets the lowest free number.
const lowNumbers = 10

// assignName names an item, adding a number if the name is taken. Thousands of albums may have a
// "01.mp3", so since ArrivalLevel higher numbers are found by binary search. That finds a free
// number after a taken one, but not always the lowest.
func (t *tx) assignName(m *Media, name string, numbered func(n int) string) {
	free := func(n int) bool {
		if m.Name = name; n > 1 {
			m.Name = numbered(n)
		}
		there := t.itemNamed(m.Owner, m.Name)
		return there == nil || there.ID == m.ID
	}
	taken, next := 0, 1
	for !free(next) {
		if taken, next = next, next+1; taken >= lowNumbers && t.view().Level() >= ArrivalLevel {
			next = 4 * taken
		}
	}
	if next > taken+1 {
		free(taken + 1 + sort.Search(next-taken-1, func(i int) bool { return free(taken + 1 + i) }))
	}
}

// Folded returns text without case and accents, for searching. The result may differ between
// versions, so the replicated state must not depend on it.
func Folded(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	bare := strings.Map(func(r rune) rune {
		if accent(r) {
			return -1
		}
		return r
	}, norm.NFKD.String(text))
	return norm.NFC.String(bareLetters.Replace(cases.Fold().String(bare)))
}

// accent reports whether r is a mark that people omit when they search. Marks that form a different
// letter or syllable do not count: vowel signs of Indic scripts and Japanese voicing marks.
func accent(r rune) bool {
	return unicode.Is(unicode.Mn, r) && unicode.In(r, unicode.Inherited, unicode.Hebrew) && r != '\u3099' && r != '\u309a'
}

// bareLetters replaces letters that Unicode does not decompose with their usual ASCII spelling, as
// CLDR's Latin-ASCII does.
var bareLetters = strings.NewReplacer("ø", "o", "ł", "l", "ı", "i", "đ", "d", "ð", "d", "ħ", "h", "ŧ", "t", "ŋ", "n", "þ", "th",
	"æ", "ae", "œ", "oe", "ə", "e", "ɓ", "b", "ɗ", "d", "ƙ", "k", "ƴ", "y", "ĸ", "q")
