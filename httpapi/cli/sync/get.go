package sync

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/screen"
)

// Download describes a downloaded file in --json output.
type Download struct {
	Name   string `json:"name"`
	Path   string `json:"path"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// A Downloader writes library files to this machine, and prints their paths. It verifies them, and resumes earlier downloads.
type Downloader struct {
	Client *api.Client

	Dir          string // for folders and the whole library
	Tags         bool   // write edited tags into the files
	Force        bool   // replace existing files
	NoNewFolders bool   // the folder of a download must exist

	StateDir string // for the digests
	Output   console.Output
}

// Stream writes one item to the standard output.
func (d Downloader) Stream(ctx context.Context, m api.Media) error {
	h := sha256.New()
	if _, err := d.Client.Download(ctx, m.ID, io.MultiWriter(d.Output.Stdout, h), 0, nil); err != nil {
		return err
	}
	return local.Verify(h, m.SHA256)
}

// Item downloads an item to dst, unless it is already there.
func (d Downloader) Item(ctx context.Context, m api.Media, dst string) (Download, error) {
	f := Download{Name: m.Name, Path: dst, Size: m.Size, SHA256: m.SHA256}
	if d.Tags && len(m.Edited) > 0 {
		return f, d.save(ctx, m, dst)
	}

	_, err := os.Lstat(dst)
	mustStay := !d.Force && !errors.Is(err, fs.ErrNotExist)
	if m.Within != nil { // a cue track has no known hash until it is extracted
		if mustStay {
			return f, fmt.Errorf("%s exists: add --force to replace it", dst)
		}
		return f, d.save(ctx, m, dst)
	}
	if mustStay {
		if f.SHA256 == "" { // a served file that is not hashed yet
			h := sha256.New()
			if _, err := d.Client.Download(ctx, m.ID, h, 0, func(int64, int64) {}); err != nil {
				return f, err
			}
			f.SHA256 = hex.EncodeToString(h.Sum(nil))
		}
		if sum, err := local.HashFile(ctx, dst); err != nil || sum != f.SHA256 {
			return f, fmt.Errorf("%s exists with different content: add --force to replace it", dst)
		}
		d.say("already downloaded: %s\n", dst)
		return f, nil
	}
	if err := d.download(ctx, m, dst); err != nil {
		return f, err
	}
	if !m.WrittenAt.IsZero() {
		if err := os.Chtimes(dst, time.Time{}, m.WrittenAt); err != nil {
			return f, err
		}
	}
	d.say("%s\n", dst)
	return f, nil
}

func (d Downloader) say(format, path string) {
	if !d.Output.JSON {
		fmt.Fprintf(d.Output.Stdout, format, screen.Printable(path))
	}
}

// download writes the item to a .part file next to dst, resuming an earlier download if there is
// one. It renames the file once it is complete and verified.
func (d Downloader) download(ctx context.Context, m api.Media, dst string) error {
	part := local.PartFile(dst, m.SHA256)
	if !d.NoNewFolders {
		if err := os.MkdirAll(filepath.Dir(dst), 0o755); err != nil {
			return err
		}
	}
	flags := os.O_RDWR | os.O_CREATE
	if m.SHA256 == "" { // nothing tells whether an earlier download had the same version
		flags |= os.O_TRUNC
	}
	f, err := os.OpenFile(part, flags, 0o644)
	if err != nil {
		return err
	}
	err = d.fill(ctx, m, f)
	err = errors.Join(err, f.Close())
	switch {
	case errors.Is(err, api.ErrChanged), errors.Is(err, local.ErrDamaged):
		return errors.Join(err, os.Remove(part))
	case err != nil:
		return err // keep the partial file for the next run
	}
	return os.Rename(part, dst)
}

// fill downloads the rest of the file and verifies all of it.
func (d Downloader) fill(ctx context.Context, m api.Media, f *os.File) error {
	h := sha256.New()
	from, err := io.Copy(h, local.ReaderUntil(ctx, f))
	if err != nil {
		return err
	}
	if from >= m.Size {
		return local.Verify(h, m.SHA256)
	}
	bar := d.Output.BytesBar(m.Size, m.Name)
	defer bar.Clear()
	if _, err := d.Client.Download(ctx, m.ID, io.MultiWriter(f, h), from, func(at, _ int64) { bar.Set64(at) }); err != nil {
		return err
	}
	return local.Verify(h, m.SHA256)
}

// Folder downloads a folder into a local folder of the same name.
func (d Downloader) Folder(ctx context.Context, name string) ([]Download, error) {
	files, err := d.Client.Tree(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", screen.Printable(name), err)
	}
	above := path.Dir(fileref.PathKey(name))
	if above == "." {
		above = ""
	}
	return d.fetchFiles(ctx, files, above)
}

// fetchFiles downloads files concurrently to their paths below Dir. It skips local files with the
// same size, time and hash.
func (d Downloader) fetchFiles(ctx context.Context, files []api.PlacedFile, above string) (done []Download, err error) {
	var mu sync.Mutex // guards the results
	d.Output.Stdout, d.Output.Stderr = &syncWriter{to: d.Output.Stdout}, &syncWriter{to: d.Output.Stderr}
	hashes := openDigests(d.StateDir)
	defer hashes.close(nil, nil, nil)

	var workers errgroup.Group
	workers.SetLimit(parallelDownloads)
	for _, f := range files {
		if ctx.Err() != nil {
			break
		}
		workers.Go(func() error {
			got, failure := d.fetchPlaced(ctx, f, above, hashes)
			mu.Lock()
			defer mu.Unlock()
			if failure != nil {
				err = errors.Join(err, fmt.Errorf("%s: %w", screen.Printable(f.Path), failure))
				return nil // the other files continue
			}
			done = append(done, got)
			hashes.noteItem(Result{Path: got.Path, ID: f.ID})
			return nil
		})
	}
	workers.Wait()
	slices.SortFunc(done, func(a, b Download) int { return strings.Compare(a.Path, b.Path) })
	return done, errors.Join(err, ctx.Err())
}

// syncWriter is a writer that is safe for concurrent use.
type syncWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (w *syncWriter) Write(text []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.to.Write(text)
}

func (d Downloader) fetchPlaced(ctx context.Context, f api.PlacedFile, above string, hashes *digestCache) (Download, error) {
	where := filepath.FromSlash(strings.TrimPrefix(strings.TrimPrefix(f.Path, above), "/"))
	if where == "" {
		where = files.ReadableName(f.Name) // just uploaded, and has no path yet
	}
	if !filepath.IsLocal(where) {
		return Download{}, errors.New("this path is outside the folder or is not valid on this system")
	}
	dst := filepath.Join(d.Dir, where)
	info, err := os.Lstat(dst)
	looksEqual := err == nil && info.Size() == f.Size && sameTime(localFile{modTime: info.ModTime()}, f)
	if looksEqual && !d.Tags {
		now, err := hashes.of(ctx, dst)
		if err != nil || now.SHA256 == f.SHA256 {
			return Download{Name: f.Name, Path: dst, Size: f.Size, SHA256: f.SHA256}, err
		}
	}
	m := api.Media{ID: f.ID, Name: f.Name, Size: f.Size, SHA256: f.SHA256, WrittenAt: f.WrittenAt}
	if d.Tags && f.Kind == "audio" {
		if m, err = d.Client.Info(ctx, f.ID); err != nil {
			return Download{}, err
		}
	}
	return d.Item(ctx, m, dst)
}

// save downloads an item with its edited tags written into the file.
func (d Downloader) save(ctx context.Context, m api.Media, dst string) error {
	if err := os.MkdirAll(filepath.Dir(dst), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(dst), filepath.Base(dst)+".*.part")
	if err != nil {
		return err
	}
	err = errors.Join(d.Client.Save(ctx, m.ID, f), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), dst)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	d.say("%s\n", dst)
	return nil
}
