package sync

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/screen"
	"malla/node/filefilter"
)

// A libraryIndex is an index of the library's files, for comparison with local files.
type libraryIndex struct {
	byPath     map[string]api.PlacedFile  // by path
	bySize     map[int64][]api.PlacedFile // by size
	replacing  map[int64][]api.PlacedFile // by the size of the original that they have replaced
	ids        map[string]bool
	hasFolders bool // the mesh supports folders

	mu    sync.Mutex // guards the field below
	moved map[string]bool
}

// loadLibrary fetches the index of the library's files, and learns whether the node is offline.
func (p *uploader) loadLibrary(ctx context.Context) error {
	newest := p.newStrongClient()
	t := &libraryIndex{
		byPath:     map[string]api.PlacedFile{},
		bySize:     map[int64][]api.PlacedFile{},
		replacing:  map[int64][]api.PlacedFile{},
		ids:        map[string]bool{},
		moved:      map[string]bool{},
		hasFolders: true,
	}
	all, err := newest.Tree(ctx, "")
	if !p.offline && isCutOff(err) {
		stats, failed := p.client.WorkerStats(ctx)
		if failed != nil {
			return err
		}
		if !stats.OfflineMode {
			return fmt.Errorf("%w\nuploads can wait on a node only if the setting offline is on", err)
		}
		p.offline = true
		return p.loadLibrary(ctx)
	}
	if api.IsNotFound(err) {
		t.hasFolders = false // the node runs an older version
		list, err := newest.Media(ctx, api.MediaQuery{})
		if err != nil {
			return err
		}
		for _, m := range list.Items {
			all = append(all, api.PlacedFile{ID: m.ID, Name: m.Name, Size: m.Size, SHA256: m.SHA256, LostAt: m.LostAt})
		}
	} else if err != nil {
		return err
	}
	for _, f := range all {
		t.ids[f.ID] = true
		if f.ReplacedSHA256 != "" {
			t.replacing[f.ReplacedSize] = append(t.replacing[f.ReplacedSize], f)
		}
		t.bySize[f.Size] = append(t.bySize[f.Size], f)
		if f.Path != "" {
			t.byPath[fileref.PathKey(f.Path)] = f
		}
	}
	p.index = t
	return nil
}

// isCutOff reports whether a strong read failed because the node cannot reach a majority.
func isCutOff(err error) bool {
	p, is := errors.AsType[*api.Problem](err)
	return is && p.Type == api.ProblemType+"no_leader"
}

// newStrongClient returns a client that sees every acknowledged change or, while the node is offline,
// all that the node knows.
func (p *uploader) newStrongClient() *api.Client {
	c := p.client.Clone()
	if !p.offline {
		c.Consistency = api.Strong
	}
	return c
}

// modTimeTolerance is the tolerance for comparing file times. Some file systems have a resolution of two
// seconds.
const modTimeTolerance = 2 * time.Second

// sameTime reports whether a local file and a library file have the same modification time.
func sameTime(f localFile, have api.PlacedFile) bool {
	return !have.WrittenAt.IsZero() && f.modTime.Sub(have.WrittenAt).Abs() <= modTimeTolerance
}

// maxPrehashSize is the size in bytes up to which a file is hashed before it is sent. It is then still in
// the page cache for the upload, and the next run need not read it.
const maxPrehashSize = 256 << 20

// isStored reports whether the mesh keeps a file when its original is deleted. Older nodes report
// only InPlace.
func isStored(m api.PlacedFile) bool { return m.LostAt.IsZero() && !m.External && !m.InPlace }

// duplicates returns the library files with the same content as f that the mesh itself stores. A large
// file is hashed only if the library has one of the same size.
func (p *uploader) duplicates(ctx context.Context, f localFile) (same []api.PlacedFile, now local.Digest, err error) {
	sized := p.index.bySize[f.size]
	if len(sized)+len(p.index.replacing[f.size]) == 0 && f.size > maxPrehashSize {
		return nil, now, nil
	}
	if now, err = p.digests.of(ctx, f.path); err != nil {
		return nil, now, err
	}
	for _, m := range sized {
		if m.SHA256 == now.SHA256 && isStored(m) && !p.superseded(f) {
			same = append(same, m)
		}
	}
	return same, now, nil
}

// readable reports whether the mesh can read the last byte of a file. Users delete originals once
// they are reported as uploaded, and this is the best check short of reading the whole file.
func (p *uploader) readable(ctx context.Context, m api.PlacedFile) bool {
	end, err := p.strongClient.Open(ctx, m.ID, m.Size-1)
	if api.IsDenied(err) { // a token that may only upload
		copies, err := p.strongClient.Copies(ctx, m.ID)
		return err == nil && copies.Enough
	}
	if err != nil {
		return false
	}
	_, err = io.Copy(io.Discard, end.Body)
	return errors.Join(err, end.Body.Close()) == nil
}

// errNoSidecars reports that the mesh is too old to store sidecar files.
var errNoSidecars = errors.New("files other than audio and video are accepted once all nodes are upgraded: run the command again after the upgrade")

// syncFile makes sure that the library has a file from a folder at the right path. It skips the file,
// moves an existing copy or uploads it.
func (p *uploader) syncFile(ctx context.Context, f localFile) (r Result) {
	r = Result{Path: f.path}
	if f.sidecar && !p.index.hasFolders {
		r.err = errNoSidecars
		return r
	}
	otherCard := false
	if f.sidecar {
		to := p.sidecarPath(f.libraryPath)
		f.libraryPath, otherCard = to, to == f.libraryPath && p.reused[path.Dir(fileref.PathKey(to))]
	}
	have, known := p.index.byPath[fileref.PathKey(f.libraryPath)]
	same, now, err := p.duplicates(ctx, f)
	if err != nil {
		r.err = err
		return r
	}
	is := func(m api.PlacedFile) bool { return known && m.ID == have.ID }
	if slices.ContainsFunc(same, is) && sameTime(f, have) {
		return p.skip(r, f, have, now)
	}
	if r, ok := p.skipReplaced(ctx, f, now); ok {
		return r
	}

	lostToNewer := known && now.Put == have.SHA256 && now.Put != now.SHA256
	if lostToNewer && isStored(have) && !p.opts.Replace {
		r.Older = true
		return p.skip(r, f, have, now)
	}

	fits := func(m api.PlacedFile) bool { return is(m) || (!known && p.mayMove(m, f)) }
	if i := slices.IndexFunc(same, fits); i >= 0 && p.readable(ctx, same[i]) {
		to := api.MediaChange{WrittenAt: f.modTime}
		if !known {
			to.Path = fileref.PathKey(f.libraryPath)
		}
		m, err := p.client.Edit(ctx, same[i].ID, to)
		if err == nil {
			r.Moved = !known && same[i].Path != ""
			same[i].Name, same[i].Path = m.Name, m.Path
		}
		if known && api.IsDenied(err) { // only its time differs, which this token may not change
			return p.skip(r, f, same[i], now)
		}
		if err == nil || api.Transient(err) { // files cannot be moved during an upgrade; the next run will do it
			return p.skip(r, f, same[i], now)
		} // otherwise it was just deleted, or this token may not move it
	}

	gotNumber := func(path string) bool { return known && unnumbered(path) == fileref.PathKey(f.libraryPath) }
	i := slices.IndexFunc(same, func(m api.PlacedFile) bool { return gotNumber(m.Path) })
	if i >= 0 && !p.opts.Replace && p.readable(ctx, same[i]) {
		r.numbered = true
		return p.skip(r, f, same[i], now)
	}
	if !p.index.hasFolders && len(same) > 0 && p.readable(ctx, same[0]) {
		return p.skip(r, f, same[0], now)
	}

	seen := p.previousVersion(f, now, have)
	if otherCard {
		seen = ""
	}
	m, err := p.send(ctx, f, seen)
	r.Name, r.ID, r.In, r.err = m.Name, m.ID, m.Path, err
	r.Waiting = m.Waiting == api.WaitingUpload
	if r.Waiting {
		now.Sent = now.SHA256
		p.digests.store(f.path, now)
	}
	if err != nil || r.Waiting {
		return r
	}

	unchanged := known && m.ID == have.ID && m.SHA256 == have.SHA256
	if unchanged && now.SHA256 == "" { // it was too large to hash in advance
		now, r.err = p.digests.of(ctx, f.path)
	}
	r.Older = now.SHA256 != "" && now.SHA256 != m.SHA256
	r.numbered = gotNumber(m.Path) && m.ID != have.ID
	p.digests.put(f.path, now, m.SHA256)
	return r
}

// numberSuffix matches the suffix, such as " (2)", that the mesh adds when a name is taken.
var numberSuffix = regexp.MustCompile(` \(\d+\)(\.[^./]*)?$`)

// unnumbered returns a library path without that suffix.
func unnumbered(path string) string {
	return fileref.PathKey(numberSuffix.ReplaceAllString(path, "$1"))
}

// numberedPaths maps the paths of media files that got a numbered name to their new paths, both without
// extension.
func numberedPaths(files []localFile, results []Result) map[string]string {
	all := map[string]string{}
	for i, r := range results {
		if r.numbered && r.In != "" {
			all[fileref.PathKey(fileref.Stem(files[i].libraryPath))] = fileref.Stem(r.In)
		}
	}
	return all
}

// sidecarPath returns the library path for a sidecar file. If its media file got a numbered name, so
// does the sidecar.
func (p *uploader) sidecarPath(in string) string {
	for at := len(in) - 1; at > 0 && in[at] != '/'; at-- {
		if to := p.numbers[fileref.PathKey(in[:at])]; to != "" && strings.ContainsRune(".-_ ", rune(in[at])) {
			return to + in[at:]
		}
	}
	return in
}

// skip records that a file does not need to be uploaded.
func (p *uploader) skip(r Result, f localFile, have api.PlacedFile, now local.Digest) Result {
	p.digests.put(f.path, now, have.SHA256)
	r.Skipped, r.ID, r.Name, r.In = true, have.ID, have.Name, have.Path
	p.advance(&transfer{name: f.path, size: f.size}, f.size)
	return r
}

// mayMove reports whether library file m may be moved to the path of f: nobody chose its current
// path, or its local file is gone. Each file moves at most once.
func (p *uploader) mayMove(m api.PlacedFile, f localFile) bool {
	p.index.mu.Lock()
	defer p.index.mu.Unlock()
	_, why := p.unread.closest(fileref.PathKey(m.Path))
	wasRead := why == "" || why == filefilter.Bare
	missing := p.inFolders(m.Path) && !p.localPaths[fileref.PathKey(m.Path)] && wasRead
	unplaced := m.Shelved || m.Path == ""
	movable := unplaced || (missing && p.history.had(m))
	if !movable || p.index.moved[m.ID] {
		return false
	}
	p.index.moved[m.ID] = true
	return true
}

// inFolders reports whether a library path is inside one of the folders being uploaded.
func (p *uploader) inFolders(path string) bool {
	return slices.ContainsFunc(p.tops, func(top string) bool { return top == "" || strings.HasPrefix(fileref.PathKey(path), top+"/") })
}

// The user must confirm if more than this fraction and more than this number of files are gone.
const (
	maxGoneFraction = 0.1
	maxGoneCount    = 20
)

// trashDeleted moves files that were deleted locally to the trash. It keeps files from elsewhere, and
// those below unread paths or below empty folders, whose disk may be disconnected.
func (p *uploader) trashDeleted(ctx context.Context, found []localFile, results []Result) error {
	if len(found) == 0 {
		return errors.New("the folder is empty, so nothing was deleted: check that its disk is connected, or delete the files with malla rm")
	}
	named := map[string]bool{}
	for _, r := range results {
		named[r.ID] = true
	}
	var gone []api.PlacedFile
	var foreign []string
	all, unsure := 0, map[string]int{} // number of library files per empty folder
	for at, m := range p.index.byPath {
		if !p.inFolders(m.Path) {
			continue
		}
		all++
		another := p.localPaths[unnumbered(at)] // a numbered file, such as a recording from another memory card
		if p.localPaths[at] || another || named[m.ID] {
			continue
		}
		switch dir, why := p.unread.closest(at); why {
		case "":
			if p.history.had(m) {
				gone = append(gone, m)
			} else {
				foreign = append(foreign, m.Path)
			}
		case filefilter.Bare:
			unsure[dir]++
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(unsure)) {
		fmt.Fprintf(p.opts.Output.Stderr, "%s is empty: is its disk connected? The library keeps %s from it. To delete them: malla rm %q\n",
			screen.Printable(dir), console.Files(unsure[dir]), dir+"/")
	}
	if len(foreign) > 0 {
		fmt.Fprintf(p.opts.Output.Stderr, "The library keeps %s that put has never seen in this folder, such as %s. To delete them, use malla rm.\n",
			console.Files(len(foreign)), screen.Printable(slices.Min(foreign)))
	}
	if len(gone) > maxGoneCount && float64(len(gone)) > maxGoneFraction*float64(all) {
		ok, err := p.opts.Confirm(fmt.Sprintf("%d of %s are missing from the folder. Move them to the trash?", len(gone), console.Files(all)))
		if err != nil || !ok {
			return err
		}
	}
	slices.SortFunc(gone, func(a, b api.PlacedFile) int { return strings.Compare(a.Path, b.Path) })
	for _, m := range gone {
		if _, err := p.client.Delete(ctx, m.ID); err != nil && !api.IsNotFound(err) {
			return fmt.Errorf("%s: %w", screen.Printable(m.Path), err)
		}
		if !p.opts.Output.JSON {
			fmt.Fprintf(p.opts.Output.Stdout, "%s is missing from the folder and was moved to the trash\n", screen.Printable(m.Path))
		}
	}
	return nil
}

// skipReplaced handles a file that a rule has replaced with a smaller one, and reports whether it is one. A further copy at
// another path is none: it may be meant to keep the original.
func (p *uploader) skipReplaced(ctx context.Context, f localFile, now local.Digest) (Result, bool) {
	r, at := Result{Path: f.path, Replaced: true}, fileref.PathKey(f.libraryPath)
	smaller := slices.DeleteFunc(slices.Clone(p.index.replacing[f.size]), func(m api.PlacedFile) bool {
		return m.ReplacedSHA256 != now.SHA256 || !isStored(m)
	})
	for _, m := range smaller {
		if at == "" || fileref.Stem(fileref.PathKey(m.Path)) == fileref.Stem(at) {
			return p.skip(r, f, m, now), true
		}
	}
	for _, m := range smaller {
		_, taken := p.index.byPath[at]
		hasLocalOriginal := p.localPaths[fileref.Stem(fileref.PathKey(m.Path))+path.Ext(at)]
		if taken || hasLocalOriginal || !p.mayMove(m, f) {
			continue
		}
		if moved, err := p.client.Edit(ctx, m.ID, api.MediaChange{Path: fileref.Stem(at) + path.Ext(m.Path)}); err == nil {
			r.Moved, m.Name, m.Path = true, moved.Name, moved.Path
		} else {
			p.printNotice("cannot move %s: %v", screen.Printable(m.Path), err)
		}
		return p.skip(r, f, m, now), true
	}
	return r, false
}

// checkReplace refuses --replace for a single file if several files have its name.
func (p *uploader) checkReplace(f localFile) error {
	if found := p.names[fileref.PathKey(filepath.Base(f.path))]; p.opts.Replace && len(found) > 1 {
		return exit.Usage(
			"--replace: this name is ambiguous, because %s have it: put the file into a folder, and upload that with --as and the folder's path in the library",
			console.Files(len(found)))
	}
	return nil
}
