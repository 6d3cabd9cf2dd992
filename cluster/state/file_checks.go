package state

import (
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// A FileCheck is what decoding all of an item has shown. Since [PreserveLevel].
type FileCheck struct {
	Media    MediaID   `json:"media"`
	Blob     blobs.Ref `json:"blob"` // the content that was decoded
	Damaged  bool      `json:"damaged,omitempty"`
	DamageAt *float64  `json:"damage_at,omitempty"` // seconds to the first damage; nil: unknown
	At       time.Time `json:"at"`
}

var fileChecks = table[FileCheck]{Table: memdb.Table[FileCheck]{
	Name: "file_checks",
	Indexes: memdb.Indexes[FileCheck]{
		"id": memdb.Unique(func(c *FileCheck) string { return key(string(c.Media)) }),
	},
}}

// NoteFileCheck records the latest check of an item. It fails with Stale if the item has other content by now.
type NoteFileCheck struct {
	Owner UserID    `json:"owner"`
	Check FileCheck `json:"check"`
}

func (NoteFileCheck) level() int { return PreserveLevel }

func (c NoteFileCheck) apply(t *tx) (string, error) {
	m, err := t.mediaOf(c.Owner, c.Check.Media)
	if err != nil {
		return "", err
	}
	if !m.Had(c.Check.Blob) {
		return "", Errorf(Stale, "the file was removed or replaced")
	}

	old, _ := t.view().FileCheck(m)
	fileChecks.put(t, &c.Check)
	if old.Damaged && !c.Check.Damaged {
		t.reviseReplacingRules(m.Owner)
	}
	return string(m.ID), nil
}

// dropFileCheck removes the check of an item that is permanently deleted.
func (t *tx) dropFileCheck(id MediaID) {
	if c := fileChecks.Get(t.records, "id", key(string(id))); c != nil {
		fileChecks.drop(t, c)
	}
}

// FileCheck returns the latest check of an item, if that was of its present content.
func (v *View) FileCheck(m *Media) (FileCheck, bool) {
	c := fileChecks.Get(v.records, "id", key(string(m.ID)))
	if c == nil || !m.Had(c.Blob) {
		return FileCheck{}, false
	}
	return *c, true
}
