package folders

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
)

// scanCache is the on-disk cache of a folder's scan results, which avoids reading files again. It may
// be deleted at any time: only the replicated state defines what is in the library.
type scanCache struct {
	Dir   string                 `json:"dir"`   // the folder
	Files map[string]*cacheEntry `json:"files"` // by slash-separated relative path
}

// A cacheEntry is the cache entry for a file that has been read.
type cacheEntry struct {
	inplace.Stamp
	Manifest string `json:"manifest"`          // encoded, in base64
	Refused  string `json:"refused,omitempty"` // why this content cannot be imported

	Recording uint64 `json:"recording,omitempty"` // see [state.Media]

	// Used before [state.ArrivalLevel], when only this cache knew which files had been deleted.
	ID      state.MediaID `json:"id,omitempty"`
	Missing bool          `json:"missing,omitempty"`

	blob blobs.Blob // of the Manifest
}

func newCacheEntry(as inplace.Stamp, m blobs.Manifest) *cacheEntry {
	return &cacheEntry{Stamp: as, Manifest: base64.StdEncoding.EncodeToString(m.Encode()), blob: m.Blob()}
}

func (k *cacheEntry) manifest() (blobs.Manifest, error) {
	data, err := base64.StdEncoding.DecodeString(k.Manifest)
	if err != nil {
		return blobs.Manifest{}, err
	}
	return blobs.DecodeManifest(data)
}

// load reads the cache of an earlier process and serves its files. Without a cache, all files are
// read again.
func (r *scanner) load() {
	r.cache = scanCache{Files: map[string]*cacheEntry{}}
	data, err := os.ReadFile(r.file)
	if err == nil {
		err = json.Unmarshal(data, &r.cache)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.log.Warn("cannot read the scan cache; rescanning the folder", "err", err)
	}
	if r.cache.Files == nil {
		r.cache = scanCache{Files: map[string]*cacheEntry{}}
	}
	if r.source.Dir == "" {
		r.source.Dir = r.cache.Dir
	}
	r.cache.Dir = r.source.Dir
	for in, k := range r.cache.Files {
		m, err := k.manifest()
		if err != nil {
			delete(r.cache.Files, in)
			continue
		}
		k.blob = m.Blob()
		r.cfg.Store.Keep(r.at(in), k.Stamp, m, time.Time{})
	}
}

// save writes the cache to disk.
func (r *scanner) save() error {
	data, err := json.Marshal(r.cache)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(r.file), 0o700)
	}
	if err == nil {
		err = os.WriteFile(r.file+".new", data, 0o600)
	}
	if err == nil {
		err = os.Rename(r.file+".new", r.file)
	}
	if err != nil {
		return fmt.Errorf("save the scan cache: %w", err)
	}
	r.unsaved = 0
	return nil
}

// forget drops a file that no longer exists or need not be served. If the folder was removed and
// added again, the file stays in the store for the new scanner.
func (r *scanner) forget(in string) {
	again := false
	for s := range r.cfg.State.View().SourcesOf(r.cfg.Node) {
		again = again || s.ID != r.source.ID && inside(r.at(in), s.Dir)
	}
	if !again {
		r.cfg.Store.Drop(r.at(in))
	}
	delete(r.cache.Files, in)
	r.unsaved++
}
