package spec

import (
	"regexp"
	"slices"
	"strings"
)

// DropCommentary is the word for all commentaries in the option drop_tracks.
const DropCommentary = "commentary"

// trackName matches the name of an audio or subtitle track.
var trackName = regexp.MustCompile(`^[as][1-9]\d{0,3}$`)

var dropList = syntaxOf("commentary, or tracks such as a2,s1 for the second audio track and the first subtitles",
	func(list string) (string, bool) {
		var all []string
		for name := range strings.SplitSeq(list, ",") {
			name = strings.TrimSpace(name)
			if name != DropCommentary && !trackName.MatchString(name) {
				return "", false
			}
			all = append(all, name)
		}
		slices.Sort(all)
		return strings.Join(slices.Compact(all), ","), true
	})
