package matroska

import (
	"io"
	"math"
	"slices"
	"sort"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// roughSlack is by how many milliseconds a frame may differ from its place in a rough index.
const roughSlack = 2

// CueIndex is like [RoughIndex], but reads only the start of the file, and its end from the last keyframe on. Instead
// of samples, the distances between the cues must show a constant frame rate.
func CueIndex(f io.ReaderAt, info media.Info) (x media.Index, ok bool, err error) {
	if x, ok, err = roughIndex(f, info, 1, 0); !ok {
		return x, false, err
	}
	frame := x.Rate.Inverse().Float() / x.TimeBase.Float()
	for i := 1; i < len(x.Keys); i++ {
		before, k := x.Keys[i-1], x.Keys[i]
		if math.Abs(float64(x.Pictures[k.Picture]-x.Pictures[before.Picture])-float64(k.Picture-before.Picture)*frame) > roughSlack {
			return media.Index{}, false, nil
		}
	}
	return x, true, nil
}

// Refine returns a rough index with the exact times of the frames of part, and of the one after it. It reads their
// headers, from the keyframe before. ok is false if the file has other frames there.
func Refine(f io.ReaderAt, info media.Info, rough media.Index, part media.Segment) (x media.Index, ok bool, err error) {
	c, err := openCued(f, info)
	key, ok := rough.KeyAt(part.From)
	if c == nil || !ok {
		return x, false, err
	}
	x, last := rough, min(part.To, len(rough.Pictures)-1)
	x.Pictures = slices.Clone(rough.Pictures)
	found := map[int]bool{}
	c.eachFrame(cuePoint{rough.Pictures[key.Picture], key.Pos}, func(p demux.Packet) bool {
		at := sort.Search(len(rough.Pictures), func(i int) bool { return rough.Pictures[i] >= p.PTS-roughSlack })
		if at == len(rough.Pictures) || rough.Pictures[at] > p.PTS+roughSlack || found[at] || at > last+2*media.MaxLeading {
			return false
		}
		if key.Picture <= at && at <= last {
			found[at], x.Pictures[at] = true, p.PTS
		}
		return len(found) <= last-key.Picture
	})
	return x, len(found) > last-key.Picture && x.Valid(), c.Err
}
