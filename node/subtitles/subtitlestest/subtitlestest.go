// Package subtitlestest has the same subtitles in several formats, for tests.
package subtitlestest

import (
	"fmt"
	"strings"

	"malla/node/subtitles"
)

// Signs maps formats to a sign and a spoken line that overlap.
var Signs = map[string]string{
	"ass": `[Script Info]
ScriptType: v4.00+

[V4+ Styles]
Format: Name, Alignment
Style: Default,2
Style: Sign,8

[Events]
Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text
Dialogue: 0,0:00:01.00,0:00:05.00,Sign,,0,0,0,,Bakery
Dialogue: 0,0:00:01.00,0:00:05.00,Default,,0,0,0,,{\p1}m 0 0 l 100 0 100 50{\p0}
Dialogue: 0,0:00:03.00,0:00:04.00,Default,,0,0,0,,Tea & {\i1}rolls
`,
	"srt":    "1\n00:00:01,000 --> 00:00:05,000\n{\\an8}Bakery\n\n2\n00:00:03,000 --> 00:00:04,000\nTea & <i>rolls</i>\n\n",
	"webvtt": "WEBVTT\n\n00:01.000 --> 00:05.000 line:0\nBakery\n\norder\n00:03.000 --> 00:04.000\n<v Ana>Tea &amp; <i.loud>rolls</i>\n",
}

// The [CueList] of [Signs], with their places and one at a time.
const (
	SignsPlaced = "1-5 Bakery line:0, 3-4 Tea &amp; <i>rolls</i>"
	SignsJoined = "1-3 Bakery, 3-4 Bakery/Tea &amp; <i>rolls</i>, 4-5 Bakery"
)

// CueList describes cues with their times in whole seconds.
func CueList(cues []subtitles.Cue) string {
	var all []string
	for _, c := range cues {
		all = append(all, fmt.Sprintf("%.0f-%.0f %s%s", c.From.Seconds(), c.To.Seconds(), strings.ReplaceAll(c.Text, "\n", "/"), c.Place))
	}
	return strings.Join(all, ", ")
}
