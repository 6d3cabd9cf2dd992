package cli

import (
	"context"
	"fmt"
	"slices"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// StatusCmd shows the status of the mesh.
type StatusCmd struct {
	Remote
}

// Help is shown by --help.
func (StatusCmd) Help() string {
	return `Shows which node responds, whether it accepts changes, the number of nodes, Raft's term, the
format level, your jobs, and problems of the mesh with their solutions. Without a login it
shows less. It also works on a node that has lost its majority.`
}

// status is what the command prints.
type status struct {
	Server  string          `json:"server"`
	Node    string          `json:"node"`
	Version string          `json:"version"`
	Ready   bool            `json:"ready"`
	Reason  string          `json:"reason,omitempty"` // why the node is not ready
	User    string          `json:"user,omitempty"`
	Workers api.WorkerStats `json:"workers"`
	Queue   *api.QueueStats `json:"queue,omitempty"`
	Raft    *api.RaftStatus `json:"raft,omitempty"`

	unchecked string // the user of a login that the node cannot check now
}

// Run fetches and prints the status.
func (c StatusCmd) Run(env *Env) error {
	s, err := c.open(env)
	if err != nil {
		return err
	}
	s.reuseLogin(env.ctx)
	st, err := s.status(env.ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(st)
	}
	if st.Ready && st.Queue != nil {
		defer s.remindOfHeld(env)
	}
	sum, user := st.Workers.Summary, st.User
	if st.unchecked != "" {
		user = st.unchecked + " (cannot be checked now)"
	}
	rows := [][]string{
		{"Server", st.Server},
		{"Node", st.Node + ", version " + st.Version},
		{"Accepts changes", st.readyText()},
		{"Nodes", nodesText(st.Workers)},
		{"Mesh", st.Workers.Strength.Text},
	}
	if st.Raft != nil {
		rows = append(rows, []string{"Raft", st.Raft.String()})
	}
	if format := st.Workers.Format; format.Level > 0 {
		rows = append(rows, []string{"Format level", levelText(format)})
	}
	rows = append(rows,
		[]string{"Conversions", fmt.Sprintf("%d waiting, %d running, %d done, %d failed", sum.Queued, sum.Processing, sum.Success, sum.Failed)},
		[]string{"Logged in as", user})
	if q := st.Queue; q != nil {
		rows = append(rows, []string{"Your jobs", fmt.Sprintf("%d waiting, %d running, %d done, %d failed or canceled",
			q.Stats.Pending, q.Stats.Processing, q.Stats.Completed, q.Stats.Failed)})
	}
	rows = append(rows, availabilityRows(st.Workers.Workers)...)
	for _, w := range st.Workers.Workers {
		if text := idleText(w.ID, w.Idle); text != "" {
			rows = append(rows, []string{"Idle", text})
		}
	}
	return table(env.Stdout, append(rows, findings(st.Workers)...))
}

// readyText says whether the node accepts changes.
func (st status) readyText() string {
	switch {
	case st.Ready:
		return "yes"
	case slices.ContainsFunc(st.Workers.Findings, func(f api.Finding) bool { return f.Offline }):
		return "only those that can wait to sync: " + st.Reason
	}
	return "no: " + st.Reason
}

// nodesText says how many nodes can convert. None can without a majority, because tasks are assigned through the log.
func nodesText(stats api.WorkerStats) string {
	if stats.Strength.Survives < 0 {
		return "none can convert without a majority"
	}
	converting := 0
	for _, w := range stats.Workers {
		if w.Status != api.Offline && !w.CannotConvert {
			converting++
		}
	}
	return fmt.Sprintf("%d of %d can convert, %.0f%% busy", converting, stats.Summary.Total, 100*stats.Summary.CPULoad)
}

// levelText names the format level, and what keeps it from rising.
func levelText(f api.FormatLevel) string {
	switch {
	case f.Level >= f.Newest:
		return fmt.Sprint(f.Level)
	case f.Held:
		return fmt.Sprintf("%d; held back from %d until you run malla settings upgrade=finish", f.Level, f.Newest)
	}
	return fmt.Sprintf("%d; rises to %d once all nodes are upgraded and run without --upgrade hold", f.Level, f.Newest)
}

// findings returns a row for each problem or notice, except those that the fault tolerance summary
// already covers.
func findings(stats api.WorkerStats) [][]string {
	names := map[string]string{api.Bad: "Broken", api.Risk: "At risk", api.Note: "Note"}
	var rows [][]string
	for _, f := range stats.Findings {
		if f.Kind != api.FoundAlone && f.Kind != api.FoundPair {
			rows = append(rows, []string{names[f.Level], f.String()})
		}
	}
	return rows
}

func (s *session) status(ctx context.Context) (status, error) {
	var st status
	version, err := s.Version(ctx)
	if err != nil {
		return st, err
	}
	st.Server, st.Node, st.Version = s.Answered(), version.Node, version.Version
	node := s.At(st.Server) // without failover, so that another node does not answer in its name
	if err := node.Ready(ctx); err != nil {
		_, st.Reason = exit.Explain(err)
	} else {
		st.Ready = true
	}
	st.Workers, err = node.WorkerStats(ctx)
	if err != nil {
		return st, err
	}
	st.Raft = raftOf(ctx, node)
	if s.account.Token == "" {
		return st, nil
	}
	me, err := s.Me(ctx)
	if !st.Ready && api.Transient(err) {
		st.unchecked = s.account.User // after the cut-off, a node serves no accounts
		return st, nil
	}
	if err != nil {
		return st, err
	}
	st.User = me.Username
	queue, err := s.QueueStats(ctx)
	if api.IsDenied(err) { // a token that may only upload
		return st, nil
	}
	if err != nil {
		return st, err
	}
	st.Queue = &queue
	return st, nil
}
