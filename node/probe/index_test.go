package probe

import (
	"context"
	"io"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/input"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// slowProber makes indexes that are ready when the test says so.
type slowProber struct {
	Inspector
	busy  atomic.Int32
	ready chan struct{}
}

func (p *slowProber) Index(ctx context.Context, _ string, _ media.Info) (media.Index, error) {
	p.busy.Add(1)
	defer p.busy.Add(-1)
	select {
	case <-p.ready:
	case <-ctx.Done():
	}
	return media.Index{Unfit: "It is not real."}, ctx.Err()
}

// nowhere is an intake that keeps nothing.
type nowhere struct{}

func (nowhere) Write(_ context.Context, _ string, r io.Reader, _ int64) (blobs.Blob, error) {
	n, err := io.Copy(io.Discard, r)
	return blobs.Blob{Size: n}, err
}

func (nowhere) Forget(string) error { return nil }

func TestFewIndexesAreMadeAtOnce(t *testing.T) {
	f := &outlined{File: &input.File{Reader: &input.Reader{}, Paths: []string{"film"}}}
	synctest.Test(t, func(t *testing.T) {
		prober := &slowProber{ready: make(chan struct{})}
		p, err := New(Config{State: state.New(), FFmpeg: prober, Intake: nowhere{},
			Scratch: filepath.Join(t.TempDir(), "scratch"), Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		gone, leave := context.WithCancel(t.Context())
		var all sync.WaitGroup
		for range 3 * indexers {
			all.Go(func() {
				if _, err := p.buildIndex(gone, f, media.Info{}); err != context.Canceled {
					t.Errorf("an index that nobody waits for: %v, want %v", err, context.Canceled)
				}
			})
		}
		synctest.Wait()
		if n := prober.busy.Load(); n != indexers {
			t.Errorf("%d indexes are made at once, want %v", n, indexers)
		}
		leave()
		all.Wait()
		close(prober.ready)
		if x, err := p.buildIndex(t.Context(), f, media.Info{}); err != nil || x.Unfit == "" {
			t.Errorf("a place is not given back: %v", err)
		}
	})
}

// unreachable is a mesh that cannot store anything.
type unreachable struct{ nowhere }

func (unreachable) Write(context.Context, string, io.Reader, int64) (blobs.Blob, error) {
	return blobs.Blob{}, blobs.ErrUnavailable
}

func TestIndexForPlaybackNeedsNoOtherNode(t *testing.T) {
	suite.Slow(t)
	r, dir := newRig(t), t.TempDir()
	ffmpegs(t, dir, "-f lavfi -i testsrc2=s=64x48:r=5:d=1 film.avi")
	item := r.add(t, r.Blob(filepath.Join(dir, "film.avi")))
	if !item.Content.Index.Ref.IsZero() {
		t.Fatalf("got %+v, want a film without an index", item.Content)
	}
	r.cfg.Intake = unreachable{}
	offline, err := r.Index(t.Context(), item)
	r.cfg.Intake = r.Mesh
	online, _ := r.Index(t.Context(), item)
	got, _ := offline.MarshalBinary()
	if want, _ := online.MarshalBinary(); err != nil || string(got) != string(want) {
		t.Errorf("got an index of %d bytes, %v, want %d", len(got), err, len(want))
	}
}

func TestIndexOfLevel9GainsOpenKeyframesAfterTheUpgrade(t *testing.T) {
	suite.Slow(t)
	r, dir := newRig(t), t.TempDir()
	ffmpegs(t, dir, "-f lavfi -i color=s=64x48:d=6 -c:v mpeg2video -g 15 -bf 2 dvd.mkv")
	item := r.add(t, r.Blob(filepath.Join(dir, "dvd.mkv")))
	for _, level := range []int{state.DurableLevel, state.FilmLevel} {
		if _, err := r.cfg.Proposer.Propose(t.Context(), state.RaiseLevel{To: level}); err != nil {
			t.Fatal(err)
		}
		if _, err := r.SegmentIndex(t.Context(), &item); err != nil {
			t.Fatal(err)
		}
		item, _ = r.cfg.State.View().Media(item.ID)
		x, err := r.readIndex(t.Context(), &item)
		if old := level < state.FilmLevel; err != nil || x.Level9 != old || (len(x.Keys) < 10) != old {
			t.Errorf("level %d: got the stored keyframes %v, %v, want the open ones only at level 10", level, x.Keys, err)
		}
	}
}

func TestIndexOfARecordingIsReplacedAfterTheUpgrade(t *testing.T) {
	suite.Slow(t)
	dir, r := t.TempDir(), newRig(t)
	ffmpegs(t, dir, "-f lavfi -i testsrc2=s=64x48:d=6 film.ts")
	item := r.add(t, r.Blob(filepath.Join(dir, "film.ts")))
	for _, raise := range []state.RaiseLevel{{To: state.DurableLevel - 1}, {To: state.DurableLevel}} {
		if _, err := r.Propose(t.Context(), raise); err != nil {
			t.Fatal(err)
		}
		if _, err := r.indexOf(t.Context(), &item); err != nil {
			t.Fatal(err)
		}
		item, _ = r.View().Media(item.ID)
		if x, err := r.readIndex(t.Context(), &item); err != nil || x.Loose != (raise.To == state.DurableLevel) {
			t.Errorf("level %d: got a loose index: %t, %v, want %t", raise.To, x.Loose, err, !x.Loose)
		}
	}
}
