// Package folders scans and watches folders on this machine, and adds their files to a library
// without copying them. The replicated state lists the folders to serve. Nothing in them is written,
// renamed or deleted, unless a folder allows rules to replace its files.
//
// A scan lists names, sizes and times. Full scans run regularly, and subfolders that changed are
// scanned soon after the change. New files are listed from their headers, and hashed later. A file that disappears
// is marked as missing and may come back. A folder that is empty, unreadable or on a different disk
// than last time counts as disconnected, and its items are left as they are.
//
// # Concurrency
//
// Run is called once. It starts two goroutines per folder: one makes all decisions about its items, and one
// replaces files. It also starts one that hashes files, and more that sample files and add them to the library.
package folders

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/media/matroska"
)

// Config configures [Folders]. All fields must be set unless they have a default or may be nil.
type Config struct {
	Node       state.NodeID
	State      state.Views
	Proposer   state.Proposer
	Arrive     func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) // adds a stored blob to the library
	Store      Store
	Uploads    blobs.Writer
	Blobs      blobs.Opener                                             // has the results of rules
	CatchUp    func(context.Context) error                              // returns once State has all committed changes
	Stored     func(ctx context.Context, m blobs.Manifest) bool         // whether enough nodes have copies of a blob
	Nowhere    func(ctx context.Context, all []blobs.Blob) []blobs.Blob // those that are certainly incomplete in the mesh
	Dir        string                                                   // directory for the scan caches, which avoid reading files again
	Never      []string                                                 // folders that are never read, along with their parents and subfolders
	Extensions []string                                                 // of media files
	Every      time.Duration                                            // interval between scheduled scans; default one hour
	Now        func() time.Time
	Ready      func() error // why the mesh cannot commit changes now, or nil
	Watch      WatchFunc    // nil: the system reports changes
	Logger     *slog.Logger

	HashAtOnce int64       // size up to which a file is hashed before it is listed; default 512 KiB
	Playing    func() bool // whether somebody is playing a served file; may be nil
	// Index records the index of a video whose bytes were written to blocks. It may be nil.
	Index func(ctx context.Context, item state.Media, blocks *matroska.BlockLister)
}

// Store serves chunks directly from the files in a folder.
type Store interface {
	Keep(path string, v inplace.Version, m *blobs.Manifest, hashed time.Time)
	Drop(path string)
}

// Folders manages the folders that this node serves.
type Folders struct {
	cfg     Config
	private func(at string) bool // see [Private]
	batch   int                  // number of files imported per batch
	hasher  *hasher

	mu              sync.Mutex                       // guards the fields below
	nudge           map[state.SourceID]chan struct{} // holds a value while a scan is due
	dirty           map[string]bool                  // files known to have changed, whatever their timestamps say
	served          map[state.SourceID]bool          // folders that this node serves -> whether any of their files is readable
	leftoversLoaded bool                             // served includes the removed folders left over from an earlier process
}

// New returns a Folders that scans nothing until Run is called. Folders that an earlier process has
// read are served without reading them again.
func New(cfg Config) *Folders {
	cfg.Every = cmp.Or(cfg.Every, time.Hour)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.HashAtOnce = cmp.Or(cfg.HashAtOnce, defaultHashAtOnce)
	f := &Folders{
		cfg:     cfg,
		batch:   defaultBatch,
		private: Private(cfg.Never...),
		nudge:   map[state.SourceID]chan struct{}{},
		dirty:   map[string]bool{},
		served:  map[state.SourceID]bool{},
	}
	f.hasher = &hasher{Folders: f, wake: make(chan struct{}, 1), queues: map[state.SourceID]*hashQueue{}}
	return f
}

// Changed marks a file as modified and schedules a scan of its folder.
func (f *Folders) Changed(path string) {
	for s := range f.cfg.State.View().SourcesOf(f.cfg.Node) {
		if inside(path, s.Dir) {
			f.mu.Lock()
			f.dirty[path] = true
			f.mu.Unlock()
			f.scheduleScan(s.ID)
		}
	}
}

// takeDirty reports whether a file was marked as modified, and clears the mark.
func (f *Folders) takeDirty(path string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	is := f.dirty[path]
	delete(f.dirty, path)
	return is
}

// addDirtyDirs adds the folders of all files marked as modified to dirs, and returns it.
func (f *Folders) addDirtyDirs(dirs map[string]bool) map[string]bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for path := range f.dirty {
		dirs[filepath.Dir(path)] = true
	}
	return dirs
}

// dropDirty clears the modified marks of files that no longer exist.
func (l *scan) dropDirty() {
	l.Folders.mu.Lock()
	defer l.Folders.mu.Unlock()
	for path := range l.dirty {
		in, err := filepath.Rel(l.source.Dir, path)
		if in = filepath.ToSlash(in); err == nil && filepath.IsLocal(in) && l.part.has(in) && l.files[in].Path == "" {
			delete(l.dirty, path)
		}
	}
}

func (f *Folders) scheduleScan(id state.SourceID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	retry.Wake(f.nudge[id]) // does nothing if the folder is not being scanned
}

// inside reports whether path is dir or is below it.
func inside(path, dir string) bool {
	in, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(in)
}

// Run scans the folders that the state assigns to this node, until ctx ends.
func (f *Folders) Run(ctx context.Context) error {
	type reading struct {
		state.Source
		stop context.CancelFunc
	}
	running := map[state.SourceID]reading{}
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { f.hasher.run(ctx) })
	for looked, level := false, 0; ; {
		view := f.cfg.State.View()
		upgraded := view.Level() > level
		level = view.Level()
		if !looked && f.cfg.Ready() == nil { // before that, the state may not list all folders
			looked = true
			for _, r := range f.leftovers() {
				f.serve(r.source.ID, true)
				all.Go(func() { r.drain(ctx) })
			}
			f.mu.Lock()
			f.leftoversLoaded = true
			f.mu.Unlock()
		}
		now := map[state.SourceID]bool{}
		for s := range view.SourcesOf(f.cfg.Node) {
			now[s.ID] = true
			if r, known := running[s.ID]; known {
				if s.ScanAsked > r.ScanAsked || upgraded {
					running[s.ID] = reading{*s, r.stop}
					f.scheduleScan(s.ID)
				}
				continue
			}
			under, stop := context.WithCancel(ctx)
			running[s.ID] = reading{*s, stop}
			nudge := make(chan struct{}, 1)
			f.mu.Lock()
			f.nudge[s.ID] = nudge
			f.served[s.ID] = true
			f.mu.Unlock()
			source := *s
			all.Go(func() { f.scanLoop(under, source, nudge).drain(ctx) })
			all.Go(func() {
				(&replacer{Folders: f, source: source.ID, log: f.cfg.Logger.With("folder", source.Dir)}).run(under)
			})
		}
		for id, r := range running {
			if !now[id] {
				r.stop()
				delete(running, id)
				f.mu.Lock()
				delete(f.nudge, id)
				f.mu.Unlock()
			}
		}
		if !retry.Sleep(ctx, statePause) { // throttle: the state changes constantly, its folders rarely
			return ctx.Err()
		}
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

const statePause = 20 * time.Millisecond

// A folder that reported changes is scanned once nothing has changed for [quietPeriod]. While many files
// are being copied, it is scanned at intervals of [busyInterval], or up to [maxBusyInterval] if scans are slow.
const (
	quietPeriod     = 200 * time.Millisecond
	busyInterval    = 700 * time.Millisecond
	maxBusyInterval = 5 * time.Second
)

// hashInterval is the least time between two commits of a folder's hashes.
const hashInterval = 500 * time.Millisecond

// retryDelay is the delay before a failed scan is retried.
const retryDelay = time.Minute

// retryAfter returns the delay before a scan that failed with err is retried. It is shorter if the
// mesh had no leader, so that a long first scan resumes soon.
func retryAfter(err error) time.Duration {
	if errors.Is(err, state.ErrNoLeader) {
		return settleTime
	}
	return retryDelay
}

// scanLoop scans one folder repeatedly until ctx ends: all of it at regular intervals, and the changed
// parts in between.
func (f *Folders) scanLoop(ctx context.Context, s state.Source, nudge chan struct{}) *scanner {
	log := f.cfg.Logger.With("folder", s.Dir)
	r := &scanner{Folders: f, source: s, log: log, file: filepath.Join(f.cfg.Dir, string(s.ID)+journalExt)}
	r.load()
	r.events = watch(f.cfg.Watch, log)
	defer r.events.close()
	r.hashed = f.hasher.ready(s.ID)
	defer f.hasher.remove(s.ID)
	var whole time.Time // time of the last full scan
	level := 0          // format level at that time; a new one may need more about each file
	for ctx.Err() == nil {
		var wait time.Duration
		began := time.Now()
		if err := f.cfg.Ready(); err != nil {
			wait = time.Second
		} else {
			changed, written, lost := r.events.take()
			r.written = written
			part := r.affected(f.addDirtyDirs(changed))
			now, _ := f.cfg.State.View().Source(s.ID)
			if r.asked = now.ScanAsked; r.asked != 0 || lost || r.dirs == nil || time.Since(whole) >= f.cfg.Every || level < f.cfg.State.View().Level() {
				part = nil
			}
			if part == nil {
				whole, level = time.Now(), f.cfg.State.View().Level()
			}
			next, err := r.scan(ctx, part)
			if ctx.Err() != nil {
				break
			}
			r.queueUnhashed()
			wait = max(time.Until(whole.Add(f.cfg.Every)), 0)
			if err != nil {
				log.Warn("folder scan failed; will retry", "err", err)
				r.dirs, next = nil, retryAfter(err)
			}
			if next > 0 {
				wait = min(wait, next)
			}
		}
		if !r.waitForScan(ctx, wait, min(max(busyInterval, 4*time.Since(began)), maxBusyInterval), nudge) {
			break
		}
	}
	return r
}

// watched returns the folders to watch for changes.
func (r *scanner) watched() map[string]bool {
	all := make(map[string]bool, len(r.dirs))
	for in := range r.dirs {
		all[r.at(in)] = true
	}
	return all
}

// waitForScan waits until the next scan is due: wait has passed, a scan was requested, or changes were
// reported and have paused. While changes continue, it waits for at most patience. It returns false
// if ctx ends. Meanwhile it records hashes.
func (r *scanner) waitForScan(ctx context.Context, wait, patience time.Duration, nudge <-chan struct{}) bool {
	due, latest := time.NewTimer(wait), time.Time{}
	defer due.Stop()
	hashes := r.hashed
	var rested, retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return false
		case <-due.C:
			return true
		case <-hashes:
			if err := r.recordHashes(ctx); err != nil && ctx.Err() == nil {
				r.log.Warn("cannot record hashes; will retry", "err", err)
				r.dirs, retry = nil, cmp.Or(retry, time.After(retryAfter(err)))
			}
			hashes, rested = nil, time.After(hashInterval)
			continue
		case <-rested:
			hashes = r.hashed
			continue
		case <-retry:
			return true
		case <-r.events.changed:
		case <-nudge:
			if now, _ := r.cfg.State.View().Source(r.source.ID); now.ScanAsked > r.asked {
				return true
			}
		}
		if latest.IsZero() {
			latest = time.Now().Add(patience)
		}
		due.Reset(min(quietPeriod, wait, time.Until(latest)))
	}
}
