package state

import (
	"path"
	"strings"
	"time"

	"malla/blobs"
)

// Links, playlists and edits refer to an item's ID. Since DurableLevel, an ID therefore stays with
// its recording, and a different recording at the same path is a new item.

// continues reports whether the new file may take over the ID of an existing one.
func (c AddMedia) continues(there *Media) bool {
	now := there.Content.Blob.SHA256
	switch {
	case !c.durable, now == c.Content.Blob.SHA256, now == c.Revises:
		return true
	case there.Content.Kind != Sidecar:
		return false
	}
	return c.In == "" || !there.storedInMesh() // a sidecar file has no links, but a scan must not remove an upload
}

// Emptied returns the item in the trash that the empty file m replaced. Some programs empty a file
// before they write its new version.
func (v *View) Emptied(m *Media) (Trashed, bool) {
	if m.Content.Blob.Size == 0 {
		for x := range trash.Each(v.records, "owner", key(string(m.Owner), m.Created)) {
			if x.Media.Within == nil && x.Media.Content.Kind != Sidecar && x.Media.Path == v.PathOf(m) {
				return *x, true
			}
		}
	}
	return Trashed{}, false
}

// restoreEmptied puts an emptied item back if the new file is the same recording. It returns the file
// that is then in the place of there.
func (t *tx) restoreEmptied(there *Media, c AddMedia) (*Media, error) {
	if !c.durable || c.Put == nil || there == nil {
		return there, nil
	}
	x, ok := t.view().Emptied(there)
	if !ok || !c.continues(&x.Media) {
		return there, nil
	}
	t.removeOne(there, 0, c.At)
	_, err := RestoreMedia{ID: x.Media.ID, Owner: c.Owner}.apply(t)
	return t.file(x.Media.ID), err
}

// ItemOfFile returns the item that has the last known content of a file in a served folder.
func (v *View) ItemOfFile(source SourceID, in string) (Media, bool) {
	if m := v.records.itemAt(source, in); m != nil {
		return *m, true
	}
	if f := sourceFiles.Get(v.records, "id", key(string(source), in)); f != nil {
		if m, ok := v.File(f.Item); ok && m.Content.Blob.SHA256 == f.SHA256 {
			return m, true
		}
	}
	return Media{}, false
}

// DisplacedFrom returns the latest missing item whose file was overwritten at that path, or nil.
func (v *View) DisplacedFrom(source SourceID, in string) (last *Media) {
	for m := range media.Each(v.records, "source", key(string(source), "")) {
		if m.In == in && (last == nil || m.MissingAt > last.MissingAt) {
			last = m
		}
	}
	return last
}

// numberedDuplicate returns the item that another served folder made of the same file, if it got a
// number because its path was still taken. Otherwise it returns nil.
func (t *tx) numberedDuplicate(c AddMedia, m *Media) *Media {
	own, ok := t.view().Source(c.Source)
	if !ok || !c.durable {
		return nil
	}
	at := path.Join(own.As, c.In)
	for x := range tableOf(m).Each(t.records, "blob", key(c.Content.Blob.Ref)) {
		s, served := t.view().Source(x.Source)
		if served && s.ID != own.ID && x.Owner == c.Owner && path.Join(s.As, x.In) == at && strings.HasPrefix(t.view().PathOf(x), stemOf(at, "")+" (") {
			return x
		}
	}
	return nil
}

// A FileVersion names a file with a certain content. Commands skip it if its content has changed.
type FileVersion struct {
	ID     MediaID   `json:"id"`
	SHA256 blobs.Ref `json:"sha256"`
}

// Version returns the file's current version.
func (m *Media) Version() FileVersion { return FileVersion{m.ID, m.Content.Blob.SHA256} }

// servedFile returns that version of a file of a served folder, or nil.
func (t *tx) servedFile(source SourceID, f FileVersion) *Media {
	if m := t.file(f.ID); m != nil && m.Source != "" && m.Source == source && m.Within == nil && m.Version() == f {
		return m
	}
	return nil
}

// DisplaceFiles records that other files have taken the paths of items in a served folder. The items
// are missing until a scan finds their content again.
type DisplaceFiles struct {
	Source SourceID      `json:"source"`
	Gone   []FileVersion `json:"gone,omitempty"`
	Moving []FileVersion `json:"moving,omitempty"` // found at another path; [PlaceFiles] follows
	At     time.Time     `json:"at"`
}

func (DisplaceFiles) level() int { return DurableLevel }

func (c DisplaceFiles) apply(t *tx) (string, error) {
	for _, f := range c.Gone {
		if m := t.servedFile(c.Source, f); m != nil {
			t.displace(m, c.At)
		}
	}
	for _, f := range c.Moving {
		if m := t.servedFile(c.Source, f); m != nil {
			t.markDisplaced(m, c.At)
		}
	}
	return "", nil
}

// displace handles an item whose served file was overwritten. It goes missing and frees its library
// path, unless it was uploaded or another folder has it.
func (t *tx) displace(m *Media, at time.Time) {
	switch {
	case t.moveToOtherSource(m, false):
	case m.Stored:
		t.unlink(m)
	default:
		t.markDisplaced(m, at)
	}
}

func (t *tx) markDisplaced(old *Media, at time.Time) {
	m := t.movedAside(*old)
	m.Displaced = true
	t.putMissing(m, at)
}

// putMissing saves m as missing since at, unless it went missing before.
func (t *tx) putMissing(m Media, at time.Time) {
	if m.Modified = t.index; m.MissingAt == 0 {
		m.MissingAt = at.UnixMilli()
	}
	tableOf(&m).put(t, &m)
	t.syncCueTracks(&m)
	t.keepRatingsOf(&m)
	t.leaveFolder(&m, m.Folder, t.index+1)
	t.passSharesToVersion(&m)
}

// setPresent clears everything that says that m is missing from its served folder.
func (m *Media) setPresent() { m.MissingAt, m.Displaced, m.Uncopied = 0, false, false }

// movedAside returns m with a number in its name, if it has the library path of its served file.
func (t *tx) movedAside(m Media) Media {
	s, _ := t.view().Source(m.Source)
	if m.Folder == "" || t.view().PathOf(&m) != path.Join(s.As, m.In) {
		return m
	}
	t.releaseCueSheet(&m)
	for n := 2; ; n++ {
		if name := t.view().numbered(m.FileName(), n); !t.taken(&m, m.Folder, name) {
			t.nameAfterFile(&m, name)
			if m.File = name; name == m.Name {
				m.File = ""
			}
			return m
		}
	}
}

// NoteRecordings sets [Media.Recording] for items of a served folder that were imported without it.
type NoteRecordings struct {
	Source SourceID        `json:"source"`
	Files  []FileRecording `json:"files"`
}

// A FileRecording is the hash of a file's recording.
type FileRecording struct {
	File      FileVersion `json:"file"`
	Recording uint64      `json:"recording"`
}

func (NoteRecordings) level() int { return DurableLevel }

func (c NoteRecordings) apply(t *tx) (string, error) {
	for _, f := range c.Files {
		if old := t.servedFile(c.Source, f.File); old != nil {
			m := *old
			m.Recording = f.Recording
			tableOf(&m).put(t, &m)
		}
	}
	return "", nil
}
