package proof

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"regexp"
	"slices"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/dynamichdr"
)

// A frameSum stands for the Dolby Vision and the HDR10+ of a frame. Zero means that it has none.
type frameSum struct {
	seconds     float64
	dolby, plus [12]byte
}

func sumOf(data []byte) (sum [12]byte) {
	if data != nil {
		whole := sha256.Sum256(data)
		copy(sum[:], whole[:])
	}
	return sum
}

// dynamicFrames has those of a video, in the order in which they are shown.
type dynamicFrames struct {
	dynamichdr.Findings
	sums []frameSum
}

// dynamicSideData matches FFmpeg's names for that data; version 5 has only a number for an RPU. It shows them for AV1 only in later versions.
var dynamicSideData = regexp.MustCompile(`(?i)dolby vision|2094-40|hdr10\+|^unknown side data type 23\b`)

// isHiddenBy reports whether only [comparison.compareDynamicData] can show that an encode between these codecs has kept the data.
func isHiddenBy(from, to string) bool {
	return dynamichdr.Supports(from) && dynamichdr.Codec(to) == dynamichdr.AV1
}

// frameData returns the listings for both videos. One has no codec if it cannot have such data, or need not.
func (c *comparison) frameData() (in, out ffmpeg.FrameData) {
	in.Path, out.Path = c.scratch+".original", c.scratch+".result"
	i := slices.IndexFunc(c.pairs, func(p pair) bool { return p.in.kind() == "video" })
	if i < 0 || !dynamichdr.Supports(c.pairs[i].in.Codec) {
		return in, out
	}
	video := c.pairs[i]
	in.Index, in.Codec = video.in.Index, dynamichdr.Codec(video.in.Codec)
	if dynamichdr.Supports(video.out.Codec) {
		out.Index, out.Codec = video.out.Index, dynamichdr.Codec(video.out.Codec)
	}
	return in, out
}

func readDynamicFrames(l ffmpeg.FrameData) (f dynamicFrames, err error) {
	if l.Codec == "" {
		return f, nil
	}
	f.Findings, err = l.Read(func(seconds float64, d dynamichdr.Data) {
		f.sums = append(f.sums, frameSum{seconds, sumOf(d.Dolby), sumOf(d.Plus)})
	})
	if errors.Is(err, ffmpeg.ErrNoFrameData) {
		return f, differs("the data that its frames carry cannot be listed")
	}
	slices.SortStableFunc(f.sums, func(a, b frameSum) int { return cmp.Compare(a.seconds, b.seconds) })
	return f, err
}

// compareDynamicData compares the Dolby Vision and the HDR10+ of each frame. Profile 7 counts as the 8.1 that it becomes.
func (c *comparison) compareDynamicData(original, result ffmpeg.FrameData) error {
	in, errIn := readDynamicFrames(original)
	out, errOut := readDynamicFrames(result)
	if err := cmp.Or(errIn, errOut); err != nil {
		return err
	}

	var none [12]byte
	c.lostLayer = out.Layer < in.Layer
	switch {
	case (in.Damaged || in.Unknown) && !c.Copied || in.Damaged != out.Damaged || in.Unknown != out.Unknown:
		return differs("its Dolby Vision data is damaged, or has an unknown form")
	case c.lostLayer && in.Layer == dynamichdr.FullLayer && !c.DropsLayer:
		return differs("the result lacks its full Dolby Vision enhancement layer")
	case !slices.ContainsFunc(in.sums, func(s frameSum) bool { return s.dolby != none || s.plus != none }):
		return nil
	case len(in.sums) != len(out.sums):
		return differs("%d frames of the result can have Dolby Vision or HDR10+, instead of %d", len(out.sums), len(in.sums))
	}
	for i, was := range in.sums {
		at, is := was.seconds-in.sums[0].seconds, out.sums[i]
		if was.dolby != none && was.dolby != is.dolby {
			return differs("the frame at %.1f s lacks its Dolby Vision data in the result", at)
		}
		if was.plus != none && was.plus != is.plus {
			return differs("the frame at %.1f s lacks its HDR10+ data in the result", at)
		}
	}
	return nil
}

// isObsolete reports whether an extra of the original describes an enhancement layer that the result may lack.
func (c *comparison) isObsolete(x media.Extra) bool {
	return c.lostLayer && x.Name == media.DolbyLayerExtra
}
