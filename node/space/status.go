package space

import (
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// A status is the state of a video, with what belongs to it.
type status struct {
	state   api.SpaceState
	reason  api.SpaceReason
	details string

	job       state.JobID
	result    int64 // bytes of a result that has yet to be written
	original  int64 // bytes
	undoUntil time.Time
	damageAt  *float64
}

func stays(why api.SpaceReason) status { return status{state: api.SpaceStays, reason: why} }

func waits(why api.SpaceReason) status { return status{state: api.SpaceWaiting, reason: why} }

// facts is what the status of an item depends on, besides its records.
type facts struct {
	check     state.FileCheck
	objection status // that its video track alone shows; zero: none
	rule      *rule  // that takes it; may be nil
	isDue     bool   // it is old enough for that rule
	isCovered bool   // a rule is for its folder
	isMissing bool
}

const originalElsewhere = "This file was replaced, and then changed or removed. Its original may still be in the folder .malla-originals beside it."

func (s *survey) statusOf(m *state.Media, f facts) status {
	final, attempt := s.recordsOf(m)
	switch {
	case attempt.State == state.Converting, attempt.State == state.AwaitsFolder:
		return inProgress(attempt)
	case final.Replaced != nil && m.MissingAt != 0:
		return status{state: api.SpaceStays, reason: api.SpaceMissing, details: originalElsewhere}
	case final.Replaced != nil && f.check.Damaged: // that is when Undo is needed most
		return status{state: api.SpaceDamaged, damageAt: f.check.DamageAt, original: final.Replaced.Size, undoUntil: s.undoUntil(m, final)}
	case final.Replaced != nil:
		return status{state: api.SpaceReplaced, original: final.Replaced.Size, undoUntil: s.undoUntil(m, final)}
	case f.check.Damaged:
		return status{state: api.SpaceDamaged, damageAt: f.check.DamageAt}
	case f.objection.reason == api.SpaceAlreadyShrunk:
		return f.objection
	case final.State == state.Final:
		return stays(api.SpaceRestored)
	case attempt.State == state.ConversionSkipped:
		return statusOfObjection(attempt.Reason)
	case attempt.Failures >= state.MaxRuleFailures:
		return status{state: api.SpaceStays, reason: api.SpaceFailed, details: attempt.Reason}
	case f.isMissing:
		return stays(api.SpaceMissing)
	}

	if why := s.whyNoRuleTakes(m); why != "" {
		return stays(why)
	}
	switch {
	case f.objection.state != "":
		return f.objection
	case f.isCovered && f.rule == nil:
		return stays(api.SpaceCondition)
	}
	waiting := waits(s.whyWaiting(m, f, attempt))
	waiting.details = attempt.Reason
	return waiting
}

// recordsOf returns the record that keeps rules from replacing an item, and that of the last attempt to. They may be zero.
func (s *survey) recordsOf(m *state.Media) (final, attempt *state.RuleFile) {
	final, attempt = &noRecord, &noRecord
	for f := range s.View.RuleFilesOf(m.ID) {
		isOver := attempt.State != state.Converting && attempt.State != state.AwaitsFolder
		isLatest := f.State == state.Converting || (isOver && f.Modified > attempt.Modified)
		switch {
		case f.State == state.Final:
			final = f
		case s.targets[f.Target] && isLatest:
			attempt = f
		}
	}
	return final, attempt
}

var noRecord state.RuleFile

func inProgress(f *state.RuleFile) status {
	switch {
	case f.Result == nil:
		return status{state: api.SpaceConverting, job: f.Job}
	case f.Reason != "":
		return status{state: api.SpaceWaiting, reason: api.SpaceUnwritten, details: f.Reason, result: f.Result.Blob.Size}
	}
	return status{state: api.SpaceConverting, reason: api.SpaceWriting, result: f.Result.Blob.Size}
}

// whyNoRuleTakes returns why an item cannot be replaced, whatever its content is, or "".
func (s *survey) whyNoRuleTakes(m *state.Media) api.SpaceReason {
	switch {
	case m.Guest:
		return api.SpaceNotAccepted
	case s.View.MainVersion(m) != m:
		return api.SpaceConversion
	case m.Source != "" && !m.IsOnlyServed():
		return api.SpaceAlsoUploaded
	case s.View.IsCopyOfResult(m):
		return api.SpaceRestored
	}
	return ""
}

// whyWaiting returns "" for an item that only waits for its turn.
func (s *survey) whyWaiting(m *state.Media, f facts, attempt *state.RuleFile) api.SpaceReason {
	folder := s.served[m.Source]
	switch {
	case folder.isReadOnly:
		return api.SpaceNotAllowed
	case f.rule == nil:
		return api.SpaceNoRule
	case f.rule.Rule.Paused:
		return api.SpacePaused
	case s.level < state.FilmLevel:
		return api.SpaceNotUpgraded
	case !f.isDue:
		return api.SpaceTooNew
	case folder.isOffline:
		return api.SpaceOffline
	case m.Unhashed():
		return api.SpaceNotHashed
	case attempt.State == state.AwaitsRoom:
		return api.SpaceOverQuota
	case attempt.State == state.ConversionFailed:
		return api.SpaceRetry
	}
	return ""
}
