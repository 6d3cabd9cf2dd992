package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"malla/blobs"
	"malla/blobs/disk"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/node/offline"
	"malla/node/uploads"
)

// maxNamed is how many waiting uploads the error of a removed node names. The log has all.
const maxNamed = 10

// A leftover is a waiting upload that can no longer sync.
type leftover struct {
	uploads.Waiting
	chunks []blobs.Ref
}

// withLeftovers adds to an [ErrRemoved] what only this node has, because its owner is about to
// empty the data directory. It saves the waiting uploads as ordinary files.
func (n *Node) withLeftovers(ctx context.Context, removed error) error {
	if removed = n.changeOver(ctx, removed); !errors.Is(removed, ErrRemoved) {
		return removed
	}
	all, changes, err := readLeftovers(n.cfg.Data)
	if changes > 0 {
		removed = fmt.Errorf("%w. Its offline changes to favourites, plays and playlists (%d) cannot sync any more", removed, changes)
	}
	if len(all) > 0 {
		var names []string
		for _, one := range all[:min(len(all), maxNamed)] {
			names = append(names, fmt.Sprintf("%q", cmp.Or(one.Path, one.Name)))
		}
		if len(all) > maxNamed {
			names = append(names, fmt.Sprintf("and %d more", len(all)-maxNamed))
		}
		dir := filepath.Join(n.cfg.Data, "waiting-uploads")
		removed = fmt.Errorf("%w. But it has the only copy of these uploads: %s. First copy them out of %s, and upload them again",
			removed, strings.Join(names, ", "), dir)
		err = cmp.Or(n.saveLeftovers(ctx, dir, all), err)
	}
	if err != nil {
		return fmt.Errorf("%w. Not all waiting uploads could be saved: %v. Keep the data directory, and start the node again when that is fixed", removed, err)
	}
	return removed
}

// readLeftovers returns the waiting uploads of a data directory, and the number of other changes.
func readLeftovers(data string) (all []leftover, changes int, err error) {
	stored, err := upload.ReadWaiting(filepath.Join(data, "uploads"))
	for _, s := range stored {
		w, failed := uploads.WaitingOf(s.Info)
		all, err = append(all, leftover{w, s.Chunks}), cmp.Or(err, failed)
	}
	changes, failed := offline.Read(queueFile(data), func(request string, add state.AddMedia, chunks []blobs.Ref) {
		w, chunks := uploads.FromQueue(request, add, chunks)
		all = append(all, leftover{w, chunks})
	})
	return all, changes, cmp.Or(err, failed)
}

// saveLeftovers writes each upload to dir/OWNER/PATH, and returns the first error.
func (n *Node) saveLeftovers(ctx context.Context, dir string, all []leftover) (err error) {
	chunks := n.chunks
	if chunks == nil {
		if chunks, err = disk.Open(disk.Config{Dir: filepath.Join(n.cfg.Data, "blobs"), Logger: n.log}); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	taken := map[string]bool{} // in lower case, because some file systems ignore case
	for _, one := range all {
		owner := cmp.Or(one.OwnerName, string(one.Owner))
		name, failed := path.Join(owner, cmp.Or(one.Path, one.Name)), os.ErrExist
		if !taken[strings.ToLower(name)] {
			taken[strings.ToLower(name)] = true
			failed = one.save(ctx, chunks, root, name)
		}
		if failed != nil { // also for a name that this file system does not allow
			name = path.Join(owner, string(one.ID)+path.Ext(one.Name))
			failed = one.save(ctx, chunks, root, name)
		}
		n.log.Warn("an upload never reached the mesh", "name", cmp.Or(one.Path, one.Name), "file", filepath.Join(dir, name), "saved", failed == nil)
		err = cmp.Or(err, failed)
	}
	return err
}

// save writes the upload to a file, unless an earlier start did.
func (l leftover) save(ctx context.Context, from *disk.Store, root *os.Root, name string) (err error) {
	if there, err := root.Stat(name); err == nil && there.Mode().IsRegular() && there.Size() == l.Blob.Size {
		return nil
	}
	if err := root.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	f, err := root.Create(name)
	if err != nil {
		return err
	}
	defer func() {
		if err = cmp.Or(err, f.Sync(), f.Close()); err != nil {
			root.Remove(name) // an incomplete file must not pass for the upload
		}
	}()
	for _, ref := range l.chunks {
		chunk, err := from.Open(ctx, ref)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, chunk)
		if err = cmp.Or(err, chunk.Close()); err != nil {
			return err
		}
	}
	return nil
}
