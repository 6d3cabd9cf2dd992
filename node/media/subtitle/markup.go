package subtitle

import (
	"regexp"
	"strings"
)

var (
	// webVTTTag matches a tag of WebVTT with its classes and its annotation, or a timestamp.
	// See https://www.w3.org/TR/webvtt1/#cue-text-parsing-rules.
	webVTTTag = regexp.MustCompile(`<(/?)(c|v|lang|ruby|rt|[ibu])(?:[.\s][^<>]*)?>|<\d+:[\d:.,]*>`)

	// rubyText matches the reading of some characters. Its end tag may be left out.
	rubyText = regexp.MustCompile(`(?s)<rt(?:[.\s][^<>]*)?>(.*?)(?:</rt>|</ruby>|$)`)
)

// FromWebVTT reduces the markup of a WebVTT cue to that of SubRip. Ruby text follows its characters in
// parentheses. Character references stay.
func FromWebVTT(text string) string {
	return webVTTTag.ReplaceAllStringFunc(rubyText.ReplaceAllString(text, "($1)"), func(tag string) string {
		switch m := webVTTTag.FindStringSubmatch(tag); m[2] {
		case "i", "b", "u":
			return "<" + m[1] + m[2] + ">"
		}
		return ""
	})
}

var (
	tagLike    = regexp.MustCompile(`&lt;( *[\w/]+(?: [^\n<]*?)?&gt;)`)
	timingLike = regexp.MustCompile(`(:\d+[,.]\d+\s*--)&gt;`)
	unescaper  = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">")
)

// SubRipText converts WebVTT text that escapes only &, < and > to SubRip, which has no escapes. An invisible word
// joiner breaks up what FFmpeg and players would take for an unknown tag, or for the times of another cue.
func SubRipText(text string) string {
	text = tagLike.ReplaceAllString(text, "<\u2060$1")
	return unescaper.Replace(timingLike.ReplaceAllString(text, "$1\u2060>"))
}
