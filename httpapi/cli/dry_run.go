package cli

import (
	"context"
	"errors"
	"fmt"

	"malla/httpapi/api"
	"malla/httpapi/cli/outcome"
)

// dryRun prints the plan for each input and output. refs are the names of the inputs.
func (c ConvertCmd) dryRun(env *Env, s *session, refs, inputs []string, ask api.ConvertRequest) error {
	if err := outcome.CheckDryRuns(env.ctx, s.Client); err != nil {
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
		switch result := (outcome.DryRun{Source: ref, ConversionPlan: planned}); {
		case err != nil && (env.ctx.Err() != nil || outcome.StopsAll(err)):
			return errors.Join(append(failures, err)...)
		case err != nil:
			failures = append(failures, fmt.Errorf("%s: %w", sanitize(ref), err))
		case c.JSON:
			failures = append(failures, env.printJSON(result))
		default:
			failures = append(failures, result.Print(env.Stdout))
			if i%c.outputs() == 0 { // the flags are not for --also
				t := outcome.NewTrial(s.Client, one, planned.OutputFormat, planned.Options)
				c.printLines(env.Stderr, advice.Advise(env.ctx, t, outcome.LostNotes(planned.Notes)))
			}
		}
	}
	return errors.Join(failures...)
}

// checkEstimates refuses a node that does not know estimates, because it would convert the file instead.
func checkEstimates(ctx context.Context, s *session, ask api.ConvertRequest) error {
	if api.IsUnknownRoute(s.CheckConversion(ctx, ask)) {
		return fmt.Errorf("%s is too old for --estimate: upgrade it", s.Answered())
	}
	return nil // the real request reports other errors
}
