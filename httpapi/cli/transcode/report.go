package transcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/outcome"
	"malla/httpapi/cli/screen"
	"malla/node/media"
)

// A reporter prints the progress and the results of malla transcode.
type reporter struct {
	out     console.Output
	folder  bool
	files   int   // all sources
	bytes   int64 // their size
	began   time.Time
	display *screen.Display // prints all but JSON

	advising chan struct{} // held while adviser is used, which takes requests
	adviser  *outcome.Adviser

	mu       sync.Mutex // guards the fields below, and the output
	notes    outcome.NoteTally
	total    Summary
	passed   int64 // bytes of the sources that were skipped or failed
	failures []error
	work     meshWork
	noticed  map[string]bool
}

// maxListedFailures bounds the list at the end. Later failures are printed when they happen.
const maxListedFailures = 1000

// A Result is the line of --json for one file.
type Result struct {
	Source      string   `json:"source"`
	Destination string   `json:"destination"`
	Status      string   `json:"status"`             // converted, estimated, skipped or failed
	Playlist    string   `json:"playlist,omitempty"` // the master playlist, if the destination is a ladder's folder
	Error       string   `json:"error,omitempty"`
	Job         *api.Job `json:"job,omitempty"`

	Incomplete bool `json:"incomplete,omitempty"`
	outcome.FlawReport
}

// A Summary is the last line of --json.
type Summary struct {
	Converted  int            `json:"converted"`
	Skipped    int            `json:"skipped"`
	Failed     int            `json:"failed"`
	LeftOut    map[string]int `json:"left_out"` // by reason
	InputSize  int64          `json:"input_size_bytes"`
	OutputSize int64          `json:"output_size_bytes"`
	Seconds    float64        `json:"seconds"`
	Nodes      map[string]int `json:"nodes"` // segments and whole files that each node encoded

	IdleNodes []api.IdleNode `json:"idle_nodes,omitempty"` // those that did nothing

	Estimated       int     `json:"estimated,omitzero"`
	ExpectedSize    int64   `json:"expected_size_bytes,omitzero"`
	ExpectedSeconds float64 `json:"expected_seconds,omitzero"` // one file after another

	outcome.IncompleteList // they also count as converted, skipped or failed
}

func newReporter(out console.Output, plan *Plan) *reporter {
	formatHint := " and a destination that ends in .{format}"
	if plan.intoFolder {
		formatHint = ""
	}
	progress := out.Stderr
	if out.JSON {
		progress = io.Discard
	}
	return &reporter{
		display: screen.NewDisplay(progress, progress),
		out:     out,
		folder:  plan.sourceInfo != nil && plan.sourceInfo.IsDir(),
		began:   time.Now(),
		noticed: map[string]bool{},
		total:   Summary{Nodes: map[string]int{}},

		advising: make(chan struct{}, 1),
		adviser:  outcome.NewAdviser(formatHint),
	}
}

func (r *reporter) batch() screen.Batch {
	t := r.total
	return screen.Batch{
		Began: r.began, Files: r.files, Ended: t.Converted + t.Estimated + t.Skipped + t.Failed, Failed: t.Failed, Incomplete: t.Incomplete,
		Bytes: r.bytes - r.passed, InputSize: t.InputSize, OutputSize: t.OutputSize + t.ExpectedSize,
	}
}

// update changes the progress of a file, which it shows from then on.
func (r *reporter) update(pair filePair, change func(*screen.Board, *screen.File)) {
	r.display.Update(func(b *screen.Board) { change(b, b.File(pair.from, filepath.Base(pair.from), pair.size)) })
}

func (r *reporter) reading(pair filePair) {
	r.update(pair, func(*screen.Board, *screen.File) {})
}

func (r *reporter) uploading(pair filePair, done, total int64) {
	r.update(pair, func(_ *screen.Board, f *screen.File) { f.Upload.Advance(done, total, time.Now()) })
}

func (r *reporter) downloading(pair filePair, done, total int64) {
	r.update(pair, func(_ *screen.Board, f *screen.File) { f.Download.Advance(done, total, time.Now()) })
}

func (r *reporter) encoding(pair filePair, job api.Job) {
	r.update(pair, func(b *screen.Board, f *screen.File) { b.SetJob(f, job, time.Now()) })
}

// notice prints a line above the progress.
func (r *reporter) notice(text string) { r.display.Println(r.out.Stderr, text) }

func (r *reporter) noticeOnce(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.noticed[text] {
		r.noticed[text] = true
		r.notice(text)
	}
}

// ended reports the result for a file. job is nil if the file was not started.
func (r *reporter) ended(f *conversion, job *api.Job, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	pair := f.filePair
	result := Result{Source: pair.from, Destination: pair.to, Status: "converted"}
	if job != nil && job.ID != "" {
		result.Job, job.Result = job, nil // it is deleted by now
	}
	switch {
	case err != nil:
		result.Status, result.Error = "failed", err.Error()
		r.total.Failed, r.passed = r.total.Failed+1, r.passed+pair.size
		text := screen.Printable(pair.from + ": " + err.Error())
		if len(r.failures) < maxListedFailures {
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
	if f.plan.unpacks && err == nil && result.Status != "estimated" {
		result.Playlist = filepath.Join(pair.to, media.LadderMaster)
		if job != nil || !r.folder {
			r.printLines([]string{"  Master playlist: " + result.Playlist})
		}
	}
	if refusal, ok := errors.AsType[*outcome.IncompleteError](err); ok {
		r.addFlaws(&result, refusal.FlawReport)
	} else if err == nil && f.flaws.IsIncomplete() {
		r.addFlaws(&result, f.flaws)
	}
	r.display.Update(func(b *screen.Board) {
		b.Remove(pair.from)
		b.Batch = r.batch()
	})
	if r.out.JSON {
		r.out.PrintJSON(result)
	}
}

// addFlaws marks a result as incomplete.
func (r *reporter) addFlaws(result *Result, flaws outcome.FlawReport) {
	result.Incomplete, result.FlawReport = true, flaws
	entry := outcome.IncompleteResult{Source: result.Source, Destination: result.Destination, FlawReport: flaws, Failed: result.Error != ""}
	r.printLines(r.total.Add(entry))
}

// printLines prints lines for people, unless the output is JSON.
func (r *reporter) printLines(lines []string) {
	if r.out.JSON {
		return
	}
	for _, line := range lines {
		r.notice(line)
	}
}

func (r *reporter) converted(pair filePair, job *api.Job) {
	r.total.Converted++
	r.total.InputSize += job.InputSize
	r.total.OutputSize += job.OutputSize
	for node, done := range screen.SharesOf(*job) {
		r.total.Nodes[node] += done
	}
	r.work.add(*job)
	if r.out.JSON {
		return
	}
	r.display.Println(r.out.Stdout, pair.to)
	if quality := outcome.QualityText(*job); quality != "" {
		r.notice("  Quality: " + quality)
	}
	if job.Encoder != "" {
		r.notice("  Encoder: " + job.Encoder)
	}
	for _, note := range outcome.NotesOf(*job) {
		r.addNote(pair, outcome.LabelNote, note.Text)
	}
	if job.Whole != "" {
		r.addNote(pair, outcome.LabelWhole, job.Whole)
	}
}

// addNote prints a note about a result. Those of a folder are counted for the summary.
func (r *reporter) addNote(pair filePair, label, text string) {
	if r.folder {
		r.printLines(r.notes.Add(label, text, pair.from))
	} else if !r.notes.WasExpected(text) {
		r.notice("  " + label + ": " + text)
	}
}

// summary prints the totals, and returns the failures. stopped is why the command ended early, if it did.
func (r *reporter) summary(leftOut map[string]int, format string, stopped error) error {
	r.total.LeftOut, r.total.Seconds = leftOut, api.Round2(time.Since(r.began).Seconds())
	r.display.Update(func(b *screen.Board) {
		r.total.Nodes, r.total.IdleNodes = b.WithoutRemoved(r.total.Nodes), b.TakeUnused()
	})
	if r.out.JSON {
		r.out.PrintJSON(r.total)
	}
	r.printLines(r.notes.Lines(r.total.Converted))
	r.printLines(r.total.lines(r.work.saved()))
	if r.files+leftOut[alreadyConverted+format] == 0 {
		return cmp.Or(stopped, exit.WithCode(exit.NotFound, errors.New("the source has no audio or video files to convert")))
	}
	if r.folder && r.total.Failed > 0 {
		r.failures = append(r.failures, fmt.Errorf("%d of %s failed", r.total.Failed, console.Files(r.files)))
	}
	if stopped == nil {
		return errors.Join(r.failures...)
	}
	exit.Report(r.out.Stderr, errors.Join(r.failures...))
	return stopped
}

func (s Summary) lines(saved float64) (lines []string) {
	if s.Converted > 0 {
		lines = append(lines, fmt.Sprintf("Converted %s in %s: %s to %s (%.0f%%).", console.Files(s.Converted), console.Duration(max(1, s.Seconds)),
			console.Size(s.InputSize), console.Size(s.OutputSize), 100*float64(s.OutputSize)/float64(s.InputSize)))
	}
	if s.Estimated > 1 {
		lines = append(lines, fmt.Sprintf("Expected for %s: %s to about %s, in up to %s.",
			console.Files(s.Estimated), console.Size(s.InputSize), console.Size(s.ExpectedSize), console.Duration(max(1, s.ExpectedSeconds))))
	}
	lines = append(lines, screen.ShareLines(s.Nodes)...)
	lines = append(lines, screen.UnusedLines(s.IdleNodes)...)
	if saved >= 1 {
		lines = append(lines, outcome.SavedText(saved))
	}
	if s.Skipped > 0 {
		lines = append(lines, "Already finished: "+console.Files(s.Skipped)+".")
	}
	if len(s.LeftOut) > 0 {
		lines = append(lines, "Left out: "+screen.ListCounts(s.LeftOut)+".")
	}
	return append(lines, s.IncompleteList.Lines()...)
}

// estimated reports the estimate for a file of malla transcode.
func (r *reporter) estimated(pair filePair, job *api.Job) {
	r.total.Estimated++
	r.total.InputSize += job.InputSize
	r.total.ExpectedSize += job.Expected.Size
	r.total.ExpectedSeconds = api.Round2(r.total.ExpectedSeconds + job.Expected.Seconds)
	if !r.out.JSON {
		r.display.Println(r.out.Stdout, pair.from+": "+outcome.EstimateText(*job))
	}
}

// announceLosses prints what a job that was just queued is known to lose, and how to avoid it. Whatever it cannot
// learn now is among the notes of the result.
func (f *conversion) announceLosses(ctx context.Context, id, input string) {
	if f.report.out.JSON || f.film != nil {
		return
	}
	job, err := f.client.Job(ctx, id)
	if err != nil || job.Status == api.Failed {
		return
	}
	t := outcome.NewTrial(f.client, f.request(input), job.OutputFormat, job.Options)
	t.Early = job.Uploaded != nil
	if losses := t.ExpectedLosses(ctx, job); len(losses) > 0 {
		f.report.expect(ctx, f.filePair, t, losses)
	}
}

// expect prints the losses that no earlier file had, with their advice.
func (r *reporter) expect(ctx context.Context, pair filePair, t outcome.Trial, losses []api.JobNote) {
	select {
	case r.advising <- struct{}{}:
		defer func() { <-r.advising }()
	case <-ctx.Done():
		return
	}
	advice := r.adviser.Advise(ctx, t, losses)
	if advice == nil && ctx.Err() != nil { // as when the upload is complete, after which they are announced again
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	prefix := outcome.LabelExpected + ": "
	if r.folder {
		prefix += pair.from + ": "
	}
	var lines []string
	for _, n := range losses {
		if r.notes.Expect(n.Text, pair.from) {
			lines = append(lines, prefix+n.Text)
		}
	}
	if len(lines) == 0 && len(advice) > 0 { // an earlier file with these notes needed other flags
		lines = []string{"For " + pair.from + ":"}
	}
	r.printLines(append(lines, advice...))
}
