package state

import (
	"cmp"
	"iter"
	"strings"
	"time"

	"malla/blobs"
)

// ArrivalLevel is the first format level at which a new file never destroys an existing one. See
// [AddMedia].
const ArrivalLevel = 8

// MinReplacedRetention is the minimum time for which the trash keeps a replaced file that nobody deleted.
const MinReplacedRetention = 7 * 24 * time.Hour

// mtimeTolerance is the tolerance for comparing modification times: some file systems have a resolution
// of two seconds.
const mtimeTolerance = 2000 // ms

// addAt adds a file at the command's path and resolves a collision with an existing file:
//
//   - Files with the same content are one item. If it existed only in a served folder, the mesh
//     stores it from now on. An item whose path was derived from its tags moves here.
//   - The new file replaces the old one if the command asks for that ([Put], Replace), or if it is
//     another version of the same recording (Revises). The old one moves to the trash. A new
//     version keeps the item's ID, and another recording is a new item.
//   - An older version of the recording goes straight to the trash, if the mesh stores the newer one.
//   - If another recording has overwritten a file in a served folder, the old item stays: see
//     [tx.displace].
//   - Any other file gets a number in its name.
//
// Before ArrivalLevel, only Put moves anything to the trash. Before DurableLevel, whatever
// replaces or overwrites a file takes over its ID.
func (t *tx) addAt(c AddMedia, m *Media) (string, error) {
	c.durable = t.view().Level() >= DurableLevel
	if own, known := t.sourceItem(c); known {
		return string(own), nil
	} else if of := t.file(own); of != nil && c.continues(of) {
		c.own, c.Place = own, t.view().PathOf(of) // it may have been moved
	} else if of != nil && of.Source == c.Source && of.In == c.In {
		t.displace(of, c.At)
	}
	if err := CheckPath(c.Place); err != nil {
		return "", err
	}
	dir, name := cutPath(c.Place)
	folder, err := t.folder(c.Owner, dir)
	if err != nil {
		return "", err
	}
	there := t.fileAt(c.Owner, folder, name)
	if err := c.Put.checkPrecondition(there); err != nil {
		return "", err
	}
	if err := t.checkComparable(c, there); err != nil {
		return "", err
	}
	if there, err = t.restoreEmptied(there, c); err != nil {
		return "", err
	}
	if c.Put != nil && c.Put.Marks != "" {
		if m.Marks = c.Put.Marks; len(m.Marks) > maxMarks {
			return "", m.Marks.tooLong()
		}
	}
	safe := t.view().Level() >= ArrivalLevel
	if safe && there != nil {
		for c.Place, there = range t.view().NumberedVariants(c.Owner, c.Place) {
			if there == nil || c.replaces(there) {
				break
			}
		}
	}
	if there == nil && c.Put == nil {
		there = t.unplacedDuplicate(c)
	}
	renamed := there == nil
	if there == nil {
		there = t.numberedDuplicate(c, m)
	}
	if there != nil && !c.replaces(there) {
		there = nil
	}
	same := there != nil && there.Content.Blob.SHA256 == c.Content.Blob.SHA256
	before, stored := int64(0), false // bytes not charged to the quota; whether the mesh starts to store a served file
	var other *Media                  // a different recording that the new file replaces
	if there != nil && !c.continues(there) {
		before, m.Marks = t.bytesFreed(there, c), cmp.Or(m.Marks, there.Marks)
		other, there = there, nil
	}
	if there != nil {
		before, stored = t.bytesFreed(there, c), safe && same && !there.storedInMesh()
		m.ID, m.Name, m.Created, m.From, m.Marks = there.ID, there.Name, there.Created, there.From, cmp.Or(m.Marks, there.Marks)
		m.Cut = there.Cut
		if m.isRelisted(there.Content.Blob) {
			m.CreatedAt = there.CreatedAt
		}
		m.keepDerived(there)
		if same || tableOf(there) == tableOf(m) {
			m.Edited, m.Guessed = there.Edited, cmp.Or(m.Guessed, there.Guessed)
		}
		if m.Source != "" {
			m.Stored = there.Stored
		}
	}
	if same {
		m.Content, m.CreatedAt, m.Recording = there.Content, there.CreatedAt, cmp.Or(m.Recording, there.Recording)
		m.FirstRef, m.Irregular = there.FirstRef, there.Irregular
		t.mergeOrigins(m, there)
	}
	if from := t.movedFrom(c, m); from != nil {
		_, bytes := from.quotaUsage()
		before += bytes
	}
	if err := t.checkFileQuota(c, before); err != nil && (!same || stored) {
		return "", err
	}
	if there != nil && !same && c.isOlder(there) {
		if c.In != "" {
			sourceFiles.put(t, m.sourceFile(there.ID)) // it stays in its served folder
			return string(there.ID), nil
		}
		m.ID, m.Path = c.ID, c.Place
		t.trashVersion(m, c)
		return string(there.ID), nil
	}
	if old := cmp.Or(other, there); old != nil {
		t.supersedeVideo(old, m)
	}
	if other != nil {
		t.overwriteVideo(other, m)
		m.keepFormerVideos(other)
		t.remove(other, t.replacedRetention(other, c), c.At)
		if tableOf(other) == tableOf(m) {
			m.Name = other.Name
		}
	}
	if there == nil || tableOf(m) != tableOf(there) {
		t.nameAfterFile(m, m.Name)
	} else if renamed {
		t.nameAfterFile(m, c.Name)
	}
	if there != nil && !same {
		t.releaseSourceFiles(there, c)
		t.retireReplaced(there, m, c)
	}
	if err := t.place(m, c.Place, c.Put == nil); err != nil {
		return "", err
	}
	tableOf(m).put(t, m)
	if there != nil && tableOf(there) == &sidecars && tableOf(m) == &media && m.Created != t.index && t.view().Level() >= FilmLevel {
		t.emit(m.Owner, Event{Type: MediaAddedEvent, At: c.At, Media: m.ID}) // file managers create an empty file first
	}
	if there != nil {
		t.moveRatings(there, m)
		t.takeSharesBack(m)
		if m.isRelisted(there.Content.Blob) {
			t.replaceInputs(map[blobs.Ref]blobs.Blob{there.Content.Blob.Ref: m.Content.Blob})
		}
	}
	if same && c.durable && (m.Source != there.Source || m.Stored != there.Stored || m.MissingAt != there.MissingAt) {
		t.syncCueTracks(m)
	}
	if from := t.movedFrom(c, m); from != nil && c.durable {
		t.remove(from, 0, c.At) // with its cue tracks
	} else if from != nil {
		t.removeOne(from, 0, c.At)
	}
	return string(m.ID), nil
}

// movedFrom returns the file that m was moved from, which must be removed, or nil. See [Put].
func (t *tx) movedFrom(c AddMedia, m *Media) *Media {
	if c.Put == nil || c.Put.Moves == "" {
		return nil
	}
	from, err := t.fileOf(c.Owner, c.Put.Moves)
	if err != nil || from.ID == m.ID || from.Content.Blob.SHA256 != c.Content.Blob.SHA256 {
		return nil
	}
	return from
}

// NumberedVariants yields the file at path, then the files with the same name and a number, and finally
// the first such path that is free, with nil.
func (v *View) NumberedVariants(owner UserID, path string) iter.Seq2[string, *Media] {
	return func(yield func(string, *Media) bool) {
		dir, name := cutPath(path)
		f, ok := v.FolderAt(owner, dir)
		for n := 2; ; n++ {
			var there *Media
			if _, now := cutPath(path); ok {
				there = v.records.fileAt(owner, f.ID, now)
			}
			if !yield(path, there) || there == nil {
				return
			}
			path = strings.TrimPrefix(dir+"/"+v.numbered(name, n), "/")
		}
	}
}

// replaces reports whether the new file replaces the existing one or is identical to it.
func (c AddMedia) replaces(there *Media) bool {
	now := there.Content.Blob.SHA256
	if c.durable && c.In == "" && c.isOlder(there) && !there.storedInMesh() {
		return false // the upload is the only version that the mesh stores
	}
	return c.Replace || c.Put != nil || now == c.Content.Blob.SHA256 ||
		now == c.Revises && (c.In == "" || c.isOlder(there)) || c.isSameSourceFile(there) && c.continues(there)
}

// isOlder reports whether the new file is an older version of the existing item's recording.
func (c AddMedia) isOlder(there *Media) bool {
	now := there.Content.Blob.SHA256
	if c.durable && (c.Put != nil || c.isSameSourceFile(there)) {
		return false // somebody has put it there, whatever its time
	}
	return !c.Replace && now == c.Revises && now != c.Seen && c.Written != 0 && c.Written+mtimeTolerance < there.Written
}

// isSameSourceFile reports whether the existing item belongs to the same file of a served folder. Items from
// before ArrivalLevel can be matched only by their library path.
func (c AddMedia) isSameSourceFile(there *Media) bool {
	return c.In != "" && (there.ID == c.own || there.Source == c.Source && there.In == "")
}

// unplacedDuplicate returns an item with the same content that has no path chosen by a user, or nil.
func (t *tx) unplacedDuplicate(c AddMedia) *Media {
	for m := range media.Each(t.records, "blob", key(c.Content.Blob.Ref)) {
		if m.Owner == c.Owner && m.Within == nil && (m.Shelved || m.Folder == "") {
			return m
		}
	}
	return nil
}

// mergeOrigins merges the origins of two files with the same content. If one was uploaded and the other is
// in a served folder, the item is both. If they are in different served folders, the item belongs
// to the first until its file goes missing.
func (t *tx) mergeOrigins(m, there *Media) {
	if t.view().Level() < ArrivalLevel {
		if there.Source == "" {
			m.Source = ""
		}
		return
	}
	m.Stored = there.Stored || (m.Source == "") != (there.Source == "")
	switch {
	case there.Source == "", m.Source == there.Source && (there.In == "" || m.In == there.In):
	case m.Source != "" && there.MissingAt != 0:
	default:
		if m.In != "" {
			sourceFiles.put(t, m.sourceFile(there.ID))
		}
		m.Source, m.In, m.MissingAt = there.Source, there.In, there.MissingAt
		m.Displaced = there.Displaced
	}
}

// storeInMesh makes the mesh store an item that existed only in a served folder, because the same file
// was uploaded.
func (t *tx) storeInMesh(c AddMedia, id MediaID) error {
	old := media.Get(t.records, "id", key(string(id)))
	if old.storedInMesh() || c.Source != "" || t.view().Level() < ArrivalLevel {
		return nil
	}
	if err := t.checkFileQuota(c, 0); err != nil {
		return err
	}
	m := *old
	m.Stored, m.Modified = true, t.index
	media.put(t, &m)
	t.syncCueTracks(&m)
	return nil
}

// replacedRetention returns how long the trash keeps the replaced version of an item. It returns 0 if there
// is nothing to keep, or if only a served folder has the content.
func (t *tx) replacedRetention(there *Media, c AddMedia) time.Duration {
	_, kept := t.storedCopies(there)
	switch {
	case there.Content.Blob.Size == 0 || !kept:
		return 0
	case t.view().Level() < ArrivalLevel && (c.Put == nil || there.Source != ""):
		return 0
	case c.Put != nil:
		return c.Put.Keep
	}
	now, _ := t.view().Settings()
	return max(now.TrashKeep, MinReplacedRetention)
}

// bytesFreed returns how many bytes of the owner's quota are freed by replacing an item.
func (t *tx) bytesFreed(there *Media, c AddMedia) (bytes int64) {
	if t.replacedRetention(there, c) > 0 {
		return 0
	}
	if t.view().Level() < ArrivalLevel {
		return there.Content.Blob.Size
	}
	_, bytes = there.quotaUsage()
	return bytes
}

// trashOld moves the replaced version of an item to the trash, under the ID that the new file would
// have had.
func (t *tx) trashOld(there *Media, c AddMedia) {
	if t.replacedRetention(there, c) > 0 {
		old := *there
		t.detachFromFolder(&old)
		old.ID = c.ID
		t.trashVersion(&old, c)
	}
}

// trashVersion adds a version of an item to the trash. The version is not in the library.
func (t *tx) trashVersion(m *Media, c AddMedia) {
	var from SourceID
	if c.durable && !m.storedInMesh() {
		from = m.Source
	}
	m.detachFromSource()
	trash.put(t, &Trashed{Media: *m, VersionFrom: from, At: c.At, Goes: c.At.Add(min(t.replacedRetention(m, c), MaxTrashKeep)), Index: t.index})
}

// retireReplaced retires a file that m replaces. m takes over its ID.
func (t *tx) retireReplaced(there, m *Media, c AddMedia) {
	t.trashOld(there, c)
	if tableOf(there) == tableOf(m) {
		return
	}
	for _, song := range t.cueTracksOf(there) {
		t.removeOne(song, 0, c.At)
	}
	m.Cut = nil
	tableOf(there).drop(t, there)
	if there.Content.Kind != Sidecar { // clients that follow media changes must learn that it is no longer media
		removals.put(t, &Removal{Owner: there.Owner, Media: there.ID, Name: there.Name, At: t.index})
	}
}
