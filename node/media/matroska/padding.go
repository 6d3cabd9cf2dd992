package matroska

import (
	"cmp"
	"errors"
	"io"

	"malla/node/media/internal/binio"
)

// TrimPadding removes what [WriteHeader] has left of the padding in f, which r reads. It returns the new size, at which
// the caller must cut the file. That moves the clusters, so padding stays if it is under a thousandth of the file.
func TrimPadding(f binio.EditableFile, r *binio.Reader) (size int64, err error) {
	const leastShare, segmentSizeBytes, idCuePoint, idCuePositions, idCueCluster = 1000, 8, 0xbb, 0xb7, 0xf1
	x, ok := readHead(r)
	if !ok {
		return r.Size, r.Err
	}
	var padding segmentPart
	eachPart(r, func(p segmentPart) {
		if p.id == idVoid && p.to == x.end {
			padding = p
		}
	})

	by, sizeAt := padding.to-padding.from, x.seeks.From-segmentSizeBytes
	declared, n := readSize(r.Read(sizeAt, segmentSizeBytes))
	isFinished := n == segmentSizeBytes && x.seeks.From+int64(declared) == r.Size
	if by*leastShare < r.Size || !isFinished {
		return r.Size, r.Err
	}

	shift := positionShift{from: uint64(x.end - x.seeks.From), by: uint64(by)}
	_, seeksSize, seeksHead, _ := readHeader(r, x.seeks.From) // r remembers read errors
	err = shift.rewrite(f, r, segmentPart{at: x.seeks.From + seeksHead, to: x.seeks.From + seeksHead + seeksSize}, idSeek, idSeekPosition)
	for _, cues := range x.later {
		err = errors.Join(err, shift.rewrite(f, r, cues, idCuePoint, idCuePositions, idCueCluster))
	}
	_, sizeErr := f.WriteAt(binio.Pack(1<<56|(declared-uint64(by))), sizeAt)
	_, moveErr := io.CopyBuffer(io.NewOffsetWriter(f, padding.from), io.NewSectionReader(f, x.end, r.Size-x.end), make([]byte, 1<<20))
	return r.Size - by, cmp.Or(errors.Join(err, sizeErr, moveErr), r.Err)
}

// A positionShift lowers the positions in a segment that are at or after from.
type positionShift struct{ from, by uint64 }

// rewrite changes the positions at a path of IDs in a part of f, which r reads. The part keeps its size.
func (s positionShift) rewrite(f binio.EditableFile, r *binio.Reader, p segmentPart, path ...uint64) error {
	body := r.Read(p.at, int(p.to-p.at))
	s.apply(body, path)
	updateChecksum(body)
	_, err := f.WriteAt(body, p.at)
	return err
}

func (s positionShift) apply(body []byte, path []uint64) {
	const longest = 8 // bytes of a number
	for e := range eachElement(body) {
		switch {
		case e.id != path[0]:
		case len(path) > 1:
			s.apply(e.body, path[1:])
		case len(e.body) <= longest && binio.Uint(e.body) >= s.from:
			copy(e.body, binio.Pack(binio.Uint(e.body) - s.by)[longest-len(e.body):])
		}
	}
}
