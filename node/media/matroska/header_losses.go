package matroska

import (
	"bytes"

	"malla/node/media"
)

// Losses say what a file lacks of the header that it should have.
type Losses struct {
	Chapters bool // editions, their order, or hidden, nested or translated chapters
	Links    bool // chapters that play other files
	Tags     bool // it has only FFmpeg's
}

// HeaderLosses compares the header that [WriteHeader] was given with what [ReadHeader] found afterwards. Chapters outside
// the range of a trim are no loss.
func HeaderLosses(want, got media.MatroskaHeader) (lost Losses) {
	in, out := DefaultEdition(movedChapters(want, 0), 0), DefaultEdition(got.Chapters, 0)
	order := in.Ordered && !out.Ordered
	details := (in.Unlisted && !out.Unlisted) || (in.Translated && !out.Translated)
	lost.Chapters = out.Others < in.Others || order || details

	lost.Links = len(chapterFields(got.Chapters, idChapterFile)) < len(chapterFields(want.Chapters, idChapterFile))
	lost.Tags = !bytes.HasPrefix(got.Tags, carriedTags(want, got.Chapters))
	return lost
}
