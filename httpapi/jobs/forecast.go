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
	// usualStoreRate is the bytes per second at which a node is assumed to store a result, until it has stored one.
	usualStoreRate = 100e6
	// passRate is the bytes per second at which a node is assumed to pass over a file that it has just written.
	passRate = 1e9
	// checkShare is the part of the cost of the audio task and of the assembly that goes into checking their output.
	checkShare = 0.2
)

// A forecast predicts the end and the result of a running job. Its methods are pure.
type forecast struct {
	job      *state.Job
	tasks    []*state.Task // without dropped ones
	progress map[state.TaskID]api.TaskProgress
	upload   *state.Upload // that is still bringing the input; usually nil
	audio    int64         // guessed bytes of the audio
	stores   float64       // bytes per second at which results are stored; 0 if unknown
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

// phase returns the progress of the task that the job waits for in a step, unless that encodes.
func (f forecast) phase(step string) api.TaskProgress {
	for _, k := range f.tasks {
		awaited := k.Kind.Completes() || (isAudio(k) && step == api.StepAudio) || step == api.StepFetch
		if p := f.progress[k.ID]; awaited && k.State == state.Assigned && p.Phase != "" {
			return p
		}
	}
	return api.TaskProgress{}
}

// A pace is how fast one node has recently encoded.
type pace struct {
	done, left   float64 // cost of the tasks that it was given
	cost, frames float64 // per second; the cost as if it had no audio to do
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
		runs[i] = f.runOf(k)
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
	all := append(f.audioRuns(tasks[0].Node, period{max(0, since), last}), runs...)
	p.cost *= total(all) / cmp.Or(total(runs), math.Inf(1)) / cmp.Or(covered(all).Seconds(), math.Inf(1))
	p.frames /= cmp.Or(covered(runs).Seconds(), math.Inf(1))
	p.working = now-last < betweenTasks
	return p
}

// runOf returns when a task that has begun ran, from the start of the job.
func (f forecast) runOf(k *state.Task) period {
	end := f.now
	if k.State == state.Finished {
		end = k.FinishedAt
	}
	return period{k.AssignedAt.Sub(f.job.StartedAt), end.Sub(f.job.StartedAt)}
}

// competes reports whether a task is for the audio, and takes a slot from the segments. During an upload it mostly waits.
func (f forecast) competes(k *state.Task) bool {
	return isAudio(k) && k.Queue() == state.LongQueue && f.upload == nil
}

// audioRuns returns when such tasks ran on a node, within a period.
func (f forecast) audioRuns(node state.NodeID, within period) (runs []period) {
	for _, k := range f.tasks {
		hasBegun := k.State == state.Assigned || k.State == state.Finished
		if hasBegun && f.competes(k) && k.Node == node {
			run := f.runOf(k)
			runs = append(runs, period{max(run.from, within.from), min(run.to, within.to)})
		}
	}
	return slices.DeleteFunc(runs, func(run period) bool { return run.to <= run.from })
}

// total returns the seconds of all periods together.
func total(runs []period) (seconds float64) {
	for _, run := range runs {
		seconds += max(0, run.to-run.from).Seconds()
	}
	return seconds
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
	if at := slices.IndexFunc(f.tasks, func(k *state.Task) bool { return k.Kind == state.Convert && k.State == state.Assigned }); at >= 0 {
		return f.wholeLeft(f.tasks[at])
	}
	upload, known := f.uploadLeft()
	encoding, measured := f.encodingLeft(upload)
	if !known || !measured {
		return nil
	}
	return new(api.Round2(max(encoding, f.audioLeft(upload)) + f.assemblyLeft()))
}

// wholeLeft is [forecast.eta] while a task converts the file in one piece.
func (f forecast) wholeLeft(k *state.Task) *float64 {
	p, size := f.progress[k.ID], float64(f.size())
	if p.Phase == api.PhaseRead { // nothing shows yet how fast it will be converted
		return nil
	}
	if p.Phase == "" && p.PhaseLeft == 0 { // it has only just begun, or its node is of an earlier release
		seconds, known := f.encodingLeft(0)
		if !known {
			return nil
		}
		p.PhaseLeft = seconds
	}
	check := 0.0
	if f.job.Format == "mkv" || f.job.Format == "webm" { // others have an index, or are not read again
		check = size / passRate
	}
	return new(api.Round2(phasesLeft(p, 0, check, f.storeSeconds(size))))
}

// phasesLeft returns the seconds until a running task ends: what its current phase has shown, and what is expected of the later ones.
func phasesLeft(p api.TaskProgress, work, check, store float64) float64 {
	current := func(expected float64) float64 { return cmp.Or(p.PhaseLeft, expected*(1-p.PhaseDone)) }
	switch p.Phase {
	case api.PhaseRead:
		return p.PhaseLeft + work + check + store
	case api.PhaseCheck:
		return current(check) + store
	case api.PhaseStore:
		return current(store)
	}
	return cmp.Or(p.PhaseLeft, work*(1-p.Fraction)) + check + store
}

func (f forecast) storeSeconds(bytes float64) float64 {
	return bytes / cmp.Or(f.stores, usualStoreRate)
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
	var all, left, last, audio float64
	for _, k := range f.tasks {
		if isEncoding(k) {
			all, left = all+costOf(k), left+f.costLeft(k)
		}
		if f.competes(k) {
			audio += f.costLeft(k)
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
	return max((left+audio)/together, slowest, upload+last/usual), true
}

// audioLeft returns the seconds until the audio is done. Its pieces run side by side, between the extract and the
// audio task.
func (f forecast) audioLeft(upload float64) float64 {
	longest, slowness := map[state.TaskKind]float64{}, f.slowness()
	for _, k := range f.tasks {
		if !isAudio(k) {
			continue
		}
		if k.State == state.Finished {
			continue
		}
		work, p := costOf(k)*slowness, f.progress[k.ID]
		if k.State != state.Assigned || f.upload != nil { // a task that follows the upload mostly waits
			p = api.TaskProgress{Fraction: f.fraction(k)}
		} else if p.Phase == "" && p.PhaseLeft == 0 && p.Fraction >= 0.1 {
			p.PhaseLeft = f.now.Sub(k.AssignedAt).Seconds() * (1 - p.Fraction) / p.Fraction
		}
		left := phasesLeft(p, work, 0, 0)
		switch {
		case k.Kind == state.Extract && p.Phase == api.PhaseRead: // that is all its work
			left = cmp.Or(p.PhaseLeft, work)
		case k.Kind == state.Audio:
			check := min(checkShare*work, float64(f.audio)/passRate)
			left = phasesLeft(p, work-check, check, f.storeSeconds(float64(f.audio)))
		}
		longest[k.Kind] = max(longest[k.Kind], left)
	}
	return upload + longest[state.Extract] + longest[state.AudioPiece] + longest[state.Audio]
}

// slowness returns how many seconds a CPU second takes at best in the job's finished tasks, and at least 1. The others have
// shared their processor, which the last tasks need not.
func (f forecast) slowness() float64 {
	best := math.Inf(1)
	for _, k := range f.tasks {
		if k.State == state.Finished && isEncoding(k) && k.Usage.CPU > 0 {
			best = min(best, k.FinishedAt.Sub(began(k)).Seconds()/time.Duration(k.Usage.CPU).Seconds())
		}
	}
	if math.IsInf(best, 1) {
		return 1
	}
	return max(1, best)
}

// assemblyLeft returns the seconds for joining the parts, and for checking and storing the result.
func (f forecast) assemblyLeft() float64 {
	size := float64(f.size())
	for _, k := range f.tasks {
		if k.Kind != state.Assembly {
			continue
		}
		all := costOf(k)*f.costError()*f.slowness() + max(0, size-float64(f.audio))/passRate
		return phasesLeft(f.progress[k.ID], (1-checkShare)*all, checkShare*all, f.storeSeconds(size))
	}
	return f.storeSeconds(size)
}

// costError returns how many times its expected CPU time the audio task has used. The assembly handles the same packets again.
func (f forecast) costError() float64 {
	const enoughCost, most = 5, 4.0
	for _, k := range f.tasks {
		if k.Kind == state.Audio && k.State == state.Finished && k.Cost >= enoughCost && k.Usage.CPU > 0 {
			return min(max(time.Duration(k.Usage.CPU).Seconds()/k.Cost, 1/most), most)
		}
	}
	return 1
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
