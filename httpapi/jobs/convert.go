package jobs

import (
	"bytes"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const (
	maxBatch       = api.MaxConversions // files per request
	maxKey         = 64                 // bytes
	maxConvertJSON = 512 << 10          // maximum size of the request body
)

// priorities maps API names to priorities.
var priorities = map[string]state.Priority{"": state.Normal, "low": state.Low, "normal": state.Normal, "high": state.High}

// Priorities returns the API names of all priorities, the lowest first.
func Priorities() (names []string) {
	for p := state.Low; p <= state.High; p++ {
		names = append(names, priorityName(p))
	}
	return names
}

// priorityName returns the API name of a priority.
func priorityName(p state.Priority) string {
	switch {
	case p < state.Normal:
		return "low"
	case p > state.Normal:
		return "high"
	}
	return "normal"
}

// priority parses a priority and checks that the caller may use it.
func (c call) priority(name string) (state.Priority, error) {
	p, known := priorities[strings.ToLower(strings.TrimSpace(name))]
	if !known {
		return 0, state.InvalidField("priority", "must be low, normal or high")
	}
	if p > state.Normal && c.Caller().User.Role != state.Admin {
		return 0, &state.Error{Kind: state.Denied, Field: "priority", Msg: "only administrators can use high priority: use low or normal"}
	}
	return p, nil
}

// convert queues conversions of one or more items.
func (c call) convert() error {
	var ask api.ConvertRequest
	if err := c.ReadLongJSON(&ask, maxConvertJSON); err != nil {
		return err
	}
	if ask.InputFile == "" && ask.InputFiles == nil {
		return state.InvalidField("input_file", "is missing: specify a file in your library")
	}
	conversion, err := c.conversion(ask)
	if err != nil {
		return err
	}
	if len(ask.InputFiles) > 0 {
		return c.convertAll(ask.InputFiles, conversion)
	}
	job, err := c.convertOne(ask.InputFile, conversion)
	if err != nil {
		return err
	}
	return c.SendJSON(c.converting(job))
}

// checkConversion validates a request without its input.
func (c call) checkConversion() error {
	var ask api.ConvertRequest
	if err := c.ReadLongJSON(&ask, maxConvertJSON); err != nil {
		return err
	}
	conversion, err := c.conversion(ask)
	if err == nil && c.Check != nil {
		err = c.Check(conversion)
	}
	if err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}

// conversion validates the parts of a request that do not depend on the file.
func (c call) conversion(ask api.ConvertRequest) (state.Conversion, error) {
	none := state.Conversion{}
	switch {
	case ask.InputFile != "" && ask.InputFiles != nil:
		return none, state.InvalidField("input_files", "cannot be combined with input_file: send only one of them")
	case len(ask.InputFiles) > maxBatch:
		return none, state.InvalidField("input_files", "has %d names: the limit is %d per request", len(ask.InputFiles), maxBatch)
	case ask.InputFile == "" && ask.InputFiles != nil && len(ask.InputFiles) == 0:
		return none, state.InvalidField("input_files", "is empty: specify files in your library")
	case ask.OutputName != "" && len(ask.InputFiles) > 1:
		return none, state.InvalidField("output_name", "works with one file: leave it out, or send a request for each file")
	case ask.OutputFormat == "" && ask.Purpose == "":
		return none, state.InvalidField("output_format", "is missing: specify a format or a purpose")
	case ask.Key != "" && !ask.Temporary:
		return none, state.InvalidField("key", "works only with temporary: leave it out")
	case len(ask.Key) > maxKey:
		return none, state.InvalidField("key", "is too long: use at most %d bytes", maxKey)
	}
	if err := c.View().CheckTempFiles(); ask.Temporary && err != nil {
		return none, err
	}
	options := bytes.TrimSpace(ask.Options)
	if bytes.Equal(options, []byte("null")) {
		options = nil
	}
	if len(options) > 0 && options[0] != '{' {
		return none, state.InvalidField("options", "must be an object")
	}
	p, err := c.priority(ask.Priority)
	if err != nil {
		return none, err
	}
	format := strings.ToLower(strings.TrimSpace(ask.OutputFormat))
	purpose := strings.ToLower(strings.TrimSpace(ask.Purpose))
	return state.Conversion{Purpose: purpose, Format: format, Options: options, Priority: p, Name: ask.OutputName,
		Temporary: ask.Temporary, Key: ask.Key, Estimate: ask.Estimate}, nil
}

// input finds the file to convert.
func (c call) input(file string, temporary bool) (state.Media, error) {
	f, ok := c.View().TempFile(c.UserID(), state.MediaID(file))
	switch {
	case !ok:
		return c.Library().Item(file)
	case !temporary:
		return state.Media{}, state.InvalidField("temporary", "must be true, because the input is a temporary file")
	}
	return f.AsMedia(), nil
}

func (c call) convertOne(file string, conversion state.Conversion) (state.Job, error) {
	m, err := c.input(file, conversion.Temporary)
	if err != nil {
		return state.Job{}, err
	}
	conversion.For = c.UserID()
	job, index, err := c.Convert(c.R().Context(), m, conversion)
	if err != nil {
		return state.Job{}, err
	}
	c.Agreed(index)
	c.Queued()
	return job, nil
}

func (c call) converting(job state.Job) api.Converting {
	answer := api.Converting{OK: true, JobID: string(job.ID), OutputName: c.View().ExpectedName(job)}
	if job.Assigned != "" {
		answer.AssignedWorker = new(nodeName(c.View(), job.Assigned))
	}
	return answer
}

// convertAll queues a conversion for each file that can be converted. If none can, it returns the
// first file's error.
func (c call) convertAll(files []string, conversion state.Conversion) error {
	var answer api.Converting
	var refused, stopped error // the first error; an error that stops all further files
	var list []api.Queueing
	for _, file := range files {
		var job state.Job
		err := stopped
		if err == nil {
			job, err = c.convertOne(file, conversion)
		}
		if err != nil {
			p := c.Problem(err)
			if refused == nil {
				refused = err
			}
			if p.Status >= 500 || c.R().Context().Err() != nil {
				stopped = err // not specific to this file: the next would wait just as long and fail
			}
			list = append(list, api.Queueing{InputFile: file, Error: p.Detail})
			continue
		}
		if !answer.OK {
			answer = c.converting(job)
		}
		list = append(list, api.Queueing{InputFile: file, JobID: string(job.ID), OutputName: c.View().ExpectedName(job)})
	}
	if !answer.OK {
		return refused
	}
	answer.Jobs = list
	return c.SendJSON(answer)
}

func (c call) formats() error {
	formats := []api.Format{}
	for _, f := range c.Formats.Formats {
		if f.Options == nil {
			f.Options = []api.FormatOption{}
		}
		formats = append(formats, f)
	}
	return c.SendJSON(api.Conversions{Formats: formats, Purposes: append([]api.Purpose{}, c.Formats.Purposes...), Extensions: append([]string{}, c.Formats.Extensions...), Options: append([]api.OptionText{}, c.Formats.Options...)})
}
