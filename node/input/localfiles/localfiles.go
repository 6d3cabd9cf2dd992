// Package localfiles lets a node that runs for one command convert files of its machine without copying or hashing
// them. Sources are read where they are, and results are written beside their destinations. Sources, parts and
// results all have provisional refs, as files in served folders do.
//
// A folder for each source has its record and its finished parts, so that the same command can resume.
package localfiles

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"malla/blobs"
	"malla/blobs/files"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/library"
)

// Config configures [Files].
type Config struct {
	Dir    string         // for records and parts
	Store  *inplace.Store // serves the files
	State  interface{ View() *state.View }
	Import func(context.Context, state.Arrival) (state.Media, uint64, error)
}

// Files are the sources of one node, and what was made of them. The methods are safe for concurrent use.
type Files struct {
	cfg Config

	mu      sync.Mutex // guards the fields below
	sources map[blobs.Ref]record
	paths   map[blobs.Ref]string // of parts and results
}

// A record describes a source. Paths are bytes, because they need not be UTF-8.
type record struct {
	Source      []byte        `json:"source"`
	Destination []byte        `json:"destination"`
	Stamp       inplace.Stamp `json:"stamp"`
}

const recordName = "source.json"

func (r record) blob() blobs.Blob {
	identity := fmt.Appendf(nil, "%q %q %d %d %d", r.Source, r.Destination, r.Stamp.Size, r.Stamp.Written.UnixNano(), r.Stamp.Changed.UnixNano())
	return blobs.Provisional(identity, r.Stamp.Size)
}

// beside returns the hidden folder in which the result is made.
func (r record) beside() string {
	return filepath.Join(filepath.Dir(string(r.Destination)), ".malla-"+r.blob().Ref.Short()+".work")
}

func (f *Files) folderOf(source blobs.Ref) string { return filepath.Join(f.cfg.Dir, source.String()) }

// Open serves the files that an earlier command has left, and removes its unfinished results.
func Open(cfg Config) *Files {
	f := &Files{cfg: cfg, sources: map[blobs.Ref]record{}, paths: map[blobs.Ref]string{}}
	for _, r := range records(cfg.Dir) {
		f.serveSource(r)
		for _, dir := range []string{f.folderOf(r.blob().Ref), r.beside()} {
			entries, _ := os.ReadDir(dir)
			for _, e := range entries {
				if ref, err := blobs.ParseRef(e.Name()); err == nil {
					_, _ = f.serve(ref, filepath.Join(dir, e.Name())) // otherwise it is made again
				} else if e.IsDir() {
					os.RemoveAll(filepath.Join(dir, e.Name()))
				}
			}
		}
		os.Remove(r.beside()) // if it is empty
	}
	return f
}

// records returns the readable records in dir.
func records(dir string) (all []record) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		var r record
		if data, err := os.ReadFile(filepath.Join(dir, e.Name(), recordName)); err == nil && json.Unmarshal(data, &r) == nil {
			all = append(all, r)
		}
	}
	return all
}

// RemoveResults removes what a stopped node with that [Config].Dir has left beside destinations.
func RemoveResults(dir string) {
	for _, r := range records(dir) {
		os.RemoveAll(r.beside())
	}
}

// A version is an [inplace.Version] that is never hashed.
type version struct {
	stamp inplace.Stamp
	ref   blobs.Ref
}

func (v version) Timestamps() inplace.Stamp       { return v.stamp }
func (v version) Provisional() blobs.Ref          { return v.ref }
func (version) Manifest() (blobs.Manifest, error) { return blobs.Manifest{}, blobs.ErrProvisional }

func (f *Files) serveSource(r record) {
	f.cfg.Store.Keep(string(r.Source), version{r.Stamp, r.blob().Ref}, nil, r.Stamp.Written)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sources[r.blob().Ref] = r
}

// serve serves a part or a result.
func (f *Files) serve(ref blobs.Ref, path string) (blobs.Blob, error) {
	info, err := os.Stat(path)
	if err != nil {
		return blobs.Blob{}, err
	}
	f.cfg.Store.Keep(path, version{inplace.StampOf(info), ref}, nil, info.ModTime())
	f.mu.Lock()
	defer f.mu.Unlock()
	f.paths[ref] = path
	return blobs.Blob{Ref: ref, Size: info.Size(), SHA256: ref}, nil
}

func (f *Files) record(source blobs.Ref) (record, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r, ok := f.sources[source]
	return r, ok
}

// Add makes a file a temporary file, unless it is known, and returns its ID. The result will be
// made on the disk of destination. Both paths must be absolute.
func (f *Files) Add(ctx context.Context, source, destination string) (id state.MediaID, known bool, err error) {
	info, err := os.Stat(source)
	if err != nil {
		return "", false, err
	}
	r := record{[]byte(source), []byte(destination), inplace.StampOf(info)}
	blob, owner := r.blob(), f.owner()
	for _, ref := range f.sourcesFor(destination) {
		if ref != blob.Ref { // another source, or another version of it
			f.remove(ref)
		}
	}
	if !f.Has(blob.Ref) {
		data, err := json.Marshal(r)
		if err = errors.Join(err, os.MkdirAll(f.folderOf(blob.Ref), 0o700)); err == nil {
			err = os.WriteFile(filepath.Join(f.folderOf(blob.Ref), recordName), data, 0o600)
		}
		if err != nil {
			return "", false, err
		}
		f.serveSource(r)
	}
	for file := range f.cfg.State.View().TempFilesOf(owner) {
		if file.Content.Blob == blob {
			return file.ID, true, nil
		}
	}
	name := library.CleanName(files.ReadableName(filepath.Base(source)))
	m, _, err := f.cfg.Import(ctx, state.Arrival{Owner: owner, Name: name, Blob: blob, Temporary: true})
	if err != nil {
		f.remove(blob.Ref)
	}
	return m.ID, false, err
}

func (f *Files) sourcesFor(destination string) (all []blobs.Ref) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ref, r := range f.sources {
		if string(r.Destination) == destination {
			all = append(all, ref)
		}
	}
	return all
}

// Unchanged reports whether the source for a destination is as it was added, except for its hard links.
func (f *Files) Unchanged(ctx context.Context, destination string) bool {
	for _, ref := range f.sourcesFor(destination) {
		if c, err := f.cfg.Store.Open(ctx, ref); err == nil {
			return c.Close() == nil
		}
	}
	return false
}

// Remove removes all that was made for a destination. The source is not touched.
func (f *Files) Remove(destination string) {
	for _, ref := range f.sourcesFor(destination) {
		f.remove(ref)
	}
}

func (f *Files) remove(source blobs.Ref) {
	f.mu.Lock()
	r, ok := f.sources[source]
	delete(f.sources, source)
	for ref, path := range f.paths {
		if dir := filepath.Dir(path); dir == f.folderOf(source) || ok && dir == r.beside() {
			f.cfg.Store.Drop(path)
			delete(f.paths, ref)
		}
	}
	f.mu.Unlock()
	if ok {
		f.cfg.Store.Drop(string(r.Source))
		os.RemoveAll(r.beside())
		os.RemoveAll(f.folderOf(source))
	}
}

// Keep takes over a part or a result that was made from a source, and makes it durable.
func (f *Files) Keep(source blobs.Ref, path string) (blobs.Blob, error) {
	r, ok := f.record(source)
	if !ok {
		return blobs.Blob{}, fmt.Errorf("%w: the source is no longer in use", blobs.ErrNotFound)
	}
	dir := f.folderOf(source)
	if filepath.Dir(filepath.Dir(path)) == r.beside() {
		dir = r.beside()
	}
	made, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return blobs.Blob{}, err
	}
	if err = files.Sync(made); errors.Is(err, errors.ErrUnsupported) {
		err = nil
	}
	ref := blobs.Provisional([]byte(rand.Text()), 0).Ref
	kept := filepath.Join(dir, ref.String())
	if err = errors.Join(err, made.Close()); err == nil {
		err = files.Rename(path, kept)
	}
	if err != nil {
		return blobs.Blob{}, blobs.DiskError(err)
	}
	return f.serve(ref, kept) // if a power cut undoes the rename, it is made again
}

// Drop removes a part that is no longer needed.
func (f *Files) Drop(part blobs.Ref) {
	f.mu.Lock()
	path, ok := f.paths[part]
	delete(f.paths, part)
	f.mu.Unlock()
	if ok {
		f.cfg.Store.Drop(path)
		os.Remove(path)
	}
}

// owner returns the node's only user.
func (f *Files) owner() state.UserID {
	for u := range f.cfg.State.View().Users() {
		return u.ID
	}
	return ""
}

// Path returns where the temporary file with a result is, or "". The caller may move it.
func (f *Files) Path(result state.MediaID) string {
	file, _ := f.cfg.State.View().TempFile(f.owner(), result)
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.paths[file.Content.Blob.Ref]
}
