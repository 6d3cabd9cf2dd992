package worker

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/input/sparse"
	"malla/node/media"
	"malla/node/media/mediatest"
)

// largeFilmSize leaves holes that are longer than any readahead.
const largeFilmSize = 1 << 30

// A largeFilm adds an input of ones to a mesh, under the zero Ref. Its whole file is one byte long.
type largeFilm struct {
	*mesh
	whole   string
	encoded *bool
}

func (largeFilm) ReadAt(p []byte, _ int64) (int, error) {
	for i := range p {
		p[i] = 1
	}
	return len(p), nil
}

func (f largeFilm) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	if !ref.IsZero() {
		return f.mesh.Open(ctx, ref)
	}
	return struct {
		*io.SectionReader
		io.Closer
	}{io.NewSectionReader(f, 0, largeFilmSize), io.NopCloser(nil)}, nil
}

// ServedPath finds the whole film on this machine once its spans were read, so that the test copies no gigabyte.
func (f largeFilm) ServedPath(blobs.Ref) (string, bool) { return f.whole, *f.encoded }

// byteAt returns a byte of a file, or 0 after its end.
func byteAt(t *testing.T, path string, at int64) byte {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var b [1]byte
	if _, err := f.ReadAt(b[:], at); err != nil && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return b[0]
}

// encodeOfLargeFilm runs a segment of an interlaced video, and returns the size of each input that inspect got.
// The segment begins at 12 MiB and ends at 13 MiB. The keyframes around it are at 10 and 16 MiB.
func encodeOfLargeFilm(t *testing.T, inspect func(input string)) (sizes []int64) {
	t.Helper()
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 25}, Size: largeFilmSize,
		Keys: []media.Key{{Picture: 20, Pos: 10 << 20}, {Picture: 40, Pos: 12 << 20},
			{Picture: 60, Pos: 13 << 20}, {Picture: 80, Pos: 16 << 20}}}
	for i := range int64(100) {
		x.Pictures = append(x.Pictures, i)
	}
	index, err := x.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	m, encoded := newMesh(t), false
	m.encode = func(p encode.Task) error {
		encoded = true
		inspect(p.Input)
		st, err := os.Stat(p.Input)
		if err == nil {
			sizes = append(sizes, st.Size())
		}
		return err
	}
	w, stop := m.start()
	stop()
	w.cfg.Blobs = largeFilm{m, mediatest.Write(t, "whole", []byte{1}), &encoded}
	run := &taskRun{task: state.Task{Kind: state.Segment, From: 40, To: 60}, dir: t.TempDir()}
	run.info.Container = media.MOV // in which the first frame need not be a keyframe
	run.info.Streams = []media.Stream{{Type: "video", Codec: "h264", Width: 720, Height: 576, Interlaced: true}}
	run.plan = plan.New(spec.Request{}, run.info)
	run.asked = run.plan
	run.job.Input.Content = &state.Content{Blob: blobs.Blob{Size: largeFilmSize}, Index: m.keep(index)}
	run.source, run.encoder, run.output = w.sourceOf(m.View(), run), ownEncoder{w}, w.outputOf(run)
	run.prover = newProver(w, m.View(), run)
	defer run.source.end()
	made, err := w.segment(t.Context(), run)
	if got := string(m.kept[made.content.Blob.Ref]); err != nil || got != "[40-60]" || made.units != 20*720*576 {
		t.Fatalf("got %q with %d units, %v, want [40-60] with the pixels of 20 frames", got, made.units, err)
	}
	return sizes
}

func TestSegmentFetchesTheFramesThatTheDeinterlacerNeeds(t *testing.T) {
	got := encodeOfLargeFilm(t, func(input string) {
		for _, at := range []int64{10 << 20, 12 << 20, 16 << 20} {
			if byteAt(t, input, at) == 0 {
				t.Errorf("at %d MiB: got a hole, want data", at>>20)
			}
		}
	})
	if want := []int64{largeFilmSize}; !slices.Equal(got, want) {
		t.Errorf("got inputs of %v bytes, want only the sparse one: %v", got, want)
	}
}

func TestSegmentThatReadAHoleIsEncodedAgain(t *testing.T) {
	readHole := func(input string) { byteAt(t, input, largeFilmSize/2) }
	f, err := sparse.Create(filepath.Join(t.TempDir(), "hole"), largeFilmSize)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if readHole(f.Name()); f.Missed() == nil {
		t.Skip("this file system does not show which holes were read")
	}
	if got, want := encodeOfLargeFilm(t, readHole), []int64{largeFilmSize, 1}; !slices.Equal(got, want) {
		t.Errorf("got inputs of %v bytes, want the sparse one and then the whole one: %v", got, want)
	}
}
