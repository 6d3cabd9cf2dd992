package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// ConvertCmd converts one or more files with the same options.
type ConvertCmd struct {
	Remote
	Words   []string `arg:"" name:"name" help:"Names, paths or ids of files in your library, or folders, then the format. With --purpose you can leave the format out."`
	Format  string   `short:"f" placeholder:"FORMAT" help:"Output format, if it is not the last argument."`
	Name    string   `short:"n" placeholder:"NAME" help:"File name of the result, if you convert one file."`
	Purpose string   `short:"p" placeholder:"NAME" help:"Use a preset from malla presets, which sets the format and options."`
	Also    []string `placeholder:"NAME" help:"Also convert to this format or with this preset, without the other options. Can be repeated."`

	Flags kong.Plugins `embed:""` // one for each option, see [New]

	Option map[string]string `short:"o" mapsep:"none" placeholder:"NAME=VALUE" group:"expert" help:"Set any other option that the mesh supports. Can be repeated."`

	Priority string `enum:"low,normal,high," default:"" help:"low, normal, or high (administrators)."`
	Wait     bool   `short:"w" help:"Show progress and wait until finished. The exit code reports the result."`
	Strict   bool   `help:"With --wait, treat an incomplete result, as from a damaged file, as a failure."`
	Estimate bool   `xor:"trial" help:"Only encode samples, and print the expected size, time and quality."`
	DryRun   bool   `xor:"trial" help:"Only print what would happen to each track, and whether the film would be split."`

	Metadata       string `placeholder:"JSON" help:"An object that returns in the jobs and their events."`
	IdempotencyKey string `placeholder:"KEY" help:"For 24 hours, the same command with this key starts nothing new, once all nodes are upgraded."`

	known  api.Conversions // for the help
	single bool            // the result is one job, not a list

	formatWord string                   // the last argument, if that is the format
	announced  map[string][]api.JobNote // job ID -> losses that were printed before the work
}

// Help is shown by --help.
func (c ConvertCmd) Help() string {
	return `The results appear in your library as NAME_converted.FORMAT, or under --name. A name
that is taken gets a number. The command prints the job ids or, with --wait, the final
names. Ctrl-C stops waiting; the conversions continue. A folder includes its subfolders,
but not the NAME_converted files that were made from its other files.

    malla convert song.wav mp3 --bitrate 320k
    malla convert film.avi webm --name small.webm --wait | xargs malla get
    malla convert Tapes/ flac --priority low
    malla convert film.mov --purpose phone --size-mb 25
    malla convert talk.mov --purpose web --also podcast
    malla convert film.mkv mp4 --from 0:30 --to 1:30 --profile main
` + formatsHelp(c.known)
}

// formatsHelp lists the formats and purposes.
func formatsHelp(known api.Conversions) string {
	text := "\nFormats:\n"
	for _, f := range known.Formats {
		text += fmt.Sprintf("\n    %-13s  %s", f.Name, f.Text)
	}
	text += "\n\nPurposes:\n"
	for _, p := range known.Purposes {
		text += fmt.Sprintf("\n    %-13s  %s", p.Name, p.Label)
	}
	return text
}

// split separates the file arguments from the format. If the format is optional, isFormat decides
// whether the last argument is one.
func (c ConvertCmd) split(isFormat func(string) bool) (files []string, format string, err error) {
	files, format = c.Words, c.Format
	last := files[len(files)-1]
	switch {
	case format != "":
		return files, format, nil
	case c.Purpose == "" && len(files) < 2:
		return nil, "", Usage("%s: the format is missing: add one, such as mp3, or a --purpose", sanitize(last))
	case c.Purpose == "", len(files) > 1 && isFormat(last):
		return files[:len(files)-1], last, nil
	}
	return files, "", nil // the purpose determines the format
}

// Run starts the conversions and, with --wait, waits for them.
func (c ConvertCmd) Run(env *Env) (err error) {
	defer spellAsFlags(&err, c.Flags, "--purpose")
	if c.Strict && !c.Wait && !c.DryRun && !c.Estimate {
		return Usage("--strict needs the result: add --wait, or use malla wait --strict")
	}
	c.Purpose = purposeFromPreset(c.Flags, c.known, c.Purpose)
	s, denied := c.signedIn(env)
	files, format, err := c.split(func(word string) bool { return denied == nil && s.hasFormat(env.ctx, word) })
	if err != nil {
		return err
	}
	if c.Format == "" {
		c.formatWord = format
	}
	options, err := conversionOptions(c.Flags, c.Option)
	if err = cmp.Or(err, denied); err != nil {
		return err
	}
	all, err := s.expand(env.ctx, files...)
	if err != nil {
		return err
	}
	all.refs = slices.DeleteFunc(all.refs, func(ref string) bool { return all.results[ref] })
	if c.Name != "" && len(all.refs) > 1 {
		return Usage("--name works with one file, but you chose %d: leave it out, or convert them one by one", len(all.refs))
	}
	inputs, err := all.inputs()
	if err != nil {
		return err
	}
	c.single = len(inputs) == 1 && (len(all.folders) == 0 || c.Name != "") && len(c.Also) == 0
	ask, err := c.request(env, s, format, options)
	if err != nil {
		return err
	}
	if c.DryRun {
		return c.dryRun(env, s, all.refs, inputs, ask)
	}
	if c.Estimate {
		if err := checkEstimates(env.ctx, s, ask); err != nil {
			return err
		}
	}
	asked, err := c.queue(env, s, inputs, ask)
	if err != nil && !asked.OK {
		return err
	}
	for i := range min(len(asked.Jobs), len(inputs)*c.outputs()) {
		asked.Jobs[i].InputFile = all.refs[i/c.outputs()]
	}
	queued, refused := asked.Jobs, []error{err}
	if c.single {
		queued = []api.Queueing{{InputFile: all.refs[0], JobID: asked.JobID, OutputName: asked.OutputName}}
	}
	if c.Name != "" && asked.OutputName == "" && !c.Estimate {
		refused = append(refused, errors.New("--name: this node is too old to name the result: rename it with malla mv"))
	}
	for _, q := range queued {
		if q.Error != "" {
			refused = append(refused, fmt.Errorf("%s: %s", sanitize(q.InputFile), sanitize(q.Error)))
		}
	}
	if c.Wait || c.Estimate {
		c.announced = c.announceLosses(env, s, ask, queued)
		return errors.Join(append(refused, c.waitAll(env, s, queued))...)
	}
	err = c.print(env, asked, queued)
	c.announceLosses(env, s, ask, queued)
	return errors.Join(append(refused, err)...)
}

func (c ConvertCmd) outputs() int { return 1 + len(c.Also) }

// request returns the request without its inputs.
func (c ConvertCmd) request(env *Env, s *session, format string, options json.RawMessage) (api.ConvertRequest, error) {
	ask := api.ConvertRequest{Priority: c.Priority, Estimate: c.Estimate, IdempotencyKey: c.IdempotencyKey}
	if c.Metadata != "" {
		if ask.Metadata = json.RawMessage(c.Metadata); !json.Valid(ask.Metadata) {
			return ask, Usage(`--metadata must be a JSON object, such as '{"order": 17}'`)
		}
	}
	if len(c.Also) == 0 {
		ask.OutputFormat, ask.OutputName, ask.Purpose, ask.Options = format, c.Name, c.Purpose, options
		return ask, nil
	}
	ask.Outputs = []api.Output{{OutputFormat: format, OutputName: c.Name, Preset: c.Purpose, Options: options}}
	for _, name := range c.Also {
		if s.hasFormat(env.ctx, name) {
			ask.Outputs = append(ask.Outputs, api.Output{OutputFormat: name})
		} else {
			ask.Outputs = append(ask.Outputs, api.Output{Preset: name})
		}
	}
	return ask, nil
}

// queue requests the conversions, in as many requests as needed. After an error, it also returns
// those that were queued.
func (c ConvertCmd) queue(env *Env, s *session, inputs []string, ask api.ConvertRequest) (all api.Converting, failed error) {
	if c.single {
		ask.InputFile = inputs[0]
		return s.Convert(env.ctx, ask)
	}
	var jobs []api.Queueing
	for ask.InputFiles = range slices.Chunk(inputs, max(1, api.MaxConversions/c.outputs())) {
		if c.IdempotencyKey != "" && len(jobs) > 0 {
			ask.IdempotencyKey = fmt.Sprint(c.IdempotencyKey, "+", len(jobs))
		}
		part, err := api.Converting{}, failed
		if !api.Transient(failed) {
			part, err = s.Convert(env.ctx, ask)
		}
		if err != nil {
			failed, part.Jobs = err, slices.Repeat([]api.Queueing{{Error: err.Error()}}, len(ask.InputFiles)*c.outputs())
		}
		if jobs = append(jobs, part.Jobs...); !all.OK {
			all = part
		}
	}
	all.Jobs = jobs
	return all, failed
}

// inputs replaces the references to files with their IDs. Unknown ones stay, so that the node
// reports each of them and converts the rest.
func (all selection) inputs() ([]string, error) {
	inputs := slices.Clone(all.refs)
	for i, ref := range all.refs {
		switch found := all.known.Find(ref); {
		case len(found) > 1:
			return nil, fmt.Errorf("%s: %w", sanitize(ref), ambiguous(found))
		case len(found) == 1:
			inputs[i] = found[0].ID
		}
	}
	return inputs, nil
}

// hasFormat reports whether the mesh supports an output format.
func (s *session) hasFormat(ctx context.Context, name string) bool {
	formats, _ := s.Formats(ctx) // the conversion request will report any connection error
	return slices.ContainsFunc(formats, func(f api.Format) bool { return strings.EqualFold(f.Name, name) })
}

// print prints the IDs of the queued jobs, and the names of their results on standard error.
func (c ConvertCmd) print(env *Env, asked api.Converting, queued []api.Queueing) error {
	if c.JSON {
		return env.printJSON(asked)
	}
	for _, q := range queued {
		if q.JobID != "" {
			fmt.Fprintln(env.Stdout, q.JobID)
		}
		if q.OutputName != "" {
			fmt.Fprintf(env.Stderr, "Converting %s to %s\n", sanitize(q.InputFile), sanitize(q.OutputName))
		}
	}
	return nil
}

// progressDetails returns short phrases that describe the progress of a job.
func progressDetails(j api.Job) []string {
	var words []string
	if j.Waiting != "" {
		words = append(words, j.Waiting)
	}
	if j.QueuePosition > 0 {
		words = append(words, "number "+strconv.Itoa(j.QueuePosition)+" in the queue")
	}
	if j.Segments > 0 && !j.Ended() {
		words = append(words, fmt.Sprintf("%d of %s", j.SegmentsDone, screen.Count(j.Segments, "segment")))
	}
	if j.Speed > 0 {
		words = append(words, fmt.Sprintf("%.1fx", j.Speed))
	}
	if j.ETA != nil {
		words = append(words, formatDuration(max(1, *j.ETA))+" left")
	}
	return words
}
