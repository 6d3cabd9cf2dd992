package sync

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/httpapi/cli/local"
)

// digestCache caches the SHA-256 of local files, so that uploading a folder again does not read all its
// files again.
type digestCache struct {
	file string

	mu      sync.Mutex              // guards the fields below
	all     map[string]local.Digest // keyed by [Key]
	used    map[string]bool         // keys used in this run
	changed bool
	saved   time.Time
}

// saveEvery is how often the cache is saved during a long run.
const saveEvery = time.Minute

func openDigests(dir string) *digestCache {
	file := filepath.Join(dir, "digests.json")
	d := &digestCache{file: file, all: map[string]local.Digest{}, used: map[string]bool{}, saved: time.Now()}
	if local.ReadJSON(file, &d.all) != nil {
		d.all = map[string]local.Digest{} // the files will be read again
	}
	return d
}

// of returns the digest of a file, reading it only if it may have changed.
func (d *digestCache) of(ctx context.Context, path string) (local.Digest, error) {
	now, sure := local.Stat(path)
	d.mu.Lock()
	known := d.all[local.Key(path)]
	d.used[local.Key(path)] = true
	d.mu.Unlock()
	if sure && now == (local.Digest{Size: known.Size, Written: known.Written, Changed: known.Changed}) {
		return known, nil
	}
	sum, err := local.HashFile(ctx, path)
	if err != nil {
		return local.Digest{}, err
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
	now, sure := local.Stat(path)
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
func (d *digestCache) store(path string, read local.Digest) {
	now, sure := local.Stat(path)
	if !sure || now != (local.Digest{Size: read.Size, Written: read.Written, Changed: read.Changed}) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.all[local.Key(path)], d.used[local.Key(path)], d.changed = read, true, true
	if time.Since(d.saved) > saveEvery {
		d.save()
	}
}

// put records the hash of the library's version of a file.
func (d *digestCache) put(path string, file local.Digest, has string) {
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
		contains := func(dir string) bool { return strings.HasPrefix(path, local.Key(dir)+string(filepath.Separator)) }
		if there == "" && !d.used[path] && slices.ContainsFunc(folders, contains) {
			delete(d.all, path)
			if keep[known.Item] {
				d.all[path] = local.Digest{Item: known.Item, Gone: true}
			}
			d.changed = true
		}
	}
	d.save()
}

// save writes the cache. The caller must hold d.mu.
func (d *digestCache) save() {
	if d.changed && local.WriteJSON(d.file, d.all) == nil {
		d.changed = false
	}
	d.saved = time.Now()
}
