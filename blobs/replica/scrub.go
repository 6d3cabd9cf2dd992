package replica

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
)

const (
	saveEvery       = time.Minute // how often the scrub progress is saved
	brokenDiskPause = time.Minute // delay before a broken disk is retried
	slackPercent    = 10          // percent of ScrubEvery kept in reserve for delays
	batchesPerPass  = 30          // batches per pass; the disk may spin down between them
)

// scrub verifies every chunk on this disk, in repeated passes. A chunk's turn depends only on its
// ref. Refs are uniformly distributed, so going through them in order spreads the reads over the
// whole period without keeping a list. About a day's worth of chunks is read in one batch. If the
// scrub is behind, because the node was off or the disk is large, it runs at ScrubRate.
type scrub struct {
	r *Replica

	mu     sync.Mutex // guards the fields below
	at     cursor
	status ScrubStatus

	saved time.Time // when at was last saved; used only by Scrub
	read  time.Time // when a chunk was last read; used only by Scrub
}

// cursor is the scrub progress, stored as JSON in the ScrubFile.
type cursor struct {
	Started  time.Time `json:"started"`           // start of the current pass
	After    blobs.Ref `json:"after"`             // the last ref that is done; zero at the start
	Finished time.Time `json:"finished,omitzero"` // end of the previous pass
}

// ScrubStatus is the progress of scrubbing, with totals since this node started.
type ScrubStatus struct {
	Off      bool
	Started  time.Time // start of the current pass; zero before the first
	Done     float64   // progress of that pass, 0 to 1
	Finished time.Time // end of the last complete pass; zero if there was none
	Chunks   int64     // chunks read
	Bytes    int64     // their total size
	Damaged  int64     // how many of them were damaged
	Late     bool      // behind schedule and limited by ScrubRate
}

func newScrub(r *Replica) *scrub { return &scrub{r: r} }

func (s *scrub) currentStatus() ScrubStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.status
	st.Off = s.r.cfg.ScrubEvery < 0
	st.Started, st.Finished, st.Done = s.at.Started, s.at.Finished, position(s.at.After)
	return st
}

func (s *scrub) change(f func(at *cursor, st *ScrubStatus)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.at, &s.status)
}

// Scrub verifies every chunk on this disk once per ScrubEvery until ctx is done, and returns ctx's
// error. Run replaces damaged chunks right away with copies from other nodes.
func (r *Replica) Scrub(ctx context.Context) error {
	s := r.scrub
	if r.cfg.ScrubEvery < 0 {
		<-ctx.Done()
		return ctx.Err()
	}
	s.load()
	defer s.save()
	for {
		if err := s.pass(ctx); err != nil {
			return err
		}
	}
}

// pass finishes the current pass and sets up the next one.
func (s *scrub) pass(ctx context.Context) error {
	at := s.at // only this goroutine changes it
	for first := int(at.After[0]); first < 256; first++ {
		if err := s.wait(ctx, blobs.Ref{byte(first)}); err != nil {
			return err
		}
		var refs []blobs.Ref
		err := s.r.cfg.Local.In(ctx, byte(first), func(ref blobs.Ref, _ int64, _ time.Time) error {
			if compareRefs(ref, at.After) > 0 {
				refs = append(refs, ref)
			}
			return nil
		})
		if err != nil && ctx.Err() == nil {
			s.r.cfg.Logger.Warn("scrub could not list chunks, retrying later", "err", err)
			if !retry.Sleep(ctx, brokenDiskPause) {
				return ctx.Err()
			}
			first--
			continue
		}
		for _, ref := range refs {
			if err := s.verifyChunk(ctx, ref); err != nil {
				return err
			}
		}
		s.change(func(at *cursor, _ *ScrubStatus) { at.After = lastOf(byte(first)) })
	}
	s.change(func(at *cursor, st *ScrubStatus) {
		*at = cursor{Started: time.Now(), Finished: time.Now()}
		st.Late = false
	})
	s.save()
	st := s.currentStatus()
	s.r.cfg.Logger.Info("scrub finished: checked every chunk on this disk", "began", at.Started, "chunks", st.Chunks, "corrupt", st.Damaged)
	return ctx.Err()
}

// verifyChunk verifies the chunk when it is due. It returns only ctx's error.
func (s *scrub) verifyChunk(ctx context.Context, ref blobs.Ref) error {
	if err := s.wait(ctx, ref); err != nil {
		return err
	}
	for {
		start, read := time.Now(), int64(0)
		size, err := s.r.cfg.Local.Scrub(ctx, ref, func(n int) error {
			read += int64(n)
			due := time.Duration(float64(read) / float64(s.r.cfg.ScrubRate) * float64(time.Second))
			if ahead := due - time.Since(start); ahead > 10*time.Millisecond {
				retry.Sleep(ctx, ahead)
				return ctx.Err()
			}
			return nil
		})
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, blobs.ErrBroken):
			// This says nothing about the chunk, and the store has logged it.
			if !retry.Sleep(ctx, brokenDiskPause) {
				return ctx.Err()
			}
			continue
		case errors.Is(err, blobs.ErrCorrupt):
			s.r.noteDamage(ref, err)
			s.change(func(_ *cursor, st *ScrubStatus) { st.Damaged++ })
		case err != nil && !errors.Is(err, blobs.ErrNotFound):
			s.r.cfg.Logger.Warn("could not scrub a chunk", "ref", ref.String(), "err", err)
		}
		s.change(func(at *cursor, st *ScrubStatus) {
			at.After = ref
			if !errors.Is(err, blobs.ErrNotFound) {
				st.Chunks++
				st.Bytes += size
			}
		})
		if s.read = time.Now(); s.read.Sub(s.saved) > saveEvery {
			s.save()
		}
		return nil
	}
}

// wait sleeps until ref is due.
func (s *scrub) wait(ctx context.Context, ref blobs.Ref) error {
	pass := float64(s.r.cfg.ScrubEvery) * (100 - slackPercent) / 100
	if now := time.Now(); s.at.Started.After(now) { // the clock was set back; do not postpone the scrub for years
		s.change(func(at *cursor, _ *ScrubStatus) { at.Started = now })
	}
	turn := math.Floor(position(ref)*batchesPerPass) / batchesPerPass
	early := time.Until(s.at.Started.Add(time.Duration(turn * pass)))
	s.change(func(_ *cursor, st *ScrubStatus) { st.Late = early < -time.Duration(pass/batchesPerPass) })
	if early > saveEvery && s.saved.Before(s.read) {
		s.save()
	}
	retry.Sleep(ctx, early)
	return ctx.Err()
}

// lastOf returns the greatest ref that begins with first.
func lastOf(first byte) (ref blobs.Ref) {
	for i := range ref {
		ref[i] = 0xff
	}
	ref[0] = first
	return ref
}

// position returns the position of ref among all possible refs, from 0 to 1.
func position(ref blobs.Ref) float64 {
	return float64(binary.BigEndian.Uint64(ref[:8])) / (1 << 64)
}

// load reads the saved progress. If that fails, the pass starts over.
func (s *scrub) load() {
	var at cursor
	data, err := os.ReadFile(s.r.cfg.ScrubFile)
	if err == nil {
		err = json.Unmarshal(data, &at)
	}
	if err != nil && s.r.cfg.ScrubFile != "" && !errors.Is(err, fs.ErrNotExist) {
		s.r.cfg.Logger.Warn("could not read the scrub position, starting over", "err", err)
	}
	if err != nil || at.Started.IsZero() {
		at.Started, at.After = time.Now(), blobs.Ref{}
	}
	s.change(func(to *cursor, _ *ScrubStatus) { *to = at })
	s.saved = time.Now()
}

// save writes the progress to the ScrubFile.
func (s *scrub) save() {
	s.saved = time.Now()
	if s.r.cfg.ScrubFile == "" {
		return
	}
	if err := s.write(); err != nil {
		s.r.cfg.Logger.Warn("could not save the scrub position", "err", err)
	}
}

func (s *scrub) write() error {
	s.mu.Lock()
	data, err := json.Marshal(s.at)
	s.mu.Unlock()
	if err != nil {
		return err
	}
	fresh := s.r.cfg.ScrubFile + ".new"
	f, err := os.OpenFile(fresh, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", fresh, err)
	}
	return os.Rename(fresh, s.r.cfg.ScrubFile)
}
