package jobs

import (
	"cmp"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// Limits of a request for outcomes.
const (
	maxOutcomeOutputs = 1000
	maxOutcomePairs   = 5000 // of a file and an output
)

// outcomes says for each of many outputs whether files can be converted to it, and what they would lose.
func (c call) outcomes() error {
	var ask api.ConvertRequest
	if err := c.ReadLongJSON(&ask, maxConvertJSON); err != nil {
		return err
	}
	files := ask.InputFiles
	if ask.InputFile != "" {
		files = append(files, ask.InputFile)
	}
	switch {
	case c.Outcomes == nil:
		return state.Errorf(state.NotFound, "this server cannot plan conversions")
	case len(ask.Outputs) == 0 || len(ask.Outputs) > maxOutcomeOutputs:
		return state.InvalidField("outputs", "must have 1 to %d entries", maxOutcomeOutputs)
	case len(files) > min(maxBatch, maxOutcomePairs/len(ask.Outputs)):
		return state.InvalidField("input_files", "has %d names: the limit is %d per request", len(files), min(maxBatch, maxOutcomePairs/len(ask.Outputs)))
	case len(ask.Subtitles) > 0 && len(files) > 1:
		return state.InvalidField("subtitles", "work with one file: send a request for each file")
	}
	common, err := c.common(&ask)
	if err != nil {
		return err
	}
	asks, invalid := make([]state.Conversion, len(ask.Outputs)), make([]error, len(ask.Outputs))
	for i, out := range ask.Outputs {
		asks[i], invalid[i] = c.withOutput(common, "preset", out)
	}
	all := make([]api.Outcome, len(asks))
	if len(files) == 0 {
		c.addOutcomes(all, nil, asks, invalid)
	}
	for _, file := range files {
		item, err := c.input(file, ask.Temporary)
		if err = cmp.Or(err, c.R().Context().Err()); err != nil {
			return err
		}
		external := c.externalSubtitles(&item, common)
		for i := range asks {
			asks[i].External = external
		}
		c.addOutcomes(all, &item, asks, invalid)
	}
	return c.SendJSON(api.Outcomes{Outcomes: all})
}

// addOutcomes counts one file, or none, in the outcome of each conversion. invalid has their errors that do not depend on it.
func (c call) addOutcomes(all []api.Outcome, item *state.Media, asks []state.Conversion, invalid []error) {
	losses, refusals := c.Outcomes(item, asks)
	for i := range all {
		outcome := &all[i]
		if err := cmp.Or(invalid[i], refusals[i]); err != nil {
			outcome.Refused++
			if outcome.Error == "" {
				outcome.Error = c.Problem(err).Detail
			}
			continue
		}
		for _, note := range losses[i] {
			at := slices.IndexFunc(outcome.Losses, func(known api.Loss) bool { return known.Note.Text == note.Text })
			if at < 0 {
				at, outcome.Losses = len(outcome.Losses), append(outcome.Losses, api.Loss{Note: note})
			}
			outcome.Losses[at].Files++
		}
	}
}
