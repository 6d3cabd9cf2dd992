// Package subtitle reads the text, time and place of subtitles in ASS scripts and in closed captions
// (CEA-608), and converts between the markup of WebVTT and SubRip.
package subtitle

import "time"

// A Cue is a text with its time and place. The text has SubRip's markup and is not escaped.
type Cue struct {
	From, To time.Duration
	Text     string
	Place    Place
	Drawn    bool // it also had a shape
}
