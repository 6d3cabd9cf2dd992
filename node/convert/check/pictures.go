package check

import (
	"fmt"
	"math"
	"slices"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A faulty FFmpeg or processor can write a segment with the right times and the wrong pictures. So another
// process decodes the input and the segment, and shrinks some frames of both to thumbnails, in which the
// losses of encoding average out.
const (
	ThumbSide  = 8
	thumbPlane = ThumbSide * ThumbSide
	thumbBytes = 3 * thumbPlane
)

// Thumbnails holds the same frames of an input and of its segment, as yuv444p with [ThumbSide] pixels a side.
type Thumbnails struct {
	Source, Result []byte
	Count          int // how many were asked for
}

// Compare returns [ffmpeg.ErrWrongPictures] if they differ more than the planned quality explains.
func (t Thumbnails) Compare(p plan.Plan, x media.Index) error {
	why := ""
	if len(t.Result) != t.Count*thumbBytes || len(t.Source) != len(t.Result) && !p.Windowed(x) {
		why = fmt.Sprintf("%d pictures of the input and %d of the segment were decoded, instead of %d",
			len(t.Source)/thumbBytes, len(t.Result)/thumbBytes, t.Count)
	} else if off, most := worstDifference(t.Source, t.Result, comparedPixels(p)), pictureTolerance(p); off > most {
		why = fmt.Sprintf("a picture differs by %.1f of 255 levels, and %.1f are allowed", off, most)
	}
	if why != "" {
		return WrongPictures(why)
	}
	return nil
}

// WrongPictures returns an [ffmpeg.ErrWrongPictures] with details for the log.
func WrongPictures(why string) error {
	const msg = "FFmpeg made pictures that do not match the original. Reinstall it on this node, and test the memory."
	return &ffmpeg.Error{Kind: ffmpeg.WrongPictures, Msg: msg, Log: why}
}

// ShowsOneOf reports whether a thumbnail of a result looks like one of the input's. With burned, those lack the subtitles.
func ShowsOneOf(p plan.Plan, result, source []byte, burned bool) bool {
	const anyBitrate = 16 // the tolerance if the quality is not known
	pixels := thumbPlane
	if burned {
		pixels /= 2
	}
	return len(result) == thumbBytes && worstDifference(result, source, pixels) <= max(anyBitrate, pictureTolerance(p))
}

// comparedPixels returns how many pixels of a thumbnail must match. Each run of FFmpeg may show a burned-in
// bitmap a few frames earlier or later.
func comparedPixels(p plan.Plan) int {
	if p.Video.Burned.IsBitmap() {
		return thumbPlane / 4
	}
	return thumbPlane
}

// worstDifference compares two lists of thumbnails. want may lack some, such as frames that fill the time
// before a video starts.
func worstDifference(want, got []byte, pixels int) (worst float64) {
	for at := 0; at+thumbBytes <= len(want); at += thumbBytes {
		best := math.Inf(1)
		for other := at; other <= at+len(got)-len(want); other += thumbBytes {
			best = min(best, thumbDifference(want[at:], got[other:], pixels))
		}
		worst = max(worst, best)
	}
	return worst
}

// thumbDifference returns the root mean square difference of the most similar pixels, in the plane where it
// is largest.
func thumbDifference(a, b []byte, pixels int) (worst float64) {
	var squares [thumbBytes]float64
	for i := range squares {
		d := float64(a[i]) - float64(b[i])
		squares[i] = d * d
	}
	for plane := range slices.Chunk(squares[:], thumbPlane) {
		slices.Sort(plane)
		sum := 0.0
		for _, square := range plane[:pixels] {
			sum += square
		}
		worst = max(worst, math.Sqrt(sum/float64(pixels)))
	}
	return worst
}

// pictureTolerance returns the largest difference of thumbnails that the requested quality explains. It is twice
// what encoders lose on a tiny video that flashes in random colours.
func pictureTolerance(p plan.Plan) float64 {
	const doubling = 6 // steps of the CRF
	if p.Video.Codec.Name == spec.X264.Name || p.Video.Codec.Name == spec.X265.Name {
		return max(6, 10*math.Exp2((p.CRF()-28)/doubling))
	}
	return max(14, 0.6*p.CRF()) // these blend neighbouring frames at any quality
}
