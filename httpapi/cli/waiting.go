package cli

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/sync"
	"malla/node/library"
)

// WaitingCmd shows and changes the uploads that wait to sync.
type WaitingCmd struct {
	List    WaitingListCmd    `cmd:"" default:"withargs" help:"List the uploads that wait or were refused."`
	Get     WaitingGetCmd     `cmd:"" help:"Download waiting uploads."`
	Retry   WaitingRetryCmd   `cmd:"" help:"Try again to add waiting uploads to the library."`
	Discard WaitingDiscardCmd `cmd:"" help:"Delete waiting uploads permanently."`
}

// Help is shown by --help.
func (WaitingCmd) Help() string {
	return `In offline mode, a node that cannot reach the others keeps uploads until it can sync them.
They have only one copy and are not in the library, so keep the originals. If the mesh
refuses an upload, it stays on that node, and the list says why.

    malla waiting
    malla waiting --all
    malla waiting get Recordings/take.wav
    malla waiting retry take.wav
    malla waiting discard take.wav`
}

// WaitingListCmd lists waiting uploads.
type WaitingListCmd struct {
	Remote
	All bool `help:"List the uploads of all users (administrators only)."`
}

// Run prints the list.
func (c WaitingListCmd) Run(env *Env, s *session) error {
	fetch := s.WaitingUploads
	if c.All {
		fetch = s.AllWaitingUploads
	}
	list, err := fetch(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"PATH", "SIZE", "OWNER", "NODE", "SINCE", "STATE", "ID", "REASON"}}
	for _, u := range list.Uploads {
		rows = append(rows, []string{fileref.WaitingPath(u), size(u.Size), u.Owner, u.Node, formatTime(u.Since), u.State, u.ID, u.Detail})
	}
	if len(list.Unreachable) > 0 {
		defer fmt.Fprintf(env.Stderr, "Could not check for more on %s.\n", sanitize(strings.Join(list.Unreachable, ", ")))
	}
	return c.printList(env, list.Uploads, rows, "No waiting uploads found.")
}

// findWaiting finds one of the user's own uploads by a unique path, name or ID prefix, or any upload
// that the user may see by its ID.
func findWaiting(env *Env, s *session, own []api.OfflineUpload, ref string) (api.OfflineUpload, error) {
	key := fileref.PathKey(ref)
	found := slices.DeleteFunc(slices.Clone(own), func(u api.OfflineUpload) bool {
		return fileref.WaitingPath(u) != key && fileref.PathKey(u.Name) != key && (len(ref) < fileref.MinIDPrefix || !strings.HasPrefix(u.ID, ref))
	})
	if len(found) == 1 {
		return found[0], nil
	}
	if len(found) > 1 {
		var ids []string
		for _, u := range found {
			ids = append(ids, fmt.Sprintf("%s (%s, %s)", u.ID, fileref.WaitingPath(u), formatTime(u.Since)))
		}
		return api.OfflineUpload{}, Usage("%d waiting uploads match: use one of these ids: %s", len(found), strings.Join(ids, ", "))
	}
	if ref == "" || strings.ContainsAny(ref, "./") { // not an ID
		return api.OfflineUpload{}, errNotWaiting
	}
	u, err := s.WaitingUpload(env.ctx, ref)
	switch {
	case api.IsNotFound(err):
		return u, errNotWaiting
	case u.State == api.UploadDone:
		return u, WithCode(exit.NotFound, errors.New("this upload no longer waits: it was added to the library"))
	}
	return u, err
}

var errNotWaiting = WithCode(exit.NotFound, errors.New("no such waiting upload found: use an id from malla waiting"))

// WaitingNames are the arguments of the commands that act on waiting uploads.
type WaitingNames struct {
	Remote
	Names []string `arg:"" help:"Paths, names or ids of waiting uploads. Use ids for those of other users."`
}

// eachWaiting calls do for each named upload, continuing after errors. It prints the line that do
// returns or, with --json, the list of results.
func eachWaiting[T any](env *Env, s *session, c WaitingNames, do func(api.OfflineUpload) (T, string, error)) error {
	own, err := s.WaitingUploads(env.ctx)
	if err != nil {
		return err
	}
	results := []T{}
	var errs []error
	for _, ref := range c.Names {
		var result T
		var line string
		u, err := findWaiting(env, s, own.Uploads, ref)
		if err == nil {
			result, line, err = do(u)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(ref), err))
			continue
		}
		results = append(results, result)
		if !c.JSON {
			fmt.Fprintln(env.Stdout, sanitize(line))
		}
	}
	if c.JSON {
		errs = append(errs, env.printJSON(results))
	}
	return errors.Join(errs...)
}

// WaitingGetCmd downloads waiting uploads.
type WaitingGetCmd struct {
	WaitingNames
	Dir string `short:"d" default:"." help:"Folder to write to; created if it does not exist."`
}

// Run downloads the uploads, continuing after errors.
func (c WaitingGetCmd) Run(env *Env, s *session) error {
	return eachWaiting(env, s, c.WaitingNames, func(u api.OfflineUpload) (sync.Download, string, error) {
		name := library.CleanName(u.Name)
		dst := filepath.Join(c.Dir, library.FileNamed(fileref.Stem(name), cmp.Or(strings.TrimPrefix(filepath.Ext(name), "."), "bin")))
		return sync.Download{Name: u.Name, Path: dst, Size: u.Size, SHA256: u.SHA256}, dst, c.download(env, s, u, dst)
	})
}

// download writes an upload to dst, unless it is already there. It never replaces a file, which
// could be the original of another upload.
func (c WaitingGetCmd) download(env *Env, s *session, u api.OfflineUpload, dst string) error {
	if _, err := os.Lstat(dst); err == nil {
		if sum, err := local.HashFile(env.ctx, dst); err != nil || sum != u.SHA256 {
			return fmt.Errorf("%s exists with different content: choose another folder with --dir", dst)
		}
		return nil
	}
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return err
	}
	part, err := os.Create(local.PartFile(dst, u.SHA256))
	if err != nil {
		return err
	}
	defer os.Remove(part.Name())
	h, bar := sha256.New(), c.output(env).BytesBar(u.Size, u.Name)
	defer bar.Clear()
	_, err = s.DownloadUpload(env.ctx, u.ID, io.MultiWriter(part, h, bar))
	// Sync, because the user may discard the only other copy next.
	if err := cmp.Or(err, part.Sync(), part.Close(), local.Verify(h, u.SHA256)); err != nil {
		return err
	}
	return os.Rename(part.Name(), dst)
}

// WaitingRetryCmd has waiting uploads synced again.
type WaitingRetryCmd struct{ WaitingNames }

// Run starts the attempts. It does not wait for their results.
func (c WaitingRetryCmd) Run(env *Env, s *session) error {
	return eachWaiting(env, s, c.WaitingNames, func(u api.OfflineUpload) (api.OfflineUpload, string, error) {
		now, err := s.RetryUpload(env.ctx, u.ID)
		return now, "trying " + fileref.WaitingPath(u) + " again: run malla waiting to see the result", err
	})
}

// WaitingDiscardCmd deletes waiting uploads.
type WaitingDiscardCmd struct {
	WaitingNames
	Yes bool `short:"y" help:"Do not ask for confirmation."`
}

// Run deletes the uploads, continuing after errors.
func (c WaitingDiscardCmd) Run(env *Env, s *session) error {
	what := nameOrCount(c.Names)
	if yes, err := confirmDelete(env, c.Yes, "Delete the mesh's only copy of "+what+" permanently?"); err != nil || !yes {
		return err
	}
	return eachWaiting(env, s, c.WaitingNames, func(u api.OfflineUpload) (api.OfflineUpload, string, error) {
		return u, "discarded " + fileref.WaitingPath(u), s.DiscardUpload(env.ctx, u.ID)
	})
}
