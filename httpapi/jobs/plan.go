package jobs

import (
	"cmp"
	"strconv"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// planConversion shows what a conversion would do.
func (c call) planConversion() error {
	item, ask, err := c.readDryRun(c.Plan != nil)
	if err != nil {
		return err
	}
	planned, err := c.Plan(c.R().Context(), item, ask)
	if err != nil {
		return err
	}
	return c.SendJSON(planned)
}

// previewConversion shows a frame before and after a conversion.
func (c call) previewConversion() error {
	if err := c.Caller().CheckScope(auth.Read); err != nil {
		return err
	}
	item, ask, err := c.readDryRun(c.Preview != nil)
	q, badQuery := c.previewQuery()
	if err := cmp.Or(err, badQuery); err != nil {
		return err
	}
	preview, err := c.Preview(c.R().Context(), item, ask, q)
	if err != nil {
		return err
	}
	return c.SendJSON(preview)
}

// previewQuery reads what a preview or a comparison should show.
func (c call) previewQuery() (api.PreviewQuery, error) {
	at, badTime := c.number("at")
	crf, badCRF := c.number("crf")
	q := api.PreviewQuery{CRF: crf, Thumbnail: c.Query("thumbnail") == "true", Motion: c.Query("motion") == "true"}
	if c.Query("at") != "" {
		q.At = &at
	}
	return q, cmp.Or(badTime, badCRF)
}

// estimateConversion encodes the next samples of a quick estimate.
func (c call) estimateConversion() error {
	item, ask, err := c.readDryRun(c.Estimate != nil)
	if err != nil {
		return err
	}
	ask.For = c.UserID()
	estimate, err := c.Estimate(c.R().Context(), item, ask, c.Query("cursor"))
	if err != nil {
		return err
	}
	return c.SendJSON(estimate)
}

// number returns a query parameter that is not negative, or 0 if it is missing.
func (c call) number(name string) (float64, error) {
	const most = 1e7
	n, err := strconv.ParseFloat(cmp.Or(c.Query(name), "0"), 64)
	if err != nil || !(n >= 0 && n <= most) {
		return 0, state.InvalidField(name, "must be a number from 0, such as 23.5")
	}
	return n, nil
}

// readDryRun reads a request about one conversion that is not queued.
func (c call) readDryRun(isSupported bool) (item state.Media, _ state.Conversion, err error) {
	var ask api.ConvertRequest
	switch err = c.ReadLongJSON(&ask, maxConvertJSON); {
	case err != nil:
	case !isSupported:
		err = state.Errorf(state.NotFound, "this server cannot plan conversions")
	case ask.InputFile == "":
		err = state.InvalidField("input_file", "is missing: specify a file in your library")
	case len(ask.Outputs) > 1:
		err = state.InvalidField("outputs", "must have one entry: send a request for each output")
	}
	if err != nil {
		return item, state.Conversion{}, err
	}
	outputs, err := c.conversions(ask)
	if err != nil {
		return item, state.Conversion{}, err
	}
	if item, err = c.input(ask.InputFile, ask.Temporary); err == nil {
		outputs[0].External = c.externalSubtitles(&item, outputs[0])
	}
	return item, outputs[0], err
}
