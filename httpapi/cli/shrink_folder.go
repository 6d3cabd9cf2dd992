package cli

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/shrink"
	"malla/httpapi/cli/transcode"
	"malla/node/originals"
)

// ShrinkFolderCmd replaces the films in a local folder with smaller ones.
type ShrinkFolderCmd struct {
	Remote
	Path string `arg:"" help:"Folder or film on this machine."`

	DryRun bool `short:"n" xor:"mode" help:"Only show what is there, what would be saved, and why films stay."`
	Undo   bool `xor:"mode" help:"Put the kept originals back."`
	Purge  bool `xor:"mode" help:"Delete the kept originals now."`
	Watch  bool `xor:"mode" help:"Keep running, and shrink new films too."`

	Purpose   string        `short:"p" placeholder:"NAME" help:"The preset. Default: save-space."`
	MinSaving string        `placeholder:"PERCENT" help:"Replace a film only if that saves this much. Default: 20, or any saving if the video is copied."`
	Keep      string        `default:"7d" placeholder:"TIME" help:"How long originals are kept, such as 30d or 12h. With 0, they are deleted at once. Default: 7d."`
	After     string        `placeholder:"PROGRAM" help:"Run this after each film that is shrunk or restored. It gets the names in its environment."`
	Again     bool          `help:"Also try the films that an earlier run has left as they are, or that you have restored."`
	Force     bool          `help:"With --purge, also delete originals whose result is gone or has changed."`
	Interval  time.Duration `default:"1m" placeholder:"TIME" help:"How often --watch looks for new films. Default: 1m."`

	Invite           bool `help:"Print a command with which other computers help to encode. In a mesh, they stay and convert for all users."`
	AllowConvertOnly bool `help:"Let the convert-only nodes of your mesh encode too, as --invite does. You must trust their owners."`

	Codec      []string `placeholder:"NAME" help:"Only films with one of these codecs, such as h264."`
	NotCodec   []string `placeholder:"NAME" help:"Only films with none of these codecs."`
	MinHeight  int      `placeholder:"PIXELS" help:"Only films that are at least this high, such as 1080."`
	MaxHeight  int      `placeholder:"PIXELS" help:"Only films that are at most this high."`
	MinBitrate string   `placeholder:"RATE" help:"Only films with at least this many bits per second, such as 8M."`
	MinAge     int      `placeholder:"DAYS" help:"Only films that are at least this old."`

	Flags    kong.Plugins `embed:""` // one for each option that loses nothing unnamed, see [New]
	Priority string       `enum:"low,normal,high," default:"" help:"low, normal, or high (administrators)."`
	SleepFlag

	known api.Conversions
}

// Help is shown by --help.
func (ShrinkFolderCmd) Help() string {
	return `Replaces each film with a smaller one under the same name, if a comparison shows that it
looks the same and has lost nothing else. The originals stay for seven days in a hidden
folder beside them. Stop the command at any time, and run it again to resume. If you have
not logged in to a mesh, it uses this machine, and with --invite any other that joins it.

    malla shrink /nas/Films --dry-run
    malla shrink /nas/Films
    malla shrink /nas/Films --video-codec copy --audio-languages en --drop-tracks commentary
    malla shrink /nas/Films/Heat.mkv --undo`
}

// Run shrinks the films, or does what a flag asks for instead.
func (c ShrinkFolderCmd) Run(env *Env) (err error) {
	defer spellAsFlags(&err, c.Flags, "--purpose")
	opts, err := c.options(env)
	if err != nil {
		return err
	}
	var s *session
	if !c.Undo && !c.Purge {
		if s, err = c.findMesh(env, &opts); err != nil {
			return err
		}
	}

	var node TempNode
	opts.Mesh = func() (mesh transcode.Mesh, err error) {
		if s.Client == nil {
			if node, err = startNode(env, s, local.ShortHash("shrink", local.Key(c.Path)), c.Invite); err != nil {
				return mesh, err
			}
		}
		if c.Invite {
			inviteHelpers(env, s, node.Code)
		}
		return transcode.Mesh{Client: s.Client, Temporary: node.Stop != nil, Files: node.Files}, nil
	}
	shrinker, err := shrink.New(opts)
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, shrinker.Close())
		if node.Stop != nil {
			err = errors.Join(err, node.Stop(shrinker.Resumable() || env.ctx.Err() != nil))
		}
	}()
	defer c.stayAwake(env, shrinker.Busy)()

	switch {
	case c.Undo:
		return shrinker.Undo(env.ctx)
	case c.Purge && c.Force:
		return shrinker.Purge(env.ctx, originals.Kept.Discard)
	case c.Purge:
		return shrinker.Purge(env.ctx, originals.Kept.Delete)
	case c.DryRun:
		return shrinker.DryRun(env.ctx)
	case c.Watch:
		return shrinker.Watch(env.ctx, c.Interval)
	}
	return shrinker.Run(env.ctx)
}

func (c ShrinkFolderCmd) options(env *Env) (opts shrink.Options, err error) {
	purpose := cmp.Or(purposeFromPreset(c.Flags, c.known, c.Purpose), "save-space")
	terms := &api.Replace{AllowConvertOnly: c.Invite || c.AllowConvertOnly}
	opts = shrink.Options{
		Path: c.Path, Conversions: c.known, Again: c.Again, After: c.After, Output: c.output(env),
		Request: api.ConvertRequest{Purpose: strings.ToLower(purpose), Priority: c.Priority, Temporary: true, KeepParts: true, Replace: terms},
		If:      shrink.Conditions{Codecs: c.Codec, NotCodecs: c.NotCodec, MinHeight: c.MinHeight, MaxHeight: c.MaxHeight, MinAgeDays: c.MinAge},
	}
	switch {
	case c.Force && !c.Purge:
		return opts, Usage("--force works only with --purge")
	case c.Interval <= 0:
		return opts, Usage("--interval must be a time such as 5m")
	case min(c.MinHeight, c.MaxHeight, c.MinAge) < 0:
		return opts, Usage("--min-height, --max-height and --min-age must not be negative")
	}
	if c.MinSaving != "" {
		percent, err := strconv.Atoi(strings.TrimSpace(strings.TrimSuffix(c.MinSaving, "%")))
		terms.MinSaving = &percent
		if err != nil || percent < 0 || percent > 99 {
			return opts, Usage("--min-saving %q: use a whole percentage from 0 to 99, such as 30", sanitize(c.MinSaving))
		}
	}
	if opts.Keep, err = keepTime(c.Keep); err != nil {
		return opts, err
	}
	if opts.If.MinBitRate, err = amount("--min-bitrate", c.MinBitrate); err != nil {
		return opts, err
	}
	if opts.Request.Options, err = conversionOptions(c.Flags, nil); err != nil {
		return opts, err
	}
	narrows := !opts.If.IsZero() || opts.Keep != originals.DefaultKeep || c.MinSaving != ""
	if (c.Undo || c.Purge) && narrows {
		return opts, Usage("--undo and --purge take all originals of the path, and no conditions or --keep: name a subfolder or a film instead")
	}
	if config, err := env.config(); err == nil { // --undo must work without it
		opts.StateDir = config.dir
	}
	return opts, nil
}

// keepTime parses --keep. A number without a unit is days. It takes no minutes, which could be meant as months.
func keepTime(text string) (time.Duration, error) {
	const mostDays = 3650
	number, unit := strings.TrimSuffix(text, "d"), 24*time.Hour
	if hours, ok := strings.CutSuffix(text, "h"); ok {
		number, unit = hours, time.Hour
	}
	n, err := strconv.ParseUint(number, 10, 16)
	if err != nil || time.Duration(n)*unit > mostDays*24*time.Hour {
		return 0, Usage("--keep %q: use days or hours, such as 30d or 12h, up to %dd, or 0 to keep no originals", sanitize(text), mostDays)
	}
	return time.Duration(n) * unit, nil
}

// findMesh returns the session of the user's mesh, and asks that about the preset. Without a login, the session has no client.
func (c ShrinkFolderCmd) findMesh(env *Env, opts *shrink.Options) (*session, error) {
	s, err := c.signedIn(env)
	if err == errNoServer && (env.StartNode != nil || c.DryRun) {
		return &session{}, nil
	}
	if err != nil {
		return nil, err
	}
	if opts.Conversions, err = s.Conversions(env.ctx); err != nil {
		return nil, err
	}
	opts.Preset, err = savedPreset(env, s, opts.Request.Purpose)
	return s, err
}

// shrinkOptions returns the conversions with only the options that malla shrink takes.
func shrinkOptions(known api.Conversions) api.Conversions {
	all := known.Options
	known.Options = nil
	for _, o := range all {
		if shrink.TakesOption(o.Name) {
			known.Options = append(known.Options, o)
		}
	}
	return known
}
