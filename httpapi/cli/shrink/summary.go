package shrink

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
	"malla/node/convert/survey"
	"malla/node/originals"
)

// A Summary is the last line of --json.
type Summary struct {
	Films  int              `json:"films"`
	Size   int64            `json:"size_bytes"`
	Codecs map[string]int64 `json:"codecs,omitempty"` // bytes of the films with each

	Shrunk   int          `json:"shrunk"`
	Planned  int          `json:"planned,omitzero"`
	Restored int          `json:"restored,omitzero"`
	Skipped  int          `json:"skipped"`
	Failed   int          `json:"failed"`
	Reasons  map[code]int `json:"reasons"`

	// Of the films that are shrunk or planned.
	InputSize  int64 `json:"input_size_bytes"`
	OutputSize int64 `json:"output_size_bytes"`
	Saved      int64 `json:"saved_bytes"`

	// Of the originals, also those of earlier runs.
	Kept        int       `json:"kept"`
	KeptSize    int64     `json:"kept_bytes"`
	KeptUntil   time.Time `json:"kept_until,omitzero"` // the last of them
	Deleted     int       `json:"deleted,omitzero"`
	DeletedSize int64     `json:"deleted_bytes,omitzero"`
	Held        int       `json:"held,omitzero"` // they are due, but may be the only copy
	HeldSize    int64     `json:"held_bytes,omitzero"`

	Measured  int     `json:"measured,omitzero"` // films of which a dry run has encoded samples
	FreeSpace int64   `json:"free_bytes,omitzero"`
	Seconds   float64 `json:"seconds"`

	Nodes     map[string]int `json:"nodes,omitempty"`      // segments and whole films that each node encoded, of those that are shrunk
	IdleNodes []api.IdleNode `json:"idle_nodes,omitempty"` // those that did nothing

	cpu float64 // seconds that a dry run expects
}

func (s *Summary) add(size, newSize int64) {
	s.InputSize, s.OutputSize = s.InputSize+size, s.OutputSize+newSize
	s.Saved = s.InputSize - s.OutputSize
}

func (s *Summary) keep(k originals.Kept) {
	s.Kept, s.KeptSize = s.Kept+1, s.KeptSize+k.Original.Size
	if k.Until.After(s.KeptUntil) {
		s.KeptUntil = k.Until
	}
}

// summary prints the totals of a pass, and returns an error if some work is not done.
func (r *reporter) summary(keep time.Duration) error {
	t := &r.total
	t.Seconds = api.Round2(time.Since(r.began).Seconds())
	r.display.Update(func(b *screen.Board) { t.Nodes, t.IdleNodes = b.WithoutRemoved(t.Nodes), b.TakeUnused() })
	if r.repeats && !r.isNews {
		return nil
	}
	if r.out.JSON {
		r.out.PrintJSON(t)
	} else {
		for _, line := range slices.Concat(r.workLines(), r.spaceLines(keep)) {
			r.notice(line)
		}
	}

	switch {
	case t.Failed > 0:
		return fmt.Errorf("%s failed", console.Files(t.Failed))
	case t.Reasons[noSpace] > 0:
		return fmt.Errorf("the disk is too full for %s. %s", console.Files(t.Reasons[noSpace]), t.spaceAdvice(keep))
	}
	return nil
}

func (r *reporter) workLines() (lines []string) {
	t := r.total
	sizes := func(about string) string {
		return fmt.Sprintf("%s to %s%s, which saves %s%s (%d %%)", console.Size(t.InputSize), about, console.Size(t.OutputSize),
			about, console.Size(max(0, t.Saved)), 100*max(0, t.Saved)/max(1, t.InputSize))
	}
	if r.dry {
		bySize := func(a, b string) int { return cmp.Or(cmp.Compare(t.Codecs[b], t.Codecs[a]), cmp.Compare(a, b)) }
		var codecs []string
		for _, codec := range slices.SortedFunc(maps.Keys(t.Codecs), bySize) {
			codecs = append(codecs, codec+" "+console.Size(t.Codecs[codec]))
		}
		lines = append(lines, fmt.Sprintf("Found %s of %s: %s.", screen.Count(t.Films, "film"), console.Size(t.Size), strings.Join(codecs, ", ")))
	}
	if t.Planned > 0 {
		lines = append(lines, fmt.Sprintf("Would shrink %s: %s.", screen.Count(t.Planned, "film"), sizes("about ")),
			fmt.Sprintf("That is from samples of %s. Each result is still compared with its film, and may be refused.", screen.Count(t.Measured, "film")))
	}
	if t.cpu > 0 {
		lines = append(lines, "This machine alone would take about "+roughly(t.cpu/float64(survey.Lanes()))+".")
	}
	if t.Shrunk > 0 {
		lines = append(lines, fmt.Sprintf("Shrank %s in %s: %s.", screen.Count(t.Shrunk, "film"), console.Duration(max(1, t.Seconds)), sizes("")))
	}
	if len(t.Nodes) > 1 {
		lines = append(lines, screen.ShareLines(t.Nodes)...)
	}
	lines = append(lines, screen.UnusedLines(t.IdleNodes)...)
	if t.Restored > 0 {
		lines = append(lines, "Restored "+screen.Count(t.Restored, "original")+".")
	}
	if t.Skipped > 0 {
		var counts []string
		for _, c := range slices.Sorted(maps.Keys(t.Reasons)) {
			counts = append(counts, fmt.Sprintf("%s (%d)", labels[c], t.Reasons[c]))
		}
		lines = append(lines, "Skipped: "+strings.Join(counts, ", ")+".")
	}
	if r.hasUntold && !r.repeats {
		lines = append(lines, "--dry-run lists the reasons from earlier runs, and --again tries those films again.")
	}
	return lines
}

func roughly(seconds float64) string {
	const minute, hour, day = 60, 3600, 24 * 3600
	switch {
	case seconds > 2*day:
		return screen.Count(int(seconds/day+0.5), "day")
	case seconds > 2*hour:
		return screen.Count(int(seconds/hour+0.5), "hour")
	}
	return screen.Count(max(1, int(seconds/minute+0.5)), "minute")
}

func (r *reporter) spaceLines(keep time.Duration) (lines []string) {
	t := r.total
	if t.Deleted > 0 {
		lines = append(lines, fmt.Sprintf("Deleted %s, which frees %s.", screen.Count(t.Deleted, "original"), console.Size(t.DeletedSize)))
	}
	if t.Kept > 0 {
		lines = append(lines, fmt.Sprintf("Kept for --undo: %s of %s. The first run after %s frees that space, or --purge now.",
			screen.Count(t.Kept, "original"), console.Size(t.KeptSize), t.KeptUntil.Local().Format("2 January 2006, 15:04")))
	}
	if t.Held > 0 {
		lines = append(lines, fmt.Sprintf("%s of %s may be the only copy. Look at them: --undo puts back a missing film, and --purge --force deletes them.",
			screen.Count(t.Held, "original"), console.Size(t.HeldSize)))
	}
	if r.knowsSpace && keep > 0 && t.OutputSize > t.FreeSpace {
		lines = append(lines, fmt.Sprintf("The results need %s while their originals are kept, and the disk has %s to spare. %s.",
			console.Size(t.OutputSize), console.Size(t.FreeSpace), t.spaceAdvice(keep)))
	}
	return lines
}

// spaceAdvice says how to continue with a disk that is nearly full.
func (s Summary) spaceAdvice(keep time.Duration) string {
	switch {
	case keep > 0:
		return "Shrink what fits, look at the results, free their originals with --purge, and repeat. Or add --keep 0, which deletes each original at once"
	case s.Kept > 0:
		return "--purge frees " + console.Size(s.KeptSize)
	}
	return "Free some space, and run the command again"
}
