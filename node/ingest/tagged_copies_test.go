package ingest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
)

func TestTaggedCopyOutlastsAReaderThatLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked, leave := context.WithCancel(t.Context())
		ctx, end := withGracePeriod(asked, retagGrace)
		leave()
		time.Sleep(retagGrace - time.Second)
		if ctx.Err() != nil {
			t.Error("it ended with who asked")
		}
		time.Sleep(2 * time.Second)
		if ctx.Err() == nil {
			t.Error("it goes on for ever")
		}
		end()
	})
}

func TestTaggedCopyIsMadeOnceForAllReaders(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		copies := taggedCopies{keep: keepCopy, files: map[copyKey]*taggedCopy{}}
		key := copyKey{edited: "title"}
		made, released := 0, 0
		write := func(c *taggedCopy) error {
			made++
			c.path, c.release = filepath.Join(dir, "copy"), func() { released++ }
			return os.WriteFile(c.path, []byte("sound"), 0o600)
		}
		impatient, leave := context.WithCancel(t.Context())
		readers, done := context.WithCancel(t.Context())
		var all sync.WaitGroup
		all.Go(func() {
			_, err := copies.get(impatient, key, func(*taggedCopy) error { <-impatient.Done(); return errors.New("killed") })
			if err == nil {
				t.Error("who left has the file")
			}
		})
		synctest.Wait()
		for range 3 {
			all.Go(func() {
				f, err := copies.get(readers, key, write)
				if err != nil {
					t.Error(err)
					return
				}
				f.Close()
			})
		}
		synctest.Wait()
		leave()
		all.Wait()
		time.Sleep(2 * keepCopy)
		if made != 1 || released != 0 {
			t.Errorf("made %d times, and released while it was read: %d, want made 1 and released 0", made, released)
		}
		done()
		synctest.Wait()
		time.Sleep(keepCopy + time.Second)
		synctest.Wait()
		if _, err := os.Stat(filepath.Join(dir, "copy")); released != 1 || !errors.Is(err, os.ErrNotExist) || len(copies.files) > 0 {
			t.Errorf("after its time it is released %d times, %v", released, err)
		}

		reading, done := context.WithCancel(t.Context())
		for i := range 2 * maxIdleCopies {
			if _, err := copies.get(reading, copyKey{edited: state.Tags(rune('a' + i))}, func(c *taggedCopy) error { c.size = 1; return nil }); err != nil {
				t.Error(err)
			}
		}
		done()
		if synctest.Wait(); len(copies.files) != maxIdleCopies {
			t.Errorf("%d are kept that nobody reads, want %v", len(copies.files), maxIdleCopies)
		}

		time.Sleep(time.Second)
		large := copyKey{edited: "large"}
		if f, known := copies.open(t.Context(), large); f != nil || known {
			t.Error("a copy is known that nobody has made")
		}
		reading, done = context.WithCancel(t.Context())
		if _, err := copies.get(reading, large, func(c *taggedCopy) error { c.size = maxIdleBytes; return nil }); err != nil {
			t.Error(err)
		}
		if _, known := copies.open(reading, large); !known {
			t.Error("a copy is not known that was made")
		}
		done()
		if synctest.Wait(); len(copies.files) != 1 || copies.files[large] == nil {
			t.Errorf("%d are kept beside a large one", len(copies.files)-1)
		}
	})
}
