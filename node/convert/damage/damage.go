// Package damage finds where an audio or video file is damaged. One rule holds for all containers: damage is what
// packets and decoders show, never what a header claims.
//
//   - [Decode] finds where a demuxer or a decoder fails, and how much is missing there.
//   - [Outages] finds where the packets of both video and audio are missing, or zeros have replaced them.
//   - [Unwritten] finds an end or a fragment that is missing although the duration seems right.
//   - [Examine] does all that for a whole file, and also tells whether it is truncated.
//
// These are not damage: a pause in one track, a clock that jumps, and errors in the first and last frames of a
// recording, which may begin and end anywhere.
package damage

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"malla/node/convert/note"
)

// A Spot is a damaged part of a file. Its times are seconds from the start of the file, as FFmpeg counts them.
type Spot struct {
	From    float64 `json:"from"`
	To      float64 `json:"to"`
	Missing float64 `json:"missing,omitempty"` // seconds; 0 if everything plays, but with errors
}

// MaxSpots is the most spots that [Merge] returns.
const MaxSpots = 50

// near is how many seconds may lie between two findings that have one cause.
const near = 2

// Merge returns the spots in order, with those that are close together as one.
func Merge(spots []Spot) []Spot {
	spots = slices.SortedFunc(slices.Values(spots), func(a, b Spot) int { return cmp.Compare(a.From, b.From) })
	for apart := float64(near); ; apart *= 2 {
		var merged []Spot
		for _, s := range spots {
			if last := len(merged) - 1; last >= 0 && s.From <= merged[last].To+apart {
				merged[last] = merged[last].with(s)
			} else {
				merged = append(merged, s)
			}
		}
		if len(merged) <= MaxSpots {
			return merged
		}
		spots = merged
	}
}

// with returns the spot that covers s and a later one.
func (s Spot) with(later Spot) Spot {
	switch {
	case s.Missing == 0 && later.Missing > 0 && later.From-s.From <= near: // errors are logged before the frames that they belong to
		s.From, s.Missing = later.From, later.Missing
	case later.From <= s.To: // two tracks lack the same part
		s.Missing = max(s.Missing, later.Missing, min(s.Missing+later.Missing, later.To-s.From))
	default:
		s.Missing += later.Missing
	}
	s.To = max(s.To, later.To)
	return s
}

// Notes returns the flaws that tell users about merged spots.
func Notes(spots []Spot) (notes []note.Note) {
	const named, least = 5, 0.05 // spots; seconds
	spots = inOriginal(spots)
	for i, s := range spots {
		if i == named && len(spots) > named+1 {
			return append(notes, summary(spots[named:]))
		}
		if s.Missing < least {
			notes = append(notes, note.DecodingErrors.With(s.place()))
		} else {
			notes = append(notes, note.PartMissing.With(note.Decimal(s.Missing, 1), s.place()))
		}
	}
	return notes
}

// ClosedUp returns by how many seconds the rest of the file moves up at the spots, because no timestamps keep their place.
func ClosedUp(spots ...Spot) (seconds float64) {
	for _, s := range spots {
		seconds += max(0, s.Missing-(s.To-s.From))
	}
	return seconds
}

// inOriginal returns the spots with the times that they would have if nothing were missing before them.
func inOriginal(spots []Spot) (moved []Spot) {
	shift := 0.0
	for _, s := range spots {
		moved = append(moved, Spot{From: s.From + shift, To: s.To + shift, Missing: s.Missing})
		shift += ClosedUp(s)
	}
	return moved
}

// AfterSeek returns the spots from a second of the original on, with the times that FFmpeg counts once it has sought there.
func AfterSeek(spots []Spot, from float64) (later []Spot) {
	shift := 0.0
	for _, s := range Merge(spots) {
		s.From, s.To = s.From+shift, s.To+shift
		if s.To < from {
			shift += ClosedUp(s)
		} else {
			later = append(later, s)
		}
	}
	return later
}

// IsNote reports whether n is one of the [Notes].
func IsNote(n note.Note) bool {
	return slices.Contains([]string{note.PartMissing.With().Code, note.DecodingErrors.With().Code, note.MoreDamage.With().Code}, n.Code)
}

func summary(spots []Spot) note.Note {
	missing := 0.0
	for _, s := range spots {
		missing += s.Missing
	}
	return note.MoreDamage.With(strconv.Itoa(len(spots)), clock(spots[len(spots)-1].To), note.Decimal(missing, 1))
}

// place returns the time at which a spot begins, and also its end if the missing seconds do not tell that.
func (s Spot) place() string {
	if s.To-s.From-s.Missing > 2*near {
		return clock(s.From) + "-" + clock(s.To)
	}
	return clock(s.From)
}

// clock formats seconds as players do.
func clock(seconds float64) string {
	n := int(max(0, seconds) + 0.01)
	if n >= 3600 {
		return fmt.Sprintf("%d:%02d:%02d", n/3600, n/60%60, n%60)
	}
	return fmt.Sprintf("%d:%02d", n/60, n%60)
}
