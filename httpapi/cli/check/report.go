package check

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/screen"
	"malla/node/filefilter"
)

// statusFailed is the status of a file that could not be checked this time.
const statusFailed api.CheckStatus = "failed"

// A fileLine is what --json prints for a file.
type fileLine struct {
	Path string `json:"path"`
	api.CheckResult
	Node       string `json:"node,omitempty"`
	Remembered bool   `json:"remembered,omitempty"`
}

// totals is the last line of --json.
type totals struct {
	Files       int  `json:"files"`
	Intact      int  `json:"intact"`
	Damaged     int  `json:"damaged"` // with those that are truncated or unreadable
	Unsupported int  `json:"unsupported"`
	Failed      int  `json:"failed"`
	Remembered  int  `json:"remembered"`
	Complete    bool `json:"complete"` // false if the command was stopped
}

// A reporter prints the progress and the results. Only one goroutine may call it, but any may call meshUnused.
type reporter struct {
	out     console.Output
	display *screen.Display
	totals  totals
	checks  screen.Checks  // belongs to the display
	skipped map[string]int // reason -> files and folders
	unsaved sync.Once
}

func newReporter(out console.Output) *reporter {
	return &reporter{out: out, display: screen.NewDisplay(out.Stderr, out.Stderr), skipped: map[string]int{}}
}

// showProgress shows the progress until ctx ends or hide is called.
func (r *reporter) showProgress(ctx context.Context, files []*file) (hide func()) {
	if r.out.JSON {
		return func() {}
	}
	r.checks = screen.Checks{Began: time.Now(), Files: len(files)}
	for _, f := range files {
		r.checks.Bytes += f.size
	}
	r.display.Update(func(b *screen.Board) { b.Checks = &r.checks })
	return r.display.Show(ctx, nil)
}

func (r *reporter) running(all []screen.Check) {
	r.display.Update(func(*screen.Board) { r.checks.Running = all })
}

func (r *reporter) decoded(bytes int64) {
	r.display.Update(func(*screen.Board) {
		r.checks.Ended++
		r.checks.EndedBytes += bytes
	})
}

func (r *reporter) failed(path string, err error) {
	_, reason := exit.Explain(err)
	r.checked(path, outcome{result: api.CheckResult{Status: statusFailed, Reason: reason}})
}

func (r *reporter) checked(path string, o outcome) {
	r.totals.Files++
	if o.remembered {
		r.totals.Remembered++
	}
	switch {
	case o.result.IsDamaged():
		r.totals.Damaged++
		r.display.Update(func(*screen.Board) { r.checks.Damaged++ })
	case o.result.Status == api.FileIntact:
		r.totals.Intact++
	case o.result.Status == api.FileUnsupported:
		r.totals.Unsupported++
	default:
		r.totals.Failed++
	}

	if r.out.JSON {
		_ = r.out.PrintJSON(fileLine{Path: path, CheckResult: o.result, Node: o.node, Remembered: o.remembered}) // the totals report a failure
	} else if text := describe(o.result); text != "" {
		r.display.Println(r.out.Stdout, path+": "+text)
	}
}

// describe returns what users need to know about a result, or "".
func describe(result api.CheckResult) string {
	var facts []string
	if len(result.Damage) > 0 {
		facts = append(facts, string(result.Status)+": "+describeDamage(result))
	}
	switch result.Status {
	case api.FileUnreadable:
		facts = append(facts, "unreadable: "+result.Reason)
	case api.FileUnsupported, statusFailed:
		facts = append(facts, "not checked: "+result.Reason)
	}
	if n := len(result.Unchecked); n > 0 {
		facts = append(facts, screen.Count(n, "track")+" not checked: empty, or in a codec that malla does not decode")
	}
	return strings.Join(facts, "; ")
}

func describeDamage(result api.CheckResult) string {
	const named = 5
	parts := result.Damage
	var texts []string
	if result.Status == api.FileTruncated {
		end := parts[len(parts)-1]
		parts, texts = parts[:len(parts)-1], []string{"ends at " + clock(end.From)}
		if end.Missing >= 0.05 {
			texts[0] += ", " + length(end.Missing) + " missing"
		}
	}

	for i, p := range parts {
		place := clock(p.From)
		if p.To-p.From-p.Missing > 2 {
			place += "-" + clock(p.To)
		}
		switch {
		case i == named && len(parts) > named+1:
			return strings.Join(append(texts, fmt.Sprintf("%d more places up to %s", len(parts)-named, clock(parts[len(parts)-1].To))), "; ")
		case p.Missing < 0.05:
			texts = append(texts, "errors at "+place)
		default:
			texts = append(texts, length(p.Missing)+" missing at "+place)
		}
	}
	return strings.Join(texts, "; ")
}

// clock rounds down, so that a player that seeks there shows the damage.
func clock(seconds float64) string {
	if seconds < 1 {
		return "0:00"
	}
	return screen.Clock(float64(int(seconds)))
}

func length(seconds float64) string {
	if seconds >= 120 {
		return fmt.Sprintf("%.0f min", seconds/60)
	}
	return fmt.Sprintf("%.1f s", seconds)
}

func (r *reporter) leftOut(skipped filefilter.Skipped) {
	for why, paths := range skipped {
		if filefilter.IsReported(why) {
			r.skipped[why] += len(paths)
		}
	}
}

func (r *reporter) notRemembered(err error) {
	r.unsaved.Do(func() { r.display.Println(r.out.Stderr, "The results cannot be remembered: "+err.Error()) })
}

func (r *reporter) meshUnused(err error) {
	_, why := exit.Explain(err)
	why, _, _ = strings.Cut(why, "\n")
	r.display.Println(r.out.Stderr, "Checking without the mesh: "+why)
}

// summary prints the totals, and returns the error of the command. stopped is why it ended early, or nil.
func (r *reporter) summary(stopped error) error {
	t := r.totals
	t.Complete = stopped == nil
	if r.out.JSON {
		stopped = errors.Join(stopped, r.out.PrintJSON(t))
	} else if t.Complete || t.Files > 0 {
		for _, why := range slices.Sorted(maps.Keys(r.skipped)) {
			fmt.Fprintf(r.out.Stderr, "Left out %d: %s.\n", r.skipped[why], why)
		}
		fmt.Fprintln(r.out.Stderr, t.text())
	}

	switch {
	case stopped != nil:
		return stopped
	case t.Damaged > 0:
		return errors.New("found " + screen.Count(t.Damaged, "damaged file"))
	case t.Failed > 0:
		return errors.New(console.Files(t.Failed) + " could not be checked")
	case t.Files == 0: // as in a folder whose share is not mounted
		return errors.New("found no video or audio files")
	}
	return nil
}

func (t totals) text() string {
	text := fmt.Sprintf("%s: %d intact, %d damaged", console.Files(t.Files), t.Intact, t.Damaged)
	if unknown := t.Unsupported + t.Failed; unknown > 0 {
		text += fmt.Sprintf(", %d not checked", unknown)
	}
	if t.Remembered > 0 {
		text += fmt.Sprintf(". Unchanged since an earlier check: %d (--again reads them)", t.Remembered)
	}
	return text + "."
}
