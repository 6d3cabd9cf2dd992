package stream

import (
	"errors"
	"slices"
	"testing"

	"malla/blobs"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/mediatest"
)

func TestReadingThatFailsWithSpansGetsAllBytes(t *testing.T) {
	const size = 1 << 20
	from, failed := disk{mediatest.Write(t, "film", make([]byte, size))}, errors.New("frames are missing")
	for to, want := range map[int64][]bool{100: {false, true}, size: {true}} {
		var got []bool
		r := reading{blob: blobs.Blob{Size: size}, spans: []media.Span{{To: to}}}
		err := r.with(t.Context(), from, t.TempDir(), func(f *input.File) error {
			got = append(got, f.Complete())
			return failed
		})
		if err != failed || !slices.Equal(got, want) {
			t.Errorf("%d bytes: got %v, and complete files: %v, want %v", to, err, got, want)
		}
	}
}
