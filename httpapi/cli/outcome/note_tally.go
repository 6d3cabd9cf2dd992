package outcome

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/httpapi/cli/console"
)

// Labels of the lines about a file.
const (
	LabelNote     = "Note"
	LabelExpected = "Expected note"
	LabelWhole    = "Not split"
)

const (
	mostNamed      = 10   // files of a note that are listed by name
	mostTallyNotes = 2000 // different notes, above which the rare ones are printed early
)

// A NoteTally counts the files of each note, so that it is printed once. The zero value is empty.
type NoteTally struct {
	groups []*noteGroup          // in the order of their first files
	byKey  map[string]*noteGroup // label and text -> group
}

// A noteGroup is a note with its files.
type noteGroup struct {
	key, label, text string
	files            int
	names            []string // of the first files
	printedFor       string   // a file for which the note was printed before the work
	least, most      int      // of the number in a reason not to split
}

// firstNumber matches what differs between two films that are not split for the same reason.
var firstNumber = regexp.MustCompile(`\d+`)

func (t *NoteTally) group(label, text string) *noteGroup {
	key := label + text
	if label == LabelWhole {
		key = strings.Replace(key, firstNumber.FindString(text), "", 1)
	}
	if t.byKey[key] == nil {
		if t.byKey == nil {
			t.byKey = map[string]*noteGroup{}
		}
		t.byKey[key] = &noteGroup{key: key, label: label, text: text}
		t.groups = append(t.groups, t.byKey[key])
	}
	return t.byKey[key]
}

// Expect reports whether a note is new. The caller then prints it for the file.
func (t *NoteTally) Expect(text, file string) (isNew bool) {
	g := t.group(LabelNote, text)
	if g.printedFor != "" {
		return false
	}
	g.printedFor = file
	return true
}

// Add counts a file. If there are too many different notes, it forgets the rare ones and returns their lines.
func (t *NoteTally) Add(label, text, file string) (lines []string) {
	g := t.group(label, text)
	number, _ := strconv.Atoi(firstNumber.FindString(text))
	if g.files == 0 {
		g.least = number
	}
	g.files, g.least, g.most = g.files+1, min(g.least, number), max(g.most, number)
	if g.files <= mostNamed {
		g.names = append(g.names, file)
	}

	if len(t.groups) > mostTallyNotes {
		t.groups = slices.DeleteFunc(t.groups, func(g *noteGroup) bool {
			isRare := g.files > 0 && g.files <= mostNamed
			if isRare {
				lines = append(lines, g.lines(0)...)
				delete(t.byKey, g.key)
			}
			return isRare
		})
	}
	return lines
}

// Lines returns all notes, the most common first. files is the number of all files, with or without notes.
func (t *NoteTally) Lines(files int) (lines []string) {
	commonFirst := func(a, b *noteGroup) int { return b.files - a.files }
	for _, g := range slices.SortedStableFunc(slices.Values(t.groups), commonFirst) {
		lines = append(lines, g.lines(files)...)
	}
	return lines
}

func (g *noteGroup) lines(allFiles int) []string {
	switch {
	case g.files == 0, g.files == 1 && g.names[0] == g.printedFor:
		return nil
	case g.files == 1:
		return []string{g.label + ": " + g.names[0] + ": " + g.text}
	}

	text := g.text
	if g.least != g.most {
		text = strings.Replace(text, firstNumber.FindString(text), strconv.Itoa(g.least)+" to "+strconv.Itoa(g.most), 1)
	}
	lines := []string{g.label + " (" + console.Files(g.files) + "): " + text}
	if g.files <= mostNamed && g.files != allFiles {
		for _, name := range slices.Sorted(slices.Values(g.names)) {
			lines = append(lines, "  "+name)
		}
	}
	return lines
}

// WasExpected reports whether [NoteTally.Expect] has had a note.
func (t *NoteTally) WasExpected(text string) bool {
	g := t.byKey[LabelNote+text]
	return g != nil && g.printedFor != ""
}
