package state

import (
	"slices"
	"strings"
)

// A Note is one of a job's notes, in a form for programs. It needs [FilmLevel].
type Note struct {
	Code string            `json:"code"`
	Args map[string]string `json:"args,omitempty"`
	Lost bool              `json:"lost,omitempty"` // the result lacks or has changed something of the original, or may
	Text string            `json:"text"`           // as in the job's Notes
}

// addNotes adds the notes and the details that the job does not have yet.
func (j *Job) addNotes(texts []string, details []Note) {
	for _, text := range texts {
		if !slices.Contains(j.Notes, text) {
			j.Notes = append(slices.Clip(j.Notes), text)
		}
	}
	for _, n := range details {
		if j.detailsOf(n.Text).Code == "" {
			j.NoteDetails = append(slices.Clip(j.NoteDetails), n)
		}
	}
}

// DetailedNotes returns the details of each of the job's Notes. Those from below [FilmLevel] have no code.
func (j *Job) DetailedNotes() (all []Note) {
	for _, text := range j.Notes {
		all = append(all, j.detailsOf(text))
	}
	return all
}

// DetailedNotes is like [Job.DetailedNotes].
func (e *EndedJob) DetailedNotes() []Note {
	return (&Job{Notes: e.Notes, NoteDetails: e.NoteDetails}).DetailedNotes()
}

func (j *Job) detailsOf(text string) Note {
	const copied = " was copied without encoding." // ends the only notes without a code that describe no change
	if i := slices.IndexFunc(j.NoteDetails, func(n Note) bool { return n.Text == text }); i >= 0 {
		return j.NoteDetails[i]
	}
	return Note{Lost: !strings.HasSuffix(text, copied), Text: text}
}
