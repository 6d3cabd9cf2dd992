package nodetest

import (
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"malla/blobs/inplace"
	"malla/node/folders"
)

// A pollingWatcher implements [folders.Watcher] by listing the folders ten times a second. It is for
// simulated time, which stands still while a goroutine waits for the system's events.
type pollingWatcher struct {
	events folders.Events
	stop   chan struct{}
	loop   sync.WaitGroup

	mu   sync.Mutex         // guards the field below
	dirs map[string]listing // folder -> its content at the last look
}

// A listing maps the names in a folder to their versions.
type listing map[string]inplace.Stamp

func newPollingWatcher(events folders.Events) (folders.Watcher, error) {
	w := &pollingWatcher{events: events, stop: make(chan struct{}), dirs: map[string]listing{}}
	w.loop.Go(func() {
		for {
			select {
			case <-time.After(100 * time.Millisecond):
				w.look()
			case <-w.stop:
				return
			}
		}
	})
	return w, nil
}

func list(dir string) (listing, error) {
	entries, err := os.ReadDir(dir)
	found := listing{}
	for _, e := range entries {
		if info, err := e.Info(); err == nil { // otherwise it was removed just now
			found[e.Name()] = inplace.StampOf(info)
		}
	}
	return found, err
}

// look reports what has changed. Writing takes no simulated time, so every changed file is complete.
func (w *pollingWatcher) look() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for dir, before := range w.dirs {
		now, _ := list(dir) // a folder that is gone has lost all its files
		if maps.EqualFunc(before, now, inplace.Stamp.Same) {
			continue
		}
		for name, stamp := range now {
			if !stamp.Same(before[name]) {
				w.events.Written(filepath.Join(dir, name))
			}
		}
		w.dirs[dir] = now
		w.events.Changed(dir)
	}
}

// Add implements [folders.Watcher].
func (w *pollingWatcher) Add(dir string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	now, err := list(dir)
	if err == nil {
		w.dirs[dir] = now
	}
	return err
}

// Remove implements [folders.Watcher].
func (w *pollingWatcher) Remove(dir string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.dirs, dir)
}

// List implements [folders.Watcher].
func (w *pollingWatcher) List() map[string]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string]bool{}
	for dir := range w.dirs {
		all[dir] = true
	}
	return all
}

// Close implements [folders.Watcher].
func (w *pollingWatcher) Close() {
	close(w.stop)
	w.loop.Wait()
}
