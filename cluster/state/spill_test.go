package state

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"malla/cluster/spill"
)

// smallBlocks has records leave memory after a few of them.
func smallBlocks(t *testing.T) {
	before := blockSize
	blockSize = 4 << 10
	t.Cleanup(func() { blockSize = before })
}

// TestJobsStayInMemoryWhileTheDiskTakesNone, and leave it when it does again.
func TestJobsStayInMemoryWhileTheDiskTakesNone(t *testing.T) {
	smallBlocks(t)
	disk, err := spill.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	l, tries := &large{s: New()}, 0
	l.s.Spill(func(text []byte) (io.ReaderAt, error) {
		if tries++; tries <= 5 {
			return nil, errors.New("no space left on device")
		}
		return disk.Keep(text)
	}, func(err error) { t.Error(err) })
	l.grow(t, 100, 100)
	healthy, blocks := &large{s: New()}, 0
	healthy.s.Spill(func(text []byte) (io.ReaderAt, error) {
		blocks++
		return disk.Keep(text)
	}, func(err error) { t.Error(err) })
	healthy.grow(t, 100, 100)
	if tries < 10 || tries-5 != blocks {
		t.Errorf("got %d blocks on disk after five failures, want all %d, and at least five", tries-5, blocks)
	}
	if !bytes.Equal(written(t, l.s.Snapshot()), written(t, grow(t, 100, 100).s.Snapshot())) {
		t.Error("other jobs came back")
	}
}

// TestSpillStopsOnADamagedJob: the node stops instead.
func TestSpillStopsOnADamagedJob(t *testing.T) {
	smallBlocks(t)
	for what, read := range map[string]func(*View){
		"one":        func(v *View) { v.Job(JobID(id("j", 1))) },
		"a list":     func(v *View) { collect(v.JobsOf(UserID(id("u", 1)))) },
		"a snapshot": func(v *View) { v.Snapshot().Write(io.Discard) },
	} {
		t.Run(what, func(t *testing.T) {
			l, told := &large{s: New()}, make(chan error, 1)
			var disk [][]byte
			l.s.Spill(func(text []byte) (io.ReaderAt, error) {
				disk = append(disk, text)
				return bytes.NewReader(text), nil
			}, func(err error) { told <- err })
			l.grow(t, 100, 100)
			for _, text := range disk {
				for i := 100; i < len(text); i += 200 {
					text[i] ^= 1
				}
			}
			answered, ended := false, make(chan struct{})
			go func() {
				defer close(ended)
				read(l.s.View())
				answered = true
			}()
			<-ended
			if answered {
				t.Fatal("there was an answer")
			}
			if err := <-told; err == nil {
				t.Error("nobody was told why")
			}
		})
	}
}
