package upload

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs"
)

// How long an upload is kept after its last activity.
const (
	keepImported   = time.Hour // after the import, so that a client that missed the last response can ask again
	keepUnfinished = 24 * time.Hour
	keepComplete   = 30 * 24 * time.Hour // it can be imported without its client
)

// Expires returns when the upload expires unless it continues.
func (i Info) Expires() time.Time {
	switch {
	case i.Named != Named{}:
		return i.Updated.Add(keepImported)
	case i.AwaitsImport():
		return i.Updated.Add(keepComplete)
	}
	return i.Updated.Add(keepUnfinished)
}

// AwaitsImport reports whether the upload is a complete file that has not been imported into the
// library yet.
func (i Info) AwaitsImport() bool {
	return i.Owner != "" && i.Complete() && i.Concat != Partial && i.Named == Named{}
}

// Expired reports whether a node with the given uptime should remove the upload. A complete upload
// is kept until the node has run for a day, because the whole mesh may have been off. A waiting
// upload never expires.
func (i Info) Expired(now time.Time, uptime time.Duration) bool {
	return !i.Waits() && i.Expires().Before(now) && (!i.AwaitsImport() || uptime > keepUnfinished)
}

// Run removes expired uploads until ctx is done, and returns ctx's error.
func (s *Store) Run(ctx context.Context) error {
	started, tick := time.Now(), time.NewTicker(10*time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case now := <-tick.C:
			if n := s.Expire(now, now.Sub(started)); n > 0 {
				s.cfg.Logger.Info("uploads expired", "count", n)
			}
		}
	}
}

// Expire removes expired uploads from this disk and returns their number. It leaves their chunks to
// the garbage collector, because another node may have finished the upload.
func (s *Store) Expire(now time.Time, uptime time.Duration) (n int) {
	entries, _ := os.ReadDir(s.cfg.Dir) // on failure, the next call tries again
	for _, e := range entries {
		id, _, _ := strings.Cut(e.Name(), ".")
		_, unknown := s.get(id) // retries journals that were unreadable
		if errors.Is(unknown, blobs.ErrUnavailable) && uptime <= keepComplete {
			continue // it may be a waiting upload, and readable again soon
		}
		if info, err := e.Info(); unknown != nil && err == nil && now.Sub(info.ModTime()) > keepComplete {
			os.RemoveAll(filepath.Join(s.cfg.Dir, e.Name()))
		}
	}
	for _, u := range s.all() {
		if !u.info().Expired(now, uptime) {
			continue
		}
		if err := s.Forget(u.id); err != nil {
			s.cfg.Logger.Warn("could not remove an expired upload", "upload", u.id, "err", err)
			continue
		}
		n++
	}
	return n
}
