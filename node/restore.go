package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/blobs/disk"
	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi/backup"
)

// Restore configures making a new mesh from a backup.
type Restore struct {
	From     io.Reader     // a backup
	Data     string        // data directory of the mesh's first node, empty or missing
	Keep     time.Duration // as in Recover
	Logger   *slog.Logger
	Progress func(chunks, bytes int64) // called with the totals restored so far; may be nil
}

// A Restored is the result of a restore.
type Restored struct {
	Header  backup.Header
	Trailer backup.Trailer
	Users   int
	Blobs   int // blobs that the state references
	Whole   int // blobs whose manifest and chunks are all present
	Links   int // public links that work again, even if they were revoked after the backup
}

// Run creates the data directory. After an error it removes what it created. If the process is
// killed, it leaves a directory with which no node will start.
func (r Restore) Run(ctx context.Context) (*Restored, error) {
	site, err := openRestoreDir(r.Data)
	if err != nil {
		return nil, fmt.Errorf("--data %s: %w", r.Data, err)
	}
	defer site.close()
	done, err := r.fill(ctx, site)
	if err != nil {
		return nil, errors.Join(err, site.clear())
	}
	return done, nil
}

func (r Restore) fill(ctx context.Context, site *restoreDir) (*Restored, error) {
	id, err := cluster.LoadOrCreateID(r.Data)
	if err != nil {
		return nil, err
	}
	founding, err := cluster.BeginRestore(clusterDir(r.Data), id)
	if err != nil {
		return nil, err
	}
	founding.Keep = r.Keep
	chunks, err := disk.Open(disk.Config{Dir: filepath.Join(r.Data, "blobs"), Logger: r.Logger})
	if err != nil {
		return nil, err
	}
	done, st := &Restored{}, state.New()
	count, bytes := int64(0), int64(0)
	done.Header, done.Trailer, err = backup.Read(r.From, backup.Visitor{
		State: st.Restore,
		Chunk: func(ref blobs.Ref, size int64, content io.Reader) error {
			if err := site.checkUnchanged(); err != nil {
				return err
			}
			if err := chunks.Put(ctx, ref, content); err != nil {
				return fmt.Errorf("chunk %s: %w", ref, err)
			}
			count, bytes = count+1, bytes+size
			if r.Progress != nil {
				r.Progress(count, bytes)
			}
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	if st.Index() == 0 {
		return nil, fmt.Errorf("%w: it has no state", backup.ErrDamaged)
	}
	if err := done.count(ctx, st.View(), chunks); err != nil {
		return nil, err
	}
	if err := site.checkUnchanged(); err != nil { // otherwise the state would go into another node's data
		return nil, err
	}
	return done, founding.Finish(st)
}

// count counts the blobs, complete blobs, users and active links.
func (d *Restored) count(ctx context.Context, view *state.View, chunks *disk.Store) error {
	seen := view.OptionalBlobs() // not counted
	for blob := range view.LastingBlobs() {
		if seen[blob.Ref] {
			continue
		}
		seen[blob.Ref] = true
		whole, err := isComplete(ctx, chunks, blob.Ref, func(ctx context.Context, ref blobs.Ref) error {
			_, err := chunks.Stat(ctx, ref)
			return err
		})
		if err != nil {
			return err
		}
		d.Blobs++
		if whole {
			d.Whole++
		}
	}
	now := time.Now()
	for u := range view.Users() {
		d.Users++
		for s := range view.SharesOf(u.ID) {
			if _, lives := view.Link(s.ID, now); lives {
				d.Links++
			}
		}
	}
	return nil
}

// isComplete reports whether the store has the manifest ref, and whether check finds all its chunks.
func isComplete(ctx context.Context, chunks *disk.Store, ref blobs.Ref, check func(context.Context, blobs.Ref) error) (bool, error) {
	c, err := chunks.Open(ctx, ref)
	if errors.Is(err, blobs.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer c.Close()
	text, err := io.ReadAll(c)
	if err != nil {
		return false, err
	}
	m, err := blobs.DecodeManifest(text)
	if err != nil {
		return false, fmt.Errorf("manifest %s: %w", ref, err)
	}
	for _, chunk := range m.Chunks {
		if err := check(ctx, chunk); errors.Is(err, blobs.ErrNotFound) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	return true, nil
}

// A restoreDir is an initially empty directory in which a data directory is being created. It and its
// subdirectories are held open, so that if a disk is mounted there meanwhile, nothing is removed
// from that disk.
type restoreDir struct {
	path    string
	root    *os.Root
	folders map[string]*os.Root // created subdirectories, by name
}

// lostFound is the only entry in the root of a new file system.
const lostFound = "lost+found"

// openRestoreDir opens the directory, which must be empty or missing. Close it with [restoreDir.close].
func openRestoreDir(path string) (*restoreDir, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(path)
	if err != nil {
		return nil, err
	}
	s := &restoreDir{path: path, root: root, folders: map[string]*os.Root{}}
	if err := s.prepare(); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// prepare checks that the directory is empty and creates the subdirectories.
func (s *restoreDir) prepare() error {
	entries, err := fs.ReadDir(s.root.FS(), ".")
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() != lostFound {
			return fmt.Errorf("already contains %s: restore the backup into an empty directory; it creates a new mesh and cannot be added to an existing one",
				e.Name())
		}
	}
	for _, name := range []string{filepath.Base(clusterDir(s.path)), "blobs"} {
		if err := s.root.Mkdir(name, 0o700); err != nil {
			return errors.Join(err, s.clear())
		}
		if s.folders[name], err = s.root.OpenRoot(name); err != nil {
			delete(s.folders, name)
			return errors.Join(err, s.root.Remove(name), s.clear())
		}
	}
	return nil
}

// checkUnchanged returns an error if the paths no longer lead to the directories that were opened.
func (s *restoreDir) checkUnchanged() error {
	if err := checkSameDir(s.path, s.root); err != nil {
		return err
	}
	for name, folder := range s.folders {
		if err := checkSameDir(filepath.Join(s.path, name), folder); err != nil {
			return err
		}
	}
	return nil
}

func checkSameDir(path string, held *os.Root) error {
	now, err := os.Stat(path)
	if err != nil {
		return err
	}
	then, err := held.Stat(".")
	if err != nil {
		return err
	}
	if !os.SameFile(now, then) {
		return fmt.Errorf("%s is no longer the same directory, perhaps because a disk was mounted there: start again", path)
	}
	return nil
}

// clear removes what was created, but not the directory itself.
func (s *restoreDir) clear() error {
	var errs []error
	remove := func(err error) {
		if !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	for name, folder := range s.folders {
		entries, err := fs.ReadDir(folder.FS(), ".")
		remove(err)
		for _, e := range entries {
			remove(folder.RemoveAll(e.Name()))
		}
		remove(folder.Close())
		remove(s.root.Remove(name)) // fails if something else is mounted there
	}
	clear(s.folders)
	remove(s.root.Remove("node-id"))
	return errors.Join(errs...)
}

func (s *restoreDir) close() {
	for _, folder := range s.folders {
		folder.Close()
	}
	s.root.Close()
}
