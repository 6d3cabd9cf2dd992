package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// A transcodeReport prints the progress and the results of malla transcode.
type transcodeReport struct {
	env          *Env
	json, folder bool
	files        int   // all sources
	bytes        int64 // their size
	began        time.Time
	display      *screen.Display // prints all but JSON

	advising chan struct{} // held while adviser is used, which takes requests
	adviser  *adviser

	mu       sync.Mutex // guards the fields below, and the output
	notes    noteTally
	total    transcodeSummary
	passed   int64 // bytes of the sources that were skipped or failed
	failures []error
	work     meshWork
	noticed  map[string]bool
}

// maxListedFailures bounds the list at the end. Later failures are printed when they happen.
const maxListedFailures = 1000

// A transcodeResult is the line of --json for one file.
type transcodeResult struct {
	Source      string   `json:"source"`
	Destination string   `json:"destination"`
	Status      string   `json:"status"` // converted, estimated, skipped or failed
	Error       string   `json:"error,omitempty"`
	Job         *api.Job `json:"job,omitempty"`

	Incomplete bool `json:"incomplete,omitempty"`
	flawReport
}

// A transcodeSummary is the last line of --json.
type transcodeSummary struct {
	Converted  int            `json:"converted"`
	Skipped    int            `json:"skipped"`
	Failed     int            `json:"failed"`
	LeftOut    map[string]int `json:"left_out"` // by reason
	InputSize  int64          `json:"input_size_bytes"`
	OutputSize int64          `json:"output_size_bytes"`
	Seconds    float64        `json:"seconds"`
	Nodes      map[string]int `json:"nodes"` // segments and whole files that each node encoded

	Estimated       int     `json:"estimated,omitzero"`
	ExpectedSize    int64   `json:"expected_size_bytes,omitzero"`
	ExpectedSeconds float64 `json:"expected_seconds,omitzero"` // one file after another

	incompleteList // they also count as converted, skipped or failed
}

func newTranscodeReport(env *Env, json bool, plan *transcodePlan) *transcodeReport {
	formatHint := " and a destination that ends in .{format}"
	if plan.intoFolder {
		formatHint = ""
	}
	progress := env.Stderr
	if json {
		progress = io.Discard
	}
	return &transcodeReport{
		display: screen.NewDisplay(progress, progress),
		env:     env,
		json:    json,
		folder:  plan.sourceInfo.IsDir(),
		began:   time.Now(),
		noticed: map[string]bool{},
		total:   transcodeSummary{Nodes: map[string]int{}},

		advising: make(chan struct{}, 1),
		adviser:  newAdviser(formatHint),
	}
}

func (r *transcodeReport) batch() screen.Batch {
	t := r.total
	return screen.Batch{
		Began: r.began, Files: r.files, Ended: t.Converted + t.Estimated + t.Skipped + t.Failed, Failed: t.Failed, Incomplete: t.Incomplete,
		Bytes: r.bytes - r.passed, InputSize: t.InputSize, OutputSize: t.OutputSize + t.ExpectedSize,
	}
}

// update changes the progress of a file, which it shows from then on.
func (r *transcodeReport) update(pair transcodePair, change func(*screen.Board, *screen.File)) {
	r.display.Update(func(b *screen.Board) { change(b, b.File(pair.from, filepath.Base(pair.from), pair.size)) })
}

func (r *transcodeReport) reading(pair transcodePair) {
	r.update(pair, func(*screen.Board, *screen.File) {})
}

func (r *transcodeReport) uploading(pair transcodePair, done, total int64) {
	r.update(pair, func(_ *screen.Board, f *screen.File) { f.Upload.Advance(done, total, time.Now()) })
}

func (r *transcodeReport) downloading(pair transcodePair, done, total int64) {
	r.update(pair, func(_ *screen.Board, f *screen.File) { f.Download.Advance(done, total, time.Now()) })
}

func (r *transcodeReport) encoding(pair transcodePair, job api.Job) {
	r.update(pair, func(b *screen.Board, f *screen.File) { b.SetJob(f, job, time.Now()) })
}

// notice prints a line above the progress.
func (r *transcodeReport) notice(text string) { r.display.Println(r.env.Stderr, text) }

func (r *transcodeReport) noticeOnce(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.noticed[text] {
		r.noticed[text] = true
		r.notice(text)
	}
}

// ended reports the result for a file. job is nil if the file was not started.
func (r *transcodeReport) ended(f *transcodeFile, job *api.Job, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	pair := f.transcodePair
	result := transcodeResult{Source: pair.from, Destination: pair.to, Status: "converted"}
	if job != nil && job.ID != "" {
		result.Job, job.Result = job, nil // it is deleted by now
	}
	switch {
	case err != nil:
		result.Status, result.Error = "failed", err.Error()
		r.total.Failed, r.passed = r.total.Failed+1, r.passed+pair.size
		if text := sanitize(pair.from + ": " + err.Error()); len(r.failures) < maxListedFailures {
			r.failures = append(r.failures, errors.New(text))
		} else {
			r.notice(text)
		}
	case job == nil:
		result.Status = "skipped"
		r.total.Skipped, r.passed = r.total.Skipped+1, r.passed+pair.size
	case job.Expected != nil:
		result.Status = "estimated"
		r.estimated(pair, job)
	default:
		r.converted(pair, job)
	}
	if refusal, ok := errors.AsType[*incompleteError](err); ok {
		r.addFlaws(&result, refusal.flawReport)
	} else if err == nil && f.flaws.isIncomplete() {
		r.addFlaws(&result, f.flaws)
	}
	r.display.Update(func(b *screen.Board) {
		b.Remove(pair.from)
		b.Batch = r.batch()
	})
	if r.json {
		r.env.printJSON(result)
	}
}

// addFlaws marks a result as incomplete.
func (r *transcodeReport) addFlaws(result *transcodeResult, flaws flawReport) {
	result.Incomplete, result.flawReport = true, flaws
	r.printLines(r.total.add(incompleteResult{result.Source, result.Destination, flaws, result.Error != ""}))
}

// printLines prints lines for people, unless the output is JSON.
func (r *transcodeReport) printLines(lines []string) {
	if r.json {
		return
	}
	for _, line := range lines {
		r.notice(line)
	}
}

func (r *transcodeReport) converted(pair transcodePair, job *api.Job) {
	r.total.Converted++
	r.total.InputSize += job.InputSize
	r.total.OutputSize += job.OutputSize
	for node, done := range screen.SharesOf(*job) {
		r.total.Nodes[node] += done
	}
	r.work.add(*job)
	if r.json {
		return
	}
	r.display.Println(r.env.Stdout, pair.to)
	if quality := qualityText(*job); quality != "" {
		r.notice("  Quality: " + quality)
	}
	for _, note := range notesOf(*job) {
		r.addNote(pair, labelNote, note.Text)
	}
	if job.Whole != "" {
		r.addNote(pair, labelWhole, job.Whole)
	}
}

// addNote prints a note about a result. Those of a folder are counted for the summary.
func (r *transcodeReport) addNote(pair transcodePair, label, text string) {
	if r.folder {
		r.printLines(r.notes.add(label, text, pair.from))
	} else if !r.notes.wasExpected(text) {
		r.notice("  " + label + ": " + text)
	}
}

// summary prints the totals, and returns the failures. stopped is why the command ended early, if it did.
func (r *transcodeReport) summary(leftOut map[string]int, format string, stopped error) error {
	r.total.LeftOut, r.total.Seconds = leftOut, api.Round2(time.Since(r.began).Seconds())
	if r.json {
		r.env.printJSON(r.total)
	}
	r.printLines(r.notes.lines(r.total.Converted))
	r.printLines(r.total.lines(r.work.saved()))
	if r.files+leftOut[alreadyConverted+format] == 0 {
		return cmp.Or(stopped, WithCode(exitNotFound, errors.New("the source has no audio or video files to convert")))
	}
	if r.folder && r.total.Failed > 0 {
		r.failures = append(r.failures, fmt.Errorf("%d of %s failed", r.total.Failed, fileCount(r.files)))
	}
	if stopped == nil {
		return errors.Join(r.failures...)
	}
	Report(r.env.Stderr, errors.Join(r.failures...))
	return stopped
}

func (s transcodeSummary) lines(saved float64) (lines []string) {
	if s.Converted > 0 {
		lines = append(lines, fmt.Sprintf("Converted %s in %s: %s to %s (%.0f%%).", fileCount(s.Converted), formatDuration(max(1, s.Seconds)),
			size(s.InputSize), size(s.OutputSize), 100*float64(s.OutputSize)/float64(s.InputSize)))
	}
	if s.Estimated > 1 {
		lines = append(lines, fmt.Sprintf("Expected for %s: %s to about %s, in up to %s.", fileCount(s.Estimated), size(s.InputSize), size(s.ExpectedSize),
			formatDuration(max(1, s.ExpectedSeconds))))
	}
	if len(s.Nodes) > 0 {
		lines = append(lines, "Segments per node: "+listCounts(s.Nodes)+".")
	}
	if saved >= 1 {
		lines = append(lines, savedText(saved))
	}
	if s.Skipped > 0 {
		lines = append(lines, "Already finished: "+fileCount(s.Skipped)+".")
	}
	if len(s.LeftOut) > 0 {
		lines = append(lines, "Left out: "+listCounts(s.LeftOut)+".")
	}
	return append(lines, s.incompleteList.lines()...)
}

// listCounts returns a text such as "a (2), b (1)".
func listCounts(counts map[string]int) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		words = append(words, fmt.Sprintf("%s (%d)", name, counts[name]))
	}
	return strings.Join(words, ", ")
}
