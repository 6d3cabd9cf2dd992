package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"malla/httpapi/api"
)

// WaitCmd waits for conversions.
type WaitCmd struct {
	Remote
	Jobs []string `arg:"" name:"job" help:"Job ids, from malla convert or malla jobs."`

	Strict bool `help:"Treat an incomplete result, as from a damaged file, as a failure."`
}

// Help is shown by --help.
func (WaitCmd) Help() string {
	return `Waits until the conversions have ended, and prints the names of their results. The exit
code is 0 only if all have completed.

    malla wait $(malla convert Tapes/ flac)`
}

// Run waits for all jobs, also after one has failed.
func (c WaitCmd) Run(env *Env, s *session) error {
	if slices.ContainsFunc(c.Jobs, func(id string) bool { return strings.TrimSpace(id) == "" }) {
		return Usage("a job id is empty: pass the ids that malla convert has printed")
	}
	var queued []api.Queueing
	var errs []error
	for _, id := range c.Jobs {
		switch job, err := s.Job(env.ctx, id); {
		case err == nil:
			queued = append(queued, api.Queueing{JobID: job.ID, InputFile: job.InputFile})
		case api.Transient(err): // waiting tries again
			queued = append(queued, api.Queueing{JobID: id, InputFile: id})
		default:
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(id), err))
		}
	}
	return errors.Join(append(errs, ConvertCmd{Remote: c.Remote, Strict: c.Strict}.waitAll(env, s, queued))...)
}
