package folders

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/filefilter"
)

// A scanner scans one served folder.
type scanner struct {
	*Folders
	source state.Source
	log    *slog.Logger
	file   string // path of the scan cache

	cache  scanCache
	events *changeTracker
	hashed <-chan struct{} // has a value when the hasher has results
	asked  uint64          // the request that the running scan answers: see [state.Source]

	// Results of the last scan, by relative path. dirs is nil if there was no scan or it did not
	// finish.
	dirs    map[string]bool // folders that belong to the library
	retry   map[string]bool // folders to rescan soon, for example because a file may still be being written
	written map[string]bool // files that were just closed after writing
	refused []refusal

	folderIDs map[string]uint64 // see [filefilter.FolderID]
}

func (r *scanner) at(in string) string { return filepath.Join(r.source.Dir, filepath.FromSlash(in)) }

const settleTime = 10 * time.Second // how long a file must be unchanged before it is read

// A scan is one comparison of the files in a folder with the library.
type scan struct {
	*scanner
	part   part                       // the subfolders being scanned
	view   *state.View                // state at the start of the scan
	files  map[string]filefilter.File // files found, by relative path
	unread []string                   // subfolders whose contents are unknown in this scan
	bare   []string                   // empty folders
	seen   map[string]bool            // real folder of a file, after links -> whether it is private

	// What the library has from this folder, by relative path: items, and files without an item of
	// their own.
	items  map[string]*state.Media
	others map[string]*state.SourceFile
	gone   []*state.Media // items whose files were not found
	left   []*state.SourceFile

	elsewhere, missing int // number of items outside the scanned part, and how many of those are missing

	done, toRead int       // files read so far, and total of new or modified files
	reportedAt   time.Time // when progress was last reported
	savedAt      time.Time

	named     []state.Placement    // items that do not record the path of their file yet
	unsampled []string             // paths of unchanged items without a recording hash
	hashes    []state.HashedFile   // that only the cache has
	retagged  map[string]blobs.Ref // see [retagged]

	lookalikes lookalikes

	mu       sync.Mutex                   // guards the fields below while files are added
	vanished map[blobs.Ref][]vanishedFile // files that may have moved within the folder, by SHA-256; nil until first needed
	moved    map[state.MediaID]bool       // items whose file was found at a new path
	back     []state.MediaID              // missing items whose file has reappeared
	refused  []refusal
	next     time.Duration // delay until a postponed file can be read; 0 if there is none
}

// A refusal records why a file was not imported.
type refusal struct{ in, why string }

// scan brings the library up to date with the folder, or with a part of it. It returns the delay
// after which another scan is needed, for example because a file is still being written, or 0 if
// none is.
func (r *scanner) scan(ctx context.Context, p part) (next time.Duration, err error) {
	view := r.cfg.State.View()
	if view.Level() < state.ArrivalLevel {
		return settleTime, nil // older nodes do not know which files belong to which items
	}
	if err := r.checkDir(r.source.Dir); err != nil {
		return 0, r.markDisconnected(ctx, err.Error())
	}
	device, err := deviceOf(r.source.Dir)
	if err != nil {
		return 0, r.markDisconnected(ctx, "the folder cannot be read: "+plain(err))
	}
	now, there := view.Source(r.source.ID)
	if !there {
		return 0, nil
	}
	if r.source = now; now.Device != "" && now.Device != device {
		return 0, r.markDisconnected(ctx, "the disk of this folder is disconnected")
	}
	l := &scan{scanner: r, part: p, view: view, files: map[string]filefilter.File{}, seen: map[string]bool{}, moved: map[state.MediaID]bool{}}
	unmounted := r.unmounted()
	l.unread = slices.Clone(unmounted)
	if !l.find() || p != nil && len(l.files) == 0 {
		return r.scan(ctx, nil)
	}
	if l.compare(); len(l.files) == 0 && len(l.gone)+len(r.cache.Files) > 0 {
		return 0, r.markDisconnected(ctx, "the folder is empty: is its disk connected?")
	}
	if now := r.unmounted(); len(now) > len(unmounted) { // a disk was unmounted during the scan
		unmounted, l.unread = now, append(l.unread, now...)
		l.compare()
	}
	if err := l.migrate(ctx); err != nil {
		return 0, err
	}
	l.remember()
	l.events.setWatched(r.watched())
	if err := l.importFiles(ctx); err != nil {
		return l.next, err
	}
	l.noteFolderIDs()
	for in := range r.cache.Files {
		if _, there := l.files[in]; !there && !l.hidden(in) {
			r.forget(in)
		}
	}
	if err := cmp.Or(r.save(), r.commitHashes(ctx, l.hashes)); err != nil {
		return l.next, err
	}
	if err := l.place(ctx, l.named); err != nil {
		return l.next, err
	}
	if err := l.markMissing(ctx); err != nil {
		return l.next, err
	}
	if err := errors.Join(l.markUncopied(ctx, l.departed()), l.noteRecordings(ctx)); err != nil {
		return l.next, err
	}
	if err := l.report(ctx, device, unmounted); err != nil {
		return l.next, err
	}
	r.refused = l.refused
	l.dropDirty()
	if p != nil {
		return l.next, nil
	}
	return l.next, l.trashOverdue(ctx)
}

// found records a file, or an unreadable folder.
func (l *scan) found(f filefilter.File) {
	switch {
	case f.Err != nil:
		l.unread = append(l.unread, f.In)
	case l.isPrivate(f):
		l.refuseFile(f.In, inplace.ErrPrivate.Error())
	default:
		l.files[f.In] = f
	}
}

// isPrivate reports whether a file is in a private folder once links are resolved.
func (l *scan) isPrivate(f filefilter.File) bool {
	at, dir := "", filepath.Dir(f.Path)
	if f.Link {
		at, _ = filepath.EvalSymlinks(f.Path) // on failure, it is checked again when it is opened
		dir = filepath.Dir(at)
	}
	is, known := l.seen[dir]
	if !known {
		is = l.private(dir)
		l.seen[dir] = is
	}
	return is
}

// hidden reports whether this scan cannot tell if the file exists.
func (l *scan) hidden(in string) bool {
	return !l.part.has(in) || slices.ContainsFunc(l.unread, func(dir string) bool { return dir == "" || in == dir || strings.HasPrefix(in, dir+"/") })
}

// compare matches the library's records for the folder against the files found, and collects those
// that are gone.
func (l *scan) compare() {
	l.items, l.others, l.gone, l.left = map[string]*state.Media{}, map[string]*state.SourceFile{}, nil, nil
	l.elsewhere, l.missing = 0, 0
	for m := range l.view.FilesFrom(l.source.ID) {
		in := l.pathOf(m)
		_, there := l.files[in]
		switch {
		case there && l.items[in] == nil && !m.Displaced:
			l.items[in] = m
		case !l.hidden(in):
			l.gone = append(l.gone, m)
		case !l.part.has(in):
			if l.elsewhere++; m.MissingAt != 0 {
				l.missing++
			}
		}
	}
	for f := range l.view.SourceFilesOf(l.source.ID) {
		if _, there := l.files[f.In]; there {
			l.others[f.In] = f
		} else if !l.hidden(f.In) {
			l.left = append(l.left, f)
		}
	}
}

// pathOf returns the path of an item's file, relative to the folder. Items from before
// [state.ArrivalLevel] do not record it, so their library path is used, which is right unless the
// item was moved.
func (l *scan) pathOf(m *state.Media) string {
	switch {
	case m.In != "":
		return m.In
	case l.source.As == "":
		return l.view.PathOf(m)
	}
	return strings.TrimPrefix(l.view.PathOf(m), l.source.As+"/")
}

// markMissing commits which files are missing and which have reappeared.
func (l *scan) markMissing(ctx context.Context) error {
	there := len(l.items) + l.elsewhere - l.missing
	var missing []state.MediaID
	for _, m := range l.gone {
		if m.MissingAt == 0 {
			missing = append(missing, m.ID)
			there++
		}
	}
	var left []string
	for _, f := range l.left {
		if _, there := l.files[f.In]; !there { // otherwise another file has the path
			left = append(left, f.In)
		}
	}
	for some := range slices.Chunk(left, filesPerEntry) {
		if _, err := l.cfg.Proposer.Propose(ctx, state.NoteFiles{Source: l.source.ID, Gone: some}); err != nil {
			return err
		}
	}
	asks := state.TooManyMissing(len(missing), there)
	return errors.Join(l.mark(ctx, missing, l.cfg.Now().UTC(), asks), l.mark(ctx, l.back, time.Time{}, false))
}

const filesPerEntry = 200 // maximum number of files per log entry

func (r *scanner) mark(ctx context.Context, ids []state.MediaID, at time.Time, asks bool) error {
	for some := range slices.Chunk(ids, filesPerEntry) {
		if _, err := r.cfg.Proposer.Propose(ctx, state.MarkMissing{Source: r.source.ID, Files: some, At: at, Asks: asks}); err != nil {
			return err
		}
	}
	return nil
}

// report commits the result of the scan. unmounted lists the subfolders whose disks were
// disconnected.
func (l *scan) report(ctx context.Context, device string, unmounted []string) error {
	note := state.NoteSource{
		ID: l.source.ID, LookedAt: l.cfg.Now().UTC(), Partly: len(l.unread) > 0, Missing: len(l.gone) + l.missing, Files: len(l.cache.Files),
		Answers: l.asked, Device: device, Mounts: append(l.mountsOf(l.files), unmounted...),
	}
	if l.part != nil {
		note.LookedAt, note.Mounts = l.source.LookedAt, slices.Concat(note.Mounts, l.source.Mounts)
		slices.Sort(note.Mounts)
		note.Mounts = slices.Compact(note.Mounts)
	}
	if l.view.Level() >= state.UnhashedLevel {
		elsewhere := slices.DeleteFunc(slices.Clone(l.source.Unread), l.part.has)
		all := slices.Compact(slices.Sorted(slices.Values(append(elsewhere, l.unread...))))
		note.Unread = all[:min(len(all), state.MaxUnread)]
	}
	if n := len(l.refused); n > 0 {
		for _, x := range l.refused {
			if l.cache.Files[x.in] != nil {
				note.Files--
			}
			if len(note.Skipped) < state.MaxSkipped {
				note.Skipped = append(note.Skipped, state.Skipped{In: strings.ToValidUTF8(x.in, "?"), Why: x.why})
			}
		}
		note.Problem = fmt.Sprintf("%s is not in the library: %s", l.refused[0].in, l.refused[0].why)
		if n > 1 {
			note.Problem = fmt.Sprintf("%d files are not in the library, such as %s: %s", n, l.refused[0].in, l.refused[0].why)
		}
	}
	if len(unmounted) > 0 {
		note.Problem = fmt.Sprintf("the disk mounted at %s is disconnected", unmounted[0])
	}
	_, err := l.cfg.Proposer.Propose(ctx, note)
	return err
}

// markDisconnected marks the folder as disconnected. Its items are kept.
func (r *scanner) markDisconnected(ctx context.Context, why string) error {
	r.dirs = nil
	now, there := r.cfg.State.View().Source(r.source.ID)
	if !there || !now.AwayAt.IsZero() && now.Problem == why && !now.Scanning() {
		return nil
	}
	r.log.Warn("a served folder is unavailable", "why", why)
	since := now.AwayAt
	if since.IsZero() {
		since = r.cfg.Now().UTC()
	}
	_, err := r.cfg.Proposer.Propose(ctx, state.NoteSource{ID: r.source.ID, AwayAt: since, Problem: why, Answers: r.asked})
	return err
}

// plain returns the text of an error without the path, which is shown separately.
func plain(err error) string {
	if of := (*fs.PathError)(nil); errors.As(err, &of) {
		return of.Err.Error()
	}
	return err.Error()
}
