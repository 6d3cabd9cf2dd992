package state

import "strings"

// Ladder is the content kind of a result of the format hls: a zip file that only links can play. Since [PreserveLevel].
//
// It is an item, so that jobs, links, folders, the trash and the quota treat it as any other. But it is no media:
//   - No list has it ([Media.IsListed]), nor does [View.MediaIn]. So no app, TV or rule meets it.
//   - It is not among the [Changes], so no background work meets it.
//   - It has no [Derived.Original], so it never stands for its film, nor inherits that film's shares.
//   - It has no age, so no age limit admits it.
//   - Whoever gets an item by its name or id to play it, calls [Media.CheckPlayable].
const Ladder = "ladder"

// The format that makes a [Ladder], and how its name ends.
const (
	LadderFormat = "hls"
	ladderEnding = ".hls.zip"
)

// IsLadder reports whether the item is a [Ladder].
func (m *Media) IsLadder() bool { return m.Content.Kind == Ladder }

// IsListed reports whether lists of media have the item. Its cue tracks stand for a split file.
func (m *Media) IsListed() bool { return !m.HasCueTracks() && !m.IsLadder() }

// CheckPlayable returns an error for that field of a request if the item is a [Ladder].
func (m *Media) CheckPlayable(field string) error {
	if m.IsLadder() {
		return InvalidField(field, "is a video for a web site, which can only be downloaded or shared by a link: use the film that it was made from")
	}
	return nil
}

// endingOf returns how the names of a format's results end.
func endingOf(format string) string {
	if format == LadderFormat {
		return ladderEnding
	}
	return "." + format
}

// wantedStem returns the Stem for [Job.wantedName], so that a number goes before the whole ending of a ladder.
func (j Job) wantedStem() string {
	if j.Format != LadderFormat {
		return ""
	}
	return strings.TrimSuffix(j.wantedName(), ladderEnding)
}
