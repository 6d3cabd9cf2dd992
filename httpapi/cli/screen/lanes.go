package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
)

// A lane is the line of one node. It stays when the node fails.
type lane struct {
	name      string
	status    api.NodeStatus // zero if the user may not list the nodes
	done      int            // segments and whole files, of the files that have left the board
	busy      time.Time      // when it was last seen with a task, by our clock
	assigned  time.Time      // when it last got a task that it still has, or has finished
	handovers []handover     // since then
}

// A handover is a task that was taken from a node.
type handover struct {
	task    string // its ID
	name    string
	attempt api.Attempt
	to      string // a node; empty while the task waits for one
}

func (b *Board) lane(name string) *lane {
	at := slices.IndexFunc(b.lanes, func(l *lane) bool { return l.name == name })
	if at < 0 {
		at, b.lanes = len(b.lanes), append(b.lanes, &lane{name: name})
	}
	return b.lanes[at]
}

// SetNodes records the state of the mesh. Each node that can convert gets a lane.
func (b *Board) SetNodes(nodes []api.NodeStatus) {
	b.roster.noteNodes(nodes)
	first := b.voters.all == 0
	b.voters.up, b.voters.all = 0, 0
	for _, n := range nodes {
		if n.State == "alive" && n.Slots > 0 {
			b.lane(n.Name)
		}
		if n.Role == "leader" || n.Role == "voter" {
			if b.voters.all++; n.State == "alive" {
				b.voters.up++
			}
		}
	}
	if first { // later lanes are appended, so that each keeps its symbol
		slices.SortFunc(b.lanes, func(a, b *lane) int { return cmp.Compare(a.name, b.name) })
	}
	for _, l := range b.lanes {
		now := api.NodeStatus{State: "left"}
		for _, n := range nodes {
			if n.Name == l.name && now.State != "alive" { // a replaced machine may have the name of the old one
				now = n
			}
		}
		switch {
		case l.status.State == "" || isOffline(l.status) == isOffline(now):
		case isOffline(now):
			b.events = append(b.events, l.name+" is offline.")
		default:
			b.events = append(b.events, l.name+" is back online.")
		}
		l.status = now
	}
}

// forgetNodes drops the states that can no longer be kept up to date.
func (b *Board) forgetNodes() {
	b.voters.up, b.voters.all = 0, 0
	for _, l := range b.lanes {
		l.status = api.NodeStatus{}
	}
}

func isOffline(n api.NodeStatus) bool { return n.State == "dead" || n.State == "left" }

// updateLanes records who has worked on a file, and who took over from whom.
func (b *Board) updateLanes(f *File) {
	for _, t := range f.job.Tasks {
		holder := ""
		if t.State == "assigned" || t.State == "finished" {
			holder = t.Node
			if l := b.lane(holder); t.AssignedAt.After(l.assigned) {
				l.assigned = t.AssignedAt
			}
		}
		if t.State == "assigned" {
			b.lane(holder).busy = f.updated
		}
		for _, attempt := range t.Attempts {
			l := b.lane(attempt.Node)
			l.handovers = slices.DeleteFunc(l.handovers, func(h handover) bool { return h.task == t.ID })
			if holder != l.name && t.State != "dropped" && (holder != "" || !f.job.Ended()) {
				l.handovers = append(l.handovers, handover{t.ID, b.taskName(f, t), attempt, holder})
			}
		}
	}
	for _, l := range b.lanes {
		l.handovers = slices.DeleteFunc(l.handovers, func(h handover) bool { return h.attempt.Ended.Before(l.assigned) })
	}
}

func (l *lane) isDown() bool {
	if l.status.State != "" {
		return l.status.State != "alive"
	}
	return slices.ContainsFunc(l.handovers, func(h handover) bool { return h.attempt.Cause == "lost" })
}

func (l *lane) state() string {
	switch {
	case l.status.State == "suspect":
		return Styled(Yellow, "no reply")
	case l.isDown():
		return Styled(Red, "offline")
	case l.status.Paused || l.status.OffHours:
		return Styled(Yellow, "paused")
	}
	return Styled(Green, "online")
}

// takenOver says what became of the tasks that were taken from the node.
func (l *lane) takenOver() string {
	var nodes, tasks []string
	for _, h := range l.handovers {
		if h.to == "" {
			return h.name + " waits for another node"
		}
		if to := Printable(h.to); !slices.Contains(nodes, to) {
			nodes = append(nodes, to)
		}
		if !slices.Contains(tasks, h.name) {
			tasks = append(tasks, h.name)
		}
	}
	if len(tasks) == 0 {
		return ""
	}
	return strings.Join(nodes, " and ") + " took over " + list(tasks...)
}

// symbols stand for the lanes. Further lanes share the last one.
const symbols = "123456789abcdefghijklmnopqrstuvwxyz+"

func (b *Board) markOf(node string) Mark {
	at := slices.IndexFunc(b.lanes, func(l *lane) bool { return l.name == node })
	if at < 0 {
		return Mark{}
	}
	return Mark{string(symbols[min(at, len(symbols)-1)]), b.lanes[at].isDown()}
}

// workOf returns the tasks that a node has, of all files.
func (b *Board) workOf(l *lane) Work {
	work := Work{Down: l.isDown()}
	for _, f := range b.files {
		tasks := TasksOf(f.job, l.name)
		if work.Name == "" && len(tasks) > 0 {
			work.Name = b.taskName(f, tasks[0])
		}
		work.Tasks = append(work.Tasks, tasks...)
	}
	return work
}

// laneTable returns at most height lines. If not all lanes fit, those of failed and then of busy nodes stay.
func (b *Board) laneTable(now time.Time, width, height int) []string {
	if len(b.lanes) == 0 || height < 2 {
		return nil
	}
	work, finished := map[*lane]Work{}, map[string]int{}
	for _, l := range b.lanes {
		work[l] = b.workOf(l)
	}
	for _, f := range b.files {
		for node, n := range SharesOf(f.job) {
			finished[node] += n
		}
	}
	shown, header := b.lanes, Styled(Dim, "WORKING ON")
	if hidden := len(shown) - (height - 1); hidden > 0 {
		rank := func(l *lane) int {
			switch busy := len(work[l].Tasks) > 0; {
			case l.isDown() && (busy || len(l.handovers) > 0):
				return 0
			case busy:
				return 1
			}
			return 2
		}
		kept := slices.SortedStableFunc(slices.Values(shown), func(a, b *lane) int { return rank(a) - rank(b) })[:height-1]
		shown = slices.DeleteFunc(slices.Clone(shown), func(l *lane) bool { return !slices.Contains(kept, l) })
		header = Styled(Dim, fmt.Sprintf("WORKING ON (+%s)", Count(hidden, "node")))
	}
	nameWidth, taskWidth := len("NODE"), TaskWidth
	for _, l := range shown {
		nameWidth = max(nameWidth, widthOf(shorten(l.name, min(16, width/4))))
		taskWidth = max(taskWidth, widthOf(work[l].title()))
	}
	row := func(symbol, name, state, done, text string) string {
		if width < narrow {
			return symbol + " " + pad(name, nameWidth) + " " + pad(state, 8) + " " + text
		}
		return symbol + " " + pad(name, nameWidth) + "  " + pad(state, 8) + " " + done + "  " + text
	}
	lines := []string{row(" ", Styled(Dim, "NODE"), Styled(Dim, "STATE"), Styled(Dim, "DONE"), header)}
	for _, l := range shown {
		text := l.takenOver()
		if w := work[l]; len(w.Tasks) > 0 && width < narrow {
			text = w.title()
		} else if len(w.Tasks) > 0 {
			text = w.Text(now, taskWidth)
		} else if text == "" && !l.isDown() && l.status.Tasks > 0 && now.Sub(l.busy) > stale { // its count of tasks lags behind
			text = Styled(Dim, "other jobs")
		} else if text == "" && l.status.Idle != nil {
			text = Styled(Dim, Printable(l.status.Idle.Reason))
		}
		lines = append(lines, row(b.markOf(l.name).Symbol, shorten(l.name, nameWidth), l.state(), fmt.Sprintf("%4d", l.done+finished[l.name]), text))
	}
	return lines
}
