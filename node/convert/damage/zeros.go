package damage

import (
	"bytes"
	"io"
	"sort"

	"malla/node/media"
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

// HasZeros reports whether samples of a file have a run of zeros. It is only a hint, for files that are copied without
// being decoded. Its errors are those of f.
func HasZeros(f io.ReaderAt, size int64) (bool, error) {
	s := sampler{file: f}
	for at := max(size/50, 4*sampleBytes); at+sampleBytes <= size && s.err == nil; at += max(sampleBytes, size/samples) { // headers may have padding
		if s.isZero(at) {
			return true, nil
		}
	}
	return false, s.err
}

// ZeroEnd returns the spot of a file that ends in zeros, if only its packets tell its duration. Such a file seems whole,
// since its packets just stop. The missing seconds follow from the bit rate. Its errors are those of f.
func ZeroEnd(f io.ReaderAt, info media.Info) ([]Spot, error) {
	s, count := sampler{file: f}, int(info.Size/sampleBytes)
	sample := func(i int) bool { return s.isZero(info.Size - int64(i+1)*sampleBytes) } // from the end
	byPackets := info.Container.IsMPEG() || info.Container.IsRawVideo()
	if !byPackets || count == 0 || !sample(0) {
		return nil, s.err
	}

	share := float64(sort.Search(count-1, func(i int) bool { return !sample(i) })) / float64(count)
	end := info.Duration
	if info.Estimated { // from the size
		end *= 1 - share
	}
	if missing := end * share / (1 - share); missing >= near { // less may be a recorder's padding
		return []Spot{{From: end, To: end, Missing: missing}}, s.err
	}
	return nil, s.err
}
