package spec

import (
	"fmt"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
)

// CropAuto is the value of the option crop that [encode.Encoder.FindBars] replaces with numbers.
const CropAuto = "auto"

// Margins holds the pixels to remove from the top, bottom, left and right of a video as it is shown.
// They are even, because two rows or columns share their colour.
type Margins [4]int

func (m Margins) String() string { return fmt.Sprintf("%d:%d:%d:%d", m[0], m[1], m[2], m[3]) }

func ParseMargins(text string) (m Margins, ok bool) {
	parts := strings.Split(text, ":")
	if len(parts) != len(m) {
		return m, false
	}
	for i, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil || n < 0 || n > ffmpeg.MaxSide || n%2 != 0 {
			return Margins{}, false
		}
		m[i] = n
	}
	return m, true
}

var cropSyntax = syntaxOf("auto, or even numbers of pixels as top:bottom:left:right", func(text string) (string, bool) {
	if m, ok := ParseMargins(text); ok {
		return m.String(), true
	}
	return CropAuto, text == CropAuto
})
