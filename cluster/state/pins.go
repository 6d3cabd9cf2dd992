package state

import (
	"cmp"
	"time"

	"malla/cluster/memdb"
)

// A Pin asks for a copy of a folder, an album or a series in one zone, including what is added to
// it later. Users see it as "Keep a copy here".
type Pin struct {
	ID   string    `json:"id"`
	User UserID    `json:"user"` // who asked; the copy includes only what they may read
	Home string    `json:"home"` // see [Node.Home]
	Kind PinKind   `json:"kind"`
	Of   string    `json:"of"`    // ID of the folder, album or series
	In   UserID    `json:"owner"` // whose library has the folder
	At   time.Time `json:"at"`
}

// A PinKind says what a [Pin] names.
type PinKind string

const (
	PinFolder PinKind = "folder"
	PinAlbum  PinKind = "album"
	PinSeries PinKind = "series"
)

// MaxPins is the maximum number of pins of one user.
const MaxPins = 1_000

var pins = table[Pin]{Table: memdb.Table[Pin]{
	Name: "pins",
	Indexes: memdb.Indexes[Pin]{
		"id":   memdb.Unique(func(p *Pin) string { return key(p.ID) }),
		"user": memdb.Sorted(func(p *Pin) string { return key(string(p.User)) }),
	},
	Counts: map[string]func(*Pin) string{
		"user": func(p *Pin) string { return key(string(p.User)) },
	},
}}

// Home returns the node's zone, or its ID if it has none.
func (n Node) Home() string { return cmp.Or(n.Zone, string(n.ID)) }

// AddPin adds a pin and returns its ID, or that of the user's identical pin.
type AddPin struct {
	Pin Pin `json:"pin"`
}

func (AddPin) level() int { return OfflineLevel }

func (c AddPin) apply(t *tx) (string, error) {
	p := c.Pin
	if _, err := t.account(p.User); err != nil {
		return "", err
	}
	for old := range pins.Each(t.records, "user", key(string(p.User))) {
		if old.Home == p.Home && old.Kind == p.Kind && old.Of == p.Of && old.In == p.In {
			return old.ID, nil
		}
	}
	if pins.Count(t.records, "user", key(string(p.User))) >= MaxPins {
		return "", Errorf(Full, "you already keep %d copies: remove some, or keep a copy of the folder that contains them", MaxPins)
	}
	pins.put(t, &p)
	return p.ID, nil
}

// RemovePin removes a pin. Its copies are deleted later, unless the mesh needs them.
type RemovePin struct {
	ID string `json:"id"`
}

func (RemovePin) level() int { return OfflineLevel }

func (c RemovePin) apply(t *tx) (string, error) {
	if p := pins.Get(t.records, "id", key(c.ID)); p != nil {
		pins.drop(t, p)
	}
	return "", nil
}

// Pins yields all pins, grouped by user.
func (v *View) Pins() func(yield func(*Pin) bool) { return pins.Each(v.records, "user", "") }

// PinnedChanged returns the index of the last log entry that may have changed which files are
// pinned.
func (v *View) PinnedChanged() uint64 {
	if changed := pins.Changed(v.records); pins.Len(v.records) == 0 {
		return changed
	}
	return max(pins.Changed(v.records), v.MediaChanged())
}
