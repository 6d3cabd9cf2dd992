package worker

import (
	"context"
	"sync"
	"time"

	"malla/cluster/state"
)

// burnTexts caches the subtitles that the segments of a job draw, because finding them means reading
// the whole input.
type burnTexts struct {
	mu    sync.Mutex // guards the fields below
	byJob map[state.JobID][]byte
	idle  *time.Timer // empties byJob
}

// burnTextKeep is how long subtitles stay in memory after the last use of any.
const burnTextKeep = 15 * time.Minute

func (b *burnTexts) get(job state.JobID) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.idle != nil {
		b.idle.Reset(burnTextKeep)
	}
	return b.byJob[job]
}

func (b *burnTexts) put(job state.JobID, text []byte) {
	const mostJobs = 4
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.byJob == nil || len(b.byJob) >= mostJobs {
		b.byJob = map[state.JobID][]byte{}
	}
	b.byJob[job] = text
	if b.idle != nil {
		b.idle.Stop()
	}
	b.idle = time.AfterFunc(burnTextKeep, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		clear(b.byJob)
	})
}

// loadBurnText sets t.burnText if the job burns in text subtitles.
func (w *Worker) loadBurnText(ctx context.Context, t *taskRun) error {
	if t.burnText != nil || !t.to.BurnsText(t.info) {
		return nil
	}
	if t.burnText = w.burnTexts.get(t.job.ID); t.burnText != nil {
		return nil
	}
	in, err := w.input(ctx, t, "subtitled")
	if err != nil {
		return err
	}
	if t.burnText, err = w.cfg.FFmpeg.ReadBurnText(ctx, w.params(t, "subtitles", in...)); err == nil {
		w.burnTexts.put(t.job.ID, t.burnText)
	}
	return err
}
