package subtitles

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media/subtitle"
)

const white = "ffffff" // the usual colour of subtitles

var (
	fontTag    = regexp.MustCompile(`</?font[^<>]*>`)
	fontColour = regexp.MustCompile(`color="#([0-9a-f]{6})"`) // as FFmpeg writes it

	// colourMark matches a change of colour that survives [cueText]. It starts with a code point that
	// Unicode reserves for internal use. [OneAtATime] may have cut it short.
	colourMark = regexp.MustCompile("\ufdd0[0-9a-f]{0,6}")
)

// MarkColours returns a track with a [colourMark] for each font tag that changes the colour, and
// whether there is any.
func MarkColours(track []subtitle.Cue) (marked []subtitle.Cue, coloured bool) {
	marked = slices.Clone(track)
	for i, s := range marked {
		open := []string{white}
		marked[i].Text = fontTag.ReplaceAllStringFunc(s.Text, func(tag string) string {
			before := open[len(open)-1]
			if tag[1] == '/' {
				open = open[:max(1, len(open)-1)]
			} else if m := fontColour.FindStringSubmatch(tag); m != nil {
				open = append(open, m[1])
			} else {
				open = append(open, before)
			}
			if open[len(open)-1] == before {
				return ""
			}
			coloured = true
			return "\ufdd0" + open[len(open)-1]
		})
	}
	return marked, coloured
}

// ASSTextArgs makes FFmpeg read a SubRip file with [ASSText]. SubRip's own markup has no escapes, so
// words in angle brackets would vanish. An ASS file would round the times.
var ASSTextArgs = []string{"-c:s", "text", "-keep_ass_markup", "1"}

// assMarkup translates cue text. An invisible word joiner breaks up what only looks like ASS.
var assMarkup = strings.NewReplacer("<i>", `{\i1}`, "</i>", `{\i0}`, "<b>", `{\b1}`, "</b>", `{\b0}`, "<u>", `{\u1}`, "</u>", `{\u0}`,
	"&amp;", "&", "&lt;", "<", "&gt;", ">", "{\n", "{\u2060\\N", "\n", `\N`, `\`, "\u2060\\\u2060")

// ASSText converts cue text to one line of ASS. The tag at its start keeps it from looking like the
// number or the times of a cue.
func ASSText(text string) string {
	return `{\i0}` + colourMark.ReplaceAllStringFunc(assMarkup.Replace(text), func(mark string) string {
		rgb := strings.TrimPrefix(mark, "\ufdd0") + white
		return `{\1c&H` + rgb[4:6] + rgb[2:4] + rgb[:2] + `&}`
	})
}
