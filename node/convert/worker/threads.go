package worker

import (
	"malla/cluster/schedule"
	"malla/cluster/state"
)

// threads returns the threads of a task's encoder. A segment usually has one, and a whole conversion has all. If
// memory is short, the leader assigns fewer segments, and these share the processors.
func (w *Worker) threads(t *taskRun) int {
	threads := t.encoder.threads()
	if encodesPart(&t.task) {
		threads = w.segmentThreads(t)
	}
	if t.task.Memory == 0 || w.cfg.Memory == nil {
		return threads
	}
	used, total := w.cfg.Memory()
	if total == 0 {
		return threads
	}
	free, encoders, promised := int64(schedule.MemoryShare*float64(total))-int64(used), 1, t.task.Memory
	for k := range w.cfg.State.View().TasksOn(w.cfg.Node) {
		if k.Memory != 0 && k.ID != t.task.ID && encoders < w.cfg.Slots {
			encoders, promised = encoders+1, promised+k.Memory
		}
	}
	if encodesPart(&t.task) && free < int64(w.cfg.Slots)*t.task.Memory {
		threads = (w.cfg.Slots + encoders - 1) / encoders
	}
	// The others may not have started yet.
	allowed := t.task.Memory + max(0, free-promised)/int64(encoders)
	for threads > 1 && t.plan.Memory(threads) > allowed {
		threads--
	}
	return threads
}

// segmentThreads returns 1, unless a card encodes, or the mesh encodes a film faster than it is uploaded. The job then ends with its last
// segment, so that should use the idle slots.
func (w *Worker) segmentThreads(t *taskRun) int {
	const most = 8   // encoders gain little from more
	const onCard = 4 // one would not decode fast enough
	view, busy := w.cfg.State.View(), 0
	if t.plan.UsesHardware() {
		return min(t.encoder.threads(), onCard)
	}
	if t.task.Awaits == 0 {
		return 1
	}
	for range view.FirstWaiting(t.task.Priority, state.LongQueue) {
		return 1
	}
	for k := range view.TasksOn(w.cfg.Node) {
		if k.Queue() == state.LongQueue && !k.Kind.PreparesAudio() {
			busy++
		}
	}
	return min(max(1, w.cfg.Slots/max(1, busy)), most)
}
