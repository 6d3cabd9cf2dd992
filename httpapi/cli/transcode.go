package cli

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/transcode"
)

// TranscodeCmd converts local files on the mesh, and writes the results to local files.
type TranscodeCmd struct {
	Remote
	Source      string `arg:"" help:"File or folder on this machine. It is never changed."`
	Destination string `arg:"" help:"File or folder for the results."`
	Format      string `short:"f" placeholder:"FORMAT" help:"Output format. Default: the extension of the destination."`
	Purpose     string `short:"p" placeholder:"NAME" help:"Use a preset, which sets the format and options."`
	Overwrite   bool   `help:"Replace files that were not made from this source with these options."`
	Strict      bool   `help:"Treat an incomplete result, as from a damaged source, as a failure, and do not save it."`
	Estimate    bool   `xor:"trial" help:"Only encode samples, and print the expected size, time and quality."`
	Invite      bool   `help:"Print a command with which other computers help to encode. In a mesh, they stay and convert for all users."`
	DryRun      bool   `xor:"trial" help:"Only print what would happen to each track, and whether the film would be split."`

	SubtitleFile      []string `sep:"none" placeholder:"FILE" group:"subtitles" help:"Add a text subtitle file as a track. To burn it in, add --burn-subtitles file. Can be repeated."`
	ExternalSubtitles bool     `group:"subtitles" help:"Add the subtitle files beside each film, such as Film.en.srt."`

	Flags kong.Plugins `embed:""` // one for each option, see [New]

	Option   map[string]string `short:"o" mapsep:"none" placeholder:"NAME=VALUE" group:"expert" help:"Set any other option that the mesh supports. Can be repeated."`
	Priority string            `enum:"low,normal,high," default:"" help:"low, normal, or high (administrators)."`
	SleepFlag

	known        api.Conversions // for the help, and for a temporary node
	savedOptions string          // of a preset that is not built in, and so can change
}

// Help is shown by --help.
func (c TranscodeCmd) Help() string {
	return `Sends a file or a folder to the mesh, encodes it on all nodes, and writes the result to
this machine. Nothing is added to your library. Run the same command again to resume:
finished files and segments are not encoded twice. If you have not logged in to a mesh,
the command uses this machine, and with --invite any other that joins it.

    malla transcode holiday.mov holiday.mp4
    malla transcode film.mkv small.mkv --video-codec av1 --hdr keep --audio-languages en,es
    malla transcode film.mkv small.mkv --video-codec hevc --hdr keep --invite
    malla transcode film.mkv site/film --format hls
    malla transcode ~/Music ~/Phone --format opus
` + formatsHelp(c.known)
}

// LocalFiles lets a [TempNode] read sources where they are.
type LocalFiles = transcode.LocalFiles

// A TempNode is a node that runs for one command.
type TempNode struct {
	URL, Token string
	Files      LocalFiles            // nil: sources are uploaded to it
	Code       string                // with which other computers join it; only if it was asked to invite
	Resumed    bool                  // it has the data of an earlier command
	Stop       func(keep bool) error // keep: leave its data for the next command with that key
}

// Run converts the source.
func (c TranscodeCmd) Run(env *Env) (err error) {
	defer spellAsFlags(&err, c.Flags, "--purpose")
	c.Purpose = purposeFromPreset(c.Flags, c.known, c.Purpose)
	ask := api.ConvertRequest{Purpose: strings.ToLower(c.Purpose), Priority: c.Priority, Temporary: true, Estimate: c.Estimate, KeepParts: true}
	if ask.Options, err = conversionOptions(c.Flags, c.Option); err != nil {
		return err
	}
	plan, err := transcode.NewPlan(c.Source, c.Destination)
	if err != nil {
		return err
	}
	s, err := c.signedIn(env)
	switch {
	case err == nil:
		if c.known, err = s.Conversions(env.ctx); err == nil {
			err = c.learnPreset(env, s)
		}
	case err == errNoServer && env.StartNode != nil:
		s = &session{}
		s.config, err = env.config()
	}
	if err != nil {
		return err
	}
	if ask.OutputFormat, err = c.format(plan.IntoFolder()); err != nil {
		return err
	}

	t, err := transcode.New(plan, transcode.Options{
		Request: ask, PresetOptions: c.savedOptions, Conversions: c.known,
		SubtitleFiles: c.SubtitleFile, ExternalSubtitles: c.ExternalSubtitles, Overwrite: c.Overwrite, Strict: c.Strict,
		StateDir: s.config.dir, Output: c.output(env),
	})
	if err != nil {
		return err
	}

	defer c.stayAwake(env, alwaysBusy)()
	mesh, code := transcode.Mesh{Client: s.Client}, ""
	if s.Client == nil {
		node, failed := startNode(env, s, local.ShortHash(local.Key(c.Source), local.Key(c.Destination)), c.Invite && !c.DryRun)
		if failed != nil {
			return failed
		}
		mesh, code = transcode.Mesh{Client: s.Client, Temporary: true, Files: node.Files}, node.Code
		defer func() {
			mayHaveSkipped := err != nil || c.Estimate || c.DryRun // this command may not have got to the earlier work
			unused := node.Resumed && mayHaveSkipped
			if left, failed := s.TempFiles(env.ctx); failed == nil && len(left) == 0 {
				unused = false
			}
			err = errors.Join(err, node.Stop(unused || t.Resumable() || env.ctx.Err() != nil))
		}()
	}
	if err := t.Connect(env.ctx, mesh); err != nil {
		return err
	}

	if c.DryRun {
		return t.DryRun(env.ctx)
	}
	if c.Invite {
		inviteHelpers(env, s, code)
	}
	return t.Run(env.ctx)
}

// learnPreset adds the saved preset that --purpose names, if there is one, to the known purposes. It hides a built-in one.
func (c *TranscodeCmd) learnPreset(env *Env, s *session) error {
	if c.Purpose == "" {
		return nil
	}
	p, err := savedPreset(env, s, c.Purpose)
	if p != nil {
		c.known.Purposes = slices.Insert(c.known.Purposes, 0, api.Purpose{Name: c.Purpose, Format: p.Format})
		c.savedOptions = string(p.Options)
	}
	return err
}

// savedPreset returns the preset with a name, or nil if there is none or it is built in.
func savedPreset(env *Env, s *session, name string) (found *api.Preset, _ error) {
	all, err := s.Presets(env.ctx)
	if api.Transient(err) { // an older mesh has no presets
		return nil, err
	}
	for _, p := range all {
		if p.HasName(name) && p.Source != api.BuiltInPreset {
			found = &p
		}
	}
	return found, nil
}

// formatAliases maps other common extensions to their formats.
var formatAliases = map[string]string{"m4v": "mp4", "m4b": "m4a", "oga": "ogg", "zip": "hls"}

// format returns the output format, from the flags or the name of the destination.
func (c TranscodeCmd) format(intoFolder bool) (string, error) {
	var names []string
	for _, f := range c.known.Formats {
		names = append(names, f.Name)
	}
	flag, ext := strings.ToLower(strings.TrimPrefix(c.Format, ".")), ""
	if !intoFolder {
		ext = local.Extension(c.Destination)
		ext = cmp.Or(formatAliases[ext], ext)
	}
	purpose := slices.IndexFunc(c.known.Purposes, func(p api.Purpose) bool { return strings.EqualFold(p.Name, c.Purpose) })
	switch choices := console.JoinWords(names, "or"); {
	case c.Purpose != "" && purpose < 0:
		return "", Usage("--purpose %q is unknown: malla transcode --help lists the purposes", c.Purpose)
	case flag != "" && !slices.Contains(names, flag):
		return "", Usage("--format %q: use %s", c.Format, choices)
	case flag != "" && flag != ext && slices.Contains(names, ext):
		return "", Usage("%s does not fit --format %s: change one of them", c.Destination, flag)
	case flag != "" || slices.Contains(names, ext):
		return cmp.Or(flag, ext), nil
	case ext != "":
		return "", Usage("%s: malla cannot write .%s files: use %s", c.Destination, ext, choices)
	case purpose < 0:
		return "", Usage("the format is missing: add --format with %s", choices)
	}
	return c.known.Purposes[purpose].Format, nil
}
