package check

import (
	"malla/node/convert/damage"
	"malla/node/convert/note"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// damageNotes returns the flaws that damage in the input causes. short means that the output ends before the header of the
// input does.
func (c Comparison) damageNotes(short bool) []note.Note {
	spots, want := damage.Merge(c.Damage.Spots), c.Plan.Duration()
	got := c.Damage.End - c.Plan.From
	if c.Damage.End == 0 && short { // nothing was decoded here
		got = c.Out.Duration
	}
	lacking := want - got - c.Cuts
	decodedLess := (c.Damage.End > 0 || short) && lacking > ffmpeg.SlackSeconds && !c.Plan.Input.Estimated

	earlier := spots
	if last := len(spots) - 1; last >= 0 && spots[last].From > c.Damage.End-ffmpeg.SlackSeconds { // ends_early says the same
		earlier, want = spots[:last], max(want, c.Plan.Trimmed(spots[last].From+spots[last].Missing))
	}

	switch {
	case decodedLess && c.Damage.EndsBadly && lacking-damage.ClosedUp(earlier...) > ffmpeg.SlackSeconds:
		return append(damage.Notes(earlier), note.EndsEarly.With(note.Decimal(got, 1), note.Decimal(want, 1)))
	case decodedLess && len(spots) == 1 && spots[0].Missing < lacking/2: // without timestamps, as in AVI and MP3, the rest moves up
		spots[0].Missing = lacking
	case short && !c.isExplained(spots):
		return append(damage.Notes(spots), c.HeaderNotes()...)
	}
	return damage.Notes(spots)
}

// isExplained reports whether the output is shorter only by what is missing at the spots, and by its cuts.
func (c Comparison) isExplained(spots []damage.Spot) bool {
	missing := c.Cuts
	for _, s := range spots {
		missing += s.Missing
	}
	return missing > 0 && c.Out.Duration+missing+ffmpeg.SlackSeconds >= c.Plan.Duration()
}

// HeaderNotes returns the note for an output that is shorter than the header of its input says, although the packets show no
// damage. That is no flaw if a file that was cut off would have shown it.
func (c Comparison) HeaderNotes() []note.Note {
	got, want := note.Decimal(c.Out.Duration, 1), note.Decimal(c.Plan.Duration(), 1)
	switch intact := c.Plan.Input.DeclaresItsSize() && !c.Run.Complained && len(c.Damage.Spots) == 0; {
	case !intact:
		return []note.Note{note.EndsBeforeHeader.With(got, want)}
	case c.Plan.Format.Kind == media.Video && c.Plan.Video.Source.HeldUntil != 0:
		return []note.Note{note.HoldMissing.With(got, want)}
	}
	return nil
}
