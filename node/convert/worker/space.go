package worker

import "malla/cluster/state"

// spaceNeeded estimates the bytes that an attempt writes to its scratch folder. Inputs are reserved when they are
// fetched, and so are stored outputs.
func (w *Worker) spaceNeeded(t *taskRun) int64 {
	size := t.job.Input.Content.Blob.Size
	output := min(size, 2*t.plan.Size().Guess()) // a guess can be off by half
	switch k := &t.task; {
	case k.Kind == state.Extract:
		return 0
	case k.Kind == state.Assembly:
		parts := int64(0)
		for _, part := range w.finished(t, state.Segment, state.Audio) {
			parts += part.Output.Blob.Size
		}
		return parts // they reserve their own space
	case k.Kind == state.AudioPiece, k.Kind == state.Audio:
		return min(size, 2*t.plan.Size().GuessAudio()) / int64(w.count(t, k.Kind))
	case k.To == 0 && k.Kind != state.Segment:
		return output
	}
	frames := 1
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		if encodesPart(k) {
			frames = max(frames, k.To)
		}
	}
	if t.info.Container.IsMPEG() { // the encoder copies the packets of the segment
		output += size
	}
	return int64(float64(t.task.To-t.task.From)/float64(frames)*float64(output)) + 8<<20
}

// count returns how many tasks of a kind the job has.
func (w *Worker) count(t *taskRun, kind state.TaskKind) (n int) {
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		if k.Kind == kind {
			n++
		}
	}
	return max(1, n)
}
