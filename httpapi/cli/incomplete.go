package cli

import (
	"fmt"
	"slices"
	"strings"

	"malla/httpapi/api"
)

// A flawReport says how a result is incomplete or damaged. It is zero for any other result.
type flawReport struct {
	Flaws     []string `json:"flaws,omitempty"`      // codes, as in a job
	FlawNotes []string `json:"flaw_notes,omitempty"` // in English
}

// maxFlawNotes keeps the record of a badly damaged film within a line that [transcodeRecords.find] can read.
const maxFlawNotes = 20

// flawsOf returns the flaws of a job. The mesh decides which notes those are, because it may know more kinds.
func flawsOf(job api.Job) flawReport {
	found := flawReport{Flaws: job.Flaws}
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

func (r flawReport) isIncomplete() bool { return len(r.Flaws) > 0 }

func (r flawReport) text() string {
	if len(r.FlawNotes) == 0 {
		return strings.Join(r.Flaws, ", ")
	}
	return strings.Join(r.FlawNotes, " ")
}

// hidesFlaws reports whether a job has a note that an older mesh could not classify.
func hidesFlaws(job api.Job) bool {
	return slices.ContainsFunc(notesOf(job), func(n api.JobNote) bool { return n.Lost && n.Code == "" })
}

const hiddenFlawsWarning = "This mesh is too old to mark incomplete results, so --strict misses them. Read the notes, or upgrade all nodes."

// An incompleteError is an incomplete result under --strict.
type incompleteError struct {
	flawReport
	outcome string // what became of the result
}

func (e *incompleteError) Error() string {
	return fmt.Sprintf("the result is incomplete, %s. %s", e.outcome, e.text())
}

// An incompleteResult is an entry of an [incompleteList].
type incompleteResult struct {
	Source      string `json:"source"`
	Destination string `json:"destination"`
	flawReport

	failed bool // so it is printed as an error
}

// An incompleteList has the incomplete results of a command.
type incompleteList struct {
	Incomplete int                `json:"incomplete"`
	Listed     []incompleteResult `json:"incomplete_results,omitempty"`
}

// maxListedIncomplete bounds an [incompleteList].
const maxListedIncomplete = 1000

// add counts a result. If the list is full, it returns the line to print at once.
func (l *incompleteList) add(result incompleteResult) (lines []string) {
	l.Incomplete++
	if len(l.Listed) < maxListedIncomplete {
		l.Listed = append(l.Listed, result)
	} else if !result.failed {
		lines = []string{"Incomplete: " + result.Source + ": " + result.text()}
	}
	return lines
}

func (l *incompleteList) lines() (lines []string) {
	switch l.Incomplete {
	case 0:
	case 1:
		lines = []string{"Incomplete: 1 file. Keep its original."}
	default:
		lines = []string{"Incomplete: " + fileCount(l.Incomplete) + ". Keep their originals."}
	}
	bySource := func(a, b incompleteResult) int { return strings.Compare(a.Source, b.Source) }
	for _, result := range slices.SortedFunc(slices.Values(l.Listed), bySource) {
		if !result.failed {
			lines = append(lines, "  "+result.Source+": "+result.text())
		}
	}
	if more := l.Incomplete - len(l.Listed); more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more, which were printed earlier", more))
	}
	return lines
}
