package ffmpeg

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
)

// errorLine matches a message of FFmpeg, and the name of the part that printed it. Other lines come from
// the system or a library, and say nothing about the file.
var errorLine = regexp.MustCompile(`^\[([^ \]]+)|[Ee]rror|[Ii]nvalid|corrupt|prematurely`)

// harmlessLine matches messages that leave the shown frames intact. H.264 mentions the frames before a
// recovery point when it starts there, and shows none that depend on them. SEI is not part of the picture.
var harmlessLine = regexp.MustCompile(`^\[(h264|NULL)\b.*(mmco: unref short failure|number of reference frames .* exceeds max|co located POCs unavailable|` +
	`reference picture missing during reorder|Missing reference picture|illegal short term buffer state)|\bSEI\b`)

var otherDecoders = slices.Concat(media.AudioDecoders, textDecoders, probeDecoders)

// VideoErrors returns the lines of a log that may mean that frames of the video are wrong or missing.
func VideoErrors(log string) string {
	var kept []string
	for line := range strings.SplitSeq(log, "\n") {
		if m := errorLine.FindStringSubmatch(line); m != nil && !slices.Contains(otherDecoders, m[1]) && !harmlessLine.MatchString(line) {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "\n")
}
