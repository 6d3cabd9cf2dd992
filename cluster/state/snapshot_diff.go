package state

import (
	"bytes"
	"encoding/json"
	"errors"

	"malla/cluster/memdb"
)

// A node that catches up from a snapshot already has most of its records, so only the differences
// are applied. Two complete states, the new one and the one that readers still use, might not fit
// in memory. If nearly everything differs, the old state must be dropped first.

// ErrNeedsEmptyState means that a snapshot differs so much from the state that both may not fit in
// memory. The snapshot must be read into a new State.
var ErrNeedsEmptyState = errors.New("too much has changed since this node was last online")

// maxReplaced is how many records of a table may be in memory twice. Tests change it.
var maxReplaced = 100_000

// A tableDiff updates one table to match a snapshot, by comparing both in ID order.
type tableDiff interface {
	// pass takes the next record of the snapshot. same means that the table already has it
	// unchanged. The only error is ErrNeedsEmptyState.
	pass(rec any, same bool) error
	// removeOld removes the records that are missing or different in the snapshot. It runs for all
	// tables before anything is added, because a unique name may have moved to another record.
	removeOld()
	// addNew adds the new and changed records.
	addNew()
}

type typedDiff[T any] struct {
	tb    *table[T]
	r     *records // being updated
	index uint64

	old  func() *T
	next *T // next old record to compare; nil at the end
	out  []string
	in   []*T
}

func (tb *table[T]) revise(r *records, index uint64) tableDiff {
	v := &typedDiff[T]{tb: tb, r: r, index: index, old: tb.Seek(r, "id", "")}
	v.next = v.old()
	return v
}

// same reports whether old has a record that encodes exactly to raw.
func (tb *table[T]) same(old *records, rec any, raw []byte) bool {
	was := tb.Get(old, "id", tb.Key("id", &rec.(*memdb.Unpacked[T]).Record))
	if was == nil {
		return false
	}
	text, err := json.Marshal(was)
	return err == nil && bytes.Equal(text, raw)
}

func (v *typedDiff[T]) pass(read any, same bool) error {
	rec := &read.(*memdb.Unpacked[T]).Record
	id := v.tb.Key("id", rec)
	for v.next != nil && v.tb.Key("id", v.next) < id {
		v.skip()
	}
	if found := v.next != nil && v.tb.Key("id", v.next) == id; found && same {
		v.next = v.old()
		return nil
	} else if found {
		v.skip()
	}
	if v.in = append(v.in, rec); v.tb.ShouldPack == nil && min(len(v.in), len(v.out)) > maxReplaced {
		return ErrNeedsEmptyState
	}
	return nil
}

// skip marks the next old record for removal.
func (v *typedDiff[T]) skip() {
	v.out = append(v.out, v.tb.Key("id", v.next))
	v.next = v.old()
}

func (v *typedDiff[T]) removeOld() {
	for v.next != nil {
		v.skip()
	}
	for _, id := range v.out {
		v.tb.remove(v.r, v.index, id)
	}
}

func (v *typedDiff[T]) addNew() {
	for i, rec := range v.in {
		v.tb.insert(v.r, v.index, rec)
		v.in[i] = nil // the table has a copy
	}
}

// revise rebuilds the requests from scratch: they are few, and most have changed.
func (tb requestTable) revise(r *records, _ uint64) tableDiff {
	tb.create(r)
	return newRequests{r}
}

func (requestTable) same(*records, any, []byte) bool { return false }

type newRequests struct{ r *records }

func (n newRequests) pass(rec any, _ bool) error {
	n.r.requests.add(*rec.(*request))
	return nil
}

func (n newRequests) removeOld() {}
func (n newRequests) addNew()    {}
