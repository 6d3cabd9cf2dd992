package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestNotesArePrintedOnceWithTheirNumber(t *testing.T) {
	var notes noteTally
	notes.expect("Known.", "film3")
	notes.add(labelNote, "Known.", "film3")
	for i := range 12 {
		file := fmt.Sprint("film", i)
		notes.add(labelNote, "Common.", file)
		notes.add(labelWhole, fmt.Sprintf("Quick (%d s).", 2+(i+5)%12), file)
	}
	notes.add(labelNote, "Single.", "film7")
	notes.add(labelNote, "Rare.", "film5")
	notes.add(labelNote, "Rare.", "film2")
	want := []string{"Note (12 files): Common.", "Not split (12 files): Quick (2 to 13 s).",
		"Note (2 files): Rare.", "  film2", "  film5", "Note: film7: Single."}
	if got := notes.lines(13); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNotesOfManyFilesNeedLittleMemory(t *testing.T) {
	const files = 30_000
	var notes noteTally
	printed := 0
	for i := range files {
		file := fmt.Sprint("song", i)
		printed += len(notes.add(labelNote, "Common.", file)) + len(notes.add(labelNote, "Only of "+file, file))
		if len(notes.byKey) > mostTallyNotes {
			t.Fatalf("got %d notes in memory, want at most %d", len(notes.byKey), mostTallyNotes)
		}
	}
	if end := notes.lines(files); printed+len(end) != files+1 || !strings.Contains(end[0], "(30000 files)") {
		t.Errorf("got %d lines and then %d from %q, want one for each note", printed, len(end), end[0])
	}
}
