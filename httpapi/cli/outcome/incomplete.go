package outcome

import (
	"fmt"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
)

// A FlawReport says how a result is incomplete or damaged. It is zero for any other result.
type FlawReport struct {
	Flaws     []string `json:"flaws,omitempty"`      // codes, as in a job
	FlawNotes []string `json:"flaw_notes,omitempty"` // in English
}

// maxFlawNotes keeps the record of a badly damaged film within a line that malla transcode can read again.
const maxFlawNotes = 20

// FlawsOf returns the flaws of a job. The mesh decides which notes those are, because it may know more kinds.
func FlawsOf(job api.Job) FlawReport {
	found := FlawReport{Flaws: job.Flaws}
	for _, n := range job.NoteDetails {
		if slices.Contains(job.Flaws, n.Code) {
			found.FlawNotes = append(found.FlawNotes, n.Text)
		}
	}
	if more := len(found.FlawNotes) - maxFlawNotes; more > 1 {
		found.FlawNotes = append(found.FlawNotes[:maxFlawNotes], fmt.Sprintf("There are %d more flaws.", more))
	}
	return found
}

// IsIncomplete reports whether the result has a flaw.
func (r FlawReport) IsIncomplete() bool { return len(r.Flaws) > 0 }

// Text describes the flaws for people.
func (r FlawReport) Text() string {
	if len(r.FlawNotes) == 0 {
		return strings.Join(r.Flaws, ", ")
	}
	return strings.Join(r.FlawNotes, " ")
}

// HidesFlaws reports whether a job has a note that an older mesh could not classify.
func HidesFlaws(job api.Job) bool {
	return slices.ContainsFunc(NotesOf(job), func(n api.JobNote) bool { return n.Lost && n.Code == "" })
}

// HiddenFlawsWarning is for users of --strict if a job [HidesFlaws].
const HiddenFlawsWarning = "This mesh is too old to mark incomplete results, so --strict misses them. Read the notes, or upgrade all nodes."

// An IncompleteError is an incomplete result under --strict.
type IncompleteError struct {
	FlawReport
	fate string // what became of the result
}

// Refuse returns an [IncompleteError]. fate says what became of the result.
func (r FlawReport) Refuse(fate string) error { return &IncompleteError{r, fate} }

func (e *IncompleteError) Error() string {
	return fmt.Sprintf("the result is incomplete, %s. %s", e.fate, e.Text())
}

// An IncompleteResult is an entry of an [IncompleteList].
type IncompleteResult struct {
	Source      string `json:"source"`
	Destination string `json:"destination"`
	FlawReport

	Failed bool `json:"-"` // so it is printed as an error
}

// An IncompleteList has the incomplete results of a command.
type IncompleteList struct {
	Incomplete int                `json:"incomplete"`
	Listed     []IncompleteResult `json:"incomplete_results,omitempty"`
}

// maxListedIncomplete bounds an [IncompleteList].
const maxListedIncomplete = 1000

// Add counts a result. If the list is full, it returns the line to print at once.
func (l *IncompleteList) Add(result IncompleteResult) (lines []string) {
	l.Incomplete++
	if len(l.Listed) < maxListedIncomplete {
		l.Listed = append(l.Listed, result)
	} else if !result.Failed {
		lines = []string{"Incomplete: " + result.Source + ": " + result.Text()}
	}
	return lines
}

// Lines returns the list for people.
func (l *IncompleteList) Lines() (lines []string) {
	switch l.Incomplete {
	case 0:
	case 1:
		lines = []string{"Incomplete: 1 file. Keep its original."}
	default:
		lines = []string{"Incomplete: " + console.Files(l.Incomplete) + ". Keep the originals."}
	}
	bySource := func(a, b IncompleteResult) int { return strings.Compare(a.Source, b.Source) }
	for _, result := range slices.SortedFunc(slices.Values(l.Listed), bySource) {
		if !result.Failed {
			lines = append(lines, "  "+result.Source+": "+result.Text())
		}
	}
	if more := l.Incomplete - len(l.Listed); more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more, printed earlier", more))
	}
	return lines
}
