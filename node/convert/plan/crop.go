package plan

import (
	"fmt"
	"strconv"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// hidden returns the margins that the input's container hides. A lossless video keeps them.
func (v Video) hidden() (m spec.Margins) {
	if !v.Codec.Lossless && !v.copied {
		for side, n := range v.Source.ShownCrop() {
			m[side] = n &^ 1
		}
	}
	return m
}

// margins returns all that is cropped. The user's numbers refer to the picture as it is shown.
func (v Video) margins() spec.Margins {
	m, _ := spec.ParseMargins(v.Crop)
	for side, n := range v.hidden() {
		m[side] += n
	}
	return m
}

// cropped returns the video with the size that it has after cropping.
func (v Video) cropped() media.Stream {
	m := v.margins()
	rows, columns := m[0]+m[1], m[2]+m[3]
	if v.Source.Rotation%180 != 0 {
		rows, columns = columns, rows
	}
	v.Source.Width, v.Source.Height = v.Source.Width-columns, v.Source.Height-rows
	return v.Source
}

// minCropped is the fewest pixels per side that all encoders accept.
const minCropped = 16

func (v Video) checkCrop() error {
	film := v.Source
	if left := v.cropped(); v.margins() != v.hidden() && (min(left.Width, left.Height) < minCropped ||
		max(left.Width, left.Height) > ffmpeg.MaxRatio*min(left.Width, left.Height)) {
		w, h := film.Size()
		return &spec.OptionError{Field: "options.crop", Reason: fmt.Sprintf("leaves too little of %d×%d pixels; choose smaller numbers", w, h)}
	}
	return nil
}

// cropFilter returns the filter that removes the margins, in proportion if the frame size changes midway.
func cropFilter(v Video, _ Part) string {
	m := v.margins()
	if m == (spec.Margins{}) {
		return ""
	}
	w, h := v.Source.Size()
	w, h = w&^1, h&^1
	return fmt.Sprintf("crop=iw*%d/%d:ih*%d/%d:iw*%d/%[2]d:ih*%[6]d/%[4]d", w-m[2]-m[3], w, h-m[0]-m[1], h, m[2], m[0])
}

func afterCrop(v Video, in Frame) Frame {
	m := v.margins()
	return Frame{in.Width - m[2] - m[3], in.Height - m[0] - m[1], in.FPS}
}

// UncroppedChain returns the filters that come before the crop, for a single frame.
func (v Video) UncroppedChain() string {
	return ffmpeg.PlainColorFilter(v.Source) + evenFilter(v, Part{}) + "," + letterboxFilter(v, Part{})
}

// WithBars returns the request with a crop that removes black bars, if they are plausible.
func (s Survey) WithBars(bars spec.Margins) spec.Request {
	p := s.plan
	whole, r := afterEven(p.Video, p.Video.decoded()), p.Request
	for side, n := range p.Video.hidden() {
		bars[side] = max(0, bars[side]-n)
	}
	r.Video.Crop = bars.String()
	// An upright video in a wide frame fills nearly a third. Less than a quarter is a light in the dark.
	tooLarge := bars[0]+bars[1] > whole.Height*3/4 || bars[2]+bars[3] > whole.Width*3/4
	if bars == (spec.Margins{}) || tooLarge || p.With(r).Video.checkCrop() != nil {
		r.Video.Crop = ""
	}
	r.Options.Crop = r.Video.Crop
	return r
}

// BarsNote tells the user what [Survey.WithBars] has chosen for this plan.
func (s Survey) BarsNote() note.Note {
	if s.plan.Video.Crop == "" {
		return note.NoBars.With()
	}
	w, h := s.plan.Video.cropped().Size()
	return note.BarsRemoved.With(s.plan.Video.Crop, strconv.Itoa(w&^1), strconv.Itoa(h&^1))
}

// BarSamples returns the seconds at which [encode.Encoder.FindBars] looks at the preceding keyframe, or nil
// if the conversion does not ask for that.
func (s Survey) BarSamples() (times []float64) {
	p := s.plan
	samples := min(max(int(p.Duration()/120), 12), 30)
	for i := 0; i < samples && p.Video.Crop == spec.CropAuto; i++ {
		times = append(times, ffmpeg.Micro(p.From+p.Duration()*float64(i+1)/float64(samples+1)))
	}
	return times
}
