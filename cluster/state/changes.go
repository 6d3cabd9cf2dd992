package state

import (
	"slices"
	"sync"
)

// Changes is the change feed of the libraries: what has happened to files and folders after some log
// index. Everything that derives data from them reads it.
type Changes struct {
	// All means that it is not known what has left. Files then has every file, and the reader must
	// forget what it has derived from others.
	All bool

	Files   []*Media    // items and sidecar files that are new or modified, except ladders
	Folders []*Folder   // new or modified; a folder that moves takes along everything below it
	Left    []Departure // newest first
}

// Empty reports whether nothing has changed.
func (c Changes) Empty() bool { return !c.All && len(c.Files)+len(c.Folders)+len(c.Left) == 0 }

// ChangesSince returns the changes of all users after a log index. Index 0 gives everything.
func (v *View) ChangesSince(index uint64) (c Changes) {
	left, known := v.departuresSince(index)
	if c.All, c.Left = !known, left; c.All {
		index = 0
	} else if max(media.Changed(v.records), v.PathsChanged()) <= index {
		return c
	}
	for u := range v.Users() {
		c.Files = slices.AppendSeq(c.Files, v.MediaSince(u.ID, index))
		c.Files = slices.AppendSeq(c.Files, v.SidecarsSince(u.ID, index))
		if !c.All {
			c.Folders = slices.AppendSeq(c.Folders, v.FoldersChanged(u.ID, index))
		}
	}
	c.Files = slices.DeleteFunc(c.Files, (*Media).IsLadder)
	return c
}

// Local returns the one value of type T that belongs to the state of v on this node, for an index
// that follows [Changes]. It starts as the zero value, also after a snapshot is restored. The value must
// do its own locking, and must not keep a View.
func Local[T any](v *View) *T {
	if v.local == nil {
		return new(T)
	}
	value, ok := v.local.Load((*T)(nil))
	if !ok {
		value, _ = v.local.LoadOrStore((*T)(nil), new(T))
	}
	return value.(*T)
}

// localValues maps a nil pointer of each type to the results of [Local].
type localValues = sync.Map
