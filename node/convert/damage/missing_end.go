package damage

import (
	"io"

	"malla/node/media"
	"malla/node/media/mediafile"
)

// MissingEnd returns the spot of a file that lacks its end, but seems whole because its duration is that of its packets: a
// stream that ends in zeros, or a file with fewer bytes than it declares. The missing seconds follow from the bit rate. Its
// errors are those of f.
func MissingEnd(f io.ReaderAt, size int64, info media.Info) ([]Spot, error) {
	end := info.Duration
	share, err := mediafile.MissingShare(f, size, info.Container)
	if info.Container.IsMPEG() || info.Container.IsRawVideo() {
		share, err = zeroShare(f, size)
		if info.Estimated { // from the size
			end *= 1 - share
		}
	}

	if missing := end * share / (1 - share); missing >= near { // less may be padding
		return []Spot{{From: end, To: end, Missing: missing}}, err
	}
	return nil, err
}
