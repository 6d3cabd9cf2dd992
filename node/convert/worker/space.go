package worker

import (
	"cmp"

	"malla/cluster/state"
)

// spaceNeeded estimates the bytes that an attempt writes to its scratch folder. Inputs are reserved when they are
// fetched, and so are stored outputs.
func (w *Worker) spaceNeeded(t *taskRun) int64 {
	size := t.job.Input.Content.Blob.Size
	generous := func(guess int64) int64 { return min(size, 2*guess) } // a guess can be off by half
	copies := int64(1)
	if t.plan.Format.IsLadder() { // an MP4, and the zip file
		copies = 2
	}
	switch k := &t.task; {
	case k.Kind == state.Extract:
		return 0
	case k.Kind == state.Assembly:
		return copies * outputBytes(w.finished(t, state.Segment, state.Audio))
	case k.Kind == state.AudioPiece, k.Kind == state.Audio:
		return min(size, cmp.Or(k.Writes, t.plan.Size().GuessAudio())) / int64(w.count(t, k.Kind))
	case k.To == 0 && k.Kind != state.Segment:
		return copies * generous(t.plan.Size().Guess())
	}
	frames := 1
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		if encodesPart(k) {
			frames = max(frames, k.To)
		}
	}
	output := generous(t.plan.Size().LikelyParts().Video)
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
