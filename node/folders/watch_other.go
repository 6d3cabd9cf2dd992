//go:build !linux

package folders

import (
	"path/filepath"

	"github.com/fsnotify/fsnotify"
)

// A watcher receives folder changes. It cannot tell when a file is closed after writing.
type watcher struct{ system *fsnotify.Watcher }

func newWatcher(n Events) (Watcher, error) {
	w, err := fsnotify.NewWatcher()
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			select {
			case e, open := <-w.Events:
				if !open {
					return
				}
				n.Changed(filepath.Dir(e.Name))
			case _, open := <-w.Errors:
				if !open {
					return
				}
				n.Lost()
			}
		}
	}()
	return &watcher{w}, nil
}

// Add implements [Watcher].
func (w *watcher) Add(dir string) error { return w.system.Add(dir) }

// Remove implements [Watcher].
func (w *watcher) Remove(dir string) { w.system.Remove(dir) } // it may be gone

// List implements [Watcher].
func (w *watcher) List() map[string]bool {
	all := map[string]bool{}
	for _, dir := range w.system.WatchList() {
		all[dir] = true
	}
	return all
}

// Close implements [Watcher].
func (w *watcher) Close() { w.system.Close() }
