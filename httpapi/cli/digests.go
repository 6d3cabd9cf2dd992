package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/djherbis/times"
)

// digestCache caches the SHA-256 of local files, so that uploading a folder again does not read all its
// files again.
type digestCache struct {
	file string

	mu      sync.Mutex        // guards the fields below
	all     map[string]digest // keyed by [cacheKey]
	used    map[string]bool   // keys used in this run
	changed bool
	saved   time.Time
}

// A digest is the hash of a file, with its size and times when it was read.
type digest struct {
	Size    int64  `json:"size"`
	Written int64  `json:"written"` // mtime in Unix nanoseconds
	Changed int64  `json:"changed"` // ctime in Unix nanoseconds; unlike mtime, programs cannot set it
	SHA256  string `json:"sha256"`
	Put     string `json:"put,omitempty"`  // SHA-256 of the library's file at this path after the last upload; empty if never uploaded
	Seen    string `json:"seen,omitempty"` // Put of the previous version of the file
	Sent    string `json:"sent,omitempty"` // SHA-256 of the last version that became a waiting upload
	Item    string `json:"item,omitempty"` // ID of the file in the library
	Gone    bool   `json:"gone,omitempty"` // the last run did not see the file

	Samples string `json:"samples,omitempty"` // instead of SHA256; see [digest.withSum]

	// A folder has only these.
	Folder uint64 `json:"folder,omitempty"` // see [localFolder]
	As     string `json:"as,omitempty"`     // its library path
}

// saveEvery is how often the cache is saved during a long run.
const saveEvery = time.Minute

func openDigests(file string) *digestCache {
	d := &digestCache{file: file, all: map[string]digest{}, used: map[string]bool{}, saved: time.Now()}
	if readJSON(file, &d.all) != nil {
		d.all = map[string]digest{} // the files will be read again
	}
	return d
}

// statFile returns the current size and times of a file, without its hash. sure is false if they cannot
// be trusted to reveal changes: some memory cards and network drives keep only the time that
// cameras and programs set.
func statFile(path string) (now digest, sure bool) {
	info, err := os.Stat(path)
	if err != nil {
		return now, false
	}
	now = digest{Size: info.Size(), Written: info.ModTime().UnixNano()}
	if t := times.Get(info); t.HasChangeTime() {
		now.Changed = t.ChangeTime().UnixNano()
	}
	const step = int64(10 * time.Millisecond) // the finest time resolution of such drives
	return now, now.Changed != 0 && (now.Changed != now.Written || now.Changed%step != 0)
}

// of returns the digest of a file, reading it only if it may have changed.
func (d *digestCache) of(ctx context.Context, path string) (digest, error) {
	now, sure := statFile(path)
	d.mu.Lock()
	known := d.all[cacheKey(path)]
	d.used[cacheKey(path)] = true
	d.mu.Unlock()
	if sure && now == (digest{Size: known.Size, Written: known.Written, Changed: known.Changed}) {
		return known, nil
	}
	sum, err := hashFile(ctx, path)
	if err != nil {
		return digest{}, err
	}
	now.SHA256, now.Put, now.Seen, now.Sent, now.Item = sum, known.Put, known.Seen, known.Sent, known.Item
	if sum != known.SHA256 {
		now.Put, now.Seen = "", cmp.Or(known.Put, known.Seen)
	}
	d.store(path, now)
	return now, nil
}

// fingerprint distinguishes a file from any other at the same path, so that an upload is never
// resumed with different content.
func (d *digestCache) fingerprint(ctx context.Context, path string) (string, error) {
	now, sure := statFile(path)
	if !sure {
		var err error
		if now, err = d.of(ctx, path); err != nil {
			return "", err
		}
	}
	return fmt.Sprint(now.Size, now.Written, now.Changed, now.SHA256), nil
}

// store caches a digest, unless the file has changed since it was read or its times cannot be
// trusted.
func (d *digestCache) store(path string, read digest) {
	now, sure := statFile(path)
	if !sure || now != (digest{Size: read.Size, Written: read.Written, Changed: read.Changed}) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.all[cacheKey(path)], d.used[cacheKey(path)], d.changed = read, true, true
	if time.Since(d.saved) > saveEvery {
		d.save()
	}
}

// put records the hash of the library's version of a file.
func (d *digestCache) put(path string, file digest, has string) {
	if file.SHA256 != "" && (file.Put != has || file.Sent != "") {
		file.Put, file.Sent = has, ""
		d.store(path, file)
	}
}

// close drops the entries of files that are gone from the given folders, and saves the cache.
// The IDs in keep stay, for a later run with --follow. Errors are ignored: the files are simply read again.
func (d *digestCache) close(folders []string, left unread, keep map[string]bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for path, known := range d.all {
		_, there := left.closest(filepath.ToSlash(path))
		if there == "" && !d.used[path] &&
			slices.ContainsFunc(folders, func(dir string) bool { return strings.HasPrefix(path, cacheKey(dir)+string(filepath.Separator)) }) {
			if delete(d.all, path); keep[known.Item] {
				d.all[path] = digest{Item: known.Item, Gone: true}
			}
			d.changed = true
		}
	}
	d.save()
}

// save writes the cache. The caller must hold d.mu.
func (d *digestCache) save() {
	if d.changed && writeJSON(d.file, d.all) == nil {
		d.changed = false
	}
	d.saved = time.Now()
}

// cacheKey returns the absolute path, in a form that can be stored in JSON.
func cacheKey(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		path = whole
	}
	if !utf8.ValidString(path) {
		return strconv.Quote(path) // JSON would corrupt it
	}
	return path
}
