package worker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A taskRun holds the working data of a running attempt.
type taskRun struct {
	attempt
	task   state.Task
	job    state.Job
	asked  plan.Plan  // as the job has it
	plan   plan.Plan  // with what earlier stages have found
	info   media.Info // of the job's input
	id     string     // random; names its output and its shared files
	dir    string     // private scratch folder
	outDir string     // for the output; "" if that is dir
	began  time.Time  // when the converter was last started
	room   int64      // bytes that the owner had left at the start

	source  source
	encoder encoder
	output  output
	prover  *prover

	space    *reservation // for the output
	freeSlot func()       // see [Loan].Done
	shared   *sharedInput // nil until the task needs it
	spans    []media.Span // of the input that the encoder gets; nil: all
	texts    []string     // see [Worker.loadTexts]
	burnText []byte       // see [Worker.loadBurnText]

	consumed   []blobs.Ref // outputs of other tasks that are not needed after this one
	needsFonts bool        // see [taskRun.othersMayHaveFonts]
}

// A taskOutput is the output of an attempt.
type taskOutput struct {
	content state.Content
	report  encode.Report
	units   int64 // units of work, for learning the cost of such tasks
	verdict *state.Verdict
}

// attempt runs a task and reports the result. run ends when the state no longer assigns the attempt
// to this node, and stops the work. Reporting continues until ctx ends, because the state may show
// the result before this node gets the answer.
func (w *Worker) attempt(ctx, run context.Context, a attempt) {
	t, ok := w.open(a)
	if !ok {
		return
	}
	ctx = tracing.WithRequestID(ctx, t.job.Request)
	run, step := tracing.Start(tracing.WithRequestID(run, t.job.Request), "task "+string(t.task.Kind))
	log := w.log.With("job", t.job.ID, "task", a.task, "kind", t.task.Kind, "attempt", a.number)
	log.InfoContext(ctx, "task started", "input", t.job.Input.Content.Blob.Ref.Short(), "format", t.job.Format)
	began := time.Now()
	route := blobs.Route{Home: string(t.job.Home), Single: t.job.HasSingleCopy(&t.task)}
	made, err := w.execute(blobs.WithRoute(blobs.Temporary(run, t.job.Temporary), route), t)
	step.End(err)
	if run.Err() != nil {
		if !made.content.Blob.Ref.IsZero() {
			t.output.discard(ctx) // it was never reported, so nothing references it
		}
		log.InfoContext(ctx, "task stopped", "took", time.Since(began))
		return
	}
	if errors.Is(err, errAwaitsUpload) {
		w.handBack(ctx, t, state.Release{Reason: state.AwaitedUpload})
		log.InfoContext(ctx, "a task waits for the rest of its upload", "err", logText(err))
		return
	}
	if errors.Is(err, ffmpeg.ErrNoFont) && t.needsFonts {
		w.handBack(ctx, t, state.Release{Reason: state.ReasonNoFont, Avoid: true})
		log.InfoContext(ctx, "a font for the subtitles is missing; leaving the task to another node")
		return
	}
	if errors.Is(err, ffmpeg.ErrCardFailed) && (cardFailures{w, t}).leave(ctx, err) {
		log.WarnContext(ctx, "the graphics card has failed; leaving the task to others", "err", logText(err))
		return
	}
	if why, ok := errors.AsType[objection](err); ok {
		w.propose(ctx, t, state.KeepOriginal{Task: t.task.ID, Attempt: t.number, Objection: string(why), At: w.cfg.Now().UTC()})
		log.InfoContext(ctx, "the result could not replace its original; ending the job", "reason", string(why))
		return
	}
	if again, ok := errors.AsType[*refitError](err); ok {
		w.propose(ctx, t, state.RefitSegments{Task: t.task.ID, Attempt: t.number, Segments: again.segments, At: w.cfg.Now().UTC()})
		log.InfoContext(ctx, "the result missed its size; encoding some segments again", "segments", len(again.segments))
		return
	}
	if redo, ok := w.partsToRedo(t, err); ok {
		w.propose(ctx, t, redo)
		log.WarnContext(ctx, "some parts cannot be merged; making them again", "parts", len(redo.Parts), "err", logText(err))
		return
	}
	input := t.job.Input.Content.Blob.Size
	if !t.task.Kind.Completes() || t.job.Estimate {
		input = 0
	}
	w.cfg.Metrics.Ended(err == nil, time.Since(began), input, made.content.Blob.Size)
	if w.needsWholeConversion(t, err) {
		w.convertWhole(ctx, t, err)
		log.WarnContext(ctx, "the segments did not produce a valid result; converting in one piece", "took", time.Since(began), "err", logText(err))
		return
	}
	if err != nil {
		w.fail(ctx, t, err)
		log.WarnContext(ctx, "task failed", "took", time.Since(began), "err", logText(err))
		return
	}
	w.finish(ctx, t, made)
	log.InfoContext(ctx, "task finished", "took", time.Since(began), "cpu", made.report.CPU,
		"output", made.content.Blob.Ref.Short(), "bytes", made.content.Blob.Size)
}

// open loads the task and job of an attempt from the state.
func (w *Worker) open(a attempt) (*taskRun, bool) {
	view := w.cfg.State.View()
	task, ok := view.Task(a.task)
	if !ok {
		return nil, false
	}
	job, ok := view.Job(task.Job)
	if !ok {
		return nil, false
	}
	task = *task.AsAttempt(a.number)
	t := &taskRun{attempt: a, task: task, job: job, info: w.cfg.Recall(*job.Input.Content), id: rand.Text(), room: view.RoomOf(job.Owner)}
	if files := job.Input.Subtitles; files != nil {
		t.info.Streams = slices.Concat(t.info.Streams, w.cfg.Recall(*files).Streams)
	}
	t.source, t.encoder, t.output = w.sourceOf(view, t), w.encoderOf(view, t), w.outputOf(t)
	t.prover = newProver(w, view, t)
	return t, true
}

var (
	errNoFFmpeg = errors.New("the node has no FFmpeg")
	errTooOld   = errors.New("the node is too old for this work: upgrade it")
)

// execute does the work of an attempt in a scratch folder of its own, and checks the input afterwards.
func (w *Worker) execute(ctx context.Context, t *taskRun) (made taskOutput, err error) {
	if t.dir, err = os.MkdirTemp(w.cfg.Scratch, "task-"); err != nil {
		return taskOutput{}, t.source.check(fmt.Errorf("scratch folder: %w", err))
	}
	defer os.RemoveAll(t.dir)
	defer t.source.end()

	made, err = w.work(ctx, t)
	err = t.source.check(err)
	if err == nil {
		return made, nil
	}
	if !made.content.Blob.Ref.IsZero() {
		t.output.discard(ctx)
	}
	return taskOutput{}, err
}

// work plans an attempt, and runs the method for its kind of task.
func (w *Worker) work(ctx context.Context, t *taskRun) (taskOutput, error) {
	if w.cfg.FFmpeg == nil {
		return taskOutput{}, errNoFFmpeg
	}
	request, err := spec.NewRequest(t.job.Format, t.job.Options)
	if err != nil {
		return taskOutput{}, fmt.Errorf("%w: %w", errTooOld, err) // the node that accepted the job understood it
	}
	t.asked = plan.New(request, t.info)
	if t.job.Encoder != "" {
		t.asked = t.asked.Cards(t.job.Replaces).On(t.job.Encoder)
	}
	if t.asked.Format.IsLadder() && t.task.Stage > 0 {
		t.asked = t.withChosenRungs(w.cfg.State.View())
	}
	t.plan = t.asked
	t.needsFonts = t.plan.Video.BurnsText() && t.othersMayHaveFonts(&w.cfg)
	if t.job.Replaces {
		if err := w.cfg.Judge.CheckJob(w.cfg.State.View(), &t.job); err != nil {
			return taskOutput{}, err
		}
	}
	if err := cmp.Or(t.checkOlderNodes(), t.prover.foresee()); err != nil {
		return taskOutput{}, err
	}
	t.space, err = reserve(w.cfg.Blobs, t.output.scratchBytes(w.spaceNeeded(t)))
	if err != nil {
		return taskOutput{}, fmt.Errorf("reserve space for the output: %w", err)
	}
	defer t.space.release()
	if err := t.source.begin(ctx); err != nil {
		return taskOutput{}, err
	}
	outDir, remove := t.output.folder()
	defer remove()
	t.outDir = outDir
	w.updateStatus(t.attempt, func(r *running) { r.dir, r.partsDir, r.outDir = t.dir, t.partsDir(), t.outDir })
	if err := w.loadTexts(ctx, t); err != nil {
		return taskOutput{}, err
	}
	make, known := runners[t.task.Kind]
	if !known {
		return taskOutput{}, fmt.Errorf("%w: tasks of kind %s", errTooOld, t.task.Kind)
	}
	return make(w, ctx, t)
}

// runners maps each kind of task to the method that runs it.
var runners = map[state.TaskKind]func(*Worker, context.Context, *taskRun) (taskOutput, error){
	state.Convert:  (*Worker).convert,
	state.Segment:  (*Worker).segment,
	state.Audio:    (*Worker).audio,
	state.Assembly: (*Worker).assemble,

	state.Extract:    (*Worker).extract,
	state.AudioPiece: (*Worker).audioPiece,

	state.FirstPass: (*Worker).firstPass,
	state.Sample:    (*Worker).sample,
	state.Estimate:  (*Worker).estimate,
}

// run waits for a free slot and calls convert, tracking its progress and CPU time.
func (w *Worker) run(ctx context.Context, t *taskRun, convert func(progress func(ffmpeg.Progress)) (encode.Report, error)) (encode.Report, error) {
	w.updateStatus(t.attempt, func(r *running) { r.waiting, r.hasInput, r.phase = true, true, phase{} })
	leave, err := t.source.acquire(ctx, t.encoder.slots())
	if err != nil {
		return encode.Report{}, err
	}
	t.freeSlot = sync.OnceFunc(leave)
	defer t.freeSlot()
	t.began = time.Now()
	w.updateStatus(t.attempt, func(r *running) { r.waiting = false })
	report, err := convert(func(p ffmpeg.Progress) {
		t.space.shrink(p.Bytes)
		w.updateStatus(t.attempt, func(r *running) {
			r.phase = r.phase.withEncoder(r.progress.Fraction, p.Fraction, time.Now())
			r.progress, r.outlook = p, r.outlook.withProgress(t, p)
		})
	})
	w.budgets.spend(&t.task, report.CPU, time.Now())
	return report, err
}

// emptyScratch removes what an earlier process left.
func (w *Worker) emptyScratch() error {
	if err := os.RemoveAll(w.cfg.Scratch); err != nil {
		return fmt.Errorf("empty scratch folder: %w", err)
	}
	if err := os.MkdirAll(w.cfg.Scratch, 0o700); err != nil {
		return fmt.Errorf("make scratch folder: %w", err)
	}
	return nil
}
