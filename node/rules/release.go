package rules

import (
	"context"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/pipeline"
)

// maxReleases is how many records one log entry releases.
const maxReleases = 200

// A cleanPass goes over the records of a rule.
type cleanPass struct{ last *state.RuleFile }

// release lets go of some of the records that their rules no longer need. It returns the time until it has more to do.
func (s *stage) release(ctx context.Context, v *state.View, now time.Time) time.Duration {
	for _, id := range s.released { // only this view shows that they may be converted anew
		if m := v.Item(id); m != nil {
			s.noteItem(v, m.Owner, id)
		}
	}
	s.released = nil
	wait := pipeline.Idle
	for _, r := range s.order {
		if r.clean != nil && s.check.Len() < stepSize {
			s.continueCleaning(v, r, now)
		}
		if r.clean != nil {
			wait = 0
		}
	}
	cmd := state.ReleaseRuleFiles{At: now.UTC()}
	var released []state.MediaID
	for id := range s.check.Due(now) {
		before, held := len(cmd.Files), false
		for f := range v.RuleFilesOf(id) {
			if release, ok := s.judge(v, f, now); ok && release.To == "" && (isInUse(v, f, now) || s.mayBeLastCopy(ctx, v, f)) {
				held = true
			} else if ok {
				cmd.Files = append(cmd.Files, release)
			}
		}
		if len(cmd.Files) == before && held {
			s.check.Fail(id, now, retryLater)
		} else if len(cmd.Files) == before {
			s.check.Done(id)
		} else if released = append(released, id); len(cmd.Files) >= maxReleases {
			break
		}
	}
	if len(released) == 0 {
		return min(wait, s.check.Wait(now))
	}
	if err := pipeline.Commit(ctx, s.Proposer, cmd); err != nil {
		s.Logger.Info("cannot delete the versions that no rule needs; will retry", "err", err)
		return time.Second
	}
	s.released = released
	return pause
}

func (s *stage) continueCleaning(v *state.View, r *rule, now time.Time) {
	seen := 0
	for f := range v.RuleFilesAfter(r.Rule.ID, r.clean.last) {
		if _, ok := s.judge(v, f, now); ok {
			s.check.Add(f.Media)
		}
		if seen++; seen == stepSize {
			r.clean.last = f
			return
		}
	}
	r.clean = nil
}

// judge reports whether a record must leave its rule, and where to.
func (s *stage) judge(v *state.View, f *state.RuleFile, now time.Time) (release state.RuleFileRelease, ok bool) {
	own := s.rules[f.Rule]
	if own == nil { // it belongs to no rule, or its owner is locked
		return release, false
	}
	release = state.RuleFileRelease{Media: f.Media, Target: f.Target, Modified: f.Modified}
	m := v.Item(f.Media)
	if m == nil || !m.Had(f.Input) && !isRetagged(v, f, m) || f.State == state.HasVersion && v.VersionOf(f) == nil {
		return release, true
	}
	if version := v.VersionOf(f); version != nil && version.Superseded != nil && m.Within != nil {
		return release, true
	}
	if f.State != state.HasVersion && isOutdated(v, &own.Rule, f, m) { // a version stays until its turn: see [stage.begin]
		return release, true
	}
	if own.Rule.Replace && hasLeftAllowedFolder(v, f, m) {
		return release, true
	}
	if has, _ := own.Has(v, m, now); has {
		return release, false
	}
	if hasLossyVersion(v, &own.Rule, f, m) { // no other rule gets it
		return release, true
	}
	for _, other := range s.order {
		if has, _ := other.Has(v, m, now); has && other.Rule.Target == f.Target {
			release.To = other.Rule.ID
		}
	}
	return release, true
}

// isRetagged reports whether a version still has all of a song whose bytes have changed. An item keeps its ID only with its
// packets, but there may be more of them, and the header of a video also has its rotation and shape.
func isRetagged(v *state.View, f *state.RuleFile, m *state.Media) bool {
	version := v.VersionOf(f)
	return version != nil && m.Content.Kind == "audio" && library.IsAsLong(version, m)
}

// mayBeLastCopy reports whether a version's original is only in a served folder, and cannot be read although the state has no
// reason for that. If it has one, it keeps the version itself.
func (s *stage) mayBeLastCopy(ctx context.Context, v *state.View, f *state.RuleFile) bool {
	const patience = 30 * time.Second // for a disk that sleeps
	m := v.Item(f.Media)
	if m == nil || v.VersionOf(f) == nil || !m.External() || v.CheckIntact(m) != nil {
		return false
	}
	if whyUnreadable(v, m, s.Alive) != "" {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return !s.Readable(ctx, m)
}

// longestPause is how long a version stays after somebody has played it.
const longestPause = 3 * time.Hour

// isInUse reports whether somebody may be playing the version of a record.
func isInUse(v *state.View, f *state.RuleFile, now time.Time) bool {
	if v.VersionOf(f) == nil {
		return false
	}
	for _, id := range []state.MediaID{f.Version, f.Media} { // some apps report the position for the original
		for p := range v.PositionsIn(id) {
			if now.Sub(p.At) < longestPause && (id == f.Version || p.Seconds > 0) {
				return true
			}
		}
	}
	return false
}
