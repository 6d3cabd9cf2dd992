package convert

import (
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/media"
)

// What does not work with a ladder.
var (
	errLadderIsNoVersion = state.InvalidField("output_format", "is hls, but a ladder cannot be a version of a film: choose another")
	errLadderEstimate    = state.InvalidField("output_format", "is hls, for which there are no estimates: convert without one")
	errLadderComparison  = state.Errorf(state.Conflict, "a ladder cannot be compared with its original: share it by a link, and play that")
)

// checkLadderUse refuses a ladder as an input, and as a result that would stand for its input.
func checkLadderUse(item *state.Media, format string, ask state.Conversion) error {
	if format == media.LadderFormat && (ask.Replaces || ask.Rule != "") {
		return errLadderIsNoVersion
	}
	return item.CheckPlayable("input_file")
}

// withLadderEnding completes a name that may have a part of that ending.
func withLadderEnding(name string) string {
	for _, part := range []string{".zip", "." + media.LadderFormat} {
		if strings.EqualFold(path.Ext(name), part) {
			name = name[:len(name)-len(part)]
		}
	}
	return name + "." + media.LadderExtension
}
