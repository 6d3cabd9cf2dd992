package jobs

import (
	"cmp"
	"math"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const (
	// minDoneForETA is the fraction of a job's encoding that must be done before the remaining time is estimated.
	minDoneForETA = 0.02
	// betweenTasks is how long a node without a task still counts as working on a job.
	betweenTasks = 3 * time.Second
	// shortestWindow is the least time over which the pace of a node is measured.
	shortestWindow = 30 * time.Second
	// resultRate is the bytes per second at which a node is assumed to collect, write and store a result.
	resultRate = 50e6
)

// A forecast predicts the end and the result of a running job. Its methods are pure.
type forecast struct {
	job      *state.Job
	tasks    []*state.Task // without dropped ones
	progress map[state.TaskID]api.TaskProgress
	upload   *state.Upload // that is still bringing the input; usually nil
	audio    int64         // guessed bytes of the audio
	now      time.Time
}

func isAudio(k *state.Task) bool { return k.Kind == state.Audio || k.Kind.PreparesAudio() }

// isEncoding reports whether a task is part of the work that the nodes share.
func isEncoding(k *state.Task) bool { return !isAudio(k) && k.Kind != state.Assembly }

// costOf returns the expected CPU seconds of a task. An unknown cost counts as 1.
func costOf(k *state.Task) float64 {
	if k.Cost <= 0 {
		return 1
	}
	return k.Cost
}

func (f forecast) fraction(k *state.Task) float64 { return taskFraction(k, f.progress) }

func (f forecast) costLeft(k *state.Task) float64 { return costOf(k) * (1 - f.fraction(k)) }

// step returns the value for [api.Job].Step.
func (f forecast) step() string {
	running := map[string]bool{}
	for _, k := range f.tasks {
		switch {
		case k.State != state.Assigned:
		case k.Kind == state.Assembly:
			running[api.StepAssembly] = true
		case f.upload != nil && isAudio(k): // it follows the upload
		case f.progress[k.ID].Fetching:
			running[api.StepFetch] = true
		case isAudio(k):
			running[api.StepAudio] = true
		case k.Kind.Measures():
			running[api.StepAnalysis] = true
		default:
			running[api.StepEncode] = true
		}
	}
	for _, step := range []string{api.StepAssembly, api.StepEncode, api.StepAnalysis, api.StepFetch, api.StepAudio} {
		if running[step] {
			return step
		}
	}
	if f.upload != nil {
		return api.StepUpload
	}
	return ""
}

// A pace is how fast one node has recently encoded.
type pace struct {
	done, left   float64 // cost of the tasks that it was given
	cost, frames float64 // per second
	working      bool
}

// paces returns the pace of each node. Segments alone count once they have advanced, because the costs of samples
// are rougher.
func (f forecast) paces() map[state.NodeID]pace {
	begun := slices.DeleteFunc(slices.Clone(f.tasks), func(k *state.Task) bool {
		return !isEncoding(k) || k.State != state.Assigned && k.State != state.Finished || k.AssignedAt.Before(f.job.StartedAt)
	})
	segments := slices.ContainsFunc(begun, func(k *state.Task) bool { return k.Kind == state.Segment && f.fraction(k) > 0 })
	byNode := map[state.NodeID][]*state.Task{}
	for _, k := range begun {
		if k.Kind == state.Segment || !segments {
			byNode[k.Node] = append(byNode[k.Node], k)
		}
	}
	all := map[state.NodeID]pace{}
	for node, tasks := range byNode {
		all[node] = f.paceOf(tasks)
	}
	return all
}

// paceOf measures a node by the last part of its work, because its other load changes. A task counts as having advanced
// evenly.
func (f forecast) paceOf(tasks []*state.Task) (p pace) {
	now, runs, last := f.now.Sub(f.job.StartedAt), make([]period, len(tasks)), time.Duration(0)
	for i, k := range tasks {
		if runs[i] = (period{k.AssignedAt.Sub(f.job.StartedAt), now}); k.State == state.Finished {
			runs[i].to = k.FinishedAt.Sub(f.job.StartedAt)
		}
		last = max(last, runs[i].to)
	}
	since := last - max(shortestWindow, last/4)
	for i, k := range tasks {
		done, run := f.fraction(k), &runs[i]
		p.done, p.left = p.done+costOf(k)*done, p.left+f.costLeft(k)
		if run.from < since {
			done *= max(0, run.to-since).Seconds() / max(1, run.to-run.from).Seconds()
			run.from = since
		}
		if p.cost += costOf(k) * done; k.Kind == state.Segment {
			p.frames += float64(k.To-k.From) * done
		}
	}
	seconds := cmp.Or(covered(runs).Seconds(), math.Inf(1))
	p.cost, p.frames, p.working = p.cost/seconds, p.frames/seconds, now-last < betweenTasks
	return p
}

// fps returns the frames per second of the nodes that work on the job now.
func (f forecast) fps() (sum float64) {
	for _, k := range f.tasks {
		if k.Kind == state.Convert {
			return f.progress[k.ID].FPS
		}
	}
	for _, p := range f.paces() {
		if p.working {
			sum += p.frames
		}
	}
	return sum
}

// eta returns the remaining seconds, or nil if it is too early to tell. Upload, encoding and audio run side by side,
// and the assembly follows them.
func (f forecast) eta() *float64 {
	upload, known := f.uploadLeft()
	encoding, measured := f.encodingLeft(upload)
	if !known || !measured {
		return nil
	}
	return new(api.Round2(max(encoding, f.audioLeft(upload)) + f.resultLeft()))
}

// uploadLeft returns the seconds until the input has arrived.
func (f forecast) uploadLeft() (seconds float64, known bool) {
	if f.upload == nil {
		return 0, true
	}
	r := f.upload.Resumable
	if r.Stored <= 0 || f.upload.Stopped(f.now) {
		return 0, false
	}
	atUpdate := r.Updated.Sub(f.upload.Begun).Seconds() * float64(r.Length-r.Stored) / float64(r.Stored)
	return max(0, atUpdate-f.now.Sub(r.Updated).Seconds()), true
}

// encodingLeft returns the seconds until the nodes that work now have encoded everything.
func (f forecast) encodingLeft(upload float64) (seconds float64, known bool) {
	var all, left, last float64
	for _, k := range f.tasks {
		if isEncoding(k) {
			all, left = all+costOf(k), left+f.costLeft(k)
		}
		if k.Kind == state.Segment {
			last = f.costLeft(k)
		}
	}
	if left == 0 {
		return 0, true
	}
	paces := f.paces()
	var done, usual, measured float64
	for _, p := range paces {
		if p.cost > 0 {
			done, usual, measured = done+p.done, usual+p.cost, measured+1
		}
	}
	if done <= minDoneForETA*all {
		return 0, false
	}
	usual /= measured
	var together, slowest float64
	for _, p := range paces {
		rate := p.cost
		if rate == 0 || p.done <= p.left/10 { // it has only just begun
			rate = max(rate, usual)
		}
		if p.working || f.upload != nil { // during an upload, nodes wait for bytes
			together, slowest = together+rate, max(slowest, p.left/rate)
		}
	}
	together = cmp.Or(together, usual*measured)
	return max(left/together, slowest, upload+last/usual), true
}

// audioLeft returns the seconds until the audio is done. Its pieces run side by side, between the extract and the
// audio task.
func (f forecast) audioLeft(upload float64) float64 {
	longest, slowness := map[state.TaskKind]float64{}, f.slowness()
	for _, k := range f.tasks {
		if !isAudio(k) {
			continue
		}
		left := f.costLeft(k) * slowness
		if done := f.fraction(k); k.State == state.Assigned && done >= 0.1 && f.upload == nil {
			left = f.now.Sub(k.AssignedAt).Seconds() * (1 - done) / done
		}
		longest[k.Kind] = max(longest[k.Kind], left)
	}
	return upload + longest[state.Extract] + longest[state.AudioPiece] + longest[state.Audio]
}

// slowness returns how many seconds a CPU second has taken in the job's finished tasks, and at least 1.
func (f forecast) slowness() float64 {
	var wall, cpu float64
	for _, k := range f.tasks {
		if k.State == state.Finished && isEncoding(k) && k.Usage.CPU > 0 {
			wall, cpu = wall+k.FinishedAt.Sub(began(k)).Seconds(), cpu+time.Duration(k.Usage.CPU).Seconds()
		}
	}
	if cpu == 0 {
		return 1
	}
	return max(1, wall/cpu)
}

// resultLeft returns the seconds for joining the parts, if there are any, and for storing the result.
func (f forecast) resultLeft() float64 {
	seconds := float64(f.size()) / resultRate
	for _, k := range f.tasks {
		if k.Kind != state.Assembly {
			continue
		}
		if seconds += costOf(k) * f.slowness(); k.State == state.Assigned {
			// Its progress leaves out fetching and storing. If it is late, it will probably be later still.
			spent := f.now.Sub(k.AssignedAt).Seconds()
			return max(seconds-spent, spent/4)
		}
	}
	return seconds
}

// size returns the expected bytes of the output, or 0 if too little is encoded.
func (f forecast) size() int64 {
	var video, frames, allFrames int64
	audio := f.audio
	for _, k := range f.tasks {
		bytes := f.progress[k.ID].Size
		if k.State == state.Finished && k.Output != nil {
			bytes = k.Output.Blob.Size
		}
		switch k.Kind {
		case state.Convert:
			return bytes
		case state.Audio:
			if bytes > 0 {
				audio = bytes
			}
		case state.Segment:
			if allFrames += int64(k.To - k.From); bytes > 0 {
				video, frames = video+bytes, frames+int64(k.To-k.From)
			}
		}
	}
	if frames == 0 || float64(frames) < minDoneForETA*float64(allFrames) { // a film often begins with a still title
		return 0
	}
	return audio + int64(float64(video)*float64(allFrames)/float64(frames))
}
