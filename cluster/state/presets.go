package state

import (
	"cmp"
	"encoding/json"
	"iter"
	"regexp"

	"malla/cluster/memdb"
)

// AutomationLevel is the first format level with presets, rules, webhooks and idempotency keys.
const AutomationLevel = 9

// MaxPresets is how many presets a user can have, and how many can be offered to everybody.
const MaxPresets = 100

// A Preset is a format with options that a user has saved under a name.
type Preset struct {
	Owner   UserID          `json:"owner,omitempty"` // empty if it is offered to everybody
	Name    string          `json:"name"`            // its key: see [PresetKey]
	Title   string          `json:"title,omitempty"` // the name as the user wrote it, if that differs; since [FilmLevel]
	Kind    string          `json:"kind"`            // of the format: audio or video
	Format  string          `json:"format"`
	Options json.RawMessage `json:"options"` // validated; only ffmpeg reads them
}

// DisplayName returns the name that users see.
func (p Preset) DisplayName() string { return cmp.Or(p.Title, p.Name) }

// level returns the first format level that can store the preset.
func (p Preset) level() int {
	if p.Title != "" {
		return FilmLevel
	}
	return AutomationLevel
}

var presets = table[Preset]{Table: memdb.Table[Preset]{
	Name: "presets",
	Indexes: memdb.Indexes[Preset]{
		"id": memdb.Unique(func(p *Preset) string { return key(string(p.Owner), p.Name) }),
	},
	Counts: map[string]func(*Preset) string{
		"owner": func(p *Preset) string { return key(string(p.Owner)) },
	},
}}

// presetName allows only what is safe in a URL and in the names of files.
var presetName = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]{0,39}$`)

// SavePreset adds a preset, or replaces the owner's preset of that name.
type SavePreset struct {
	Preset Preset `json:"preset"`
}

func (c SavePreset) level() int { return c.Preset.level() }

func (c SavePreset) apply(t *tx) (string, error) {
	p, owner := c.Preset, key(string(c.Preset.Owner))
	switch {
	case !presetName.MatchString(p.Name):
		return "", InvalidField("name", "must have 1 to 40 letters from a to z, digits, - or _, such as my-tablet")
	case p.Owner != "" && users.Get(t.records, "id", owner) == nil:
		return "", Errorf(NotFound, "no such user")
	case presets.Get(t.records, "id", owner+key(p.Name)) == nil && presets.Count(t.records, "owner", owner) >= MaxPresets:
		return "", Errorf(Full, "there are %d presets already: delete one", MaxPresets)
	}
	presets.put(t, &p)
	return p.Name, nil
}

// RemovePreset deletes a preset. Jobs and rules keep their own copy of it.
type RemovePreset struct {
	Owner UserID `json:"owner,omitempty"`
	Name  string `json:"name"`
}

func (RemovePreset) level() int { return AutomationLevel }

func (c RemovePreset) apply(t *tx) (string, error) {
	p := presets.Get(t.records, "id", key(string(c.Owner), c.Name))
	if p == nil {
		return "", Errorf(NotFound, "no such preset")
	}
	presets.drop(t, p)
	return p.Name, nil
}

// Preset returns the user's preset with a key, or else the one that is offered to everybody.
func (v *View) Preset(user UserID, name string) (Preset, bool) {
	if !presetName.MatchString(name) {
		return Preset{}, false
	}
	if own := presets.Get(v.records, "id", key(string(user), name)); own != nil {
		return *own, true
	}
	return deref(presets.Get(v.records, "id", key("", name)))
}

// PresetsOf yields the owner's presets by key. An empty owner gives those for everybody.
func (v *View) PresetsOf(owner UserID) iter.Seq[*Preset] {
	return presets.Each(v.records, "id", key(string(owner)))
}
