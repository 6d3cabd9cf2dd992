package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
	"malla/node/originals"
)

// A Result is the line of --json for one film.
type Result struct {
	Path    string `json:"path"`
	NewPath string `json:"new_path,omitempty"`
	Status  string `json:"status"` // shrunk, planned, skipped, failed or restored

	Reason     string `json:"reason,omitempty"` // of skipped
	ReasonText string `json:"reason_text,omitempty"`
	Error      string `json:"error,omitempty"`

	Size         int64 `json:"size_bytes"`
	NewSize      int64 `json:"new_size_bytes,omitzero"`
	ExpectedSize int64 `json:"expected_size_bytes,omitzero"`
	Measured     bool  `json:"measured,omitempty"` // the expected size is from its own samples

	Codec         string    `json:"codec,omitempty"`
	RemovedTracks []string  `json:"removed_tracks,omitempty"`
	Encoder       string    `json:"encoder,omitempty"` // if a graphics card was allowed
	Score         float64   `json:"score,omitzero"`
	Original      string    `json:"original,omitempty"`
	KeptUntil     time.Time `json:"kept_until,omitzero"`
}

// A reporter prints the progress and the results. It is safe for concurrent use.
type reporter struct {
	out     console.Output
	display *screen.Display // prints all but JSON
	dry     bool

	mu         sync.Mutex // guards the fields below, and the output
	total      Summary    // of this pass
	began      time.Time
	batch      screen.Batch
	knowsSpace bool
	hasUntold  bool // some films were skipped without a line
	noticed    map[string]bool

	repeats bool            // an earlier pass has told all that it found
	isNews  bool            // this pass has printed a result
	told    map[string]told // by path
}

// told is the last that was said about a film that stayed.
type told struct {
	what   string
	size   int64
	failed time.Time
}

func newReporter(out console.Output) *reporter {
	progress := out.Stderr
	if out.JSON {
		progress = io.Discard
	}
	return &reporter{out: out, display: screen.NewDisplay(progress, progress), noticed: map[string]bool{}, told: map[string]told{}}
}

// begin begins a pass.
func (r *reporter) begin() {
	r.total = Summary{Reasons: map[code]int{}, Codecs: map[string]int64{}, Nodes: map[string]int{}}
	r.began, r.isNews, r.hasUntold = time.Now(), false, false
}

// repeat makes the next passes print only what is new.
func (r *reporter) repeat()           { r.repeats = true }
func (r *reporter) isFirstPass() bool { return !r.repeats }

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

// counting shows how many of some films are done.
func (r *reporter) counting(what string, films int) (step, done func()) {
	var count atomic.Int64
	show := func(n int64) {
		r.display.Update(func(b *screen.Board) { b.Step = fmt.Sprintf("%s: %d of %s", what, n, console.Files(films)) })
	}
	show(0)
	hide := r.display.Show(context.Background(), nil)
	return func() { show(count.Add(1)) }, func() {
		hide()
		r.display.Update(func(b *screen.Board) { b.Step = "" })
	}
}

// show shows the progress of the films until hide is called.
func (r *reporter) show(ctx context.Context, films []*film, nodes func(context.Context) ([]api.NodeStatus, error)) (hide func()) {
	r.batch = screen.Batch{Began: time.Now(), Files: len(films), Replaces: true}
	for _, f := range films {
		r.batch.Bytes += f.size
	}
	r.display.Update(func(b *screen.Board) { b.Batch = r.batch })
	return r.display.Show(ctx, nodes)
}

// leave takes a film off the board. The caller holds r.mu.
func (r *reporter) leave(f *film) {
	r.batch.Ended++
	r.display.Update(func(b *screen.Board) {
		b.Remove(f.path)
		b.Batch = r.batch
	})
}

// print prints the result for a film. The caller holds r.mu.
func (r *reporter) print(result Result, to io.Writer, text string) {
	r.isNews = true
	if r.out.JSON {
		r.out.PrintJSON(result)
	} else if text != "" {
		r.display.Println(to, text)
	}
}

// found counts a film, and reports it if it stays.
func (r *reporter) found(f *film) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.total.Films++
	r.total.Size += f.size
	r.total.Codecs[cmp.Or(f.Codec, "other")] += f.size
	if !f.isOpen() {
		r.stays(f, Result{})
	}
}

// ended reports a film of the batch that stays.
func (r *reporter) ended(f *film) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f.known = false
	r.stays(f, Result{})
	r.batch.Bytes -= f.size
	r.batch.Failed = r.total.Failed
	r.leave(f)
}

// failed reports an error that is not about shrinking a film.
func (r *reporter) failed(path string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stays(&film{path: path, err: err}, Result{})
}

// failureText names the ids of this process if they lack a permission. In a container or a service, people do not see them.
func failureText(err error) string {
	if errors.Is(err, fs.ErrPermission) && os.Geteuid() >= 0 { // Windows has no ids
		return fmt.Sprintf("%v for user %d and group %d", err, os.Geteuid(), os.Getegid())
	}
	return err.Error()
}

// stays completes and prints the result of a film with a reason or an error. The caller holds r.mu.
func (r *reporter) stays(f *film, result Result) {
	result.Path, result.Size, result.Codec = f.path, f.size, f.Codec
	now, text := told{what: string(f.reason.Code), size: f.size}, ""
	if f.err != nil {
		r.total.Failed++
		result.Status, result.Error = "failed", failureText(f.err)
		now.what, now.failed, text = result.Error, time.Now(), fmt.Sprintf("Failed: %s: %s", f.path, result.Error)
	} else {
		r.total.Skipped++
		r.total.Reasons[f.reason.Code]++
		result.Status, result.Reason, result.ReasonText = "skipped", string(f.reason.Code), f.reason.Text
		text = fmt.Sprintf("Skipped: %s: %s.", f.path, f.reason.Text)
	}

	before := r.told[f.path]
	r.told[f.path] = now
	isQuiet := f.err == nil && (f.reason.isUsual() || f.known)
	switch {
	case r.repeats && (before.what == now.what || f.known):
	case isQuiet && !r.dry:
		r.hasUntold = r.hasUntold || !f.reason.isUsual()
		r.print(result, nil, "")
	case r.dry && f.err == nil:
		r.print(result, r.out.Stdout, text)
	default:
		r.print(result, r.out.Stderr, text)
	}
}

// hasJustFailed reports whether an earlier pass should be the last to try a film for a while.
func (r *reporter) hasJustFailed(f *film) bool {
	const pause = 6 * time.Hour
	before := r.told[f.path]
	return before.size == f.size && time.Since(before.failed) < pause
}

func (r *reporter) planned(f *film, expected forecast) {
	r.mu.Lock()
	defer r.mu.Unlock()
	result := Result{ExpectedSize: expected.Bytes, Measured: expected.measured}
	if !f.isOpen() {
		r.stays(f, result)
		return
	}
	r.total.Planned++
	r.total.add(f.size, expected.Bytes)
	r.total.cpu += expected.CPU
	result.Path, result.NewPath, result.Status, result.Size, result.Codec, result.RemovedTracks = f.path, f.newPath, "planned", f.size, f.Codec, f.Removes
	r.print(result, r.out.Stdout, fmt.Sprintf("%s: %s to about %s%s", f.path, console.Size(f.size), console.Size(expected.Bytes), changesOf(f)))
}

// changesOf returns what happens to a film besides its size, as the end of a line.
func changesOf(f *film) (text string) {
	if f.newPath != f.path {
		text += ", as " + filepath.Base(f.newPath)
	}
	if len(f.Removes) > 0 {
		text += ", without " + strings.Join(f.Removes, ", ")
	}
	return text
}

// shrunk reports a replacement. original is empty if that was not kept.
func (r *reporter) shrunk(f *film, k originals.Kept, original string, job api.Job) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.total.Shrunk++
	r.total.add(f.size, k.Result.Size)
	for node, done := range screen.SharesOf(job) {
		r.total.Nodes[node] += done
	}
	result := Result{
		Path: f.path, NewPath: f.newPath, Status: "shrunk", Size: f.size, NewSize: k.Result.Size,
		Codec: f.Codec, RemovedTracks: f.Removes, Score: job.Score, Encoder: job.Encoder, Original: original,
	}
	if original != "" {
		result.KeptUntil = k.Until
		r.total.keep(k)
	}
	delete(r.told, f.path)

	r.batch.InputSize, r.batch.OutputSize = r.total.InputSize, r.total.OutputSize
	r.leave(f)
	changes := changesOf(f)
	if job.Encoder != "" {
		changes = " with " + job.Encoder + changes
	}
	r.print(result, r.out.Stdout, fmt.Sprintf("%s: %s to %s%s", f.path, console.Size(f.size), console.Size(k.Result.Size), changes))
}

func (r *reporter) restored(k originals.Kept, result, path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.total.Restored++
	r.print(Result{Path: result, NewPath: path, Status: "restored", Size: k.Result.Size, NewSize: k.Original.Size}, r.out.Stdout, path)
}

func (r *reporter) keeps(k originals.Kept) { r.total.keep(k) }

func (r *reporter) deleted(k originals.Kept) {
	r.total.Deleted++
	r.total.DeletedSize += k.Original.Size
	r.isNews = true
}

// holds reports an original that is due, but may be the only copy.
func (r *reporter) holds(k originals.Kept, why error) {
	r.total.Held++
	r.total.HeldSize += k.Original.Size
	r.noticeOnce(fmt.Sprintf("Not deleted: %s: %v.", k.Path(), why))
}
