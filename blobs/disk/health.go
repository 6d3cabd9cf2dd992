package disk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/files"
	"malla/blobs/retry"
)

const (
	probeEvery       = 30 * time.Second // while the disk works
	probeBrokenEvery = 5 * time.Second  // while it is broken

	busyFor = 10 * time.Minute // how long probing continues after a write; after that the disk may spin down
)

// health tracks whether the disk works and which chunks were damaged.
type health struct {
	mu         sync.Mutex             // guards the fields below
	cause      error                  // nil while it works
	since      time.Time              // time of the first failure
	probed     time.Time              // time of the last retry after that
	wrote      time.Time              // last change to a directory, not counting probes
	unrepaired map[blobs.Ref]struct{} // found damaged and not yet stored again
	damaged    int64
	healed     int64
}

// Broken returns when and why the disk stopped working. The error is nil while it works. A disk
// counts as broken from the first write or fsync that fails with an I/O or read-only error until a
// probe succeeds. After a failed read a probe decides, because one bad sector does not mean that
// the disk is broken.
func (s *Store) Broken() (since time.Time, cause error) {
	s.health.mu.Lock()
	defer s.health.mu.Unlock()
	return s.health.since, s.health.cause
}

// Damage returns how many chunks were found damaged since the store was opened, and how many of
// those were stored again.
func (s *Store) Damage() (found, healed int64) {
	s.health.mu.Lock()
	defer s.health.mu.Unlock()
	return s.health.damaged, s.health.healed
}

// written records that the disk is in use.
func (h *health) written() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.wrote = time.Now()
}

func (h *health) busy(now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return now.Sub(h.wrote) < busyFor
}

func (h *health) markDamaged(ref blobs.Ref) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, known := h.unrepaired[ref]; known {
		return // it could not be quarantined and was read again
	}
	h.damaged++
	h.unrepaired[ref] = struct{}{}
}

func (h *health) markStored(ref blobs.Ref) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, hurt := h.unrepaired[ref]; hurt {
		h.healed++
		delete(h.unrepaired, ref)
	}
}

// fault classifies err with [blobs.DiskError] and records it if the disk is broken.
func (s *Store) fault(err error) error {
	err = blobs.DiskError(err)
	if errors.Is(err, blobs.ErrBroken) {
		s.fail(err)
	}
	return err
}

func (s *Store) fail(cause error) {
	h := &s.health
	h.mu.Lock()
	first := h.cause == nil
	if first {
		h.since, h.probed = time.Now(), time.Now()
	}
	h.cause = cause
	h.mu.Unlock()
	if first {
		s.log.Error("the disk is failing: no new chunks are stored on it", "dir", s.dir, "err", cause)
	}
}

// checkHealth returns [blobs.ErrBroken] while the disk is broken, and nil otherwise. It first probes a
// broken disk that has not been probed recently.
func (s *Store) checkHealth() error {
	h := &s.health
	h.mu.Lock()
	cause := h.cause
	try := cause != nil && time.Since(h.probed) >= probeBrokenEvery
	if try {
		h.probed = time.Now()
	}
	h.mu.Unlock()
	if try {
		s.Probe() // logs and records the result
		_, cause = s.Broken()
	}
	return cause
}

// Probe tests the disk by writing, syncing and removing a small file, and updates what
// [Store.Broken] returns. A full disk counts as working. If the process or machine has run out of
// another resource, the error is not [blobs.ErrBroken] and the disk's status does not change.
func (s *Store) Probe() error {
	err := s.tryWrite()
	if errors.Is(err, blobs.ErrFull) {
		err = nil
	}
	if files.IsResourceShortage(err) {
		return fmt.Errorf("probe the disk: %w", err)
	}
	if err != nil {
		err = fmt.Errorf("%w: %w", blobs.ErrBroken, err)
		s.fail(err)
		return err
	}
	h := &s.health
	h.mu.Lock()
	before, since := h.cause, h.since
	h.cause, h.since = nil, time.Time{}
	h.mu.Unlock()
	if before != nil {
		s.log.Warn("the disk works again", "dir", s.dir, "after", time.Since(since).Round(time.Second), "was", before)
	}
	return nil
}

func (s *Store) tryWrite() (err error) {
	if err := s.checkDir(); err != nil {
		return err
	}
	f, err := os.CreateTemp(s.staging(), "probe-*")
	if err != nil {
		return blobs.DirError(err)
	}
	defer func() { err = blobs.DiskError(errors.Join(err, f.Close(), os.Remove(f.Name()))) }()
	if _, err := f.WriteString("does the disk take this?\n"); err != nil {
		return err
	}
	return s.sync(f)
}

// Watch probes the disk until ctx is done and returns ctx's error. This detects a read-only disk
// before it is needed, and puts a recovered disk back into use. An idle disk is checked without
// writing, so that it can spin down. Watch also cleans up the quarantine.
func (s *Store) Watch(ctx context.Context) error {
	s.health.written()
	cleared := time.Time{}
	probed := time.Now()
	for now := range retry.Ticks(ctx, probeBrokenEvery) {
		if now.Sub(cleared) >= clearEvery {
			if err := s.clearQuarantine(ctx, now); err != nil {
				s.log.Info("could not remove old corrupt chunks", "err", err)
			}
			cleared = now
		}
		_, cause := s.Broken()
		switch {
		case cause != nil, s.health.busy(now) && now.Sub(probed) >= probeEvery:
			s.Probe() // logs and records the result
			probed = now
		default:
			s.fault(errors.Join(s.checkDir(), blobs.DirError(files.Writable(s.staging()))))
		}
	}
	return ctx.Err()
}
