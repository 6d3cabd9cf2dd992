package cli

import (
	"bufio"
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// RulesCmd manages rules.
type RulesCmd struct {
	List   RulesListCmd   `cmd:"" default:"withargs" help:"List your rules."`
	Add    RulesAddCmd    `cmd:"" help:"Show what a rule would do, and add it."`
	Show   RulesShowCmd   `cmd:"" help:"Show the remaining work and the problems of a rule."`
	Pause  RulesPauseCmd  `cmd:"" help:"Stop a rule, and keep its versions."`
	Resume RulesResumeCmd `cmd:"" help:"Continue a paused rule."`
	Limit  RulesLimitCmd  `cmd:"" help:"Change the storage limit of a rule."`
	Retry  RulesRetryCmd  `cmd:"" help:"Try the failed and skipped files of a rule again."`
	Rm     RulesRmCmd     `cmd:"" help:"Delete rules and their versions."`
}

// Help is shown by --help.
func (RulesCmd) Help() string {
	return `A rule keeps a version of each of its files, now and later. It converts only while the
nodes have nothing else to do. With --replace, it replaces the originals instead, if
the result is at least 20 % smaller and as good.

    malla rules add phone --folder Films
    malla rules add phone --next-episodes 3 --limit 20GB
    malla rules add music-archive --folder Music --codec pcm_s16le --replace
    malla rules show 4KZ7QJ`
}

// RulesListCmd lists rules.
type RulesListCmd struct{ Remote }

// Run prints the list.
func (c RulesListCmd) Run(env *Env, s *session) error {
	all, err := s.Rules(env.ctx)
	if err != nil {
		return err
	}
	defer s.remindOfHeld(env)
	rows := [][]string{{"RULE", "FILES", "PRESET", "STATUS", "RESULT", "PROBLEMS"}}
	for _, r := range all {
		rows = append(rows, []string{r.ID, ruleFiles(r), r.Preset, r.Status, ruleResult(r), strconv.Itoa(r.Failed + r.Skipped)})
	}
	return c.printList(env, all, rows, "No rules.")
}

func ruleFiles(r api.Rule) string {
	switch {
	case r.Folder != nil:
		return "folder " + *r.Folder
	case r.Playlist != "":
		return "playlist " + cmp.Or(r.PlaylistName, r.Playlist)
	}
	return "next " + screen.Count(r.NextEpisodes, "episode")
}

func ruleResult(r api.Rule) string {
	if r.Replace {
		return fmt.Sprintf("%d replaced, %s saved", r.Replaced, size(r.Saved))
	}
	text := screen.Count(r.Versions, "version") + ", " + size(r.Bytes)
	if r.MaxBytes > 0 {
		text += " of " + size(r.MaxBytes)
	}
	return text
}

func previewText(p api.RulePreview) string {
	text := fileCount(p.Files) + " of " + size(p.InputBytes)
	if p.Files > 0 {
		text += fmt.Sprintf(" would become roughly %s, in roughly %s", size(p.Bytes), formatDuration(max(1, p.Seconds)))
	}
	if p.OverLimit > 0 {
		text += fmt.Sprintf("; %d more would exceed the limit", p.OverLimit)
	}
	if p.Waiting != "" {
		text += ". " + sanitize(p.Waiting)
	}
	return text
}

// RulesAddCmd adds a rule.
type RulesAddCmd struct {
	Remote
	Preset       string `arg:"" help:"Name of a preset, from malla presets."`
	Folder       string `xor:"files" required:"" placeholder:"PATH" help:"A folder with its subfolders, or / for your whole library."`
	Playlist     string `xor:"files" required:"" placeholder:"NAME" help:"One of your playlists."`
	NextEpisodes int    `xor:"files" required:"" placeholder:"N" help:"The next episodes of each series that you are watching."`

	Codec      []string `placeholder:"NAME" help:"Only files with one of these codecs, such as h264."`
	NotCodec   []string `placeholder:"NAME" help:"Only files with none of these codecs."`
	MinHeight  int      `placeholder:"PIXELS" help:"Only videos that are at least this high, such as 1080."`
	MaxHeight  int      `placeholder:"PIXELS" help:"Only videos that are at most this high."`
	MinBitrate string   `placeholder:"RATE" help:"Only files with at least this many bits per second, such as 8M."`
	MinAge     int      `placeholder:"DAYS" help:"Only files that are at least this old."`

	Limit            string  `placeholder:"SIZE" help:"Storage limit for the versions, such as 100GB."`
	Replace          bool    `help:"Replace the originals, which are kept for at least a week."`
	MinSSIM          float64 `name:"min-ssim" placeholder:"NUMBER" help:"Replace a video if each second has this SSIM, instead of by its visual score."`
	AllowConvertOnly bool    `help:"With --replace, let convert-only nodes encode too. You must trust their owners."`
	DryRun           bool    `short:"n" help:"Only show what the rule would do."`
	Yes              bool    `short:"y" help:"Do not ask before adding a rule with --replace."`
}

// amount parses a size or a rate such as 8M. An empty text is 0.
func amount(flag, text string) (int64, error) {
	n, err := humanize.ParseBytes(cmp.Or(text, "0"))
	if err != nil || n > math.MaxInt64 {
		return 0, Usage("%s %q: use a number with a unit, such as 500M or 20G", flag, sanitize(text))
	}
	return int64(n), nil
}

func (c RulesAddCmd) request(env *Env, s *session) (ask api.NewRule, err error) {
	ask = api.NewRule{
		Preset: c.Preset, NextEpisodes: c.NextEpisodes, Codecs: c.Codec, NotCodecs: c.NotCodec, MinHeight: c.MinHeight, MaxHeight: c.MaxHeight,
		MinAgeDays: c.MinAge, Replace: c.Replace, MinSSIM: c.MinSSIM, AllowConvertOnly: c.AllowConvertOnly,
	}
	if ask.MinBitRate, err = amount("--min-bitrate", c.MinBitrate); err != nil {
		return ask, err
	}
	if ask.MaxBytes, err = amount("--limit", c.Limit); err != nil {
		return ask, err
	}
	if c.Folder != "" {
		ask.Folder = &c.Folder
	}
	if c.Playlist != "" {
		p, err := s.playlist(env, c.Playlist)
		if ask.Playlist = p.ID; err != nil || p.ID == "" {
			return ask, cmp.Or(err, Usage("--playlist %q: you have no such playlist", sanitize(c.Playlist)))
		}
	}
	return ask, nil
}

// Run prints the preview, and adds the rule.
func (c RulesAddCmd) Run(env *Env, s *session) error {
	ask, err := c.request(env, s)
	if err != nil {
		return err
	}
	preview, err := s.PreviewRule(env.ctx, ask)
	if err != nil {
		return err
	}
	if c.DryRun {
		return c.print(env, preview, "%s\n", previewText(preview))
	}
	fmt.Fprintln(env.Stderr, previewText(preview))
	if c.Replace && !c.Yes {
		if yes, err := (&prompter{env: env, lines: bufio.NewReader(env.Stdin)}).confirm("Replace the originals, now and later?"); err != nil || !yes {
			return err
		}
	}
	r, err := s.AddRule(env.ctx, ask)
	if err != nil {
		return err
	}
	return c.print(env, r, "%s\n", r.ID)
}

// byPrefix returns the only one of some things whose ID begins with a prefix. kind names them, and is also their command.
func byPrefix[T any](all []T, id func(T) string, prefix, kind string) (string, error) {
	var found []string
	for _, one := range all {
		if prefix != "" && strings.HasPrefix(id(one), strings.ToUpper(prefix)) {
			found = append(found, id(one))
		}
	}
	if len(found) != 1 {
		return "", fmt.Errorf("%d of your %s have an id that begins with %q: see malla %s", len(found), kind, sanitize(prefix), kind)
	}
	return found[0], nil
}

func (s *session) ruleID(env *Env, prefix string) (string, error) {
	all, err := s.Rules(env.ctx)
	if err != nil {
		return "", err
	}
	return byPrefix(all, func(r api.Rule) string { return r.ID }, prefix, "rules")
}

// OneRule is the part of a command that names a rule.
type OneRule struct {
	Remote
	Rule string `arg:"" help:"Id of a rule or its beginning, from malla rules."`
}

func (c OneRule) change(env *Env, s *session, change api.RuleChange) error {
	id, err := s.ruleID(env, c.Rule)
	if err != nil {
		return err
	}
	r, err := s.ChangeRule(env.ctx, id, change)
	if err != nil {
		return err
	}
	return c.print(env, r, "%s is %s: %s\n", r.ID, r.Status, ruleResult(r))
}

// RulesShowCmd shows a rule.
type RulesShowCmd struct{ OneRule }

// Run prints the rule.
func (c RulesShowCmd) Run(env *Env, s *session) error {
	id, err := s.ruleID(env, c.Rule)
	if err != nil {
		return err
	}
	r, err := s.Rule(env.ctx, id)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(r)
	}
	rows := [][]string{
		{"FILES", ruleFiles(r)}, {"PRESET", fmt.Sprintf("%s: %s %s", r.Preset, r.Format, r.Options)}, {"STATUS", r.Status},
		{"RESULT", ruleResult(r)}, {"CONVERTING", strconv.Itoa(r.Converting)},
	}
	if r.MinSSIM != 0 {
		rows = append(rows, []string{"QUALITY", fmt.Sprintf("an SSIM of %g, instead of the visual score", r.MinSSIM)})
	}
	if r.Remaining != nil {
		rows = append(rows, []string{"REMAINING", previewText(*r.Remaining)})
	}
	for _, p := range r.Problems {
		rows = append(rows, []string{map[bool]string{true: "FAILED", false: "SKIPPED"}[p.Failed], p.Path + ": " + p.Reason})
	}
	return table(env.Stdout, rows)
}

// RulesPauseCmd pauses a rule.
type RulesPauseCmd struct{ OneRule }

// Run pauses the rule.
func (c RulesPauseCmd) Run(env *Env, s *session) error {
	return c.change(env, s, api.RuleChange{Paused: new(true)})
}

// RulesResumeCmd resumes a rule.
type RulesResumeCmd struct{ OneRule }

// Run resumes the rule.
func (c RulesResumeCmd) Run(env *Env, s *session) error {
	return c.change(env, s, api.RuleChange{Paused: new(false)})
}

// RulesLimitCmd changes the storage limit of a rule.
type RulesLimitCmd struct {
	OneRule
	Size string `arg:"" help:"Such as 100GB, or 0 for no limit."`
}

// Run sets the limit.
func (c RulesLimitCmd) Run(env *Env, s *session) error {
	n, err := amount("size", c.Size)
	if err != nil {
		return err
	}
	return c.change(env, s, api.RuleChange{MaxBytes: &n})
}

// RulesRetryCmd retries the files of a rule.
type RulesRetryCmd struct{ OneRule }

// Run has the files tried again.
func (c RulesRetryCmd) Run(env *Env, s *session) error {
	id, err := s.ruleID(env, c.Rule)
	if err == nil {
		err = s.RetryRule(env.ctx, id)
	}
	if err != nil {
		return err
	}
	return c.print(env, api.Done{OK: true}, "%s tries its files again\n", id)
}

// RulesRmCmd deletes rules.
type RulesRmCmd struct {
	Remote
	Rules []string `arg:"" name:"rule" help:"Ids of rules, or their beginnings."`
}

// Run deletes the rules, continuing after errors.
func (c RulesRmCmd) Run(env *Env, s *session) error {
	return c.each(env, c.Rules, "deleted", func(prefix string) error {
		id, err := s.ruleID(env, prefix)
		if err != nil {
			return err
		}
		return s.DeleteRule(env.ctx, id)
	})
}
