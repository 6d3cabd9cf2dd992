package backup

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/klauspost/compress/zstd"

	"malla/blobs"
)

// written is a backup with a state of three pieces, and three chunks of which
// one is missing.
func written(t testing.TB) (data []byte, state string, chunks [][]byte) {
	t.Helper()
	state = strings.Repeat("0123456789abcdef", 2*statePartSize/16) + "the end\n"
	chunks = [][]byte{[]byte("a manifest"), bytes.Repeat([]byte("chunk"), 1000), {}}
	var out bytes.Buffer
	b, err := NewWriter(&out, Header{Version: "test", Mesh: "00ff", Node: "one", Index: 42, At: time.Unix(1e9, 0).UTC(), Files: true})
	if err != nil {
		t.Fatal(err)
	}
	err = b.State(func(w io.Writer) error {
		_, err := io.Copy(w, iotest.HalfReader(strings.NewReader(state)))
		return err
	})
	for _, c := range chunks {
		err = errors.Join(err, b.Chunk(blobs.RefOf(c), int64(len(c)), bytes.NewReader(c)))
	}
	b.Missing(blobs.RefOf([]byte("lost")))
	if err := errors.Join(err, b.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), state, chunks
}

func TestBackupRoundTrip(t *testing.T) {
	data, state, chunks := written(t)
	var gotState strings.Builder
	var got [][]byte
	h, end, err := Read(iotest.OneByteReader(bytes.NewReader(data)), Visitor{
		State: func(r io.Reader) error { _, err := io.Copy(&gotState, r); return err },
		Chunk: func(ref blobs.Ref, size int64, r io.Reader) error {
			c, err := io.ReadAll(r)
			if int64(len(c)) != size || blobs.RefOf(c) != ref {
				t.Errorf("chunk %s of %d bytes has %d", ref, size, len(c))
			}
			got = append(got, c)
			return err
		},
	})
	if err != nil || h.Index != 42 || !h.Files || gotState.String() != state || len(got) != len(chunks) {
		t.Fatalf("%+v, %d bytes of state, %d chunks, %v", h, gotState.Len(), len(got), err)
	}
	if end.Chunks != 3 || end.Bytes != 5010 || len(end.Missing) != 1 || end.Missing[0] != blobs.RefOf([]byte("lost")) {
		t.Errorf("trailer %+v", end)
	}
	if _, _, err := Read(bytes.NewReader(data), Visitor{State: func(io.Reader) error { return io.ErrClosedPipe }}); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("the visitor's own error: %v, want %v", err, io.ErrClosedPipe)
	}
}

// packed is data as a program packs it.
func packed(t testing.TB, data []byte, with func(io.Writer) (io.WriteCloser, error)) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := with(&out)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(data); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestPackedBackups(t *testing.T) {
	data, _, _ := written(t)
	for name, with := range map[string]func(io.Writer) (io.WriteCloser, error){
		"zstd": func(w io.Writer) (io.WriteCloser, error) { return zstd.NewWriter(w) },
		"gzip": func(w io.Writer) (io.WriteCloser, error) { return gzip.NewWriter(w), nil },
	} {
		small := packed(t, data, with)
		if h, end, err := Read(iotest.HalfReader(bytes.NewReader(small)), Visitor{}); err != nil || h.Index != 42 || end.Chunks != 3 {
			t.Errorf("%s: %+v, %+v, %v, want Index 42 and Chunks 3", name, h, end, err)
		}
		for _, size := range []int{4, 20, len(small) / 2, len(small) - 1} {
			if _, _, err := Read(bytes.NewReader(small[:size]), Visitor{}); !errors.Is(err, ErrDamaged) {
				t.Errorf("%s cut off at %d of %d: %v, want %v", name, size, len(small), err, ErrDamaged)
			}
		}
		broken := io.MultiReader(bytes.NewReader(small[:len(small)/2]), iotest.ErrReader(io.ErrClosedPipe))
		if _, _, err := Read(broken, Visitor{}); !errors.Is(err, io.ErrClosedPipe) || errors.Is(err, ErrDamaged) {
			t.Errorf("%s on a disk that fails: %v", name, err)
		}
		if _, _, err := Read(bytes.NewReader(packed(t, []byte("a letter"), with)), Visitor{}); !errors.Is(err, ErrDamaged) {
			t.Errorf("another file in %s: %v, want %v", name, err, ErrDamaged)
		}
	}
}

// TestBackupDamageIsDetected cuts a backup off and flips bits in it.
func TestBackupDamageIsDetected(t *testing.T) {
	data, _, _ := written(t)
	end := bytes.LastIndex(data, []byte(trailerName))
	for _, size := range []int{0, 1, 511, 512, 513, 1024, 1536, len(data) / 2, end - 1, end, end + 512, end + 700} {
		if _, _, err := Read(bytes.NewReader(data[:size]), Visitor{}); !errors.Is(err, ErrDamaged) {
			t.Errorf("cut off at %d of %d: %v, want %v", size, len(data), err, ErrDamaged)
		}
	}
	if _, _, err := Read(strings.NewReader(strings.Repeat("no backup at all", 100)), Visitor{}); !errors.Is(err, ErrDamaged) {
		t.Errorf("another file: %v, want %v", err, ErrDamaged)
	}
	for at := 0; at < 2*statePartSize; at += 99_991 {
		hurt := bytes.Clone(data)
		hurt[at] ^= 4
		if _, _, err := Read(bytes.NewReader(hurt), Visitor{}); !errors.Is(err, ErrDamaged) {
			t.Errorf("a flipped bit at %d: %v, want %v", at, err, ErrDamaged)
		}
	}
	for _, text := range []string{"a manifest", "chunkchunk", "the end", statePrefix, chunkPrefix, "0123456789", trailerName} {
		hurt := bytes.Clone(data)
		hurt[bytes.LastIndex(hurt, []byte(text))] ^= 1
		if _, _, err := Read(bytes.NewReader(hurt), Visitor{}); !errors.Is(err, ErrDamaged) {
			t.Errorf("a flipped bit in %q: %v, want %v", text, err, ErrDamaged)
		}
	}
	parts := bytes.SplitN(data, []byte(chunkPrefix), 2)
	if _, _, err := Read(bytes.NewReader(append(bytes.Clone(parts[0]), data[end:]...)), Visitor{}); !errors.Is(err, ErrDamaged) {
		t.Errorf("without its chunks: %v, want %v", err, ErrDamaged)
	}
}
