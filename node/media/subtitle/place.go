package subtitle

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"malla/node/media"
)

// A Place says where a subtitle is shown, as WebVTT cue settings with a space before each. The
// usual place, at the bottom centre, is empty.
type Place string

// Top is the place at the top centre.
const Top Place = " line:0"

var (
	cueSetting = regexp.MustCompile(
		`^(?:(?:line|position|size):-?\d{1,3}(?:\.\d{1,6})?%?(?:,[a-z-]{3,10})?|align:(?:start|center|end|left|right)|vertical:(?:rl|lr))$`)
	upperHalf    = regexp.MustCompile(`line:(?:[0-7]|[0-4]?\d(?:\.\d+)?%)(?:[, ]|$)`)
	alignmentTag = regexp.MustCompile(`\{[^{}]*?\\a(n?)(\d{1,2})`)
)

// PlaceOf returns the place of a WebVTT or SubRip cue, from the settings in its timing line or a
// tag such as {\an8} in its text.
func PlaceOf(timing, text string) (p Place) {
	for word := range strings.FieldsSeq(timing) {
		if cueSetting.MatchString(word) {
			p += Place(" " + word)
		}
	}
	if p == "" {
		return alignmentIn(text, bottomCentre).place()
	}
	return p
}

// Above reports whether p is in the upper half of the frame.
func (p Place) Above() bool { return upperHalf.MatchString(string(p)) }

// An alignment is a corner, an edge or the centre, numbered from 1 to 9 as on a numeric keypad.
type alignment int

const bottomCentre alignment = 2

// ssaAlignments translates the numbers of Sub Station Alpha before version 4+.
var ssaAlignments = [12]alignment{1: 1, 2, 3, 5: 7, 8, 9, 9: 4, 5, 6}

// alignmentIn returns the alignment that a tag in text sets, or else usual.
func alignmentIn(text string, usual alignment) alignment {
	switch m := alignmentTag.FindStringSubmatch(text); {
	case m == nil:
		return usual
	case m[1] == "":
		return ssaAlignments[media.Text(m[2]).Count(11)].or(usual)
	default:
		return alignment(media.Text(m[2]).Count(9)).or(usual)
	}
}

func (a alignment) or(other alignment) alignment {
	return cmp.Or(a, other)
}

func (a alignment) side() Place { return []Place{" align:left", "", " align:right"}[(a-1)%3] }

func (a alignment) place() Place { return []Place{"", " line:47%", Top}[(a-1)/3] + a.side() }

// placeAt returns the place of some lines of text whose point a is at x and y, in percent of the
// frame. It names their top, since some browsers ignore a setting that names another edge.
func (a alignment) placeAt(x, y float64, lines int) Place {
	const lineHeight = 6 // percent
	y -= float64(lines*lineHeight) * []float64{1, 0.5, 0}[(a-1)/3]
	return Place(fmt.Sprintf(" line:%.0f%% position:%.0f%%", min(max(y, 0), 100-lineHeight), min(max(x, 5), 95))) + a.side()
}
