package folders

import (
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"malla/blobs/retry"
)

// A Watcher reports changes in the folders that were added to it, but not in their subfolders.
type Watcher interface {
	Add(dir string) error
	Remove(dir string)
	List() map[string]bool
	Close()
}

// Events receives what a [Watcher] reports. Its methods do not block.
type Events interface {
	// Changed records a change in a folder.
	Changed(dir string)
	// Writing records that a file is being written.
	Writing(path string)
	// Written records that writing a file has finished.
	Written(path string)
	// Lost records that events were dropped.
	Lost()
}

// A WatchFunc starts a [Watcher], which the caller must close.
type WatchFunc func(Events) (Watcher, error)

// changeTracker collects file system events for a folder, so that it is scanned sooner. Network shares
// and host folders in a container send no events, and the system limits the number of watches; the
// regular scans find those changes.
type changeTracker struct {
	changed chan struct{} // holds a value while there are changes
	log     *slog.Logger
	watcher Watcher // nil if events are not available
	failed  bool    // some folders cannot be watched

	mu      sync.Mutex      // guards the fields below
	dirs    map[string]bool // folders with changes
	written map[string]bool // files that were closed after writing and not modified since
	lost    bool            // events were dropped
}

// watch starts tracking changes. If start is nil, the system reports them.
func watch(start WatchFunc, log *slog.Logger) *changeTracker {
	if start == nil {
		start = newWatcher
	}
	n := &changeTracker{changed: make(chan struct{}, 1), log: log, dirs: map[string]bool{}, written: map[string]bool{}}
	w, err := start(n)
	if err != nil {
		log.Info("cannot watch a folder for changes; scanning it periodically instead", "err", err)
		return n
	}
	n.watcher = w
	return n
}

// setWatched sets the watched folders to exactly dirs.
func (n *changeTracker) setWatched(dirs map[string]bool) {
	if n == nil || n.watcher == nil {
		return
	}
	before := n.watcher.List()
	for dir := range before {
		if !dirs[dir] {
			n.watcher.Remove(dir)
		}
	}
	var added []string
	for dir := range dirs {
		if !before[dir] {
			added = append(added, dir)
		}
	}
	// If not all can be watched, prefer the upper folders, where new albums and films appear.
	depth := func(dir string) int { return strings.Count(dir, string(filepath.Separator)) }
	slices.SortFunc(added, func(a, b string) int { return depth(a) - depth(b) })
	for _, dir := range added {
		if err := n.watcher.Add(dir); err != nil && !errors.Is(err, fs.ErrNotExist) && !n.failed {
			n.log.Info("cannot watch all of a folder for changes; scanning it periodically", "err", err)
			n.failed = true
		}
	}
}

// Changed implements [Events].
func (n *changeTracker) Changed(dir string) {
	n.mu.Lock()
	n.dirs[dir] = true
	n.mu.Unlock()
	retry.Wake(n.changed)
}

// Lost implements [Events].
func (n *changeTracker) Lost() {
	n.mu.Lock()
	n.lost = true
	n.mu.Unlock()
	retry.Wake(n.changed)
}

// Writing implements [Events].
func (n *changeTracker) Writing(path string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.written, path)
}

// Written implements [Events].
func (n *changeTracker) Written(path string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.written[path] = true
}

// take returns the changes since the previous call.
func (n *changeTracker) take() (dirs, written map[string]bool, lost bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	dirs, written, lost = maps.Clone(n.dirs), maps.Clone(n.written), n.lost
	clear(n.dirs)
	clear(n.written)
	n.lost = false
	return dirs, written, lost
}

func (n *changeTracker) close() {
	if n.watcher != nil {
		n.watcher.Close()
	}
}
