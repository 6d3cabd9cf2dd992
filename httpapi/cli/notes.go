package cli

import (
	"slices"
	"strings"

	"malla/httpapi/api"
)

// notesOf returns the notes of a job, without its flaws. An older mesh has only their texts.
func notesOf(job api.Job) []api.JobNote {
	notes := slices.Clone(job.NoteDetails)
	if len(notes) == 0 {
		for _, text := range job.Notes {
			notes = append(notes, api.JobNote{Text: text, Lost: !strings.HasSuffix(text, " was copied without encoding.")})
		}
	}
	return slices.DeleteFunc(notes, func(n api.JobNote) bool { return slices.Contains(job.Flaws, n.Code) })
}

func lostNotes(notes []api.JobNote) []api.JobNote {
	return slices.DeleteFunc(slices.Clone(notes), func(n api.JobNote) bool { return !n.Lost })
}

func hasCode(notes []api.JobNote, code string) bool {
	return slices.ContainsFunc(notes, func(n api.JobNote) bool { return n.Code == code })
}

func hasText(notes []api.JobNote, text string) bool {
	return slices.ContainsFunc(notes, func(n api.JobNote) bool { return n.Text == text })
}
