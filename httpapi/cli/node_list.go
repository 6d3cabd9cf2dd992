package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/httpapi/api"
)

// NodesListCmd lists the nodes.
type NodesListCmd struct {
	Remote
}

// Help is shown by --help.
func (NodesListCmd) Help() string {
	return `Lists all nodes of the mesh, including dead ones, and shows how many can fail before the
mesh becomes read-only. Administrators also see load and free space. Conversions are
paused on a node for a while if several in a row failed on it.

LOG is the index of the last entry in a node's Raft log, and LAG is how many of the leader's
entries it lacks. Below the list are Raft's term and the last elections.

    malla nodes
    malla nodes --json | jq -r '.[] | select(.state != "alive") | .name'`
}

// A listedNode is a node as malla nodes prints it.
type listedNode struct {
	api.NodeStatus
	api.LogPosition
}

// A nodeList is what malla nodes prints.
type nodeList struct {
	nodes    []listedNode
	strength api.Strength
	raft     *api.RaftStatus // nil if the node is too old to report it
	partial  bool            // the nodes have only names, roles and states
}

// listNodes fetches the nodes. If no node can check the login for lack of a majority, it returns what anybody may see.
func (s *session) listNodes(ctx context.Context) (nodeList, error) {
	nodes, strength, err := s.Mesh(ctx)
	if err != nil && !api.Transient(err) {
		return nodeList{}, err
	}
	list := nodeList{nodes: []listedNode{}, strength: strength, raft: raftOf(ctx, s.Client), partial: err != nil}
	if list.partial && list.raft == nil {
		return nodeList{}, err
	}
	if list.partial {
		nodes, list.strength = publicNodes(*list.raft, s.Answered()), list.raft.Strength
	}
	inRaft := map[string]api.RaftNode{}
	if list.raft != nil {
		for _, n := range list.raft.Nodes {
			inRaft[n.Name] = n
		}
	}
	for _, n := range nodes {
		n.Role = cmp.Or(inRaft[n.Name].Role, n.Role) // an election may lie between the two answers
		list.nodes = append(list.nodes, listedNode{n, inRaft[n.Name].LogPosition})
	}
	return list, nil
}

// publicNodes returns the nodes of a status that came from the given address.
func publicNodes(raft api.RaftStatus, address string) (nodes []api.NodeStatus) {
	for _, n := range raft.Nodes {
		node := api.NodeStatus{Name: n.Name, Role: n.Role, State: n.State}
		if n.Name == raft.Node {
			node.Self, node.URL = true, address
		}
		nodes = append(nodes, node)
	}
	return nodes
}

// raftOf returns nil if the node does not report the state of its log.
func raftOf(ctx context.Context, node *api.Client) *api.RaftStatus {
	raft, err := node.Raft(ctx)
	if err != nil {
		return nil
	}
	return &raft
}

// Run prints the list.
func (c NodesListCmd) Run(env *Env, s *session) error {
	list, err := s.listNodes(env.ctx)
	if err != nil {
		return err
	}
	if list.partial {
		fmt.Fprintf(env.Stderr, "%s cannot check logins now, so this lists only the names, roles and states of storing nodes.\n", sanitize(list.raft.Node))
	}
	if c.JSON {
		return env.printJSON(list.nodes)
	}
	if err := table(env.Stdout, nodeRows(list.nodes)); err != nil {
		return err
	}
	if notes := list.notes(); len(notes) > 0 {
		fmt.Fprintf(env.Stdout, "\n%s\n", strings.Join(notes, "\n"))
	}
	if list.raft == nil || len(list.raft.Elections) == 0 {
		return nil
	}
	fmt.Fprintln(env.Stdout)
	return table(env.Stdout, electionRows(list.raft.Elections))
}

// notes returns the lines below the table of the nodes.
func (l nodeList) notes() (notes []string) {
	for _, n := range l.nodes {
		if text := idleText(n.Name, n.Idle); text != "" {
			notes = append(notes, sanitize(text))
		}
	}
	if l.strength.Text != "" {
		notes = append(notes, sanitize(l.strength.Text))
	}
	if l.raft != nil {
		notes = append(notes, sanitize("Raft: "+l.raft.String()))
	}
	return notes
}

// shownElections is how many elections malla nodes lists.
const shownElections = 5

func electionRows(elections []api.Election) [][]string {
	rows := [][]string{{"TERM", "ELECTED", "TIME", "DOWNTIME", "CAUSE"}}
	for _, e := range elections[:min(len(elections), shownElections)] {
		gap := ""
		if e.Previous != "" {
			gap = time.Duration(e.Gap * float64(time.Second)).Round(10 * time.Millisecond).String()
		}
		rows = append(rows, []string{strconv.FormatUint(e.Term, 10), e.Leader, e.At.Local().Format(time.DateTime), gap, e.Why()})
	}
	return rows
}

// logCell returns an index or a lag as a cell of a table.
func logCell(entries *uint64) string {
	if entries == nil {
		return ""
	}
	return strconv.FormatUint(*entries, 10)
}

func nodeRows(nodes []listedNode) [][]string {
	detailed := slices.ContainsFunc(nodes, func(n listedNode) bool { return n.MemoryTotal > 0 })
	rows := [][]string{{"NAME", "ROLE", "STATE", "ADDRESS"}}
	if detailed {
		rows[0] = append(rows[0], "ZONE", "CPU", "MEMORY", "DISK FREE", "TASKS", "VERSION")
	}
	rows[0] = append(rows[0], "LOG", "LAG")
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
		if what := waitReason(n.NodeStatus); what != "" {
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
		rows = append(rows, append(row, logCell(n.Index), logCell(n.Lag)))
	}
	return rows
}

// idleText says why a node has no work. It is empty if the node has some, or if its state says why.
func idleText(name string, idle *api.Idle) string {
	if idle == nil || slices.Contains([]api.IdleCode{api.IdlePaused, api.IdleHours, api.IdleNoFFmpeg}, idle.Code) {
		return ""
	}
	return api.IdleNode{Node: name, Idle: *idle}.String()
}
