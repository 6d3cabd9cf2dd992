package docs

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	notProse    = regexp.MustCompile("(?ms)^ *```.*?^ *```$|<!--.*?-->|\\]\\([^)]*\\)")
	sentenceEnd = regexp.MustCompile(`[.!?:]\**\s|[|\n]`)
	plainWord   = regexp.MustCompile(`[\pL\pN]+`)
)

// longSentences returns the sentences and table cells of a page that have eight words or more, in lower case and without punctuation.
func longSentences(text string) (all []string) {
	for _, sentence := range sentenceEnd.Split(notProse.ReplaceAllString(text, ""), -1) {
		if len(strings.Fields(sentence)) >= 8 {
			all = append(all, strings.Join(plainWord.FindAllString(strings.ToLower(sentence), -1), " "))
		}
	}
	return all
}

func TestSentencesIgnoreMarkupAndCode(t *testing.T) {
	page := "Too short. **Keep the [originals](a.md#b) until all of them have synced.** Yes.\n```sh\necho a b c d e f g h\n```\n| Row | 1 2 3 4 5 6 7 8 |\n"
	want := []string{"keep the originals until all of them have synced", "1 2 3 4 5 6 7 8"}
	if got := longSentences(page); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestSentencesAreOnOnePage finds copies, which disagree as soon as somebody corrects one of them.
func TestSentencesAreOnOnePage(t *testing.T) {
	pages := texts(t, ".md")
	delete(pages, "docs/reference/commands.md") // it has the same help texts as the other generated pages

	first := map[string]string{} // sentence -> page
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		if page != "README.md" && !strings.HasPrefix(page, "docs/") {
			continue
		}
		for _, sentence := range longSentences(pages[page]) {
			if other, ok := first[sentence]; ok && other != page {
				t.Errorf("%s repeats %q: link to %s instead", page, sentence, other)
			}
			first[sentence] = page
		}
	}
}
