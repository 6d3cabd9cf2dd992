package catalog

import (
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

func TestVocabularyFindsWhatAScanDoes(t *testing.T) {
	r := suite.Rand(t)
	text := func(most int) string {
		letters := make([]rune, 1+r.IntN(most))
		for i := range letters {
			letters[i] = []rune("abcdeñ")[r.IntN(6)]
		}
		return string(letters)
	}
	var v vocabulary
	var words []string
	for range 2000 {
		word := text(8)
		if !slices.Contains(words, word) {
			words = append(words, word)
		}
		if n := v.add(word); words[n] != word {
			t.Fatalf("got the number of %q for %q", words[n], word)
		}
	}
	for range 200 {
		part := text(5)
		var want []uint32
		for n, word := range words {
			if strings.Contains(word, part) {
				want = append(want, uint32(n))
			}
		}
		if got := slices.Collect(v.containing(part)); !slices.Equal(got, want) {
			t.Fatalf("%q: got %v, want %v", part, got, want)
		}
	}
}
