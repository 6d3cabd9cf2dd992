package check

import (
	"cmp"
	"strings"

	"malla/node/convert/note"
	"malla/node/media"
	"malla/node/media/matroska"
)

// flagNotes has the notes for flags that a track has lost. [plan.Plan.StreamNotes] has those of ordinary subtitles.
var flagNotes = []struct {
	types string
	flags media.TrackFlags // any one of them will do
	kind  note.Kind
}{
	{"video audio", media.ForcedTrack, note.ForcedFlagMissing},
	{"video audio", media.HearingImpairedTrack, note.HearingFlagMissing},
	{"video audio subtitle", media.VisualImpairedTrack | media.TextDescriptionsTrack, note.VisualFlagMissing},
	{"video audio subtitle", media.CommentaryTrack, note.CommentaryFlagMissing},
	{"video audio subtitle", media.OriginalTrack, note.OriginalFlagMissing},
}

// HeaderNotes returns notes about the flags, languages, chapters and tags that an output should have, and does not. got has
// no tracks if its format has no such header.
func HeaderNotes(want, got media.Header) (notes []note.Note) {
	for _, kind := range []string{"video", "audio", "subtitle"} {
		in, out := want.TracksOf(kind), got.TracksOf(kind)
		if got.Tracks == nil {
			out = make([]media.TrackHeader, len(in))
		}
		if len(in) != len(out) { // it is unknown which is missing
			continue
		}

		for i := range in {
			name := note.Track(kind, i, len(in))
			if in[i].Language != "" && out[i].Language == "" && got.Tracks != nil { // otherwise it has no language at all
				notes = append(notes, note.RegionMissing.With(name, in[i].Language))
			}
			for _, row := range flagNotes {
				if strings.Contains(row.types, kind) && in[i].Flags.Has(row.flags) && !out[i].Flags.Has(row.flags) {
					notes = append(notes, row.kind.With(name))
				}
			}
		}
	}
	if want.Matroska != nil {
		notes = append(notes, matroskaNotes(*want.Matroska, *cmp.Or(got.Matroska, &media.MatroskaHeader{}))...)
	}
	return notes
}

func matroskaNotes(want, got media.MatroskaHeader) (notes []note.Note) {
	lost := matroska.HeaderLosses(want, got)
	if lost.Chapters {
		notes = append(notes, note.ChaptersSimplified.With())
	}
	if lost.Links {
		notes = append(notes, note.LinkedChaptersMissing.With())
	}
	if lost.Tags {
		notes = append(notes, note.TagsSimplified.With())
	}
	return notes
}
