package disk

import (
	"sync"
	"time"

	"malla/blobs"
)

// markedFor is the minimum time for which an upload can discard the chunks it created.
const markedFor = time.Hour

// uploadMarks records which upload created a chunk, until anyone else uses that chunk. A rejected upload
// can then safely remove its own chunks. Two generations of entries bound the memory use without a
// timer.
type uploadMarks struct {
	mu       sync.Mutex           // guards the fields below
	now, old map[blobs.Ref]string // chunk -> the upload that created it
	rotated  time.Time            // when the generations were last rotated

	temporary map[blobs.Ref]struct{} // see [Store.IsTemporary]; entries stay as long as their chunks
}

func newUploadMarks() *uploadMarks {
	return &uploadMarks{now: map[blobs.Ref]string{}, rotated: time.Now(), temporary: map[blobs.Ref]struct{}{}}
}

func (m *uploadMarks) create(ref blobs.Ref, upload string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.rotated) > markedFor {
		m.now, m.old, m.rotated = map[blobs.Ref]string{}, m.now, time.Now()
	}
	delete(m.old, ref)
	delete(m.now, ref)
	delete(m.temporary, ref)
	if upload == blobs.TempUpload {
		m.temporary[ref] = struct{}{}
	} else if upload != "" {
		m.now[ref] = upload
	}
}

func (m *uploadMarks) created(ref blobs.Ref, upload string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return upload != "" && (m.now[ref] == upload || m.old[ref] == upload)
}

// touch clears the mark unless it is the upload's own. Repair, which has no upload, leaves a chunk temporary.
func (m *uploadMarks) touch(ref blobs.Ref, upload string) {
	stays := m.isTemporary(ref) && (upload == "" || upload == blobs.TempUpload)
	if !stays && !m.created(ref, upload) {
		m.clear(ref)
	}
}

func (m *uploadMarks) clear(ref blobs.Ref) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.now, ref)
	delete(m.old, ref)
	delete(m.temporary, ref)
}

func (m *uploadMarks) isTemporary(ref blobs.Ref) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	_, is := m.temporary[ref]
	return is
}

// IsTemporary reports whether [blobs.TempUpload] created the chunk since the store was opened, and no
// other upload has used it.
func (s *Store) IsTemporary(ref blobs.Ref) bool { return s.marks.isTemporary(ref) }
