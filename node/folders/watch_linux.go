package folders

import (
	"bytes"
	"encoding/binary"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// A watcher receives folder changes from inotify(7). It does not use package fsnotify, which does
// not report when a file is closed after writing.
type watcher struct {
	file *os.File

	mu   sync.Mutex       // guards the fields below
	dirs map[int32]string // watch descriptor -> folder
	ids  map[string]int32
}

const (
	events = unix.IN_CREATE | unix.IN_MODIFY | unix.IN_CLOSE_WRITE | unix.IN_ATTRIB | unix.IN_MOVED_FROM |
		unix.IN_MOVED_TO | unix.IN_DELETE | unix.IN_DELETE_SELF | unix.IN_MOVE_SELF | unix.IN_ONLYDIR
	header = unix.SizeofInotifyEvent
)

func newWatcher(n Events) (Watcher, error) {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return nil, os.NewSyscallError("inotify_init1", err)
	}
	w := &watcher{file: os.NewFile(uintptr(fd), "inotify"), dirs: map[int32]string{}, ids: map[string]int32{}}
	go func() {
		buf := make([]byte, 64<<10)
		for {
			read, err := w.file.Read(buf)
			if err != nil {
				return // closed
			}
			for some := buf[:read]; len(some) >= header; {
				id, mask := int32(binary.NativeEndian.Uint32(some)), binary.NativeEndian.Uint32(some[4:])
				end := header + int(binary.NativeEndian.Uint32(some[12:]))
				w.handleEvent(n, id, mask, string(bytes.TrimRight(some[header:end], "\x00")))
				some = some[end:]
			}
		}
	}()
	return w, nil
}

// handleEvent handles one event.
func (w *watcher) handleEvent(n Events, id int32, mask uint32, name string) {
	if mask&unix.IN_Q_OVERFLOW != 0 {
		n.Lost()
		return
	}
	w.mu.Lock()
	dir, known := w.dirs[id]
	if mask&unix.IN_IGNORED != 0 { // the folder is gone, or the watch was removed
		delete(w.dirs, id)
		if w.ids[dir] == id {
			delete(w.ids, dir)
		}
	}
	w.mu.Unlock()
	path := filepath.Join(dir, name)
	switch {
	case !known || mask&unix.IN_IGNORED != 0:
		return
	case mask&unix.IN_MODIFY != 0:
		n.Writing(path)
		return // more events will follow
	case mask&unix.IN_ISDIR != 0 && mask&(unix.IN_CREATE|unix.IN_MOVED_TO) != 0:
		w.addNew(n, path)
	case mask&(unix.IN_CLOSE_WRITE|unix.IN_MOVED_TO) != 0:
		n.Written(path)
	}
	n.Changed(dir)
}

// addNew watches a new folder immediately instead of after the next scan, because files are being
// written there. Files that already exist count as finished, since no event may come for them.
func (w *watcher) addNew(n Events, dir string) {
	filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil: // it is gone again, or the next scan reports the error
		case e.IsDir():
			return w.Add(path)
		default:
			n.Written(path)
		}
		return nil
	})
}

// Add implements [Watcher].
func (w *watcher) Add(dir string) error {
	conn, err := w.file.SyscallConn()
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	var id int
	if broken := conn.Control(func(fd uintptr) { id, err = unix.InotifyAddWatch(int(fd), dir, events) }); broken != nil {
		return broken
	}
	if err != nil {
		return &fs.PathError{Op: "watch", Path: dir, Err: err}
	}
	delete(w.ids, w.dirs[int32(id)]) // the folder was renamed
	w.dirs[int32(id)], w.ids[dir] = dir, int32(id)
	return nil
}

// Remove implements [Watcher].
func (w *watcher) Remove(dir string) {
	conn, err := w.file.SyscallConn()
	if err != nil {
		return
	}
	w.mu.Lock()
	id, known := w.ids[dir]
	delete(w.ids, dir)
	w.mu.Unlock()
	if known {
		conn.Control(func(fd uintptr) { unix.InotifyRmWatch(int(fd), uint32(id)) }) // it may be gone
	}
}

// List implements [Watcher].
func (w *watcher) List() map[string]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := map[string]bool{}
	for dir := range w.ids {
		all[dir] = true
	}
	return all
}

// Close implements [Watcher].
func (w *watcher) Close() { w.file.Close() }
