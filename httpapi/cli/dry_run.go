package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// A dryRunResult is the line of --dry-run --json for one file and one output.
type dryRunResult struct {
	Source      string `json:"source"`
	Destination string `json:"destination,omitempty"`
	api.ConversionPlan
}

// dryRun prints the plan for each input and output. refs are the names of the inputs.
func (c ConvertCmd) dryRun(env *Env, s *session, refs, inputs []string, ask api.ConvertRequest) error {
	if err := checkDryRuns(env.ctx, s); err != nil {
		return err
	}
	var failures []error
	advice := c.newAdviser()
	for i := range len(inputs) * c.outputs() {
		one, ref := ask, refs[i/c.outputs()]
		one.InputFile = inputs[i/c.outputs()]
		if ask.Outputs != nil {
			one.Outputs = []api.Output{ask.Outputs[i%c.outputs()]}
		}
		planned, err := s.PlanConversion(env.ctx, one)
		switch result := (dryRunResult{Source: ref, ConversionPlan: planned}); {
		case err != nil && (env.ctx.Err() != nil || stopsAll(err)):
			return errors.Join(append(failures, err)...)
		case err != nil:
			failures = append(failures, fmt.Errorf("%s: %w", sanitize(ref), err))
		case c.JSON:
			failures = append(failures, env.printJSON(result))
		default:
			failures = append(failures, result.print(env.Stdout))
			if i%c.outputs() == 0 { // the flags are not for --also
				t := newTrial(s, one, planned.OutputFormat, planned.Options)
				c.printLines(env.Stderr, advice.advise(env.ctx, t, lostNotes(planned.Notes)))
			}
		}
	}
	return errors.Join(failures...)
}

// checkDryRuns refuses a node that does not know them. One that does finds fault with an empty request.
func checkDryRuns(ctx context.Context, s *session) error {
	_, err := s.PlanConversion(ctx, api.ConvertRequest{})
	if status := statusOf(err); status == http.StatusNotFound || status == http.StatusMethodNotAllowed {
		return fmt.Errorf("%s is too old for --dry-run: upgrade it", s.Answered())
	}
	return nil // the real request reports other errors
}

// dryRun prints the plan for each source that [transcoder.run] would convert.
func (t *transcoder) dryRun(ctx context.Context) (err error) {
	if err := checkDryRuns(ctx, t.session); err != nil {
		return err
	}
	defer t.plan.tidy()
	if t.report.files, t.report.bytes, err = t.plan.prepare(ctx); err != nil {
		return err
	}
	work, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	hide := t.showProgress(ctx)
	leftOut := t.plan.pairs(work, func(pair transcodePair) {
		f := &transcodeFile{transcoder: t, transcodePair: pair}
		finished, err := f.checkDestination(work)
		if !finished && err == nil {
			finished, err = f.review(work)
		}
		if !finished && err == nil {
			err = f.showPlan(work)
		}
		switch {
		case err != nil && (work.Err() != nil || stopsAll(err)):
			stop(err)
		case finished || err != nil:
			t.report.ended(f, nil, err)
		}
	})
	hide()
	return t.report.summary(leftOut, t.plan.format, cmp.Or(ctx.Err(), context.Cause(work)))
}

// showPlan lends the source to the mesh, and prints its plan.
func (f *transcodeFile) showPlan(ctx context.Context) error {
	known, err := f.findInputs(ctx, []*transcodeFile{f})
	if err != nil {
		return err
	}
	f.candidates = known[f.size]
	defer func() {
		if !f.reused { // otherwise an interrupted command may need it
			f.release(ctx, api.Job{})
		}
	}()
	if err := f.provideInput(ctx); err != nil {
		return err
	}
	ask := f.ask
	ask.InputFile, ask.Subtitles = f.input.ID, f.subtitles
	planned, err := persist(ctx, func() (api.ConversionPlan, error) { return f.session.PlanConversion(ctx, ask) })
	if err != nil {
		return err
	}
	if err := f.report.planned(f.transcodePair, planned); err != nil || f.report.json {
		return err
	}
	t := newTrial(f.session, ask, planned.OutputFormat, planned.Options)
	f.report.printLines(f.report.adviser.advise(ctx, t, lostNotes(planned.Notes)))
	return nil
}

func (r *transcodeReport) planned(pair transcodePair, planned api.ConversionPlan) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.display.Update(func(b *screen.Board) { b.Remove(pair.from) })
	r.passed += pair.size
	result := dryRunResult{pair.from, pair.to, planned}
	if r.json {
		return r.env.printJSON(result)
	}
	r.display.Above(func() { err = result.print(r.env.Stdout) })
	return err
}

func (r dryRunResult) print(w io.Writer) error {
	pieces := "in one piece"
	if r.Segments > 0 {
		pieces = fmt.Sprintf("in %d segments", r.Segments)
	}
	fmt.Fprintln(w, sanitize(r.Source+" to "+cmp.Or(r.Destination, r.OutputFormat)+", "+pieces))
	rows, numbers := [][]string{{"TRACK", "SOURCE", "ACTION", "BECAUSE"}}, map[string]int{}
	for _, t := range r.Tracks {
		numbers[t.Type]++
		action := t.Action
		if t.Output.Codec != "" {
			action = strings.Join(append(t.Filters, "encode to "+trackFormatText(t.Output)), ", ")
		}
		rows = append(rows, []string{strings.TrimSpace(fmt.Sprint(t.Type, " ", numbers[t.Type], " ", t.Language)),
			trackFormatText(t.Source), action, t.ReasonText})
	}
	err := table(w, rows)
	for _, n := range r.Notes {
		fmt.Fprintln(w, sanitize(labelExpected+": "+n.Text))
	}
	if r.Whole != "" {
		fmt.Fprintln(w, sanitize(labelWhole+": "+r.Whole))
	}
	return err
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
