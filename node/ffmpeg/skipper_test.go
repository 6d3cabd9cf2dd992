package ffmpeg_test

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"malla/node/ffmpeg"
)

func TestSkipperReadsLikeTheFile(t *testing.T) {
	random, data := rand.New(rand.NewPCG(1, 2)), make([]byte, 3<<20)
	rand.NewChaCha8([32]byte{}).Read(data)
	file := bytes.NewReader(data)
	s, at := ffmpeg.NewSkipper(t.Context(), file, nil), int64(0)
	for range 5000 {
		n := random.IntN(1 << random.IntN(20))
		got, want := make([]byte, n+1), make([]byte, n+1)
		gotN, gotErr := s.ReadAt(got, at)
		wantN, wantErr := file.ReadAt(want, at)
		if gotErr != wantErr || !bytes.Equal(got[:gotN], want[:wantN]) {
			t.Fatalf("%d bytes at %d: got %d, %v, want %d, %v", n+1, at, gotN, gotErr, wantN, wantErr)
		}
		at = max(0, at+int64(n)+random.Int64N(1<<random.IntN(18))-64) % int64(len(data)+100)
	}
}

// walkRemux reads 20 kB of audio in small steps after each frame of 150 kB.
func walkRemux(t *testing.T, r io.ReaderAt, size int64) {
	t.Helper()
	for frame := int64(0); frame+170_000 <= size; frame += 170_000 {
		for at := frame + 150_000; at < frame+170_000; at += 2000 {
			if _, err := r.ReadAt(make([]byte, 2000), at); err != nil {
				t.Fatal(err)
			}
		}
	}
}

type countedReads struct{ calls, bytes int64 }

func (c *countedReads) ReadAt(p []byte, _ int64) (int, error) {
	c.calls, c.bytes = c.calls+1, c.bytes+int64(len(p))
	return len(p), nil
}

func TestSkipperNeedsFewReadsAndCountsWhatItSkips(t *testing.T) {
	const frames, size = 1000, 1000 * 170_000
	var moved atomic.Int64
	var disk countedReads
	ctx, cancel := context.WithCancel(ffmpeg.WithActivity(t.Context(), &moved))
	s := ffmpeg.NewSkipper(ctx, &disk, nil)
	walkRemux(t, s, size)
	if passed := moved.Load() + disk.bytes; disk.calls > 3*frames+50 || disk.bytes > size/7 || passed < size || passed > size+20_000 {
		t.Errorf("got %d reads of %d bytes, and %d bytes passed, want 3 reads of the audio for each frame, and all bytes passed", disk.calls, disk.bytes, passed)
	}

	cancel()
	if _, err := s.ReadAt(make([]byte, 1), 0); err != context.Canceled {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
