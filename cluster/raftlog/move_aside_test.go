package raftlog

import (
	"context"
	"errors"
	"os/exec"
	"sync"
	"testing"
)

// A node starts programs such as FFmpeg at any time. Each has a copy of the node's open files for a
// moment, and with them their locks.
func TestLockIsFreeAtOnceWhileProgramsStart(t *testing.T) {
	program, err := exec.LookPath("true")
	if err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	if err := openLog(t, dir).Close(); err != nil {
		t.Fatal(err)
	}
	for name, before := range map[string]func() error{
		"Lock":      func() error { return nil },
		"Unused":    func() error { _, err := Unused(dir); return err },
		"LastEntry": func() error { _, _, err := LastEntry(dir); return err },
		"checks":    func() error { _, _, err := checkEntries(File(dir)); return errors.Join(err, checkPages(File(dir))) },
	} {
		t.Run(name, func(t *testing.T) {
			var starter sync.WaitGroup
			defer starter.Wait()
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			starter.Go(func() {
				defer stop()
				for i := 0; i < 30 && ctx.Err() == nil; i++ {
					if err := exec.Command(program).Run(); err != nil {
						t.Error(err)
					}
				}
			})
			for ctx.Err() == nil {
				if err := before(); err != nil {
					t.Fatal(err)
				}
				release, err := Lock(dir)
				if err == nil {
					err = release()
				}
				if err != nil {
					t.Fatalf("got %v, want the lock", err)
				}
			}
		})
	}
}
