package state

import (
	"cmp"
	"math"
	"slices"
)

// SameLength reports whether two durations in seconds can be those of one recording. Encoders pad or trim
// a little, and some durations are estimates.
func SameLength(a, b float64) bool { return math.Abs(a-b) <= max(0.5, 0.02*max(a, b)) }

func (m *Media) originalKey() string {
	if m.Original == "" {
		return ""
	}
	return key(string(m.Original), m.Created)
}

// ConversionsOf yields the items that were converted from an item, oldest first. It may no longer exist.
func (v *View) ConversionsOf(id MediaID) func(yield func(*Media) bool) {
	return media.Each(v.records, "original", key(string(id)))
}

// MainVersion returns the item that stands for m in lists. For a conversion that is its original or, if
// that is gone, the oldest conversion. For any other item it is m itself. A conversion is an item of its own
// if it is only an excerpt or only the audio, or if the owner has given it another title or album.
func (v *View) MainVersion(m *Media) *Media {
	if m.Original == "" {
		return m
	}
	if original := media.Get(v.records, "id", key(string(m.Original))); original != nil && m.isVersionOf(original) {
		return original
	}
	for other := range v.ConversionsOf(m.Original) {
		if other.ID == m.ID {
			break
		}
		if m.isVersionOf(other) && media.Get(v.records, "id", key(string(m.Original))) == nil && v.MainVersion(other) == other {
			return other
		}
	}
	return m
}

func (m *Media) isVersionOf(main *Media) bool {
	if m.Owner != main.Owner || m.Content.Kind != main.Content.Kind || m.Guest != main.Guest || main.HasCueTracks() ||
		!SameLength(m.Content.Duration, main.Content.Duration) {
		return false
	}
	if m.Edited == "" {
		return true
	}
	edited, tags := m.Edited.Map(), main.Tags()
	for _, name := range []string{"title", "album", "show", "video_kind"} {
		if value, set := edited[name]; set && value != tags[name] {
			return false
		}
	}
	return true
}

// NamingPath returns the path that says which film or episode a video is. A conversion that has replaced its original
// uses that one's, until the owner moves it.
func (v *View) NamingPath(m *Media) string {
	if m.HasOriginalPath() {
		return *m.OriginalPath
	}
	return cmp.Or(v.PathOf(m), m.Name)
}

// HasOriginalPath reports whether [View.NamingPath] is that of the item's original.
func (m *Media) HasOriginalPath() bool { return m.OriginalPath != nil && (m.Shelved || m.Folder == "") }

// originalOf returns [Derived.Original] for the output of a job.
func (t *tx) originalOf(c AddMedia) MediaID {
	if c.from == "" || t.view().Level() < CatalogLevel {
		return ""
	}
	j := jobs.Get(t.records, "id", key(string(c.from)))
	if j == nil || j.Input.Owner != "" {
		return ""
	}
	return t.records.firstOriginal(j.Input.Media, c.Content)
}

// firstOriginal skips an input that is itself a conversion of the same recording.
func (r *records) firstOriginal(input MediaID, output Content) MediaID {
	m := media.Get(r, "id", key(string(input)))
	if m == nil || m.Original == "" {
		return input
	}
	first := media.Get(r, "id", key(string(m.Original)))
	if first == nil || first.Content.Kind == output.Kind && SameLength(first.Content.Duration, output.Duration) {
		return m.Original
	}
	return input
}

// SetOriginals sets [Derived.Original] for conversions that were imported, or made before [CatalogLevel]. It skips items
// that are gone or already have one.
type SetOriginals struct {
	Items []Converted `json:"items"` // oldest first
}

// Converted names the input of the conversion that made an item.
type Converted struct {
	ID   MediaID `json:"id"`
	From MediaID `json:"from"`

	Superseded bool `json:"superseded,omitempty"` // From had other content then; since FilmLevel
}

func (c SetOriginals) level() int {
	if slices.ContainsFunc(c.Items, func(one Converted) bool { return one.Superseded }) {
		return FilmLevel
	}
	return CatalogLevel
}

// DescendsFrom reports whether an item is another, or was converted from it in any number of steps.
func (v *View) DescendsFrom(id, ancestor MediaID) bool {
	const longest = 64
	for range longest {
		m := v.Item(id)
		if id == ancestor || m == nil {
			return id == ancestor
		}
		id = m.Original
	}
	return true
}

func (c SetOriginals) apply(t *tx) (string, error) {
	for _, one := range c.Items {
		m, ok := t.view().Media(one.ID)
		if !ok || m.Original != "" || t.view().Level() >= FilmLevel && t.view().DescendsFrom(one.From, m.ID) {
			continue
		}
		if one.Superseded {
			m.Superseded = &one.From
		}
		if m.Original, m.Modified = t.records.firstOriginal(one.From, m.Content), t.index; m.Original != m.ID {
			media.put(t, &m)
		}
	}
	return "", nil
}

// With returns the user data of two versions of the same thing as one. What is set in x wins.
func (x Rating) With(other Rating) Rating {
	if x.FavouriteAt.IsZero() {
		x.FavouriteAt = other.FavouriteAt
	}
	if x.LaterAt.IsZero() {
		x.LaterAt = other.LaterAt
	}
	if other.PlayedAt().After(x.PlayedAt()) {
		x.Latest = other.Latest
	}
	x.Rating, x.Plays = cmp.Or(x.Rating, other.Rating), max(x.Plays, other.Plays)
	return x
}
