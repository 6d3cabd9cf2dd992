package plan

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"malla/node/convert/note"
	"malla/node/media"
)

// Some videos change their aspect ratio midway: a phone is turned during a call, or a broadcast
// goes from 4:3 to 16:9. An output file has only one.

// shapeSlack is a factor between aspect ratios that is too small to notice, such as that of a cropped row.
const shapeSlack = 1.05

// ShapeNotes returns a note if samples of the video differ from its start in their aspect ratio, which is 0 if unknown.
func (s Survey) ShapeNotes(shapes []float64) []note.Note {
	film := s.plan.Video.Source
	first := film.SampleAspect * float64(film.Width) / float64(max(1, film.Height))
	differs := func(shape float64) bool { return shape > 0 && (shape < first/shapeSlack || shape > first*shapeSlack) }
	if first > 0 && film.Crop == [4]int{} && slices.ContainsFunc(shapes, differs) {
		return []note.Note{note.AspectVaries.With()}
	}
	return nil
}

// letterboxFilter letterboxes frames whose aspect ratio differs from that of the first frames, instead of
// stretching them. It leaves other frames alone.
func letterboxFilter(v Video, _ Part) string {
	in := afterEven(v, v.decoded())
	shape := float64(max(2, in.Width)) / float64(max(2, in.Height))
	first := ""
	if pixel := pixelAspect(v.Source); pixel.Valid() {
		shape *= pixel.Float()
		if v.Source.Crop != [4]int{} { // older versions of FFmpeg derive another shape from Matroska's display size
			first = "setsar=" + pixel.String() + ":max=2000000,"
		}
	}
	return first + fmt.Sprintf("pad=if(lt(dar\\,%[1]s)\\,2*round(ih*%[2]s/sar/2)\\,iw):if(gt(dar\\,%[3]s)\\,2*round(iw*sar/%[2]s/2)\\,ih):-1:-1:eval=frame",
		short(shape/shapeSlack), short(shape), short(shape*shapeSlack))
}

// aspectFilter gives all separately encoded segments the same aspect ratio.
func aspectFilter(v Video, _ Part) string {
	in, pixel := afterCrop(v, afterEven(v, v.decoded())), pixelAspect(v.Source)
	if v.Out.Width == 0 || v.Out.Height == 0 || !pixel.Valid() {
		return ""
	}
	of := media.Rational{Num: pixel.Num * int64(v.Out.Height) * int64(in.Width), Den: pixel.Den * int64(v.Out.Width) * int64(in.Height)}
	return "setsar=" + reduced(of).String() + ":max=2000000"
}

func short(f float64) string { return strconv.FormatFloat(f, 'f', 5, 64) }

// pixelAspect returns the pixel aspect ratio after rotation. It is invalid if the file has none.
func pixelAspect(s media.Stream) media.Rational {
	r := fraction(s.SampleAspect)
	if s.Rotation == 90 || s.Rotation == 270 {
		return r.Inverse()
	}
	return r
}

// fraction returns the simplest fraction that approximates v, such as 16/15.
func fraction(v float64) media.Rational {
	if !(v > 1e-4 && v < 1e4) {
		return media.Rational{}
	}
	before, last := media.Rational{Num: 0, Den: 1}, media.Rational{Num: 1, Den: 0}
	for rest := v; ; rest = 1 / (rest - math.Floor(rest)) {
		n := int64(math.Floor(rest))
		before, last = last, media.Rational{Num: n*last.Num + before.Num, Den: n*last.Den + before.Den}
		if math.Abs(last.Float()-v) < 1e-9*v || last.Den > 1<<20 {
			return last
		}
	}
}

// reduced returns r in lowest terms.
func reduced(r media.Rational) media.Rational {
	a, b := r.Num, r.Den
	for b != 0 {
		a, b = b, a%b
	}
	return media.Rational{Num: r.Num / a, Den: r.Den / a}
}
