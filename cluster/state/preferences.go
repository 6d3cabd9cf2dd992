package state

import (
	"maps"
	"slices"

	"malla/cluster/memdb"
)

// PreferenceLevel is the first format level with preferences.
const PreferenceLevel = 9

// Limits of one user's preferences.
const (
	MaxPreferences     = 5_000
	MaxPreferenceBytes = 1 << 20 // of all names and values
)

// A Preference is a text that a user's players keep in the mesh, such as a language or a sort order.
type Preference struct {
	User  UserID `json:"user"`
	Name  string `json:"name"`
	Value string `json:"value"`
}

var preferences = table[Preference]{Table: memdb.Table[Preference]{
	Name: "preferences",
	Indexes: memdb.Indexes[Preference]{
		"id": memdb.Unique(func(p *Preference) string { return key(string(p.User), p.Name) }),
	},
}}

// SetPreferences saves some preferences of a user. An empty value deletes one.
type SetPreferences struct {
	User   UserID            `json:"user"`
	Values map[string]string `json:"values"`
}

func (SetPreferences) level() int { return PreferenceLevel }

func (c SetPreferences) apply(t *tx) (string, error) {
	if users.Get(t.records, "id", key(string(c.User))) == nil {
		return "", Errorf(NotFound, "no such user")
	}
	if err := c.check(t.view()); err != nil {
		return "", err
	}
	for _, name := range slices.Sorted(maps.Keys(c.Values)) {
		if c.Values[name] != "" {
			preferences.put(t, &Preference{c.User, name, c.Values[name]})
		} else if old := preferences.Get(t.records, "id", key(string(c.User), name)); old != nil {
			preferences.drop(t, old)
		}
	}
	return "", nil
}

func (c SetPreferences) check(v *View) error {
	count, size := 0, 0
	for name, value := range c.Values {
		if name == "" || len(name) > MaxNameLen || slices.Contains([]byte(name), 0) {
			return InvalidField("name", "must have 1 to %d bytes, and no NUL", MaxNameLen)
		}
		if value != "" {
			count, size = count+1, size+len(name)+len(value)
		}
	}
	for p := range v.Preferences(c.User) {
		if _, changes := c.Values[p.Name]; !changes {
			count, size = count+1, size+len(p.Name)+len(p.Value)
		}
	}
	if count > MaxPreferences || size > MaxPreferenceBytes {
		return Errorf(Conflict, "an account keeps at most %d preferences with %d bytes: reset some in your apps", MaxPreferences, MaxPreferenceBytes)
	}
	return nil
}

// Preference returns the value of a user's preference, or "".
func (v *View) Preference(user UserID, name string) string {
	if p := preferences.Get(v.records, "id", key(string(user), name)); p != nil {
		return p.Value
	}
	return ""
}

// Preferences yields all preferences of a user.
func (v *View) Preferences(user UserID) func(yield func(*Preference) bool) {
	return preferences.Each(v.records, "id", key(string(user)))
}

// UserDataChanged returns the index of the last log entry that changed a position, a rating or a preference of any user.
func (v *View) UserDataChanged() uint64 {
	r := v.records
	return max(positions.Changed(r), ratings.Changed(r), preferences.Changed(r))
}
