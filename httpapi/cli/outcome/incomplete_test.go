package outcome

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
)

func TestIncompleteMeansWhatTheMeshSays(t *testing.T) {
	job := api.Job{Flaws: []string{"new_kind"}, NoteDetails: []api.JobNote{{Code: "ends_early", Text: "A."}, {Code: "new_kind", Text: "B."}}}
	if got := FlawsOf(job).FlawNotes; !slices.Equal(got, []string{"B."}) || len(NotesOf(job)) != 1 {
		t.Errorf("got the flaws %q and the notes %v, want B. as the flaw, and A. as a note", got, NotesOf(job))
	}
	if old := (api.Job{Notes: []string{"The output ends early."}}); !HidesFlaws(old) || HidesFlaws(job) {
		t.Error("want only the job of an older mesh to hide flaws")
	}
}

func TestIncompleteListIsBounded(t *testing.T) {
	var list IncompleteList
	printed := 0
	for i := range maxListedIncomplete + 5 {
		printed += len(list.Add(IncompleteResult{Source: fmt.Sprint(i)}))
	}
	if got := list.Lines()[0]; printed != 5 || len(list.Listed) != maxListedIncomplete || !strings.Contains(got, "1005 files") {
		t.Errorf("got %q, %d listed and %d printed at once, want 1005, 1000 and 5", got, len(list.Listed), printed)
	}
}
