package jobs

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/note"
)

// Presenter converts the jobs of one view to their API form.
type Presenter struct {
	view       *state.View
	progress   map[state.TaskID]api.TaskProgress
	positions  map[state.JobID]int // queue positions; may be nil if no job is pending
	now        time.Time
	readOnly   bool // there is no majority, so no task can finish
	waiting    func(*state.Job) string
	audioBytes func(*state.Job) int64 // may be nil
	storeRate  float64                // see [StoringProgress]
	idle       []api.IdleNode         // sorted by name
}

// NewPresenter returns a [Presenter] with the progress and queue positions of the given jobs.
func (s *Server) NewPresenter(ctx context.Context, view *state.View, found []*state.Job) Presenter {
	l := Presenter{
		view: view, progress: s.progress.of(ctx, view, found), positions: s.queue.of(view, found), now: s.Env.Now(),
		readOnly: s.Ready() != nil, waiting: s.WaitingReasons(view), audioBytes: s.AudioBytes,
	}
	if source, ok := s.Progress.(StoringProgress); ok {
		l.storeRate = source.StoreRate()
	}
	if s.IdleNodes != nil && slices.ContainsFunc(found, func(j *state.Job) bool { return !j.Ended() }) {
		l.idle = slices.SortedFunc(slices.Values(s.IdleNodes()), func(a, b api.IdleNode) int { return cmp.Compare(a.Node, b.Node) })
	}
	return l
}

// Job returns a job in API form, without its tasks.
func (l Presenter) Job(j *state.Job) api.Job {
	wire := api.Job{
		ID:           string(j.ID),
		InputFile:    j.Input.Name,
		InputID:      string(j.Input.Media),
		OutputFormat: j.Format,
		Options:      j.Options,
		Status:       statuses[j.State],
		Canceled:     j.State == state.Canceled,
		CreatedAt:    api.WireTime(j.CreatedAt),
		StartedAt:    api.WireTime(j.StartedAt),
		CompletedAt:  api.WireTime(j.FinishedAt),
		Error:        j.Error,
		ErrorCode:    string(j.ErrorCode.OrInferred(j.Error)),
		InputSize:    j.Input.Content.Blob.Size,
		Priority:     priorityName(j.Priority),
		Whole:        j.Whole,
		Redone:       j.Redone,
		Reused:       j.Reused,
		Notes:        j.Notes,
		NoteDetails:  noteDetails(j.DetailedNotes()),
		Waiting:      l.waiting(j),
		Temporary:    j.Temporary,
		Estimate:     j.Estimate,
		Metadata:     j.Metadata,
		RuleID:       string(j.Rule),
		Batch:        string(j.Batch),
		Metric:       metricOf(j),
	}
	wire.Encoder, wire.EncoderReason = encoderOf(j)
	for _, n := range j.NoteDetails {
		if note.IsFlaw(n.Code) && !slices.Contains(wire.Flaws, n.Code) {
			wire.Flaws = append(wire.Flaws, n.Code)
		}
	}
	if u, ok := l.view.User(j.Owner); ok {
		wire.Owner = u.Name
	}
	if len(wire.Options) == 0 || string(wire.Options) == "null" {
		wire.Options = json.RawMessage("{}")
	}
	if j.Temporary {
		wire.InputSHA256, wire.Recipe = j.Input.Content.Blob.Checksum(), j.Recipe
	}
	if !j.Ended() {
		wire.IdleNodes = l.idle
	}
	if j.Assigned != "" {
		wire.AssignedWorker = nodeName(l.view, j.Assigned)
		wire.WorkerID = wire.AssignedWorker
	}
	s := l.sum(j)
	wire.Attempt, wire.Segments, wire.SegmentsDone = s.attempt, s.segments, s.segmentsDone
	if u, arriving := l.view.UploadOf(j); arriving && !j.Ended() {
		wire.Uploaded = new(api.Round2(100 * float64(u.Resumable.Stored) / float64(u.Resumable.Length)))
	}
	switch j.State {
	case state.Queued:
		if wire.Waiting == "" {
			wire.QueuePosition = l.positions[j.ID]
		}
		wire.Progress = api.Round2(min(99, 100*s.fraction()))
	case state.Running:
		wire.Progress = api.Round2(min(99, 100*s.fraction()))
		l.addForecast(&wire, j, &s)
	case state.Done:
		wire.Progress = 100
		wire.Duration = new(api.Round2(max(0, j.FinishedAt.Sub(j.StartedAt).Seconds())))
		if m := j.Measured; j.Estimate {
			wire.Expected = &api.Expected{Size: m.Bytes, Seconds: api.Round2(m.Seconds), CRF: m.CRF, SSIM: m.SSIM}
			if wire.Metric != "" {
				wire.Expected.Score = cmp.Or(m.Score, m.SSIM)
			}
			break
		}
		wire.TimeSaved = api.Round2(timeSaved(j, s.tasks))
		wire.CRF, wire.SSIM = api.Round2(j.Measured.CRF), j.Measured.SSIM
		if wire.Metric != "" {
			wire.Score = cmp.Or(j.Measured.Score, j.Measured.SSIM)
		}
		if wire.OutputSize = j.OutputSize; !j.Temporary || j.Kept {
			wire.OutputFile, wire.OutputID = j.OutputName, string(j.Output)
		} else if f, ok := l.view.TempFile(j.Owner, j.Output); ok {
			wire.Result = new(tempFileOf(&f))
		}
		wire.Objection = j.Objection()
		wire.Proved = j.Verdict != nil && j.Verdict.Objection == "" && wire.Objection == ""
		if j.Replaces && j.OutputSize == 0 { // it has ended early
			break
		}
		wire.SizeReduction = new(0.0)
		if in := float64(j.Input.Content.Blob.Size); in > 0 {
			wire.SizeReduction = new(api.Round2(100 * (in - float64(j.OutputSize)) / in))
		}
	}
	return wire
}

// addForecast adds what a running job is doing, and what is expected of it.
func (l Presenter) addForecast(wire *api.Job, j *state.Job, s *workSum) {
	f := forecast{job: j, tasks: s.tasks, progress: l.progress, stores: l.storeRate, now: l.now}
	if u, arriving := l.view.UploadOf(j); arriving {
		f.upload = &u
	}
	if l.audioBytes != nil && s.segments > 0 {
		f.audio = l.audioBytes(j)
	}
	for _, k := range s.tasks {
		f.audio = cmp.Or(k.Writes, f.audio)
	}
	wire.Step, wire.ExpectedSize = f.step(), f.size()
	phase := f.phase(wire.Step)
	wire.Phase, wire.PhaseProgress = phase.Phase, api.Round2(100*phase.PhaseDone)
	if wire.Step == api.StepFetch && wire.Waiting == "" {
		wire.Waiting = l.view.InputProblem(j)
	}
	if l.readOnly || !s.running && f.upload == nil {
		return
	}
	wire.Speed, wire.ETA = api.Round2(s.speed()), f.eta()
	if wire.Step == api.StepEncode || wire.Step == api.StepFetch {
		wire.FPS = api.Round2(f.fps())
	}
}

// encoderOf returns the encoder of a job that allows graphics cards, and why it has left another.
func encoderOf(j *state.Job) (name, reason string) {
	if n := len(j.EncoderChanges); n > 0 {
		reason = changeText(j.EncoderChanges[n-1])
	}
	fellBack := slices.ContainsFunc(j.NoteDetails, func(n state.Note) bool { return n.Code == note.HardwareFailed.With().Code })
	if fellBack && j.Encoder != "" { // a video in one piece does that within its task
		return "software", reason
	}
	return j.Encoder, reason
}

func changeText(c state.EncoderChange) string { return "it has left " + c.From + ": " + c.Reason }

// metricOf returns the metric of a job's target quality or of its proof, or "".
func metricOf(j *state.Job) string {
	for _, metric := range []string{"ssim", "vmaf", "xpsnr"} {
		if bytes.Contains(j.Options, []byte(`"target_`+metric+`":`)) {
			return metric
		}
	}
	if bytes.Contains(j.Options, []byte(`"per_scene":"true"`)) || (j.Replaces && j.Measured.Score != 0) {
		return "visual"
	}
	return ""
}

// scenesOf returns the scenes of a task.
func scenesOf(k *state.Task) (all []api.Scene) {
	for _, s := range k.Scenes {
		if k.State == state.Finished {
			all = append(all, api.Scene{Start: s.Start, Frames: s.Frames, CRF: s.CRF, Size: s.Bytes, Score: s.Score})
		}
	}
	return all
}

// workSum holds the totals of a job's tasks.
type workSum struct {
	attempt                int
	running                bool // a node has one of the tasks
	segments               int
	segmentsDone           int
	work                   float64       // estimated cost of all tasks
	done                   float64       // cost of the finished work
	videoSpeed, otherSpeed float64       // speed, in media seconds per second
	tasks                  []*state.Task // without dropped ones
}

// A period is a time range, counted from the start of a job.
type period struct{ from, to time.Duration }

// covered returns how long at least one task ran. That leaves out pauses, and times without a node.
func covered(runs []period) (sum time.Duration) {
	slices.SortFunc(runs, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	var end time.Duration
	for _, r := range runs {
		sum += max(0, r.to-max(r.from, end))
		end = max(end, r.to)
	}
	return sum
}

// sum adds up a job's tasks, except dropped ones.
func (l Presenter) sum(j *state.Job) workSum {
	var s workSum
	for k := range l.view.TasksOf(j.ID) {
		s.attempt = max(s.attempt, k.Attempt)
		if k.State == state.Dropped {
			continue
		}
		s.running = s.running || k.State == state.Assigned
		s.tasks = append(s.tasks, k)
		cost := costOf(k)
		s.work += cost
		s.done += cost * taskFraction(k, l.progress)
		if k.Kind == state.Segment {
			s.segments++
			if k.State == state.Finished {
				s.segmentsDone++
			}
		}
		s.addSpeed(k, l.progress[k.ID].Speed)
	}
	return s
}

// addSpeed adds the speed of a running task. Audio is kept apart from video: it encodes many times
// faster and would make the sum meaningless.
func (s *workSum) addSpeed(k *state.Task, speed float64) {
	switch {
	case k.State != state.Assigned || speed < 0:
	case k.Kind == state.Segment || k.Kind == state.Convert || k.Kind == state.FirstPass || k.Kind == state.Sample:
		s.videoSpeed += speed
	default:
		s.otherSpeed += speed
	}
}

func (s *workSum) fraction() float64 {
	if s.work == 0 {
		return 0
	}
	return s.done / s.work
}

func (s *workSum) speed() float64 {
	if s.videoSpeed > 0 {
		return s.videoSpeed
	}
	return s.otherSpeed
}

// numbered yields the tasks of a job, each with its number among those of its kind, from 1.
func (l Presenter) numbered(j *state.Job) iter.Seq2[int, *state.Task] {
	return func(yield func(int, *state.Task) bool) {
		counts := map[state.TaskKind]int{}
		for k := range l.view.TasksOf(j.ID) {
			if counts[k.Kind]++; !yield(counts[k.Kind], k) {
				return
			}
		}
	}
}

// task returns a task in API form. number is from [Presenter.numbered].
func (l Presenter) task(number int, k *state.Task) api.Task {
	wire := api.Task{
		ID:         string(k.ID),
		Seq:        k.Seq,
		Kind:       string(k.Kind),
		State:      string(k.State),
		Attempt:    k.Attempt,
		Progress:   api.Round2(100 * taskFraction(k, l.progress)),
		AssignedAt: api.WireTime(k.AssignedAt),
		FinishedAt: api.WireTime(k.FinishedAt),
		Attempts:   []api.Attempt{},
		CPU:        api.Round2(float64(k.Usage.CPU) / 1e9),
		Memory:     k.Usage.Memory,
	}
	if k.Node != "" {
		wire.Node = nodeName(l.view, k.Node)
	}
	if k.Kind == state.Segment {
		wire.Segment, wire.Start, wire.Length = number, k.Start, k.Seconds
	}
	switch k.State {
	case state.Assigned:
		wire.Speed, wire.Fetching = api.Round2(max(0, l.progress[k.ID].Speed)), l.progress[k.ID].Fetching
		if p := l.progress[k.ID]; p.Phase != "" {
			wire.Phase, wire.PhaseProgress = p.Phase, api.Round2(100*p.PhaseDone)
		}
	case state.Finished:
		wire.Took = api.Round2(took(k))
		if m := k.Measured; k.Kind == state.Segment {
			wire.CRF, wire.Size, wire.Score = api.Round2(m.CRF), m.Bytes, cmp.Or(m.Score, m.SSIM)
		}
	}
	for _, try := range k.Tries {
		wire.Attempts = append(wire.Attempts, api.Attempt{
			Number: try.Number,
			Node:   nodeName(l.view, try.Node),
			Cause:  string(try.Cause),
			Code:   string(try.Code.OrInferred(try.Reason)),
			Reason: try.Reason,
			Began:  api.WireTime(try.Began),
			Ended:  api.WireTime(try.Ended),
		})
	}
	return wire
}

// took returns the duration of the successful attempt, in seconds.
func took(k *state.Task) float64 { return max(0, k.FinishedAt.Sub(k.AssignedAt).Seconds()) }

// taskFraction returns the progress of a task, from 0 to 1.
func taskFraction(k *state.Task, progress map[state.TaskID]api.TaskProgress) float64 {
	if k.State == state.Finished {
		return 1
	}
	if k.Kind == state.Extract { // it runs no encoder
		return progress[k.ID].PhaseDone
	}
	return min(1, max(0, progress[k.ID].Fraction))
}

// nodeName returns the name of a node, or [api.RemovedNode].
func nodeName(view *state.View, id state.NodeID) string {
	if n, ok := view.Worker(id); ok {
		return n.Name
	}
	return api.RemovedNode
}

// PositionsTTL is how long queue positions are cached.
const PositionsTTL = time.Second

// queueCache briefly caches queue positions, so that many readers of a long queue cause one scan.
type queueCache struct {
	now func() time.Time

	mu        sync.Mutex // guards the fields below
	positions map[state.JobID]int
	at        time.Time
}

// of returns queue positions that cover the pending jobs in found. It may return nil if there are
// none.
func (q *queueCache) of(view *state.View, found []*state.Job) map[state.JobID]int {
	q.mu.Lock()
	defer q.mu.Unlock()
	fresh := q.now().Sub(q.at) < PositionsTTL
	for _, j := range found {
		if j.State != state.Queued {
			continue
		}
		if _, known := q.positions[j.ID]; !known || !fresh {
			q.positions, q.at = view.QueuePositions(), q.now()
			return q.positions
		}
	}
	return q.positions // replaced as a whole, never changed
}

// QueuePositions returns the queue positions of the pending jobs in found.
func (s *Server) QueuePositions(view *state.View, found []*state.Job) map[state.JobID]int {
	return s.queue.of(view, found)
}

func noteDetails(notes []state.Note) (all []api.JobNote) {
	for _, n := range notes {
		all = append(all, api.JobNote(n))
	}
	return all
}
