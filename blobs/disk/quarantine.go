package disk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/files"
)

// recheckAfter is the minimum time between two reads of a quarantined chunk.
const recheckAfter = time.Hour

// quarantineIndex indexes the quarantined chunks. A chunk that was quarantined during a temporary disk
// failure may be intact, and may be the last copy.
type quarantineIndex struct {
	checking sync.Mutex // held while one of them is read

	mu  sync.Mutex                    // guards the field below
	all map[blobs.Ref]quarantinedFile // chunk -> its newest file in quarantine
}

type quarantinedFile struct {
	name string
	read time.Time // time of the last failed check; zero if that was before this process started
}

func (q *quarantineIndex) put(ref blobs.Ref, s quarantinedFile) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.all[ref] = s
}

func (q *quarantineIndex) forget(ref blobs.Ref) {
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.all, ref)
}

func (q *quarantineIndex) has(ref blobs.Ref) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	_, known := q.all[ref]
	return known
}

// due returns the chunk's file name and whether it is time to check it again.
func (q *quarantineIndex) due(ref blobs.Ref) (name string, due bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	s, known := q.all[ref]
	return s.name, known && time.Since(s.read) >= recheckAfter
}

func (s *Store) quarantineDir() string { return filepath.Join(s.dir, "quarantine") }

// loadQuarantine indexes the files that earlier processes quarantined.
func (s *Store) loadQuarantine() error {
	entries, err := os.ReadDir(s.quarantineDir())
	if err != nil {
		return err
	}
	for _, e := range entries {
		name, _, _ := strings.Cut(e.Name(), ".")
		if ref, err := blobs.ParseRef(name); err == nil {
			s.quarantined.put(ref, quarantinedFile{name: e.Name()})
		}
	}
	return nil
}

// quarantine moves a damaged file to quarantine, unless it has been replaced in the meantime, and
// returns [blobs.ErrCorrupt].
func (s *Store) quarantine(ref blobs.Ref, info os.FileInfo, cause error) error {
	corrupt := fmt.Errorf("%w: %s: %w", blobs.ErrCorrupt, ref.Short(), cause)
	unlock := s.lock(ref)
	now, err := os.Lstat(s.path(ref))
	if err != nil || !os.SameFile(now, info) {
		unlock()
		return corrupt
	}
	s.marks.clear(ref)
	s.verified.forget(ref)
	name := fmt.Sprintf("%s.%d", ref, time.Now().UnixNano())
	err = s.fault(files.Rename(s.path(ref), filepath.Join(s.quarantineDir(), name)))
	if err == nil {
		s.quarantined.put(ref, quarantinedFile{name, time.Now()})
	}
	unlock()
	s.health.markDamaged(ref)
	s.log.Error("corrupt chunk moved to quarantine", "ref", ref.String(), "cause", cause, "err", err)
	return errors.Join(corrupt, err)
}

// recheckQuarantined checks a quarantined chunk again if that is due, and restores it if it is intact.
func (s *Store) recheckQuarantined(ref blobs.Ref) {
	if _, due := s.quarantined.due(ref); !due {
		return
	}
	s.quarantined.checking.Lock()
	defer s.quarantined.checking.Unlock()
	name, due := s.quarantined.due(ref)
	if !due {
		return // another goroutine has just checked it
	}
	err := s.restoreIfIntact(ref, filepath.Join(s.quarantineDir(), name))
	if err != nil {
		s.quarantined.put(ref, quarantinedFile{name, time.Now()})
		s.log.Info("chunk stays in quarantine", "ref", ref.String(), "cause", err)
		return
	}
	s.quarantined.forget(ref)
	s.health.markStored(ref)
	s.log.Warn("quarantined chunk is intact and was restored", "ref", ref.String())
}

// restoreIfIntact durably moves the file back into the store if its hash is correct. Only the directory is
// synced, not the content.
func (s *Store) restoreIfIntact(ref blobs.Ref, path string) error {
	f, err := files.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	forget(f)
	// Ignore the caller's cancellation: other callers need the chunk too.
	wrong, err := s.hash(context.Background(), ref, f, func(int) error { return nil })
	if err := errors.Join(wrong, err); err != nil {
		return err
	}
	defer s.lock(ref)()
	if _, err := os.Lstat(s.path(ref)); err == nil {
		return nil // stored again in the meantime
	}
	if err := s.rename(path, s.path(ref)); err != nil {
		return s.fault(err)
	}
	return s.fault(s.syncDir(s.prefix(ref[0])))
}
