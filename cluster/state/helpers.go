package state

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"iter"
	"time"

	"malla/cluster/memdb"
)

// A helper is a convert-only node that is not a member: it has neither the log nor any stored data. It connects to a
// member, its host, and proves who it is with its Key. Its record is a [Node] without addresses, in a table of its own.

const (
	// HelperRetention is how long a helper is remembered after it has gone away.
	HelperRetention = 14 * 24 * time.Hour
	// MaxHelpers is the number of helpers that a mesh remembers. A new one replaces the one that has been away longest.
	MaxHelpers = 2000
)

var helpers = table[Node]{Table: memdb.Table[Node]{
	Name: "helpers",
	Indexes: memdb.Indexes[Node]{
		"id":   memdb.Unique(func(n *Node) string { return key(string(n.ID)) }),
		"name": memdb.Unique(func(n *Node) string { return key(n.Name) }),
		"key":  memdb.Sorted(func(n *Node) string { return key(fmt.Sprintf("%x", n.Key)) }),
		"away": memdb.Sorted(func(n *Node) string {
			if n.AwaySince.IsZero() {
				return ""
			}
			return key(uint64(n.AwaySince.Unix()))
		}),
	},
}}

// A hostKey is the private key by which helpers recognize the mesh. Unlike the secret it never changes, so a helper
// may miss a rotation. It opens nothing in the mesh.
type hostKey struct {
	Seed []byte `json:"seed"`
}

var hostKeys = table[hostKey]{Table: memdb.Table[hostKey]{
	Name:    "host_keys",
	Indexes: memdb.Indexes[hostKey]{"id": memdb.Unique(func(*hostKey) string { return key("mesh") })},
}}

// SetHostKey gives the mesh the key by which helpers recognize it, unless it has one.
type SetHostKey struct {
	Seed []byte `json:"seed"` // Ed25519
}

func (SetHostKey) level() int { return FilmLevel }

func (c SetHostKey) apply(t *tx) (string, error) {
	if len(c.Seed) != ed25519.SeedSize {
		return "", Errorf(Invalid, "a key has %d bytes", ed25519.SeedSize)
	}
	if t.view().HostKey() == nil {
		hostKeys.put(t, &hostKey{c.Seed})
	}
	return "", nil
}

// HostKey returns the seed of [SetHostKey], or nil.
func (v *View) HostKey() []byte {
	k, _ := deref(hostKeys.Get(v.records, "id", key("mesh")))
	return k.Seed
}

// ErrNoHelper is the refusal of a helper that the mesh does not know.
var ErrNoHelper = Errorf(NotFound, "this node was removed from the mesh, or was away for more than two weeks")

// RegisterHelper updates the helper with that Key, and notes that it is no longer away. Its result is the helper's ID.
type RegisterHelper struct {
	Key       []byte    `json:"key"`
	Name      string    `json:"name,omitempty"` // gets a number if it is taken; empty: unchanged
	Version   string    `json:"version"`
	Level     int       `json:"level"`
	UTCOffset int       `json:"utc_offset,omitempty"`
	At        time.Time `json:"at"`

	// With New, an unknown helper is added under that ID. Otherwise the command fails with [ErrNoHelper].
	New         NodeID   `json:"new,omitempty"`
	Code        TicketID `json:"code,omitempty"` // that must be valid then; empty if its host has another reason to admit it
	KnowsSecret bool     `json:"knows_secret,omitempty"`
}

func (RegisterHelper) level() int { return FilmLevel }

// Changes reports whether the command would change the record of a known helper.
func (c RegisterHelper) Changes(v *View, n Node) bool {
	return c.Version != n.Version || c.Level != n.Level || c.UTCOffset != n.UTCOffset || !n.AwaySince.IsZero() ||
		c.KnowsSecret && !n.KnowsSecret || c.Name != "" && v.freeName(c.Name, n.ID) != n.Name
}

func (c RegisterHelper) apply(t *tx) (string, error) {
	n, known := t.view().HelperWithKey(c.Key)
	if c.Name != "" || !known && c.New != "" {
		if err := CheckNodeName(c.Name); err != nil {
			return "", err
		}
		n.Name = t.view().freeName(c.Name, n.ID)
	}
	if !known {
		if err := c.admit(t); err != nil {
			return "", err
		}
		n.ID, n.Key, n.JoinedAt, n.ConvertOnly = c.New, c.Key, c.At, true
	}
	n.Version, n.Level, n.UTCOffset, n.AwaySince, n.KnowsSecret = c.Version, c.Level, c.UTCOffset, time.Time{}, n.KnowsSecret || c.KnowsSecret
	helpers.put(t, &n)
	return string(n.ID), nil
}

// admit checks that a new helper may be added, and makes room for it.
func (c RegisterHelper) admit(t *tx) error {
	view := t.view()
	code, valid := view.JoinCode(c.Code, c.At)
	_, taken := view.Worker(c.New)
	switch {
	case c.New == "":
		return ErrNoHelper
	case c.Code != "" && (!valid || !code.ConvertOnly):
		return ErrJoinCode
	case taken || len(c.Key) != ed25519.PublicKeySize:
		return Errorf(Invalid, "a new node needs an id and a key of its own")
	case c.KnowsSecret && view.Rotation().Phase != SecretStable:
		return errRotating
	}
	if helpers.Len(t.records) >= MaxHelpers {
		away := first(1, helpers.Each(t.records, "away", ""), always[Node])
		if len(away) == 0 {
			return Errorf(Full, "the mesh has %d convert-only nodes already: remove some with malla nodes forget", MaxHelpers)
		}
		t.dropHelper(away[0], c.At)
	}
	if c.Code != "" {
		code.Uses++
		tickets.put(t, &code)
	}
	return nil
}

// freeName returns name, with a number if any node other than the helper but has it.
func (v *View) freeName(name string, but NodeID) string {
	const longest = 63 - len("-9999")
	stem := name[:min(len(name), longest)]
	for n := 2; ; n++ {
		other := helpers.Get(v.records, "name", key(name))
		if nodes.Get(v.records, "name", key(name)) == nil && (other == nil || other.ID == but) {
			return name
		}
		name = fmt.Sprint(stem, "-", n)
	}
}

// MakeHelper turns a convert-only member into a helper with the same ID, key and settings.
type MakeHelper struct {
	ID NodeID    `json:"id"`
	At time.Time `json:"at"`
}

func (MakeHelper) level() int { return FilmLevel }

func (c MakeHelper) apply(t *tx) (string, error) {
	n, ok := t.view().Node(c.ID)
	if !ok || !n.ConvertOnly {
		return "", Errorf(NotFound, "no such convert-only member")
	}
	t.dropNode(&n, c.At)
	n.HTTP, n.HTTPS, n.URL, n.Peer, n.Gossip, n.Dir, n.Zone, n.Capacity, n.KnowsSecret = "", false, "", "", "", "", "", 0, true
	helpers.put(t, &n)
	return string(n.ID), nil
}

// MarkHelpersAway starts the [HelperRetention] of helpers that are not connected.
type MarkHelpersAway struct {
	IDs []NodeID  `json:"ids"`
	At  time.Time `json:"at"`
}

func (MarkHelpersAway) level() int { return FilmLevel }

func (c MarkHelpersAway) apply(t *tx) (string, error) {
	for _, id := range c.IDs {
		if n, ok := t.view().Helper(id); ok && n.AwaySince.IsZero() {
			n.AwaySince = c.At
			helpers.put(t, &n)
		}
	}
	return "", nil
}

// RemoveHelper revokes a helper's key. Its tasks are queued again.
type RemoveHelper struct {
	ID NodeID    `json:"id"`
	At time.Time `json:"at"`
}

func (RemoveHelper) level() int { return FilmLevel }

func (c RemoveHelper) apply(t *tx) (string, error) {
	n, ok := t.view().Helper(c.ID)
	if !ok {
		return "", Errorf(NotFound, "no such node")
	}
	t.dropHelper(&n, c.At)
	return string(c.ID), nil
}

func (t *tx) dropHelper(n *Node, at time.Time) {
	t.releaseTasksOf(n.ID, at)
	helpers.drop(t, n)
	if n.KnowsSecret {
		r := t.rotation()
		r.addKnownTo(n.Name)
		rotations.put(t, &r)
	}
}

// makeRoomFor prepares the helpers for a member's registration. A helper with the same key has become that member, and
// passes on its settings. One with the same name gets another.
func (t *tx) makeRoomFor(member *Node, at time.Time) {
	if old, ok := t.view().HelperWithKey(member.Key); ok {
		member.Paused, member.Faulty, member.Hours = old.Paused, old.Faulty, old.Hours
		t.releaseTasksOf(old.ID, at)
		helpers.drop(t, &old)
	}
	if other, ok := deref(helpers.Get(t.records, "name", key(member.Name))); ok {
		other.Name = t.view().freeName(other.Name, "")
		helpers.put(t, &other)
	}
}

// Helper returns the helper with the given ID.
func (v *View) Helper(id NodeID) (Node, bool) {
	return deref(helpers.Get(v.records, "id", key(string(id))))
}

// HelperWithKey returns the helper with the given public key.
func (v *View) HelperWithKey(public []byte) (Node, bool) {
	for n := range helpers.Each(v.records, "key", key(fmt.Sprintf("%x", public))) {
		if len(public) > 0 && bytes.Equal(n.Key, public) {
			return *n, true
		}
	}
	return Node{}, false
}

// Helpers yields all helpers, sorted by name.
func (v *View) Helpers() iter.Seq[*Node] { return helpers.Each(v.records, "name", "") }

// CountHelpers returns the number of helpers.
func (v *View) CountHelpers() int { return helpers.Len(v.records) }

// Worker returns the member or the helper with the given ID.
func (v *View) Worker(id NodeID) (Node, bool) {
	if n, ok := v.Node(id); ok {
		return n, true
	}
	return v.Helper(id)
}
