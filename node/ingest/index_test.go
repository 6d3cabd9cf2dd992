package ingest

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/sparse"
)

// slowProber makes indexes that are ready when the test says so.
type slowProber struct {
	Prober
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
	f, err := sparse.Create(filepath.Join(t.TempDir(), "film"), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	synctest.Test(t, func(t *testing.T) {
		prober := &slowProber{ready: make(chan struct{})}
		l, err := New(Config{State: state.New(), FFmpeg: prober, Intake: nowhere{},
			Scratch: filepath.Join(t.TempDir(), "scratch"), Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		gone, leave := context.WithCancel(t.Context())
		var all sync.WaitGroup
		for range 3 * indexers {
			all.Go(func() {
				if _, _, err := l.index(gone, &probeFile{File: f}, media.Info{}); err != context.Canceled {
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
		if _, id, err := l.index(t.Context(), &probeFile{File: f}, media.Info{}); err != nil || id == "" {
			t.Errorf("a place is not given back: %v", err)
		}
	})
}

func TestHardwareThatNobodyHasIsRefused(t *testing.T) {
	software, refused := ffmpeg.EncoderBits([]string{"libx264", "aac"}), state.ErrInvalid
	chip := software | ffmpeg.EncoderBits([]string{"h264_hardware"})
	item := state.Media{ID: "m1", Owner: "u1", Content: Describe(blobs.Blob{}, media.Info{Container: media.MOV, Kind: media.Video, Duration: 60, Streams: []media.Stream{
		{Type: "video", Codec: "mpeg4", PixFmt: "yuv420p", Width: 160, Height: 120, FPS: 25, Duration: 60},
	}})}
	for _, row := range []struct {
		nodes   []uint64
		options string
		want    error
	}{
		{[]uint64{software, software}, `{"encoder": "hardware"}`, refused},
		{[]uint64{software, chip}, `{"encoder": "hardware"}`, errAsked},
		{[]uint64{software, 0}, `{"encoder": "hardware"}`, errAsked}, // of another version: it may
		{nil, `{"encoder": "hardware"}`, refused},
		{nil, `{}`, errAsked}, // a node with FFmpeg may come
	} {
		l, err := New(Config{State: state.New(), Proposer: asking{}, Encoders: func() []uint64 { return row.nodes }, Now: time.Now, Scratch: filepath.Join(t.TempDir(), "scratch"), Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := l.Convert(t.Context(), item, state.Conversion{Format: "mp4", Options: []byte(row.options)}); !errors.Is(err, row.want) {
			t.Errorf("%x %s: %v, want %v", row.nodes, row.options, err, row.want)
		}
	}
}

// asking is a mesh that answers every proposal with errAsked.
type asking struct{}

var errAsked = errors.New("asked")

func (asking) Propose(context.Context, state.Command) (state.Result, error) {
	return state.Result{}, errAsked
}

// maxEntry is what the log takes as one entry (cluster.Propose), in bytes.
const maxEntry = 256 << 10

func TestJobOfTheLargestSizeFitsIntoTheLog(t *testing.T) {
	const hours, rate, every = 12, 60, 30 // a key each half second
	n := hours * 3600 * rate
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: rate}, Rate: media.Rational{Num: rate, Den: 1}, Size: 1 << 40, Pictures: make([]int64, n)}
	for i := range x.Pictures {
		x.Pictures[i] = int64(i)
		if i%every == 0 {
			x.Keys = append(x.Keys, media.Key{Picture: i, Pos: int64(i) * 1000, Gap: every})
		}
	}
	info := media.Info{Container: media.Matroska, Kind: media.Video, Duration: hours * 3600, Size: x.Size, Streams: []media.Stream{
		{Type: "video", Codec: "h264", PixFmt: "yuv420p", Width: 3840, Height: 2160, FPS: rate, Duration: hours * 3600, Default: true},
	}}
	languages := "abcdefghijklmnopqrstuvwxyz"
	for i := 1; i < 64; i++ { // each is left out by a sentence of its own, as far as that goes
		info.Streams = append(info.Streams, media.Stream{Index: i, Type: "subtitle", Codec: "hdmv_pgs_subtitle", Language: "x" + languages[i%26:i%26+1] + languages[i/26:i/26+1]})
	}
	item := state.Media{Content: Describe(blobs.Blob{Size: x.Size}, info)}
	c, err := newConversion(item, state.Conversion{Format: "webm", Options: []byte(`{"preset": "veryslow", "audio_bitrate": "128k"}`)})
	if err != nil {
		t.Fatal(err)
	}
	class := c.to.CostClass()
	if (&Importer{}).splitIntoSegments(c, x, class, 0, []int{10_000}); len(c.tasks) < 380 {
		t.Fatalf("%d tasks: %s, want at least 380 tasks", len(c.tasks), c.whole)
	}
	c.estimateMemory()
	for i := range c.tasks {
		c.tasks[i].Needs = 1<<64 - 1
	}
	entry, err := state.Encode("abcdefghijklmnopqrstuvwxyz", state.AddJob{ID: state.JobID(c.tasks[0].ID), Owner: "abcdefghijklmnopqrstuvwxyz", Media: "abcdefghijklmnopqrstuvwxyz",
		Format: c.to.Format().Name, Recipe: c.recipe, Notes: c.notes, Tasks: c.tasks, Output: "abcdefghijklmnopqrstuvwxyz"})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d tasks are %d bytes", len(c.tasks), len(entry))
	if len(entry) > maxEntry/2 {
		t.Errorf("%d tasks are %d bytes, which is near the %d that an entry may have, want length at most %v", len(c.tasks), len(entry), maxEntry, maxEntry/2)
	}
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
	item, _, err := r.Import(t.Context(), "u1", "film.avi", r.blob(filepath.Join(dir, "film.avi")), false)
	if err != nil || !item.Content.Index.Ref.IsZero() {
		t.Fatalf("got %+v, %v, want a film without an index", item.Content, err)
	}
	r.cfg.Intake = unreachable{}
	offline, err := r.Index(t.Context(), item)
	r.cfg.Intake = r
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
	item, _, err := r.Import(t.Context(), "u1", "dvd.mkv", r.blob(filepath.Join(dir, "dvd.mkv")), false)
	if err != nil {
		t.Fatal(err)
	}
	for _, level := range []int{state.DurableLevel, state.FilmLevel} {
		if _, err := r.cfg.Proposer.Propose(t.Context(), state.RaiseLevel{To: level}); err != nil {
			t.Fatal(err)
		}
		if _, err := r.segmentIndex(t.Context(), &item); err != nil {
			t.Fatal(err)
		}
		item, _ = r.cfg.State.View().Media(item.ID)
		x, err := r.readIndex(t.Context(), &item)
		if old := level < state.FilmLevel; err != nil || x.Level9 != old || (len(x.Keys) < 10) != old {
			t.Errorf("level %d: got the stored keyframes %v, %v, want the open ones only at level 10", level, x.Keys, err)
		}
	}
}
