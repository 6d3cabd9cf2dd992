// Package sync copies files between this machine and a library. [Put] uploads what the library lacks, and a [Downloader]
// fetches files, folders or the whole library. That includes a takeout of the user's data, which [Put] restores.
package sync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/sync/errgroup"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/screen"
)

// A Result is the outcome for one file.
type Result struct {
	Path     string `json:"path"`
	Name     string `json:"name,omitempty"` // in the library
	ID       string `json:"id,omitempty"`
	In       string `json:"in,omitempty"`       // its path in the library
	Skipped  bool   `json:"skipped,omitempty"`  // already in the library
	Moved    bool   `json:"moved,omitempty"`    // already in the library, and moved to a new path
	Replaced bool   `json:"replaced,omitempty"` // the library has a smaller file that a rule has made of it
	Older    bool   `json:"older,omitempty"`    // the library has a newer version; this one is in the trash
	Waiting  bool   `json:"waiting,omitempty"`  // not in the library: one node has it, and ID is that of the waiting upload
	Error    string `json:"error,omitempty"`

	numbered bool // renamed because a different file has its name
	err      error
}

// Default numbers of concurrent uploads. Small files are limited by latency, large ones by
// bandwidth.
const (
	parallelLarge = 3
	parallelSmall = 12
)

// PutOptions say what to upload, and how.
type PutOptions struct {
	Paths    []string // files and folders
	As       string   // library path for the folders, instead of their names
	Follow   bool     // move files to the trash that are gone from the folders
	Replace  bool     // replace different files of the same name
	Parallel int      // number of concurrent uploads; 0: the defaults

	Confirm func(question string) (bool, error) // asked before Follow deletes many files

	StateDir string // for the digests, and for resuming uploads
	Output   console.Output
}

// Put uploads the files that the library lacks, and prints the results. It continues after a file has failed, and returns all errors.
func Put(ctx context.Context, client *api.Client, opts PutOptions) error {
	p := &uploader{opts: opts, client: client, uploads: local.UploadsIn(opts.StateDir), digests: openDigests(opts.StateDir)}
	found := find(opts.Paths, p.uploadExtensions(ctx), opts.As)
	found.printSkipped(opts.Output.Stderr)
	if err := p.loadLibrary(ctx); err != nil {
		return err
	}
	p.history = p.digests.history(opts.Paths, p.index)
	defer p.digests.close(opts.Paths, found.unread, p.history.items)
	p.strongClient, p.waiting = p.newStrongClient(), p.newestWaiting(ctx)

	p.noteLocalPaths(found)
	if opts.Follow && len(p.tops) == 0 {
		return exit.Usage("--follow only works with folders: specify a folder")
	}
	takeouts := found.removeTakeouts(opts.Paths, opts.As)
	results, err := p.upload(ctx, found.files)
	if err != nil {
		return err
	}

	err = errors.Join(p.report(results), p.quorumError(ctx, results))
	if waits := p.unconfirmedError(results); waits != nil { // the steps below need every file in the library
		if err != nil {
			return errors.Join(err, waits)
		}
		return exit.WithCode(exit.Waiting, waits)
	}
	for top, all := range takeouts {
		err = errors.Join(err, p.restoreTakeout(ctx, all, top))
	}
	if err != nil || !opts.Follow {
		return err
	}
	return p.trashDeleted(ctx, found.files, results)
}

// noteLocalPaths records which library paths the local folders cover.
func (p *uploader) noteLocalPaths(found *search) {
	p.localPaths, p.unread = map[string]bool{}, found.unread
	for _, f := range found.files {
		if f.libraryPath != "" && f.err == nil {
			p.localPaths[fileref.PathKey(f.libraryPath)] = true
		}
	}
	for _, path := range p.opts.Paths {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			p.roots, p.tops = append(p.roots, path), append(p.tops, fileref.PathKey(libraryFolder(path, p.opts.As)))
		}
	}
}

// upload uploads the media files, and then the sidecar files, whose names depend on theirs.
func (p *uploader) upload(ctx context.Context, files []localFile) ([]Result, error) {
	var total int64
	for _, f := range files {
		total += f.size
	}
	p.total = console.Files(len(files))
	p.bar = p.opts.Output.BytesBar(total, p.total)
	if err := p.followRuleFolders(ctx, files); err != nil {
		return nil, err
	}

	p.names = p.fileNames(files)
	results := make([]Result, len(files))
	p.uploadAll(ctx, files, results, func(f localFile) bool { return !f.sidecar })

	p.numbers, p.reused = numberedPaths(files, results), reusedFolders(files, results)
	if !p.opts.Follow { // otherwise the earlier recordings go to the trash, too
		maps.Copy(p.reused, p.swappedFolders(files, results))
	}
	p.uploadAll(ctx, files, results, func(f localFile) bool { return f.sidecar })

	p.bar.Clear()
	p.printSummary(results)
	return results, nil
}

// quorumError returns an explanation if uploads failed because too many nodes are down. The errors of
// the files only say that their copies could not be stored.
func (p *uploader) quorumError(ctx context.Context, results []Result) error {
	if !slices.ContainsFunc(results, func(r Result) bool { return r.err != nil && api.Transient(r.err) }) {
		return nil
	}
	stats, err := p.client.WorkerStats(ctx)
	mesh := stats.Strength
	if err == nil && mesh.Voters > 0 && 2*mesh.Alive <= mesh.Voters {
		return errors.New(mesh.Text)
	}
	return nil
}

// uploader holds the state of one run of [Put].
type uploader struct {
	opts         PutOptions
	client       *api.Client
	strongClient *api.Client // a client with strong consistency
	offline      bool        // the node is cut off in offline mode, and keeps uploads until the others are back
	index        *libraryIndex
	localPaths   map[string]bool // library paths of the files in the local folders
	unread       unread
	tops         []string // library paths of those folders
	roots        []string // their local paths
	uploads      *local.Uploads
	digests      *digestCache
	numbers      map[string]string            // library path -> numbered path, both without extension
	waiting      map[string]api.OfflineUpload // by library path
	history      putHistory
	names        fileref.Set     // see [uploader.fileNames]
	reused       map[string]bool // see [reusedFolders]

	mu      sync.Mutex // guards output
	bar     *progressbar.ProgressBar
	total   string // the bar's label for all files
	skipped int    // number of files already in the library
	active  []*transfer
}

// uploadAll uploads the wanted files concurrently, and fills in their results.
// After an interrupt no more uploads start.
func (p *uploader) uploadAll(ctx context.Context, files []localFile, results []Result, wanted func(localFile) bool) {
	large := make(chan struct{}, cmp.Or(p.opts.Parallel, parallelLarge))
	var workers errgroup.Group
	workers.SetLimit(cmp.Or(p.opts.Parallel, parallelSmall))
	for i, f := range files {
		if !wanted(f) {
			continue
		}
		workers.Go(func() error {
			if f.size >= local.LargeFile {
				large <- struct{}{}
				defer func() { <-large }()
			}
			results[i] = p.uploadOne(ctx, f)
			p.printResult(f, results[i])
			return nil
		})
	}
	workers.Wait()
}

// uploadOne uploads a file, unless the library already has its content.
func (p *uploader) uploadOne(ctx context.Context, f localFile) Result {
	r := Result{Path: f.path, err: f.err}
	if r.err == nil {
		r.err = ctx.Err()
	}
	if r.err != nil {
		return r
	}
	if f.libraryPath != "" {
		r = p.syncFile(ctx, f)
		p.digests.noteItem(r)
		return r
	}
	same, now, err := p.duplicates(ctx, f)
	if i := slices.IndexFunc(same, func(m api.PlacedFile) bool { return p.readable(ctx, m) }); i >= 0 && err == nil {
		return p.skip(r, f, same[i], now)
	}
	if r, ok := p.skipReplaced(ctx, f, now); ok {
		return r
	}
	var m api.Media
	r.err = cmp.Or(err, p.checkReplace(f))
	if r.err == nil {
		m, r.err = p.send(ctx, f, "")
	}
	r.Name, r.ID, r.In, r.Waiting = m.Name, m.ID, m.Path, m.Waiting == api.WaitingUpload
	return r
}

// send uploads a file, resuming an earlier upload if it is large. seen is the hash of the library's
// version when the file was last uploaded.
func (p *uploader) send(ctx context.Context, f localFile, seen string) (api.Media, error) {
	if m, ok := p.alreadyWaits(ctx, f); ok {
		p.advance(&transfer{name: f.path, size: f.size}, f.size)
		return m, nil
	}
	file, err := os.Open(f.path)
	if err != nil {
		return api.Media{}, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return api.Media{}, err
	}
	way := &transfer{name: files.ReadableName(filepath.Base(f.path)), size: info.Size()}
	p.begin(way)
	defer p.end(way)
	up := api.File{
		Name: way.name, Body: file, Size: info.Size(), Path: f.libraryPath,
		Written: info.ModTime(), Beside: f.sidecar, Loose: f.loose, Replace: p.opts.Replace, Seen: seen, Place: f.libraryPath == "",
		Progress: func(sent int64) { p.advance(way, sent) },
		Moved: func(node string) {
			p.printNotice("%s continues on %s", screen.Printable(way.name), screen.Printable(node))
		},
		Limited: func(n int64) {
			p.printNotice(
				"a proxy in front of malla rejects requests of %s, so %s is sent in smaller requests, which takes longer (nginx: client_max_body_size)",
				console.Size(n), screen.Printable(way.name))
		},
	}
	if info.Size() < local.LargeFile {
		return p.client.UploadFile(ctx, up)
	}
	print, err := p.digests.fingerprint(ctx, f.path)
	if err != nil {
		return api.Media{}, err
	}
	key := p.client.Base + " " + local.Key(f.path) + " " + print
	up.Location = p.uploads.Location(key)
	up.Started = func(location string) { p.saveLocation(key, location) }
	m, err := p.client.UploadFile(ctx, up)
	if err == nil {
		p.saveLocation(key, "")
	}
	return m, err
}

// saveLocation saves the resume URL of an upload. If that fails, the upload just cannot be resumed.
func (p *uploader) saveLocation(key, location string) {
	if err := p.uploads.Remember(key, location); err != nil {
		fmt.Fprintf(p.opts.Output.Stderr, "malla: this upload cannot be resumed if it is interrupted: %v\n", err)
	}
}
