package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/text/unicode/norm"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/node/filefilter"
)

// PutCmd uploads files.
type PutCmd struct {
	Remote
	Paths    []string `arg:"" name:"path" help:"Files and folders to upload."`
	As       string   `placeholder:"PATH" help:"Name of the folder in your library. Use / to put its contents at the top level."`
	Follow   bool     `help:"Move files to the trash if they were deleted from the folder since the last upload."`
	Replace  bool     `help:"Replace different files with the same name, and move the old ones to the trash."`
	Yes      bool     `short:"y" help:"Do not ask for confirmation, even if many files were deleted."`
	Parallel int      `short:"p" help:"Number of files to upload in parallel, at most 16. Default: 3, or 12 if they are small."`
}

// Help is shown by --help.
func (PutCmd) Help() string {
	return `A folder keeps its name and structure, including covers, subtitles and booklets. Hidden
files, system files and files listed in an .ignore file are skipped.
Songs without tags get them from the names of their files and folders.

Run the command again to update the library: only new and changed files are uploaded.
A song with new tags replaces the old version, and a renamed file keeps its playlists and
links. With --follow, files that you deleted go to the trash, too. Files are kept if their
folder is now empty, since its disk may not be connected. So are files from other computers.

A different recording with the same name is kept separately. If the next memory card also
has a ZOOM0001.WAV, it becomes "ZOOM0001 (2).WAV". With --replace, it replaces the first
one, which moves to the trash.

To resume an interrupted upload, run the same command again. The nodes keep an incomplete
upload for 24 hours after its last data arrived. uploads.json, next to the saved login,
tracks incomplete uploads of 8 MiB or more. If a node fails during an upload, another one
continues, and only the last few megabytes are sent again.

In offline mode, files may only wait on one node. The exit code is then 7: keep the
originals until the same command succeeds. See malla waiting --help.

    malla put song.flac film.mkv
    malla put ~/Music --follow
    malla put /media/recorder/STEREO
    malla put /mnt/nas/films --as Films`
}

// A result is the outcome for one file.
type result struct {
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

// largeFile is the size in bytes from which the resume URL of an upload is saved. Smaller files are
// quicker to send again.
const largeFile = 8 << 20

// maxNamesPerLine is how many skipped files are listed on one line per reason. If there are more and the
// reason is important, each gets its own line.
const maxNamesPerLine = 5

// Run uploads the files, continuing after errors.
func (c PutCmd) Run(env *Env, s *session) error {
	if c.Parallel < 0 || c.Parallel > 16 {
		return Usage("--parallel %d: must be between 1 and 16", c.Parallel)
	}
	others := s.others(env.ctx) // older nodes do not name them by themselves
	s.Others, s.MayWait = union(s.Others, others), true
	found := find(c.Paths, s.uploadExtensions(env.ctx), c.As)
	delete(found.skipped, filefilter.Bare)
	for _, why := range slices.Sorted(maps.Keys(found.skipped)) {
		left := found.skipped[why]
		names := sanitize(strings.Join(left[:min(len(left), maxNamesPerLine)], ", "))
		switch {
		case len(left) <= maxNamesPerLine:
		case filefilter.IsReported(why):
			var lines strings.Builder
			for _, name := range left {
				lines.WriteString("\n  " + sanitize(name))
			}
			names = lines.String()
		default:
			names += ", …"
		}
		what := "Skipped"
		if why == filefilter.Locked || why == filefilter.Unreadable {
			what = "Stored, but not playable"
		}
		fmt.Fprintf(env.Stderr, "%s: %s (%s): %s\n", what, fileCount(len(left)), why, names)
	}
	if len(found.files) == 0 {
		fmt.Fprintln(env.Stderr, "There is nothing to upload.")
	}
	p := &uploader{env: env, session: s, quiet: c.JSON, localPaths: map[string]bool{}, unread: found.unread, replace: c.Replace,
		uploads: &uploads{file: filepath.Join(s.config.dir, "uploads.json")}, digests: openDigests(filepath.Join(s.config.dir, "digests.json"))}
	var err error
	if p.index, err = s.library(env.ctx); err != nil {
		return err
	}
	p.history = p.digests.history(c.Paths, p.index)
	defer p.digests.close(c.Paths, found.unread, p.history.items)
	p.strongClient, p.waiting = s.strongClient(), s.newestWaiting(env.ctx)
	for _, f := range found.files {
		if f.libraryPath != "" && f.err == nil {
			p.localPaths[pathKey(f.libraryPath)] = true
		}
	}
	for _, path := range c.Paths {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			p.roots, p.tops = append(p.roots, path), append(p.tops, pathKey(libraryFolder(path, c.As)))
		}
	}
	if c.Follow && len(p.tops) == 0 {
		return Usage("--follow only works with folders: specify a folder")
	}
	takeouts := map[string]*takeout{} // user data to restore, by library path of the folder
	for _, path := range c.Paths {
		if all := readTakeout(filepath.Join(path, takeoutFile)); all != nil {
			takeouts[pathKey(libraryFolder(path, c.As))] = all
			found.files = slices.DeleteFunc(found.files, func(f localFile) bool { return f.path == filepath.Join(path, takeoutFile) })
		}
	}
	var total int64
	for _, f := range found.files {
		total += f.size
	}
	p.total = fileCount(len(found.files))
	p.bar = env.bytesBar(total, p.total, c.JSON)
	if err := p.followRuleFolders(found.files); err != nil {
		return err
	}
	p.names = p.fileNames(found.files)
	results := make([]result, len(found.files))
	p.uploadAll(found.files, results, c.Parallel, false)
	p.numbers, p.reused = numberedPaths(found.files, results), reusedFolders(found.files, results)
	if !c.Follow { // otherwise the earlier recordings go to the trash, too
		maps.Copy(p.reused, p.swappedFolders(found.files, results))
	}
	p.uploadAll(found.files, results, c.Parallel, true)
	p.bar.Clear()
	p.printSummary(results)
	err = errors.Join(c.report(env, results), s.quorumError(env.ctx, results))
	if waits := s.unconfirmedError(results); waits != nil { // the steps below need every file in the library
		if err != nil {
			return errors.Join(err, waits)
		}
		return &exitError{exitWaiting, waits}
	}
	for top, all := range takeouts {
		err = errors.Join(err, p.restoreTakeout(all, top))
	}
	if err != nil || !c.Follow {
		return err
	}
	return p.trashDeleted(found.files, results, c.Yes)
}

// report prints the results if --json is set, and returns their errors.
func (c PutCmd) report(env *Env, results []result) error {
	var errs []error
	for i := range results {
		r := &results[i]
		r.Path = files.ReadableName(r.Path)
		if r.err != nil {
			r.Error = r.err.Error()
			errs = append(errs, fmt.Errorf("%s: %w", r.Path, r.err))
		}
	}
	if c.JSON {
		if err := env.printJSON(results); err != nil {
			return err
		}
	}
	return errors.Join(errs...)
}

// quorumError returns an explanation if uploads failed because too many nodes are down. The errors of
// the files only say that their copies could not be stored.
func (s *session) quorumError(ctx context.Context, results []result) error {
	if !slices.ContainsFunc(results, func(r result) bool { return r.err != nil && api.Transient(r.err) }) {
		return nil
	}
	stats, err := s.WorkerStats(ctx)
	if mesh := stats.Strength; err == nil && mesh.Voters > 0 && 2*mesh.Alive <= mesh.Voters {
		return errors.New(mesh.Text)
	}
	return nil
}

// uploader holds the state of one run of [PutCmd].
type uploader struct {
	env          *Env
	session      *session
	strongClient *api.Client // a client with strong consistency
	quiet        bool
	index        *libraryIndex
	localPaths   map[string]bool // library paths of the files in the local folders
	unread       unread
	tops         []string // library paths of those folders
	roots        []string // their local paths
	uploads      *uploads
	digests      *digestCache
	replace      bool                         // replace different files of the same name
	numbers      map[string]string            // library path -> numbered path, both without extension
	waiting      map[string]api.OfflineUpload // by library path
	history      putHistory
	names        fileSet         // see [uploader.fileNames]
	reused       map[string]bool // see [reusedFolders]

	mu      sync.Mutex // guards output
	bar     *progressbar.ProgressBar
	total   string // the bar's label for all files
	skipped int    // number of files already in the library
	active  []*transfer
}

// transfer is an upload in progress.
type transfer struct {
	name       string
	sent, size int64
}

// begin adds a file to the label of the progress bar.
func (p *uploader) begin(f *transfer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.active = append(p.active, f)
	p.describe()
}

func (p *uploader) end(f *transfer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.active = slices.DeleteFunc(p.active, func(o *transfer) bool { return o == f })
	p.describe()
}

// describe updates the bar's label with the progress of each file. The caller must hold p.mu.
func (p *uploader) describe() {
	text := p.total
	for _, f := range p.active {
		name := []rune(sanitize(f.name))
		if len(name) > 24 {
			name = append(name[:23], '…')
		}
		text += fmt.Sprintf(" · %s %d%%", string(name), 100*f.sent/max(1, f.size))
	}
	p.bar.Describe(text)
}

// uploadAll uploads either the media files or the sidecar files concurrently, and fills in their results.
// After an interrupt no more uploads start. If parallel is 0, the defaults apply.
func (p *uploader) uploadAll(files []localFile, results []result, parallel int, beside bool) {
	next := make(chan int)
	large := make(chan struct{}, cmp.Or(parallel, parallelLarge))
	parallel = cmp.Or(parallel, parallelSmall)
	var workers sync.WaitGroup
	for range parallel {
		workers.Go(func() {
			for i := range next {
				if files[i].size >= largeFile {
					large <- struct{}{}
				}
				results[i] = p.uploadOne(files[i])
				if files[i].size >= largeFile {
					<-large
				}
				p.printResult(files[i], results[i])
			}
		})
	}
	for i := range files {
		if files[i].sidecar == beside {
			next <- i
		}
	}
	close(next)
	workers.Wait()
}

// maxListedSkipped is how many files that are already in the library are listed by name. The rest are only
// counted.
const maxListedSkipped = 100

// printResult prints the result for a file above the progress bar.
func (p *uploader) printResult(f localFile, r result) {
	if p.quiet || r.err != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.Skipped && !r.Moved {
		if p.skipped++; p.skipped > maxListedSkipped {
			return
		}
	}
	p.bar.Clear()
	path, ref := files.ReadableName(r.Path), sanitize(p.refOf(f, r))
	switch {
	case r.Waiting:
		fmt.Fprintf(p.env.Stdout, "%s is waiting to sync\n", sanitize(path))
	case r.Older:
		fmt.Fprintf(p.env.Stdout, "%s is older than %s\n", sanitize(path), ref)
	case r.Moved:
		fmt.Fprintf(p.env.Stdout, "%s has moved to %s\n", sanitize(path), sanitize(pathArgument(r.In)))
	case r.Replaced:
		fmt.Fprintf(p.env.Stdout, "%s was replaced by a rule with the smaller %s\n", sanitize(path), ref)
	case r.Skipped:
		fmt.Fprintf(p.env.Stdout, "%s is already in the library as %s\n", sanitize(path), ref)
	case norm.NFC.String(cmp.Or(lastName(r.In), r.Name)) != norm.NFC.String(filepath.Base(path)):
		fmt.Fprintf(p.env.Stdout, "%s is now %s\n", sanitize(path), ref)
	default:
		fmt.Fprintf(p.env.Stdout, "%s\n", ref)
	}
}

// printSummary prints how many skipped files were not listed, and points out renamed and outdated files.
func (p *uploader) printSummary(results []result) {
	if p.quiet {
		return
	}
	if more := p.skipped - maxListedSkipped; more > 0 {
		fmt.Fprintf(p.env.Stdout, "%s more of %d are already in the library\n", fileCount(more), len(results))
	}
	older, renamed := 0, 0
	for _, r := range results {
		switch {
		case r.Older:
			older++
		case r.numbered:
			renamed++
		}
	}
	if renamed > 0 {
		fmt.Fprintf(p.env.Stdout,
			"Added a number to the name of %s, because the library has a different file with that name. To replace those files, use --replace.\n",
			fileCount(renamed))
	}
	if older > 0 {
		fmt.Fprintf(p.env.Stdout, "The library has a newer version of %s. The older version is in the trash.\n", fileCount(older))
	}
}

// advance updates the progress of a file.
func (p *uploader) advance(f *transfer, sent int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	bytes := sent - f.sent
	f.sent = sent
	p.describe()
	p.bar.Add64(bytes)
}

// printNotice prints a notice about an upload in progress.
func (p *uploader) printNotice(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar.Clear()
	fmt.Fprintf(p.env.Stderr, "malla: "+format+"\n", args...)
}

// uploadOne uploads a file, unless the library already has its content.
func (p *uploader) uploadOne(f localFile) result {
	r := result{Path: f.path, err: f.err}
	if r.err == nil {
		r.err = p.env.ctx.Err()
	}
	if r.err != nil {
		return r
	}
	if f.libraryPath != "" {
		r = p.syncFile(f)
		p.digests.noteItem(r)
		return r
	}
	same, now, err := p.duplicates(f)
	if i := slices.IndexFunc(same, p.readable); i >= 0 && err == nil {
		return p.skip(r, f, same[i], now)
	}
	if r, ok := p.skipReplaced(f, now); ok {
		return r
	}
	var m api.Media
	if r.err = cmp.Or(err, p.checkReplace(f)); r.err == nil {
		m, r.err = p.send(f, "")
	}
	r.Name, r.ID, r.In, r.Waiting = m.Name, m.ID, m.Path, m.Waiting == api.WaitingUpload
	return r
}

// send uploads a file, resuming an earlier upload if it is large. seen is the hash of the library's
// version when the file was last uploaded.
func (p *uploader) send(f localFile, seen string) (api.Media, error) {
	if m, ok := p.alreadyWaits(f); ok {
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
		Written: info.ModTime(), Beside: f.sidecar, Loose: f.loose, Replace: p.replace, Seen: seen, Place: f.libraryPath == "",
		Progress: func(sent int64) { p.advance(way, sent) },
		Moved:    func(node string) { p.printNotice("%s continues on %s", sanitize(way.name), sanitize(node)) },
		Limited: func(n int64) {
			p.printNotice(
				"a proxy in front of malla rejects requests of %s, so %s is sent in smaller requests, which takes longer (nginx: client_max_body_size)",
				size(n), sanitize(way.name))
		},
	}
	if info.Size() < largeFile {
		return p.session.UploadFile(p.env.ctx, up)
	}
	print, err := p.digests.fingerprint(p.env.ctx, f.path)
	if err != nil {
		return api.Media{}, err
	}
	key := p.session.server + " " + cacheKey(f.path) + " " + print
	up.Location = p.uploads.location(key)
	up.Started = func(location string) { p.saveLocation(key, location) }
	m, err := p.session.UploadFile(p.env.ctx, up)
	if err == nil {
		p.saveLocation(key, "")
	}
	return m, err
}

// saveLocation saves the resume URL of an upload. If that fails, the upload just cannot be resumed.
func (p *uploader) saveLocation(key, location string) {
	if err := p.uploads.remember(key, location); err != nil {
		fmt.Fprintf(p.env.Stderr, "malla: this upload cannot be resumed if it is interrupted: %v\n", err)
	}
}

// hashFile returns the SHA-256 of a file in hex.
func hashFile(ctx context.Context, path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, readerUntil(ctx, f)); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// readerUntil returns a reader that fails once ctx is done.
func readerUntil(ctx context.Context, r io.Reader) io.Reader {
	return readerFunc(func(b []byte) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		return r.Read(b)
	})
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }
