//go:build !linux

package folders

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/fsnotify/fsnotify"
)

// On macOS and the BSDs, a watch keeps the folder and every file in it open. All watchers together
// may use maxDescriptors, well below the lowest limit of a process on macOS, 10,240.
const (
	opensFiles     = runtime.GOOS != "windows"
	maxDescriptors = 4096
)

var (
	descriptors    atomic.Int64 // in use by all watchers of this process
	errDescriptors = errors.New("watching more files would use too many file descriptors")
)

// A watcher receives folder changes. It cannot tell when a file is closed after writing.
type watcher struct {
	system *fsnotify.Watcher

	mu   sync.Mutex       // guards the field below
	used map[string]int64 // folder -> descriptors
}

func newWatcher(n Events) (Watcher, error) {
	system, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, err
	}
	w := &watcher{system: system, used: map[string]int64{}}
	go func() {
		for {
			select {
			case e, open := <-system.Events:
				if !open {
					return
				}
				dir := filepath.Dir(e.Name)
				if opensFiles && e.Has(fsnotify.Create) && !w.reserve(dir, 1) {
					w.Remove(dir) // the next scan counts its files again
				}
				n.Changed(dir)
			case _, open := <-system.Errors:
				if !open {
					return
				}
				n.Lost()
			}
		}
	}()
	return w, nil
}

// Add implements [Watcher].
func (w *watcher) Add(dir string) error {
	if opensFiles {
		n, err := countEntries(dir, maxDescriptors-descriptors.Load())
		if err != nil {
			return err
		}
		if !w.reserve(dir, n+1) {
			return errDescriptors
		}
	}
	err := w.system.Add(dir)
	if err != nil {
		w.Remove(dir) // some files may be open
	}
	return err
}

// countEntries returns the number of entries in a folder, up to limit.
func countEntries(dir string, limit int64) (int64, error) {
	if limit <= 0 {
		return 0, errDescriptors
	}
	f, err := os.Open(dir)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	names, err := f.Readdirnames(int(limit))
	if err == io.EOF {
		err = nil
	}
	return int64(len(names)), err
}

// reserve takes n descriptors for a folder, and reports whether they were available.
func (w *watcher) reserve(dir string, n int64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if descriptors.Add(n) > maxDescriptors {
		descriptors.Add(-n)
		return false
	}
	w.used[dir] += n
	return true
}

// release returns the descriptors of the folders that are no longer watched.
func (w *watcher) release(gone func(dir string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for dir, n := range w.used {
		if gone(dir) {
			descriptors.Add(-n)
			delete(w.used, dir)
		}
	}
}

// Remove implements [Watcher].
func (w *watcher) Remove(dir string) {
	w.system.Remove(dir) // it may be gone
	w.release(func(other string) bool { return other == dir })
}

// List implements [Watcher].
func (w *watcher) List() map[string]bool {
	all := map[string]bool{}
	for _, dir := range w.system.WatchList() {
		all[dir] = true
	}
	w.release(func(dir string) bool { return !all[dir] }) // the watch of a deleted folder ends by itself
	return all
}

// Close implements [Watcher].
func (w *watcher) Close() {
	for dir := range w.List() {
		w.Remove(dir)
	}
	w.system.Close()
}
