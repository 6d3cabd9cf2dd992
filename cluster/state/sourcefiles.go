package state

import (
	"cmp"
	"iter"
	"path"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// A SourceFile is a file in a served folder that has no item of its own, and is not imported while
// its content stays the same. The item that it refers to has the same content, had it before being
// replaced, is a newer version of the recording, or was deleted.
type SourceFile struct {
	Source SourceID  `json:"source"`
	In     string    `json:"in"` // path relative to the served folder
	SHA256 blobs.Ref `json:"sha256"`
	Item   MediaID   `json:"item"`
}

var sourceFiles = table[SourceFile]{Table: memdb.Table[SourceFile]{
	Name: "source_files",
	Indexes: memdb.Indexes[SourceFile]{
		"id":   memdb.Unique(func(f *SourceFile) string { return key(string(f.Source), f.In) }),
		"item": memdb.Sorted(func(f *SourceFile) string { return key(string(f.Item)) }),
	},
}}

// sourceFile returns a SourceFile that attributes m's served file to item.
func (m *Media) sourceFile(item MediaID) *SourceFile {
	return &SourceFile{m.Source, m.In, m.Content.Blob.SHA256, item}
}

// sourceItem returns the item of a served file: its own, one that it shares with another served folder,
// or "". known reports that the file is already recorded and unchanged.
func (t *tx) sourceItem(c AddMedia) (item MediaID, known bool) {
	if c.In == "" {
		return "", false
	}
	if m := t.itemAt(c.Source, c.In); m != nil {
		return m.ID, false
	}
	f := sourceFiles.Get(t.records, "id", key(string(c.Source), c.In))
	if f == nil {
		return "", false
	}
	if f.SHA256 == c.Content.Blob.SHA256 {
		return f.Item, true
	}
	sourceFiles.drop(t, f)
	if m := t.file(f.Item); m != nil && m.Content.Blob.SHA256 == f.SHA256 {
		return m.ID, false
	}
	return "", false
}

// itemAt returns the item or sidecar file at a path in a served folder, or nil.
func (r *records) itemAt(source SourceID, in string) *Media {
	return cmp.Or(media.Get(r, "source", key(string(source), in)), sidecars.Get(r, "source", key(string(source), in)))
}

// releaseSourceFiles updates the served files of an item whose content is replaced. If a user replaced it, the
// old file is not imported again. If the new version comes from a served folder, other folders with
// the old version import it again, as a version of the item or as a new item.
func (t *tx) releaseSourceFiles(m *Media, c AddMedia) {
	if c.In != "" {
		t.forgetFiles(m.ID)
	} else {
		t.ignoreSourceFile(m)
	}
}

// ignoreSourceFile records that the item of a served file was deleted or replaced, so that the file is not
// imported again.
func (t *tx) ignoreSourceFile(m *Media) {
	if m.In != "" && m.Within == nil && m.MissingAt == 0 && sources.Get(t.records, "id", key(string(m.Source))) != nil {
		sourceFiles.put(t, m.sourceFile(m.ID))
	}
}

// relinkSourceFile reconnects an item restored from the trash to its served file. If the file has changed,
// the item counts as missing since its deletion.
func (t *tx) relinkSourceFile(m *Media, deleted time.Time) {
	if m.In == "" || m.MissingAt != 0 {
		return
	}
	f := sourceFiles.Get(t.records, "id", key(string(m.Source), m.In))
	if (f == nil || f.Item != m.ID) && t.view().Level() >= FilmLevel {
		f = t.followRenamedFile(m)
	}
	if f == nil || f.Item != m.ID {
		m.MissingAt = deleted.UnixMilli()
		return
	}
	sourceFiles.drop(t, f)
}

// followRenamedFile gives m, which is in no folder, the path that its served file has now. It returns that file, or nil.
func (t *tx) followRenamedFile(m *Media) *SourceFile {
	for f := range sourceFiles.Each(t.records, "item", key(string(m.ID))) {
		if f.Source != m.Source || f.SHA256 != m.Content.Blob.SHA256 {
			continue
		}
		if s, _ := t.view().Source(m.Source); m.Path == path.Join(s.As, m.In) && CheckPath(path.Join(s.As, f.In)) == nil {
			m.Path, m.Name = path.Join(s.As, f.In), truncateUTF8(path.Base(f.In), MaxNameLen)
		}
		m.In = f.In
		return f
	}
	return nil
}

// otherSourceFile returns a file with the item's content in another served folder, or nil.
func (r *records) otherSourceFile(m *Media) *SourceFile {
	for f := range sourceFiles.Each(r, "item", key(string(m.ID))) {
		if f.Source != m.Source && f.SHA256 == m.Content.Blob.SHA256 {
			return f
		}
	}
	return nil
}

// moveToOtherSource moves an item that its served folder no longer has to another served folder with the same
// file, and reports whether there is one. stored means that the mesh has copies.
func (t *tx) moveToOtherSource(old *Media, stored bool) bool {
	f := t.otherSourceFile(old)
	if f == nil {
		return false
	}
	sourceFiles.drop(t, f)
	m := *old
	m.Source, m.In, m.Stored, m.Modified = f.Source, f.In, m.Stored || stored, t.index
	m.setPresent()
	tableOf(&m).put(t, &m)
	t.syncCueTracks(&m)
	return true
}

// moveTrashedToOtherSource is like [tx.moveToOtherSource] for an item in the trash.
func (t *tx) moveTrashedToOtherSource(old *Trashed, stored bool) bool {
	f := t.otherSourceFile(&old.Media)
	if f == nil {
		return false
	}
	x := *old
	x.Media.Source, x.Media.In, x.Media.Stored = f.Source, f.In, x.Media.Stored || stored
	x.Media.setPresent()
	t.putTrashed(&x)
	return true
}

// putTrashed saves an item in the trash whose served folder has changed.
func (t *tx) putTrashed(x *Trashed) {
	if trash.put(t, x); t.view().Level() >= DurableLevel {
		t.syncCueTracks(&x.Media)
	}
}

// releaseTrashed does for an item in the trash what [RemoveSource] does for those in the library.
func (t *tx) releaseTrashed(old *Trashed, s *Source) {
	m := &old.Media
	copied := s.Copies > 0 && !m.lacksCopies()
	switch {
	case t.view().Level() < DurableLevel:
		if !copied && !m.Stored && !t.moveTrashedToOtherSource(old, false) {
			t.purge(old)
		}
	case m.Within != nil: // it follows its file
		if _, trashed := t.view().Trashed(m.Within.Media); !trashed && t.file(m.Within.Media) == nil {
			t.purge(old)
		}
	case t.moveTrashedToOtherSource(old, copied):
	case copied || m.Stored:
		x := *old
		x.Media.detachFromSource()
		t.putTrashed(&x)
	default:
		t.purge(old)
	}
}

// forgetFiles removes the SourceFiles of an item, so that the next scan treats them as new.
func (t *tx) forgetFiles(item MediaID) {
	for _, f := range collect(sourceFiles.Each(t.records, "item", key(string(item)))) {
		sourceFiles.drop(t, f)
	}
}

// dropFile removes a SourceFile.
func (t *tx) dropFile(source SourceID, in string) {
	if f := sourceFiles.Get(t.records, "id", key(string(source), in)); f != nil {
		sourceFiles.drop(t, f)
	}
}

// dropFiles removes at most limit SourceFiles of a served folder, and returns how many.
func (t *tx) dropFiles(source SourceID, limit int) int {
	all := first(limit, sourceFiles.Each(t.records, "id", key(string(source))), always[SourceFile])
	for _, f := range all {
		sourceFiles.drop(t, f)
	}
	return len(all)
}

// sharedItem returns the item of another served folder that has the content of f, or nil.
func (r *records) sharedItem(f *SourceFile) (m *Media, trashed *Trashed) {
	m = r.file(f.Item)
	if trashed = trash.Get(r, "id", key(string(f.Item))); trashed != nil {
		m = &trashed.Media
	}
	if m == nil || m.Source == "" || m.Source == f.Source || m.Content.Blob.SHA256 != f.SHA256 {
		return nil, nil
	}
	return m, trashed
}

// releaseFiles is like [tx.dropFiles] for a folder that is being removed. The items of other folders
// keep the copies that only this one asked for, as if they had also been uploaded.
func (t *tx) releaseFiles(s *Source, limit int) int {
	all := first(limit, sourceFiles.Each(t.records, "id", key(string(s.ID))), always[SourceFile])
	for _, f := range all {
		sourceFiles.drop(t, f)
		old, trashed := t.sharedItem(f)
		if s.Copies == 0 || old == nil || old.lacksCopies() || t.view().ExpectsCopies(old) || t.view().Level() < UnhashedLevel {
			continue
		}
		if trashed != nil {
			x := *trashed
			x.Media.Stored = true
			t.putTrashed(&x)
			continue
		}
		m := *old
		m.Stored, m.Modified = true, t.index
		tableOf(&m).put(t, &m)
		t.syncCueTracks(&m)
	}
	return len(all)
}

// NoteFiles records files in a served folder that have no item of their own. See [SourceFile].
type NoteFiles struct {
	Source SourceID     `json:"source"`
	Gone   []string     `json:"gone,omitempty"` // paths that no longer exist
	Files  []SourceFile `json:"files,omitempty"`
}

func (NoteFiles) level() int { return ArrivalLevel }

func (c NoteFiles) apply(t *tx) (string, error) {
	if sources.Get(t.records, "id", key(string(c.Source))) == nil {
		return "", Errorf(NotFound, "no such folder")
	}
	for _, in := range c.Gone {
		t.dropFile(c.Source, in)
	}
	for _, f := range c.Files {
		if f.Source = c.Source; f.In != "" && t.itemAt(f.Source, f.In) == nil {
			sourceFiles.put(t, &f)
		}
	}
	return "", nil
}

// sourcesOf yields the served folders that have the item's file, or had it before it went missing.
func (r *records) sourcesOf(m *Media) iter.Seq[*Source] {
	return func(yield func(*Source) bool) {
		if s := sources.Get(r, "id", key(string(m.Source))); s != nil && !yield(s) || sourceFiles.Len(r) == 0 {
			return
		}
		for f := range sourceFiles.Each(r, "item", key(string(m.ID))) {
			if s := sources.Get(r, "id", key(string(f.Source))); s != nil && f.Source != m.Source && f.SHA256 == m.Content.Blob.SHA256 && !yield(s) {
				return
			}
		}
	}
}

// SourcesWith yields the served folders that have the item's file, or had it before it went
// missing.
func (v *View) SourcesWith(m *Media) iter.Seq[*Source] { return v.records.sourcesOf(m) }

// FilesFrom yields all items and sidecar files of a served folder.
func (v *View) FilesFrom(id SourceID) func(yield func(*Media) bool) {
	return func(yield func(*Media) bool) {
		for _, tb := range []*table[Media]{&media, &sidecars} {
			for m := range tb.Each(v.records, "source", key(string(id))) {
				if !yield(m) {
					return
				}
			}
		}
	}
}

// SourceFilesOf yields the files of a served folder that have no item of their own.
func (v *View) SourceFilesOf(id SourceID) func(yield func(*SourceFile) bool) {
	return sourceFiles.Each(v.records, "id", key(string(id)))
}

// Needed returns the files that depend on a served folder. The files in alone are stored nowhere
// else and never will be, so they leave the library with the folder. The files in kept should have
// copies on other nodes, which only those nodes can confirm. Missing files are omitted unless they
// are stored nowhere else. If the folder has no copies, files that another running node also serves
// are omitted.
func (v *View) Needed(s *Source, alive func(NodeID) bool) (alone, kept []*Media) {
	for m := range v.FilesFrom(s.ID) {
		switch {
		case s.Copies == 0 && v.elsewhere(m, s.Node, alive):
		case m.lacksCopies() && m.Displaced: // it was overwritten before its copy, so the folder does not have it either
		case m.Unhashed() && m.MissingAt == 0 && s.Copies > 0:
			kept = append(kept, m)
		case v.InPlace(m.Content.Blob.Ref):
			alone = append(alone, m)
		case m.MissingAt == 0:
			kept = append(kept, m)
		}
	}
	for x := range v.TrashOf(s.Owner) {
		if x.Media.Source == s.ID && s.Copies > 0 && x.Media.MissingAt == 0 {
			kept = append(kept, &x.Media)
		}
	}
	for f := range v.SourceFilesOf(s.ID) {
		switch m, trashed := v.records.sharedItem(f); {
		case m == nil:
		case s.Copies > 0:
			kept = append(kept, m)
		case trashed != nil || v.elsewhere(m, s.Node, alive) || v.inOwnFolder(m, alive):
		case v.InPlace(m.Content.Blob.Ref):
			alone = append(alone, m)
		default:
			kept = append(kept, m)
		}
	}
	return alone, kept
}

// inOwnFolder reports whether the item's served folder is connected to a running node and has its file.
func (v *View) inOwnFolder(m *Media, alive func(NodeID) bool) bool {
	s, ok := v.Source(m.Source)
	return ok && s.AwayAt.IsZero() && alive(s.Node) && m.MissingAt == 0 && !s.CannotRead(m.In)
}

// elsewhere reports whether a connected folder on a running node other than but also has the item's file.
func (v *View) elsewhere(m *Media, but NodeID, alive func(NodeID) bool) bool {
	for s := range v.SourcesWith(m) {
		if s.Node != but && s.AwayAt.IsZero() && alive(s.Node) {
			return true
		}
	}
	return false
}
