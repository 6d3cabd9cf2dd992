// Package rules runs the users' conversion rules on the leader: it queues a few jobs at a time, and releases the versions that no
// rule needs any more. What has been done is in the replicated state (see [state.RuleFile]), which also refuses to do anything
// twice. So a new leader starts from nothing, and a mistake here can only be late.
//
// Each rule passes over its owner's library once, and then follows the change feed. A pass keeps only its position.
package rules

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/node/convert"
	"malla/node/library"
	"malla/node/pipeline"
)

// Config holds the dependencies of [Run].
type Config struct {
	State    state.Views
	Proposer state.Proposer
	Convert  func(context.Context, state.Media, state.Conversion) (state.Job, uint64, error)
	Readable func(context.Context, *state.Media) bool
	// Objection returns why a result in a format could not replace a served file, as a clause, or "".
	Objection func(ctx context.Context, m *state.Media, format string) (string, error)
	Slots     func() []int // of each node that converts
	Alive     func(state.NodeID) bool
	Now       func() time.Time
	Logger    *slog.Logger
}

const (
	pause      = 100 * time.Millisecond // between a change and the step that handles it
	stepSize   = 2000                   // records that a pass looks at in one step
	maxChanged = 2000                   // changed items that a rule remembers; with more, it starts another pass
	minRescan  = time.Hour              // between passes that only look for files whose time has come
)

// Run runs the rules until ctx ends.
func Run(ctx context.Context, cfg Config) {
	var starts sync.WaitGroup
	defer starts.Wait()
	pipeline.Runner{
		State: cfg.State, Pause: pause,
		Start: func() pipeline.Stage {
			return &stage{Config: cfg, rules: map[state.RuleID]*rule{}, starter: starter{wait: &starts}}
		},
		Active: func(v *state.View) bool {
			for range v.AllRules() {
				return true
			}
			return false
		},
	}.Run(ctx)
}

// A stage implements [pipeline.Stage].
type stage struct {
	Config
	rules   map[state.RuleID]*rule
	order   []*rule // the one that has started a job last is at the end
	starter starter
	level   int                           // format level at the last step
	check   pipeline.Queue[state.MediaID] // items whose records may have to go

	released []state.MediaID // by the last step
}

// A rule is the work that one rule has left.
type rule struct {
	library.Selection
	selected selectionAge

	changed pipeline.Queue[state.MediaID] // items that may need a job
	fill    *string                       // name of the last item that the pass for new work has seen; nil: there is no pass
	clean   *cleanPass                    // nil: there is no pass
	again   time.Time                     // when a file that was passed over will be due; zero: never
	tight   bool                          // a file was passed over for the storage limit
	failed  int                           // files, at the last step
	bytes   int64                         // see [stage.countBytes]
	guess   func(*state.Media) convert.Guess

	obstacles obstacles // at the last step
}

// rescan starts both passes again.
func (r *rule) rescan() {
	r.changed, r.clean = pipeline.Queue[state.MediaID]{}, &cleanPass{}
	r.refill()
}

func (r *rule) refill() { r.fill, r.again, r.tight = new(""), time.Time{}, false }

// lookAgain notes that a file will be due at a time.
func (r *rule) lookAgain(at, now time.Time) {
	if at = slices.MaxFunc([]time.Time{at, now.Add(minRescan)}, time.Time.Compare); r.again.IsZero() || at.Before(r.again) {
		r.again = at
	}
}

// Step implements [pipeline.Stage].
func (s *stage) Step(ctx context.Context, v *state.View, changes state.Changes) time.Duration {
	now := s.Now()
	s.collect(now)
	s.follow(v, changes.All || v.Level() != s.level)
	s.level = v.Level()
	wait := s.reselect(v, now)
	if !changes.All {
		s.note(v, changes)
	}
	wait = min(wait, s.release(ctx, v, now), s.watchObstacles(v))
	return min(wait, s.startJobs(ctx, v, now))
}

// follow brings the list of rules up to date. Those of accounts that may not convert rest.
func (s *stage) follow(v *state.View, all bool) {
	old, revised := s.rules, map[string]bool{}
	s.rules = make(map[state.RuleID]*rule, len(old))
	for stored := range v.AllRules() {
		if owner, _ := v.User(stored.Owner); !owner.Active() || owner.Role.PlaybackOnly() {
			continue
		}
		r := old[stored.ID]
		if r == nil {
			r = &rule{}
			s.order = append(s.order, r)
		}
		modified, bytes := r.Rule.Modified, r.bytes
		s.rules[stored.ID], r.Rule = r, *stored
		if s.countBytes(v, r); all || modified != stored.Modified {
			r.rescan()
			revised[stored.Target] = true
		} else if r.tight && r.bytes < bytes {
			r.refill()
		}
	}
	for id, r := range old {
		revised[r.Rule.Target] = revised[r.Rule.Target] || s.rules[id] == nil
	}
	s.order = slices.DeleteFunc(s.order, func(r *rule) bool { return s.rules[r.Rule.ID] != r })
	for _, r := range s.order {
		if revised[r.Rule.Target] { // it may have left files to a rule that has now stopped
			r.refill()
		}
	}
}

// note remembers what the changes concern.
func (s *stage) note(v *state.View, changes state.Changes) {
	for _, m := range changes.Files {
		s.noteItem(v, m.Owner, m.ID)
	}
	moved := map[state.UserID]bool{}
	for _, d := range changes.Left {
		if d.Left != "" {
			moved[d.Owner] = true
		}
		s.noteItem(v, d.Owner, d.File)
		s.noteItem(v, d.Owner, d.Original)
		for _, id := range []state.MediaID{d.File, d.Original} { // a conversion may stand in for its original
			for m := range v.ConversionsOf(id) {
				s.noteItem(v, m.Owner, m.ID)
			}
		}
	}
	for _, r := range s.order {
		if moved[r.Rule.Owner] && r.Rule.Folder != "" {
			r.rescan()
		}
	}
}

func (s *stage) noteItem(v *state.View, owner state.UserID, id state.MediaID) {
	if id == "" {
		return
	}
	for range v.RuleFilesOf(id) {
		s.check.Renew(id)
	}
	for f := range v.RuleFilesOfVersion(id) {
		s.check.Renew(f.Media)
	}
	for _, r := range s.order {
		switch {
		case r.Rule.Owner != owner:
		case r.changed.Len() < maxChanged:
			r.changed.Add(id)
		default:
			r.refill()
		}
	}
}

// A selectionAge says how recent the list of a playlist or of episodes is.
type selectionAge struct {
	index     uint64    // of the last change that it includes
	at, until time.Time // when it was made, and until when it is not made again
}

// reselect renews the selections that are lists, and returns the time until one is due.
func (s *stage) reselect(v *state.View, now time.Time) time.Duration {
	const restFactor = 20 // so that long lists take at most 5% of a CPU
	wait := pipeline.Idle
	for _, r := range s.order {
		if r.Rule.Folder != "" {
			continue
		}
		index := max(v.ListsChanged(), v.UserDataChanged())
		switch age := r.selected; {
		case index == age.index && now.Sub(age.at) < minRescan: // a series that nobody watches drops out with time
			wait = min(wait, minRescan)
			continue
		case now.Before(age.until):
			wait = min(wait, age.until.Sub(now))
			continue
		}
		began, before := time.Now(), r.Listed()
		r.Selection = userOf(v, r.Rule.Owner, now).Select(r.Rule)
		r.selected = selectionAge{index, now, now.Add(restFactor * time.Since(began))}
		for _, id := range slices.Sorted(maps.Keys(r.Listed())) {
			if !before[id] {
				s.noteItem(v, r.Rule.Owner, id)
			}
		}
		for id := range before {
			if !r.Listed()[id] {
				s.check.Add(id)
			}
		}
	}
	return wait
}
