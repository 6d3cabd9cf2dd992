package outcome

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"time"

	"malla/httpapi/api"
)

// A Trial is a conversion of one file, for which the mesh can plan other options.
type Trial struct {
	client *api.Client
	ask    api.ConvertRequest // as the user has made it
	format string
	found  map[string]string // options that the mesh has found in samples, and need not look for again
	Early  bool              // the input is being uploaded
}

// trialTimeout bounds each dry run that is only for advice.
const trialTimeout = 20 * time.Second

// NewTrial returns the trial of a request for one file. format and options are those of its job or its plan.
func NewTrial(client *api.Client, ask api.ConvertRequest, format string, options json.RawMessage) Trial {
	if len(ask.Outputs) > 0 {
		out := ask.Outputs[0]
		ask.OutputFormat, ask.Preset, ask.Options, ask.Outputs = out.OutputFormat, out.Preset, out.Options, nil
	}
	ask.OutputName, ask.InputFiles = "", nil

	found := OptionTexts(options)
	maps.DeleteFunc(found, func(name, _ string) bool { return name != "crop" && name != "scan_type" })
	return Trial{client: client, ask: ask, format: format, found: found}
}

// OptionTexts returns the options in a JSON object, by name.
func OptionTexts(options json.RawMessage) map[string]string {
	var values map[string]json.RawMessage
	_ = json.Unmarshal(options, &values) // anything else has no options
	texts := map[string]string{}
	for name, value := range values {
		text := string(value)
		_ = json.Unmarshal(value, &text) // a number stays as it is
		texts[name] = text
	}
	return texts
}

// A change is another format, other options, or both.
type change struct {
	format  string
	options [][2]string // names and values
}

// losses returns what the conversion would lose after a change.
func (t Trial) losses(ctx context.Context, c change) ([]api.JobNote, error) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	ask, options := t.ask, OptionTexts(t.ask.Options)
	maps.Copy(options, t.found)
	for _, option := range c.options {
		options[option[0]] = option[1]
	}
	ask.Options, _ = json.Marshal(options) // cannot fail: only strings
	ask.OutputFormat = cmp.Or(c.format, ask.OutputFormat)
	ask.Estimate = !t.Early // spares the mesh an index, which only an early start needs

	planned, err := t.client.PlanConversion(ctx, ask)
	return LostNotes(planned.Notes), err
}

// ExpectedLosses returns what the job of the trial is known to lose. Only a dry run foresees changes to the channels.
func (t Trial) ExpectedLosses(ctx context.Context, job api.Job) []api.JobNote {
	all := LostNotes(NotesOf(job))
	planned, _ := t.losses(ctx, change{}) // an older mesh has no dry runs
	for _, n := range planned {
		if !HasText(all, n.Text) {
			all = append(all, n)
		}
	}
	return all
}
