package ffmpeg

import (
	"fmt"
	"strconv"
	"strings"

	"malla/node/media"
)

// cropAuto is the value of the option crop that [Runner.FindBars] replaces with numbers.
const cropAuto = "auto"

// margins holds the pixels to remove from the top, bottom, left and right of a video as it is shown.
// They are even, because two rows or columns share their colour.
type margins [4]int

func (m margins) String() string { return fmt.Sprintf("%d:%d:%d:%d", m[0], m[1], m[2], m[3]) }

func parseMargins(text string) (m margins, ok bool) {
	parts := strings.Split(text, ":")
	if len(parts) != len(m) {
		return m, false
	}
	for i, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil || n < 0 || n > maxSide || n%2 != 0 {
			return margins{}, false
		}
		m[i] = n
	}
	return m, true
}

var cropSyntax = textSyntax{wanted: "auto, or even numbers of pixels as top:bottom:left:right", parse: func(text string) (string, bool) {
	if m, ok := parseMargins(text); ok {
		return m.String(), true
	}
	return cropAuto, text == cropAuto
}}

// cropped returns the video with the size that it has after cropping.
func (s Conversion) cropped(film media.Stream) media.Stream {
	m, _ := parseMargins(s.crop)
	rows, columns := m[0]+m[1], m[2]+m[3]
	if film.Rotation%180 != 0 {
		rows, columns = columns, rows
	}
	film.Width, film.Height = film.Width-columns, film.Height-rows
	return film
}

// minCropped is the fewest pixels per side that all encoders accept.
const minCropped = 16

func (s Conversion) checkCrop(info media.Info) error {
	film, _ := info.Video()
	if left := s.cropped(film); left != film && (min(left.Width, left.Height) < minCropped ||
		max(left.Width, left.Height) > maxRatio*min(left.Width, left.Height)) {
		w, h := film.Size()
		return &OptionError{Field: "options.crop", Reason: fmt.Sprintf("leaves too little of %d×%d pixels; choose smaller numbers", w, h)}
	}
	return nil
}

// cropFilter returns the filter that removes the margins, in proportion if the frame size changes midway.
func (s Conversion) cropFilter(film media.Stream) string {
	m, ok := parseMargins(s.crop)
	if !ok {
		return ""
	}
	w, h := film.Size()
	w, h = w&^1, h&^1
	return fmt.Sprintf("crop=iw*%d/%d:ih*%d/%d:iw*%d/%[2]d:ih*%[6]d/%[4]d,", w-m[2]-m[3], w, h-m[0]-m[1], h, m[2], m[0])
}
