package convert

import (
	"malla/cluster/state"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/probe"
)

// GuessAudioBytes returns the likely size of the audio in a job's output, or 0.
func GuessAudioBytes(j *state.Job) int64 {
	request, err := spec.NewRequest(j.Format, j.Options)
	if err != nil {
		return 0
	}
	return plan.New(request, probe.InfoOf(*j.Input.Content)).Size().GuessAudio()
}
