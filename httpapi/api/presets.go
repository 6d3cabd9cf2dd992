package api

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"malla/cluster/state"
)

// Values of Preset.Source.
const (
	BuiltInPreset = "built_in"
	SharedPreset  = "everybody"
	OwnPreset     = "own"
)

// Preset is a format with options, under a name.
type Preset struct {
	Name    string          `json:"name"`
	Source  string          `json:"source"` // built_in, everybody (from an administrator) or own
	Kind    string          `json:"kind"`   // audio or video
	Format  string          `json:"format"`
	Options json.RawMessage `json:"options"`         // an object, as in POST /convert
	Label   string          `json:"label,omitempty"` // short description of a built-in preset
}

// HasName reports whether the server takes name for this preset's name.
func (p Preset) HasName(name string) bool { return state.PresetKey(p.Name) == state.PresetKey(name) }

// PresetList has the built-in presets, those for everybody, and the caller's own.
type PresetList struct {
	Presets []Preset `json:"presets"`
}

// NewPreset saves a preset. It replaces one of the same name.
type NewPreset struct {
	Name      string          `json:"name"`                // up to 40 characters, without slashes; case does not matter when it is used
	Format    string          `json:"format,omitempty"`    // optional with based_on or renames
	Options   json.RawMessage `json:"options,omitempty"`   // an object, as in POST /convert
	BasedOn   string          `json:"based_on,omitempty"`  // another preset, whose format and options are copied
	Everybody bool            `json:"everybody,omitempty"` // offer it to all users (administrators)
	Renames   string          `json:"renames,omitempty"`   // its former name; without format and based_on, it keeps its format and options
}

// Presets lists the presets that the user can use.
func (c *Client) Presets(ctx context.Context) ([]Preset, error) {
	list, err := get[PresetList](ctx, c, "/presets")
	return list.Presets, err
}

// SavePreset adds or replaces a preset.
func (c *Client) SavePreset(ctx context.Context, ask NewPreset) (Preset, error) {
	return send[Preset](ctx, c, http.MethodPost, "/presets", ask)
}

// DeletePreset deletes one of the user's presets, or one for everybody.
func (c *Client) DeletePreset(ctx context.Context, name string, everybody bool) error {
	path := "/presets/" + url.PathEscape(name)
	if everybody {
		path += "?everybody=true"
	}
	return c.call(ctx, http.MethodDelete, path, nil, nil)
}
