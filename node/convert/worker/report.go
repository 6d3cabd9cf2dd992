package worker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/convert"
	"malla/node/convert/note"
	"malla/node/ffmpeg"
	"malla/node/input"
)

// retryProposal is the delay before a report is proposed again while the mesh has no leader or is
// busy.
const retryProposal = time.Second

// finish reports the output of an attempt, and discards it if it is no longer wanted.
func (w *Worker) finish(ctx context.Context, t *taskRun, made taskOutput) {
	log := w.log.With("job", t.job.ID, "task", t.task.ID, "attempt", t.number)
	measured := w.measurement(t, made.report)
	if t.task.Kind == state.Segment && measured.Bytes == 0 && w.cfg.State.View().Level() >= state.DurableLevel {
		measured.Bytes = made.content.Blob.Size // users see it after the part is deleted
	}
	if made.verdict != nil {
		measured.SSIM, measured.Score = cmp.Or(made.report.SSIM, measured.SSIM), cmp.Or(made.report.Score, measured.Score)
	}
	if t.task.Kind.Completes() {
		made.report.Notes = append(made.report.Notes, w.qualityNotes(t, measured)...)
	}
	spots := w.passOnDamage(t, &made.report)
	var scenes []state.Scene
	for _, s := range made.report.Scenes {
		scenes = append(scenes, state.Scene(s))
	}
	if !t.encoder.isMember() || t.prover.rescue.CRF != 0 { // the mesh learns no costs from what a helper claims, or from repeated work
		made.units = 0
	}
	spent := made.report.CPU
	if t.plan.UsesHardware() { // the mesh learns for how long such tasks take a slot
		spent = max(made.report.Wall, spent/time.Duration(w.segmentThreads(t)))
	}
	err := w.report(ctx, state.FinishTask{
		Task:     t.task.ID,
		Attempt:  t.number,
		Output:   made.content.ForLevel(w.cfg.State.View().Level()),
		Media:    state.MediaID(rand.Text()),
		At:       w.cfg.Now().UTC(),
		Began:    t.began.UTC(),
		Usage:    state.Usage{CPU: int64(spent), Memory: made.report.PeakRSS, Units: made.units},
		Notes:    note.Texts(made.report.Notes),
		Log:      made.report.Log,
		Album:    w.cfg.State.View().SharedAlbumRef(t.job.Owner, t.job.Input.Media),
		Measured: state.Measurement(measured),
		Faulty:   w.faultyNodes(t),
		Verdict:  made.verdict,
		Scenes:   scenes,
		Damage:   spots,
		Proof:    t.prover.part,
		Rungs:    made.report.Rungs,

		NoteDetails: convert.NoteDetails(w.cfg.State.View(), made.report.Notes),
	})
	switch {
	case err == nil && t.task.Kind.Measures(): // it stored nothing
	case err == nil:
		t.output.release(ctx)
	case errors.Is(err, state.ErrStale) || errors.Is(err, state.ErrNotFound):
		t.output.discard(ctx)
		log.InfoContext(ctx, "task's result is no longer needed", "err", err)
	case refused(err):
		t.output.discard(ctx)
		w.fail(ctx, t, err) // otherwise the task would seem to run forever
		log.ErrorContext(ctx, "task's result was refused", "err", err)
	default:
		// It may have been committed anyway, so the bytes stay until they expire.
		log.WarnContext(ctx, "task's report was not confirmed", "err", err)
	}
}

// handBack ends an attempt so that it does not count.
func (w *Worker) handBack(ctx context.Context, t *taskRun, release state.Release) {
	release.Task, release.Attempt, release.Cause = t.task.ID, t.number, state.Moved
	if err := w.report(ctx, state.ReleaseTasks{Releases: []state.Release{release}, At: w.cfg.Now().UTC()}); err != nil {
		w.log.InfoContext(ctx, "task's report was not accepted", "task", t.task.ID, "attempt", t.number, "err", err)
	}
}

// refused reports whether the mesh definitely rejected a report.
func refused(err error) bool {
	var refusal *state.Error
	return errors.As(err, &refusal) && refusal.Kind != state.NoLeader && refusal.Kind != state.Busy
}

// propose ends an attempt with a command that says what its job does next.
func (w *Worker) propose(ctx context.Context, t *taskRun, cmd state.Command) {
	if err := w.report(ctx, cmd); refused(err) && !errors.Is(err, state.ErrStale) {
		w.fail(ctx, t, err) // otherwise the task would seem to run forever
	}
}

// convertWhole reports that the parts of a job do not fit together, and asks for a conversion in
// one piece.
func (w *Worker) convertWhole(ctx context.Context, t *taskRun, why error) {
	cost, needs := 0.0, uint64(0)
	class, stage, memory := "", 0, int64(0)
	for k := range w.cfg.State.View().TasksOf(t.job.ID) {
		cost += k.Cost
		needs |= k.Needs
		if k.Kind == state.Segment {
			class, stage, memory = k.Class, k.Stage, k.Memory
		}
	}
	if t.asked.SharesBits() { // it has its own first pass
		class, stage = t.asked.CostClass(), 0
	}
	reason, log := reasonLost, ""
	if told, ok := errors.AsType[*ffmpeg.Error](why); ok {
		reason, log = told.Msg, told.Log
	}
	err := w.report(ctx, state.ConvertWhole{Task: t.task.ID, Attempt: t.number, Reason: reason, Log: log, At: w.cfg.Now().UTC(),
		New: state.NewTask{ID: state.TaskID(rand.Text()), Kind: state.Convert, Cost: cost, Class: class, Needs: needs, Stage: stage, Memory: memory}})
	if err != nil {
		w.log.InfoContext(ctx, "task's report was not accepted", "task", t.task.ID, "attempt", t.number, "err", err)
		return
	}
	w.cfg.Metrics.Redone()
}

// fail reports a failed attempt, with a reason that is safe to show to users.
func (w *Worker) fail(ctx context.Context, t *taskRun, err error) {
	a := t.attempt
	c := state.FailTask{Task: a.task, Attempt: a.number, Cause: state.Errored, Reason: "the conversion failed on this node", At: w.cfg.Now().UTC()}
	var told *ffmpeg.Error
	var refusal *state.Error
	err = blobs.DiskError(err)
	switch {
	case errors.As(err, &told):
		own := w.evidence(t).mayBeNode
		c.Reason, c.Log, c.Final = told.Error(), told.Log, told.Permanent() && (told.Kind != ffmpeg.Damaged || !own)
		c.WrongPictures = told.Kind == ffmpeg.WrongPictures && w.cfg.State.View().Level() >= state.FilmLevel
		if told.Crash() && !own { // two crashes end the job
			c.Cause = state.Crashed
		}
		if !t.encoder.isMember() { // only a member may blame the file
			c.Cause, c.Final = state.Errored, false
		}
		if told.Kind == ffmpeg.Stalled {
			c.Cause = state.Stalled
		}
	case errors.Is(err, blobs.ErrFull):
		c.Reason = "there is no free space left on the node's disk"
	case errors.Is(err, blobs.ErrBroken):
		c.Reason = "the node's disk is failing"
	case errors.Is(err, input.ErrChanged):
		c.Reason = "the file was changed, moved or removed during the conversion"
	case errors.Is(err, errNoFFmpeg):
		c.Reason = errNoFFmpeg.Error()
	case errors.Is(err, errTooOld):
		c.Reason = errTooOld.Error()
	case errors.As(err, &refusal):
		c.Reason, c.Final = refusal.Error(), true
		if refusal.Kind == state.Full && w.cfg.State.View().Level() >= state.FilmLevel {
			c.Room = &t.room
		}
	case lacksBytes(err):
		c.Reason = w.whyNoBytes(t, err)
	case errors.Is(err, fs.ErrPermission):
		c.Reason = "malla may not write to its data directory on this node: check the permissions"
	}
	t.output.explain(&c, err)
	if w.cfg.State.View().Level() >= state.PreserveLevel {
		c.Code = failureCode(err)
	}
	if err := w.report(ctx, c); err != nil {
		w.log.InfoContext(ctx, "task's failure report was not accepted", "task", a.task, "attempt", a.number, "err", err)
	}
}

// report proposes cmd until the mesh answers. It waits while there is no leader, so that no result
// is lost to an election. If an earlier proposal was committed but its answer was lost, the retry
// gets the same answer.
func (w *Worker) report(ctx context.Context, cmd state.Command) error {
	for {
		_, err := w.cfg.Proposer.Propose(ctx, cmd)
		if !errors.Is(err, state.ErrNoLeader) && !errors.Is(err, state.ErrBusy) {
			return err
		}
		if !retry.Sleep(ctx, retryProposal) {
			return ctx.Err()
		}
	}
}

// logText returns the text of an error for the log, including FFmpeg's output.
func logText(err error) string {
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok && told.Log != "" {
		return err.Error() + ": " + told.Log
	}
	return err.Error()
}
