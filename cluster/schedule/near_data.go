package schedule

import (
	"slices"

	"malla/cluster/state"
)

// preferData changes the shares for a task that reads all of a film or all of its parts. If it computes little, it
// waits for the node that has them: moving them would take longer than the task.
func (p *planner) preferData(k *state.Task, shares []Share, r rule, n need) []Share {
	if k.Kind != state.Extract && k.Kind != state.Audio && k.Kind != state.Assembly && k.Kind != state.Convert {
		return shares
	}
	job, ok := p.view.Job(k.Job)
	if !ok || job.Input.Content.Blob.Size <= smallInput {
		return shares
	}
	holder := job.Home
	if i := slices.IndexFunc(shares, func(s Share) bool { return s.Share == 1 }); i >= 0 && k.Kind != state.Assembly {
		holder = shares[i].Node // it serves the file
	}
	extractor, held := p.extractHolder(k)
	if held {
		holder = extractor
	}
	switch {
	case !p.willServe(p.byID[holder], r, n):
		return shares
	case k.Queue() == state.PartQueue || k.Kind == state.Assembly || held:
		return []Share{{Node: holder, Share: 1, Near: true}}
	}
	return append(slices.Clone(shares), Share{Node: holder, Share: 1})
}

// extractHolder returns the only node that has the extract for an audio task. Any other would have to read the whole film.
func (p *planner) extractHolder(k *state.Task) (_ state.NodeID, ok bool) {
	if k.Kind != state.Audio {
		return "", false
	}
	for other := range p.view.TasksOf(k.Job) {
		if other.Kind == state.Extract || other.Seq >= k.Seq {
			return other.Node, other.HoldsExtract()
		}
	}
	return "", false
}

// smallInput is the size in bytes up to which an input is quickly moved.
const smallInput = 32 << 20

// receiverOf returns the node that gets the upload that a task follows, if it can run that task. Otherwise it returns nil.
func (p *planner) receiverOf(k *state.Task, r rule) *candidate {
	if !followsUpload(p.view, k) {
		return nil
	}
	job, _ := p.view.Job(k.Job)
	upload, _ := p.view.UploadOf(&job)
	if c := p.byID[upload.Resumable.Node]; p.willServe(c, r, need{encoders: k.Needs, member: true}) {
		return c
	}
	return nil
}

// followsUpload reports whether a task mostly waits for an upload. That may take hours, so it takes no slot.
func followsUpload(v *state.View, k *state.Task) bool {
	if !k.Kind.PreparesAudio() {
		return false
	}
	job, _ := v.Job(k.Job)
	_, arriving := v.UploadOf(&job)
	return arriving
}
