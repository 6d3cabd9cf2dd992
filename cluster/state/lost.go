package state

import (
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// LostLevel is the first format level that records lost files.
const LostLevel = 7

// A Loss records a blob of which some bytes are on no disk of the mesh. It is removed when they are
// found.
type Loss struct {
	Blob  blobs.Ref `json:"blob"`
	Since time.Time `json:"since"`
}

var losses = table[Loss]{Table: memdb.Table[Loss]{
	Name: "losses",
	Indexes: memdb.Indexes[Loss]{
		"id": memdb.Unique(func(l *Loss) string { return key(l.Blob) }),
	},
}}

// MarkLost marks blobs as lost. Blobs that are already marked keep their original time.
type MarkLost struct {
	Blobs []blobs.Ref `json:"blobs"`
	At    time.Time   `json:"at"`
}

func (MarkLost) level() int { return LostLevel }

func (c MarkLost) apply(t *tx) (string, error) {
	for _, blob := range c.Blobs {
		if losses.Get(t.records, "id", key(blob)) == nil && t.touch(blob) {
			losses.put(t, &Loss{blob, c.At})
		}
	}
	return "", nil
}

// MarkFound clears the mark from blobs that were found or that no item references any more.
type MarkFound struct {
	Blobs []blobs.Ref `json:"blobs"`
}

func (MarkFound) level() int { return LostLevel }

func (c MarkFound) apply(t *tx) (string, error) {
	for _, blob := range c.Blobs {
		t.markFound(blob)
	}
	return "", nil
}

// markFound clears the mark from a blob if it was lost.
func (t *tx) markFound(blob blobs.Ref) {
	if l := losses.Get(t.records, "id", key(blob)); l != nil {
		losses.drop(t, l)
		t.touch(blob)
	}
}

// touch marks the items with this content as modified, and reports whether there are any.
func (t *tx) touch(blob blobs.Ref) (some bool) {
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for _, same := range collect(tb.Each(t.records, "blob", key(blob))) {
			m := *same
			m.Modified = t.index
			tb.put(t, &m)
			some = true
		}
	}
	return some
}

// DropMade removes an item's references to a lost video index, preview pack or fingerprint, so that
// it is generated again.
type DropMade struct {
	ID   MediaID     `json:"id"`
	Lost []blobs.Ref `json:"lost"`
}

func (DropMade) level() int { return LostLevel }

func (c DropMade) apply(t *tx) (string, error) {
	old := media.Get(t.records, "id", key(string(c.ID)))
	if old == nil {
		return "", Errorf(Stale, "the file was removed")
	}
	m := *old
	for _, ref := range c.Lost {
		if ref == m.Content.Index.Ref {
			m.Content.Index = blobs.Blob{}
		}
		m.forget(ref)
	}
	m.Modified = t.index
	media.put(t, &m)
	return string(m.ID), nil
}

// Losses yields the blobs that are marked as lost.
func (v *View) Losses() func(yield func(*Loss) bool) { return losses.Each(v.records, "id", "") }

// LossesChanged returns the index of the last log entry that marked a blob as lost or found.
func (v *View) LossesChanged() uint64 { return losses.Changed(v.records) }

// LostSince returns when the item's content was lost, or the zero time if it is not lost.
func (v *View) LostSince(m *Media) time.Time {
	if l := losses.Get(v.records, "id", key(m.Content.Blob.Ref)); l != nil {
		return l.Since
	}
	return time.Time{}
}

// CheckIntact returns an error if the item's content is unavailable or partly lost.
func (v *View) CheckIntact(m *Media) error {
	if err := v.CheckAvailable(m); err != nil {
		return err
	}
	if since := v.LostSince(m); !since.IsZero() {
		return Errorf(Conflict, "this file has been lost since %s because parts of it are missing from all disks: upload the original again to repair it",
			since.Format(time.DateOnly))
	}
	return nil
}

// IsFileContent reports whether blob is the content of an item or a sidecar file.
func (v *View) IsFileContent(blob blobs.Ref) bool {
	return media.Get(v.records, "blob", key(blob)) != nil || sidecars.Get(v.records, "blob", key(blob)) != nil
}

// AllMedia yields the items of all users.
func (v *View) AllMedia() func(yield func(*Media) bool) { return media.Each(v.records, "id", "") }

// LostMedia yields the items and sidecar files of all users whose content is lost.
func (v *View) LostMedia() func(yield func(*Media) bool) {
	return func(yield func(*Media) bool) {
		for l := range v.Losses() {
			for _, tb := range []*table[Media]{&media, &sidecars} {
				for m := range tb.Each(v.records, "blob", key(l.Blob)) {
					if !yield(m) {
						return
					}
				}
			}
		}
	}
}
