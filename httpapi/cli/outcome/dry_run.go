package outcome

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
)

// A DryRun is the line of --dry-run --json for one file and one output.
type DryRun struct {
	Source      string `json:"source"`
	Destination string `json:"destination,omitempty"`
	api.ConversionPlan
}

// CheckDryRuns refuses a node that does not know them. One that does finds fault with an empty request.
func CheckDryRuns(ctx context.Context, client *api.Client) error {
	_, err := client.PlanConversion(ctx, api.ConvertRequest{})
	if api.IsUnknownRoute(err) {
		return fmt.Errorf("%s is too old for --dry-run: upgrade it", client.Answered())
	}
	return nil // the real request reports other errors
}

// Print prints the plan for people.
func (r DryRun) Print(w io.Writer) error {
	pieces := "in one piece"
	if r.Segments > 0 {
		pieces = "in " + screen.Count(r.Segments, "segment")
	}
	fmt.Fprintln(w, screen.Printable(r.Source+" to "+cmp.Or(r.Destination, r.OutputFormat)+", "+pieces))
	rows, numbers := [][]string{{"TRACK", "SOURCE", "ACTION", "REASON"}}, map[string]int{}
	for _, t := range r.Tracks {
		numbers[t.Type]++
		action := t.Action
		if t.Output.Codec != "" {
			action = strings.Join(append(t.Filters, "encode to "+trackFormatText(t.Output)), ", ")
		}
		rows = append(rows, []string{strings.TrimSpace(fmt.Sprint(t.Type, " ", numbers[t.Type], " ", t.Language)),
			trackFormatText(t.Source), action, t.ReasonText})
	}
	err := console.Table(w, rows)
	for _, n := range r.Notes {
		fmt.Fprintln(w, screen.Printable(LabelExpected+": "+n.Text))
	}
	if text := r.diskText(); text != "" {
		fmt.Fprintln(w, text)
	}
	if r.Whole != "" {
		fmt.Fprintln(w, screen.Printable(LabelWhole+": "+r.Whole))
	}
	return err
}

// diskText says how much space the conversion needs, unless that is little.
func (r DryRun) diskText() string {
	const worthTelling = 1e9 // bytes
	switch {
	case r.Disk < worthTelling:
		return ""
	case r.OtherDisks == 0:
		return "Disk space: about " + console.Size(r.Disk) + " besides the source."
	}
	return fmt.Sprintf("Disk space: about %s besides the source on the node that merges the segments, and %s on the others together.",
		console.Size(r.Disk), console.Size(r.OtherDisks))
}

func trackFormatText(f api.TrackFormat) string {
	text := cmp.Or(f.Codec, "unknown")
	if f.Width > 0 {
		text += fmt.Sprintf(" %dx%d", f.Width, f.Height)
	}
	if f.FPS > 0 {
		text += fmt.Sprintf(" %.5g fps", f.FPS)
	}
	if f.Channels > 0 {
		text += fmt.Sprintf(" %d ch", f.Channels)
	}
	return text
}
