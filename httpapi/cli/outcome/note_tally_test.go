package outcome

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestNotesArePrintedOnceWithTheirNumber(t *testing.T) {
	var notes NoteTally
	notes.Expect("Known.", "film3")
	notes.Add(LabelNote, "Known.", "film3")
	for i := range 12 {
		file := fmt.Sprint("film", i)
		notes.Add(LabelNote, "Common.", file)
		notes.Add(LabelWhole, fmt.Sprintf("Quick (%d s).", 2+(i+5)%12), file)
	}
	notes.Add(LabelNote, "Single.", "film7")
	notes.Add(LabelNote, "Rare.", "film5")
	notes.Add(LabelNote, "Rare.", "film2")
	want := []string{"Note (12 files): Common.", "Not split (12 files): Quick (2 to 13 s).",
		"Note (2 files): Rare.", "  film2", "  film5", "Note: film7: Single."}
	if got := notes.Lines(13); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNotesOfManyFilesNeedLittleMemory(t *testing.T) {
	const files = 30_000
	var notes NoteTally
	printed := 0
	for i := range files {
		file := fmt.Sprint("song", i)
		printed += len(notes.Add(LabelNote, "Common.", file)) + len(notes.Add(LabelNote, "Only of "+file, file))
		if len(notes.byKey) > mostTallyNotes {
			t.Fatalf("got %d notes in memory, want at most %d", len(notes.byKey), mostTallyNotes)
		}
	}
	if end := notes.Lines(files); printed+len(end) != files+1 || !strings.Contains(end[0], "(30000 files)") {
		t.Errorf("got %d lines and then %d from %q, want one for each note", printed, len(end), end[0])
	}
}
