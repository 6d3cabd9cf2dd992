package stream

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// intake keeps what is written in a file.
type intake struct{ path string }

func (i intake) Write(_ context.Context, _ string, r io.Reader, _ int64) (blobs.Blob, error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return blobs.Blob{}, err
	}
	return blobs.Blob{Ref: blobs.RefOf(data), Size: int64(len(data))}, os.WriteFile(i.path, data, 0o600)
}

// TestRemuxOfATransportStream copies one and makes clips of the copy.
func TestRemuxOfATransportStream(t *testing.T) {
	suite.Slow(t)
	in := ffmpegtest.Make(t, "in.ts", "-f", "lavfi", "-i", "testsrc2=size=320x180:rate=25:duration=7", "-c:v", "libx264", "-preset", "veryfast", "-g", "50")
	dir := t.TempDir()
	copied := filepath.Join(dir, "copy")
	r := ffmpegtest.Runner(t)
	info, err := r.Probe(t.Context(), in)
	if err != nil {
		t.Fatal(err)
	}
	m := &remuxMaker{Blobs: disk{in}, Intake: intake{copied}, FFmpeg: transcode.New(r), Scratch: dir, Recall: func(state.Content) media.Info { return info }, Left: func() int64 { return 1 << 40 }}
	item := state.Media{ID: "m1", Name: "in.ts"}
	item.Content.Blob = blobs.Blob{Ref: blobs.RefOf([]byte("in")), Size: info.Size}
	s := &Streams{plans: plans{recall: m.Recall, index: func(context.Context, state.Media) (media.Index, error) {
		return media.Index{Unfit: "It is a stream."}, nil
	}}}
	s.plans.remux = func(ctx context.Context, item state.Media) (made remuxed, err error) {
		err = m.make(ctx, item, "refit-1", func(_ string, data []byte) error { return made.read(data) })
		return made, err
	}
	p, err := s.plans.of(t.Context(), item)
	if err != nil {
		t.Fatal(err)
	}
	if p.blob.Ref == item.Content.Blob.Ref || len(p.film) < 2 {
		t.Fatalf("%d clips of %s", len(p.film), p.blob.Ref.Short())
	}
	film := &videoMaker{Blobs: disk{copied}, FFmpeg: transcode.New(r), Scratch: dir, Threads: 1, Plan: s.plans.of}
	if n := len(shown(t, written(t, film, item, p, "copy"))); n != 7*25 {
		t.Errorf("%d pictures, want %v", n, 7*25)
	}
	m.Left = func() int64 { return 1 }
	if err := m.make(t.Context(), item, "refit-1", nil); err == nil {
		t.Error("a film is copied where there is no room")
	}
}
