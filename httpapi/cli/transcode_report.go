package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/httpapi/api"
)

// A transcodeReport prints the progress and the results of malla transcode.
type transcodeReport struct {
	env          *Env
	json, folder bool
	files        int   // all sources
	bytes        int64 // their size
	began        time.Time

	mu       sync.Mutex // guards the fields below, and the output
	total    transcodeSummary
	passed   int64 // bytes of the sources that were skipped or failed
	failures []error
	active   []*transcodeStatus // oldest first
	noticed  map[string]bool
	drawn    int // lines of progress on the terminal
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
}

func newTranscodeReport(env *Env, json, folder bool) *transcodeReport {
	return &transcodeReport{
		env:     env,
		json:    json,
		folder:  folder,
		began:   time.Now(),
		noticed: map[string]bool{},
		total:   transcodeSummary{Nodes: map[string]int{}},
	}
}

// notice prints a line above the progress.
func (r *transcodeReport) notice(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.printNotice(text)
}

func (r *transcodeReport) noticeOnce(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.noticed[text] {
		r.noticed[text] = true
		r.printNotice(text)
	}
}

func (r *transcodeReport) printNotice(text string) {
	r.erase()
	fmt.Fprintln(r.env.Stderr, sanitize(text))
}

// ended reports the result for a file. job is nil if the file was not started.
func (r *transcodeReport) ended(pair transcodePair, job *api.Job, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.active = slices.DeleteFunc(r.active, func(s *transcodeStatus) bool { return s.from == pair.from })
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
			r.printNotice(text)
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
	if r.json {
		r.env.printJSON(result)
	}
}

func (r *transcodeReport) converted(pair transcodePair, job *api.Job) {
	r.total.Converted++
	r.total.InputSize += job.InputSize
	r.total.OutputSize += job.OutputSize
	for node, work := range workByNode(*job) {
		r.total.Nodes[node] += work.done
	}
	if r.json {
		return
	}
	r.erase()
	fmt.Fprintln(r.env.Stdout, sanitize(pair.to))
	if quality := qualityText(*job); quality != "" {
		r.printNotice("  Quality: " + quality)
	}
	file := ""
	if r.folder {
		file = pair.from + ": "
	}
	for _, note := range job.Notes {
		r.printNotice("  Note: " + file + note)
	}
	if job.Whole != "" {
		r.printNotice("  Not split: " + file + job.Whole)
	}
}

// summary prints the totals, and returns the failures. stopped is why the command ended early, if it did.
func (r *transcodeReport) summary(leftOut map[string]int, format string, stopped error) error {
	r.total.LeftOut, r.total.Seconds = leftOut, api.Round2(time.Since(r.began).Seconds())
	if r.json {
		r.env.printJSON(r.total)
	} else {
		for _, line := range r.total.lines() {
			r.notice(line)
		}
	}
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

func (s transcodeSummary) lines() (lines []string) {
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
	if s.Skipped > 0 {
		lines = append(lines, "Already finished: "+fileCount(s.Skipped)+".")
	}
	if len(s.LeftOut) > 0 {
		lines = append(lines, "Left out: "+listCounts(s.LeftOut)+".")
	}
	return lines
}

// listCounts returns a text such as "a (2), b (1)".
func listCounts(counts map[string]int) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		words = append(words, fmt.Sprintf("%s (%d)", name, counts[name]))
	}
	return strings.Join(words, ", ")
}
