package state

import (
	"slices"
	"strings"
	"time"

	"malla/cluster/memdb"
)

// A SecretPhase is a phase in the rotation of the mesh secret.
type SecretPhase string

const (
	SecretStable    SecretPhase = ""          // one secret is in use, and no other is accepted
	SecretPreparing SecretPhase = "preparing" // the next secret is distributed to all nodes, which then accept both
	SecretSwitching SecretPhase = "switching" // nodes use the next secret, and accept both until all have switched
)

// A Rotation describes the current or last rotation of the mesh secret. It holds only fingerprints,
// never a secret, because logs and snapshots remain on the disks of removed nodes.
type Rotation struct {
	Epoch   uint64      `json:"epoch"` // starts at 1
	Phase   SecretPhase `json:"phase,omitempty"`
	Current string      `json:"current,omitempty"` // fingerprint of the secret in use; "" before the first rotation
	Next    string      `json:"next,omitempty"`    // fingerprint of the next secret; "" when settled
	By      NodeID      `json:"by"`                // node that generated the next secret

	Prepared []NodeID `json:"prepared,omitempty"` // nodes that have the next secret on disk
	Switched []NodeID `json:"switched,omitempty"` // nodes that use it
	Without  []NodeID `json:"without,omitempty"`  // nodes that are not waited for

	BeganAt    time.Time `json:"began_at"`
	SwitchedAt time.Time `json:"switched_at,omitzero"`
	EndedAt    time.Time `json:"ended_at,omitzero"`
	Canceled   string    `json:"canceled,omitempty"` // why the last rotation was aborted

	KeepSessions time.Duration `json:"keep_sessions,omitempty"` // how long sessions signed with the old secret stay valid after the switch
	Sessions     []OldSessions `json:"sessions,omitempty"`      // old secrets whose sessions are still valid
	KnownTo      []string      `json:"known_to,omitempty"`      // names of removed nodes that know the current secret
}

// OldSessions describes the session tokens that were signed with a replaced secret.
type OldSessions struct {
	Secret string    `json:"secret"` // fingerprint
	Until  time.Time `json:"until"`  // when they expire
}

var rotations = table[Rotation]{Table: memdb.Table[Rotation]{
	Name: "rotations",
	Indexes: memdb.Indexes[Rotation]{
		"id": memdb.Unique(func(*Rotation) string { return key("mesh") }),
	},
}}

var errRotating = Errorf(Busy, "the mesh is replacing its secret and accepts no new nodes until it is done (malla secret status)")

// rotation returns a deep copy of the rotation record.
func (t *tx) rotation() Rotation {
	r := t.view().Rotation()
	r.Prepared, r.Switched, r.Without = slices.Clone(r.Prepared), slices.Clone(r.Switched), slices.Clone(r.Without)
	r.Sessions, r.KnownTo = slices.Clone(r.Sessions), slices.Clone(r.KnownTo)
	return r
}

// activeRotation returns the rotation in progress, or a Stale error if there is none with that epoch.
func (t *tx) activeRotation(epoch uint64) (Rotation, error) {
	r := t.rotation()
	if r.Phase == SecretStable || r.Epoch != epoch {
		return Rotation{}, Errorf(Stale, "this secret rotation has ended")
	}
	return r, nil
}

// BeginRotation starts to replace the mesh secret with the next one, which node By holds. It
// supersedes a rotation that is still preparing. It fails with Conflict if a rotation is switching,
// or if a node has no key of its own and so cannot receive a secret safely.
type BeginRotation struct {
	Current      string        `json:"current"` // fingerprints
	Next         string        `json:"next"`
	By           NodeID        `json:"by"`
	Without      []NodeID      `json:"without,omitempty"`
	KeepSessions time.Duration `json:"keep_sessions,omitempty"`
	At           time.Time     `json:"at"`
}

func (c BeginRotation) apply(t *tx) (string, error) {
	old := t.rotation()
	if old.Phase == SecretSwitching {
		return "", Errorf(Conflict, "the mesh is switching to another secret already: wait until it is done")
	}
	for n := range nodes.Each(t.records, "name", "") {
		if len(n.Key) == 0 && !slices.Contains(c.Without, n.ID) {
			return "", Errorf(Conflict, "node %s runs a version that does not support secret rotation: upgrade it first", n.Name)
		}
	}
	t.dropTickets(newNodes) // anyone with the old secret could create them
	rotations.put(t, &Rotation{
		Epoch: old.Epoch + 1, Phase: SecretPreparing, Current: c.Current, Next: c.Next, By: c.By, Without: c.Without,
		BeganAt: c.At, KeepSessions: c.KeepSessions, Sessions: old.Sessions, KnownTo: old.KnownTo,
	})
	return c.Next, nil
}

// ExcuseFromRotation stops a rotation from waiting for nodes that will return late or never.
type ExcuseFromRotation struct {
	Epoch uint64   `json:"epoch"`
	Nodes []NodeID `json:"nodes"`
}

func (c ExcuseFromRotation) apply(t *tx) (string, error) {
	r, err := t.activeRotation(c.Epoch)
	if err != nil {
		return "", err
	}
	for _, id := range c.Nodes {
		r.Without = appendUnique(r.Without, id)
	}
	rotations.put(t, &r)
	return r.Next, nil
}

// AdvanceRotation records a node's progress in a rotation. For SecretPreparing it has the next
// secret on disk; for SecretSwitching it uses it.
type AdvanceRotation struct {
	Epoch uint64      `json:"epoch"`
	Node  NodeID      `json:"node"`
	Phase SecretPhase `json:"phase"`
}

func (c AdvanceRotation) apply(t *tx) (string, error) {
	r, err := t.activeRotation(c.Epoch)
	if err != nil {
		return "", err
	}
	if nodes.Get(t.records, "id", key(string(c.Node))) == nil {
		return "", Errorf(NotFound, "no such node")
	}
	switch {
	case c.Phase == SecretPreparing:
		r.Prepared = appendUnique(r.Prepared, c.Node)
	case c.Phase == SecretSwitching && r.Phase == SecretSwitching:
		r.Switched = appendUnique(r.Switched, c.Node)
	default:
		return "", Errorf(Conflict, "the mesh is not switching to another secret yet")
	}
	rotations.put(t, &r)
	return r.Next, nil
}

// SwitchSecret makes all nodes use the next secret while accepting both. It fails with Conflict if
// a node does not have it yet.
type SwitchSecret struct {
	Epoch uint64    `json:"epoch"`
	At    time.Time `json:"at"`
}

func (c SwitchSecret) apply(t *tx) (string, error) {
	r, err := t.activeRotation(c.Epoch)
	if err != nil {
		return "", err
	}
	if missing := t.view().Awaited(r, r.Prepared); len(missing) > 0 {
		return "", Errorf(Conflict, "these nodes do not have the next secret: %s", strings.Join(missing, ", "))
	}
	if r.Phase == SecretPreparing {
		// Only members know the next secret, because removing a node would have aborted the
		// preparation.
		r.Phase, r.SwitchedAt, r.KnownTo = SecretSwitching, c.At, nil
		for _, n := range collect(t.view().Helpers()) {
			if n.KnowsSecret {
				t.updateNode(n.ID, func(n *Node) { n.KnowsSecret = false })
			}
		}
	}
	rotations.put(t, &r)
	return r.Next, nil
}

// DropSecret completes a rotation. The old secret is no longer accepted, except for session tokens
// during KeepSessions. It fails with Conflict if a node has not switched yet.
type DropSecret struct {
	Epoch uint64    `json:"epoch"`
	At    time.Time `json:"at"`
}

func (c DropSecret) apply(t *tx) (string, error) {
	r, err := t.activeRotation(c.Epoch)
	if err != nil {
		return "", err
	}
	if r.Phase != SecretSwitching {
		return "", Errorf(Conflict, "the mesh still uses the old secret")
	}
	if missing := t.view().Awaited(r, r.Switched); len(missing) > 0 {
		return "", Errorf(Conflict, "these nodes do not use the next secret yet: %s", strings.Join(missing, ", "))
	}
	r.Sessions = slices.DeleteFunc(r.Sessions, func(s OldSessions) bool { return r.KeepSessions == 0 || s.Until.Before(c.At) })
	if r.KeepSessions > 0 {
		r.Sessions = append(r.Sessions, OldSessions{r.Current, r.SwitchedAt.Add(r.KeepSessions)})
	}
	r.Phase, r.Current, r.Next, r.EndedAt = SecretStable, r.Next, "", c.At
	rotations.put(t, &r)
	return r.Current, nil
}

// maxKnownTo limits the length of the list of removed nodes.
const maxKnownTo = 100

// noteSecretExposed records that a removed node knows the mesh secret. It aborts a rotation that is
// preparing, because the node may know the next secret too.
func (t *tx) noteSecretExposed(removed *Node) {
	r := t.rotation()
	r.addKnownTo(removed.Name)
	if r.Phase == SecretPreparing {
		r.Phase, r.Next, r.Prepared = SecretStable, "", nil
		r.Canceled = "node " + removed.Name + " was removed, and may have the next secret: rotate again"
	}
	rotations.put(t, &r)
}

func (r *Rotation) addKnownTo(name string) {
	if r.KnownTo = append(r.KnownTo, name); len(r.KnownTo) > maxKnownTo {
		r.KnownTo = r.KnownTo[1:]
	}
}

// appendUnique appends id to ids unless it is already there.
func appendUnique(ids []NodeID, id NodeID) []NodeID {
	if slices.Contains(ids, id) {
		return ids
	}
	return append(ids, id)
}

// Rotation returns the current or last rotation, or the zero value if there never was one. A
// rotation counts as aborted if no remaining node has the next secret, as after restoring a backup.
func (v *View) Rotation() Rotation {
	r, _ := deref(rotations.Get(v.records, "id", key("mesh")))
	if r.Phase != SecretStable && !slices.ContainsFunc(r.Holders(), v.has) {
		r.Phase, r.Next, r.Canceled = SecretStable, "", "no node that has the next secret is left: rotate again"
	}
	return r
}

func (v *View) has(id NodeID) bool { return nodes.Get(v.records, "id", key(string(id))) != nil }

// Holders returns the nodes that have the next secret.
func (r Rotation) Holders() []NodeID { return appendUnique(slices.Clone(r.Prepared), r.By) }

// Awaited returns the names of the nodes that a rotation waits for: those that
// are neither in done nor excused.
func (v *View) Awaited(r Rotation, done []NodeID) []string {
	var names []string
	for n := range nodes.Each(v.records, "name", "") {
		if !slices.Contains(done, n.ID) && !slices.Contains(r.Without, n.ID) {
			names = append(names, n.Name)
		}
	}
	return names
}
