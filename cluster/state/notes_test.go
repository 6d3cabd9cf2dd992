package state

import (
	"reflect"
	"testing"
)

func TestNotesAreJudgedByTheirDetails(t *testing.T) {
	harmless, harmful := Note{Code: "a", Text: "Nothing is lost."}, Note{Code: "b", Lost: true, Text: "Half was copied without encoding."}
	j := &Job{Notes: []string{"The video was copied without encoding.", "The video was deinterlaced.", harmless.Text}} // from before an upgrade
	for range 2 {
		j.addNotes([]string{harmful.Text, harmless.Text}, []Note{harmful, harmless})
	}
	want := []Note{{Text: j.Notes[0]}, {Text: j.Notes[1], Lost: true}, harmless, harmful}
	if got := j.DetailedNotes(); !reflect.DeepEqual(got, want) || len(j.NoteDetails) != 2 {
		t.Errorf("got %+v from %+v, want %+v", got, j.NoteDetails, want)
	}
}

func TestNotesWithDetailsNeedTheirLevel(t *testing.T) {
	details := []Note{{Code: "a"}}
	if add, finish := (AddJob{NoteDetails: details}).level(), (FinishTask{NoteDetails: details}).level(); add != FilmLevel || finish != FilmLevel {
		t.Errorf("got the levels %d and %d, want %d", add, finish, FilmLevel)
	}
}
