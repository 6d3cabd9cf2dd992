package docs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// An example is a command of a page, and what the page says that it prints.
type example struct {
	place   string // file and line
	command string
	output  []string
	varies  bool // the output is only shown
}

// blocks finds what is run:
//
//   - ```sh has only commands.
//   - ```console has commands after "$ ", each followed by lines that it must print. If the block begins with output, that is from
//     the example before it. ```console varies is for output that depends on timing or on a real film.
//   - <!-- run: stop two --> is a step that readers do by hand. They do not see it.
//
// A block that cannot run here says what it lacks: ```sh needs docker.
var blocks = regexp.MustCompile("(?ms)^```(sh|console|console varies)\n(.*?)^```$|^<!-- run: (.*?) -->$")

func examplesOf(page, text string) (all []example) {
	for _, at := range blocks.FindAllStringSubmatchIndex(text, -1) {
		place := fmt.Sprintf("%s:%d", page, 1+strings.Count(text[:at[0]], "\n"))
		body := text[max(at[4], at[6]):max(at[5], at[7])]
		if at[2] < 0 || text[at[2]:at[3]] == "sh" {
			all = append(all, example{place: place, command: body})
			continue
		}
		for line := range strings.SplitSeq(strings.TrimSpace(body), "\n") {
			if command, ok := strings.CutPrefix(line, "$ "); ok {
				all = append(all, example{place: place, command: command})
			} else if last := &all[len(all)-1]; strings.HasSuffix(last.command, `\`) {
				last.command += "\n" + line
			} else {
				last.output, last.varies = append(last.output, line), text[at[2]:at[3]] != "console"
			}
		}
	}
	return all
}

// fails reports whether the page shows the command with an error.
func (e example) fails() bool {
	return slices.ContainsFunc(e.output, func(line string) bool { return strings.HasPrefix(line, "malla: ") })
}

// missing returns the lines of the page that the command did not print, in any order.
func (e example) missing(printed string) (lines []string) {
	for _, line := range e.output {
		if !e.varies && strings.TrimSpace(line) != "" && !linePattern(line).MatchString(printed) {
			lines = append(lines, line)
		}
	}
	return lines
}

var (
	anyWord  = regexp.MustCompile(`^\(?\d|^[A-Z]+\d[A-Z\d]*[,:.]?$`) // amounts, times and ids
	sizeUnit = regexp.MustCompile(`^[kMGT]?B\b`)
	digits   = regexp.MustCompile(`\d+`)
)

// linePattern matches a line with other numbers, ids and column widths. An ellipsis stands for any text.
func linePattern(line string) *regexp.Regexp {
	var words []string
	for word := range strings.FieldsSeq(line) {
		pattern := digits.ReplaceAllLiteralString(regexp.QuoteMeta(word), `\d+`)
		if anyWord.MatchString(word) && !strings.Contains(word, "…") {
			pattern = `\S+`
		}
		words = append(words, strings.ReplaceAll(sizeUnit.ReplaceAllLiteralString(pattern, `[kMGT]?B`), "…", ".*"))
	}
	return regexp.MustCompile(`(?m)^ *` + strings.Join(words, " +") + ` *$`)
}

func TestExamplesNoticeOtherOutput(t *testing.T) {
	page := "```console\n$ malla job \\\n  --watch\nJob    4KZ7QJ\nConverted 1 file: 28 GB to 4.1 GB.\nNode   one at http://localhost:8000\nCode   …\n```\n"
	examples := examplesOf("page", page)
	if len(examples) != 1 || examples[0].command != "malla job \\\n  --watch" {
		t.Fatalf("got %+v, want one command of two lines", examples)
	}
	const same = "Code  a b\nJob  ABCDEF\nmore\nConverted 1 file: 12 kB to 900 B.\nNode one at http://localhost:41234\n"
	if lines := examples[0].missing(same); lines != nil {
		t.Errorf("with other numbers and ids: misses %q", lines)
	}
	for old, changed := range map[string]string{"Job": "Task", "file": "files", "one": "two", "kB": "frames", "localhost": "example.org", "B.": "B. Done"} {
		if lines := examples[0].missing(strings.Replace(same, old, changed, 1)); len(lines) != 1 {
			t.Errorf("with %q for %q: misses %q, want one line", changed, old, lines)
		}
	}
}

// isGuide reports whether a page is a tutorial or a guide.
func isGuide(page string) bool {
	return strings.HasPrefix(page, "docs/") && !strings.HasPrefix(page, "docs/reference/") &&
		!slices.Contains([]string{"docs/design.md", "docs/figures.md", "docs/comparison.md"}, page)
}

// TestGuidesAreShortAndShowOutput keeps exact rules in the reference, and examples in the guides.
func TestGuidesAreShortAndShowOutput(t *testing.T) {
	const mostWords, fewestExamples = 18_000, 20
	words, examples := 0, 0
	for page, text := range texts(t, ".md") {
		if !isGuide(page) {
			continue
		}
		words += len(strings.Fields(text))
		for _, e := range examplesOf(page, text) {
			if e.output != nil && !e.varies {
				examples++
			}
		}
	}
	t.Logf("%d words, %d examples with checked output", words, examples)
	if words > mostWords || examples < fewestExamples {
		t.Errorf("want at most %d words and at least %d such examples", mostWords, fewestExamples)
	}
}
