// Package outcome tells users what a conversion has made or would make: its quality, its notes and flaws, and the
// flags that avoid a loss. The commands convert and transcode share it.
package outcome

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
)

// QualityText returns a text such as "SSIM 0.9812 at CRF 24.5", with the parts that are known.
func QualityText(j api.Job) string {
	ssim, score, crf := j.SSIM, j.Score, j.CRF
	if e := j.Expected; e != nil {
		ssim, score, crf = e.SSIM, e.Score, e.CRF
	}
	var words []string
	if ssim != 0 {
		words = append(words, fmt.Sprintf("SSIM %.4f", ssim))
	} else if score != 0 {
		words = append(words, fmt.Sprintf("%s %.2f", strings.ToUpper(j.Metric), score))
	}
	if len(j.Scenes) > 1 {
		byCRF := func(a, b api.Scene) int { return cmp.Compare(a.CRF, b.CRF) }
		least, most := slices.MinFunc(j.Scenes, byCRF).CRF, slices.MaxFunc(j.Scenes, byCRF).CRF
		if least != most {
			words, crf = append(words, fmt.Sprintf("CRF %.3g to %.3g in %d scenes", least, most, len(j.Scenes))), 0
		}
	}
	if crf != 0 {
		words = append(words, fmt.Sprintf("CRF %.3g", crf))
	}
	return strings.Join(words, " at ")
}

// EstimateText describes what a finished estimate expects. It is empty for other jobs.
func EstimateText(j api.Job) string {
	e := j.Expected
	if e == nil {
		return ""
	}
	text := fmt.Sprintf("about %s (%.0f%% of %s) in %s", console.Size(e.Size), 100*float64(e.Size)/float64(max(1, j.InputSize)), console.Size(j.InputSize),
		console.Duration(max(1, e.Seconds)))
	if quality := QualityText(j); quality != "" {
		text += ", " + quality
	}
	return text
}

// JobError returns why a job that has ended has no result, or nil if it has one.
func JobError(job api.Job) error {
	switch {
	case job.Canceled:
		return errors.New("the conversion was canceled")
	case job.Status != api.Completed:
		return fmt.Errorf("the conversion failed: %s", screen.Printable(job.Error))
	}
	return nil
}

// SavedText says how many seconds the other nodes have saved.
func SavedText(seconds float64) string {
	return "The other machines saved about " + console.Duration(seconds) + "."
}

// StopsAll reports whether the other files would fail in the same way.
func StopsAll(err error) bool {
	refused := api.StatusOf(err) == http.StatusUnauthorized || api.IsDenied(err)
	return refused || api.Transient(err) || files.IsDiskFull(err)
}

// NotesOf returns the notes of a job, without its flaws. An older mesh has only their texts.
func NotesOf(job api.Job) []api.JobNote {
	notes := slices.Clone(job.NoteDetails)
	if len(notes) == 0 {
		for _, text := range job.Notes {
			notes = append(notes, api.JobNote{Text: text, Lost: !strings.HasSuffix(text, " was copied without encoding.")})
		}
	}
	return slices.DeleteFunc(notes, func(n api.JobNote) bool { return slices.Contains(job.Flaws, n.Code) })
}

// LostNotes returns the notes that describe a loss.
func LostNotes(notes []api.JobNote) []api.JobNote {
	return slices.DeleteFunc(slices.Clone(notes), func(n api.JobNote) bool { return !n.Lost })
}

// HasCode reports whether one of the notes has the code.
func HasCode(notes []api.JobNote, code string) bool {
	return slices.ContainsFunc(notes, func(n api.JobNote) bool { return n.Code == code })
}

// HasText reports whether one of the notes has the text.
func HasText(notes []api.JobNote, text string) bool {
	return slices.ContainsFunc(notes, func(n api.JobNote) bool { return n.Text == text })
}
