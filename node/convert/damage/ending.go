package damage

import (
	"slices"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// An ending is the evidence on whether a file is truncated.
type ending struct {
	Findings
	info         media.Info
	suspect      bool    // there were errors or pauses, or the frames end early
	allTracks    bool    // all were decoded; else another may last until the duration
	cutOff       bool    // the demuxer has missed bytes at the end
	unwritten    []Spot  // see [Unwritten]
	missingShare float64 // of the bytes that the header declares
}

func (e ending) report() Report {
	spots := Merge(slices.Concat(e.Spots, e.unwritten))
	atEnd := func(s Spot) bool { return s.From >= e.End-edge }
	earlier := slices.DeleteFunc(slices.Clone(spots), atEnd)
	endsBadly := e.EndsBadly || len(earlier) < len(spots)

	lacking := e.info.Duration - e.End - ClosedUp(earlier...)
	if e.info.Estimated || isStream(e.info) { // its duration says nothing about missing bytes
		lacking = 0
	}
	short := lacking > ffmpeg.SlackSeconds+ffmpeg.SlackShare*e.info.Duration
	unnoticed := !e.info.DeclaresItsSize() && e.allTracks && len(earlier) == 0 // no demuxer would report the cut

	missing := e.End * e.missingShare / (1 - e.missingShare)
	if slices.ContainsFunc(e.unwritten, atEnd) && len(earlier) < len(spots) {
		missing = max(missing, spots[len(spots)-1].Missing)
	}

	lacksBytes := e.cutOff || missing >= MinOutage
	stopsEarly := endsBadly && (missing > 0 || lacking > ffmpeg.SlackSeconds)
	if lacksBytes || stopsEarly || (short && unnoticed) {
		missing = max(missing, lacking)
		return Report{Spots: inOriginal(append(earlier, Spot{From: e.End, To: e.End + missing, Missing: missing})), Truncated: true}
	}
	if short && len(spots) == 1 && spots[0].Missing < lacking { // without timestamps, as in AVI and MP3, the rest moves up
		spots[0].Missing += lacking
	}
	return Report{Spots: inOriginal(spots)}
}
