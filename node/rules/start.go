package rules

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/convert"
	"malla/node/library"
	"malla/node/pipeline"
)

const (
	maxJobs     = 32 // that the rules share, however many slots there are
	changedJobs = 2  // further jobs for new files, so that they do not wait for a backlog to move
)

var (
	// retryFailed is the time until a file that has failed is tried again.
	retryFailed = retry.Backoff{First: time.Hour, Max: 24 * time.Hour}
	// retryLater is for a cause that is not in the file, such as a mesh without a leader.
	retryLater = retry.Backoff{First: time.Second, Max: 5 * time.Minute}
)

// A start is an attempt to queue a job. It can take minutes, because a video may have to be indexed.
type start struct {
	rule   *rule
	item   state.MediaID
	target string
	done   chan error
}

// A starter tracks the starts in progress.
type starter struct {
	wait   *sync.WaitGroup
	starts []*start
}

// collect handles the starts that have ended.
func (s *stage) collect(now time.Time) {
	s.starter.starts = slices.DeleteFunc(s.starter.starts, func(one *start) bool {
		select {
		case err := <-one.done:
			if err == nil {
				one.rule.changed.Done(one.item)
			} else if one.rule.changed.Fail(one.item, now, retryLater) == 1 {
				s.Logger.Info("a rule cannot start a conversion; will retry", "rule", one.rule.Rule.ID, "media", one.item, "err", err)
			}
			return true
		default:
			return false
		}
	})
}

// startJobs fills the free places, first with files that have changed. It returns the time until it has more to do.
func (s *stage) startJobs(ctx context.Context, v *state.View, now time.Time) time.Duration {
	wait := pipeline.Idle
	active := slices.DeleteFunc(slices.Clone(s.order), func(r *rule) bool { return r.Rule.Paused || r.Rule.Removed || r.Rule.Full })
	for _, r := range active {
		for id := range r.changed.Due(now) {
			if s.freePlaces(v, r) <= -changedJobs {
				break
			}
			switch m := v.Item(id); {
			case s.isStarting(id, r.Rule.Target): // it stays, in case that fails
			case !s.wants(v, r, m, now):
				r.changed.Done(id)
			default:
				s.begin(ctx, v, r, m)
			}
		}
		if due := r.changed.Wait(now); due > 0 {
			wait = min(wait, due)
		} else {
			wait = min(wait, time.Second) // the end of a job wakes the stage sooner
		}
	}
	for _, r := range active {
		if failed := v.CountRuleFiles(r.Rule.ID, state.ConversionFailed); failed != r.failed { // the change feed does not have the end of a job
			r.failed = failed
			r.lookAgain(now.Add(retryFailed.First), now)
		}
		if r.fill == nil && !r.again.IsZero() && !now.Before(r.again) {
			r.refill()
		}
		if r.fill != nil && s.freePlaces(v, r) > 0 {
			s.continueFilling(ctx, v, r, now)
		}
		if r.fill != nil && s.freePlaces(v, r) > 0 {
			wait = 0
		} else if r.fill == nil && !r.again.IsZero() {
			wait = min(wait, r.again.Sub(now))
		}
	}
	if len(s.starter.starts) > 0 {
		wait = min(wait, pause)
	}
	return wait
}

// freePlaces returns how many jobs a rule can start. There is one more than the nodes can run, so that they do not wait for the next.
// A rule always gets its share, because the jobs of others may wait for a node that is switched off.
func (s *stage) freePlaces(v *state.View, r *rule) int {
	places := 1
	for _, slots := range s.Slots() {
		places += slots
	}
	places = min(places, maxJobs)
	taken := map[*rule]int{r: 0}
	for _, one := range s.starter.starts {
		taken[one.rule]++
	}
	free := places - len(s.starter.starts)
	for _, other := range s.order {
		if n := v.CountRuleFiles(other.Rule.ID, state.Converting); n > 0 {
			taken[other] += n
			free -= n
		}
	}
	return max(free, max(1, places/len(taken))-taken[r])
}

// continueFilling moves the pass of a rule on, until it starts a job.
func (s *stage) continueFilling(ctx context.Context, v *state.View, r *rule, now time.Time) {
	seen := 0
	for m := range v.MediaAfter(r.Rule.Owner, *r.fill) {
		*r.fill = m.Name
		wanted := s.wants(v, r, m, now)
		switch {
		case !wanted || s.isStarting(m.ID, r.Rule.Target) || r.changed.IsDelayed(m.ID, now):
		case r.changed.Len() >= maxDelayed && r.changed.Wait(now) > 0:
			r.lookAgain(now, now)
		default:
			s.begin(ctx, v, r, m)
			return
		}
		if seen++; seen == stepSize {
			return
		}
	}
	r.fill = nil
}

// maxDelayed is how many files of a rule may wait for a retry before its pass stops trying others.
const maxDelayed = 20

// wants reports whether a rule should start a job for an item, which may be nil. If the item is due later, it notes that.
func (s *stage) wants(v *state.View, r *rule, m *state.Media, now time.Time) bool {
	if m == nil || r.Rule.Replace && v.Level() < state.FilmLevel {
		return false
	}
	open, from := isOpen(v, r.Selection, m, now)
	if !from.IsZero() {
		r.lookAgain(from, now)
	}
	f, _ := v.RuleFile(m.ID, r.Rule.Target)
	if open && whyUnreadable(v, m, s.Alive) != "" {
		r.lookAgain(now, now)
		return false
	}
	if open && r.Rule.Replace && (whyFolderWaits(v, m, s.Alive) != "" || slices.Contains(r.obstacles.congested, m.Source)) {
		return false
	}
	open = open && !r.lacksRoom(&f, m, now)
	if r.Rule.MaxBytes == 0 {
		return open
	}
	fits := open && r.bytes-f.Size+r.guess(m).Bytes <= r.Rule.MaxBytes
	r.tight = r.tight || !fits && (open || f.Needs > 0)
	return fits
}

// countBytes sets the size of a rule's versions. If it has a storage limit, that includes the ones that it is making.
func (s *stage) countBytes(v *state.View, r *rule) {
	r.bytes, r.guess = v.RuleBytes(r.Rule.ID), convert.Guesser(v, r.Rule.Preset)
	if r.Rule.MaxBytes == 0 {
		return
	}
	making := map[state.MediaID]bool{}
	for f := range v.RuleFilesIn(r.Rule.ID, state.Converting) {
		making[f.Media] = true
	}
	for _, one := range s.starter.starts {
		if one.rule == r {
			making[one.item] = true
		}
	}
	for id := range making {
		if m := v.Item(id); m != nil {
			r.bytes += r.guess(m).Bytes
		}
	}
}

// isOpen reports whether a rule has yet to convert an item. If it must wait with that, from says until when.
func isOpen(v *state.View, s library.Selection, m *state.Media, now time.Time) (open bool, from time.Time) {
	if open, from = s.Has(v, m, now); !open {
		return false, from
	}
	_, final := v.Final(m)
	check, _ := v.FileCheck(m)
	if s.Rule.Replace && (final || check.Damaged) {
		return false, time.Time{}
	}
	f, known := v.RuleFile(m.ID, s.Rule.Target)
	switch {
	case f.State == state.HasVersion:
		if !isOutdated(v, &s.Rule, &f, m) || !v.MayTake(&s.Rule, m) {
			return false, time.Time{}
		}
		if v.CheckAvailable(m) != nil || v.CheckIntact(m) != nil || isInUse(v, &f, now) { // the version may be all that plays
			return false, now
		}
	case known && !v.MayRepeat(&s.Rule, &f), !v.MayTake(&s.Rule, m):
		return false, time.Time{}
	case f.State == state.ConversionFailed && now.Sub(f.At) < retryFailed.After(f.Failures):
		return false, f.At.Add(retryFailed.After(f.Failures))
	}
	return true, time.Time{}
}

func (s *stage) isStarting(item state.MediaID, target string) bool {
	return slices.ContainsFunc(s.starter.starts, func(one *start) bool { return one.item == item && one.target == target })
}

// begin queues a job in the background, and puts its rule behind the others. An outdated version goes first.
func (s *stage) begin(ctx context.Context, v *state.View, r *rule, m *state.Media) {
	one := &start{rule: r, item: m.ID, target: r.Rule.Target, done: make(chan error, 1)}
	s.starter.starts = append(s.starter.starts, one)
	s.order = append(slices.DeleteFunc(s.order, func(other *rule) bool { return other == r }), r)
	if r.Rule.MaxBytes > 0 {
		r.bytes += r.guess(m).Bytes
	}
	stored, cfg := r.Rule, s.Config
	old, _ := v.RuleFile(m.ID, stored.Target)
	s.starter.wait.Go(func() { one.done <- cfg.convert(ctx, &stored, *m, old) })
}

// convert queues a job, or records why the file cannot be converted. It returns an error if it should be tried again soon.
func (cfg Config) convert(ctx context.Context, r *state.ConversionRule, m state.Media, old state.RuleFile) error {
	if old.State == state.HasVersion {
		release := state.RuleFileRelease{Media: old.Media, Target: old.Target, Modified: old.Modified}
		if err := pipeline.Commit(ctx, cfg.Proposer, state.ReleaseRuleFiles{Files: []state.RuleFileRelease{release}, At: cfg.Now().UTC()}); err != nil {
			return err
		}
	}
	room := cfg.State.View().RoomOf(r.Owner)
	objection, err := cfg.queue(ctx, r, m)
	failure := state.NoteRuleFailure{Rule: r.ID, Media: m.ID, Blob: m.Content.Blob.Ref, At: cfg.Now().UTC()}
	switch refusal, refused := errors.AsType[*state.Error](err); {
	case objection != "":
		failure.State, failure.Reason = state.ConversionSkipped, objection
	case refused && refusal.Kind == state.Full && mayAwaitRoom(cfg.State.View(), r.Owner):
		failure.State, failure.Room = state.AwaitsRoom, room
	case refused && (refusal.Kind == state.Invalid || refusal.Kind == state.NotMedia):
		failure.Reason = refusal.Error()
	default:
		return err
	}
	return pipeline.Commit(ctx, cfg.Proposer, failure)
}

// queue adds the job, unless its plan shows that it could not replace the file.
func (cfg Config) queue(ctx context.Context, r *state.ConversionRule, m state.Media) (objection string, err error) {
	preset := cfg.State.View().UpgradedPreset(r) // during an upgrade, the planner comes as close to it as it can
	ask := state.Conversion{Format: preset.Format, Options: preset.Options}
	if r.Replace {
		ask, objection, err = Replacing(preset, &m)
	}
	inFolder := r.Replace && m.Source != ""
	if inFolder && objection == "" && err == nil {
		objection, err = cfg.objectionOfFolder(ctx, &m, ask.Format)
	}
	if objection == "" && err == nil {
		ask.Rule = r.ID
		_, _, err = cfg.Convert(ctx, m, ask)
	}
	return objection, err
}
