package jobs

import (
	"malla/cluster/state"
	"malla/httpapi/api"
)

// planConversion shows what a conversion would do.
func (c call) planConversion() error {
	var ask api.ConvertRequest
	if err := c.ReadLongJSON(&ask, maxConvertJSON); err != nil {
		return err
	}
	switch {
	case c.Plan == nil:
		return state.Errorf(state.NotFound, "this server cannot plan conversions")
	case ask.InputFile == "":
		return state.InvalidField("input_file", "is missing: specify a file in your library")
	case len(ask.Outputs) > 1:
		return state.InvalidField("outputs", "must have one entry: send a request for each output")
	}
	outputs, err := c.conversions(ask)
	if err != nil {
		return err
	}
	item, err := c.input(ask.InputFile, ask.Temporary)
	if err != nil {
		return err
	}
	planned, err := c.Plan(c.R().Context(), item, outputs[0])
	if err != nil {
		return err
	}
	return c.SendJSON(planned)
}
