package damage

import (
	"bytes"
	"io"
	"sort"
)

// An unfinished download has zeros where its bytes have not arrived. A sampler looks for them in a few places.
type sampler struct {
	file io.ReaderAt
	err  error
}

const sampleBytes, samples = 4096, 1024

var zeros [sampleBytes]byte

func (s *sampler) isZero(at int64) bool {
	var sample [sampleBytes]byte
	if _, err := s.file.ReadAt(sample[:], at); err != nil && err != io.EOF {
		s.err = err
	}
	return s.err == nil && bytes.Equal(sample[:], zeros[:])
}

// isRun reports whether a range seems to have only zeros.
func (s *sampler) isRun(from, length int64) bool {
	const parts = 8
	for i := range int64(parts + 1) {
		if !s.isZero(from + length*i/parts) {
			return false
		}
	}
	return true
}

// HasZeros reports whether samples of a file have a run of zeros that is longer than silence explains. It is only a hint,
// for files that are copied without being decoded. Its errors are those of f.
func HasZeros(f io.ReaderAt, size, silence int64) (bool, error) {
	s := sampler{file: f}
	for at := max(size/50, 4*sampleBytes); at+silence+sampleBytes <= size && s.err == nil; at += max(sampleBytes, size/samples) { // headers may have padding
		if s.isRun(at, silence) {
			return true, nil
		}
	}
	return false, s.err
}

// zeroShare returns the share of a file that the zeros at its end take. Its errors are those of f.
func zeroShare(f io.ReaderAt, size int64) (float64, error) {
	s, count := sampler{file: f}, int(size/sampleBytes)
	hasData := func(i int) bool { return !s.isZero(size - int64(i+1)*sampleBytes) } // from the end
	if count == 0 || hasData(0) {
		return 0, s.err
	}
	share := float64(sort.Search(count-1, hasData)) / float64(count)
	return share, s.err
}
