package cli

import (
	"github.com/alecthomas/kong"

	"malla/httpapi/api"
)

// PresetsCmd manages presets.
type PresetsCmd struct {
	List   PresetsListCmd   `cmd:"" default:"withargs" help:"List the presets that you can use."`
	Save   PresetsSaveCmd   `cmd:"" help:"Save a format with options under a name."`
	Rename PresetsRenameCmd `cmd:"" help:"Rename a preset."`
	Rm     PresetsRmCmd     `cmd:"" help:"Delete presets."`
}

// Help is shown by --help.
func (PresetsCmd) Help() string {
	return `A preset is a format with options. Use it with malla convert --purpose, or in a rule.

    malla presets save car mp3 --bitrate 128k
    malla presets save "Kids tablet" --based-on phone --resolution 1080p
    malla convert song.flac --purpose car`
}

// PresetsListCmd lists presets.
type PresetsListCmd struct{ Remote }

// Run prints the list.
func (c PresetsListCmd) Run(env *Env, s *session) error {
	all, err := s.Presets(env.ctx)
	if err != nil {
		return err
	}
	sources := map[string]string{api.BuiltInPreset: "built in", api.SharedPreset: "administrator", api.OwnPreset: "you"}
	rows := [][]string{{"NAME", "SOURCE", "FORMAT", "OPTIONS"}}
	for _, p := range all {
		rows = append(rows, []string{p.Name, sources[p.Source], p.Format, string(p.Options)})
	}
	return c.printList(env, all, rows, "No presets.")
}

// PresetsSaveCmd adds or replaces a preset.
type PresetsSaveCmd struct {
	Remote
	Name      string `arg:"" help:"Name of the preset. It replaces yours of that name."`
	Format    string `arg:"" optional:"" help:"Output format."`
	BasedOn   string `placeholder:"PRESET" help:"Start from the format and options of another preset."`
	Everybody bool   `help:"Offer it to all users (administrators)."`

	Flags kong.Plugins `embed:""` // one for each option, see [New]

	Option map[string]string `short:"o" mapsep:"none" placeholder:"NAME=VALUE" group:"expert" help:"Set any other option that the mesh supports. Can be repeated."`
}

// Run saves the preset.
func (c PresetsSaveCmd) Run(env *Env, s *session) (err error) {
	defer spellAsFlags(&err, c.Flags, "--based-on")
	if c.Format == "" && c.BasedOn == "" {
		return Usage("the format is missing: add one, such as mp3, or --based-on")
	}
	options, err := conversionOptions(c.Flags, c.Option)
	if err != nil {
		return err
	}
	p, err := s.SavePreset(env.ctx, api.NewPreset{Name: c.Name, Format: c.Format, Options: options, BasedOn: c.BasedOn, Everybody: c.Everybody})
	if err != nil {
		return err
	}
	return c.print(env, p, "saved %s: %s %s\n", sanitize(p.Name), sanitize(p.Format), sanitize(string(p.Options)))
}

// PresetsRenameCmd renames a preset.
type PresetsRenameCmd struct {
	Remote
	Name      string `arg:"" help:"Name of the preset. Rules that use it continue, under the old name."`
	NewName   string `arg:"" help:"Its new name."`
	Everybody bool   `help:"Rename one for all users (administrators)."`
}

// Run renames the preset.
func (c PresetsRenameCmd) Run(env *Env, s *session) error {
	p, err := s.SavePreset(env.ctx, api.NewPreset{Name: c.NewName, Renames: c.Name, Everybody: c.Everybody})
	if err != nil {
		return err
	}
	return c.print(env, p, "renamed %s to %s\n", sanitize(c.Name), sanitize(p.Name))
}

// PresetsRmCmd deletes presets.
type PresetsRmCmd struct {
	Remote
	Names     []string `arg:"" name:"name" help:"Names of presets. Rules that use them continue."`
	Everybody bool     `help:"Delete those for all users (administrators)."`
}

// Run deletes the presets, continuing after errors.
func (c PresetsRmCmd) Run(env *Env, s *session) error {
	return c.each(env, c.Names, "deleted", func(name string) error { return s.DeletePreset(env.ctx, name, c.Everybody) })
}
