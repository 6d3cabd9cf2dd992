package schedule

import (
	"slices"
	"time"

	"malla/cluster/state"
)

// Preempt returns releases for the tasks with the priority [state.Idle] whose slots other waiting tasks could use. Call it when
// [Plan] assigns nothing. Those that have run for the shortest time go first.
func Preempt(v *state.View, m Mesh, now time.Time) (all []state.Release) {
	var idle []*state.Task
	for k := range v.TasksAssigned() {
		if k.Priority == state.Idle {
			idle = append(idle, k)
		}
	}
	if len(idle) == 0 {
		return nil
	}
	slices.SortStableFunc(idle, func(a, b *state.Task) int { return b.AssignedAt.Compare(a.AssignedAt) })
	for _, a := range newPlanner(v, m, now, state.Low).fillAll() {
		if a.Beside != 0 {
			continue
		}
		urgent, _ := v.Task(a.Task)
		if i := slices.IndexFunc(idle, func(k *state.Task) bool { return k.Node == a.Node && k.Queue() == urgent.Queue() }); i >= 0 {
			all = append(all, state.Release{
				Task:    idle[i].ID,
				Attempt: idle[i].Attempt,
				Cause:   state.Moved,
				Reason:  "it gave way to a conversion that somebody asked for",
			})
			idle = slices.Delete(idle, i, i+1)
		}
	}
	return all
}
