package disk

import (
	"maps"
	"os"
	"sync"
	"time"

	"malla/blobs"
)

const (
	// verifiedFor is how long a verification stays valid, so that many small range requests do not
	// each hash a whole chunk.
	verifiedFor = 5 * time.Minute
	maxVerified = 4096
)

// verifiedCache caches which files were verified recently.
type verifiedCache struct {
	mu   sync.Mutex                 // guards the field below
	seen map[blobs.Ref]verifiedFile // chunk -> the file that was hashed, and when
}

type verifiedFile struct {
	info os.FileInfo
	at   time.Time
}

func newVerifiedCache() *verifiedCache { return &verifiedCache{seen: map[blobs.Ref]verifiedFile{}} }

// has reports whether this exact file was verified recently and has not changed.
func (v *verifiedCache) has(ref blobs.Ref, info os.FileInfo) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	old, ok := v.seen[ref]
	return ok && time.Since(old.at) < verifiedFor && old.info.Size() == info.Size() &&
		old.info.ModTime().Equal(info.ModTime()) && os.SameFile(old.info, info)
}

// hasRef reports whether any file of the chunk was verified recently. It does not access the disk.
func (v *verifiedCache) hasRef(ref blobs.Ref) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	old, ok := v.seen[ref]
	return ok && time.Since(old.at) < verifiedFor
}

func (v *verifiedCache) add(ref blobs.Ref, info os.FileInfo) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, known := v.seen[ref]; !known && len(v.seen) >= maxVerified {
		v.shrink()
	}
	v.seen[ref] = verifiedFile{info, time.Now()}
}

// touched records a new modification time without renewing the verification.
func (v *verifiedCache) touched(ref blobs.Ref, info os.FileInfo) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if old, known := v.seen[ref]; known {
		v.seen[ref] = verifiedFile{info, old.at}
	}
}

// shrink drops expired entries, and then arbitrary ones until the cache is less than half full. A
// dropped entry only costs one more hash.
func (v *verifiedCache) shrink() {
	maps.DeleteFunc(v.seen, func(_ blobs.Ref, old verifiedFile) bool { return time.Since(old.at) >= verifiedFor })
	for ref := range v.seen {
		if len(v.seen) < maxVerified/2 {
			return
		}
		delete(v.seen, ref)
	}
}

func (v *verifiedCache) forget(ref blobs.Ref) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.seen, ref)
}
