package folders

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/filefilter"
)

const (
	defaultBatch = 1000     // files per batch
	maxReaders   = 8        // files read concurrently
	maxImports   = 16       // files added to the library concurrently; the log writes them together
	large        = 64 << 20 // files of this size or more are added only [readers] at a time, because probing may copy them
)

func readers() int { return min(max(2, runtime.GOMAXPROCS(0)), maxReaders) }

// A candidate is a new or modified file.
type candidate struct {
	filefilter.File
	known   *cacheEntry // nil if the file must be read
	mayWait bool        // see [scan.mayWait]

	recording string             // path of the recording that this sidecar file follows: see [scan.splitSidecars]
	replaces  *state.Predecessor // see [scan.matchReplaced]

	read chan struct{} // closed when known and the fields below are set
	err  error
}

// importFiles imports every file that is not an item yet or has changed.
func (l *scan) importFiles(ctx context.Context) error {
	todo, unsettled := l.candidates()
	if len(todo) > 0 {
		defer l.hasher.yield()()
	}
	before := len(l.refused)
	l.toRead, l.reportedAt, l.savedAt = len(todo), time.Now(), time.Now()
	todo, err := l.matchContent(ctx, todo, unsettled)
	if err != nil {
		return err
	}
	todo = l.matchReplaced(todo)
	first, later := l.splitSidecars(todo, unsettled)
	for _, files := range [][]*candidate{first, later} {
		if err := l.inBatches(files, func(some []*candidate) error { return l.importBatch(ctx, some) }); err != nil {
			return err
		}
	}
	slices.SortStableFunc(l.refused[before:], func(a, b refusal) int { return strings.Compare(a.in, b.in) })
	l.gone = slices.DeleteFunc(l.gone, func(m *state.Media) bool { return l.moved[m.ID] })
	now := l.cfg.State.View()
	for _, c := range todo {
		if old := l.items[c.In]; old != nil {
			if m, _ := now.File(old.ID); m.Displaced {
				l.gone = append(l.gone, &m)
			}
		}
	}
	return nil
}

// candidates returns the files to import, the large ones last, and the changed files that cannot be read yet.
func (l *scan) candidates() (todo []*candidate, unsettled []string) {
	var changed []string
	for _, in := range slices.Sorted(maps.Keys(l.files)) {
		f, now := l.files[in], inplace.StampOf(l.files[in].Info)
		if old := l.cache.Files[in]; old != nil {
			old.unreachable = false
		}
		k := l.unchanged(f, now)
		switch {
		case k != nil && l.upToDate(f, k):
			continue
		case k == nil && time.Since(now.Written).Abs() < settleTime && !l.written[f.Path]:
			l.tryAfter(settleTime, in)
			unsettled = append(unsettled, in)
		case l.awaitsHash(f):
			l.retryLater(f, state.ErrAwaitsHash.Error())
		default:
			todo = append(todo, &candidate{File: f, known: k, read: make(chan struct{})})
		}
		changed = append(changed, in)
	}
	if slices.ContainsFunc(todo, func(c *candidate) bool { return l.isLong(c.File) }) {
		l.findLookalikes(changed)
	}
	for _, c := range todo {
		old := l.cache.Files[c.In]
		hidden := c.known == nil && old != nil && old.Same(inplace.StampOf(c.Info)) // it has changed, but not its identity
		if c.mayWait = !hidden && l.mayWait(c.File); c.known != nil && c.known.unhashed() && !c.mayWait {
			c.known = nil
		}
	}
	slices.SortStableFunc(todo, func(a, b *candidate) int { return cmp.Compare(min(a.Size/large, 1), min(b.Size/large, 1)) })
	return todo, unsettled
}

// awaitsHash reports whether a new file may be one that another folder has listed, but not hashed yet.
func (l *scan) awaitsHash(f filefilter.File) bool {
	if l.items[f.In] != nil {
		return false
	}
	there, _ := l.view.FileAt(l.source.Owner, path.Join(l.source.As, f.In))
	return there.Source != l.source.ID && there.Content.Blob.Size == f.Size && l.view.AwaitsHash(&there)
}

// inBatches calls do for each batch of files.
func (l *scan) inBatches(todo []*candidate, do func([]*candidate) error) error {
	for some := range slices.Chunk(todo, l.batch) {
		if err := do(some); err != nil {
			return errors.Join(err, l.save())
		}
	}
	return nil
}

// readAll reads files without importing them, and returns those that need an import.
func (l *scan) readAll(ctx context.Context, todo []*candidate) (left []*candidate, err error) {
	err = l.inBatches(todo, func(some []*candidate) error {
		return l.readBatch(ctx, some, func(c *candidate) {
			left = append(left, &candidate{File: c.File, known: c.known, read: make(chan struct{})})
		})
	})
	return left, err
}

// readBatch reads files in parallel, and calls each in order for those that need an import.
func (l *scan) readBatch(ctx context.Context, some []*candidate, each func(*candidate)) error {
	var all sync.WaitGroup
	defer all.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	l.startReaders(ctx, some, &all)
	for _, c := range some {
		if l.await(ctx, c); ctx.Err() != nil {
			return ctx.Err()
		}
		if errors.Is(c.err, inplace.ErrChanging) || errors.Is(c.err, inplace.ErrPrivate) || errors.Is(c.err, fs.ErrNotExist) {
			l.tryAfter(settleTime, c.In)
			continue
		}
		if c.err != nil {
			return fmt.Errorf("read %s: %w", c.In, c.err)
		}
		if l.cache.Files[c.In] != c.known {
			l.keep(c.In, c.known, time.Now())
			if err := l.saveIfDue(); err != nil {
				return err
			}
			if l.upToDate(c.File, c.known) {
				continue
			}
		}
		each(c)
	}
	return nil
}

// saveInterval is how much of a scan a power cut may undo.
const saveInterval = 5 * time.Second

func (l *scan) saveIfDue() error {
	if time.Since(l.savedAt) < saveInterval {
		return nil
	}
	l.savedAt = time.Now()
	return l.save()
}

// importBatch reads a batch of files and adds them to the library, both in parallel. Files only wait
// for each other where the order matters, so the result equals that of a sequential import.
func (l *scan) importBatch(ctx context.Context, some []*candidate) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var all sync.WaitGroup
	small, big := make(chan struct{}, maxImports), make(chan struct{}, readers())
	order := order{}
	err := l.readBatch(ctx, some, func(c *candidate) {
		place := small
		if c.Size >= large {
			place = big
		}
		place <- struct{}{}
		earlier, done := order.next(l.conflictKeys(c)...)
		all.Go(func() {
			defer func() { close(done); <-place }()
			for _, other := range earlier {
				<-other
			}
			if ctx.Err() != nil {
				return
			}
			if err := l.importFile(ctx, c); err != nil {
				stop(fmt.Errorf("add %s: %w", c.In, err))
			}
		})
	})
	if err != nil {
		stop(err)
	}
	all.Wait()
	return context.Cause(ctx)
}

// progressInterval is the interval at which a long scan reports its progress.
const progressInterval = time.Second

// await waits until the file is read, and reports the progress meanwhile.
func (l *scan) await(ctx context.Context, c *candidate) {
	defer func() { l.done = min(l.done+1, l.toRead) }()
	select {
	case <-c.read:
		if time.Since(l.reportedAt) < progressInterval {
			return
		}
	case <-time.After(progressInterval - time.Since(l.reportedAt)):
	}
	l.reportedAt = time.Now()
	if _, err := l.cfg.Proposer.Propose(ctx, state.NoteScan{ID: l.source.ID, Read: l.done, ToRead: l.toRead}); err != nil {
		l.log.Debug("the progress of a scan was not recorded", "err", err)
	}
	<-c.read
}

// startReaders starts goroutines that read the unread candidates in order.
func (l *scan) startReaders(ctx context.Context, some []*candidate, all *sync.WaitGroup) {
	unread := make(chan *candidate, len(some))
	for _, c := range some {
		if c.known == nil {
			unread <- c
		} else {
			close(c.read)
		}
	}
	close(unread)
	for range min(readers(), len(unread)) {
		all.Go(func() {
			for c := range unread {
				if c.err = ctx.Err(); c.err == nil {
					c.err = l.examine(ctx, c)
				}
				close(c.read)
			}
		})
	}
}

// number matches the suffix that the library appends to a duplicate name.
var number = regexp.MustCompile(` \(\d+\)`)

// isNumbered reports whether the library path at is plain with a number in the file's name.
func isNumbered(at, plain string) bool {
	return len(at) > len(plain) && path.Dir(at) == path.Dir(plain) && number.ReplaceAllString(at, "") == number.ReplaceAllString(plain, "")
}

// conflictKeys returns keys for everything that importing a file may depend on or change: items that
// have or had the same bytes, and items with the same name, because later ones get a number.
func (l *scan) conflictKeys(c *candidate) []any {
	name := state.Folded(number.ReplaceAllString(path.Base(c.In), ""))
	all := []any{c.known.blob.SHA256, path.Join(path.Dir(c.In), name)}
	if !c.Beside {
		all = append(all, "/"+name) // media names are unique across the whole library
	}
	if item := l.items[c.In]; item != nil {
		all = append(all, item.Content.Blob.SHA256)
	}
	if other := l.others[c.In]; other != nil {
		all = append(all, other.SHA256)
	}
	return all
}

// An order serializes imports that conflict. It maps each key to a channel that is closed when the
// latest file with that key has been added.
type order map[any]chan struct{}

// next returns the channels that a file must wait for, and one to close once it has been added.
func (o order) next(concerns ...any) (earlier []chan struct{}, done chan struct{}) {
	done = make(chan struct{})
	for _, x := range concerns {
		if before := o[x]; before != nil && before != done {
			earlier = append(earlier, before)
		}
		o[x] = done
	}
	return earlier, done
}

// upToDate reports whether a file needs no import, because the library has this version or has rejected
// it.
func (l *scan) upToDate(f filefilter.File, k *cacheEntry) bool {
	item, other := l.items[f.In], l.others[f.In]
	has := func(sha blobs.Ref) bool {
		if k.first != nil && sha == *k.first {
			l.hashes = append(l.hashes, k.result(f.In))
			return true
		}
		return sha == k.blob.SHA256
	}
	switch {
	case item != nil && has(item.Content.Blob.SHA256):
		if item.MissingAt != 0 {
			l.markReappeared(item.ID)
		}
		if item.Recording == 0 && !f.Beside && l.view.Level() >= state.DurableLevel {
			l.unsampled = append(l.unsampled, f.In)
		}
		if item.In == "" {
			l.named = append(l.named, state.Placement{ID: item.ID, In: f.In})
		}
	case other != nil && has(other.SHA256):
	case k.Refused != "":
		l.refuseFile(f.In, k.Refused)
	default:
		return false
	}
	return true
}

// read hashes a file and returns its manifest and stamp.
func (r *scanner) read(ctx context.Context, path string) (m blobs.Manifest, as inplace.Stamp, err error) {
	f, err := inplace.Open(path, r.private)
	if err != nil {
		return m, as, err
	}
	defer f.Close()
	return inplace.Read(ctx, f, io.Discard)
}

// unchanged returns the entry of a file that is unchanged since it was last read, or nil.
func (l *scan) unchanged(f filefilter.File, now inplace.Stamp) *cacheEntry {
	k := l.cache.Files[f.In]
	if k == nil || l.takeDirty(f.Path) || l.written[f.Path] {
		return nil
	}
	if k.Same(now) {
		return k
	}
	m, err := k.Manifest()
	if err != nil || !k.Same(inplace.Stamp{Size: now.Size, Written: now.Written}) {
		return nil
	}
	timed := hashedEntry(now, m) // the entry is from a version that did not store the change time
	timed.Refused, timed.Recording = k.Refused, k.Recording
	l.keep(f.In, timed, time.Time{})
	return timed
}

// tryAfter schedules another scan of the file's folder after at most wait.
func (l *scan) tryAfter(wait time.Duration, in string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.retry[path.Dir(in)] = true
	if l.next == 0 || wait < l.next {
		l.next = wait
	}
}

// refuseFile records that a file was not imported, and why.
func (l *scan) refuseFile(in, why string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused = append(l.refused, refusal{in, why})
}

// markReappeared records that the file of a missing item has reappeared.
func (l *scan) markReappeared(id state.MediaID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.back = append(l.back, id)
}
