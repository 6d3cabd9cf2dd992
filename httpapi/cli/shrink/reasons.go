package shrink

import (
	"errors"
	"strings"

	"malla/blobs/files"
	"malla/httpapi/cli/transcode"
	"malla/node/convert/replace"
	"malla/node/convert/survey"
	"malla/node/originals"
)

// A reason says why a film stays as it is.
type reason struct {
	Code code   `json:"code"`
	Text string `json:"text"` // a clause for users
}

// A code is the kind of a reason. Scripts rely on it.
type code string

const (
	alreadyShrunk code = "already_shrunk"
	noTracks      code = "nothing_to_remove"
	unselected    code = "condition"
	restored      code = "restored"
	smallSaving   code = "small_saving"
	wouldDiffer   code = "would_differ"
	damaged       code = "damaged"
	beingWritten  code = "being_written"
	hardLinks     code = "hard_links"
	notAFile      code = "link"
	partOfDisc    code = "part_of_disc"
	nameTaken     code = "name_taken"
	noSpace       code = "no_space"
	busy          code = "busy"
)

// labels name the codes in a summary.
var labels = map[code]string{
	alreadyShrunk: "shrunk already", noTracks: "no track to remove", unselected: "not selected", restored: "restored",
	smallSaving: "would save too little", wouldDiffer: "would lose something", damaged: "damaged", beingWritten: "being written",
	hardLinks: "several hard links", notAFile: "links", partOfDisc: "parts of a disc or a stream", nameTaken: "new name is taken",
	noSpace: "not enough free space", busy: "taken by another command",
}

// isUsual reports whether a reason is not worth a line for each film.
func (r reason) isUsual() bool {
	return r.Code == alreadyShrunk || r.Code == noTracks || r.Code == unselected
}

// lasts reports whether a reason holds as long as the film and the recipe are the same.
func (r reason) lasts() bool {
	return r.Code == alreadyShrunk || r.Code == noTracks || r.Code == smallSaving || r.Code == wouldDiffer || r.Code == damaged
}

// knownErrors are the errors that are reasons.
var knownErrors = []struct {
	err  error
	code code
}{
	{replace.ErrOwnResult, alreadyShrunk}, {replace.ErrNothingToChange, noTracks}, {originals.ErrChanged, beingWritten},
	{originals.ErrBeingWritten, beingWritten}, {originals.ErrHardLinks, hardLinks}, {originals.ErrNotRegular, notAFile},
	{originals.ErrNameTaken, nameTaken}, {originals.ErrBusy, busy},
}

// reasonFor returns the reason that an error stands for. ok is false for a failure.
func reasonFor(err error) (_ reason, ok bool) {
	if errors.Is(err, transcode.ErrSourceChanged) {
		err = originals.ErrChanged
	}
	if errors.Is(err, transcode.ErrPartInUse) {
		err = originals.ErrBusy
	}
	if told, ok := errors.AsType[transcode.Objection](err); ok {
		err = replace.Objection(told)
	}
	for _, known := range knownErrors {
		if errors.Is(err, known.err) {
			return reason{known.code, known.err.Error()}, true
		}
	}

	if why, ok := errors.AsType[replace.Objection](err); ok {
		switch {
		case why.IsAboutSize():
			return reason{smallSaving, string(why)}, true
		case why.IsAboutDamage():
			return reason{damaged, string(why)}, true
		}
		return reason{wouldDiffer, string(why)}, true
	}
	if why, ok := errors.AsType[survey.Unreadable](err); ok {
		return reason{damaged, "it cannot be read. " + strings.TrimSuffix(string(why), ".")}, true
	}
	if files.IsDiskFull(err) {
		return reason{noSpace, "the disk became full"}, true
	}
	return reason{}, false
}
