package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"

	"malla/blobs/files"
	"malla/httpapi/api"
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

// library fetches the index of the library's files.
func (s *session) library(ctx context.Context) (*libraryIndex, error) {
	newest := s.strongClient()
	t := &libraryIndex{
		byPath:     map[string]api.PlacedFile{},
		bySize:     map[int64][]api.PlacedFile{},
		replacing:  map[int64][]api.PlacedFile{},
		ids:        map[string]bool{},
		moved:      map[string]bool{},
		hasFolders: true,
	}
	all, err := newest.Tree(ctx, "")
	if !s.offline && isCutOff(err) {
		if stats, failed := s.WorkerStats(ctx); failed != nil {
			return nil, err
		} else if !stats.OfflineMode {
			return nil, fmt.Errorf("%w\nuploads can wait on a node only if the setting offline is on", err)
		}
		s.offline = true
		return s.library(ctx)
	}
	if isNotFound(err) {
		t.hasFolders = false // the node runs an older version
		list, err := newest.Media(ctx, api.MediaQuery{})
		if err != nil {
			return nil, err
		}
		for _, m := range list.Items {
			all = append(all, api.PlacedFile{ID: m.ID, Name: m.Name, Size: m.Size, SHA256: m.SHA256, LostAt: m.LostAt})
		}
	} else if err != nil {
		return nil, err
	}
	for _, f := range all {
		t.ids[f.ID] = true
		if f.ReplacedSHA256 != "" {
			t.replacing[f.ReplacedSize] = append(t.replacing[f.ReplacedSize], f)
		}
		t.bySize[f.Size] = append(t.bySize[f.Size], f)
		if f.Path != "" {
			t.byPath[pathKey(f.Path)] = f
		}
	}
	return t, nil
}

func isNotFound(err error) bool {
	var p *api.Problem
	return errors.As(err, &p) && p.Status == http.StatusNotFound
}

func isDenied(err error) bool {
	var p *api.Problem
	return errors.As(err, &p) && p.Status == http.StatusForbidden
}

// isCutOff reports whether a strong read failed because the node cannot reach a majority.
func isCutOff(err error) bool {
	p, is := errors.AsType[*api.Problem](err)
	return is && p.Type == api.ProblemType+"no_leader"
}

// strongClient returns a client that sees every acknowledged change or, while the node is offline,
// all that the node knows.
func (s *session) strongClient() *api.Client {
	c := s.Clone()
	if !s.offline {
		c.Consistency = api.Strong
	}
	return c
}

// pathKey normalizes a library path for comparison, using Unicode NFC.
func pathKey(path string) string {
	return norm.NFC.String(strings.Trim(files.ReadableName(path), "/"))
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
func (p *uploader) duplicates(f localFile) (same []api.PlacedFile, now digest, err error) {
	sized := p.index.bySize[f.size]
	if len(sized)+len(p.index.replacing[f.size]) == 0 && f.size > maxPrehashSize {
		return nil, now, nil
	}
	if now, err = p.digests.of(p.env.ctx, f.path); err != nil {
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
func (p *uploader) readable(m api.PlacedFile) bool {
	end, err := p.strongClient.Open(p.env.ctx, m.ID, m.Size-1)
	if isDenied(err) { // a token that may only upload
		copies, err := p.strongClient.Copies(p.env.ctx, m.ID)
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
func (p *uploader) syncFile(f localFile) (r result) {
	r = result{Path: f.path}
	if f.sidecar && !p.index.hasFolders {
		r.err = errNoSidecars
		return r
	}
	otherCard := false
	if f.sidecar {
		to := p.sidecarPath(f.libraryPath)
		f.libraryPath, otherCard = to, to == f.libraryPath && p.reused[path.Dir(pathKey(to))]
	}
	have, known := p.index.byPath[pathKey(f.libraryPath)]
	same, now, err := p.duplicates(f)
	if err != nil {
		r.err = err
		return r
	}
	is := func(m api.PlacedFile) bool { return known && m.ID == have.ID }
	if slices.ContainsFunc(same, is) && sameTime(f, have) {
		return p.skip(r, f, have, now)
	}
	if r, ok := p.skipReplaced(f, now); ok {
		return r
	}
	if known && now.Put == have.SHA256 && now.Put != now.SHA256 && isStored(have) && !p.replace {
		r.Older = true
		return p.skip(r, f, have, now)
	}
	if i := slices.IndexFunc(same, func(m api.PlacedFile) bool { return is(m) || !known && p.mayMove(m, f) }); i >= 0 && p.readable(same[i]) {
		to := api.MediaChange{WrittenAt: f.modTime}
		if !known {
			to.Path = pathKey(f.libraryPath)
		}
		m, err := p.session.Edit(p.env.ctx, same[i].ID, to)
		if err == nil {
			r.Moved = !known && same[i].Path != ""
			same[i].Name, same[i].Path = m.Name, m.Path
		}
		if known && isDenied(err) { // only its time differs, which this token may not change
			return p.skip(r, f, same[i], now)
		}
		if err == nil || api.Transient(err) { // files cannot be moved during an upgrade; the next run will do it
			return p.skip(r, f, same[i], now)
		} // otherwise it was just deleted, or this token may not move it
	}
	if i := slices.IndexFunc(same, func(m api.PlacedFile) bool { return known && unnumbered(m.Path) == pathKey(f.libraryPath) }); i >= 0 &&
		!p.replace && p.readable(same[i]) {
		r.numbered = true
		return p.skip(r, f, same[i], now)
	}
	if !p.index.hasFolders && len(same) > 0 && p.readable(same[0]) {
		return p.skip(r, f, same[0], now)
	}
	seen := p.previousVersion(f, now, have)
	if otherCard {
		seen = ""
	}
	m, err := p.send(f, seen)
	r.Name, r.ID, r.In, r.err = m.Name, m.ID, m.Path, err
	if r.Waiting = m.Waiting == api.WaitingUpload; r.Waiting {
		now.Sent = now.SHA256
		p.digests.store(f.path, now)
	}
	if err != nil || r.Waiting {
		return r
	}
	if known && m.ID == have.ID && m.SHA256 == have.SHA256 && now.SHA256 == "" { // it was too large to hash in advance
		now, r.err = p.digests.of(p.env.ctx, f.path)
	}
	r.Older, r.numbered = now.SHA256 != "" && now.SHA256 != m.SHA256, known && unnumbered(m.Path) == pathKey(f.libraryPath) && m.ID != have.ID
	p.digests.put(f.path, now, m.SHA256)
	return r
}

// numberSuffix matches the suffix, such as " (2)", that the mesh adds when a name is taken.
var numberSuffix = regexp.MustCompile(` \(\d+\)(\.[^./]*)?$`)

// unnumbered returns a library path without that suffix.
func unnumbered(path string) string { return pathKey(numberSuffix.ReplaceAllString(path, "$1")) }

// stemOf returns a path without its extension.
func stemOf(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }

// numberedPaths maps the paths of media files that got a numbered name to their new paths, both without
// extension.
func numberedPaths(files []localFile, results []result) map[string]string {
	all := map[string]string{}
	for i, r := range results {
		if r.numbered && r.In != "" {
			all[pathKey(stemOf(files[i].libraryPath))] = stemOf(r.In)
		}
	}
	return all
}

// sidecarPath returns the library path for a sidecar file. If its media file got a numbered name, so
// does the sidecar.
func (p *uploader) sidecarPath(in string) string {
	for at := len(in) - 1; at > 0 && in[at] != '/'; at-- {
		if to := p.numbers[pathKey(in[:at])]; to != "" && strings.ContainsRune(".-_ ", rune(in[at])) {
			return to + in[at:]
		}
	}
	return in
}

// skip records that a file does not need to be uploaded.
func (p *uploader) skip(r result, f localFile, have api.PlacedFile, now digest) result {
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
	_, why := p.unread.closest(pathKey(m.Path))
	gone := m.Shelved || m.Path == "" || p.inFolders(m.Path) && !p.localPaths[pathKey(m.Path)] && (why == "" || why == filefilter.Bare) && p.history.had(m)
	if !gone || p.index.moved[m.ID] {
		return false
	}
	p.index.moved[m.ID] = true
	return true
}

// inFolders reports whether a library path is inside one of the folders being uploaded.
func (p *uploader) inFolders(path string) bool {
	return slices.ContainsFunc(p.tops, func(top string) bool { return top == "" || strings.HasPrefix(pathKey(path), top+"/") })
}

// The user must confirm if more than this fraction and more than this number of files are gone.
const (
	maxGoneFraction = 0.1
	maxGoneCount    = 20
)

// trashDeleted moves files that were deleted locally to the trash. It keeps files from elsewhere, and
// those below unread paths or below empty folders, whose disk may be disconnected.
func (p *uploader) trashDeleted(found []localFile, results []result, yes bool) error {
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
		fmt.Fprintf(p.env.Stderr, "%s is empty: is its disk connected? The library keeps %s from it. To delete them: malla rm %q\n",
			sanitize(dir), fileCount(unsure[dir]), dir+"/")
	}
	if len(foreign) > 0 {
		fmt.Fprintf(p.env.Stderr, "The library keeps %s that put has never seen in this folder, such as %s. To delete them, use malla rm.\n",
			fileCount(len(foreign)), sanitize(slices.Min(foreign)))
	}
	if len(gone) > maxGoneCount && float64(len(gone)) > maxGoneFraction*float64(all) {
		ok, err := confirmDelete(p.env, yes, fmt.Sprintf("%d of %d files are missing from the folder. Move them to the trash?", len(gone), all))
		if err != nil || !ok {
			return err
		}
	}
	slices.SortFunc(gone, func(a, b api.PlacedFile) int { return strings.Compare(a.Path, b.Path) })
	for _, m := range gone {
		if _, err := p.session.Delete(p.env.ctx, m.ID); err != nil && !isNotFound(err) {
			return fmt.Errorf("%s: %w", sanitize(m.Path), err)
		}
		if !p.quiet {
			fmt.Fprintf(p.env.Stdout, "%s is missing from the folder and was moved to the trash\n", sanitize(m.Path))
		}
	}
	return nil
}
