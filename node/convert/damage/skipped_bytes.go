package damage

import (
	"io"

	"malla/node/media"
)

// A byteTrail finds the bytes that lie between the packets of a file. The demuxers of AVI and MXF skip zeros without a
// word, and number the next frame as if nothing were missing.
type byteTrail struct {
	end   int64 // of the packets so far
	taken int64 // bytes in them
	skips []skip
}

type skip struct {
	media.Span
	at, resumes float64 // seconds of the video before it, and after it; 0: not yet
}

// take records a packet, which follows that second of the video. Its position is 0 if it is unknown.
func (t *byteTrail) take(position, size int64, at float64) {
	const least, mostSkips = 3 * sampleBytes, 100_000
	if t.end > 0 && position-t.end >= least && len(t.skips) < mostSkips {
		t.skips = append(t.skips, skip{Span: media.Span{From: t.end, To: position}, at: at})
	}
	t.taken += size
	if position > 0 {
		t.end = max(t.end, position+size)
	}
}

// resume records the second that the video has reached.
func (t *byteTrail) resume(at float64) {
	for i := len(t.skips) - 1; i >= 0 && t.skips[i].resumes == 0 && at != 0; i-- {
		t.skips[i].resumes = at
	}
}

// spots shares the seconds that the packets lack among the skips that begin with zeros. Zeros alone may be padding, and
// the header alone may be wrong. The video has ended at the second end. The errors are those of f.
func (t *byteTrail) spots(f *io.SectionReader, end, lacking float64) (spots []Spot, err error) {
	const roughly = 4 // the factor by which the bit rate may vary
	if lacking < MinOutage || t.taken == 0 {
		return nil, nil
	}

	secondsPerByte, s, all := end/float64(t.taken), sampler{file: f}, 0.0
	t.take(f.Size(), 0, end)
	for _, skip := range t.skips {
		seconds := float64(skip.To-skip.From) * secondsPerByte
		if keepsItsPlace := skip.resumes-skip.at > seconds/roughly; !keepsItsPlace && s.isZero(skip.From+sampleBytes) {
			spots, all = append(spots, Spot{From: skip.at, To: skip.at, Missing: seconds}), all+seconds
		}
	}

	for i := range spots {
		spots[i].Missing *= min(lacking/all, roughly)
	}
	return spots, s.err
}
