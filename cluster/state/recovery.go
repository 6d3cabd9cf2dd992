package state

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/cluster/memdb"
)

// RecoveryLevel is the first format level at which a recovered mesh remembers which nodes may have
// newer records.
const RecoveryLevel = 7

// A Recovery records that the mesh was rebuilt from one node's state or from a backup. Other nodes
// may have committed later entries, with files that this state does not reference. Unreferenced
// data is not deleted until all of them have returned without newer entries, or Until has passed.
type Recovery struct {
	At    time.Time    `json:"at"`
	Until time.Time    `json:"until"`
	Away  []AbsentNode `json:"away,omitempty"` // nodes that the mesh waits for, sorted by name

	// The origin of the state: its mesh generation and last log entry. All are 0 for a backup.
	Generation uint64 `json:"generation,omitempty"`
	Term       uint64 `json:"term,omitempty"`
	Index      uint64 `json:"index,omitempty"`
}

// An AbsentNode is a member of the old mesh that a recovered mesh waits for.
type AbsentNode struct {
	ID   NodeID `json:"id"`
	Name string `json:"name"`
	More bool   `json:"more,omitempty"` // it returned, and seems to have newer entries
}

var recoveries = table[Recovery]{Table: memdb.Table[Recovery]{
	Name: "recoveries",
	Indexes: memdb.Indexes[Recovery]{
		"id": memdb.Unique(func(*Recovery) string { return key("mesh") }),
	},
}}

// BeginRecovery records a recovery, replacing any earlier one.
type BeginRecovery struct{ Recovery }

func (BeginRecovery) level() int { return RecoveryLevel }

func (c BeginRecovery) apply(t *tx) (string, error) {
	r := c.Recovery
	recoveries.put(t, &r)
	return "", nil
}

// EndAbsence reports that an awaited node has returned. More means that its log had entries unknown
// to the mesh, or could not be read.
type EndAbsence struct {
	ID   NodeID `json:"id"`
	More bool   `json:"more,omitempty"`
}

func (EndAbsence) level() int { return RecoveryLevel }

func (c EndAbsence) apply(t *tx) (string, error) {
	old, there := t.view().Recovery()
	if !there {
		return "", Errorf(NotFound, "the mesh is not waiting for any node")
	}
	r := old
	r.Away = slices.Clone(old.Away)
	at := slices.IndexFunc(r.Away, func(a AbsentNode) bool { return a.ID == c.ID })
	switch {
	case at < 0:
		return "", Errorf(NotFound, "the mesh is not waiting for that node")
	case c.More:
		r.Away[at].More = true
	default:
		r.Away = slices.Delete(r.Away, at, at+1)
	}
	recoveries.put(t, &r)
	return "", nil
}

// Recovery returns the record of the last recovery, if there is one.
func (v *View) Recovery() (Recovery, bool) {
	return deref(recoveries.Get(v.records, "id", key("mesh")))
}

// Awaits reports whether some node may still have references that the state lacks.
func (r Recovery) Awaits(now time.Time) bool { return len(r.Away) > 0 && now.Before(r.Until) }

// Misses reports whether nodes that may have the only copy of a file have yet to return.
func (r Recovery) Misses(now time.Time) bool {
	return r.Awaits(now) && slices.ContainsFunc(r.Away, func(a AbsentNode) bool { return !a.More })
}

// Missing returns the node with the given ID or name if it has not returned.
func (r Recovery) Missing(named string) (AbsentNode, bool) {
	for _, a := range r.Away {
		if !a.More && (string(a.ID) == named || a.Name == named) {
			return a, true
		}
	}
	return AbsentNode{}, false
}

// Waits reports whether the mesh waits for the node.
func (r Recovery) Waits(id NodeID) bool {
	return slices.ContainsFunc(r.Away, func(a AbsentNode) bool { return a.ID == id })
}

// Reason describes for users what the mesh waits for.
func (r Recovery) Reason() string {
	var away, more, why []string
	for _, a := range r.Away {
		if a.More {
			more = append(more, a.Name)
		} else {
			away = append(away, a.Name)
		}
	}
	if len(away) > 0 {
		why = append(why, fmt.Sprintf("not back yet: %s", strings.Join(away, ", ")))
	}
	if len(more) > 0 {
		why = append(why, fmt.Sprintf("back, but had newer changes than this mesh: %s", strings.Join(more, ", ")))
	}
	return strings.Join(why, "; ")
}
