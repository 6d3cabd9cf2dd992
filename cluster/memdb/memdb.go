// Package memdb keeps typed records in memory, in tables with sorted indexes and counters. It knows nothing of
// what the records mean.
//
// A [Version] holds all tables at one point. A writer takes [Version.Next], changes that, and freezes it. Readers
// keep a frozen version for as long as they like: later ones share its unchanged parts.
//
// Keys are compared bytewise. A string in a key ends with a zero byte, so that no key is a prefix of another.
//
// # Invariants
//
//   - Records are never modified in place. Callers must not change a record that a table returns.
//   - Every write has a stamp, such as the index of a log entry. Caches compare [Table.Changed].
//
// # Concurrency
//
// A frozen version is safe for concurrent use, and several goroutines may each take their own Next of it.
package memdb

import (
	"maps"
	"sync"
)

// A Version holds the records of all tables.
type Version struct {
	newStore  func(indexes int, counts []string) Store // creates an empty store for a table
	blockSize int
	rows      map[string]*rows // by table name
	own       map[string]bool  // tables that are not shared with another version and may be modified
}

// A Source is a *[Version], or a type that embeds one.
type Source interface{ version() *Version }

func (r *Version) version() *Version { return r }

// New returns a frozen version without tables: see [Table.Create]. newStore is usually [NewTrees]. Packed records are
// kept in blocks of blockSize bytes.
func New(newStore func(indexes int, counts []string) Store, blockSize int) Version {
	return Version{newStore: newStore, blockSize: blockSize, rows: map[string]*rows{}}
}

// Next returns a copy-on-write successor of r.
func (r *Version) Next() Version {
	next := *r
	next.rows, next.own = maps.Clone(r.rows), map[string]bool{}
	return next
}

// Freeze ends the writes to r.
func (r *Version) Freeze() { r.own = nil }

// Restamp gives a new stamp to the tables that were written since r was taken from base.
func (r *Version) Restamp(base Source, stamp uint64) {
	for name, all := range r.rows {
		if all != base.version().rows[name] {
			all.changed = stamp
		}
	}
}

// rows holds the records of a table.
type rows struct {
	Store
	indexNumbers map[string]int // index name -> its number in the store
	changed      uint64         // stamp of the last write
	blocks       *blockStore    // packed records, shared by all versions; nil if the table packs none
}

// copying is held while a store is copied. That marks the original as shared, and two writers may copy
// it at the same time.
var copying sync.Mutex

// writable returns the rows of a table for modification, copying them first if they are shared.
func (r *Version) writable(name string) *rows {
	old := r.rows[name]
	if r.own[name] {
		return old
	}
	copying.Lock()
	all := &rows{old.Store.Copy(), old.indexNumbers, old.changed, old.blocks}
	copying.Unlock()
	r.rows[name], r.own[name] = all, true
	return all
}
