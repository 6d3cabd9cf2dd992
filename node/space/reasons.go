package space

import (
	"regexp"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/replace"
	"malla/node/folders"
	"malla/node/originals"
)

// The state stores only the text that says why an original was kept. Its words give the code.

var knownObjections = map[string]api.SpaceReason{
	replace.ErrOwnResult.Error():      api.SpaceAlreadyShrunk,
	originals.ErrChanged.Error():      api.SpaceBeingWritten,
	originals.ErrBeingWritten.Error(): api.SpaceBeingWritten,
	originals.ErrBusy.Error():         api.SpaceBeingWritten,
	originals.ErrHardLinks.Error():    api.SpaceHardLinks,
	originals.ErrNotRegular.Error():   api.SpaceLink,
	originals.ErrNameTaken.Error():    api.SpaceNameTaken,
	folders.ErrBehindLink.Error():     api.SpaceLink,
	folders.ErrOnDisc.Error():         api.SpacePartOfDisc,
	folders.ErrOtherGroup.Error():     api.SpaceNoAccess,
	folders.ErrReadOnly.Error():       api.SpaceNoAccess,
	folders.ErrDiskFull.Error():       api.SpaceDiskFull,
	state.ObjectionChanged:            api.SpaceBeingWritten,
}

// statusOfObjection returns the status of a file that a rule has skipped.
func statusOfObjection(text string) status {
	clause, wasKept := strings.CutPrefix(text, state.OriginalKept)
	clause = strings.TrimSuffix(clause, ".")
	switch why := replace.Objection(clause); {
	case !wasKept:
		return stays(api.SpaceCanceled)
	case knownObjections[clause] != "":
		return stays(knownObjections[clause])
	case strings.HasPrefix(clause, state.ObjectionNameTaken):
		return stays(api.SpaceNameTaken)
	case why.IsAboutSize():
		return status{state: api.SpaceStays, reason: api.SpaceSmallSaving, details: text}
	case why.IsAboutDamage():
		return status{state: api.SpaceDamaged, details: text, damageAt: timeOfDamage(text)}
	}
	return status{state: api.SpaceStays, reason: api.SpaceWouldDiffer, details: text}
}

// damageTime matches the time in the notes about damage: a clock, or seconds.
var damageTime = regexp.MustCompile(` at (\d+(?::\d\d)+|[\d.]+ s\b)`)

func timeOfDamage(text string) *float64 {
	found := damageTime.FindStringSubmatch(text)
	if found == nil {
		return nil
	}
	seconds := 0.0
	for part := range strings.SplitSeq(strings.TrimSuffix(found[1], " s"), ":") {
		n, _ := strconv.ParseFloat(part, 64) // the pattern has only digits
		seconds = 60*seconds + n
	}
	return &seconds
}
