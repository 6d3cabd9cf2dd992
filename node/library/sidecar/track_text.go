package sidecar

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/image/colornames"

	"malla/node/media/subtitle"
)

// TrackText returns a subtitle file as clean text for a track of a video that lasts until end, and FFmpeg's name of its
// codec. ASS keeps its styles, WebVTT its positions, and SubRip its colours. Other formats become SubRip. The other
// arguments are as for [VTT]. The error is for users.
func TrackText(data []byte, language string, rate float64, end time.Duration) (text, codec string, err error) {
	errLate := errors.New("all its subtitles begin after the video ends")
	text = decoded(data, language)
	if isASS(text) {
		text, left := subtitle.ClipASS(text, end)
		if left == 0 {
			return "", "", errLate
		}
		return text, "ass", nil
	}
	codec = "subrip"
	if isWebVTT(text) {
		codec = "webvtt"
	} else {
		text = fontTag.ReplaceAllStringFunc(text, markFont)
	}
	cues := slices.DeleteFunc(parse(text, rate), func(c cue) bool { return strings.TrimSpace(fontMark.ReplaceAllString(c.text, "")) == "" })
	if len(cues) == 0 {
		return "", "", errors.New("it has no text with timestamps in a format that malla can read")
	}
	slices.SortStableFunc(cues, func(a, b cue) int { return a.from - b.from })
	last := int(end.Milliseconds())
	if cues = slices.DeleteFunc(fillEndTimes(cues), func(c cue) bool { return c.from >= last }); len(cues) == 0 {
		return "", "", errLate
	}
	var b strings.Builder
	if codec == "webvtt" {
		b.WriteString("WEBVTT\n\n")
	}
	for i, c := range cues {
		times := timestamp(c.from) + " --> " + timestamp(min(c.to, last))
		if codec == "webvtt" {
			fmt.Fprintf(&b, "%s%s\n%s\n\n", times, c.place, c.text)
			continue
		}
		if c.place.Above() {
			c.text = `{\an8}` + c.text
		}
		plain := subtitle.SubRipText(c.text)
		fmt.Fprintf(&b, "%d\n%s\n%s\n\n", i+1, strings.ReplaceAll(times, ".", ","), fontMark.ReplaceAllStringFunc(plain, unmarkFont))
	}
	return b.String(), codec, nil
}

var (
	fontTag    = regexp.MustCompile(`(?i)</?font\b[^<>]*>`)
	fontColour = regexp.MustCompile(`color\s*=\s*["']?\s*#?(\w+)`)
	hexColour  = regexp.MustCompile(`^[0-9a-f]{6}$`)

	// fontMark stands for a font tag while the text is cleaned. It starts with a code point that Unicode reserves for internal use.
	fontMark = regexp.MustCompile("\ufdd1(/|[0-9a-f]{6})")
)

func markFont(tag string) string {
	if tag[1] == '/' {
		return "\ufdd1/"
	}
	colour := "ffffff"
	if m := fontColour.FindStringSubmatch(strings.ToLower(tag)); m != nil && hexColour.MatchString(m[1]) {
		colour = m[1]
	} else if m != nil && colornames.Map[m[1]].A != 0 {
		named := colornames.Map[m[1]]
		colour = fmt.Sprintf("%02x%02x%02x", named.R, named.G, named.B)
	}
	return "\ufdd1" + colour
}

func unmarkFont(mark string) string {
	if colour := strings.TrimPrefix(mark, "\ufdd1"); colour != "/" {
		return `<font color="#` + colour + `">`
	}
	return "</font>"
}
