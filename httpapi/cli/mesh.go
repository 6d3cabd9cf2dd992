package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// NodesCmd lists, adds and removes nodes.
type NodesCmd struct {
	List   NodesListCmd   `cmd:"" default:"withargs" help:"List the nodes of the mesh."`
	Invite NodesInviteCmd `cmd:"" help:"Print the command that adds a node to the mesh."`
	Pause  PauseCmd       `cmd:"" help:"Stop conversions on a node."`
	Resume ResumeCmd      `cmd:"" help:"Let a paused node convert again."`
	Hours  HoursCmd       `cmd:"" help:"Let a node convert only at certain hours."`
	Drain  DrainCmd       `cmd:"" help:"Move all files off a node, so that you can remove it."`
	Leave  LeaveCmd       `cmd:"" help:"Drain a running node, then permanently remove it from the mesh."`
	Forget ForgetCmd      `cmd:"" help:"Remove a dead node permanently, or revoke a convert-only node."`
	Shrink ShrinkCmd      `cmd:"" help:"Continue a mesh of two nodes without the one that is down."`
}

// NodesListCmd lists the nodes.
type NodesListCmd struct {
	Remote
}

// Help is shown by --help.
func (NodesListCmd) Help() string {
	return `Lists all nodes of the mesh, including dead ones, and shows how many can fail before the
mesh becomes read-only. Administrators also see load and free space. Conversions are
paused on a node for a while if several in a row failed on it.

    malla nodes
    malla nodes --json | jq -r '.[] | select(.state != "alive") | .name'`
}

// Run prints the list.
func (c NodesListCmd) Run(env *Env, s *session) error {
	nodes, strength, err := s.Mesh(env.ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(nodes)
	}
	detailed := false
	for _, n := range nodes {
		detailed = detailed || n.MemoryTotal > 0
	}
	rows := [][]string{{"NAME", "ROLE", "STATE", "ADDRESS"}}
	if detailed {
		rows[0] = append(rows[0], "ZONE", "CPU", "MEMORY", "DISK FREE", "TASKS", "VERSION")
	}
	for _, n := range nodes {
		role, how := n.Role, n.State
		if n.ConvertOnly {
			if role = "convert-only"; how == "dead" || how == "left" {
				how = "off"
			}
		}
		if limits := pauseText(n.Availability); limits != "" {
			how += ", " + limits
		}
		if !n.AsideUntil.IsZero() {
			how += ", conversions paused until " + n.AsideUntil.Local().Format("15:04:05")
		}
		if n.Disk != "" {
			how += ", disk " + n.Disk
		}
		if n.NoFFmpeg {
			how += ", no FFmpeg"
		}
		if n.Unreachable != nil {
			how += ", unreachable from " + strings.Join(n.Unreachable.From, " and ")
		}
		if n.ClockOff {
			how += ", clock out of sync"
		}
		if n.Log != "" {
			how += ", log " + n.Log
		}
		switch {
		case n.Draining == api.IsEmpty:
			how += ", empty: may be stopped now"
		case n.Draining != "" && n.Waits != api.WaitsReplaced:
			how += ", draining"
		}
		if what := waitReason(n); what != "" {
			how += ", " + what
		}
		row := []string{n.Name, role, how, n.URL}
		switch {
		case detailed && (n.State == "dead" || n.State == "left"): // its last report is out of date
			row = append(row, n.Zone, "", "", "", "", n.Version)
		case detailed:
			row = append(row, n.Zone, fmt.Sprintf("%.0f%%", 100*n.CPU), size(int64(n.MemoryUsed)),
				size(int64(n.DiskFree)), fmt.Sprintf("%d of %d", n.Tasks, n.Slots), n.Version)
		}
		rows = append(rows, row)
	}
	if err := table(env.Stdout, rows); err != nil {
		return err
	}

	var notes []string
	for _, n := range nodes {
		if text := idleText(n.Name, n.Idle); text != "" {
			notes = append(notes, sanitize(text))
		}
	}
	if strength.Text != "" {
		notes = append(notes, sanitize(strength.Text))
	}
	if len(notes) > 0 {
		_, err = fmt.Fprintf(env.Stdout, "\n%s\n", strings.Join(notes, "\n"))
	}
	return err
}

// idleText says why a node has no work. It is empty if the node has some, or if its state says why.
func idleText(name string, idle *api.Idle) string {
	if idle == nil || slices.Contains([]api.IdleCode{api.IdlePaused, api.IdleHours, api.IdleNoFFmpeg}, idle.Code) {
		return ""
	}
	return api.IdleNode{Node: name, Idle: *idle}.String()
}

// StatusCmd shows the status of the mesh.
type StatusCmd struct {
	Remote
}

// Help is shown by --help.
func (StatusCmd) Help() string {
	return `Shows which node responds, whether it accepts changes, the number of nodes, your jobs, and
problems of the mesh with their solutions. Without a login it shows less.`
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
	ready := "yes"
	if !st.Ready {
		ready = "no: " + st.Reason
	}
	sum, converting := st.Workers.Summary, 0
	for _, w := range st.Workers.Workers {
		if w.Status != api.Offline && !w.CannotConvert {
			converting++
		}
	}
	rows := [][]string{
		{"Server", st.Server},
		{"Node", st.Node + ", version " + st.Version},
		{"Accepts changes", ready},
		{"Nodes", fmt.Sprintf("%d of %d can convert, %.0f%% busy", converting, sum.Total, 100*sum.CPULoad)},
		{"Mesh", st.Workers.Strength.Text},
		{"Conversions", fmt.Sprintf("%d waiting, %d running, %d done, %d failed", sum.Queued, sum.Processing, sum.Success, sum.Failed)},
		{"Logged in as", st.User},
	}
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
	if st.Workers, err = node.WorkerStats(ctx); err != nil {
		return st, err
	}
	if s.account.Token == "" {
		return st, nil
	}
	me, err := s.Me(ctx)
	if !st.Ready && api.Transient(err) {
		return st, nil // after the cut-off, a node serves no accounts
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

// HealthCmd asks a node whether it can serve.
type HealthCmd struct {
	Address string `arg:"" optional:"" placeholder:"URL" help:"URL of the node. Default: the node on this machine, at the address in MALLA_HTTP."`
	Ready   bool   `help:"Also check that the node accepts changes: it has a leader, has caught up and, in a new mesh, has become a voter. Three ready nodes survive the loss of any one."`
}

// Help is shown by --help.
func (HealthCmd) Help() string {
	return `For health checks of containers and supervisors. If the node can serve requests, the
command prints nothing and exits with code 0. Otherwise it prints the reason and exits with
another code.

    malla health
    malla health http://10.0.0.7:8000 --ready`
}

// Run checks the node once, with a timeout of three seconds.
func (c HealthCmd) Run(env *Env) error {
	address := c.Address
	if address == "" {
		address = ownAddress(os.Getenv("MALLA_HTTP"))
	}
	server, err := checkServer(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(env.ctx, 3*time.Second)
	defer cancel()
	node := &api.Client{Base: server, HTTP: env.HTTP}
	if c.Ready {
		return node.Ready(ctx)
	}
	return node.Health(ctx)
}

// ownAddress returns the URL of a local node that listens on the given address. A wildcard address
// becomes the loopback address.
func ownAddress(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return "http://127.0.0.1:8000"
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}
