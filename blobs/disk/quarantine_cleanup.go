package disk

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
	"malla/blobs/files"
)

// clearEvery is how often the quarantine is cleaned up.
const clearEvery = 24 * time.Hour

// clearQuarantine removes quarantined files that exceed the retention limits of package files, but
// only if the store has an intact copy of the chunk again. Otherwise the file may be all that is
// left of the chunk.
func (s *Store) clearQuarantine(ctx context.Context, now time.Time) error {
	entries, err := os.ReadDir(s.quarantineDir())
	if err != nil {
		return err
	}
	var all []files.Kept
	for _, e := range entries {
		_, nanos, _ := strings.Cut(e.Name(), ".")
		since, err := strconv.ParseInt(nanos, 10, 64)
		info, gone := e.Info()
		if err == nil && gone == nil {
			all = append(all, files.Kept{Path: filepath.Join(s.quarantineDir(), e.Name()), Since: time.Unix(0, since), Bytes: info.Size()})
		}
	}
	for _, k := range files.Expired(all, now) {
		name, _, _ := strings.Cut(filepath.Base(k.Path), ".")
		ref, err := blobs.ParseRef(name)
		if err != nil {
			continue
		}
		if _, err := s.Scrub(ctx, ref, func(int) error { return ctx.Err() }); err != nil {
			continue
		}
		if err := os.Remove(k.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return s.fault(err)
		}
		s.log.Info("removed an old corrupt copy of an intact chunk", "ref", ref.String())
	}
	return nil
}

// clearCopies removes the quarantined files of a chunk that this node no longer needs.
func (s *Store) clearCopies(ref blobs.Ref) error {
	copies, err := filepath.Glob(filepath.Join(s.quarantineDir(), ref.String()+".*"))
	for _, path := range copies {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}
