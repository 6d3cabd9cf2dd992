package jobs

import "malla/cluster/state"

// WaitingReasons returns a function that says why no node can run a job, or "". It remembers the
// nodes' encoders, so use it for one answer only.
func (s *Server) WaitingReasons(view *state.View) func(*state.Job) string {
	known := map[uint64]string{} // needs -> reason
	reason := func(_ *state.Job, k *state.Task) string {
		if _, ok := known[k.Needs]; !ok {
			known[k.Needs] = s.Missing(k.Needs)
		}
		return known[k.Needs]
	}
	if s.WaitsFor != nil {
		reason = s.WaitsFor(view)
	}
	return func(j *state.Job) string {
		if s.Missing == nil && s.WaitsFor == nil || j.Ended() {
			return ""
		}
		for k := range view.TasksOf(j.ID) {
			if k.State == state.Waiting {
				return reason(j, k) // all tasks of a job need the same encoders
			}
		}
		if u, arriving := view.UploadOf(j); arriving && u.Stopped(s.Env.Now()) {
			return "The upload of the file has stopped. Run the same command again to continue it, or cancel this conversion."
		}
		return ""
	}
}
