package jobs

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

var errNoAutomation = api.StatusProblem(http.StatusNotImplemented, "this server has no presets or rules")

func presetOf(p *state.Preset) api.Preset {
	source := api.OwnPreset
	if p.Owner == "" {
		source = api.SharedPreset
	}
	return api.Preset{Name: p.DisplayName(), Source: source, Kind: p.Kind, Format: p.Format, Options: p.Options}
}

// allPresets returns the presets that the caller can use. Their own hide those for everybody, and both hide built-in ones.
func (c call) allPresets() (all []api.Preset) {
	all = []api.Preset{}
	for _, p := range c.Formats.Purposes {
		if c.isBuiltIn(p.Name) {
			all = append(all, api.Preset{Name: p.Name, Source: api.BuiltInPreset, Kind: p.Kind, Format: p.Format, Options: p.Options, Label: p.Label})
		}
	}
	for _, owner := range []state.UserID{"", c.UserID()} {
		first := len(all)
		for p := range c.View().PresetsOf(owner) {
			if used, _ := c.View().Preset(c.UserID(), p.Name); used.Owner == owner {
				all = append(all, presetOf(p))
			}
		}
		slices.SortStableFunc(all[first:], func(a, b api.Preset) int { return strings.Compare(state.Folded(a.Name), state.Folded(b.Name)) })
	}
	return all
}

func (c call) listPresets() error { return c.SendJSON(api.PresetList{Presets: c.allPresets()}) }

// laterBuiltIns are the names of built-in presets that users could already give to their own. They still can.
var laterBuiltIns = []string{"av1"}

// isReserved reports whether a name can only be that of a built-in preset.
func (c call) isReserved(name string) bool {
	return c.isBuiltIn(name) && !slices.Contains(laterBuiltIns, name)
}

// isBuiltIn reports whether a name means a built-in preset to the caller.
func (c call) isBuiltIn(name string) bool {
	if _, saved := c.View().Preset(c.UserID(), name); saved { // before malla had one of that name
		return false
	}
	return slices.ContainsFunc(c.Formats.Purposes, func(p api.Purpose) bool { return p.Name == name })
}

// usePreset sets the preset of a conversion. field names where the request has its name, which may be empty.
func (c call) usePreset(to *state.Conversion, field, name string) error {
	if name = state.PresetKey(name); name != "" && !c.isReserved(name) {
		c.CatchUp() // it may just have been saved on another node
	}
	if name == "" || c.isBuiltIn(name) {
		to.Purpose = name
		return nil
	}
	if p, ok := c.View().Preset(c.UserID(), name); ok {
		to.Preset = &p
		return nil
	}
	var names []string
	for _, p := range c.allPresets() {
		names = append(names, p.Name)
	}
	return state.InvalidField(field, "choose one of %s", strings.Join(names, ", "))
}

// resolved returns a preset with another format and further options, which may both be empty.
func (c call) resolved(field string, ask api.Output) (state.Preset, error) {
	if c.AsPreset == nil {
		return state.Preset{}, errNoAutomation
	}
	conversion, err := c.withOutput(state.Conversion{}, field, ask)
	if err != nil {
		return state.Preset{}, err
	}
	return c.AsPreset(conversion)
}

func (c call) savePreset() error {
	var ask api.NewPreset
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	name, title, err := state.ParsePresetName(ask.Name)
	if err != nil {
		return err
	}
	if c.View().Level() < state.FilmLevel && name == strings.ToLower(title) {
		title = "" // such a mesh can save it in lower case
	}
	owner, err := c.presetOwner(ask.Everybody)
	if err != nil {
		return err
	}
	old, err := c.renamedPreset(owner, ask.Renames, name)
	if err != nil {
		return err
	}
	if old != nil && ask.Format == "" && ask.BasedOn == "" {
		if ask.Format = old.Format; len(ask.Options) == 0 {
			ask.Options = old.Options
		}
	}
	switch {
	case c.isReserved(name):
		return state.InvalidField("name", "is that of a built-in preset: choose another, such as my-%s", name)
	case ask.Format == "" && ask.BasedOn == "" && ask.Renames != "":
		return state.Errorf(state.NotFound, "no such preset")
	case ask.Format == "" && ask.BasedOn == "":
		return state.InvalidField("format", "is missing: specify a format, or another preset in based_on")
	}
	p, err := c.resolved("based_on", api.Output{OutputFormat: ask.Format, Preset: ask.BasedOn, Options: ask.Options})
	if err != nil {
		return renamed(err, func(field string) string { return cmp.Or(map[string]string{"output_format": "format"}[field], field) })
	}
	p.Owner, p.Name, p.Title = owner, name, title
	if _, err := c.Propose(state.SavePreset{Preset: p}); err != nil {
		return err
	}
	if old != nil && old.Name != name {
		if _, err := c.Propose(state.RemovePreset{Owner: owner, Name: old.Name}); err != nil {
			return err
		}
	}
	return c.SendJSON(presetOf(&p))
}

// renamedPreset returns the owner's preset with the name former, which is to get the key to. It returns nil if there is
// none, as when a request is repeated.
func (c call) renamedPreset(owner state.UserID, former, to string) (*state.Preset, error) {
	from := state.PresetKey(former)
	if from == "" {
		return nil, nil
	}
	c.CatchUp()
	old, found := c.View().Preset(owner, from)
	other, isTaken := c.View().Preset(owner, to)
	switch {
	case found && old.Owner != owner, c.isReserved(from):
		return nil, state.InvalidField("renames", "must be one of your own presets or, with everybody, one for all users")
	case !found:
		return nil, nil
	case from != to && isTaken && other.Owner == owner:
		return nil, &state.Error{Kind: state.Conflict, Field: "name", Msg: "is that of another preset: choose another"}
	}
	return &old, nil
}

// presetOwner returns the owner of a preset that the caller saves or deletes.
func (c call) presetOwner(everybody bool) (state.UserID, error) {
	if !everybody {
		return c.UserID(), nil
	}
	if c.Caller().User.Role != state.Admin {
		return "", &state.Error{Kind: state.Denied, Field: "everybody", Msg: "only administrators can change the presets for everybody: leave this out"}
	}
	return "", c.Caller().CheckScope(auth.All)
}

func (c call) deletePreset() error {
	name, everybody := state.PresetKey(c.Param("name")), c.Query("everybody")
	if everybody != "" && everybody != "true" && everybody != "false" {
		return state.InvalidField("everybody", "must be true or false")
	}
	if c.isReserved(name) {
		return state.Errorf(state.Conflict, "a built-in preset cannot be deleted")
	}
	owner, err := c.presetOwner(everybody == "true")
	if err != nil {
		return err
	}
	c.CatchUp() // the caller's own may just have been saved on another node
	if c.isBuiltIn(name) {
		return state.Errorf(state.NotFound, "a built-in preset cannot be deleted")
	}
	if p, ok := c.View().Preset(c.UserID(), name); ok && p.Owner == "" && owner != "" {
		return state.InvalidField("everybody", "must be set to delete this preset, because it is offered to all users")
	}
	return endpoint.Commit(c, state.RemovePreset{Owner: owner, Name: name})
}
