package jobs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const (
	maxBatch       = api.MaxConversions // jobs per request
	maxOutputs     = 10
	maxMetadata    = 2048                                   // bytes
	maxKey         = 64                                     // bytes
	maxListJSON    = 512 << 10                              // maximum size of a request with a list
	maxConvertJSON = maxListJSON + api.MaxSubtitleBytes*4/3 // and with subtitle files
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
	key, err := c.idempotencyKey(ask)
	if err != nil {
		return err
	}
	outputs, err := c.conversions(ask)
	if _, repeated, _ := c.repeatedJob(key); err != nil && repeated { // its preset was deleted, for example
		outputs, err = make([]state.Conversion, max(1, len(ask.Outputs))), nil
	}
	if err != nil {
		return err
	}
	if len(ask.InputFiles) > 0 {
		return c.convertAll(ask.InputFiles, outputs, key)
	}
	if ask.Outputs != nil {
		return c.convertAll([]string{ask.InputFile}, outputs, key)
	}
	outputs[0].Idempotency = key
	job, err := c.convertOne(ask.InputFile, outputs[0])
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
	outputs, err := c.conversions(ask)
	if err == nil && c.Check != nil {
		err = c.Check(outputs[0])
	}
	if err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}

// checkFields validates the fields of a request that all its outputs share.
func checkFields(ask *api.ConvertRequest) error {
	hasOwn := ask.OutputFormat != "" || ask.Purpose != "" || ask.Preset != "" || ask.OutputName != "" || isObject(ask.Options)
	switch {
	case ask.InputFile != "" && ask.InputFiles != nil:
		return state.InvalidField("input_files", "cannot be combined with input_file: send only one of them")
	case len(ask.InputFiles) > maxBatch:
		return state.InvalidField("input_files", "has %d names: the limit is %d per request", len(ask.InputFiles), maxBatch)
	case ask.InputFile == "" && ask.InputFiles != nil && len(ask.InputFiles) == 0:
		return state.InvalidField("input_files", "is empty: specify files in your library")
	case ask.Purpose != "" && ask.Preset != "":
		return state.InvalidField("purpose", "is another name for preset: send only one of them")
	case ask.Outputs != nil && hasOwn:
		return state.InvalidField("outputs", "cannot be combined with output_format, preset, options or output_name: move them into each output")
	case ask.Outputs != nil && (len(ask.Outputs) == 0 || len(ask.Outputs) > maxOutputs):
		return state.InvalidField("outputs", "must have 1 to %d entries", maxOutputs)
	case len(ask.Outputs)*len(ask.InputFiles) > maxBatch:
		return state.InvalidField("outputs", "would make %d jobs: the limit is %d per request", len(ask.Outputs)*len(ask.InputFiles), maxBatch)
	case len(ask.Subtitles) > 0 && len(ask.InputFiles) > 1:
		return state.InvalidField("subtitles", "work with one file: send a request for each file")
	case ask.Key != "" && len(ask.Outputs) > 1:
		return state.InvalidField("key", "works with one output: leave it out")
	case ask.Key != "" && !ask.Temporary:
		return state.InvalidField("key", "works only with temporary: leave it out")
	case len(ask.Key) > maxKey:
		return state.InvalidField("key", "is too long: use at most %d bytes", maxKey)
	}
	return nil
}

func isObject(value json.RawMessage) bool {
	return bytes.HasPrefix(bytes.TrimSpace(value), []byte("{"))
}

// object returns the value of a field that must be an object, or nil if it is missing or null.
func object(field string, value json.RawMessage) (json.RawMessage, error) {
	switch value = bytes.TrimSpace(value); {
	case len(value) == 0 || string(value) == "null":
		return nil, nil
	case !isObject(value):
		return nil, state.InvalidField(field, "must be an object")
	}
	return value, nil
}

// metadataOf validates the metadata of a request.
func metadataOf(sent json.RawMessage) (json.RawMessage, error) {
	sent, err := object("metadata", sent)
	if sent == nil {
		return nil, err
	}
	var short bytes.Buffer
	if json.Compact(&short, sent) != nil || short.Len() > maxMetadata || !utf8.Valid(sent) {
		return nil, state.InvalidField("metadata", "must be UTF-8 text of at most %d bytes: keep the rest yourself, and send its id", maxMetadata)
	}
	return short.Bytes(), nil
}

// withReplacing completes a conversion whose result may replace its input.
func (c call) withReplacing(to state.Conversion, ask *api.ConvertRequest) (state.Conversion, error) {
	switch terms := ask.Replace; {
	case terms == nil:
		return to, nil
	case !ask.Temporary:
		return to, state.InvalidField("replace", "works only with temporary: to replace files in your library, add a rule")
	case ask.Estimate || len(ask.Subtitles) > 0 || ask.ExternalSubtitles:
		return to, state.InvalidField("replace", "cannot be combined with estimate or subtitles: leave them out")
	case terms.MinSaving != nil && (*terms.MinSaving < 0 || *terms.MinSaving > 99):
		return to, state.InvalidField("replace.min_saving_percent", "must be from 0 to 99")
	case c.View().Level() < state.PreserveLevel:
		return to, state.InvalidField("replace", "needs format level %d: finish the upgrade of all nodes first", state.PreserveLevel)
	}
	to.Replaces, to.MinSaving, to.AllowsHelpers = true, ask.Replace.MinSaving, ask.Replace.AllowConvertOnly
	return to, nil
}

// common validates the parts of a request that depend neither on the file nor on the output.
func (c call) common(ask *api.ConvertRequest) (common state.Conversion, err error) {
	if err := c.View().CheckTempFiles(); ask.Temporary && err != nil {
		return common, err
	}
	common = state.Conversion{Temporary: ask.Temporary, Key: ask.Key, Estimate: ask.Estimate, KeepsParts: ask.Temporary && c.Query("keep_parts") == "true"}
	if common.Priority, err = c.priority(ask.Priority); err != nil {
		return common, err
	}
	if common, err = c.withReplacing(common, ask); err != nil {
		return common, err
	}
	if common.Batch, err = c.batchID(ask.Batch); err != nil {
		return common, err
	}
	common.OneOfMany = common.Batch != "" || c.Query("one_of_many") == "true"
	if common.Metadata, err = metadataOf(ask.Metadata); err != nil {
		return common, err
	}
	size := 0
	for _, file := range ask.Subtitles {
		common.Subtitles, size = append(common.Subtitles, state.SubtitleFile(file)), size+len(file.Data)
	}
	if size > api.MaxSubtitleBytes {
		return common, state.InvalidField("subtitles", "have more than %d MiB: send fewer", api.MaxSubtitleBytes>>20)
	}
	common.TakesExternal = ask.ExternalSubtitles
	return common, nil
}

// conversions validates the parts of a request that do not depend on the file, and returns one conversion for each output.
func (c call) conversions(ask api.ConvertRequest) (all []state.Conversion, err error) {
	if err := checkFields(&ask); err != nil {
		return nil, err
	}
	common, err := c.common(&ask)
	if err != nil {
		return nil, err
	}
	outputs, field := ask.Outputs, "preset"
	if outputs == nil {
		outputs = []api.Output{{OutputFormat: ask.OutputFormat, Preset: cmp.Or(ask.Preset, ask.Purpose), Options: ask.Options, OutputName: ask.OutputName}}
	}
	if ask.Purpose != "" {
		field = "purpose"
	}
	for i, out := range outputs {
		one, err := c.withOutput(common, field, out)
		if out.OutputName != "" && len(ask.InputFiles) > 1 {
			err = state.InvalidField("output_name", "works with one file: leave it out, or send a request for each file")
		}
		if err == nil && ask.Outputs != nil && c.Check != nil { // before any of them is queued
			err = c.Check(one)
		}
		if err != nil && ask.Outputs != nil {
			err = renamed(err, func(field string) string { return fmt.Sprintf("outputs[%d].%s", i, field) })
		}
		if err != nil {
			return nil, err
		}
		all = append(all, one)
	}
	return all, nil
}

// normalName returns the name of a format or a codec as malla spells it.
func normalName(name string) string { return strings.ToLower(strings.TrimSpace(name)) }

// withOutput completes a conversion. field names where the request has the name of the preset.
func (c call) withOutput(to state.Conversion, field string, out api.Output) (_ state.Conversion, err error) {
	if out.OutputFormat == "" && out.Preset == "" {
		return to, state.InvalidField("output_format", "is missing: specify a format or a preset")
	}
	if to.Options, err = object("options", out.Options); err != nil {
		return to, err
	}
	to.Format, to.Name = normalName(out.OutputFormat), out.OutputName
	err = c.usePreset(&to, field, out.Preset)
	return to, err
}

// renamed returns an error about a field with another name for that field.
func renamed(err error, name func(field string) string) error {
	var refusal *state.Error
	if !errors.As(err, &refusal) || refusal.Field == "" {
		return err
	}
	other := *refusal
	other.Field = name(refusal.Field)
	return &other
}

// input finds the file to convert.
func (c call) input(file string, temporary bool) (state.Media, error) {
	m, ok := c.View().EarlyInput(c.UserID(), state.MediaID(file))
	if f, is := c.View().TempFile(c.UserID(), state.MediaID(file)); is {
		m, ok = f.AsMedia(), true
	}
	switch {
	case !ok:
		item, err := c.Library().Item(file)
		if temporary && errors.Is(err, state.ErrNotFound) {
			err = state.Errorf(state.NotFound, "there is no such file in your library, and a temporary one was deleted or has expired: upload it again")
		}
		return item, err
	case !temporary:
		return state.Media{}, state.InvalidField("temporary", "must be true, because the input is a temporary file")
	}
	return m, nil
}

// convertOne queues a job, unless an earlier request with the same idempotency key has.
func (c call) convertOne(file string, conversion state.Conversion) (state.Job, error) {
	if job, found, err := c.repeatedJob(conversion.Idempotency); found || err != nil {
		return job, err
	}
	job, err := c.queueJob(file, conversion)
	if err != nil && conversion.Idempotency != nil { // the input may be gone since the first request
		c.CatchUp()
		if job, found, differs := c.repeatedJob(conversion.Idempotency); found || differs != nil {
			return job, differs
		}
	}
	return job, err
}

func (c call) queueJob(file string, conversion state.Conversion) (state.Job, error) {
	m, err := c.input(file, conversion.Temporary)
	if err != nil {
		return state.Job{}, err
	}
	conversion.For, conversion.External = c.UserID(), c.externalSubtitles(&m, conversion)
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

// convertAll queues a conversion for each file and output that can be converted. If none can, it returns the
// first error.
func (c call) convertAll(files []string, outputs []state.Conversion, key *state.IdempotencyKey) error {
	var answer api.Converting
	var refused, stopped error // the first error; an error that stops all further files
	var list []api.Queueing
	for i := range len(files) * len(outputs) {
		file, conversion := files[i/len(outputs)], outputs[i%len(outputs)]
		if key != nil {
			conversion.Idempotency = &state.IdempotencyKey{Key: key.Key, Body: key.Body, Seq: i}
		}
		var job state.Job
		err := stopped
		if err == nil {
			job, err = c.convertOne(file, conversion)
		}
		if err != nil {
			p := c.Problem(err)
			refused = cmp.Or(refused, err)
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
	answer.Jobs, answer.Incomplete = list, stopped != nil && key != nil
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
	return c.SendJSON(api.Conversions{
		Formats:    formats,
		Purposes:   append([]api.Purpose{}, c.Formats.Purposes...),
		Extensions: append([]string{}, c.Formats.Extensions...),
		Options:    append([]api.OptionText{}, c.Formats.Options...),
	})
}
