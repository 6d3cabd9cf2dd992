package convert

import (
	"malla/cluster/state"
	"malla/node/convert/note"
)

// NoteDetails returns notes in the form for commands, or nil if the format level can store only their texts.
func NoteDetails(v *state.View, notes []note.Note) (details []state.Note) {
	if v.Level() < state.FilmLevel {
		return nil
	}
	for _, n := range notes {
		details = append(details, state.Note(n))
	}
	return details
}
