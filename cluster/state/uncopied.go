package state

import (
	"time"

	"malla/blobs"
)

// MarkUncopied records that files of a served folder changed or disappeared before their copies were
// made. The proposer must have heard from every node that it lacks the data. Items become missing as
// in a folder without copies, and entries in the trash are deleted. Uploads are never affected.
type MarkUncopied struct {
	Source SourceID      `json:"source"`
	Files  []FileVersion `json:"files"`
	At     time.Time     `json:"at"`
}

func (MarkUncopied) level() int { return DurableLevel }

func (c MarkUncopied) apply(t *tx) (string, error) {
	for _, f := range c.Files {
		if old := t.servedFile(c.Source, f); old != nil && !old.Stored && t.otherSourceFile(old) == nil {
			m := *old
			m.Uncopied, t.records.blobsChanged = true, t.index
			t.putMissing(m, c.At)
		}
		x := trash.Get(t.records, "id", key(string(f.ID)))
		if x != nil && x.Media.Version() == f && x.OnlyFrom(c.Source) && t.otherSourceFile(&x.Media) == nil {
			t.purge(x)
		}
	}
	return "", nil
}

// OnlyFrom reports whether the entry is a file of the served folder, or an old version of one, that
// nobody uploaded.
func (x *Trashed) OnlyFrom(source SourceID) bool {
	return source != "" && x.Media.Within == nil && (x.VersionFrom == source || x.Media.Source == source && !x.Media.Stored)
}

// ExpectsCopies reports whether the mesh should have copies of the file's content.
func (v *View) ExpectsCopies(m *Media) bool {
	_, kept := v.records.storedCopies(m)
	return kept
}

// markServedVersions sets [Trashed.VersionFrom] for entries from before DurableLevel. An old version
// has the path and the creation index of its item. So does an upload that went straight to the trash,
// but that was never in the library.
func (t *tx) markServedVersions() {
	for _, old := range collect(trash.Each(t.records, "id", "")) {
		m, ok := t.view().FileAt(old.Media.Owner, old.Media.Path)
		if ok && !m.storedInMesh() && old.Media.Source == "" && old.Media.Created == m.Created && old.Media.Modified < old.Index {
			x := *old
			x.VersionFrom = m.Source
			trash.put(t, &x)
		}
	}
}

// OptionalBlobs returns the content that only old versions of served files have. It may never have
// been copied, which nobody can tell while a node is down.
func (v *View) OptionalBlobs() map[blobs.Ref]bool {
	all := map[blobs.Ref]bool{}
	for x := range trash.Each(v.records, "id", "") {
		if ref := x.Media.Content.Blob.Ref; x.VersionFrom != "" && !v.IsFileContent(ref) {
			all[ref] = true
		}
	}
	for x := range trash.Each(v.records, "id", "") {
		if x.VersionFrom == "" {
			delete(all, x.Media.Content.Blob.Ref)
		}
	}
	return all
}
