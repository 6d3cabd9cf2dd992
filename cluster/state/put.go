package state

import (
	"cmp"
	"time"

	"malla/blobs"
)

// A Put holds the options for writes by path-based clients, such as file managers and sync or
// backup tools. The new file replaces the existing one, whatever its kind: see [tx.addAt]. No
// other item is moved to the path.
type Put struct {
	Keep time.Duration `json:"keep,omitempty"` // how long the replaced content stays in the trash

	// Over is a precondition: the SHA-256 that the existing file must have, or zero if there must
	// be no file. A mismatch fails with Conflict. Nil means no precondition.
	Over *blobs.Ref `json:"over,omitempty"`

	Marks Tags `json:"marks,omitempty"` // new metadata of the file; empty keeps that of the replaced file

	// Moves is a file of the same owner that this one is moved from. It is removed, unless its
	// content has changed. Since ArrivalLevel.
	Moves MediaID `json:"moves,omitempty"`
}

// checkPrecondition returns a Conflict error if the existing file does not match the precondition.
func (p *Put) checkPrecondition(there *Media) error {
	if p == nil || p.Over == nil {
		return nil
	}
	now := blobs.Ref{}
	if there != nil {
		now = there.Content.Blob.SHA256
	}
	if now != *p.Over && (there == nil || !p.Over.IsProvisional() || !there.Had(*p.Over)) {
		return Errorf(Conflict, "somebody else has changed this file in the meantime")
	}
	return nil
}

// CopyFiles copies files. Each copy counts against its owner's quota.
type CopyFiles struct {
	Owner UserID        `json:"owner"` // of the copies; must be allowed to read the originals
	Files []Copy        `json:"files"`
	Keep  time.Duration `json:"keep,omitempty"` // how long an overwritten file stays in the trash
	At    time.Time     `json:"at"`
}

// A Copy describes one file to copy.
type Copy struct {
	From MediaID `json:"from"`
	ID   MediaID `json:"id"`
	Path string  `json:"path"`

	Marks Tags `json:"marks,omitempty"` // metadata of the copy; empty means that of the original
}

func (CopyFiles) level() int { return PlaceLevel }

func (c CopyFiles) apply(t *tx) (string, error) {
	for _, one := range c.Files {
		from, ok := t.view().File(one.From)
		_, kept := t.records.storedCopies(&from)
		switch {
		case !ok || !t.view().MayRead(c.Owner, &from):
			return "", Errorf(NotFound, "no such file")
		case from.Within != nil:
			return "", Errorf(Conflict, "%q is part of a larger file: copy that file instead", truncateUTF8(from.Name, MaxNameLen))
		case !kept:
			return "", Errorf(Conflict, "the mesh has no copies of %q, which is in a served folder", truncateUTF8(from.Name, MaxNameLen))
		}
		if err := CheckPath(one.Path); err != nil {
			return "", err
		}
		_, name := cutPath(one.Path)
		if _, err := t.addAt(AddMedia{
			Owner:   c.Owner,
			ID:      one.ID,
			Place:   one.Path,
			Content: from.Content,
			At:      c.At,
			Put:     &Put{Keep: c.Keep, Marks: one.Marks},
		}, &Media{
			ID: one.ID, Owner: c.Owner, Name: truncateUTF8(name, MaxNameLen), Content: from.Content, CreatedAt: c.At, Created: t.index, Modified: t.index,
			Edited: from.Edited, Derived: from.ofCopy(), Written: from.Written, Marks: cmp.Or(one.Marks, from.Marks),
		}); err != nil {
			return "", err
		}
	}
	return "", nil
}

// maxMarks is the maximum size of a file's client-defined metadata, in bytes.
const maxMarks = 8 << 10

func (t Tags) tooLong() error {
	return Errorf(Full, "programs may store at most %d bytes of metadata with a file, but this has %d", maxMarks, len(t))
}

// MarkFile sets the client-defined metadata of a file or folder: key-value pairs that malla stores
// but does not interpret.
type MarkFile struct {
	Owner  UserID   `json:"owner"`
	File   MediaID  `json:"file,omitempty"`
	Folder FolderID `json:"folder,omitempty"` // used if File is empty
	Marks  Tags     `json:"marks"`
}

func (MarkFile) level() int { return PlaceLevel }

func (c MarkFile) apply(t *tx) (string, error) {
	if len(c.Marks) > maxMarks {
		return "", c.Marks.tooLong()
	}
	if c.File == "" {
		f := folders.Get(t.records, "id", key(string(c.Folder)))
		if f == nil || f.Owner != c.Owner {
			return "", Errorf(NotFound, "no such folder")
		}
		marked := *f
		marked.Marks, marked.Modified = c.Marks, t.index
		folders.put(t, &marked)
		return string(f.ID), nil
	}
	old, err := t.fileOf(c.Owner, c.File)
	if err != nil {
		return "", err
	}
	m := *old
	m.Marks, m.Modified = c.Marks, t.index
	tableOf(&m).put(t, &m)
	return string(m.ID), nil
}

// RemoveFiles is like RemoveMedia for S3-style clients, which have no real folders. A folder is
// removed with its last file, unless it is at the top level or has metadata. Folders lose their
// metadata, and are removed if they are empty. Files and folders that do not exist are ignored.
type RemoveFiles struct {
	Owner   UserID        `json:"owner"`
	Files   []MediaID     `json:"files,omitempty"`
	Folders []FolderID    `json:"folders,omitempty"`
	Keep    time.Duration `json:"keep,omitempty"` // time in the trash; empty files are not kept
	At      time.Time     `json:"at"`
}

func (RemoveFiles) level() int { return PlaceLevel }

func (c RemoveFiles) apply(t *tx) (string, error) {
	for _, id := range c.Files {
		m, err := t.fileOf(c.Owner, id)
		if err != nil {
			continue
		}
		keep := c.Keep
		if m.Content.Blob.Size == 0 {
			keep = 0
		}
		t.remove(m, keep, c.At)
		t.removeEmptyFolders(c.Owner, m.Folder)
	}
	for _, id := range c.Folders {
		f := folders.Get(t.records, "id", key(string(id)))
		if f == nil || f.Owner != c.Owner {
			continue
		}
		plain := *f
		plain.Marks, plain.Modified = "", t.index
		folders.put(t, &plain)
		t.removeEmptyFolders(c.Owner, id)
	}
	return "", nil
}

// removeEmptyFolders removes an empty folder, and its parents if they become empty.
func (t *tx) removeEmptyFolders(owner UserID, id FolderID) {
	for {
		f := folders.Get(t.records, "id", key(string(id)))
		if f == nil || f.Parent == Root || f.Marks != "" || !t.view().IsEmptyFolder(owner, id) || t.view().isKeptForRule(f) {
			return
		}
		folders.drop(t, f)
		id = f.Parent
	}
}
