package folders

import (
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
)

// scanCache holds a folder's scan results, which avoids reading files again. Its file may be deleted
// at any time: only the replicated state defines what is in the library.
type scanCache struct {
	Files map[string]*cacheEntry // by slash-separated relative path
	*journal
}

// A cacheEntry describes a file that has been read, or only sampled. It is the [inplace.Version] that
// the store serves, so another version of the file, or its hash, needs a new entry.
type cacheEntry struct {
	inplace.Stamp
	Refused string `json:"refused,omitempty"` // why this content cannot be imported

	Recording uint64 `json:"recording,omitempty"` // see [state.Media]
	Sampled   uint64 `json:"sampled,omitempty"`   // what Recording is before the file is hashed
	Edges     uint32 `json:"edges,omitempty"`     // checksum of the file's start and end, where its tags are

	// Used before [state.ArrivalLevel], when only this cache knew which files had been deleted.
	ID      state.MediaID `json:"id,omitempty"`
	Missing bool          `json:"missing,omitempty"`

	blob  blobs.Blob // provisional until the file is hashed
	first *blobs.Ref // the provisional ref of a file that has been hashed since

	unreachable bool // the hasher did not find it, and no scan has found it since

	// The chunks of a large file are listed only on disk. The journal's lock guards at and list.
	journal *journal
	at      lineSpan
	list    *blobs.Manifest // until it is written
}

// hashedEntry returns the entry of a file that has been hashed.
func hashedEntry(as inplace.Stamp, m blobs.Manifest) *cacheEntry {
	k := &cacheEntry{Stamp: as, blob: m.Blob()}
	if len(m.Chunks) > 1 {
		k.list = &m
	}
	return k
}

func (k *cacheEntry) unhashed() bool { return k.blob.Ref.IsProvisional() }

// Timestamps implements [inplace.Version].
func (k *cacheEntry) Timestamps() inplace.Stamp { return k.Stamp }

// Provisional implements [inplace.Version].
func (k *cacheEntry) Provisional() blobs.Ref {
	switch {
	case k.unhashed():
		return k.blob.Ref
	case k.first != nil:
		return *k.first
	}
	return blobs.Ref{}
}

// Manifest implements [inplace.Version].
func (k *cacheEntry) Manifest() (blobs.Manifest, error) {
	if k.journal != nil {
		k.journal.mu.Lock()
		defer k.journal.mu.Unlock()
	}
	return k.manifest()
}

// manifest is Manifest for a caller that holds the journal's lock.
func (k *cacheEntry) manifest() (blobs.Manifest, error) {
	m := blobs.Manifest{Size: k.blob.Size, SHA256: k.blob.SHA256}
	switch {
	case k.unhashed():
		return blobs.Manifest{}, blobs.ErrProvisional
	case k.list != nil:
		return *k.list, nil
	case m.Size > blobs.ChunkSize:
		return k.journal.readManifest(k)
	case m.Size > 0:
		m.Chunks = []blobs.Ref{m.SHA256}
	}
	return m, nil
}

// isRecordingOf reports whether the file has the recording of an item.
func (k *cacheEntry) isRecordingOf(m *state.Media) bool {
	if m.Unhashed() {
		return m.Recording != 0 && m.Recording == k.Sampled
	}
	return m.Recording != 0 && m.Recording == k.Recording
}

// load reads the cache of an earlier process and serves its files. Without a cache, all files are
// read again.
func (r *scanner) load() {
	r.cache = scanCache{Files: map[string]*cacheEntry{}, journal: &journal{path: r.file, dir: r.source.Dir}}
	err := r.cache.read(func(in string, k *cacheEntry, m *blobs.Manifest) {
		r.source.Dir = r.cache.dir
		if k == nil {
			delete(r.cache.Files, in)
			if !r.servedAgain(in) {
				r.cfg.Store.Drop(r.at(in))
			}
			return
		}
		r.cache.Files[in] = k
		r.cfg.Store.Keep(r.at(in), k, m, time.Time{})
	})
	if err != nil {
		r.log.Warn("cannot read the scan cache; rescanning the folder", "err", err)
	}
	if r.source.Dir = r.cache.dir; r.cache.outdated {
		if err := r.save(); err != nil {
			r.log.Warn("cannot convert the scan cache", "err", err)
		}
	}
}

// keep records a new entry and serves its file. hashed is when that was read.
func (r *scanner) keep(in string, k *cacheEntry, hashed time.Time) {
	var list *blobs.Manifest
	if m, err := k.Manifest(); err == nil {
		list = &m
	}
	r.cache.write(in, k)
	r.cache.Files[in] = k
	r.cfg.Store.Keep(r.at(in), k, list, hashed)
}

// save makes the cache durable.
func (r *scanner) save() error {
	return r.cache.sync(r.cache.Files, r.cfg.State.View().Level() >= state.UnhashedLevel)
}

// forget drops a file that no longer exists or need not be served.
func (r *scanner) forget(in string) {
	if !r.servedAgain(in) {
		r.cfg.Store.Drop(r.at(in))
	}
	delete(r.cache.Files, in)
	r.cache.write(in, nil)
}

// servedAgain reports whether the folder was removed and added again, so that the file must stay in
// the store for the new scanner.
func (r *scanner) servedAgain(in string) bool {
	for s := range r.cfg.State.View().SourcesOf(r.cfg.Node) {
		if s.ID != r.source.ID && inside(r.at(in), s.Dir) {
			return true
		}
	}
	return false
}
