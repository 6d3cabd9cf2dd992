package sparse

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"malla/node/media"
)

func TestSpansAreInOrderAndApart(t *testing.T) {
	for _, row := range []struct {
		name string
		in   []media.Span
		size int64
		want []media.Span
	}{
		{"nothing", nil, 100, nil},
		{"the whole of a short file", []media.Span{{From: 1, To: 2}}, 100, []media.Span{{From: 0, To: 100}}},
		{"bytes beside the file", []media.Span{{From: -5, To: 3}, {From: 10 * page, To: 11 * page}, {From: page, To: 1 << 62}}, page, []media.Span{{From: 0, To: page}}},
		{"spans that touch", []media.Span{{From: 3 * page, To: 4 * page}, {From: 0, To: page}, {From: page, To: page + 1}}, 9 * page,
			[]media.Span{{From: 0, To: 2 * page}, {From: 3 * page, To: 4 * page}}},
	} {
		if got := fmt.Sprint(Align(row.in, row.size)); got != fmt.Sprint(row.want) {
			t.Errorf("%s: %s, want %v", row.name, got, row.want)
		}
	}
	all := []media.Span{{From: 0, To: 10}, {From: 20, To: 30}}
	for want, out := range map[string][]media.Span{
		"[{0 10} {20 30}]":             {{From: 10, To: 20}, {From: 30, To: 40}},
		"[]":                           {{From: 0, To: 40}},
		"[{0 2} {4 6} {8 10} {25 30}]": {{From: 2, To: 4}, {From: 6, To: 8}, {From: 15, To: 25}},
	} {
		if got := fmt.Sprint(subtractSpans(all, out)); got != want {
			t.Errorf("without %v: %s, want %s", out, got, want)
		}
	}
}

// numbered are bytes that differ from page to page.
func numbered(size int) []byte {
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(i>>10) + byte(i)
	}
	return data
}

// read reads a part of a file as another program would.
func read(t *testing.T, path string, from, to int64) []byte {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	got, err := io.ReadAll(io.NewSectionReader(f, from, to-from))
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestHoleReadsAreDetected(t *testing.T) {
	data := numbered(40 << 20)
	src := bytes.NewReader(data)
	f, err := Create(filepath.Join(t.TempDir(), "part"), src.Size())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	filled := []media.Span{{From: 0, To: 1 << 20}, {From: 2<<20 + 5, To: 4 << 20}, {From: 39 << 20, To: 40 << 20}}
	if err := f.Fill(rangesOf(src), filled...); err != nil {
		t.Fatal(err)
	}
	for _, span := range filled {
		if !bytes.Equal(read(t, f.Name(), span.From, span.To), data[span.From:span.To]) {
			t.Errorf("bytes %d to %d are others", span.From, span.To)
		}
	}
	if n := f.Lacks(filled...); n != 0 {
		t.Errorf("%d bytes are missing of what is filled, want 0", n)
	}
	if missed := f.Missed(); len(missed) > 0 || f.Sought() {
		t.Errorf("reading what is filled counts as reading %v", missed)
	}
	const far = 30 << 20
	if got := read(t, f.Name(), far, far+4096); !bytes.Equal(got, make([]byte, 4096)) {
		t.Fatal("a hole is not empty")
	}
	missed := f.Missed()
	if len(missed) == 0 {
		t.Skip("the file system of the temporary folder keeps no trace of reading holes")
	}
	if far > 4<<20+f.reach() && !f.Sought() || missed[0].From > far || missed[0].To < far+4096 {
		t.Errorf("reading a hole at %d counts as reading %v", far, missed)
	}
	if err := f.Fill(rangesOf(src), missed...); err != nil {
		t.Fatal(err)
	}
	if missed := f.Missed(); len(missed) > 0 || !bytes.Equal(read(t, f.Name(), far, far+4096), data[far:far+4096]) {
		t.Errorf("after it is filled %v is missed", missed)
	}
}

func rangesOf(src io.ReaderAt) func(media.Span) (io.Reader, error) {
	return func(s media.Span) (io.Reader, error) { return io.NewSectionReader(src, s.From, s.To-s.From), nil }
}
