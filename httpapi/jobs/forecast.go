package jobs

import (
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const (
	// minDoneForETA is the fraction of a job's encoding that must be done before the remaining time is estimated.
	minDoneForETA = 0.02
	// betweenTasks is how long a node without a task still counts as working on a job.
	betweenTasks = 3 * time.Second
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

// A pace is what one node has encoded since the job was started.
type pace struct {
	cost, frames float64
	left         float64  // cost of what it has, and has not done yet
	runs         []period // of its tasks
	working      bool
}

// paces returns the pace of each node. Segments alone count once they have advanced, because the costs of samples
// are rougher.
func (f forecast) paces() map[state.NodeID]*pace {
	segments := false
	for _, k := range f.tasks {
		segments = segments || k.Kind == state.Segment && f.fraction(k) > 0 && !k.AssignedAt.Before(f.job.StartedAt)
	}
	all := map[state.NodeID]*pace{}
	for _, k := range f.tasks {
		end := f.now
		if k.State == state.Finished {
			end = k.FinishedAt
		} else if k.State != state.Assigned {
			continue
		}
		if !isEncoding(k) || segments && k.Kind != state.Segment || k.AssignedAt.Before(f.job.StartedAt) {
			continue
		}
		if all[k.Node] == nil {
			all[k.Node] = &pace{}
		}
		p := all[k.Node]
		p.cost += costOf(k) * f.fraction(k)
		p.left += f.costLeft(k)
		if k.Kind == state.Segment {
			p.frames += float64(k.To-k.From) * f.fraction(k)
		}
		p.runs = append(p.runs, period{k.AssignedAt.Sub(f.job.StartedAt), end.Sub(f.job.StartedAt)})
		p.working = p.working || f.now.Sub(end) < betweenTasks
	}
	return all
}

// perSecond divides an amount by the time that the node has worked.
func (p *pace) perSecond(amount float64) float64 {
	if seconds := covered(p.runs).Seconds(); seconds > 0 {
		return amount / seconds
	}
	return 0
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
			sum += p.perSecond(p.frames)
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
		if rate := p.perSecond(p.cost); rate > 0 {
			done, usual, measured = done+p.cost, usual+rate, measured+1
		}
	}
	if done <= minDoneForETA*all {
		return 0, false
	}
	usual /= measured
	var together, slowest float64
	for _, p := range paces {
		rate := p.perSecond(p.cost)
		if rate == 0 || p.cost <= p.left/10 { // it has only just begun
			rate = max(rate, usual)
		}
		if p.working || f.upload != nil { // during an upload, nodes wait for bytes
			together, slowest = together+rate, max(slowest, p.left/rate)
		}
	}
	if together == 0 {
		together = usual * measured
	}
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
