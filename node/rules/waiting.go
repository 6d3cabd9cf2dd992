package rules

import (
	"fmt"
	"math"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/pipeline"
)

// Files wait, without using up attempts or places, for room in their owner's quota and for their disk or node.

const (
	waitingPoll = 5 * time.Second // the change feed has neither quotas nor nodes
	retryRoom   = 24 * time.Hour  // in case other jobs had only reserved the room
)

// obstacles is what the waiting files of a rule depend on.
type obstacles struct {
	room    int64 // bytes
	waiting int   // files that await room
	offline []state.SourceID

	congested []state.SourceID // see [congestedFolders]; only for a rule that replaces
}

// watchObstacles starts a pass for each rule that may go on. It returns the time until it must look again.
func (s *stage) watchObstacles(v *state.View) time.Duration {
	wait, offline := pipeline.Idle, map[state.UserID][]state.SourceID{}
	for source := range v.Sources() {
		if !source.AwayAt.IsZero() || !s.Alive(source.Node) {
			offline[source.Owner] = append(offline[source.Owner], source.ID)
		}
	}
	congested := congestedFolders(v)
	for _, r := range s.order {
		was, now := r.obstacles, obstacles{v.RoomOf(r.Rule.Owner), v.CountRuleFiles(r.Rule.ID, state.AwaitsRoom), offline[r.Rule.Owner], nil}
		if r.Rule.Replace {
			now.congested = congested
		}
		foldersChanged := !slices.Equal(now.offline, was.offline) || !slices.Equal(now.congested, was.congested)
		if now.waiting != was.waiting || (now.waiting > 0 && now.room > was.room) || foldersChanged {
			r.refill()
		}
		if now.waiting > 0 || now.offline != nil || now.congested != nil {
			wait = waitingPoll
		}
		r.obstacles = now
	}
	return wait
}

// lacksRoom reports whether a file would only be encoded to fail for the quota.
func (r *rule) lacksRoom(f *state.RuleFile, m *state.Media, now time.Time) bool {
	switch room := r.obstacles.room; {
	case f.State != state.AwaitsRoom:
		return r.obstacles.waiting > 0 && r.guess(m).Bytes > room
	case room-f.Room > f.Room/10, now.Sub(f.At) >= retryRoom && r.guess(m).Bytes <= room:
		return false
	}
	r.lookAgain(f.At.Add(retryRoom), now)
	return true
}

// whyUnreadable returns why an item cannot be read now, or "".
func whyUnreadable(v *state.View, m *state.Media, alive func(state.NodeID) bool) (why string) {
	if err := v.CheckAvailable(m); err != nil {
		return fmt.Sprintf("%s: %v.", m.Name, err)
	}
	for source := range v.SourcesWith(m) {
		if alive(source.Node) || !v.InPlace(m.Content.Blob.Ref) {
			return ""
		}
		n, _ := v.Node(source.Node)
		why = fmt.Sprintf("Some files are on the node %s, which is offline.", n.Name)
	}
	return why
}

// whyWaiting returns why a rule cannot convert an item now, or "".
func whyWaiting(v *state.View, r *state.ConversionRule, m *state.Media, alive func(state.NodeID) bool) string {
	if r.Replace && v.Level() < state.FilmLevel {
		return ErrNotUpgraded.Error()
	}
	if f, _ := v.RuleFile(m.ID, r.Target); f.State == state.AwaitsRoom {
		return "Some results do not fit in your storage: delete files and empty the trash, or ask an administrator for more."
	}
	if why := whyUnreadable(v, m, alive); why != "" || !r.Replace {
		return why
	}
	return whyFolderWaits(v, m, alive)
}

// mayAwaitRoom reports whether a Full error for a rule's job is about bytes, and the state can record that.
func mayAwaitRoom(v *state.View, owner state.UserID) bool {
	jobs, limited := v.LimitsOf(owner).Jobs.Max()
	return v.Level() >= state.FilmLevel && (!limited || jobs > 0) && v.RoomOf(owner) < math.MaxInt64
}
